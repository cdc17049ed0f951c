//! Finds the plan that a digest names: the Workspace's own, a preview, or one that only a Run records.
//!
//! That plan is the *subject* of a review page. The three sources record different facts, so [`Records::find`] converts
//! each to one [`Subject`], which the page and the decision form both use.

use ashlar_api::{
    Attribution, Basis, CheckPhase, CheckResult, Mode, Obstacle, PlanKind, PlanRef, PlanStatus, PreviewPhase,
    PullRequest, PullRequestState, RuleResult, Run, RunApproval, RunOutcome, RunType, Standing, Workspace,
};
use ashlar_client::{checks, obstacles, plan, workspace};
use ashlar_status::StatusView;
use jiff::Timestamp;
use kube::ResourceExt;

use crate::{
    cluster::{
        access::Access,
        diffs::{DiffKey, Diffs},
    },
    model::summary::Counts,
    problem::{Problem, Result},
};

const UNPUBLISHED: &str =
    "It was not published, or has been pruned. See spec.history.plans and appliedPlans.";

/// What can still happen to a plan.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Stage {
    /// It can be approved or rejected.
    Open,
    /// It can only be rejected.
    Denied,
    /// It depends on outputs that are not known yet, so no decision can refer to it.
    Provisional,
    /// It is the preview of a submitted manifest, so no decision can refer to it.
    Submitted,
    /// The Workspace is in `PlanOnly` mode, so the plan is never applied.
    PlanOnly,
    NoChanges,
    /// Its apply has started, and its outcome is not known.
    Started,
    /// Its apply failed or was stopped.
    Incomplete,
    Applied,
    Replaced,
    /// Its pull request is merged or closed.
    Closed,
}

/// The plan under review, with what the Workspace, its Runs or a PullRequest record about it.
pub(super) struct Subject<'a> {
    pub(super) digest: &'a str,
    pub(super) stage: Stage,
    pub(super) counts: Counts,
    pub(super) kind: PlanKind,
    pub(super) created_at: Option<Timestamp>,
    /// Empty unless the plan is pending. An older operator publishes none.
    pub(super) obstacles: &'a [Obstacle],
    /// A description of what is expected to happen after the merge. Set only for a preview that lists no obstacles.
    pub(super) outlook: Option<String>,
    pub(super) rules: &'a [RuleResult],
    pub(super) checks: Vec<&'a CheckResult>,
    pub(super) warnings: &'a [String],
    pub(super) basis: Option<&'a Basis>,
    /// Set for the plan in the Workspace's status.
    pub(super) status: Option<&'a PlanStatus>,
    pub(super) pull_request: Option<&'a PullRequest>,
    /// The plan that this one has replaced.
    pub(super) predecessor: Option<&'a str>,
    /// The plan that has replaced this one.
    pub(super) successor: Option<&'a str>,
    /// The name of the Run that applied this plan, or else of the Run that created it.
    pub(super) run: Option<String>,
    /// How its apply passed the approval gate.
    pub(super) approval: Option<&'a RunApproval>,
    pub(super) attribution: Option<&'a Attribution>,
    /// The reference to its diff, from the status of the Workspace or the PullRequest.
    reference: Option<&'a PlanRef>,
    /// The name of its diff, from a Run. It is used if no status refers to the diff any longer.
    diff_name: Option<&'a str>,
}

/// Where to look for a plan.
pub(super) struct Records<'a> {
    pub(super) workspace: &'a Workspace,
    /// Newest first.
    pub(super) runs: &'a [Run],
    pub(super) pull_request: Option<&'a PullRequest>,
}

