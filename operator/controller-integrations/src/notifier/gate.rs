//! Whether a Workspace's latest plan awaits approval or is denied, and what makes that condition the same as an earlier one. Pure.

use ashlar_api::{
    ApprovalState, NotifierEvent, PlanStatus, Reason, RuleEffect, RuleResult, Standing, WorkspaceStatus,
};
use serde_json::json;

use super::{
    health::reason,
    record::{Record, hash},
};

#[derive(Clone, Copy, Debug)]
pub(super) enum Gate {
    Closed(StoppedPlan),
    Open,
    Unknown,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct StoppedPlan {
    /// `AwaitingApproval` or `Denied`.
    pub(super) event: NotifierEvent,
    pub(super) reason: Reason,
    /// Covers the digest, which can differ at each interval.
    pub(super) hash: u32,
    /// Covers the inputs and the changes, without their values.
    pub(super) changes: u32,
    /// Covers the rules that deny the plan. Zero if it awaits approval.
    pub(super) denial: u32,
    has_denying_rule: bool,
    is_periodic: bool,
}

impl Gate {
    pub(super) fn of(status: &WorkspaceStatus, generation: Option<i64>) -> Self {
        use Reason::{ApprovalRejected, PolicyDenied, PolicyInconclusive};
        let Some(plan) = &status.plan else {
            return Self::Unknown;
        };
        let denied = |reason| Self::Closed(StoppedPlan::denied(status, plan, reason));
        let ready = reason(status, "Ready", "False").or_else(|| reason(status, "Ready", "True"));
        match (ready, status.approval.as_ref().map(|approval| approval.state)) {
            _ if plan.standing != Standing::Pending => Self::Open,
            // The edit may be an approval.
            _ if generation != Some(status.observed_generation) => Self::Unknown,
            (Some(Reason::AwaitingApproval), _) => Self::Closed(StoppedPlan::awaiting(status, plan)),
            // `Ready` still describes an earlier evaluation of the rules.
            (Some(PolicyDenied), _) if denying_rules(plan).next().is_none() => Self::Unknown,
            (Some(veto @ (PolicyDenied | PolicyInconclusive | ApprovalRejected)), _) => denied(veto),
            // A Workspace that only reports drift stays ready.
            (Some(Reason::DriftDetected), Some(ApprovalState::Denied)) => denied(PolicyDenied),
            (Some(Reason::DriftDetected), Some(ApprovalState::Rejected)) => denied(ApprovalRejected),
            (Some(Reason::AwaitingWindow | Reason::Frozen | Reason::PlanOnly), _) => Self::Open,
            _ => Self::Unknown,
        }
    }

    pub(super) fn is(self, event: NotifierEvent) -> bool {
        matches!(self, Self::Closed(plan) if plan.event == event)
    }
}

impl StoppedPlan {
    fn awaiting(status: &WorkspaceStatus, plan: &PlanStatus) -> Self {
        let changes = plan
            .changes
            .iter()
            .map(|change| (&change.address, &change.action, &change.paths));
        let rejections = status.approval.iter().flat_map(|approval| &approval.rejected_by);
        let summary = &plan.summary;
        Self {
            event: NotifierEvent::AwaitingApproval,
            reason: reason(status, "AwaitingApproval", "True").unwrap_or(Reason::AwaitingApproval),
            hash: hash(&json!([plan.digest])),
            changes: hash(&json!([
                plan.basis.inputs,
                plan.kind,
                status.spent_plans.first(),
                [
                    summary.creates,
                    summary.updates,
                    summary.replaces,
                    summary.deletes
                ],
                Vec::from_iter(changes),
                Vec::from_iter(rejections.map(|rejection| &rejection.plan_approval)),
            ])),
            denial: 0,
            has_denying_rule: denying_rules(plan).next().is_some(),
            is_periodic: plan.cause.as_deref() == Some("DriftCheck"),
        }
    }

    fn denied(status: &WorkspaceStatus, plan: &PlanStatus, reason: Reason) -> Self {
        let is_rejected = reason == Reason::ApprovalRejected;
        let rules = denying_rules(plan).filter(|_| !is_rejected);
        let rules = rules.map(|result| (&result.policy, &result.rule));
        Self {
            event: NotifierEvent::Denied,
            reason,
            hash: hash(&json!([plan.digest, is_rejected])),
            denial: hash(&json!([is_rejected, Vec::from_iter(rules)])),
            ..Self::awaiting(status, plan)
        }
    }

    pub(super) fn is_reported(&self, record: &Record, is_chat: bool) -> bool {
        if record.gate == self.hash {
            return !self.has_denying_rule || [0, self.denial].contains(&record.gate_denial);
        }
        // A program that approves plans needs each new digest.
        let can_last = self.event == NotifierEvent::Denied || (is_chat && self.is_periodic);
        can_last && (record.gate_changes, record.gate_denial) == (self.changes, self.denial)
    }

    pub(super) fn record(&self, record: &mut Record) {
        (record.gate, record.gate_changes, record.gate_denial) = (self.hash, self.changes, self.denial);
    }
}

fn denying_rules(plan: &PlanStatus) -> impl Iterator<Item = &RuleResult> {
    let results = plan.rules.iter().flat_map(|rules| &rules.results);
    results.filter(|result| result.effect == RuleEffect::Deny)
}
