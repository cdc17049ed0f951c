//! What the reconciler asks an executor to do.
//!
//! Anything slow is a *run*, which the reconciler starts through an executor and never waits for.
//!
//! A request is self-contained and serializable, so a run can execute in another process. It contains secrets; only its
//! [`RunInfo`] may be logged or published.
//!
//! | Module | Part of a [`RunRequest`] |
//! |---|---|
//! | `info` | Which run this is, why it was started, and what the reconciler must confirm |
//! | `action` | What the run does, with the parameters of each action |
//! | `plan` | The parameters of a plan |
//! | `settings` | The fields of the spec that the run needs |
//! | `history` | What the status records about earlier runs |

mod action;
mod history;
mod info;
mod plan;
mod settings;

use std::time::Duration;

use serde::{Deserialize, Serialize};

pub use self::{
    action::{
        ApplyParams, BackendParams, OperationApplyParams, OperationPlanParams, PreviewParams, RunAction,
    },
    history::{Elsewhere, History, last_applied},
    info::{Cause, HandledAnnotations, Precondition, RunId, RunInfo, RunKind, lane},
    plan::{
        Check, Configuration, Inputs, LatestSource, MinimalRefresh, PlanParams, PlanScope, SourceFiles,
        plan_kind,
    },
    settings::RunSettings,
};
use crate::settings::{apply_identity::IdentityInputs, inputs::RunInputs};

/// The format of a request or result. Deserialization fails for a version that this build does not know.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum FormatVersion {
    #[default]
    V1,
}

/// Everything that a run receives, apart from its keys.
#[derive(Serialize, Deserialize)]
pub struct RunRequest {
    pub version: FormatVersion,
    pub info: RunInfo,
    pub action: RunAction,
    pub settings: RunSettings,
    pub history: History,
    pub timeout: Duration,
    #[serde(default)]
    pub review: ReviewContext,
}

/// What the reconciler contributes to the *review* of a plan: the text that precedes the diff for an approver.
#[derive(Default, Serialize, Deserialize)]
pub struct ReviewContext {
    /// The source revision that is planned.
    pub revision: Option<String>,
    /// Why the plan is created, as a value of `status.plan.cause`.
    pub cause: Option<String>,
    /// What would delay the apply even after an approval, such as a freeze or a closed window.
    pub delays: Vec<String>,
    /// The digest and cause of the latest plan. If the new plan has the same digest, it gets this cause instead of
    /// `cause`.
    pub latest: Option<(String, String)>,
}

impl RunRequest {
    /// Whether a reusable Job may execute the run. Applies, Operations and previews need a Pod of their own.
    pub fn is_for_reusable_job(&self) -> bool {
        matches!(self.action, RunAction::Plan(_) | RunAction::Replicate { .. }) && self.info.preview.is_none()
    }

    /// Whether an interval has made the run due, so that no further run of its Workspace is likely to follow soon.
    pub fn is_periodic(&self) -> bool {
        matches!(
            self.info.kind,
            RunKind::Plan(_, Cause::Interval) | RunKind::Replicate
        )
    }

    /// The apply identity, if the run is an apply that uses it.
    pub fn apply_identity(&self) -> Option<&IdentityInputs> {
        match &self.action {
            RunAction::Apply(params) => params.identity.as_ref(),
            _ => None,
        }
    }

    /// The inputs of a run that uses the Workspace's credentials, if they are available.
    pub fn inputs(&self) -> Option<&RunInputs> {
        match &self.action {
            RunAction::Plan(params) => params.inputs.get().ok(),
            RunAction::Preview(params) => params.plan.inputs.get().ok(),
            RunAction::PlanOperation(params) => match &params.backend {
                Some(backend) => Some(&backend.inputs),
                None => params.import.as_ref()?.inputs.get().ok(),
            },
            RunAction::ApplyOperation(params) => Some(&params.backend.as_ref()?.inputs),
            RunAction::Replicate { backend, .. } => Some(&backend.inputs),
            RunAction::Apply(params) => params.inputs.get().ok(),
            _ => None,
        }
    }
}
