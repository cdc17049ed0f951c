//! A state in the format of `terraform show -json`.

use ashlar_addr::{DeposedKey, ResourceInstance};
use ashlar_diag::{Diag, Diags};
use ashlar_state::{Object, State, Status, decode_identity, decode_object};
use ashlar_value::json::type_to_json;
use serde_json::{Value as Json, json};

use super::{
    TERRAFORM_VERSION, change, checks, find_schema,
    modules::ModuleTree,
    tree::{self, set_nonempty},
};
use crate::Schemas;

/// Converts a state to format 1.0. Fails if an object does not match its provider's schema. **The result contains
/// sensitive values in plain text**, and must never reach a status, an event or a log.
pub fn state_json(state: &State, schemas: &Schemas) -> Result<Json, Diags> {
    if state.is_empty() {
        return Ok(json!({ "format_version": "1.0" }));
    }

    let mut modules = ModuleTree::default();
    for (address, deposed, object) in state.objects() {
        let resource = resource(state, schemas, &address, deposed, object)?;
        modules.add(&address.resource.module, resource);
    }

    let mut values = json!({});
    let outputs: Json = state
        .outputs
        .iter()
        .map(|(name, output)| {
            let value = tree::known(&output.value).unwrap_or(Json::Null);
            let ty = type_to_json(&output.value.ty());
            (
                name.to_string(),
                json!({ "sensitive": output.sensitive, "value": value, "type": ty }),
            )
        })
        .collect();
    set_nonempty(&mut values, "outputs", outputs);
    values["root_module"] = modules.into_json();

    let mut out =
        json!({ "format_version": "1.0", "terraform_version": TERRAFORM_VERSION, "values": values });
    if let Some(results) = &state.check_results {
        set_nonempty(&mut out, "checks", checks::of_state(results));
    }
    Ok(out)
}

pub(crate) fn unreadable_object(address: &ResourceInstance, detail: String) -> Diags {
    Diags::from(Diag::error("Failed to read state", detail).or_address(address))
}

/// An element of a module's `resources`.
fn resource(
    state: &State,
    schemas: &Schemas,
    address: &ResourceInstance,
    deposed: Option<DeposedKey>,
    object: &Object,
) -> Result<Json, Diags> {
    let provider = state
        .resources
        .get(&address.resource)
        .map(|resource| &resource.provider.provider);
    let schema = provider.and_then(|provider| find_schema(provider, &address.resource.resource, schemas));
    let (Some(provider), Some(schema)) = (provider, schema) else {
        let detail = format!("Cannot decode {address} because its schema is not available.");
        return Err(unreadable_object(address, detail));
    };
    if object.schema_version != schema.version {
        let detail = format!(
            "{address} was stored with schema version {}, but the provider uses version {}. Apply a \
             refresh-only plan to upgrade the state.",
            object.schema_version, schema.version
        );
        return Err(unreadable_object(address, detail));
    }

    let value =
        decode_object(object, schema).map_err(|errors| errors.map(|error| error.or_address(address)))?;
    let mut out = change::instance_fields(address, provider);
    // Terraform writes no version for deposed objects, which reads as 0.
    let version = if deposed.is_none() {
        object.schema_version
    } else {
        0
    };
    out["schema_version"] = version.into();
    if let Some(values) = tree::attributes(&value) {
        out["values"] = values;
    }
    out["sensitive_values"] = change::sensitive(Some(schema), &value);

    if !object.dependencies.is_empty() {
        let dependencies = object.dependencies.iter().map(ToString::to_string);
        out["depends_on"] = dependencies.collect();
    }
    if object.status == Status::Tainted {
        out["tainted"] = true.into();
    }
    if let Some(key) = deposed {
        out["deposed_key"] = key.to_string().into();
    }
    if let (Some(schema), Some(identity)) = (&schema.identity, &object.identity) {
        if deposed.is_none() {
            out["identity_schema_version"] = identity.version.into();
        }
        if let Some(identity) = decode_identity(object, schema)?.as_ref().and_then(tree::known) {
            out["identity"] = identity;
        }
    }
    Ok(out)
}
