//! The decision of a Repository's task. It does no I/O and reads no clock, so `tests` can play any order of events through it.
//!
//! It advances the status of each PullRequest in the `Memory`, and returns the work that brings the previews and the
//! Git host up to date. The previews that it decides to start count as running from then on, so the caller must start
//! them.
//!
//! An *entry* is the preview of one pull request for one Workspace. A *report* is the comment and the commit statuses
//! that the task posts on a pull request.
//!
//! | Module | Decides |
//! |---|---|
//! | `previews` | Which entries are outdated, and which previews start and stop |
//! | `manifests` | When manifests are compared, and which entries come from PlanRequests |
//! | `coverage` | Which Workspaces a merge may change without a preview |
//! | `verdict` | The result of an open pull request |
//! | `forecasts` | What would stop each previewed plan after a merge |
//! | `merges` | What each Workspace has done with a merge |
//! | `report` | Which comment and commit statuses to post, and when |
//! | `retention` | When a finished PullRequest is deleted |

mod coverage;
mod forecasts;
mod manifests;
mod merges;
mod previews;
mod report;
mod retention;
#[cfg(test)]
mod tests;
mod verdict;

use super::model::{
    decision::RepositoryDecision, memory::Memory, observation::RepositoryObservation, places, size_limit,
};

pub(super) fn decide(memory: &mut Memory, observed: &RepositoryObservation<'_>) -> RepositoryDecision {
    let mut decision = RepositoryDecision::default();
    let max_open = usize::try_from(observed.expected.repository.spec.pull_requests.max_open).unwrap_or(0);
    // A pull request's *listing* names the Workspaces that need an entry, with their current inputs.
    let listings = previews::listings(memory, observed);

    // Reset the outdated entries of the open pull requests.
    memory.for_each_open(|request, tracker| {
        previews::update_entries(
            request,
            tracker,
            &listings[&request.number()],
            observed,
            &mut decision,
        );
    });
    // Select the pull requests that are planned, of which there are at most `max_open`.
    places::assign(memory, max_open);
    coverage::update(memory, observed);

    // Derive the result of each open pull request, and start the previews that it needs.
    previews::stop_outdated(memory, &mut decision);
    memory.for_each_open(|request, tracker| {
        let listing = &listings[&request.number()];
        verdict::update(request, listing, observed);
        manifests::start_due(request, observed, &mut decision);
        previews::start_due(request, tracker, listing, observed, &mut decision);
    });

    // What a merge would do, or has done.
    forecasts::update(memory, observed);
    merges::update(memory, observed);

    for request in memory
        .requests
        .values_mut()
        .filter(|request| request.has_unsaved_status())
    {
        // A large status is shortened before it is stored, but every step recomputes its obstacles at full size. Such a
        // status therefore always differs from the stored one here. Shorten it first, and mark the report as outdated
        // only if the status still differs.
        size_limit::fit(&mut request.status);
        request.report.is_current &= !request.has_unsaved_status();
    }

    report::schedule(memory, observed, &mut decision);
    decision.expired = retention::expired(memory, max_open, observed.now);

    for failure in memory.requests.values().flat_map(|request| &request.host.failure) {
        if !failure.is_due(observed.instant) {
            decision.wake_by(failure.retry_at);
        }
    }
    decision
}
