//! One Workspace as a row of a list.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_api::{
    DriftStatus, Obstacle, PlanSummary, RunOutcome, RunSpec, RunType, Standing, Workspace, WorkspaceKey,
};
use ashlar_client::{addresses::ListedAddresses, obstacles, plan, workspace};
use ashlar_status::{StatusView, released_text::plan_summary::SummaryLine};
use jiff::Timestamp;
use k8s_openapi::api::authentication::v1::UserInfo;
use kube::{ResourceExt, api::ObjectMeta};

use super::{
    health::{Explanation, Health},
    text::{clip, words},
};

const MAX_MESSAGE_CHARACTERS: usize = 240;

/// The numbers of a plan's changes.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Counts {
    pub(crate) add: i64,
    pub(crate) change: i64,
    pub(crate) destroy: i64,
    /// The rest of the one-line summary, such as imports.
    pub(crate) others: String,
}

impl Counts {
    /// Parses a one-line summary, which is all that Runs and previews record. The result describes the changes as
    /// planned, not as completed.
    pub(crate) fn parse(text: &str) -> Self {
        Self::of_line(SummaryLine::of_planned(text))
    }

    /// Parses a Run's summary. The result describes the changes as completed only for a successful apply.
    pub(crate) fn of_run(spec: &RunSpec, outcome: Option<RunOutcome>) -> Option<Self> {
        let text = spec.summary.as_deref()?;
        Some(match (spec.ty, outcome) {
            (RunType::Apply, Some(RunOutcome::Succeeded)) => Self::of_line(SummaryLine::of_applied(text)),
            _ => Self::parse(text),
        })
    }

    /// The counts of the plan in a Workspace's status. They include the moves, which the one-line summary omits.
    pub(crate) fn of(summary: &PlanSummary) -> Self {
        match summary.moves {
            0 => Self::parse(&summary.text),
            moves => Self::parse(&format!("{}, {moves} to move", summary.text)),
        }
    }

    fn of_line(line: SummaryLine) -> Self {
        Self {
            add: line.add,
            change: line.change,
            destroy: line.destroy,
            others: line.others,
        }
    }
}

/// What the lists, the graph and the inbox need to know about a Workspace.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Summary {
    pub(crate) key: WorkspaceKey,
    pub(crate) labels: BTreeMap<String, String>,
    pub(crate) health: Health,
    pub(crate) reason: String,
    pub(crate) message: String,
    /// When `Ready` last changed or the pending plan was created, whichever is later.
    pub(crate) since: Option<Timestamp>,
    /// The digest and the counts of a plan that is not applied yet.
    pub(crate) pending: Option<(String, Counts)>,
    /// Why the pending plan was created, and why it waits.
    pub(crate) causes: Vec<String>,
    /// The obstacles that approvals would remove.
    pub(super) requirements: Vec<Obstacle>,
    pub(super) approvers: Vec<String>,
    pub(crate) has_failed_apply: bool,
    pub(crate) is_deleted: bool,
    pub(crate) resources: i64,
    pub(crate) addresses: ListedAddresses,
    pub(crate) dependencies: BTreeSet<WorkspaceKey>,
    pub(crate) drift: Option<DriftStatus>,
}

impl Summary {
    pub(crate) fn of(workspace: &Workspace) -> Self {
        let view = StatusView::of(workspace);
        let status = view.fields();
        let key = workspace::key(workspace);
        let health = Health::of(workspace);
        let obstacles = view.current_obstacles();
        let failure = view.failed_apply();

        let Explanation { reason, message } = match (health, failure, obstacles.first()) {
            (Health::Failed | Health::Uncertain, Some(failure), _) => Explanation::of_condition(failure),
            (Health::Approval, _, Some(first)) => Explanation {
                reason: &first.reason,
                message: &first.message,
            },
            _ => health.explain(view),
        };

        // A plan whose apply failed or was stopped remains `Pending` in the status, but is never applied again.
        let is_applying = view.is_applying() || view.is_stopping();
        let pending = plan::current(workspace).ok().filter(|plan| {
            plan.standing == Standing::Pending && (is_applying || !view.has_apply_started(&plan.digest))
        });
        let changed_at = view.ready().map(|ready| ready.last_transition_time.0);

        let drift = view.pending_drift().filter(|drift| drift.count > 0);
        let origin = match drift {
            Some(_) => Some("Drift"),
            None => pending.and_then(|plan| plan.cause.as_deref()),
        };
        let reasons = obstacles.iter().map(|obstacle| &*obstacle.reason);
        let mut causes: Vec<_> = origin.into_iter().chain(reasons).map(words).collect();
        causes.dedup();

        let approvers = status.approval.iter().flat_map(|approval| &approval.approvers);
        let requirements = obstacles.iter().filter(|obstacle| obstacle.approvals.is_some());
        Self {
            labels: workspace.labels().clone(),
            health,
            reason: words(reason),
            message: clip(message, MAX_MESSAGE_CHARACTERS),
            since: changed_at.max(pending.map(|plan| plan.created_at.0)),
            pending: pending.map(|plan| (plan.digest.clone(), Counts::of(&plan.summary))),
            causes,
            requirements: requirements.cloned().collect(),
            approvers: approvers.map(|approver| approver.username.clone()).collect(),
            has_failed_apply: failure.is_some(),
            is_deleted: workspace.metadata.deletion_timestamp.is_some(),
            resources: status.state.as_ref().map_or(0, |state| state.resource_count),
            addresses: ListedAddresses::of(workspace),
            dependencies: workspace.spec.dependencies(&key.namespace),
            drift: drift.cloned(),
            key,
        }
    }

    pub(crate) fn undecodable(metadata: &ObjectMeta) -> Self {
        let [name, namespace] =
            [&metadata.name, &metadata.namespace].map(|text| text.as_deref().unwrap_or_default());
        Self {
            key: WorkspaceKey::new(name, None, namespace),
            labels: metadata.labels.clone().unwrap_or_default(),
            health: Health::Failed,
            reason: "Unreadable".to_owned(),
            message: "This version of Ashlar cannot decode the Workspace. Inspect it with kubectl."
                .to_owned(),
            since: None,
            pending: None,
            causes: Vec::new(),
            requirements: Vec::new(),
            approvers: Vec::new(),
            has_failed_apply: false,
            is_deleted: metadata.deletion_timestamp.is_some(),
            resources: 0,
            addresses: ListedAddresses::default(),
            dependencies: BTreeSet::new(),
            drift: None,
        }
    }

    /// Such as `1 of 3 approvals`.
    pub(crate) fn progress(&self) -> Option<String> {
        let progress = obstacles::progress(&self.requirements)?;
        Some(format!("{} of {} approvals", progress.present, progress.required))
    }

    /// Whether `user` cannot add an approval: the user has approved the plan already, or the user's approval would not
    /// count.
    pub(crate) fn waits_for_others(&self, user: &UserInfo) -> bool {
        user.username
            .as_ref()
            .is_some_and(|name| self.approvers.contains(name))
            || obstacles::why_ignored(&self.requirements, user).is_some()
    }
}

#[cfg(test)]
mod tests;
