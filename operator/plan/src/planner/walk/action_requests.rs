//! Plans the actions that the user asked to invoke. Such a plan changes no resources.
//!
//! Behavior reference: Terraform `node_action_invoke.go`, `transform_action_invoke_plan.go`.

use ashlar_addr::{ActionInstance, InstanceKey};
use ashlar_config::{ActionConfig, Tree};
use ashlar_diag::{Diag, Diags};
use ashlar_value::Value;

use super::results::Record;
use crate::{
    model::{Invocation, unmarked},
    runtime::{Engine, actions::without_ephemeral, into_result, locate_all},
};

/// Reports requested actions that are not declared.
pub(crate) fn undeclared_actions(tree: &Tree, requested: &[ActionInstance]) -> Diags {
    let missing = requested
        .iter()
        .filter(|action| tree.action(&action.config()).is_none());
    let error = |action: &ActionInstance| {
        let detail = "Check the action address, or add an action block that declares it.";
        let summary = format!("action {action} does not exist in the configuration");
        Diag::error(summary, detail)
    };
    missing.map(error).collect()
}

/// Plans the invocation of an action, or of all its instances.
pub(super) async fn plan_request(
    engine: &Engine<'_>,
    requested: &ActionInstance,
    records: &mut Vec<Record>,
) -> Result<Diags, Diags> {
    todo!()
}
