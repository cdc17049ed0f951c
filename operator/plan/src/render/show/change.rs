//! The JSON form of a resource or output change. It contains sensitive values in plain text.

use ashlar_addr::{InstanceKey, Provider, Resource, ResourceInstance};
use ashlar_value::{Value, schema::Schema};
use serde_json::{Value as Json, json};

use super::{schema_of, tree};
use crate::{Action, Change, Importing, OutputChange, Reason, Schemas, objchange::mark_sensitive};

/// An element of `resource_changes` or `resource_drift`.
pub(super) fn resource_change(change: &Change, schemas: &Schemas) -> Json {
    let schema = schema_of(change, schemas);
    let mut out = instance_fields(&change.address, &change.provider.provider);
    if change.address.key == InstanceKey::Wildcard {
        out["index_unknown"] = true.into();
    }
    if let Some(previous) = &change.previous_address {
        out["previous_address"] = previous.to_string().into();
    }
    let module = &change.address.resource.module;
    if !module.is_root() {
        out["module_address"] = module.to_string().into();
    }
    if let Some(key) = change.deposed {
        out["deposed"] = key.to_string().into();
    }
    if let Some(reason) = change.reason {
        out["action_reason"] = reason.as_str().into();
    }

    out["change"] = change_object(change, schema);
    out
}

/// The `change` member of a resource change, which has the action and the values.
fn change_object(change: &Change, schema: Option<&Schema>) -> Json {
    let mut out = change_fields(change.action, &change.before, &change.after, json!({}));
    out["before_sensitive"] = sensitive(schema, &change.before);
    out["after_sensitive"] = sensitive(schema, &change.after);
    if !change.replace_paths.is_empty() {
        out["replace_paths"] = change.replace_paths.iter().map(tree::path).collect();
    }
    if let Some(importing) = &change.importing {
        out["importing"] = match importing {
            _ if !importing.is_known() => json!({ "unknown": true }),
            Importing::Id(id) => json!({ "id": tree::known(id) }),
            Importing::Identity(identity) => json!({ "identity": tree::known(identity) }),
        };
    }

    // Terraform plans a tainted object as if it did not exist, so it has no prior identity.
    let is_tainted = change.reason == Some(Reason::ReplaceBecauseTainted);
    if !is_tainted && let Some(identity) = identity(change.before_identity.as_ref()) {
        out["before_identity"] = identity;
    }
    if let Some(identity) = identity(change.after_identity.as_ref()) {
        out["after_identity"] = identity;
    }
    out
}

/// Returns `None` for an unknown or null identity, which the JSON omits.
fn identity(identity: Option<&Value>) -> Option<Json> {
    tree::known(identity?).filter(|identity| !identity.is_null())
}

/// An object with the fields that identify an instance and its provider.
pub(super) fn instance_fields(address: &ResourceInstance, provider: &Provider) -> Json {
    let Resource { mode, kind, name } = &address.resource.resource;
    let mut out = json!({ "mode": mode.as_str(), "type": **kind, "name": **name });
    out["address"] = address.to_string().into();
    out["provider_name"] = provider.to_string().into();
    if let Some(key) = index(&address.key) {
        out["index"] = key;
    }
    out
}

pub(super) fn index(key: &InstanceKey) -> Option<Json> {
    match key {
        InstanceKey::None | InstanceKey::Wildcard => None,
        InstanceKey::Int(index) => Some((*index).into()),
        InstanceKey::String(key) => Some((**key).into()),
    }
}

/// The sensitivity tree of an object, from its marks and its schema. Without a schema, the whole object is sensitive.
pub(super) fn sensitive(schema: Option<&Schema>, value: &Value) -> Json {
    match schema {
        Some(schema) => tree::sensitive(&mark_sensitive(&schema.block, value.clone())),
        None => Json::Bool(!value.is_null()),
    }
}

/// The fields that resource and output changes share. If `after` is wholly known, the field `after_unknown` is set to
/// `if_known`: `{}` for a resource, and `false` for an output.
fn change_fields(action: Action, before: &Value, after: &Value, if_known: Json) -> Json {
    let mut out = json!({ "actions": action.words() });
    out["before"] = tree::known(before).unwrap_or(Json::Null);
    if let Some(after) = tree::known(after) {
        out["after"] = after;
    }
    out["after_unknown"] = if after.is_wholly_known() {
        if_known
    } else {
        tree::unknown(after)
    };
    out
}

/// Terraform reports both sides of an output as sensitive if either is.
pub(super) fn is_output_sensitive(change: &OutputChange) -> bool {
    let (before, after) = change.sensitive;
    before || after
}

/// A member of `output_changes`.
pub(super) fn output_change(change: &OutputChange) -> Json {
    let sensitive = is_output_sensitive(change);
    let mut out = change_fields(change.action, &change.before, &change.after, false.into());
    out["before_sensitive"] = sensitive.into();
    out["after_sensitive"] = sensitive.into();
    out
}
