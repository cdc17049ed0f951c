//! Keeps one entry for each Workspace that a pull request could affect, and decides which previews start and stop.
//!
//! An *entry* is the preview of one pull request for one Workspace. A *listing* names the Workspaces that need an
//! entry, with their current inputs. An entry is *outdated* if it was created for other commits or inputs. A *tracker*
//! knows which previews and checks of a pull request are in progress. In this file, `request` is a pull request.
//! [`super::decide`] calls these functions in every step of the Repository's task.

use std::collections::BTreeMap;

use ashlar_api::{PreviewPhase, WorkspacePreview};

use crate::{
    preview::{
        entry::{self, DecidedPlans},
        listing::Listing,
        tracker::PreviewTracker,
    },
    repository::model::{
        decision::RepositoryDecision,
        memory::{Memory, PreviewKey},
        observation::{RepositoryObservation, RequestFacts},
        request::TrackedRequest,
    },
};

/// The listing of each open pull request, by its number.
pub(super) fn listings<'a>(
    memory: &Memory,
    observed: &'a RepositoryObservation<'_>,
) -> BTreeMap<i64, Listing<'a>> {
    memory
        .open()
        .map(|request| (request.number(), observed.expected.listing(request)))
        .collect()
}

/// Records the progress of checks, and resets the outdated entries.
pub(super) fn update_entries(
    request: &mut TrackedRequest,
    tracker: &mut PreviewTracker,
    listing: &Listing<'_>,
    observed: &RepositoryObservation<'_>,
    decision: &mut RepositoryDecision,
) {
    let facts = observed.of_request(request.number());

    if let Some(rules) = &observed.check_rules
        && request.has_checks()
    {
        let entries = &mut request.status.workspaces;
        decision
            .checked
            .extend(tracker.record_checks(listing, entries, rules, &facts.check_answers));
    }

    if observed.expected.may_reset(request, observed.is_host_available) {
        let before = &request.status.workspaces;
        let mut entries = one_for_each_workspace(before, listing, facts);
        let decided = facts
            .decisions
            .as_deref()
            .map_or(DecidedPlans::Unknown, DecidedPlans::Known);
        tracker.reset_outdated(listing, &mut entries, decided);

        // If an entry changes, the Plan and Run objects that it referred to may have become obsolete.
        let has_records = |entry: &WorkspacePreview| entry.run.is_some() || entry::has_any_plan(entry);
        request.needs_pruning |= entries != *before && before.iter().any(has_records);
        request.status.workspaces = entries;
        super::manifests::mark_entries(request, observed);
    }
}

/// One entry for each Workspace of the `listing`: a copy of its existing entry, or a new one.
fn one_for_each_workspace(
    existing: &[WorkspacePreview],
    listing: &Listing<'_>,
    facts: &RequestFacts,
) -> Vec<WorkspacePreview> {
    let by_name: BTreeMap<&str, _> = existing.iter().map(|entry| (&*entry.name, entry)).collect();

    let mut entries = Vec::new();
    for &name in listing.bases.keys() {
        let mut entry = by_name.get(name).copied().cloned().unwrap_or_default();
        entry.name = name.to_owned();
        if entry.allowed_by.is_none() {
            entry.allowed_by = facts.permissions.get(name).cloned();
        }
        if let (Some(edits), Some(user)) = (&mut entry.unpreviewed_edits, facts.acceptances.get(name)) {
            edits.accepted_by = Some(user.clone());
        }
        entries.push(entry);
    }
    entries
}

/// Stops the previews and checks of outdated entries, and of pull requests that are no longer open.
pub(super) fn stop_outdated(memory: &mut Memory, decision: &mut RepositoryDecision) {
    memory.trackers.retain(|&number, tracker| {
        let open = memory.requests.get(&number).filter(|request| request.is_open());
        let entries = open.map_or(&[][..], |request| &request.status.workspaces);

        let outdated = tracker.stop_outdated(entries);
        let keys = outdated
            .previews
            .into_iter()
            .map(|workspace| PreviewKey { number, workspace });
        decision.cancelled.extend(keys);
        decision.released.extend(outdated.exports);

        open.is_some() || !tracker.is_idle()
    });
}

/// Starts the previews of a pull request that are due.
///
/// A preview merges the head into its target, so none starts before the host has reported the current merge base.
pub(super) fn start_due(
    request: &TrackedRequest,
    tracker: &mut PreviewTracker,
    listing: &Listing<'_>,
    observed: &RepositoryObservation<'_>,
    decision: &mut RepositoryDecision,
) {
    if !observed.is_host_available || !request.is_compared() {
        return;
    }

    let is_due = |entry: &WorkspacePreview| {
        let Some(target) = observed.expected.targets.of(request.number(), &entry.name) else {
            return false;
        };
        let Some(retry_at) = entry.retry_at.as_ref().map(|time| time.0) else {
            return true;
        };
        if retry_at > observed.now {
            decision.wake_by(observed.instant + retry_at.duration_since(observed.now).unsigned_abs());
            return false;
        }

        // A preview that waits for the state lock is not retried while the status shows the lock. No timer is needed,
        // because the end of the lock changes the Workspace's status, which wakes the task.
        let is_locked = target
            .workspace
            .status
            .as_ref()
            .is_some_and(|status| status.lock.is_some());
        !(entry.phase == PreviewPhase::Waiting && is_locked)
    };

    let due = tracker.start_due(listing, &request.status.workspaces, is_due);
    if !due.is_empty() {
        decision.started.push((request.number(), due));
    }
}
