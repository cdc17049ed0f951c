//! The actions that a run can perform, with their parameters.

use std::collections::BTreeSet;

use ashlar_policy::Rules;
use ashlar_store::StateOwner;
use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use super::plan::{Configuration, Inputs, PlanParams};
use crate::{
    run::operation::StateOperation,
    settings::{
        apply_identity::IdentityInputs, destinations::Destinations, inputs::RunInputs, variables::RawValues,
    },
    sources::source::FetchRequest,
};

/// What a run does, with the parameters that only this kind of run needs.
#[derive(Serialize, Deserialize)]
pub enum RunAction {
    Fetch(Box<FetchRequest>),
    Plan(Box<PlanParams>),
    Preview(Box<PreviewParams>),
    Apply(Box<ApplyParams>),
    /// Plans an Operation that edits the state.
    PlanOperation(Box<OperationPlanParams>),
    ApplyOperation(Box<OperationApplyParams>),
    /// Rewrites the state, its journal and its history with the active encryption key.
    Reencrypt,
    /// Copies the holds from the request's `History` to an annotation of the state, so that they survive the loss of
    /// the status. A *hold* lists changes that need approval in any later plan, for example because a user has rejected
    /// them.
    StoreHolds,
    /// Checks the replica, which is the copy of the state in an outside backend, and updates it if necessary.
    Replicate {
        backend: Box<BackendParams>,
        /// Whether this state was already replicated, so that the run probably needs no lock.
        is_current: bool,
    },
    /// Records that a user has checked the *uncertain* changes at these addresses: those that an interrupted apply
    /// started, and whose outcome it did not record.
    Settle {
        addresses: Vec<String>,
    },
    /// Releases the state of a deleted Workspace, and deletes it if requested and empty.
    Finalize {
        delete_state: bool,
        state_exists: bool,
        /// The Workspace that becomes the owner of the state.
        #[serde(default)]
        successor: Option<StateOwner>,
    },
}

/// The parameters of a preview.
///
/// A preview can run with its own credentials, but its digest must equal that of the Workspace's plan after the merge.
/// The parameters therefore have two sets of inputs. `plan` has the inputs that the preview runs with. `bound` and
/// `destinations` describe the Workspace's own inputs, from which the digest is computed.
#[derive(Serialize, Deserialize)]
pub struct PreviewParams {
    pub plan: PlanParams,
    /// The part of the Workspace's own inputs that the plan digest covers; see `binding::bound_inputs`.
    pub bound: RunInputs,
    /// The hashes of the hosts and accounts that the Workspace's own inputs select.
    #[serde(default)]
    pub destinations: Destinations,
    /// The values that the [unknown variables](Self::unknown_variables) have before the merge. The run uses them for a
    /// second evaluation of the rules. Empty unless each unknown variable has such a value.
    #[serde(default)]
    pub current_values: RawValues,
}

impl PreviewParams {
    /// The variables that are known only after the apply of a dependency. If there are any, the preview is
    /// *provisional*: it has no digest that can be approved.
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

/// The parameters of the apply of a stored plan.
#[derive(Serialize, Deserialize)]
pub struct ApplyParams {
    /// The digest of the stored plan.
    pub digest: String,
    /// The current inputs. A stored plan has neither credentials nor the values of ephemeral variables.
    pub inputs: Inputs,
    /// The input digest of the stored plan. The run returns it in the plan's new `Basis`, which records the inputs and
    /// state that the plan is based on.
    pub inputs_digest: String,
    /// Whether a user approved this plan. If not, the run does not apply it while the outcome of an earlier change is
    /// unknown.
    pub reviewed: bool,
    /// When the plan was first created. An apply that does not follow its plan immediately gets new provider processes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub planned_at: Option<Timestamp>,
    /// The credentials of `spec.applyIdentity`, which the providers receive in place of the ordinary ones in `inputs`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub identity: Option<IdentityInputs>,
}

/// The parameters for planning an Operation that edits the state.
#[derive(Serialize, Deserialize)]
pub struct OperationPlanParams {
    pub operation: StateOperation,
    pub inputs_digest: String,
    pub rules: Rules,
    /// The plan that reads the object of an import.
    pub import: Option<PlanParams>,
    /// How to reach the state that a `Cutover` or `Recover` copies. `None` for other types.
    #[serde(default)]
    pub backend: Option<BackendParams>,
    /// The lineage that a restored state must have, if one is known.
    pub lineage: Option<String>,
    /// The entries of `spec.plan.replace` that an apply has consumed (`status.replaced`). The run only copies them to
    /// the status of its plan.
    pub replaced: Vec<String>,
}

/// The parameters for applying the plan of an Operation.
#[derive(Serialize, Deserialize)]
pub struct OperationApplyParams {
    pub operation: StateOperation,
    /// The digest of the stored plan.
    pub digest: String,
    pub inputs_digest: String,
    /// The serial of the last known state (`status.state.serial`). The edited state gets a higher one, even if the
    /// stored state is older or missing.
    pub expected_serial: u64,
    /// How to reach the state that a `Cutover` or `Recover` copies. `None` for other types.
    #[serde(default)]
    pub backend: Option<BackendParams>,
}
