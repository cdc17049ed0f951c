//! A server of the node. It runs until it is killed or the PID namespace ends.

use std::fs::File;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail};
use ashlar_testkit::process::{self, Progress};

const STARTUP_TIMEOUT: Duration = Duration::from_secs(300);

pub(super) struct Daemon {
    name: &'static str,
    child: Child,
    log: PathBuf,
}

impl Daemon {
    pub(super) fn start(name: &'static str, command: &mut Command) -> Result<Self> {
        let log = PathBuf::from(format!("/var/log/{name}.log"));
        let file = File::create(&log)?;
        command
            .stdin(Stdio::null())
            .stdout(file.try_clone()?)
            .stderr(file);
        let child = command.spawn().with_context(|| format!("cannot start {name}"))?;
        Ok(Self { name, child, log })
    }

    pub(super) fn kill(mut self) -> Result<()> {
        self.child.kill()?;
        Ok(self.child.wait().map(drop)?)
    }

    /// Polls `ready`. If the server exits or times out first, the error quotes its log.
    pub(super) fn wait_until(&mut self, mut ready: impl FnMut() -> bool) -> Result<()> {
        let deadline = Instant::now() + STARTUP_TIMEOUT;
        let mut progress = Progress::new(self.name);
        while !ready() {
            if self.child.try_wait()?.is_some() || Instant::now() > deadline {
                bail!(
                    "{} did not become ready; its log ends:\n{}",
                    self.name,
                    process::tail(&self.log, 3000)?
                );
            }
            progress.tick();
            thread::sleep(Duration::from_millis(300));
        }
        progress.done();
        Ok(())
    }
}
