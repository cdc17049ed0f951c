//! A failed request to the host that concerns one pull request, and must not hold up the others.

use std::time::Duration;

use ashlar_api::Reason;
use ashlar_clock::Instant;
use ashlar_controller_reconciler::policy::Problem;
use ashlar_githost::{HostError, HostErrorKind};

/// The retry delay starts at one second, and doubles up to this many times, to about four minutes.
const MAX_DOUBLINGS: u32 = 8;

pub(crate) struct HostFailure {
    pub(crate) problem: Problem,
    pub(crate) retry_at: Instant,
    repetitions: u32,
}

impl HostFailure {
    /// Stores the error in `slot`, with a backoff that grows if the slot already has a failure.
    ///
    /// Returns the error instead if it concerns all requests, as a rate limit does.
    pub(crate) fn record(slot: &mut Option<Self>, error: HostError, now: Instant) -> Result<(), HostError> {
        if error.retry_after.is_some() || error.kind == HostErrorKind::Invalid {
            return Err(error);
        }
        if slot.is_none() {
            tracing::warn!(%error, "a request for one pull request failed");
        }

        let repetitions = slot
            .as_ref()
            .map_or(0, |earlier| MAX_DOUBLINGS.min(earlier.repetitions + 1));
        *slot = Some(Self {
            problem: host_problem(&error),
            retry_at: now + Duration::from_secs(1 << repetitions),
            repetitions,
        });
        Ok(())
    }

    pub(crate) fn is_due(&self, now: Instant) -> bool {
        self.retry_at <= now
    }

    /// Whether the backoff is still short enough to schedule an extra poll for the retry. Later retries
    /// wait for a regular poll.
    pub(crate) fn is_recent(&self) -> bool {
        self.repetitions < MAX_DOUBLINGS / 2
    }

    /// Whether the failure has repeated until the backoff reached its maximum.
    pub(crate) fn is_lasting(&self) -> bool {
        self.repetitions == MAX_DOUBLINGS
    }

    pub(crate) fn is_rejection(&self) -> bool {
        self.problem.reason == Reason::HostRejected
    }
}

pub(crate) fn host_problem(error: &HostError) -> Problem {
    let reason = match error.kind {
        HostErrorKind::Invalid => Reason::InvalidConfiguration,
        HostErrorKind::Rejected => Reason::HostRejected,
        _ => Reason::HostUnavailable,
    };
    Problem::new(reason, &error.message)
}
