//! Starts the programs of a control plane in order, and waits until they are ready.

use std::net::TcpStream;
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Result, bail};

use super::{Cluster, Program};
use crate::process::{self, Progress};

/// A start takes about 15 seconds on a slow and busy machine.
const READY_WITHIN: Duration = Duration::from_secs(180);
/// The programs that must run while the API server starts.
const SERVERS: [Program; 3] = [Program::Etcd, Program::Proxy, Program::ApiServer];

impl Cluster {
    pub(super) fn start_all(&self) -> Result<()> {
        let mut progress = Progress::new("start the control plane");
        self.start(Program::Etcd)?;
        self.wait(&mut progress, &[Program::Etcd], Self::etcd_answers)?;
        self.start(Program::ApiServer)?;
        self.start(Program::Proxy)?;
        self.wait(&mut progress, &SERVERS, Self::api_answers)?;
        self.start(Program::ControllerManager)?;
        // Pods and token requests fail until this account exists.
        self.wait(&mut progress, &Program::IN_ORDER, |cluster| {
            cluster.serves("/api/v1/namespaces/default/serviceaccounts/default")
        })?;
        progress.done();
        Ok(())
    }

    /// Kills the API server, starts it on the same port, and returns as soon as `/readyz` succeeds.
    ///
    /// The controller manager has no leader lease to lose, so it reconnects. It is started again if it has exited.
    pub fn restart_api_server(&self) -> Result<()> {
        // A graceful shutdown would wait for open watches.
        self.kill(Program::ApiServer)?;
        self.start(Program::ApiServer)?;
        self.wait(&mut Progress::new("API server"), &SERVERS, Self::api_answers)?;
        self.start(Program::ControllerManager)
    }

    /// Polls until `ready` returns true. If one of the `required` programs exits, the error contains the end of its log.
    fn wait(
        &self,
        progress: &mut Progress<'_>,
        required: &[Program],
        ready: impl Fn(&Self) -> bool,
    ) -> Result<()> {
        let deadline = Instant::now() + READY_WITHIN;
        loop {
            if ready(self) {
                return Ok(());
            }
            if let Some(&program) = required.iter().find(|&&program| !self.is_running(program)) {
                let log = self.log(program);
                bail!(
                    "{} exited. Its log ends with:\n{}",
                    program.name(),
                    process::tail(&log, 3000)?
                );
            }
            if Instant::now() > deadline {
                let program = required.last().copied().unwrap_or(Program::Etcd);
                bail!(
                    "{} is not ready after {READY_WITHIN:?}. Its log ends with:\n{}",
                    program.name(),
                    process::tail(&self.log(program), 3000)?
                );
            }
            progress.tick();
            thread::sleep(Duration::from_millis(200));
        }
    }

    fn etcd_answers(&self) -> bool {
        TcpStream::connect(("127.0.0.1", self.settings.ports.etcd)).is_ok()
    }

    /// Whether the API server reports that it is ready.
    pub fn api_answers(&self) -> bool {
        self.serves("/readyz")
    }

    fn serves(&self, path: &str) -> bool {
        self.api().request("GET", path, "").is_ok()
    }

    pub(super) fn has_port_conflict(&self) -> bool {
        Program::IN_ORDER.into_iter().any(|program| {
            process::tail(&self.log(program), 20_000).is_ok_and(|log| log.contains("address already in use"))
        })
    }
}
