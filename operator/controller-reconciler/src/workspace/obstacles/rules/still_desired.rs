//! A destroy needs approval if there is evidence that a GitOps tool still wants the resources. A sync deletes a
//! Workspace not only to remove it, but also to rename, move or recreate it. [`crate::cluster::gitops`] finds the
//! evidence.
//!
//! In those cases, a *successor* Workspace is meant to continue managing the resources. A *handover* skips the destroy,
//! and leaves the state for that successor.

use ashlar_api::{PlanKind, Reason, Remover};

use crate::{
    cluster::gitops::intent::{Intent, SuccessorEvidence},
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
    let message = evidence.message();
    let advice = advise(observed, evidence, &handover);
    let obstacle = if observed.has_pending_destroy() {
        Obstacle::needs_approval(Reason::StillDesired, message, &advice)
    } else {
        // There is no plan to approve yet, for example because the destroy waits for dependents. Report the evidence
        // anyway, because the user can already hand the state over.
        Obstacle::delay(Stops::Nothing, Reason::StillDesired, message).remedy(Remover::Editor, advice)
    };

    vec![Obstacle {
        commands: vec![handover],
        ..obstacle
    }]
}

/// Says how to keep the resources, and how to destroy them. `handover` is the command that keeps them.
fn advise(observed: &Observation, evidence: &SuccessorEvidence, handover: &str) -> String {
    // If a sync with waves has applied an object that then disappears, Argo CD 3.2 waits for it forever.
    let resync = " If an Argo CD sync then does not continue, terminate it and sync again.";
    let (after_handover, instead_of_approval) = match evidence {
        SuccessorEvidence::OtherState { correction, .. } => {
            return advise_on_other_state(correction.as_deref(), handover);
        }
        SuccessorEvidence::Listed(owner) if owner.kind == "Application" => {
            (resync, "remove the manifest or ")
        }
        SuccessorEvidence::Listed(_) => ("", "remove the manifest or "),
        SuccessorEvidence::ClaimedAgain => (resync, ""),
        SuccessorEvidence::NotCompared(_) => ("", "fix that error or "),
        SuccessorEvidence::MissingWorkspace(..)
        | SuccessorEvidence::MayReinstall(_)
        | SuccessorEvidence::ClaimedNamespace(_)
        | SuccessorEvidence::Sibling(_)
        | SuccessorEvidence::Earlier => ("", ""),
    };
    let adoption = if observed.is_namespace_terminating {
        " When the namespace exists again, adopt the state with `kubectl ashlar state adopt`."
    } else {
        ""
    };

    format!(
        "To keep the resources, run `{handover}`.{after_handover}{adoption} To destroy them, \
         {instead_of_approval}approve the destroy plan."
    )
}

/// The advice if the successor uses another state. `correction` has the spec fields with which the successor would use
/// the deleted Workspace's state.
fn advise_on_other_state(correction: Option<&str>, handover: &str) -> String {
    let last_step = match correction {
        Some(fields) => format!("create that Workspace again with {fields}"),
        None => "move the state there with `kubectl ashlar state adopt`".to_owned(),
    };

    format!(
        "To keep the resources, run `{handover}`, destroy any duplicates, and {last_step}. To destroy the \
         original resources, approve the destroy plan."
    )
}
