//! Decides when a fetch of the source comes before the next step.
//!
//! The source is checked for a new revision before an edit of the spec takes effect. A user often pushes a commit and
//! then edits the spec to match, and one plan must have both.
//!
//! If such a check becomes due while an apply is queued, no fetch run is started. Instead, `act::confirm` asks the
//! source's server for the current revision. If the revision is unchanged, the apply keeps its place in the queue.
//!
//! A Flux source is treated as unchecked while it is not ready, or while Flux has not processed its current spec.

use ashlar_api::{PlanKind, Reason};
use ashlar_controller_model::run::request::Cause;

use crate::workspace::{
    decision::Decision,
    observation::{Freshness, Observation, Recheck},
    obstacles::obstacle::Obstacle,
};

/// What makes a fetch due.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum FetchFor {
    /// A poll, a reconcile request, or a revision that is known to be outdated.
    Polls,
    /// The same, and also the check of the branch or tag after an edit or for an Operation.
    PollsAndEdits,
}

/// Whether to fetch before `next`, the step for a plan of this kind. `obstacle` is what stops that step.
pub(super) fn precedes(
    observed: &Observation,
    kind: PlanKind,
    next: &Decision,
    obstacle: Option<&Obstacle>,
) -> bool {
    let is_stopped = obstacle.is_some();

    if kind != PlanKind::Destroy {
        let is_about_to_apply = matches!(next, Decision::Apply { .. }) && !is_stopped;
        return is_fetch_due(observed, FetchFor::PollsAndEdits)
            || (is_about_to_apply && needs_recheck(observed));
    }

    // A destroy that can take its next step does not wait for a fetch. A destroy that is waiting anyway still polls the
    // source, so that it notices a commit that adds `prevent_destroy`.
    let advances_destroy = match next {
        Decision::Plan { cause, .. } => !matches!(cause, Cause::Interval | Cause::Requested),
        Decision::Apply { .. } => true,
        _ => false,
    };
    let is_waiting = !advances_destroy || is_stopped;
    if is_waiting && may_repair_destroy(observed) {
        return is_source_due(observed, FetchFor::Polls);
    }
    // During a deletion, `is_fetch_due` is true only if there are no files to plan from, so even a destroy that is not
    // waiting must fetch first.
    (is_waiting || observed.deleting) && is_fetch_due(observed, FetchFor::Polls)
}

/// Whether to fetch newer files for a destroy that has failed.
///
/// If `prevent_destroy` or an invalid configuration stops a deletion, only a newer revision can fix that. However, the
/// commit that removed the Workspace may also have removed the protected resource's block. An automatic fetch would
/// then end the protection, so a user must request the fetch.
///
/// An edit of an inline source, which is in the spec or a ConfigMap, takes effect without such a request.
fn may_repair_destroy(observed: &Observation) -> bool {
    let (Some(source), Some(failure)) = (&observed.source, &observed.failure) else {
        return false;
    };

    let has_inline_edit = source.is_inline && source.freshness == Freshness::Outdated;
    let needs_commit = failure.reason == Reason::InvalidConfiguration || failure.is_destroy_prevented;
    has_inline_edit || (source.requested && needs_commit)
}

/// Whether the source must be checked for a revert before the apply starts.
fn needs_recheck(observed: &Observation) -> bool {
    // The last run found the state locked, and only another run finds out whether the lock is free again. A fetch
    // before each of those attempts would be wasteful, so the confirmation of the apply checks the source instead.
    if observed.lock.is_some() {
        return false;
    }

    let source = observed.source.as_ref();
    let is_due = source.is_some_and(|source| matches!(source.recheck, Recheck::Due | Recheck::Started));

    // The approvals and reviews of a preview stop counting if its merge is reverted.
    let findings = &observed.findings;
    let has_preview_approval = findings
        .reviews
        .iter()
        .any(|review| review.spec.pull_request.is_some() && review.unverified.is_none());
    let relies_on_preview = findings.host.reviews.is_some() || has_preview_approval;

    is_due && (observed.deletes_objects() || relies_on_preview)
}

/// Whether one of these `occasions` makes a fetch due now.
pub(super) fn is_fetch_due(observed: &Observation, occasions: FetchFor) -> bool {
    // A deletion uses the fetched revision or the last applied plan, and does not wait for a newer one.
    let has_files = observed.inputs_digest().is_some() || observed.last_applied.is_some();
    if observed.deleting && has_files {
        return false;
    }

    is_source_due(observed, occasions)
}

/// Like [`is_fetch_due`], but also during a deletion.
fn is_source_due(observed: &Observation, occasions: FetchFor) -> bool {
    let Some(source) = &observed.source else {
        return false;
    };
    if occasions == FetchFor::PollsAndEdits && source.needs_check {
        return true;
    }

    let awaits_retry = source.retry_at.is_some_and(|time| time > observed.now);
    if awaits_retry && !source.requested {
        return false;
    }

    match source.freshness {
        Freshness::NothingToFetch => false,
        Freshness::Outdated => true,
        Freshness::PollAt(time) => source.requested || time <= observed.now,
    }
}
