//! Decisions about sources that must be fetched.
//!
//! The source is checked before an edit takes effect, so that the edit meets a commit that was pushed just before it. A check that
//! becomes due while an apply is queued needs no fetch: `act::confirm` asks the server, so that an unchanged revision keeps its place.
//! A Flux source is treated as unchecked while it is not ready, or while Flux has not processed its current spec.

use ashlar_api::{PlanKind, Reason};
use ashlar_controller_model::request::Cause;

use crate::workspace::{
    decision::Decision,
    observation::{Freshness, Observation, Recheck},
};

/// Whether to fetch before `next`, the step for a plan of this kind. `is_stopped` is whether an obstacle prevents that step.
pub(super) fn precedes(observed: &Observation, kind: PlanKind, next: &Decision, is_stopped: bool) -> bool {
    if kind != PlanKind::Destroy {
        let applies = matches!(next, Decision::Apply { .. }) && !is_stopped;
        return is_fetch_due(observed, true) || (applies && needs_recheck(observed));
    }
    // A destroy does not wait for a fetch, but a pending destroy still notices a commit that adds `prevent_destroy`.
    let proceeds = match next {
        Decision::Plan { cause, .. } => !matches!(cause, Cause::Interval | Cause::Requested),
        next => matches!(next, Decision::Apply { .. }),
    };
    if (!proceeds || is_stopped) && may_repair_destroy(observed) {
        return is_source_due(observed, false);
    }
    (!proceeds || is_stopped || observed.deleting) && is_fetch_due(observed, false)
}

/// Whether a failed destroy gets newer files. An edit of an inline source counts at once, as it does if it needs no fetch.
///
/// Only a newer revision can remove the `prevent_destroy` or the error that stops a deletion. Fetching it needs a request, because
/// the commit that removed the Workspace may also have removed the protected resource's block.
fn may_repair_destroy(observed: &Observation) -> bool {
    let (Some(source), Some(failure)) = (&observed.source, &observed.failure) else {
        return false;
    };
    let needs_commit = failure.reason == Reason::InvalidConfiguration || failure.is_destroy_prevented;
    (source.is_inline && source.freshness == Freshness::Outdated) || (source.requested && needs_commit)
}

/// Only a run finds out that a lock is free again. So that each attempt does not cost a fetch, the check waits for its confirmation.
fn needs_recheck(observed: &Observation) -> bool {
    let (source, findings) = (observed.source.as_ref(), &observed.findings);
    // A revert ends the approvals and reviews of a preview.
    let mut reviews = findings.reviews.iter();
    let relies_on_preview = findings.host.reviews.is_some()
        || reviews.any(|review| review.spec.pull_request.is_some() && review.unverified.is_none());
    source.is_some_and(|source| matches!(source.recheck, Recheck::Due | Recheck::Started))
        && (observed.deletes_objects() || relies_on_preview)
        && observed.lock.is_none()
}

/// With `checks_edits`, a fetch is also due after an edit or for an Operation.
pub(super) fn is_fetch_due(observed: &Observation, checks_edits: bool) -> bool {
    // A deletion uses the fetched revision or the last applied plan, and does not wait for a newer one.
    let has_files = observed.inputs_digest().is_some() || observed.last_applied.is_some();
    !(observed.deleting && has_files) && is_source_due(observed, checks_edits)
}

fn is_source_due(observed: &Observation, checks_edits: bool) -> bool {
    let Some(source) = &observed.source else {
        return false;
    };
    if checks_edits && source.needs_check {
        return true;
    }
    if source.retry_at.is_some_and(|time| time > observed.now) && !source.requested {
        return false;
    }
    match source.freshness {
        Freshness::NothingToFetch => false,
        Freshness::Outdated => true,
        Freshness::PollAt(time) => source.requested || time <= observed.now,
    }
}
