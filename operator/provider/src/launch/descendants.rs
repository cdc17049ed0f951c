//! Kills the descendants of this process, which supervises a provider, and waits until the kernel reports that none
//! remains.
//!
//! Killing processes from a list is a race, because each can fork before its turn. A cgroup avoids the race, because
//! the kernel kills all of its members in one step. So does a [`SignalScope`], which confines `kill(-1)` to the
//! descendants. Without a scope, this module stops and kills the descendants that it can list. It then repeats
//! *rounds* until none remains. Each round lists, kills and reaps the children.

use std::time::{Duration, Instant};

use rustix::{
    io::Errno,
    process::{Pid, Signal, WaitOptions, kill_process, kill_process_group, wait},
};

use crate::sandbox::{cgroup::Cgroup, os::SignalScope, process_tree::children};

/// The time after which the remaining descendants are reported.
const REPORT_AFTER: Duration = Duration::from_secs(10);
/// A program that forks constantly could extend its tree as fast as that is listed.
const MAX_STOPPED: usize = 1024;
/// The pause after a round in which no process exited. `LONG_PAUSE` replaces it once `REPORT_AFTER` has passed.
const SHORT_PAUSE: Duration = Duration::from_millis(1);
const LONG_PAUSE: Duration = Duration::from_millis(100);

/// Kills all descendants, and returns only when this process has no children left. If that takes longer than
/// [`REPORT_AFTER`], calls `report` once and continues.
///
/// This process must have one thread and be a subreaper, which means that it becomes the parent of orphaned descendants.
pub(super) fn kill_all(scope: Option<&SignalScope>, cgroup: &Cgroup, report: impl FnOnce()) {
    cgroup.kill();
    match scope {
        Some(scope) => scope.kill_all(),
        None => stop_and_kill_tree(),
    }

    let started = Instant::now();
    let mut report = Some(report);
    loop {
        let listed = kill_children();
        // Limit the reaping in each round, so that a constant supply of zombies cannot delay the killing.
        let Some(reaped) = reap(listed + 1) else { return };

        if let Some(report) = report.take_if(|_| started.elapsed() > REPORT_AFTER) {
            report();
        }
        if reaped == 0 {
            let has_reported = report.is_none();
            std::thread::sleep(if has_reported { LONG_PAUSE } else { SHORT_PAUSE });
        }
    }
}

/// Stops each descendant before it lists that one's children, and then kills them all. No listed process can therefore
/// react to the death of another, and a stopped parent cannot free the ID of a listed child.
fn stop_and_kill_tree() {
    let mut tree = children(std::process::id());
    let mut stopped = 0;
    while let Some(&process) = tree.get(stopped).filter(|_| stopped < MAX_STOPPED) {
        let _ = kill_process(process, Signal::STOP);
        tree.extend(children(process.as_raw_pid().cast_unsigned()));
        stopped += 1;
    }

    for process in tree.into_iter().take(stopped).rev() {
        let _ = kill_process(process, Signal::KILL);
    }
}

/// Kills the children and the process groups that they lead, and returns the number of children.
///
/// A listed ID cannot belong to another process by now, because only this thread reaps children. This process adopts
/// the grandchildren, and kills them in the next round.
fn kill_children() -> usize {
    let children = children(std::process::id());
    // Signal the newest children first. The older ones are mostly zombies, and a program that keeps forking and exiting
    // would move on to a new process while they are signaled.
    // Skip process ID 1: signaling it as a group is `kill(-1)`, which means all processes.
    for child in children.iter().rev().filter(|child| **child != Pid::INIT) {
        // The child may lead no group, or may have exited.
        let _ = kill_process_group(*child, Signal::KILL);
        let _ = kill_process(*child, Signal::KILL);
    }
    children.len()
}

/// Reaps up to `limit` children and returns their number, or `None` if no child remains.
fn reap(limit: usize) -> Option<usize> {
    for reaped in 0..limit {
        match wait(WaitOptions::NOHANG) {
            Ok(Some(_)) => {}
            Err(Errno::CHILD) => return None,
            Ok(None) | Err(_) => return Some(reaped),
        }
    }
    Some(limit)
}
