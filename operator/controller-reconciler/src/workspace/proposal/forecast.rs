//! Predicts what a merge would do, by applying a Workspace's rules to the plan of a preview. The gate never uses the result.

use ashlar_api::{
    ChangeSet, Obstacle, PlanKind, PlanStatus, PlanSummary, PreviewPlan, PullRequest, PullRequestSpec,
    PullRequestState, RuleResult, Standing, UnappliedPlan, Workspace, WorkspacePreview, WorkspaceStatus,
};
use ashlar_controller_model::{
    change_set, policies::Policies, request::plan_kind, rules_mac, time::status_time,
    workspace_ref::WorkspaceRef,
};
use ashlar_policy::Review;
use ashlar_store::kube::{OperatorKey, WorkspaceKeys};
use jiff::Timestamp;

use crate::{
    policy::{
        self,
        pull_requests::{MergedRequests, rejected_previews},
    },
    workspace::{
        context::{Context, Options},
        memo::Memos,
        observation::Observation,
        observe::holds::pending_changes,
        obstacles::assess,
        read::{Decisions, Subject},
        schedule::Schedule,
    },
};

/// What a merge would do in one Workspace.
#[derive(Debug, Default)]
pub struct Forecast {
    pub obstacles: Vec<Obstacle>,
    /// The changes of the preview that a hold covers.
    pub held: ChangeSet,
    /// The changes of the preview that the Workspace's own pending plan also has.
    pub pending: ChangeSet,
}

/// The facts that all previews of one Workspace share.
pub struct ForecastFacts<'a> {
    pub workspace: &'a Workspace,
    pub policies: &'a Result<Policies, String>,
    pub reviews: &'a Result<Vec<Review>, String>,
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

    /// The rule results of `entry` must be complete, and come from the current rules.
    pub fn forecast(
        &self,
        context: &Context,
        request: &PullRequestSpec,
        entry: &WorkspacePreview,
    ) -> Forecast {
        self.forecast_with(&context.options, &context.key, request, entry)
    }

    fn forecast_with(
        &self,
        options: &Options,
        key: &OperatorKey,
        request: &PullRequestSpec,
        entry: &WorkspacePreview,
    ) -> Forecast {
        let (workspace, reference) = (self.workspace, WorkspaceRef::of(self.workspace));
        let subject = Subject {
            schedule: Schedule::of(workspace),
            now: self.now,
            workspace: workspace.clone(),
            run: None,
            memo: Memos::default().update(workspace, None, self.now),
            draining: false,
            keys: key.workspace(&reference.uid),
            capabilities: &options.capabilities,
            admission: &options.admission,
            reference,
        };
        let mut status = workspace.status.clone().unwrap_or_default();
        let mut forecast = Forecast::default();
        let own = status
            .plan
            .as_ref()
            .filter(|plan| plan.kind != PlanKind::Operation);
        if let (Some(preview), Some(own)) = (&entry.plan, own.and(pending_changes(&status))) {
            forecast.pending = change_set::essential(&change_set::intersection(own, &preview.changes));
        }
        (status.plan, status.last_failure, status.continuation) = (None, None, None);
        if let Some(preview) = &entry.plan {
            self.insert_plan(&mut status, preview, &entry.rules, &subject.keys);
        }
        let observed = Observation::of_preview(&subject, status, self.decisions(request, &entry.name));
        forecast.obstacles = assess(&observed).to_status(&observed, None);
        let Some(plan) = &observed.plan else {
            return forecast;
        };
        for (_, changes) in &plan.held {
            change_set::extend(&mut forecast.held, changes);
        }
        // Until the merge, the plan is approved on its pull request.
        let (approve, number) = (
            observed.command("approve", &["--digest", &plan.digest]),
            request.number.to_string(),
        );
        let commands = forecast
            .obstacles
            .iter_mut()
            .flat_map(|obstacle| &mut obstacle.commands);
        for command in commands.filter(|command| **command == approve) {
            *command = observed.command("approve", &["--pull-request", &number, "--digest", &plan.digest]);
        }
        forecast
    }

    fn insert_plan(
        &self,
        status: &mut WorkspaceStatus,
        preview: &PreviewPlan,
        results: &[RuleResult],
        keys: &WorkspaceKeys,
    ) {
        let (spec, digest) = (&self.workspace.spec, &preview.digest);
        let policies = self.policies.as_ref().ok();
        let rules = policies.and_then(|policies| policy::rules(policies, &spec.approval).ok());
        status.spent_plans.retain(|spent| spent != digest);
        let unapplied = UnappliedPlan {
            digest: digest.clone(),
            changes: preview.changes.clone(),
        };
        status.unapplied_plans.insert(0, unapplied);
        status.plan = Some(PlanStatus {
            digest: digest.clone(),
            kind: plan_kind(spec.mode),
            standing: Standing::Pending,
            basis: preview.basis.clone(),
            rules: rules.map(|rules| rules_mac::sign(digest, &rules, results.to_vec(), keys)),
            created_at: status_time(self.now),
            summary: PlanSummary::default(),
            operation: None,
            cause: None,
            diff: None,
            drift: None,
            changes: Vec::new(),
            truncated: false,
            warnings: Vec::new(),
            partial: false,
            invokes: Vec::new(),
            replaced: Vec::new(),
            deferred: Vec::new(),
            deferred_again: false,
        });
    }

    /// The decisions that would count if `request` were merged. Reviews on the Git host are read only after a merge.
    fn decisions(&self, request: &PullRequestSpec, workspace: &str) -> Decisions {
        let (mut reviews, mut merged) = (self.reviews.clone(), MergedRequests::default());
        if let Ok(reviews) = &mut reviews
            && !reviews.is_empty()
        {
            let is_merged = |object: &&PullRequest| {
                let state = object.status.as_ref().map(|status| status.state);
                object.spec == *request || state == Some(PullRequestState::Merged)
            };
            let assumed = MergedRequests {
                objects: self.requests.iter().filter(is_merged).cloned().collect(),
                ..MergedRequests::default()
            };
            assumed.require_merge(reviews);
            merged.rejected = rejected_previews(&self.requests, workspace, reviews);
        }
        let policies = self.policies.as_ref().map(|policies| Policies {
            by_name: policies.by_name.clone(),
            namespace_labels: policies.namespace_labels.clone(),
        });
        Decisions {
            policies: policies.map_err(Clone::clone),
            reviews,
            merged,
        }
    }
}

#[cfg(test)]
mod tests;
