//! Stops a Workspace whose state or inputs could not be read, so that neither is ever treated as empty.
//!
//! A state that belongs to another Workspace counts as unreadable too, because a state has only one Workspace. That
//! obstacle has the reason `AwaitingHandover`: this Workspace can take the state over when the owner is deleted.

use ashlar_api::{Mode, Reason, Remover};

use crate::workspace::{
    observation::{Misconfiguration, Observation, task::Task},
    obstacles::obstacle::{Obstacle, Stops},
};

const GRANT_REMEDY: &str = "Grant the permission, or correct the reference. If the ServiceAccount comes from kubectl ashlar \
                            onboard, repeat that command with --secret for each Secret, or with --apply-secret for one of \
                            spec.applyIdentity. The operator then retries.";
const KEYS_REMEDY: &str = "Correct spec.state.encryption or spec.serviceAccountName, or ask an administrator to provide the \
                           key or the account. The operator then retries.";

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    // This rule does not stop the removal of a deleted Workspace that destroys nothing.
    if observed.task() == Task::Release {
        return Vec::new();
    }
    let error = match (&observed.unreadable, &observed.inputs) {
        (Some(error), _) => error.as_str(),
        (None, None) => "The inputs have not been read.",
        (None, Some(_)) => return Vec::new(),
    };

    let obstacle = Obstacle::transient(Stops::Work, Reason::Unreadable, error);
    match &observed.state_owner {
        None => vec![match observed.misconfiguration {
            Some(Misconfiguration::ForbiddenInput) => obstacle.remedy(Remover::Administrator, GRANT_REMEDY),
            Some(Misconfiguration::UnusableKeys) => obstacle.remedy(Remover::Editor, KEYS_REMEDY),
            None => obstacle,
        }],
        Some(owner) => vec![Obstacle {
            reason: Reason::AwaitingHandover,
            // The message has no advice of its own, so the condition must include the remedy.
            is_complete: false,
            ..obstacle.remedy(Remover::Editor, handover_remedy(observed, owner))
        }],
    }
}

/// The remedy if the state belongs to the Workspace named `owner`.
fn handover_remedy(observed: &Observation, owner: &str) -> String {
    // When a Workspace is renamed, a GitOps sync normally deletes the old one. The sync can also deadlock: an earlier
    // step may wait for the new Workspace's outputs, which appear only after the deletion. The operator cannot detect
    // this deadlock, so the remedy always includes the command that deletes the old Workspace.
    let handover = match observed.mode {
        Mode::Manage => format!(
            "This Workspace takes the state over when that one is deleted, which destroys nothing. If this \
             is a rename and no sync prunes the old Workspace, run \
             `kubectl delete workspaces.ashlar.dev {owner} -n {}`.",
            observed.key.namespace
        ),
        _ => "To take the state over, set spec.mode to Manage, and then delete that Workspace.".to_owned(),
    };

    format!(
        "{handover} To use another state, delete this Workspace and create it again with another \
         spec.state.secretSuffix."
    )
}
