//! Decides when the provider calls of a stopped apply are canceled, and when the providers are killed.

use ashlar_port::{HostServices, StopFlag};

use crate::GracePeriods;

/// The delay before providers are killed again, to reach those that were still starting.
const KILL_INTERVAL_MS: u64 = 500;

/// The deadlines that follow a stop request. Times are in monotonic milliseconds.
pub(crate) struct StopDeadlines<'a> {
    stop: &'a StopFlag,
    clock: &'a dyn HostServices,
    /// The periods that apply unless the stop request has its own.
    default_grace: GracePeriods,
    is_stopping: bool,
    /// When to ask the providers to cancel their calls. `None` before a stop request, and after the providers were
    /// asked or killed.
    cancel_at: Option<u64>,
    /// When to kill the providers next, if ever.
    kill_at: Option<u64>,
    has_killed: bool,
}

impl<'a> StopDeadlines<'a> {
    pub(crate) fn new(stop: &'a StopFlag, clock: &'a dyn HostServices, default_grace: GracePeriods) -> Self {
        Self {
            stop,
            clock,
            default_grace,
            is_stopping: false,
            cancel_at: None,
            kill_at: None,
            has_killed: false,
        }
    }

    /// Starts the grace periods if a stop was requested since the last call.
    pub(crate) fn notice_request(&mut self) {
        if self.is_stopping || !self.stop.is_set() {
            return;
        }

        let now = self.clock.monotonic_ms();
        let grace = match self.stop.grace() {
            Some([ask_after_ms, end_after_ms]) => GracePeriods {
                ask_after_ms,
                end_after_ms: Some(end_after_ms),
            },
            None => self.default_grace,
        };
        self.is_stopping = true;
        self.cancel_at = Some(now.saturating_add(grace.ask_after_ms));
        self.kill_at = grace.end_after_ms.map(|after| now.saturating_add(after));
    }

    /// Whether to ask the providers to cancel their calls now. This returns `true` at most once.
    pub(crate) fn take_cancel(&mut self) -> bool {
        let is_due = self
            .cancel_at
            .is_some_and(|deadline| deadline <= self.clock.monotonic_ms());
        if is_due {
            self.cancel_at = None;
        }
        is_due
    }

    /// Whether to kill the providers now. `is_shutdown_running` is whether the caller's previous cancellation or kill
    /// is still in progress. The first kill does not wait for a cancellation to finish. Each later kill waits for the
    /// previous kill.
    pub(crate) fn take_kill(&mut self, is_shutdown_running: bool) -> bool {
        // A second stop request skips the grace period.
        if self.stop.is_kill_requested() && !self.has_killed {
            self.kill_at = Some(0);
        }

        let now = self.clock.monotonic_ms();
        let is_due = self.kill_at.is_some_and(|deadline| deadline <= now);
        if !is_due || (self.has_killed && is_shutdown_running) {
            return false;
        }

        self.cancel_at = None;
        self.kill_at = Some(now.saturating_add(KILL_INTERVAL_MS));
        self.has_killed = true;
        true
    }
}
