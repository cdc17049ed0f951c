//! Builds a resource's value from the state, for instances that are not planned.
//!
//! Refresh-only, targeted and destroy runs use this, as does the `console` command. Behavior reference: Terraform
//! `internal/terraform/evaluate.go`.

use std::collections::BTreeMap;

use ashlar_addr::{AbsResource, InstanceKey};
use ashlar_config::ResourceConfig;
use ashlar_diag::{Diag, Diags};
use ashlar_state::State;
use ashlar_value::{Type, Value, ops, schema::Schema};

use super::expansion::{by_index, by_name};
use crate::{
    model::{Mode, Schemas, resource_schema},
    objchange::mark_sensitive,
};

/// The value of `resource` according to the state.
pub fn stored_value(
    schemas: &Schemas,
    mode: Mode,
    state: &State,
    resource: &AbsResource,
    config: &ResourceConfig,
) -> Result<Value, Diags> {
    let schema = resource_schema(schemas, &config.provider_config.provider, &resource.resource)?;
    let instances = decode_instances(state, resource, schema, |_| true)?;
    if instances.is_empty() && mode == Mode::Destroy {
        // In a destroy, the instances may have been removed already, so their number is unknown.
        return Ok(Value::dynamic());
    }
    Ok(assemble(config, instances, &schema.block.ty()))
}

/// The value of `resource` in a targeted run. It combines the `known` instances with the remaining instances in the
/// state, except those for which `is_gone` returns true.
pub fn merge_with_state(
    schemas: &Schemas,
    state: &State,
    resource: &AbsResource,
    config: &ResourceConfig,
    known: BTreeMap<InstanceKey, Value>,
    is_gone: impl Fn(&InstanceKey) -> bool,
) -> Result<Value, Diags> {
    let schema = resource_schema(schemas, &config.provider_config.provider, &resource.resource)?;
    let mut instances = decode_instances(state, resource, schema, |key| {
        !known.contains_key(key) && !is_gone(key)
    })?;
    instances.extend(known);
    Ok(assemble(config, instances, &schema.block.ty()))
}

/// Decodes the stored instances that `include` accepts.
fn decode_instances(
    state: &State,
    resource: &AbsResource,
    schema: &Schema,
    include: impl Fn(&InstanceKey) -> bool,
) -> Result<BTreeMap<InstanceKey, Value>, Diags> {
    let stored = state.resources.get(resource);
    let instances = stored.into_iter().flat_map(|stored| &stored.instances);
    instances
        .filter(|(key, _)| include(key))
        .map(|(key, instance)| {
            let value = match &instance.current {
                Some(object) => {
                    let with_address = |error: Diag| error.or_address(resource.instance(key.clone()));
                    let value = ashlar_state::decode_object(object, schema)
                        .map_err(|errors| errors.map(with_address))?;
                    mark_sensitive(&schema.block, value)
                }
                None => Value::unknown(schema.block.ty()),
            };
            Ok((key.clone(), value))
        })
        .collect()
}

/// The highest index for which a resource's tuple is built. A state is untrusted, and one large index in it would
/// otherwise allocate a huge tuple. With a higher index, the resource's value is unknown.
const MAX_INDEX: i64 = 1_000_000;

/// Builds a tuple for `count`, an object for `for_each`, or else the single instance. A missing single instance has an
/// unknown type, so that its absence causes no error in a valid configuration.
fn assemble(config: &ResourceConfig, mut instances: BTreeMap<InstanceKey, Value>, ty: &Type) -> Value {
    if config.count.is_some() {
        return match instances.keys().rfind(|key| matches!(key, InstanceKey::Int(_))) {
            Some(&InstanceKey::Int(last)) if last > MAX_INDEX => Value::dynamic(),
            Some(&InstanceKey::Int(last)) => by_index(instances, last + 1, &Value::unknown(ty.clone())),
            _ => Value::tuple(Vec::new()),
        };
    }
    if config.for_each.is_some() {
        return by_name(&instances);
    }

    match instances.remove(&InstanceKey::None) {
        Some(value) => value,
        None if config.lifecycle.enabled.is_some() => Value::null(ty.clone()),
        None => Value::dynamic(),
    }
}

/// Replaces the unknown parts of a value with null.
pub fn unknown_as_null(value: Value) -> Value {
    if value.is_wholly_known() {
        return value;
    }

    let ty = value.ty();
    let replaced = value.transform::<ops::OpError>(&mut |_, part| {
        Ok(if part.is_known() {
            part
        } else {
            Value::null(part.ty())
        })
    });
    replaced.unwrap_or_else(|_| Value::null(ty))
}
