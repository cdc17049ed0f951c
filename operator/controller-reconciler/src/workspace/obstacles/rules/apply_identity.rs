//! Stops a Workspace with `spec.applyIdentity` whose author could apply alone, or whose two identities disagree.
//!
//! `resolve::apply_identity` checks the block's other requirements, and reports them as invalid inputs.

use ashlar_api::{PlanKind, Reason, Remover};
use ashlar_controller_model::reporting::contradiction::{Contradiction, ContradictionKind};

use crate::workspace::{
    observation::Observation,
    obstacles::obstacle::{Obstacle, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    if !observed.is_converging() {
        return Vec::new();
    }
    if observed.findings.lacks_two_person_rule {
        return vec![missing_rule()];
    }

    let has_plan = observed
        .pending_plan()
        .is_some_and(|plan| plan.kind != PlanKind::Operation);
    match &observed.contradiction {
        Some(contradiction) if has_plan && !observed.requested => vec![mismatch(observed, contradiction)],
        _ => Vec::new(),
    }
}

fn missing_rule() -> Obstacle {
    let message = "spec.applyIdentity needs a PlanPolicy rule that covers every plan and excludes authors.";
    Obstacle::denial(Stops::Task, Reason::InvalidConfiguration, message).remedy(
        Remover::Administrator,
        "Set the chart value approvals.twoPerson, or add a RequireApproval rule with require.excludeAuthor, and without \
         changes, expression or check.",
    )
}

fn mismatch(observed: &Observation, Contradiction { kind, names, .. }: &Contradiction) -> Obstacle {
    let (message, remedy) = match kind {
        ContradictionKind::Arguments => (
            format!(
                "The apply changed nothing, because its identity reads other values than the plan's for: {names}."
            ),
            "Give both identities the same values. If they must differ, select them with terraform.applying, in the \
             provider block or in an ephemeral resource. After a fix outside the Workspace, request a new plan.",
        ),
        ContradictionKind::Objects => (
            format!(
                "The apply changed nothing, because its identity finds objects that the plan's does not: {names}."
            ),
            "Let the identity of spec.serviceAccountName read them, and check that both identities reach the same \
             account. Then request a new plan.",
        ),
    };

    Obstacle {
        commands: vec![observed.command("reconcile", &[])],
        ..Obstacle::denial(Stops::Gate, Reason::ApplyIdentityMismatch, message)
            .remedy(Remover::Editor, remedy)
    }
}