impl<'a> Records<'a> {
    /// Finds the plan with this digest. The preview of an open pull request comes first. After a merge, the Workspace's own
    /// plan can have the same digest, and then takes precedence.
    pub(super) fn find(&self, digest: &'a str) -> Option<Subject<'a>> {
        match self.preview(digest) {
            Some(preview) if preview.stage != Stage::Closed => Some(preview),
            preview => self.own(digest).or(preview),
        }
    }

    /// The Workspace's own plan, from its status or else from its Runs.
    fn own(&self, digest: &'a str) -> Option<Subject<'a>> {
        let status = self.workspace.status.as_ref()?;
        let plan = status.plan.as_ref().filter(|plan| plan.digest == digest);
        let has_digest = |run: &&Run| run.spec.digest.as_deref() == Some(digest);
        let run = self.runs.iter().find(has_digest);
        let apply = run.filter(|run| run.spec.ty == RunType::Apply);
        let outcome = apply
            .and_then(|run| run.status.as_ref())
            .map(|report| report.outcome);
        let stage = self.own_stage(digest, plan, outcome);

        let first_run = self.runs.iter().rfind(has_digest);
        // The Runs are ordered newest first, so this finds the latest Run that precedes this plan and has another
        // digest.
        let earlier = self
            .runs
            .iter()
            .skip_while(|run| !has_digest(run))
            .find(|run| run.spec.digest.is_some() && !has_digest(run));

        Some(Subject {
            digest,
            stage,
            counts: plan
                .map(|plan| Counts::of(&plan.summary))
                .or(run.and_then(|run| run.spec.summary.as_deref()).map(Counts::parse))?,
            kind: plan.map(|plan| plan.kind).or(run.map(|run| run.spec.plan_kind))?,
            created_at: plan
                .map(|plan| plan.created_at.0)
                .or(first_run.map(|run| run.spec.requested_at.0)),
            obstacles: match stage {
                Stage::Open | Stage::Denied | Stage::PlanOnly => obstacles::current(self.workspace),
                _ => &[],
            },
            outlook: None,
            rules: plan
                .and_then(|plan| plan.rules.as_ref())
                .map_or(&[], |rules| &rules.results),
            checks: without_abandoned(checks::of_plan(self.workspace, digest), stage),
            warnings: plan.map_or(&[], |plan| &plan.warnings),
            basis: plan.map(|plan| &plan.basis),
            status: plan,
            pull_request: None,
            predecessor: earlier
                .filter(|run| run.spec.ty == RunType::Plan)
                .and_then(|run| run.spec.digest.as_deref()),
            successor: status
                .plan
                .as_ref()
                .map(|latest| &*latest.digest)
                .filter(|latest| *latest != digest),
            run: run.map(ResourceExt::name_any),
            approval: apply.and_then(|run| run.spec.approval.as_ref()),
            attribution: plan
                .map(|plan| &plan.attribution)
                .or(run.map(|run| &run.spec.attribution))
                .and_then(Option::as_ref),
            reference: plan.and_then(|plan| plan.diff.as_ref()),
            diff_name: run.and_then(|run| run.spec.plan.as_deref()),
        })
    }

    /// The stage of the Workspace's own plan. `plan` is set if the status has the plan, and `outcome` if a Run records its apply.
    fn own_stage(&self, digest: &str, plan: Option<&PlanStatus>, outcome: Option<RunOutcome>) -> Stage {
        let view = StatusView::of(self.workspace);
        let has_failed = matches!(outcome, Some(RunOutcome::Failed | RunOutcome::Interrupted));
        let has_apply_started = view.has_apply_started(digest);
        let is_current = plan::current(self.workspace).is_ok_and(|current| current.digest == digest);
        // Only the run of an apply has a name.
        let is_applying = plan.is_some() && view.fields().run.as_ref().is_some_and(|run| run.name.is_some());

        // The first match wins, so the outcome of an apply takes precedence over `Replaced`. The arms after `Replaced`
        // see only the current plan, and only if it has changes. For such a plan, `plan::pending` fails only in
        // `PlanOnly` mode.
        match plan.map(|plan| plan.standing) {
            Some(Standing::Applied) => Stage::Applied,
            _ if outcome == Some(RunOutcome::Succeeded) && !is_current => Stage::Applied,
            Some(Standing::Empty) if is_current => Stage::NoChanges,
            _ if has_failed && (has_apply_started || !is_current) => Stage::Incomplete,
            _ if is_applying || has_apply_started => Stage::Started,
            _ if !is_current => Stage::Replaced,
            _ if plan::pending(self.workspace, None).is_err() => Stage::PlanOnly,
            _ if plan::ensure_approvable(self.workspace).is_err() => Stage::Denied,
            _ => Stage::Open,
        }
    }

    /// The latest or an earlier plan of the pull request's preview for this Workspace.
    fn preview(&self, digest: &'a str) -> Option<Subject<'a>> {
        let status = self.pull_request?.status.as_ref()?;
        let entry = status
            .workspaces
            .iter()
            .find(|entry| Some(&entry.name) == self.workspace.metadata.name.as_ref())?;
        let mut plans = entry.plans().skip_while(|plan| plan.digest != digest);
        let plan = plans.next()?;
        let latest = entry.plan.as_ref().map(|latest| &*latest.digest);
        let is_latest = latest == Some(digest);

        let stage = match entry.phase {
            _ if status.state != PullRequestState::Open => Stage::Closed,
            _ if !is_latest => Stage::Replaced,
            _ if plan.is_provisional() => Stage::Provisional,
            _ if !plan.has_digest() => Stage::Submitted,
            _ if self.workspace.spec.mode == Mode::PlanOnly => Stage::PlanOnly,
            PreviewPhase::Planned => Stage::Open,
            _ => Stage::Denied,
        };

        Some(Subject {
            digest,
            stage,
            counts: Counts::parse(&plan.summary),
            kind: PlanKind::Apply,
            created_at: plan.published_at.as_ref().map(|time| time.0),
            obstacles: if is_latest && stage != Stage::Closed {
                &entry.obstacles
            } else {
                &[]
            },
            outlook: plan::preview_outlook(status.state, self.workspace, entry)
                .filter(|_| stage == Stage::Open),
            rules: if is_latest { &entry.rules } else { &[] },
            checks: if is_latest {
                without_abandoned(checks::of_preview(entry), stage)
            } else {
                Vec::new()
            },
            warnings: if is_latest { &entry.notes } else { &[] },
            basis: Some(&plan.basis),
            status: None,
            pull_request: self.pull_request,
            predecessor: plans.next().map(|earlier| &*earlier.digest),
            successor: latest.filter(|_| !is_latest),
            run: entry.run.clone().filter(|_| is_latest),
            approval: None,
            attribution: None,
            reference: plan.diff.as_ref(),
            diff_name: None,
        })
    }
}

/// Removes the pending checks of a replaced plan or an ended pull request, because they never get a result.
fn without_abandoned(mut results: Vec<&CheckResult>, stage: Stage) -> Vec<&CheckResult> {
    results.retain(|result| {
        result.phase != CheckPhase::Pending || !matches!(stage, Stage::Replaced | Stage::Closed)
    });
    results
}

impl Subject<'_> {
    pub(super) fn awaits_checks(&self) -> bool {
        checks::has_pending(&self.checks)
    }

    pub(super) fn is_decidable(&self) -> bool {
        matches!(self.stage, Stage::Open | Stage::Denied)
    }

    pub(super) fn has_started(&self) -> bool {
        matches!(self.stage, Stage::Started | Stage::Incomplete | Stage::Applied)
    }

    /// Identifies the plan's diff. Fails if the diff was not published, or has been pruned.
    pub(super) async fn diff_key(
        &self,
        diffs: &Diffs,
        access: &Access,
        workspace: &Workspace,
    ) -> Result<DiffKey> {
        let namespace = workspace::key(workspace).namespace;
        let reference = match (self.reference, self.diff_name) {
            // A Run records only the diff's name, without the full checksum. That is enough to view a past plan, but a plan
            // that can still be decided needs the reference in a status.
            (None, Some(name)) if !self.is_decidable() => diffs.find(access, &namespace, name).await?,
            (reference, _) => reference.cloned(),
        };
        let reference = reference.ok_or_else(|| Problem::not_found(UNPUBLISHED))?;
        Ok(DiffKey::new(&namespace, self.digest, reference))
    }
}
