//! The actions that a run can perform, with their parameters.

use std::collections::BTreeSet;

use ashlar_policy::Rules;
use ashlar_store::StateOwner;
use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use super::plan::{Configuration, Inputs, PlanParams};
use crate::{
    run::operation::StateOperation,
    settings::{destinations::Destinations, inputs::RunInputs, variables::RawValues},
    sources::source::FetchRequest,
};

#[derive(Serialize, Deserialize)]
pub enum RunAction {
    Fetch(Box<FetchRequest>),
    Plan(Box<PlanParams>),
    Preview(Box<PreviewParams>),
    Apply(Box<ApplyParams>),
    PlanOperation(Box<OperationPlanParams>),
    ApplyOperation(Box<OperationApplyParams>),
    /// Rewrites the state, its journal and its history with the active key.
    Reencrypt,
    /// Copies the holds in the request's history to the state.
    StoreHolds,
    /// Checks the replica, and writes the state to it if necessary.
    Replicate {
        backend: Box<BackendParams>,
        /// Whether this state was already replicated, so that the run probably needs no lock.
        is_current: bool,
    },
    /// Records that a user has checked these uncertain changes.
    Settle {
        addresses: Vec<String>,
    },
    /// Releases the state of a deleted Workspace, and deletes it if requested and empty.
    Finalize {
        delete_state: bool,
        state_exists: bool,
        /// The Workspace that becomes the owner.
        #[serde(default)]
        successor: Option<StateOwner>,
    },
}

#[derive(Serialize, Deserialize)]
pub struct PreviewParams {
    pub plan: PlanParams,
    /// The part of the Workspace's own inputs that an approval binds; see `binding::bound_inputs`.
    pub bound: RunInputs,
    /// The destinations in the Workspace's own inputs.
    #[serde(default)]
    pub destinations: Destinations,
    /// The values that the unknown variables have before the merge. Empty unless each of them has one.
    #[serde(default)]
    pub current_values: RawValues,
}

impl PreviewParams {
    /// The variables that are known only after the apply of a dependency. If there are any, the preview is provisional.
    pub fn unknown_variables(&self) -> BTreeSet<&str> {
        let all_inputs = self.plan.inputs.get().into_iter().chain([&self.bound]);
        let unknown = all_inputs
            .flat_map(|inputs| &inputs.variables)
            .filter(|(_, value)| value.is_unknown());
        unknown.map(|(name, _)| name.as_str()).collect()
    }
}

/// What a run needs to locate and access the module's backend or the replica.
#[derive(Serialize, Deserialize)]
pub struct BackendParams {
    pub configuration: Configuration,
    pub inputs: RunInputs,
}

#[derive(Serialize, Deserialize)]
pub struct ApplyParams {
    /// The digest of the stored plan.
    pub digest: String,
    pub inputs: Inputs,
    pub inputs_digest: String,
    /// Whether a user approved the plan. If not, it is not applied while changes are uncertain.
    pub reviewed: bool,
    /// When the plan was first created.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub planned_at: Option<Timestamp>,
}

#[derive(Serialize, Deserialize)]
pub struct OperationPlanParams {
    pub operation: StateOperation,
    pub inputs_digest: String,
    pub rules: Rules,
    /// The plan that reads the object of an import.
    pub import: Option<PlanParams>,
    /// Set for a `Cutover` or `Recover`.
    #[serde(default)]
    pub backend: Option<BackendParams>,
    /// The lineage that a restored state must have, if one is known.
    pub lineage: Option<String>,
    /// `status.replaced`.
    pub replaced: Vec<String>,
}

#[derive(Serialize, Deserialize)]
pub struct OperationApplyParams {
    pub operation: StateOperation,
    pub digest: String,
    pub inputs_digest: String,
    /// `status.state.serial`.
    pub expected_serial: u64,
    /// Set for a `Cutover` or `Recover`.
    #[serde(default)]
    pub backend: Option<BackendParams>,
}
