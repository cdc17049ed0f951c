//! Describes a Workspace as the gate would see it after a merge, with a preview's plan as its pending plan.
//! Pure.
//!
//! It assumes that the inputs and the state are those that the plan is based on, and that no run or Operation
//! is active.

use ashlar_api::{
    ChangeSet, CheckResult, Hold, RequiredChecks, RuleResult, Standing, Workspace, WorkspaceSpec,
    WorkspaceStatus,
};
use ashlar_controller_model::{changes::change_set::DELETE, run::request::last_applied};
use jiff::Timestamp;

use super::{drift, holds, replica};
use crate::{
    cluster::dependencies,
    policy::{
        self, Admission, Findings, authorship,
        pending_plan::{PendingPlan, ReportedResults, RuleResults},
    },
    workspace::{
        observation::{Correction, Observation, ObservedPlan, ObservedReplica, ObservedState},
        read::Decisions,
    },
};

/// What the gate would judge if a pull request were merged now.
pub(crate) struct AssumedMerge<'a> {
    pub(crate) workspace: &'a Workspace,
    pub(crate) pull_request: Option<i64>,
    /// `None` if an earlier release skipped the preview.
    pub(crate) plan: Option<PendingPlan<'a>>,
    /// The plan's deletions of objects that the state marks as retained.
    pub(crate) retained_deletions: ChangeSet,
    /// The rules that match the plan. They must be complete, and come from the current rules.
    pub(crate) rule_results: &'a [RuleResult],
    /// The results of the preview's checks. The checks run again after the merge, and are assumed to give the same
    /// results.
    pub(crate) check_results: &'a [CheckResult],
    pub(crate) decisions: Decisions,
    pub(crate) admission: &'a Admission,
    pub(crate) now: Timestamp,
}

pub(crate) fn observe(merge: AssumedMerge<'_>) -> Observation {
    let AssumedMerge {
        workspace,
        pull_request,
        plan,
        now,
        ..
    } = merge;
    let spec = &workspace.spec;
    let no_status = WorkspaceStatus::default();
    let status = workspace.status.as_ref().unwrap_or(&no_status);

    let holds = holds::after_merge(
        workspace,
        plan,
        &merge.retained_deletions,
        &merge.decisions,
        merge.admission,
        now,
    );
    let findings = findings(merge, status, &holds);
    let observed_plan = plan.map(|plan| observe_plan(spec, plan, &holds));
    let correction = plan.map_or(Correction::Allowed, |plan| {
        let has_edits = status
            .synced_inputs
            .as_ref()
            .is_some_and(|synced| *synced != plan.basis.inputs);
        drift::correction_of(spec, plan, has_edits)
    });

    // Changes that were applied and reverted can be proposed again with the same digest. So the preview's digest does
    // not count as consumed, even if an earlier apply has used it.
    let mut consumed_approvals = status.spent_plans.clone();
    consumed_approvals.retain(|spent| plan.is_none_or(|plan| plan.digest != spent));

    let basis = plan.map(|plan| plan.basis.clone()).unwrap_or_default();
    let uncertain = status.run.iter().flat_map(|run| &run.uncertain);
    let state = ObservedState {
        lineage: basis.lineage,
        serial: basis.serial,
        begun_plan: basis.begun_plan,
        uncertain: uncertain.map(|change| change.address.clone()).collect(),
        ..ObservedState::default()
    };

    Observation {
        key: dependencies::key_of(workspace),
        pull_request,
        now,
        generation: workspace.metadata.generation.unwrap_or_default(),
        mode: spec.mode,
        approval: spec.approval.clone(),
        suspended: workspace.is_suspended(),
        // The readers of a pull request may have no access to the cluster, so they are not shown who
        // suspended it, or why.
        suspension: None,
        is_trial: status.backend.is_some(),
        revision: status.source.as_ref().and_then(|source| source.revision.clone()),
        last_applied: last_applied(status),
        replica: ObservedReplica {
            other_writer: status.replica.as_ref().and_then(replica::other_writer),
            ..ObservedReplica::default()
        },

        inputs: Some(Ok(basis.inputs)),
        state,
        plan: observed_plan,
        findings,
        correction,
        consumed_approvals,

        // The caller sets these afterwards.
        blocker: None,
        unreadable: None,
        is_new_to_flux: false,

        // A Workspace that is being deleted has no previews.
        deleting: false,
        has_finalizer: true,
        deletion_policy: spec.deletion_policy,
        deletion_protection: spec.deletion_protection,
        is_handed_over: false,
        is_namespace_terminating: false,
        finalization: None,
        dependents: Vec::new(),
        handed_over_dependents: Vec::new(),
        unshared_dependents: Vec::new(),
        state_sharers: Vec::new(),
        successor: None,
        successor_deadline: None,
        intent: Default::default(),
        sync_wait: Default::default(),

        // These describe the Workspace's current work, which ends before it plans the merge.
        run: None,
        is_run_outdated: false,
        draining: false,
        source: None,
        state_owner: None,
        awaited_prune: None,
        conflict: None,
        failure: None,
        due: None,
        requested: false,
        lock: None,
        settled: Vec::new(),
        operation: None,
        is_cancelled: false,
        has_cancelled_hold: false,
        store_holds_at: None,
        unread_rejections: None,
        continues: Vec::new(),
        contradiction: None,
        detects_drift: false,
        has_unplanned_dependencies: false,
        has_unreadable_outputs: false,
        outputs_error: None,
        awaits_comparison: false,
        has_unfinished_cutover: false,
        misconfiguration: None,
    }
}

/// The findings of the policies, with the preview's results of rules and checks.
fn findings(merge: AssumedMerge<'_>, status: &WorkspaceStatus, holds: &[Hold]) -> Findings {
    let AssumedMerge {
        workspace, plan, now, ..
    } = merge;
    let checked_rules = merge.check_results.iter().map(|check| check.rule.clone());
    let required_checks = RequiredChecks {
        rules: checked_rules.collect(),
        masked: None,
    };

    let subject = policy::PolicySubject {
        workspace,
        status,
        plan,
        results: ReportedResults::OfPreview(RuleResults {
            matches: merge.rule_results,
            checks: Some(&required_checks),
        }),
        authorship: &authorship::after_merge(workspace, status, &merge.admission.automation_users),
        held_since: holds::held_since(&workspace.spec, holds, plan),
        merged: &merge.decisions.merged,
        continues: &[],
        now,
    };
    let (_, mut findings) = policy::find(subject, &merge.decisions.policies, merge.decisions.reviews);

    findings.add_check_results(merge.check_results);
    findings
}

fn observe_plan(spec: &WorkspaceSpec, plan: PendingPlan<'_>, holds: &[Hold]) -> ObservedPlan {
    ObservedPlan {
        digest: plan.digest.to_owned(),
        kind: plan.kind,
        standing: Standing::Pending,
        basis: plan.basis.clone(),
        partial: false,
        defers: false,
        invokes: false,
        has_outdated_drift: false,
        has_outdated_references: false,
        deletes: plan.changes.is_some_and(|changes| changes.contains_key(DELETE)),
        reverts_ignored_drift: plan.drift.is_some_and(|drift| drift.reverts_ignored),
        held: holds::overlapping(spec, holds, Some(plan)),
        has_unlimited_holds: holds::cover_all_addresses(holds),
    }
}
