//! Starts and stops a story's operator, and detects when it has settled.

use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Result, bail};
use serde_json::{Value, json};

use super::Stage;
use super::inspect::reason;
use crate::stories::audience::metrics_address;
use crate::stories::traffic::{POLL, QUIET_POLLS};
use ashlar_testkit::testbed::LONG_AGO;

/// Exceeds the start of an operator, and the 20 seconds for which it observes an expired lock.
const TAKEOVER_TIMEOUT: Duration = Duration::from_secs(45);
/// Exceeds the time that a waiting run needs to notice a released lock and call the provider.
const LOCK_RETRY_TIMEOUT: Duration = Duration::from_secs(12);
/// Exceeds any step on an overloaded machine.
const TIMEOUT: Duration = Duration::from_secs(180);
/// Exceeds the interval at which the provider checks whether a paused call is released.
const RELEASE_DELAY: Duration = Duration::from_millis(250);

impl Stage<'_> {
    pub(super) fn start_operator(&mut self) -> Result<()> {
        let id = format!("{}-{}", self.name, self.history.steps.len());
        let launcher = &self.environment.launcher;
        let operator =
            launcher.start_with_tls(id, &self.name, self.api_relay, metrics_address(self.api_relay))?;
        self.audience.follow_log(operator.open_log()?);
        self.operator = Some(operator);
        Ok(())
    }

    /// Returns when the operator has exited or is waiting for a paused call.
    pub(super) fn begin_shutdown(&mut self) -> Result<()> {
        self.operator
            .iter()
            .try_for_each(|operator| operator.terminate())?;
        if self.now.view.is_paused {
            self.wait_until_quiet(Instant::now())?;
        }
        Ok(())
    }

    /// Also backdates the operator's Leases, so that its successor does not wait for them to expire.
    pub(super) fn kill_operator(&mut self) -> Result<()> {
        self.operator = None;
        self.environment.testbed.expire_leases(&self.name)
    }

    /// The status does not always show that a run is waiting for the lock of a killed operator. If no run takes the lock
    /// over, an administrator releases it, so that it cannot delay a later step. The judge learns whether a run was waiting.
    pub(super) fn wait_for_takeover(&mut self) -> Result<()> {
        let start = Instant::now();
        loop {
            let lock = self.api.get(&self.lock())?["spec"].take();
            if self.now.is_locked || lock["holderIdentity"].is_null() || lock["renewTime"] != LONG_AGO {
                return Ok(());
            }
            if start.elapsed() > TAKEOVER_TIMEOUT {
                return self.release_dead_lock();
            }
            sleep(Duration::from_secs(1));
        }
    }

    fn release_dead_lock(&mut self) -> Result<()> {
        let (start, lines) = (Instant::now(), self.main.log()?.len());
        self.api
            .patch(&self.lock(), &json!({"spec": {"holderIdentity": null}}))?;
        while !self.now.view.has_awaited_dead_lock && start.elapsed() < LOCK_RETRY_TIMEOUT {
            sleep(Duration::from_secs(1));
            self.now.view.has_awaited_dead_lock = !self.main.log_from(lines)?.is_empty();
        }
        Ok(())
    }

    pub(super) fn wait_for_release(&self) {
        sleep(RELEASE_DELAY);
    }

    pub(super) fn wait_for_traffic(&self, transfers: usize) {
        if self.operator.is_some() {
            self.traffic.wait_for_transfer(transfers);
        }
    }

    /// Waits until the operator does nothing more without another event, and reads the status.
    pub(super) fn settle(&mut self) -> Result<()> {
        let start = Instant::now();
        loop {
            self.wait_until_quiet(start)?;
            let version = self.traffic.version();
            let mut workspace = self.api.get(&self.workspace())?;
            if let Some(operation) = self.paused_call()? {
                (self.now.view.is_paused, self.now.is_creating) = (true, operation == "create");
            }
            let is_settled = match &mut self.operator {
                None => true,
                Some(operator) => {
                    operator.check_running()?;
                    version == self.traffic.version() && !self.announces_work(&workspace)
                }
            };
            self.status = workspace["status"].take();
            if is_settled {
                return Ok(());
            }
        }
    }

    /// Waits for a period without computation, traffic or an unanswered request.
    fn wait_until_quiet(&self, start: Instant) -> Result<()> {
        let Some(operator) = &self.operator else {
            return Ok(());
        };
        let (mut last, mut quiet) = (self.traffic.version(), 0);
        while quiet < QUIET_POLLS {
            if start.elapsed() > TIMEOUT {
                bail!(
                    "the operator is still busy after {TIMEOUT:?}: {}",
                    self.status["conditions"]
                );
            }
            sleep(POLL);
            let version = self.traffic.version();
            let is_idle = version.is_some() && version == last && !operator.is_computing();
            (last, quiet) = (version, if is_idle { quiet + 1 } else { 0 });
        }
        Ok(())
    }

    /// Whether the status shows that an idle operator is waiting for a timer or for a slow response.
    fn announces_work(&self, workspace: &Value) -> bool {
        let status = &workspace["status"];
        let is_running = status["run"]["phase"]
            .as_str()
            .is_some_and(|phase| phase != "Ended");
        let awaits_lock = matches!(reason(status), "LockHeld" | "Planning") && !self.now.is_locked;
        let is_replicating = status["replica"]["phase"] == "Pending" && !self.now.is_locked;
        status["observedGeneration"] != workspace["metadata"]["generation"]
            || ((is_running || awaits_lock || is_replicating) && !self.now.view.is_paused)
    }
}
