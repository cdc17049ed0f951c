//! What the gate has decided about the pending plan, according to the obstacles that it reported.
//!
//! The *gate* is the part of the reconciler that decides whether a plan may be applied. A *veto* is an obstacle to the plan
//! that no further approval removes.

use ashlar_api::{ApprovalState, CheckResult, Obstacle, ObstacleEffect, PlanKind, Reason, Standing};

use crate::{
    health::Health,
    reason::{ReasonClass, Veto, Wait, Work},
    ruling::{Ruling, is_check_stalled},
    view::StatusView,
};

/// Where the latest plan stands at the gate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GateState {
    /// No plan is pending, or the plan is withheld only by an apply window, a freeze or `PlanOnly` mode.
    Open,
    /// The plan awaits approval, for this reason.
    AwaitingApproval(Reason),
    /// The plan has a veto with this reason.
    Vetoed(Reason),
    /// A check has not finished, or it was inconclusive and a retry is still likely to decide it.
    Checking,
    /// The status does not show a decision. The spec may have changed, a run may be in progress, or something other than the
    /// gate may have stopped the Workspace.
    Undetermined,
}

impl<'a> StatusView<'a> {
    /// The gate's decision about the latest plan. Returns `Checking` or `Undetermined` if there is no decision yet.
    pub fn gate(self) -> GateState {
        let Some(plan) = &self.status.plan else {
            return GateState::Undetermined;
        };
        if plan.standing != Standing::Pending {
            return GateState::Open;
        }
        // The spec has changed since the status was written, and that edit may be an approval.
        if !self.is_current() {
            return GateState::Undetermined;
        }
        // Each unfinished check can still add an obstacle, so the decision is incomplete until the last one ends.
        if self.checks_with(Ruling::Pending).next().is_some() {
            return GateState::Checking;
        }

        // The result if the plan has no veto. `class` is the class of the `Ready` condition's reason.
        let without_veto = match self.class() {
            Some(ReasonClass::NeedsApproval) => self.awaited_approval(),
            Some(ReasonClass::Waiting(Wait::Schedule | Wait::PlanOnly)) => GateState::Open,
            // A Workspace that only reports drift asks for no approval, but its plan can have a veto.
            Some(ReasonClass::Vetoed(_) | ReasonClass::Drifted) => GateState::Undetermined,
            _ => return GateState::Undetermined,
        };

        match self.veto() {
            Some(reason) if self.may_retry_lift(reason) => GateState::Checking,
            Some(reason) => GateState::Vetoed(reason),
            None if self.has_unrecognized_denial() => GateState::Undetermined,
            None => without_veto,
        }
    }

    /// Whether changes that have awaited approval may still need it. A new plan, a failure or a suspension interrupts the
    /// request for approval, but does not end the need.
    pub fn may_need_approval(self) -> bool {
        let class = self.class();
        match &self.status.plan {
            // A healthy Workspace can have a pending plan, such as one that reverts drift, but asks for no approval.
            _ if class.map(ReasonClass::health) == Some(Health::Healthy) => return false,
            // The Workspace's own changes are planned again after the Operation.
            Some(plan) if plan.kind == PlanKind::Operation => return true,
            Some(plan) if plan.standing != Standing::Pending => return false,
            _ => {}
        }

        // A check that has no result yet can still require approval.
        let is_checking =
            class == Some(ReasonClass::Working(Work::Checking)) || self.gate() == GateState::Checking;
        is_checking
            || matches!(
                self.approval_state(),
                Some(ApprovalState::Pending | ApprovalState::Refused | ApprovalState::Superseded)
            )
    }

    /// The reason of the first veto that the gate last reported, even if something else stops the Workspace first.
    pub fn veto(self) -> Option<Reason> {
        if self.status.obstacles.is_empty() {
            return self.veto_without_obstacles();
        }

        let mut reasons = self
            .denials()
            .filter_map(|obstacle| Reason::parse(&obstacle.reason));
        reasons.find(|reason| matches!(ReasonClass::of(*reason), ReasonClass::Vetoed(_)))
    }

    /// Whether `Ready` or an obstacle reports that `PlanOnly` mode withholds the plan.
    pub fn is_plan_only(self) -> bool {
        let plan_only = ReasonClass::Waiting(Wait::PlanOnly);
        let is_listed = self
            .denials()
            .any(|obstacle| ReasonClass::parse(&obstacle.reason) == plan_only);
        is_listed || self.class() == Some(plan_only)
    }

    /// The results of the latest plan's checks that have this ruling.
    pub fn checks_with(self, ruling: Ruling) -> impl Iterator<Item = &'a CheckResult> {
        let plan = self.status.plan.iter();
        let checks = plan.flat_map(move |plan| self.checks_of(&plan.digest));
        checks.filter(move |check| Ruling::of_check(check) == ruling)
    }

    /// The obstacles that no approval removes.
    fn denials(self) -> impl Iterator<Item = &'a Obstacle> {
        let obstacles = self.status.obstacles.iter();
        obstacles.filter(|obstacle| obstacle.effect == ObstacleEffect::Deny)
    }

    fn has_unrecognized_denial(self) -> bool {
        self.denials()
            .any(|obstacle| Reason::parse(&obstacle.reason).is_none())
    }

    /// The state of a plan for which `Ready` asks for approval.
    fn awaited_approval(self) -> GateState {
        // A periodic check updates the obstacles but not `Ready`, so `Ready` can be outdated. If no obstacle needs
        // approval, the plan may have been approved since `Ready` was written.
        let obstacles = &self.status.obstacles;
        let needs_approval = |obstacle: &Obstacle| obstacle.effect == ObstacleEffect::NeedsApproval;
        if !obstacles.is_empty() && !obstacles.iter().any(needs_approval) {
            return GateState::Undetermined;
        }

        let cause = self
            .approval_request()
            .and_then(|request| Reason::parse(&request.reason));
        GateState::AwaitingApproval(cause.unwrap_or(Reason::AwaitingApproval))
    }

    /// Whether a retry may lift the veto: it comes from inconclusive checks, none of which has stalled. A check is
    /// *stalled* if it is not retried, or has been attempted so often that another retry is unlikely to help.
    fn may_retry_lift(self, veto: Reason) -> bool {
        ReasonClass::of(veto) == ReasonClass::Vetoed(Veto::InconclusiveCheck)
            && !self.checks_with(Ruling::Inconclusive).any(is_check_stalled)
    }

    /// Reconstructs the veto of a status that an older operator or an outdated CRD left without obstacles.
    fn veto_without_obstacles(self) -> Option<Reason> {
        let is_denied_by_rule =
            Ruling::strictest(self.rule_results(), self.checks_with(Ruling::Denied)) == Ruling::Denied;
        let has_inconclusive_check = self.checks_with(Ruling::Inconclusive).next().is_some();

        match (self.class()?, self.approval_state()) {
            // `Ready` still describes an earlier evaluation of the rules.
            (ReasonClass::Vetoed(Veto::Rule), _) if !is_denied_by_rule => None,
            (ReasonClass::Vetoed(_), _) => self.reason(),
            // A Workspace that only reports drift stays ready, so only its approval state shows the veto.
            (ReasonClass::Drifted, Some(ApprovalState::Rejected)) => Some(Reason::ApprovalRejected),
            (ReasonClass::Drifted, Some(ApprovalState::Denied))
                if has_inconclusive_check && !is_denied_by_rule =>
            {
                Some(Reason::CheckInconclusive)
            }
            (ReasonClass::Drifted, Some(ApprovalState::Denied)) => Some(Reason::PolicyDenied),
            _ => None,
        }
    }
}
