//! Determines whether the fetched source is recent enough to plan. Pure.
//!
//! A user who edits the spec or the state has often just pushed a matching commit. So the branch or tag is checked once for each
//! generation, set of variables and Operation, in addition to the polls.

use ashlar_api::{Operation, Workspace, WorkspaceStatus};
use ashlar_store::kube::WorkspaceKeys;
use serde_json::json;

use super::{
    memo::Memo,
    observation::{Freshness, ObservedSource},
    schedule::Schedule,
};
use crate::{model::inputs::InputError, resolve::source::ResolvedSource};

/// The value that `status.source.checkedFor` must have, if the source can get a new revision.
pub(super) fn wanted_check(
    workspace: &Workspace,
    source: &ResolvedSource,
    operation: Option<&Operation>,
    keys: &WorkspaceKeys,
) -> Option<String> {
    let operation = operation.map(|operation| &operation.metadata.uid);
    let subject = json!([
        workspace.metadata.generation,
        source.request.key.variables,
        operation
    ]);
    (source.poll_interval.is_some() || source.is_watched())
        .then(|| format!("{:.16}", keys.keyed_hash(subject.to_string().as_bytes())))
}

/// Records the checks that need no fetch.
pub(super) fn merge_check(
    status: &mut WorkspaceStatus,
    workspace: &Workspace,
    source: &ResolvedSource,
    wanted: &str,
) {
    let is_spec_handled = workspace.metadata.generation == Some(status.observed_generation);
    let Some(status) = &mut status.source else { return };
    // Flux checks its own sources. After an upgrade, not every Workspace fetches at the same moment.
    if (source.is_watched() && source.error().is_none()) || (status.checked_for.is_none() && is_spec_handled)
    {
        status.checked_for = Some(wanted.to_owned());
    }
    status.checked_for.get_or_insert_default();
}

pub(super) fn observe(
    source: &Result<ResolvedSource, InputError>,
    status: &WorkspaceStatus,
    wanted_check: Option<&String>,
    requested: bool,
    memo: &Memo,
    schedule: Schedule,
) -> ObservedSource {
    let source = match source {
        Ok(source) => source,
        Err(error) => {
            return ObservedSource {
                error: Some(error.clone()),
                ..ObservedSource::default()
            };
        }
    };
    let failure = source.failure.as_ref();
    let checked = status
        .source
        .as_ref()
        .and_then(|source| source.checked_for.as_ref());
    let is_unverified = wanted_check.is_some() && wanted_check != checked;
    let failed_check =
        failure.filter(|failure| is_unverified && failure.checked_for.as_ref() == wanted_check);
    ObservedSource {
        freshness: match (source.poll_interval, failed_check) {
            _ if source.outdated => Freshness::Outdated,
            (None, _) => Freshness::NothingToFetch,
            (Some(_), Some(failure)) => Freshness::PollAt(failure.retry_at.0),
            (Some(interval), None) => Freshness::PollAt(memo.next_poll(interval, schedule.jitter)),
        },
        retry_at: failure.map(|failure| failure.retry_at.0),
        requested,
        needs_check: is_unverified && failed_check.is_none() && source.poll_interval.is_some(),
        is_unverified,
        error: source.error(),
    }
}
