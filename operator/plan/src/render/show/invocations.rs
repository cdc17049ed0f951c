//! The `action_invocations` of a JSON plan. They contain sensitive values in plain text.

use ashlar_value::schema::Block;
use serde_json::{Value as Json, json};

use super::tree;
use crate::{Caller, Invocation, Plan, Schemas, objchange::mark_sensitive};

/// Behavior reference: Terraform `jsonplan/action_invocations.go`.
pub(super) fn of_plan(plan: &Plan, schemas: &Schemas) -> Json {
    plan.invocations
        .iter()
        .map(|invocation| of_invocation(invocation, schemas))
        .collect()
}

fn of_invocation(invocation: &Invocation, schemas: &Schemas) -> Json {
    let Invocation { action, config, .. } = invocation;
    // Without a schema, the whole configuration is sensitive.
    let sensitive = match action_schema_of(invocation, schemas) {
        Some(schema) => tree::sensitive(&mark_sensitive(schema, config.clone())),
        None => Json::Bool(!config.is_null()),
    };
    let trigger = match invocation.caller() {
        Some(caller) => of_caller(&caller),
        None => ("invoke_action_trigger", json!({})),
    };

    Json::from_iter([
        ("address", json!(action.to_string())),
        ("config_sensitive", sensitive),
        ("config_unknown", tree::unknown(config)),
        ("config_values", tree::known(config).unwrap_or_default()),
        trigger,
        ("name", Json::from(&*action.name)),
        ("provider_name", json!(invocation.provider.provider.to_string())),
        ("type", Json::from(&*action.kind)),
    ])
}

/// The name and the value of the member that describes the cause of an invocation.
fn of_caller(caller: &Caller) -> (&'static str, Json) {
    let address = caller.resource.to_string();
    let Some(event) = caller.event else {
        return (
            "invoke_action_trigger",
            json!({ "calling_resource_address": address }),
        );
    };

    let mut trigger = json!({
        "action_trigger_block_index": caller.block,
        "action_trigger_event": event.json_name(),
        "actions_list_index": caller.entry,
        "triggering_resource_address": address,
    });
    if let Some(setting) = caller.on_failure {
        trigger["on_failure"] = setting.json_name().into();
    }
    if let Some(key) = caller.deposed {
        trigger["deposed"] = key.to_string().into();
    }
    ("lifecycle_action_trigger", trigger)
}

/// The schema of an action's configuration.
pub(crate) fn action_schema_of<'s>(invocation: &Invocation, schemas: &'s Schemas) -> Option<&'s Block> {
    let schemas = schemas.get(&invocation.provider.provider)?;
    schemas.actions.get(&invocation.action.kind)
}
