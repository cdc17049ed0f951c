//! The facts about a plan that the gate judges. They come from a Workspace's status, or from a preview.

use ashlar_api::{
    Basis, ChangeSet, DriftStatus, PlanKind, RequiredChecks, RuleResult, RulesStatus, Standing,
    WorkspaceStatus,
};
use ashlar_controller_model::gate::rules_mac;
use ashlar_policy::Rules;
use ashlar_store::kube::WorkspaceKeys;

/// A plan that has changes and is not applied.
#[derive(Clone, Copy)]
pub(crate) struct PendingPlan<'a> {
    pub(crate) digest: &'a str,
    pub(crate) kind: PlanKind,
    pub(crate) basis: &'a Basis,
    /// The plan's changes. `None` if `status.unappliedPlans` has no entry for the plan.
    pub(crate) changes: Option<&'a ChangeSet>,
    pub(crate) drift: Option<&'a DriftStatus>,
}

impl<'a> PendingPlan<'a> {
    /// The Workspace's own plan, if it is pending.
    pub(crate) fn of(status: &'a WorkspaceStatus) -> Option<Self> {
        let plan = status
            .plan
            .as_ref()
            .filter(|plan| plan.standing == Standing::Pending)?;
        let listed = status
            .unapplied_plans
            .iter()
            .find(|listed| listed.digest == plan.digest);

        Some(Self {
            digest: &plan.digest,
            kind: plan.kind,
            basis: &plan.basis,
            changes: listed.map(|listed| &listed.changes),
            drift: plan.drift.as_ref(),
        })
    }
}

/// The unverified results of the policy rules for a pending plan. The gate may use them only after `verify` has
/// accepted them.
#[derive(Clone, Copy)]
pub(crate) enum ReportedResults<'a> {
    /// From a Workspace's status. They count only if their MAC matches the plan and the current rules.
    InStatus {
        reported: Option<&'a RulesStatus>,
        keys: &'a WorkspaceKeys,
    },
    /// From a preview. They need no further verification, because a preview is authenticated as a whole and is repeated
    /// when the rules change.
    OfPreview(RuleResults<'a>),
}

/// What the current rules say about a pending plan.
#[derive(Clone, Copy)]
pub(crate) struct RuleResults<'a> {
    pub(crate) matches: &'a [RuleResult],
    pub(crate) checks: Option<&'a RequiredChecks>,
}

impl<'a> ReportedResults<'a> {
    /// Returns `None` if the plan with this digest was not evaluated with these rules.
    pub(super) fn verify(self, digest: &str, rules: &Rules) -> Option<RuleResults<'a>> {
        match self {
            Self::InStatus { reported, keys } => Some(RuleResults {
                matches: rules_mac::verify(reported, digest, rules, keys)?,
                checks: reported.and_then(|reported| reported.checks.as_ref()),
            }),
            Self::OfPreview(results) => Some(results),
        }
    }
}
