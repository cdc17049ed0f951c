//! A failed request to the host that concerns one pull request, and must not hold up the others.

use std::time::Duration;

use ashlar_api::Reason;
use ashlar_clock::Instant;
use ashlar_controller_reconciler::policy::Problem;
use ashlar_githost::{HostError, HostErrorKind};

use super::connection::host_problem;

/// The delay doubles this many times, to about four minutes.
const MAX_DOUBLINGS: u32 = 8;

pub(super) struct HostFailure {
    pub(super) problem: Problem,
    pub(super) retry_at: Instant,
    repetitions: u32,
}

impl HostFailure {
    /// Returns the error instead if it concerns all requests, as a rate limit does.
    pub(super) fn record(slot: &mut Option<Self>, error: HostError) -> Result<(), HostError> {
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
            retry_at: Instant::now() + Duration::from_secs(1 << repetitions),
            repetitions,
        });
        Ok(())
    }

    pub(super) fn is_due(&self) -> bool {
        self.retry_at <= Instant::now()
    }

    /// Whether the retry is worth a poll of its own. Later ones wait for the next poll.
    pub(super) fn is_recent(&self) -> bool {
        self.repetitions < MAX_DOUBLINGS / 2
    }

    pub(super) fn is_lasting(&self) -> bool {
        self.repetitions == MAX_DOUBLINGS
    }

    pub(super) fn is_rejection(&self) -> bool {
        self.problem.reason == Reason::HostRejected
    }
}
