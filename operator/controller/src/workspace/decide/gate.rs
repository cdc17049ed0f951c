//! The approval gate.

use ashlar_api::PlanKind;

use crate::{
    policy::Quorum,
    workspace::{
        decision::{Decision, Wait},
        observation::{Gate, Observation, ObservedPlan},
    },
};

/// Decides whether a pending plan that is valid for the current inputs, state and rules may be applied.
pub(super) fn decide(observed: &Observation, plan: &ObservedPlan) -> Decision {
    let verdict = &observed.verdict;
    // A plan can collect its approvals before a window opens.
    let wait = verdict
        .veto
        .clone()
        .map(Wait::Obstacle)
        .or_else(|| missing_approval(observed, plan))
        .or_else(|| verdict.pause.clone().map(Wait::Obstacle));
    match wait {
        Some(wait) => Decision::Wait(wait),
        None => Decision::Apply {
            kind: plan.kind,
            digest: plan.digest.clone(),
        },
    }
}

fn missing_approval(observed: &Observation, plan: &ObservedPlan) -> Option<Wait> {
    let refused = match (observed.verdict.quorum, &observed.gate) {
        (Quorum::Met, _) => return None,
        (Quorum::Unmet, _) => None,
        (Quorum::NotRequired, Gate::Auto | Gate::AutoWhen) => {
            // Repeating an uncertain change without review could create a resource twice.
            let uncertain = &observed.state.uncertain;
            return (!uncertain.is_empty() && plan.kind != PlanKind::Operation)
                .then(|| Wait::Uncertain(uncertain.clone()));
        }
        (Quorum::NotRequired, Gate::Manual(Some(approved)))
            if *approved == plan.digest || observed.continues.contains(approved) =>
        {
            return None;
        }
        (Quorum::NotRequired, Gate::Manual(_)) if observed.verdict.reviews.is_some() => return None,
        // A consumed approval stays in the spec, and is not a mistake.
        (Quorum::NotRequired, Gate::Manual(approved)) => approved
            .clone()
            .filter(|digest| !observed.consumed_approvals.contains(digest)),
    };
    Some(Wait::Approval {
        digest: plan.digest.clone(),
        refused,
    })
}
