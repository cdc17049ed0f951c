//! One operator process.

use std::fs::{self, File};
use std::path::PathBuf;
use std::process::{Child, Command};
use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Result, bail, ensure};
use rustix::process::{Pid, Signal, kill_process};

use crate::process::{self, ExitHook};

const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(180);

/// An operator process. Dropping it sends SIGKILL.
pub struct Replica {
    /// The value of `--replica-id`.
    pub id: String,
    child: Child,
    log: PathBuf,
}

impl Replica {
    pub(super) fn start(id: String, mut command: Command, log: PathBuf, group: &ExitHook) -> Result<Self> {
        let file = File::create(&log)?;
        command
            .args(["--replica-id", &id, "--log-format", "text"])
            .stdout(file.try_clone()?)
            .stderr(file);
        let child = group.spawn_in_group(&mut command)?;
        Ok(Self { id, child, log })
    }

    /// Opens the file with the replica's standard output and standard error.
    pub fn open_log(&self) -> Result<File> {
        Ok(File::open(&self.log)?)
    }

    /// Peak resident memory so far, in bytes, without provider processes.
    pub fn peak_memory(&self) -> Result<u64> {
        process::peak_memory(self.child.id())
    }

    /// User and system time so far, without provider processes.
    pub fn cpu_time(&self) -> Result<Duration> {
        match process::Process::find(i32::try_from(self.child.id())?) {
            Some(process) => process.cpu_time(),
            None => bail!("replica {} has exited", self.id),
        }
    }

    /// Whether a thread of the operator or of a provider is running, or is waiting for a CPU or the disk.
    pub fn is_computing(&self) -> bool {
        is_computing(&self.child.id().to_string())
    }

    /// Fails with the end of the log if the replica has exited.
    pub fn check_running(&mut self) -> Result<()> {
        if let Some(status) = self.child.try_wait()? {
            let log = process::tail(&self.log, 4000)?;
            bail!("replica {} exited ({status}); its log ends:\n{log}", self.id);
        }
        Ok(())
    }

    /// Sends SIGTERM, without waiting for the replica to exit.
    pub fn terminate(&self) -> Result<()> {
        self.signal(Signal::TERM)
    }

    /// Sends a signal to the operator's process, but not to its providers.
    pub fn signal(&self, signal: Signal) -> Result<()> {
        Ok(kill_process(Pid::from_child(&self.child), signal)?)
    }

    /// Waits up to three minutes for the replica to exit after [`Self::terminate`].
    pub fn wait_for_exit(mut self) -> Result<()> {
        let start = Instant::now();
        while self.child.try_wait()?.is_none() {
            ensure!(
                start.elapsed() < SHUTDOWN_TIMEOUT,
                "replica {} did not exit within {SHUTDOWN_TIMEOUT:?} of SIGTERM",
                self.id
            );
            sleep(Duration::from_millis(50));
        }
        Ok(())
    }
}

impl Drop for Replica {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

fn is_computing(process: &str) -> bool {
    let threads = fs::read_dir(format!("/proc/{process}/task"));
    threads.into_iter().flatten().flatten().any(|thread| {
        let read = |name| fs::read_to_string(thread.path().join(name)).unwrap_or_default();
        let is_active = |(_, fields): (&str, &str)| fields.starts_with(['R', 'D']);
        read("stat").rsplit_once(") ").is_some_and(is_active)
            || read("children").split_whitespace().any(is_computing)
    })
}
