//! The messages of `plan -json` and `apply -json`, in Terraform's machine-readable UI format.
//!
//! Of the values in a state, messages contain only non-sensitive outputs and the IDs of objects.
//!
//! Behavior reference: Terraform `internal/command/views/json`, `hook_json.go`, `operation.go`.

mod events;
mod plan;

use ashlar_addr::{ActionInstance, InstanceKey, ResourceInstance};
use ashlar_command::terraform::value_json;
use ashlar_runner::Counts;
use ashlar_state::State;
use ashlar_value::json;
use serde_json::{Map, Value as Json, json};

pub(crate) use self::{
    events::{from_event, reminder},
    plan::from_plan,
};
use crate::ui::Message;

/// The numbers of applied changes. `text` is the human-readable summary.
pub(crate) fn summary(counts: Counts, destroy: bool, text: &str) -> Message {
    let fields = json!({
        "add": counts.created, "change": counts.updated, "import": counts.imported, "remove": counts.destroyed,
        "action_invocation": counts.invoked, "operation": if destroy { "destroy" } else { "apply" },
    });
    change_summary(text.trim().to_owned(), fields)
}

fn change_summary(text: String, counts: Json) -> Message {
    Message::info(text, "change_summary", json!({ "changes": counts }))
}

/// The outputs of a state. Sensitive values are omitted.
pub(crate) fn outputs(state: &State) -> Message {
    let entries = state.outputs.iter().map(|(name, output)| {
        let ty = json::type_to_json(&output.value.ty());
        let mut fields = json!({ "sensitive": output.sensitive, "type": ty });
        if !output.sensitive
            && let Ok(value) = value_json(&output.value)
        {
            fields["value"] = value;
        }
        (name.to_string(), fields)
    });
    outputs_message(entries.collect())
}

fn outputs_message(outputs: Map<String, Json>) -> Message {
    let text = format!("Outputs: {}", outputs.len());
    Message::info(text, "outputs", json!({ "outputs": outputs }))
}

fn key(key: &InstanceKey) -> Json {
    match key {
        InstanceKey::None | InstanceKey::Wildcard => Json::Null,
        InstanceKey::Int(index) => (*index).into(),
        InstanceKey::String(key) => (**key).into(),
    }
}

/// The provider name that prefixes a resource or action type.
fn implied_provider(kind: &str) -> &str {
    kind.split_once('_').map_or(kind, |(provider, _)| provider)
}

fn address(instance: &ResourceInstance) -> Json {
    let resource = &instance.resource.resource;
    json!({
        "addr": instance.to_string(),
        "module": instance.resource.module.to_string(),
        "resource": format!("{resource}{}", instance.key),
        "implied_provider": implied_provider(&resource.kind),
        "resource_type": &*resource.kind,
        "resource_name": &*resource.name,
        "resource_key": key(&instance.key),
    })
}

fn action_address(instance: &ActionInstance) -> Json {
    json!({
        "addr": instance.to_string(),
        "module": instance.module.to_string(),
        "action": format!("action.{}.{}{}", instance.kind, instance.name, instance.key),
        "implied_provider": implied_provider(&instance.kind),
        "action_type": &*instance.kind,
        "action_name": &*instance.name,
        "action_key": key(&instance.key),
    })
}
