//! Running processes, identified by their ID and start time so that a reused ID is never signalled.

use std::fs;
use std::path::Path;
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use rustix::process::{Pid, Signal, kill_process};

/// How long a process may take to exit after SIGKILL.
const KILL_TIMEOUT: Duration = Duration::from_secs(30);
/// The unit of the times in `/proc/PID/stat`.
const TICK: Duration = Duration::from_millis(10);

/// A process that was running when it was found.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Process {
    id: i32,
    started: u64,
}

impl Process {
    /// The process that has this ID now. A zombie does not count.
    pub fn find(id: i32) -> Option<Self> {
        Self::with_parent(id).map(|(process, _)| process)
    }

    fn with_parent(id: i32) -> Option<(Self, i32)> {
        let stat = fs::read(format!("/proc/{id}/stat")).ok()?;
        let stat = String::from_utf8_lossy(&stat);
        // The second field is a name in parentheses, which may contain any character.
        let mut fields = stat.rsplit_once(')')?.1.split_whitespace();
        let state = fields.next()?;
        let parent = fields.next()?.parse().ok()?;
        let threads: u32 = fields.nth(15)?.parse().ok()?;
        let started = fields.nth(1)?.parse().ok()?;
        // The state is that of the first thread. Files and ports stay open until the last thread has exited.
        let has_exited = matches!(state, "Z" | "X") && threads <= 1;
        (!has_exited).then_some((Self { id, started }, parent))
    }

    /// The running descendants of a process, with parents before their children.
    pub fn descendants(ancestor: u32) -> Result<Vec<Self>> {
        let entries = fs::read_dir("/proc").context("cannot list /proc")?;
        let mut others: Vec<(Self, i32)> = entries
            .filter_map(|entry| Self::with_parent(entry.ok()?.file_name().to_str()?.parse().ok()?))
            .collect();
        let (mut found, mut parents) = (Vec::new(), vec![i32::try_from(ancestor)?]);
        while let Some(id) = parents.pop() {
            for (child, _) in others.extract_if(.., |(_, parent)| *parent == id) {
                parents.push(child.id);
                found.push(child);
            }
        }
        Ok(found)
    }

    /// Reads a file that [`Self::save`] wrote.
    pub(crate) fn load(file: &Path) -> Option<Self> {
        let text = fs::read_to_string(file).ok()?;
        let (id, started) = text.trim().split_once(' ')?;
        Some(Self {
            id: id.parse().ok()?,
            started: started.parse().ok()?,
        })
    }

    pub(crate) fn save(&self, file: &Path) -> Result<()> {
        fs::write(file, format!("{} {}\n", self.id, self.started))
            .with_context(|| format!("cannot write {}", file.display()))
    }

    /// Whether the process still runs.
    pub fn is_running(&self) -> bool {
        Self::find(self.id) == Some(*self)
    }

    /// The user and system time of the process so far, without its children.
    pub fn cpu_time(&self) -> Result<Duration> {
        let stat = fs::read_to_string(format!("/proc/{}/stat", self.id)).unwrap_or_default();
        let ticks = || {
            let mut fields = stat.rsplit_once(')')?.1.split_whitespace().skip(11);
            Some(fields.next()?.parse::<u32>().ok()? + fields.next()?.parse::<u32>().ok()?)
        };
        Ok(TICK * ticks().with_context(|| format!("cannot read the CPU time of process {}", self.id))?)
    }

    /// The process ID and the command line, for messages.
    pub fn describe(&self) -> String {
        let line = fs::read(format!("/proc/{}/cmdline", self.id)).unwrap_or_default();
        let line = String::from_utf8_lossy(&line).replace('\0', " ");
        format!("{} {}", self.id, line.trim_end())
    }

    /// Sends SIGTERM, and SIGKILL if the process still runs after `grace`.
    pub fn stop(&self, grace: Duration) -> Result<()> {
        self.signal(Signal::TERM)?;
        if self.exits_within(grace) {
            Ok(())
        } else {
            self.kill()
        }
    }

    /// Sends SIGKILL and waits until the process has exited.
    pub fn kill(&self) -> Result<()> {
        self.signal(Signal::KILL)?;
        ensure!(
            self.exits_within(KILL_TIMEOUT),
            "process {} still runs after SIGKILL",
            self.describe()
        );
        Ok(())
    }

    /// Kills the process and its descendants, and returns their descriptions.
    pub fn kill_tree(&self) -> Result<Vec<String>> {
        let mut tree = vec![*self];
        tree.extend(Self::descendants(self.id.unsigned_abs())?);
        let descriptions = tree.iter().map(Self::describe).collect();
        tree.iter().try_for_each(Self::kill)?;
        Ok(descriptions)
    }

    fn signal(&self, signal: Signal) -> Result<()> {
        if !self.is_running() {
            return Ok(());
        }
        let id = Pid::from_raw(self.id).context("a process ID is never zero")?;
        match kill_process(id, signal) {
            Ok(()) | Err(rustix::io::Errno::SRCH) => Ok(()),
            Err(error) => Err(error).with_context(|| format!("cannot signal process {}", self.id)),
        }
    }

    fn exits_within(&self, time: Duration) -> bool {
        let deadline = Instant::now() + time;
        while self.is_running() {
            if Instant::now() > deadline {
                return false;
            }
            thread::sleep(Duration::from_millis(20));
        }
        true
    }
}

#[cfg(test)]
mod tests {
    use std::io::{BufRead as _, BufReader};
    use std::process::{Command, Stdio};

    use super::*;

    #[test]
    fn a_later_process_with_the_same_id_is_a_different_process() {
        let own = Process::find(i32::try_from(std::process::id()).unwrap()).unwrap();
        assert!(own.is_running());
        let later = Process {
            started: own.started + 1,
            ..own
        };
        assert!(!later.is_running());
    }

    #[test]
    fn descendants_include_grandchildren_and_no_other_process() {
        // Three nested shells. The innermost prints its ID and blocks until its input is closed.
        let mut outer = Command::new("sh")
            .args(["-c", "(sh -c 'echo $$; read line'; true); true"])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .unwrap();
        let mut innermost = String::new();
        BufReader::new(outer.stdout.take().unwrap())
            .read_line(&mut innermost)
            .unwrap();

        let found = Process::descendants(outer.id()).unwrap();
        assert_eq!(found.len(), 2, "{found:?}");
        assert_eq!(
            found[1].describe(),
            format!("{} sh -c echo $$; read line", innermost.trim())
        );
        found[1].kill().unwrap();
        assert!(!found[1].is_running());
        outer.wait().unwrap();
    }
}
