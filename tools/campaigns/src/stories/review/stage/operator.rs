//! Starts and stops a story's operator, and detects when it has settled.
//!
//! Comments and notifications follow on timers, so a quiet operator is not enough. A step also lasts until it keeps every
//! promise, or until the operator has been idle for longer than any such timer.

use std::net::SocketAddr;
use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use ashlar_testkit::git_hosts::GitHost as _;

use super::Stage;
use crate::stories::audience::metrics_address;
use crate::stories::review::judge;
use crate::stories::traffic::{POLL, QUIET_POLLS};
use ashlar_testkit::testbed::Replica;

/// Exceeds the claim of a killed operator on a notification. Only the time in which the operator is idle counts.
const PATIENCE: Duration = Duration::from_secs(50);
/// Exceeds any step on an overloaded machine.
const TIMEOUT: Duration = Duration::from_secs(420);
/// The watches are read at least this often, so that they do not overflow.
const POLLS_BETWEEN_READS: usize = 50;
/// Reading the states of the operator's threads is expensive, so only the last polls of a quiet period do that.
const THREAD_CHECKS: usize = 2;

impl Stage<'_> {
    /// Like the address of the metrics, it has a port that the relay holds on another loopback address.
    pub(super) fn webhook_address(&self) -> SocketAddr {
        SocketAddr::from(([127, 0, 0, 3], self.api_relay.port()))
    }

    /// Returns after its first poll. It then accepts webhooks.
    pub(super) fn start_operator(&mut self) -> Result<()> {
        let (start, requests) = (Instant::now(), self.host.api_requests()?.len());
        let id = format!("{}-{}", self.name, self.steps.len());
        let (relay, launcher) = (self.api_relay, &self.environment.launcher);
        let (metrics, webhooks) = (metrics_address(relay), self.webhook_address());
        let mut operator = launcher.start_with_webhooks(id, &self.name, relay, metrics, webhooks)?;
        self.audience.follow_log(operator.open_log()?);
        while self.host.api_requests()?.len() == requests {
            operator.check_running()?;
            ensure!(
                start.elapsed() < TIMEOUT,
                "the operator did not poll the host in {TIMEOUT:?}"
            );
            sleep(POLL);
        }
        self.operator = Some(operator);
        Ok(())
    }

    pub(super) fn restart_operator(&mut self) -> Result<()> {
        if let Some(operator) = self.operator.take() {
            operator.terminate()?;
            operator.wait_for_exit()?;
        }
        self.start_operator()
    }

    /// Its successor does not have to wait for its Leases to expire.
    pub(super) fn kill_operator(&mut self) -> Result<()> {
        self.operator = None;
        self.environment.testbed.expire_leases(&self.name)?;
        self.start_operator()
    }

    pub(super) fn settle(&mut self) -> Result<()> {
        let (start, mut idle) = (Instant::now(), Duration::ZERO);
        loop {
            let quiet_version = self.wait_until_quiet();
            self.inspect()?;
            self.operator.iter_mut().try_for_each(Replica::check_running)?;
            let work = self.now().work();
            if work.is_none() && quiet_version.is_some() && quiet_version == self.traffic.version() {
                self.has_violation = judge::has_violation(&self.steps);
                idle += POLL * QUIET_POLLS as u32;
                if !self.has_violation || idle > PATIENCE {
                    return Ok(());
                }
            }
            ensure!(
                start.elapsed() < TIMEOUT,
                "the operator is still busy after {TIMEOUT:?}: {}",
                work.unwrap_or_default()
            );
        }
    }

    /// Returns the version of the traffic, if there was a period without computation, traffic or an unanswered request.
    fn wait_until_quiet(&self) -> Option<usize> {
        let (mut last, mut quiet) = (self.traffic.version(), 0);
        for _ in 0..POLLS_BETWEEN_READS {
            sleep(POLL);
            let version = self.traffic.version();
            let checked = self
                .operator
                .as_ref()
                .filter(|_| quiet + THREAD_CHECKS >= QUIET_POLLS);
            let is_idle = version.is_some() && version == last && !checked.is_some_and(Replica::is_computing);
            (last, quiet) = (version, if is_idle { quiet + 1 } else { 0 });
            if quiet == QUIET_POLLS {
                return last;
            }
        }
        None
    }
}
