//! Follows the Workspaces of each merged pull request until they have applied it.
//!
//! An *entry* is the preview of one pull request for one Workspace. After the merge, it gets an *outcome*, such as
//! `Applied` or `AwaitingApproval`, which the comment shows. `model::outcome` derives it from the Workspace's status.

use ashlar_api::MergePhase;

use crate::repository::model::{
    branch::Branch,
    memory::Memory,
    merged::is_followed,
    observation::RepositoryObservation,
    outcome::{Merge, outcome},
    request::TrackedRequest,
};

const GONE: &str = "The Workspace is deleted, or no longer previews this branch.";
const SUBMITTED: &str =
    "The manifest takes effect when it reaches the cluster. The Workspace's status then has the result.";

pub(super) fn update(memory: &mut Memory, observed: &RepositoryObservation<'_>) {
    for request in memory.requests.values_mut().filter(|request| request.is_merged()) {
        if request.awaits_outcome() {
            update_outcomes(request, observed);
        }

        // Normally, the next successful call to the Git host clears a failure. A finished merge causes no more calls,
        // so its failure is cleared here.
        if !request.awaits_outcome() {
            request.host.failure = None;
        }
    }
}

/// Updates the outcome of each entry whose Workspace may still act on the merge. If the new outcome depends on a fact
/// that has not been read yet, the entry retains its previous outcome.
fn update_outcomes(request: &mut TrackedRequest, observed: &RepositoryObservation<'_>) {
    let targets = observed.expected.targets;
    let fetched = &observed.of_request(request.number()).merges;
    let status = &mut request.status;
    let merge = Merge::new(status, targets);

    for entry in status.workspaces.iter_mut().filter(|entry| is_followed(entry)) {
        let found = match targets.by_name.get(&entry.name) {
            _ if entry.submission.is_some() => Some(outcome(MergePhase::NotTracked, SUBMITTED)),
            // The name of the default branch is not known yet, so the entry retains its outcome.
            Some(target) if target.branch == Branch::Default => None,
            Some(target) if target.follows(&status.target_branch) => {
                let facts = fetched.get(&entry.name);
                facts.and_then(|facts| merge.outcome(&target.workspace, entry, *facts).ok())
            }
            _ => Some(outcome(MergePhase::NotApplied, GONE)),
        };

        if found.is_some() {
            entry.outcome = found;
        }
    }
}
