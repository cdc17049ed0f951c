//! A sync also deletes a Workspace to rename, move or recreate it. With evidence of that, the destroy needs approval.

use ashlar_api::{PlanKind, Reason, Remover};

use crate::{
    cluster::gitops::intent::{Evidence, Intent},
    workspace::{
        observation::{Observation, task::Task},
        obstacles::obstacle::{Obstacle, Stops},
    },
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    if observed.task() != Task::Converge(PlanKind::Destroy) {
        return Vec::new();
    }
    let evidence = match &observed.intent {
        Intent::Desired(evidence) => evidence,
        Intent::Failed(error) => {
            let message =
                format!("The destroy waits until it is known whether a sync desires this Workspace. {error}");
            return vec![Obstacle::transient(Stops::Apply, Reason::Unreadable, &message)];
        }
        Intent::NoEvidence | Intent::Behind { .. } | Intent::Removed => return Vec::new(),
    };
    let handover = observed.command("handover", &[]);
    let (message, advice) = (
        evidence.message(),
        advise(evidence, &handover, observed.is_namespace_terminating),
    );
    let has_plan = observed
        .pending_plan()
        .is_some_and(|plan| plan.kind == PlanKind::Destroy);
    let obstacle = match has_plan {
        true => Obstacle::needs_approval(Reason::StillDesired, message, &advice),
        // Dependents can prevent the plan, and a handover does not wait for them.
        false => {
            Obstacle::delay(Stops::Nothing, Reason::StillDesired, message).remedy(Remover::Editor, advice)
        }
    };
    vec![Obstacle {
        commands: vec![handover],
        ..obstacle
    }]
}

fn advise(evidence: &Evidence, handover: &str, is_namespace_terminating: bool) -> String {
    // If a sync with waves has applied an object that then disappears, Argo CD 3.2 waits for it forever.
    let resync = " If an Argo CD sync then does not continue, terminate it and sync again.";
    let (next, alternative) = match evidence {
        Evidence::OtherState { correction, .. } => {
            let next = match correction {
                Some(fields) => format!("create that Workspace again with {fields}"),
                None => "move the state there with `kubectl ashlar state adopt`".to_owned(),
            };
            return format!(
                "To keep the resources, run `{handover}`, destroy any duplicates, and {next}. To destroy the original \
                 resources, approve the destroy plan."
            );
        }
        Evidence::Listed(owner) if owner.kind == "Application" => (resync, "remove the manifest or "),
        Evidence::Listed(_) => ("", "remove the manifest or "),
        Evidence::ClaimedAgain => (resync, ""),
        Evidence::NotCompared(_) => ("", "fix that error or "),
        Evidence::MissingWorkspace(..)
        | Evidence::ClaimedNamespace(_)
        | Evidence::Sibling(_)
        | Evidence::Earlier => ("", ""),
    };
    let adoption = match is_namespace_terminating {
        true => " When the namespace exists again, adopt the state with `kubectl ashlar state adopt`.",
        false => "",
    };
    format!(
        "To keep the resources, run `{handover}`.{next}{adoption} To destroy them, {alternative}approve the destroy plan."
    )
}
