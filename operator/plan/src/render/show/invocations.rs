//! The `action_invocations` of a JSON plan. They contain sensitive values in plain text.

use ashlar_config::TriggerEvent;
use ashlar_value::schema::Block;
use serde_json::{Value as Json, json};

use super::tree;
use crate::{Invocation, Plan, Schemas, Trigger, objchange::mark_sensitive};

/// Behavior reference: Terraform `jsonplan/action_invocations.go`.
pub(super) fn of_plan(plan: &Plan, schemas: &Schemas) -> Json {
    plan.invocations
        .iter()
        .map(|invocation| of_invocation(invocation, schemas))
        .collect()
}

fn of_invocation(invocation: &Invocation, schemas: &Schemas) -> Json {
    let Invocation { action, config, .. } = invocation;
    let sensitive = action_schema_of(invocation, schemas).map_or(Json::Bool(!config.is_null()), |schema| {
        tree::sensitive(&mark_sensitive(schema, config.clone()))
    });
    Json::from_iter([
        ("address", json!(action.to_string())),
        ("config_sensitive", sensitive),
        ("config_unknown", tree::unknown(config)),
        ("config_values", tree::known(config).unwrap_or_default()),
        match &invocation.trigger {
            None => ("invoke_action_trigger", json!({})),
            Some(trigger) => ("lifecycle_action_trigger", of_trigger(trigger)),
        },
        ("name", Json::from(&*action.name)),
        ("provider_name", json!(invocation.provider.provider.to_string())),
        ("type", Json::from(&*action.kind)),
    ])
}

fn of_trigger(trigger: &Trigger) -> Json {
    let event = match trigger.event {
        TriggerEvent::AfterCreate => "AfterCreate",
        TriggerEvent::AfterUpdate => "AfterUpdate",
        TriggerEvent::BeforeCreate => "BeforeCreate",
        TriggerEvent::BeforeUpdate => "BeforeUpdate",
    };
    json!({
        "action_trigger_block_index": trigger.block,
        "action_trigger_event": event,
        "actions_list_index": trigger.at,
        "triggering_resource_address": trigger.resource.to_string(),
    })
}

/// The schema of an action's configuration.
pub(crate) fn action_schema_of<'s>(invocation: &Invocation, schemas: &'s Schemas) -> Option<&'s Block> {
    let schemas = schemas.get(&invocation.provider.provider)?;
    schemas.actions.get(&invocation.action.kind)
}
