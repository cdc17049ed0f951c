//! Runs the operator as a local process, which is stopped when the test ends or fails.

use std::{
    fs::File,
    path::PathBuf,
    process::{Child, ExitStatus, Stdio},
    sync::Arc,
    thread::sleep,
    time::{Duration, Instant},
};

use anyhow::{Context, Result, bail};
use ashlar_testkit::{operator_clock::Clock, process::tail};
use rustix::process::{Pid, Signal, kill_process};
use tempfile::TempDir;

use crate::Namespace;

/// The time allowed for a graceful shutdown.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(60);
const LEASE_DURATION: Duration = Duration::from_secs(60);

/// An operator process with the configuration of the Deployment in its namespace.
pub struct Operator {
    child: Child,
    directory: Arc<TempDir>,
}

impl Operator {
    /// Starts an operator as the chart's ServiceAccount, with additional arguments.
    pub fn start(namespace: &Namespace, arguments: &[&str]) -> Result<Self> {
        Self::start_in(volumes()?, namespace, arguments)
    }

    /// Like [`Self::start`], for an operator whose clock is past the expiry of a killed operator's Leases.
    pub fn start_after_crash(namespace: &Namespace, arguments: &[&str]) -> Result<Self> {
        let directory = volumes()?;
        let clock = Clock::new(directory.path().join("clock"))?;
        clock.advance(LEASE_DURATION)?;
        Self::start_in(directory, namespace, &[arguments, &[&clock.argument()]].concat())
    }

    /// Stops the operator and starts another with empty volumes at the same paths, like a new Pod.
    pub fn restart(self, namespace: &Namespace, arguments: &[&str]) -> Result<Self> {
        let directory = self.directory.clone();
        self.stop()?;
        std::fs::remove_dir_all(directory.path())?;
        std::fs::create_dir(directory.path())?;
        Self::start_in(directory, namespace, arguments)
    }

    /// Kills the operator and starts another with the same volumes, like a restart of its container.
    pub fn restart_container(self, namespace: &Namespace, arguments: &[&str]) -> Result<Self> {
        let directory = self.directory.clone();
        self.kill()?;
        Self::start_in(directory, namespace, arguments)
    }

    fn start_in(directory: Arc<TempDir>, namespace: &Namespace, arguments: &[&str]) -> Result<Self> {
        let mut command =
            namespace
                .release()
                .operator_with(namespace.api(), &namespace.bench.ashlar, directory.path())?;
        let log = File::create(directory.path().join("log"))?;
        let child = command
            .args(["--log-format", "text"])
            .args(arguments)
            .stdin(Stdio::null())
            .stdout(log.try_clone()?)
            .stderr(log)
            .spawn()
            .context("failed to start the operator")?;
        Ok(Self { child, directory })
    }

    /// The path of the operator's log.
    pub fn log(&self) -> PathBuf {
        self.directory.path().join("log")
    }

    /// The path of the ServiceAccount token, which providers must not be able to read.
    pub fn token(&self) -> PathBuf {
        self.directory.path().join("token")
    }

    /// The directory that contains the working directories of runs.
    pub fn work(&self) -> PathBuf {
        self.directory.path().join("w")
    }

    /// The process ID.
    pub fn pid(&self) -> u32 {
        self.child.id()
    }

    /// Sends SIGKILL, to simulate a node failure.
    pub fn kill(mut self) -> Result<()> {
        self.child.kill()?;
        self.child.wait()?;
        Ok(())
    }

    /// Sends SIGTERM and waits for the operator to exit.
    pub fn stop(mut self) -> Result<ExitStatus> {
        self.terminate().with_context(|| {
            format!(
                "failed to stop the operator; end of its log:\n{}",
                tail(&self.log(), 4000).unwrap_or_default()
            )
        })
    }

    fn terminate(&mut self) -> Result<ExitStatus> {
        if let Some(status) = self.child.try_wait()? {
            return Ok(status);
        }
        kill_process(Pid::from_child(&self.child), Signal::TERM)?;
        let deadline = Instant::now() + SHUTDOWN_TIMEOUT;
        loop {
            if let Some(status) = self.child.try_wait()? {
                return Ok(status);
            }
            if Instant::now() > deadline {
                self.child.kill()?;
                self.child.wait()?;
                bail!("the operator did not exit within {SHUTDOWN_TIMEOUT:?}");
            }
            sleep(Duration::from_millis(100));
        }
    }
}

/// The path is short, because the directory contains Unix sockets.
fn volumes() -> Result<Arc<TempDir>> {
    Ok(Arc::new(tempfile::Builder::new().prefix("a").tempdir_in("/tmp")?))
}

impl Drop for Operator {
    #[expect(clippy::print_stderr, reason = "a failed test shows the operator's log")]
    fn drop(&mut self) {
        let status = self.terminate();
        if std::thread::panicking() {
            eprintln!(
                "operator exit status: {status:?}; end of its log:\n{}",
                tail(&self.log(), 8000).unwrap_or_default()
            );
        }
    }
}
