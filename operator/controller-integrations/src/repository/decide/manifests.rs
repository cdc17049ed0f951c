//! Decides when the manifests of a pull request are compared, and marks the entries that come from PlanRequests.

use ashlar_api::{PreviewPhase, Submission};
use ashlar_report::removal;

use crate::repository::model::{
    decision::RepositoryDecision, manifests::basis, observation::RepositoryObservation,
    request::TrackedRequest, target::ManifestChange,
};

pub(super) fn start_due(
    request: &mut TrackedRequest,
    observed: &RepositoryObservation<'_>,
    decision: &mut RepositoryDecision,
) {
    let repository = observed.expected.repository;
    let is_needed =
        request.changes_manifests(repository).is_none() && request.manifest_work.running.is_none();
    if !is_needed || !observed.is_host_available || !request.is_compared() {
        return;
    }
    if let Some((_, retry_at)) = request.manifest_work.failure
        && retry_at > observed.instant
    {
        return decision.wake_by(retry_at);
    }

    request.manifest_work.running = Some(basis(repository, &request.status));
    decision.compared.push(request.number());
}

/// Names the PlanRequest in each entry that has just been reset. A removal needs no plan, so it is recorded here.
pub(super) fn mark_entries(request: &mut TrackedRequest, observed: &RepositoryObservation<'_>) {
    let Some(rendering) = observed.expected.targets.renderings.get(&request.number()) else {
        return;
    };

    for entry in &mut request.status.workspaces {
        let Some(target) = rendering.targets.get(&entry.name) else {
            continue;
        };
        let Some(submitted) = &target.submitted else {
            continue;
        };

        entry.submission.get_or_insert_with(|| Submission {
            plan_request: submitted.request.name.clone(),
            new: submitted.change == ManifestChange::Added,
            ..Submission::default()
        });
        if submitted.change == ManifestChange::Removed && entry.phase == PreviewPhase::Pending {
            removal::record(entry, &target.workspace, &rendering.added());
        }
    }
}
