//! Identifies a plan that awaits approval or is denied, so that the same request or denial is not reported twice. Pure.
//!
//! A Workspace's *record* stores hashes of what was last reported about it. If a new release computed the hashes in
//! this file from other inputs, they would not match the records, and messages would be repeated after the upgrade.

use ashlar_api::{NotifierEvent, PlanStatus, Reason};
use ashlar_status::{GateState, ReasonClass, Ruling, StatusView, Veto};
use serde_json::json;

use super::record::{Record, hash};

/// Whether the gate stops the Workspace's latest plan.
#[derive(Clone, Copy, Debug)]
pub(super) enum Gate {
    Closed(StoppedPlan),
    Open,
    /// The status does not show whether the plan is stopped, for example while checks are running. The Workspace's
    /// record stays unchanged.
    Unknown,
}

/// A plan that awaits approval or is denied.
#[derive(Clone, Copy, Debug)]
pub(super) struct StoppedPlan {
    /// `AwaitingApproval` or `Denied`.
    pub(super) event: NotifierEvent,
    pub(super) reason: Reason,
    /// A hash of the plan's digest and, for a denial, of whether a user rejected the plan. Each periodic plan can have
    /// a new digest, even if its changes are the same.
    pub(super) hash: u32,
    /// A hash of the plan's inputs and changes, without the values of the changed attributes. It identifies the same
    /// plan under a new digest.
    changes: u32,
    /// A hash of the rules that deny the plan, or of the fact that a user rejected it. Zero if the plan awaits approval.
    denial: u32,
    has_denying_rule: bool,
    /// Whether a periodic drift check created the plan.
    is_periodic: bool,
}

impl Gate {
    pub(super) fn of(view: StatusView<'_>) -> Self {
        match (view.gate(), view.pending_plan()) {
            (GateState::Open, _) => Self::Open,
            (GateState::AwaitingApproval(reason), Some(plan)) => {
                Self::Closed(StoppedPlan::awaiting(view, plan, reason))
            }
            (GateState::Vetoed(reason), Some(plan)) => Self::Closed(StoppedPlan::denied(view, plan, reason)),
            // This includes a plan whose checks are in progress. No message is sent until every check has a result, so
            // none is sent for a failed attempt that a retry fixes.
            _ => Self::Unknown,
        }
    }

    /// Whether the plan is stopped in the way that `event` reports.
    pub(super) fn is(self, event: NotifierEvent) -> bool {
        matches!(self, Self::Closed(plan) if plan.event == event)
    }
}

impl StoppedPlan {
    fn awaiting(view: StatusView<'_>, plan: &PlanStatus, reason: Reason) -> Self {
        Self {
            event: NotifierEvent::AwaitingApproval,
            reason,
            hash: hash(&json!([plan.digest])),
            changes: hash_changes(view, plan),
            denial: 0,
            has_denying_rule: !denying_rules(view).is_empty(),
            is_periodic: plan.cause.as_deref() == Some("DriftCheck"),
        }
    }

    fn denied(view: StatusView<'_>, plan: &PlanStatus, reason: Reason) -> Self {
        let is_rejected = ReasonClass::of(reason) == ReasonClass::Vetoed(Veto::Rejection);
        let rules = if is_rejected {
            Vec::new()
        } else {
            denying_rules(view)
        };

        Self {
            event: NotifierEvent::Denied,
            hash: hash(&json!([plan.digest, is_rejected])),
            denial: hash(&json!([is_rejected, rules])),
            ..Self::awaiting(view, plan, reason)
        }
    }

    /// Whether `record` shows that this request or denial was already reported. `is_chat` is true for Slack and Teams.
    pub(super) fn is_reported(&self, record: &Record, is_chat: bool) -> bool {
        if record.gate == self.hash {
            // The same plan is reported again if different rules now deny it. In a record from an earlier release,
            // `gate_denial` is zero, so the rules cannot be compared.
            let has_other_rules = record.gate_denial != 0 && record.gate_denial != self.denial;
            return !(self.has_denying_rule && has_other_rules);
        }

        // The digest is new, but the changes may be the same. A denial of the same changes is not reported again. A
        // request for approval is skipped only in a chat, and only for a periodic plan. A Webhook gets every request,
        // because a program that approves plans needs the new digest.
        let ignores_new_digest = self.event == NotifierEvent::Denied || (is_chat && self.is_periodic);
        ignores_new_digest && record.gate_changes == self.changes && record.gate_denial == self.denial
    }

    /// Marks this request or denial as reported in `record`.
    pub(super) fn record(&self, record: &mut Record) {
        record.gate = self.hash;
        record.gate_changes = self.changes;
        record.gate_denial = self.denial;
    }
}

/// A hash that two plans share if they have the same inputs and changes, and no apply or rejection came between them.
fn hash_changes(view: StatusView<'_>, plan: &PlanStatus) -> u32 {
    let status = view.fields();
    let summary = &plan.summary;
    let counts = [
        summary.creates,
        summary.updates,
        summary.replaces,
        summary.deletes,
    ];
    let changes: Vec<_> = plan
        .changes
        .iter()
        .map(|change| (&change.address, &change.action, &change.paths))
        .collect();
    let rejections = status.approval.iter().flat_map(|approval| &approval.rejected_by);
    let rejections: Vec<_> = rejections.map(|rejection| &rejection.plan_approval).collect();

    hash(&json!([
        plan.basis.inputs,
        plan.kind,
        status.spent_plans.first(),
        counts,
        changes,
        rejections
    ]))
}

/// The names of the policy and the rule behind each result that denies the plan.
fn denying_rules(view: StatusView<'_>) -> Vec<(Option<&str>, &str)> {
    let mut names = Vec::new();
    for result in view.rule_results() {
        if Ruling::of_rule(result) == Ruling::Denied {
            names.push((result.policy.as_deref(), result.rule.as_str()));
        }
    }
    for check in view.checks_with(Ruling::Denied) {
        if let Some((policy, rule)) = check.rule.split_once('/') {
            names.push((Some(policy), rule));
        }
    }
    names
}
