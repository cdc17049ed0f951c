//! The result of previewing one change for one Workspace. Pure.

use std::sync::Arc;

use ashlar_api::{ChangeSet, PlanReview, PlanStatus, Reason, RunDiagnostic, Workspace};
use ashlar_controller_model::{
    previews::planned_outputs::PlannedOutputs,
    run::result::{Outcome, RunError},
};
use ashlar_controller_reconciler::policy::Problem;

/// How a preview ended.
pub(crate) enum Evaluation {
    Unaffected,
    /// The preview cannot run, and this message gives the cause. The preview starts again when its *basis* changes,
    /// which is the record of what it was computed from.
    Waiting(String),
    /// The Workspace's files seem unchanged, but both branches changed this path, and its merge could not be computed.
    Conflict(String),
    /// The change removes the root module. The note explains what would happen to the Workspace's resources.
    Removed {
        note: String,
        has_resources: bool,
    },
    /// The Workspace is affected, but too many other changes are being previewed. Holds the message.
    Queued(String),
    /// Another run holds the state lock.
    Locked,
    /// The preview gave way to another run, or the state changed while it ran.
    Interrupted,
    /// Holds the name of the Run, if there is one.
    Failed(Problem, Option<String>),
    Planned(Box<Planned>),
    /// The result for a PlanRequest, with what only such a preview has.
    Submitted(Box<Self>, SubmissionDetails),
}

#[derive(Default)]
pub(crate) struct SubmissionDetails {
    pub(crate) is_new: bool,
    /// The edits that the plan does not reflect.
    pub(crate) not_previewed: Vec<String>,
    pub(crate) notes: Vec<String>,
    pub(crate) diagnostics: Vec<RunDiagnostic>,
    /// The Workspace that was planned.
    pub(crate) workspace: Option<Arc<Workspace>>,
}

pub(crate) struct Planned {
    pub(crate) plan: PlanStatus,
    pub(crate) changes: ChangeSet,
    /// The deletions of objects that the state marks as retained.
    pub(crate) retained_deletions: ChangeSet,
    pub(crate) outputs: PlannedOutputs,
    pub(crate) origin: PlannedFiles,
    pub(crate) run: Option<String>,
}

/// Where the planned files come from.
#[derive(Default)]
pub(crate) struct PlannedFiles {
    pub(crate) head_commit: String,
    pub(crate) base_commit: String,
    pub(crate) config_digest: String,
    /// Whether the plan uses files of the target branch that the Workspace does not use yet.
    pub(crate) uses_other_files: bool,
    /// A path whose merge could not be computed.
    pub(crate) conflict: Option<String>,
    pub(crate) notes: Vec<String>,
    /// The outputs whose planned values are needed to preview the Workspaces that depend on this one.
    pub(crate) read_outputs: Vec<String>,
}

impl Evaluation {
    pub(crate) fn planned_outputs(&self) -> Option<&PlannedOutputs> {
        match self {
            Self::Planned(planned) => Some(&planned.outputs),
            Self::Submitted(result, _) => result.planned_outputs(),
            _ => None,
        }
    }

    /// Whether the run may have created a Plan or a Run object.
    pub(crate) fn has_records(&self) -> bool {
        match self {
            Self::Submitted(result, _) => result.has_records(),
            other => matches!(other, Self::Planned(_) | Self::Failed(..)),
        }
    }

    /// The digest of the plan, if the run exported it for checks.
    pub(crate) fn exported_digest(&self) -> Option<&str> {
        let planned = match self {
            Self::Planned(planned) => planned,
            Self::Submitted(result, _) => return result.exported_digest(),
            _ => return None,
        };
        let has_checks = planned.plan.rules.as_ref()?.checks.is_some();
        has_checks.then_some(planned.plan.digest.as_str())
    }

    /// Interprets the outcome of a preview's run.
    ///
    /// `outcome` is `None` if the run did not finish, and `run` is the name of its Run object. `has_own_identity` is set if
    /// `spec.pullRequests` gives previews other credentials than the Workspace has.
    pub(crate) fn of_run(
        outcome: Option<Result<Outcome, RunError>>,
        has_own_identity: bool,
        mut origin: PlannedFiles,
        run: Option<String>,
    ) -> Self {
        let (plan, contents) = match outcome {
            Some(Ok(Outcome::Planned { plan, contents, .. })) => (plan, contents.unwrap_or_default()),
            Some(Err(RunError::Failed { reason, message })) => {
                return Self::Failed(Problem { reason, message }, run);
            }
            Some(Err(RunError::LockHeld(_))) => return Self::Locked,
            _ => return Self::Interrupted,
        };

        if has_own_identity && !contents.lost_objects.is_empty() {
            let message = "The preview's credentials did not find objects that are in the state, so its plan can differ from \
                           the one after the merge. Give the identity in spec.pullRequests read access to them.";
            return Self::Failed(Problem::new(Reason::ObjectsMissing, message), run);
        }

        let may_change_outputs = plan.summary.outputs > 0 || plan.summary.deferred > 0;
        if contents.planned_outputs.is_none() && may_change_outputs && !origin.read_outputs.is_empty() {
            let message = "The preview did not report the planned outputs that dependents need. Either thousands of \
                           outputs change, or its Job has an older version. Split the change, or update spec.execution.image.";
            return Self::Failed(Problem::new(Reason::Interrupted, message), run);
        }

        origin
            .notes
            .extend(contents.minimal_since.map(PlanReview::minimal_refresh_notice));
        origin.notes.extend(contents.notices);
        Self::Planned(Box::new(Planned {
            plan: *plan,
            changes: contents.changes,
            retained_deletions: contents.retained_deletions,
            outputs: contents.planned_outputs.unwrap_or_default(),
            origin,
            run,
        }))
    }
}

impl From<Problem> for Evaluation {
    fn from(problem: Problem) -> Self {
        Self::Failed(problem, None)
    }
}

#[cfg(test)]
mod tests;
