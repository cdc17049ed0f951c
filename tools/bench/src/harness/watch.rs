//! Measures a command under a time limit, and separates its own cost from that of the providers that it starts.

use std::fs::{self, File};
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use ashlar_testkit::process;
use rustix::process::{Pid, Signal, WaitId, WaitIdOptions, kill_process, waitid};
use wait4::{ResUse, Wait4 as _};

use crate::harness::measure::Cost;

/// The unit of the times in `/proc/PID/stat`.
const TICK: Duration = Duration::from_millis(10);
const SAMPLE_INTERVAL: Duration = Duration::from_millis(5);
/// How long a provider may outlive the command.
const ORPHAN_LIMIT: Duration = Duration::from_secs(5);

/// How to measure a command.
#[derive(Clone, Copy, Default)]
pub(crate) struct Options {
    /// Kill the command after this time.
    pub(crate) timeout: Option<Duration>,
    /// The command starts providers. The caller must have no other child processes.
    pub(crate) providers: bool,
}

/// The result of one command.
#[derive(Clone, Copy)]
pub(crate) struct Usage {
    /// The CPU time and the peak exclude providers.
    pub(crate) cost: Cost,
    pub(crate) provider_cpu: Duration,
    /// The command was killed, so the cost is a lower bound.
    pub(crate) timed_out: bool,
}

/// Runs `command` with both outputs in the file `log`. It must succeed or time out.
pub(crate) fn run(command: &mut Command, log: &Path, options: Options) -> Result<Usage> {
    let file = File::create(log).with_context(|| format!("cannot write {}", log.display()))?;
    command
        .stdin(Stdio::null())
        .stdout(file.try_clone()?)
        .stderr(file);
    #[cfg(target_os = "linux")]
    if options.providers {
        // Providers that the command does not wait for become our children.
        rustix::process::set_child_subreaper(Some(rustix::process::getpid()))?;
    }
    // A child's maximum resident memory starts at its parent's. This resets the parent's to its current value.
    fs::write("/proc/self/clear_refs", "5").context("cannot reset the peak memory")?;

    let start = Instant::now();
    let child = command
        .spawn()
        .with_context(|| format!("cannot start {}", process::show(command)))?;
    let pid = Pid::from_child(&child);
    let (running, exited) = mpsc::channel();
    let (wall, (killed, sampled_peak)) = thread::scope(|scope| {
        let monitor = scope.spawn(move || monitor(pid, &exited, start, options));
        // Without reaping, the ID stays reserved and `/proc/PID/stat` stays readable.
        let waited = waitid(WaitId::Pid(pid), WaitIdOptions::EXITED | WaitIdOptions::NOWAIT);
        let wall = waited.map(|_| start.elapsed());
        drop(running);
        (wall, monitor.join().unwrap_or_default())
    });
    let stat = fs::read_to_string(format!("/proc/{}/stat", child.id()))?;
    let reaped = children_cpu(&stat).context("unexpected format of /proc/PID/stat")?;
    let ResUse { status, rusage } = child.wait4()?;
    let orphans = if options.providers {
        reap_orphans()?
    } else {
        Duration::ZERO
    };

    let timed_out = killed && !status.success();
    ensure!(
        status.success() || timed_out,
        "{} failed ({status}); its output ends:\n{}",
        process::show(command),
        process::tail(log, 4000)?
    );
    Ok(Usage {
        cost: Cost {
            wall: options.timeout.filter(|_| timed_out).unwrap_or(wall?),
            cpu: (rusage.utime + rusage.stime).saturating_sub(reaped),
            peak: sampled_peak.unwrap_or(rusage.maxrss),
        },
        provider_cpu: reaped + orphans,
        timed_out,
    })
}

/// Enforces the timeout until `exited` closes, and returns whether it killed the process. With providers it also samples the
/// process's peak memory, because the figure from `wait4` includes children.
fn monitor(pid: Pid, exited: &Receiver<()>, start: Instant, options: Options) -> (bool, Option<u64>) {
    let timeout = options.timeout.unwrap_or(Duration::MAX);
    let interval = if options.providers {
        SAMPLE_INTERVAL
    } else {
        timeout
    };
    let mut peak = None;
    while exited.recv_timeout(interval) == Err(RecvTimeoutError::Timeout) {
        if start.elapsed() >= timeout {
            return (kill_process(pid, Signal::KILL).is_ok(), peak);
        }
        peak = super::measure::peak(pid.as_raw_nonzero().get().cast_unsigned()).or(peak);
    }
    (false, peak)
}

/// The CPU time of the children that a process has waited for: the fields `cutime` and `cstime`.
fn children_cpu(stat: &str) -> Option<Duration> {
    let (_, after_name) = stat.rsplit_once(')')?;
    let mut fields = after_name.split_whitespace().skip(13).map(str::parse::<u32>);
    Some(TICK * (fields.next()?.ok()? + fields.next()?.ok()?))
}

/// Waits for the processes that the command left behind, and returns their CPU time.
fn reap_orphans() -> Result<Duration> {
    let start = Instant::now();
    let mut cpu = Duration::ZERO;
    loop {
        let orphans = super::measure::children(std::process::id());
        if orphans.is_empty() {
            return Ok(cpu);
        }
        for id in orphans {
            if let Some(ResUse { rusage, .. }) = wait4::try_wait4_pid(id)? {
                cpu += rusage.utime + rusage.stime;
            } else if let Some(pid) = Pid::from_raw(id.cast_signed())
                && start.elapsed() > ORPHAN_LIMIT
            {
                kill_process(pid, Signal::KILL)?;
            }
        }
        thread::sleep(SAMPLE_INTERVAL);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reads_the_cpu_time_of_children() {
        let stat = "7 (a (b) c) Z 1 7 7 0 -1 4194304 100 200 0 0 11 12 130 14 20 0 1";
        assert_eq!(children_cpu(stat), Some(Duration::from_millis(1440)));
        assert_eq!(children_cpu("7 (a) Z 1"), None);
    }
}
