//! The result of previewing one pull request for one Workspace. Pure.

use ashlar_api::{ChangeSet, PlanStatus};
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
}

impl From<Problem> for Evaluation {
    fn from(problem: Problem) -> Self {
        Self::Failed(problem, None)
    }
}
