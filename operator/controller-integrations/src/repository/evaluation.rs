//! The result of previewing one pull request for one Workspace. Pure.

use ashlar_api::{ChangeSet, PlanReview, PlanStatus, Reason};
use ashlar_controller_model::{
    planned_outputs::PlannedOutputs,
    result::{Outcome, RunError},
};
use ashlar_controller_reconciler::policy::Problem;

/// How a preview ended.
pub(super) enum Evaluation {
    Unaffected,
    /// It starts again when the basis changes. Holds the cause.
    Waiting(String),
    /// The files seem unchanged, but the merge of this path could not be computed.
    Conflict(String),
    /// The pull request removes the root module. The note explains what is at stake.
    Removed {
        note: String,
        has_resources: bool,
    },
    /// The head is a fork's commit that no user has allowed.
    NotAllowed,
    Locked,
    /// It gave way to another run, or the state changed meanwhile.
    Interrupted,
    /// Holds the name of the Run, if there is one.
    Failed(Problem, Option<String>),
    Planned(Box<Planned>),
}

pub(super) struct Planned {
    pub(super) plan: PlanStatus,
    pub(super) changes: ChangeSet,
    pub(super) outputs: PlannedOutputs,
    pub(super) origin: Origin,
    pub(super) run: Option<String>,
}

/// The files that were planned.
pub(super) struct Origin {
    pub(super) head_commit: String,
    pub(super) base_commit: String,
    pub(super) config_digest: String,
    pub(super) uses_other_files: bool,
    /// A path whose merge could not be computed.
    pub(super) conflict: Option<String>,
    pub(super) notes: Vec<String>,
    /// The outputs whose planned values dependents read.
    pub(super) read_outputs: Vec<String>,
}

impl Evaluation {
    pub(super) fn planned_outputs(&self) -> Option<&PlannedOutputs> {
        match self {
            Self::Planned(planned) => Some(&planned.outputs),
            _ => None,
        }
    }

    /// The digest of the plan, if the run exported it for checks.
    pub(super) fn exported_digest(&self) -> Option<&str> {
        let Self::Planned(planned) = self else {
            return None;
        };
        let has_checks = planned.plan.rules.as_ref()?.checks.is_some();
        has_checks.then_some(planned.plan.digest.as_str())
    }

    /// The result if the merge leaves the downloaded files unchanged. `hides_submodules` is set if the `missing` submodules
    /// were omitted only because no user has allowed a fork's commit.
    pub(super) fn of_same_files(
        conflict: Option<String>,
        hides_submodules: bool,
        missing: &[String],
    ) -> Self {
        match conflict {
            Some(path) => Self::Conflict(path),
            None if hides_submodules && !missing.is_empty() => Self::NotAllowed,
            None => Self::Unaffected,
        }
    }

    /// `outcome` is `None` if the run did not finish, and `run` is the name of its Run object.
    pub(super) fn of_run(
        outcome: Option<Result<Outcome, RunError>>,
        has_own_identity: bool,
        mut origin: Origin,
        run: Option<String>,
    ) -> Self {
        match outcome {
            Some(Ok(Outcome::Planned {
                contents: Some(contents),
                ..
            })) if has_own_identity && !contents.lost_objects.is_empty() => {
                let message = "The preview's credentials did not find objects that are in the state, so its plan can differ from \
                               the one after the merge. Give the identity in spec.pullRequests read access to them.";
                Self::Failed(Problem::new(Reason::ObjectsMissing, message), run)
            }
            Some(Ok(Outcome::Planned { plan, contents, .. })) => {
                let contents = contents.unwrap_or_default();
                let may_change_outputs = plan.summary.outputs > 0 || plan.summary.deferred > 0;
                if contents.planned_outputs.is_none() && may_change_outputs && !origin.read_outputs.is_empty()
                {
                    let message = "The preview did not report the planned outputs that dependents need. Either thousands of \
                                   outputs change, or its Job has an older version. Split the change, or update spec.execution.image.";
                    return Self::Failed(Problem::new(Reason::Interrupted, message), run);
                }
                let notice = contents.minimal_since.map(PlanReview::minimal_refresh_notice);
                origin.notes.extend(notice.into_iter().chain(contents.notices));
                Self::Planned(Box::new(Planned {
                    plan: *plan,
                    changes: contents.changes,
                    outputs: contents.planned_outputs.unwrap_or_default(),
                    origin,
                    run,
                }))
            }
            Some(Err(RunError::Failed { reason, message })) => Self::Failed(Problem { reason, message }, run),
            Some(Err(RunError::LockHeld(_))) => Self::Locked,
            _ => Self::Interrupted,
        }
    }
}

impl From<Problem> for Evaluation {
    fn from(problem: Problem) -> Self {
        Self::Failed(problem, None)
    }
}

#[cfg(test)]
mod tests;
