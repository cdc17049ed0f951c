//! Predicts what a merge would do, by applying a Workspace's rules to the plan of a preview. The gate never
//! uses the result.

use std::collections::BTreeMap;

use ashlar_api::{
    ApprovalMethod, ChangeSet, CheckResult, DriftStatus, PlanKind, PullRequest, PullRequestSpec,
    PullRequestState, RunReviews, Workspace, WorkspacePreview,
};
use ashlar_controller_model::{
    changes::change_set, gate::policies::Policies, kubernetes::workspace_ref::WorkspaceRef,
    run::request::plan_kind,
};
use ashlar_policy::Review;
use ashlar_report::{basis::RetainedDeletions, forecast::Forecast};
use ashlar_status::StatusView;
use jiff::Timestamp;

use super::upstream::Upstream;
use crate::{
    policy::{
        Admission, pending_plan::PendingPlan, pull_requests::MergedRequests,
        rejected_previews::PreviewDecisions,
    },
    workspace::{
        context::Context,
        observation::Observation,
        observe::of_preview::{self, AssumedMerge},
        obstacles::assess,
        read::Decisions,
    },
};

/// The preview of one pull request for one Workspace.
pub struct ForecastSubject<'a> {
    /// `None` for a PlanRequest that reports to no pull request.
    pub request: Option<&'a PullRequestSpec>,
    /// The Workspace's entry in the pull request's status. The results of its rules and checks must be complete, and
    /// come from the current rules.
    pub entry: &'a WorkspacePreview,
    /// The drift in the entry's plan.
    pub drift: Option<DriftStatus>,
    /// The pull request's entries for all Workspaces. The entries of this Workspace's dependencies must already have
    /// their obstacles.
    pub previews: &'a [WorkspacePreview],
}

/// The facts that all previews of one Workspace share.
pub struct ForecastFacts<'a> {
    pub workspace: &'a Workspace,
    pub admission: &'a Admission,
    pub policies: &'a Result<Policies, String>,
    /// The Workspace's PlanApprovals. These are not the reviews on the Git host.
    pub reviews: &'a Result<Vec<Review>, String>,
    /// The state of the Workspace's dependencies.
    pub upstream: &'a Result<Upstream, String>,
    /// Whether the Workspace has switched to a Flux source since its last apply.
    pub is_new_to_flux: &'a Result<bool, String>,
    /// The PullRequests that have a plan for the Workspace. Their statuses must be authentic.
    pub requests: Vec<PullRequest>,
    pub now: Timestamp,
}

