//! Plans the actions that the user asked to invoke. Such a plan changes no resources.
//!
//! Behavior reference: Terraform `node_action_invoke.go`, `transform_action_invoke_plan.go`.

use ashlar_addr::{ActionInstance, InstanceKey};
use ashlar_config::Tree;
use ashlar_diag::{Diag, Diags};

use super::{
    invocations::{Origin, missing_instance, plan_invocation},
    results::Record,
};
use crate::runtime::{Engine, merge_results};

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
    let selects_all = requested.key == InstanceKey::None;
    let module = engine.values.instance(&requested.module);
    let instances = module
        .as_ref()
        .and_then(|module| module.action(&requested.kind, &requested.name));
    let mut results = Vec::new();
    for (key, value) in instances.into_iter().flatten() {
        if selects_all || *key == requested.key {
            let action = ActionInstance {
                key: key.clone(),
                ..requested.clone()
            };
            results.push(plan_invocation(engine, &action, value, Origin::Requested, records).await);
        }
    }
    match engine.tree.action(&requested.config()) {
        Some(config) if results.is_empty() && !selects_all => {
            Err(missing_instance("Invalid action", requested, config.header))
        }
        _ => merge_results(results),
    }
}
