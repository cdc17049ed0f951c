//! The Applications as their user sees them, and whether the user has a way to end a sync that waits. Pure.

use std::collections::BTreeSet;

use super::event::App;
use super::setup::Life;
use super::situation::{Situation, Workspace};

/// The reasons of a run that the operator repeats.
const RETRIED: [&str; 3] = ["SourceFailed", "PlanFailed", "ApplyFailed"];

#[derive(Clone, PartialEq)]
pub(super) struct ApplicationStatus {
    pub(super) id: App,
    pub(super) activity: Activity,
    /// The Workspaces that are missing, differ from their manifests, or require pruning.
    pub(super) out_of_sync: BTreeSet<String>,
    /// The message of the current or last sync.
    pub(super) message: String,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Activity {
    Idle,
    Syncing,
    /// The sync waits for the health of a Workspace that it applied while that was terminating, and that is now gone.
    Abandoned,
    /// The Application is out of sync after a sync that failed or was terminated.
    Failed,
    Deleting,
}

impl ApplicationStatus {
    pub(super) fn is_synced(&self) -> bool {
        self.activity == Activity::Idle && self.out_of_sync.is_empty()
    }

    pub(super) fn describe(&self) -> String {
        let (id, activity) = (self.id, self.activity);
        match activity {
            Activity::Idle | Activity::Deleting => {
                format!("{id:?} is {activity:?} with {:?} out of sync", self.out_of_sync)
            }
            Activity::Syncing | Activity::Abandoned | Activity::Failed => {
                format!("{id:?} is {activity:?} ({})", self.message)
            }
        }
    }
}

impl Situation {
    /// `None` if the Application does not exist.
    pub(super) fn activity(&self, id: App) -> Option<Activity> {
        let found = self.applications.iter().find(|application| application.id == id);
        found.map(|application| application.activity)
    }

    pub(super) fn has_activity(&self, activity: Activity) -> bool {
        self.applications
            .iter()
            .any(|application| application.activity == activity)
    }

    /// Whether the cluster has exactly the Workspaces in Git. Without Argo CD, an event applies its own changes.
    pub(super) fn is_delivered(&self) -> bool {
        self.setup.argo.is_none()
            || (self.applications.iter().all(ApplicationStatus::is_synced)
                && !self.workspaces.iter().any(|workspace| workspace.is_deleting))
    }

    /// Whether a sync or a cascade is in progress.
    pub(super) fn is_delivering(&self) -> bool {
        self.has_activity(Activity::Syncing) || self.has_activity(Activity::Deleting)
    }

    pub(super) fn is_out_of_sync(&self, workspace: &Workspace) -> bool {
        let mut applications = self.applications.iter();
        applications.any(|application| application.out_of_sync.contains(&workspace.name))
    }

    /// Whether Argo CD has deleted the Workspace of a stack that is still in Git.
    pub(super) fn needs_handover(&self, workspace: &Workspace) -> bool {
        self.setup.argo.is_some()
            && workspace.is_deleting
            && self.setup.stacks[workspace.stack()].life == Life::Declared
    }

    /// The user approves any plan except the destroy of a stack that is still in Git.
    pub(super) fn is_approvable(&self, workspace: &Workspace) -> bool {
        workspace.pending.is_some() && !self.needs_handover(workspace)
    }

    /// Whether a sync or a cascade waits, and no status shows the user what to do.
    pub(super) fn is_hung(&self) -> bool {
        let has_way_out = |workspace: &Workspace| {
            self.is_approvable(workspace)
                || workspace.is_suspended()
                || RETRIED.contains(&workspace.reason.as_str())
                || (self.is_stranded(workspace) && !self.needs_handover(workspace))
                || self.advice(workspace).is_some()
        };
        self.is_delivering()
            && !self.setup.is_operator_down
            && !self.has_activity(Activity::Abandoned)
            && !self.has_activity(Activity::Failed)
            && !self.workspaces.iter().any(has_way_out)
    }
}