impl ForecastFacts<'_> {
    /// Reads the Workspace's PlanApprovals on pull requests, and those with one of the `digests`.
    pub async fn read_reviews(
        context: &Context,
        workspace: &Workspace,
        digests: &[&str],
    ) -> Result<Vec<Review>, String> {
        let reference = WorkspaceRef::of(workspace);
        context
            .approvals
            .read(&context.cached_client, &reference, digests)
            .await
    }

    /// Passes the preview's plan through the gate's rules. Pure.
    pub fn forecast(&self, preview: ForecastSubject<'_>) -> Forecast {
        let mut observed = self.observe(&preview);

        let accepts_reviews = preview.entry.submission.is_none()
            && observed.approval.pull_request_reviews.is_some()
            && accepts_reviews(observed.clone());
        if accepts_reviews {
            observed.findings.host.explanation = vec![Forecast::REVIEWS.to_owned()];
        }

        let mut held = ChangeSet::new();
        for (_, changes) in observed.plan.iter().flat_map(|plan| &plan.held) {
            change_set::extend(&mut held, changes);
        }

        let mut obstacles = assess(&observed).to_status(&observed, None);
        // The commands are about a plan that can be approved.
        if preview.entry.submission.is_some() {
            obstacles
                .iter_mut()
                .for_each(|obstacle| obstacle.commands.clear());
        }

        Forecast {
            obstacles,
            held,
            pending: self.already_pending(preview.entry).unwrap_or_default(),
            accepts_reviews,
        }
    }

    fn observe(&self, preview: &ForecastSubject<'_>) -> Observation {
        let entry = preview.entry;
        let plan = entry.plan.as_ref().map(|plan| PendingPlan {
            digest: &plan.digest,
            kind: plan_kind(self.workspace.spec.mode),
            basis: &plan.basis,
            changes: Some(&plan.changes),
            drift: preview.drift.as_ref(),
        });
        let mut observed = of_preview::observe(AssumedMerge {
            workspace: self.workspace,
            pull_request: preview.request.map(|request| request.number),
            plan,
            retained_deletions: RetainedDeletions::of(entry),
            rule_results: &entry.rules,
            check_results: &without_attribute_names(&entry.checks),
            decisions: self.decisions(preview.request, &entry.name),
            admission: self.admission,
            now: self.now,
        });

        if let Ok(upstream) = self.upstream {
            observed.blocker = upstream.blocker(preview.previews);
        }
        observed.is_new_to_flux = *self.is_new_to_flux == Ok(true);

        let upstream_error = self.upstream.as_ref().err();
        let read_error = upstream_error.or(self.is_new_to_flux.as_ref().err());
        observed.unreadable = read_error.cloned().or_else(|| source_problem(self.workspace));
        observed
    }

    /// The changes of the preview that the Workspace's own pending plan also has.
    fn already_pending(&self, entry: &WorkspacePreview) -> Option<ChangeSet> {
        let own = PendingPlan::of(self.workspace.status.as_ref()?)?;
        if own.kind == PlanKind::Operation {
            return None;
        }

        let shared = change_set::intersection(own.changes?, &entry.plan.as_ref()?.changes);
        Some(change_set::essential(&shared))
    }

    /// The approvals and rejections that would count if `request` were merged. They do not include reviews on the Git
    /// host, which are read only after a merge.
    fn decisions(&self, request: Option<&PullRequestSpec>, workspace: &str) -> Decisions {
        let mut reviews = self.reviews.clone();
        let mut merged = MergedRequests::default();

        if let Ok(reviews) = &mut reviews
            && !reviews.is_empty()
        {
            merged.decisions = PreviewDecisions::new(&self.requests, workspace, reviews, &BTreeMap::new());

            // The approvals of this pull request count as if it were merged.
            let is_merged = |object: &&PullRequest| {
                let state = object.status.as_ref().map(|status| status.state);
                Some(&object.spec) == request || state == Some(PullRequestState::Merged)
            };
            let assumed = MergedRequests {
                workspace: workspace.to_owned(),
                objects: self.requests.iter().filter(is_merged).cloned().collect(),
                ..MergedRequests::default()
            };
            assumed.require_merge(reviews);
        }

        Decisions {
            policies: self.policies.clone(),
            reviews,
            merged,
        }
    }
}

/// The readers of a pull request may have no access to the cluster, so they are not shown which attributes
/// were masked.
fn without_attribute_names(checks: &[CheckResult]) -> Vec<CheckResult> {
    let mut checks = checks.to_vec();
    for masked in checks.iter_mut().flat_map(|check| &mut check.masked) {
        masked.attributes.clear();
    }
    checks
}

/// Asks the rules whether the plan would pass with enough reviews on the Git host.
fn accepts_reviews(mut observed: Observation) -> bool {
    observed.findings.host.reviews = Some(RunReviews::default());
    let assessment = assess(&observed);
    assessment.approvals.method == ApprovalMethod::PullRequestReviews && assessment.at_gate().is_none()
}

/// Reports a source that was fetched before, but fails now. The Workspace then cannot fetch the merge, unless the merge
/// fixes the failure. A source that has never worked is not reported, because it usually lacks a directory that the
/// pull request adds.
fn source_problem(workspace: &Workspace) -> Option<String> {
    let view = StatusView::of(workspace);
    view.failed_source()?;

    let revision = view.fields().source.as_ref()?.revision.as_ref()?;
    Some(format!(
        "The Workspace has fetched no revision after {revision:.150}, and may not fetch the merge. See its \
         SourceReady condition."
    ))
}

#[cfg(test)]
mod tests;
