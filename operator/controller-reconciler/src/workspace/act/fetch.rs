//! Notifies a Workspace's [`Lookups`](crate::workspace::lookups::Lookups) when its inputs change or a fetch starts.
//!
//! A *lookup* asks a Git server or a registry which revision a reference names. From these notifications, `Lookups`
//! derives whether a fetch may reuse the lookup of another Workspace.

use ashlar_clock::Instant;
use serde_json::json;

use crate::{
    resolve::source::ResolvedSource,
    workspace::{context::Context, observation::Recheck, observe::Observed},
};

/// The Workspace's source, if it has one to fetch and its settings are valid.
pub(super) fn resolved(observed: &Observed) -> Option<&ResolvedSource> {
    observed.resolution.as_ref()?.source.as_ref()?.as_ref().ok()
}

/// Reports the current inputs of a fetch, and the fetched revision. A change to either needs a newer lookup.
pub(crate) fn note_inputs(context: &Context, observed: &Observed) {
    let Some(source) = resolved(observed) else { return };
    let operation = observed
        .operations
        .current()
        .map(|operation| &operation.metadata.uid);
    let inputs = json!([source.request.attempt, operation]);
    let revision = source.request.fetched.as_ref().map(|fetched| &fetched.revision);

    context.memos.with(&observed.reference.uid, |memo| {
        memo.lookups.note_inputs(&inputs, revision, Instant::now())
    });
}

/// Notes that a fetch starts, and returns a time. The fetch may reuse only a lookup that began after that time.
///
/// The time is in the past only if a poll or a push caused the fetch, because those concern many Workspaces together.
/// Returns `None` for a *recheck*, the fetch that looks for a reverted commit before an apply. A recheck makes its own
/// lookup once it leaves the queue.
pub(super) fn not_before(context: &Context, observed: &Observed) -> Option<Instant> {
    let source = resolved(observed)?;
    let state = observed.observation.source.as_ref()?;

    context.memos.with(&observed.reference.uid, |memo| {
        // Only a routine fetch may share a lookup. A reconcile request, the retry after an error and a recheck each
        // need a new answer. Passing no `interval` makes `Lookups::start` require one.
        let is_routine = !state.requested
            && state.error.is_none()
            && matches!(memo.recheck, Recheck::NotNeeded | Recheck::Due);
        let interval = if is_routine { source.poll_interval } else { None };

        let time = memo
            .lookups
            .start(interval, (Instant::now(), ashlar_clock::now()));
        let precedes_apply = memo.recheck == Recheck::Started;
        if precedes_apply { None } else { Some(time) }
    })?
}
