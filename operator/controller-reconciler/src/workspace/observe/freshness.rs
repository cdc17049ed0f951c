//! Determines whether the fetched source is recent enough to plan. Pure.
//!
//! A user who edits the spec or the state has often just pushed a matching commit. So, in addition to the polls, the
//! branch or tag is *checked* for a new revision after each of these: a new generation, a change of the variables, a
//! new Operation, and a request through the annotation `ashlar.dev/check-source`, such as that of a dependent.
//!
//! An apply that has waited needs a second check if it deletes objects or relies on a preview's approval; see
//! [`Recheck`].

use std::time::Duration;

use ashlar_api::{CHECK_SOURCE, Operation, Workspace, WorkspaceStatus};
use ashlar_controller_model::{
    run::request::HandledAnnotations, settings::inputs::InputError, sources::source::SourceLocation,
};
use ashlar_store::kube::WorkspaceKeys;
use kube::ResourceExt;
use serde_json::json;

use crate::{
    resolve::source::ResolvedSource,
    workspace::{
        memo::Memo,
        observation::{Freshness, ObservedSource, Recheck},
    },
};

/// How often to fetch a source that is not polled, while runs cannot load it.
const RELOAD_INTERVAL: Duration = Duration::from_secs(300);

/// Updates `status.source.checkedFor`, and returns the value that it must have for the source to count as checked.
///
/// That value is a hash of everything whose change needs a new check. Normally, a fetch stores the hash in the field.
/// This function stores it only if no fetch is needed, and otherwise clears an outdated hash. Returns `None` for a
/// source that is pinned to a commit or a digest, which needs no check.
pub(crate) fn update_checked_for(
    status: &mut WorkspaceStatus,
    workspace: &Workspace,
    source: &ResolvedSource,
    operation: Option<&Operation>,
    keys: &WorkspaceKeys,
) -> Option<String> {
    if source.poll_interval.is_none() && !source.is_watched() {
        return None;
    }

    // The check is needed again whenever one of these changes.
    let generation = workspace.metadata.generation;
    let operation = operation.map(|operation| &operation.metadata.uid);
    let mut subject = json!([generation, source.request.key.variables, operation]);
    if let Some(request) = workspace.annotations().get(CHECK_SOURCE) {
        subject = json!([subject, request]);
    }
    let wanted = format!("{:.16}", keys.keyed_hash(subject.to_string().as_bytes()));

    let is_spec_handled = generation == Some(status.observed_generation);
    if let Some(status) = &mut status.source {
        // Skip the fetch if Flux watches the source. Also skip it if an earlier release wrote the status without this
        // field, because all Workspaces would otherwise fetch together after an upgrade.
        let is_checked_by_flux = source.is_watched() && source.error().is_none() && !source.awaits_flux();
        let is_from_earlier_release = status.checked_for.is_none() && is_spec_handled;
        if is_checked_by_flux || is_from_earlier_release {
            status.checked_for = Some(wanted.clone());
        }

        // Clear an outdated value. The hash returns to its earlier value when an Operation ends, and the check from
        // before the Operation must not count again.
        if status.checked_for.as_ref() != Some(&wanted) {
            status.checked_for = Some(String::new());
        }
    }
    Some(wanted)
}

/// When the source must be fetched next, and whether its fetched revision is known to be the latest.
pub(crate) fn observe(
    source: &Result<ResolvedSource, InputError>,
    status: &WorkspaceStatus,
    requests: &HandledAnnotations,
    memo: &Memo,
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
    let status = status.source.as_ref();

    // The check after an edit, an Operation or a request of a dependent.
    let wanted_check = requests.source_check.as_ref();
    let checked = status.and_then(|status| status.checked_for.as_ref());
    let is_unchecked = wanted_check.is_some() && wanted_check != checked;
    let failed_check = failure.filter(|failure| is_unchecked && failure.checked_for.as_ref() == wanted_check);

    // The second check, after a wait.
    let recheck = match memo.recheck {
        _ if source.poll_interval.is_none() => Recheck::NotNeeded,
        // The failure no longer applies, because the fetch request has changed, for example by new credentials.
        Recheck::Failed if failure.is_none() => Recheck::Due,
        recheck => recheck,
    };
    let failed_recheck = if recheck == Recheck::Failed { failure } else { None };

    // The operator does not check a Flux source itself. It relies on Flux, but only while that source is ready.
    let has_waited = memo.recheck != Recheck::NotNeeded;
    let is_flux_behind =
        source.awaits_flux() || (source.is_watched() && has_waited && source.error().is_some());

    // A source that is not polled is still fetched again after a fetch has failed, or a run has failed to load its
    // files. An upgraded operator may load more modules from the same revision, and only a fetch records those modules.
    // Likewise, only a fetch clears the failure of an earlier fetch.
    let reload_interval = (source.request.reloads || failure.is_some()).then_some(RELOAD_INTERVAL);
    let interval = source.poll_interval.or(reload_interval);
    let freshness = match (interval, failed_check.or(failed_recheck)) {
        _ if source.outdated => Freshness::Outdated,
        (None, _) => Freshness::NothingToFetch,
        (Some(_), Some(failure)) => Freshness::PollAt(failure.retry_at.0),
        (Some(interval), None) => Freshness::PollAt(memo.lookups.next_poll(interval)),
    };

    let last_handled = status.and_then(|status| status.last_handled_reconcile_at.as_ref());
    ObservedSource {
        freshness,
        is_inline: matches!(source.request.location, SourceLocation::Inline(_)),
        retry_at: failure.map(|failure| failure.retry_at.0),
        requested: requests.is_new_request(last_handled),
        needs_check: is_unchecked && failed_check.is_none() && source.poll_interval.is_some(),
        is_unverified: is_unchecked || failed_recheck.is_some() || is_flux_behind,
        recheck,
        error: source.error(),
    }
}
