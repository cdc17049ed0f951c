//! Decisions about sources that must be fetched.

use ashlar_api::{PlanKind, Reason};

use crate::{
    model::{inputs::InputError, request::Cause},
    workspace::{
        decision::Decision,
        observation::{Freshness, Observation},
    },
};

/// Whether to fetch before `next`, the step for a plan of this kind.
pub(super) fn precedes(observed: &Observation, kind: PlanKind, next: &Decision) -> bool {
    if kind != PlanKind::Destroy {
        return is_fetch_due(observed, true);
    }
    // A destroy does not wait for a fetch, but a pending destroy still notices a commit that adds `prevent_destroy`.
    let proceeds = match next {
        Decision::Plan { cause, .. } => !matches!(cause, Cause::Interval | Cause::Requested),
        next => matches!(next, Decision::Apply { .. }),
    };
    (!proceeds || observed.deleting) && is_fetch_due(observed, false)
}

/// With `checks_edits`, a fetch is also due after an edit or for an Operation.
pub(super) fn is_fetch_due(observed: &Observation, checks_edits: bool) -> bool {
    let Some(source) = &observed.source else {
        return false;
    };
    // A deletion uses the fetched revision or the last applied plan, and does not wait for a newer one.
    if observed.deleting && (observed.inputs_digest().is_some() || observed.last_applied.is_some()) {
        return false;
    }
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

/// Whether the wanted revision could not be fetched, as opposed to not having been tried.
pub(super) fn is_unavailable(observed: &Observation) -> bool {
    match (&observed.inputs, &observed.source) {
        (Some(Err(InputError::SourceFailed(_))), Some(source)) => source.retry_at.is_some(),
        (Some(Err(InputError::SourceNotReady(_))), _) => true,
        _ => false,
    }
}

/// Whether a destroy plan failed to load the fetched revision. Remains true while the fallback plan is valid or awaits a
/// retry. `fallback` is that plan's input digest.
pub(super) fn is_revision_unavailable(observed: &Observation, fallback: &str) -> bool {
    let failed = observed.failure.as_ref().is_some_and(|failure| {
        failure.reason == Reason::SourceFailed
            || (failure.inputs.as_deref() == Some(fallback) && failure.until > observed.now)
    });
    let planned = observed
        .plan
        .as_ref()
        .is_some_and(|plan| plan.kind == PlanKind::Destroy && plan.basis.inputs == fallback);
    observed.source.is_some() && (failed || planned)
}
