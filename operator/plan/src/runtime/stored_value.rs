//! Builds a resource's value from the state, for instances that are not planned.
//!
//! Refresh-only, targeted and destroy runs use this, as does the console. Behavior reference: Terraform
//! `internal/terraform/evaluate.go`.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_addr::{AbsResource, InstanceKey};
use ashlar_config::ResourceConfig;
use ashlar_diag::Diags;
use ashlar_state::State;
use ashlar_value::{Type, Value, ops, schema::Schema};

use crate::{
    model::{Mode, Schemas},
    objchange::mark_sensitive,
    runtime::engine::resource_schema,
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
    let instances = stored(state, resource, schema, |_| true)?;
    if instances.is_empty() && mode == Mode::Destroy {
        // The number of instances that it used to have is unknown.
        return Ok(Value::dynamic());
    }
    Ok(gather(config, instances, &schema.block.ty()))
}

/// The value of `resource` in a targeted run: the `known` instances, and the other stored ones unless `is_gone` is
/// true.
pub fn value_beside(
    schemas: &Schemas,
    state: &State,
    resource: &AbsResource,
    config: &ResourceConfig,
    known: BTreeMap<InstanceKey, Value>,
    is_gone: impl Fn(&InstanceKey) -> bool,
) -> Result<Value, Diags> {
    let schema = resource_schema(schemas, &config.provider_config.provider, &resource.resource)?;
    let mut instances = stored(state, resource, schema, |key| {
        !known.contains_key(key) && !is_gone(key)
    })?;
    instances.extend(known);
    Ok(gather(config, instances, &schema.block.ty()))
}

/// Decodes the stored instances that `include` accepts.
fn stored(
    state: &State,
    resource: &AbsResource,
    schema: &Schema,
    is_wanted: impl Fn(&InstanceKey) -> bool,
) -> Result<BTreeMap<InstanceKey, Value>, Diags> {
    let found = state.resources.get(resource);
    let instances = found.into_iter().flat_map(|found| &found.instances);
    instances
        .filter(|(key, _)| is_wanted(key))
        .map(|(key, instance)| {
            let value = match &instance.current {
                Some(object) => mark_sensitive(
                    &schema.block,
                    ashlar_state::decode_object(object, schema)
                        .map_err(|errors| errors.map(|error| error.about(resource.instance(key.clone()))))?,
                ),
                None => Value::unknown(schema.block.ty()),
            };
            Ok((key.clone(), value))
        })
        .collect()
}

const MOST_INSTANCES: i64 = 1_000_000;

/// Builds a tuple for `count`, an object for `for_each`, or else the single instance. A missing single instance has an
/// unknown type, so that its absence causes no error in a valid configuration.
fn gather(config: &ResourceConfig, mut instances: BTreeMap<InstanceKey, Value>, ty: &Type) -> Value {
    if config.count.is_some() {
        let last = instances.keys().filter_map(index).max();
        if last.is_some_and(|last| last > MOST_INSTANCES) {
            // A crafted key in the state must not cause a huge allocation.
            return Value::dynamic();
        }
        let at = |index| instances.remove(&InstanceKey::Int(index));
        let values = (0..=last.unwrap_or(-1)).map(at);
        return Value::tuple(
            values
                .map(|value| value.unwrap_or_else(|| Value::unknown(ty.clone())))
                .collect(),
        );
    }
    if config.for_each.is_some() {
        let named = instances.into_iter().filter_map(|(key, value)| match key {
            InstanceKey::String(name) => Some((name, value)),
            _ => None,
        });
        return Value::object(named.collect::<Vec<(Arc<str>, Value)>>());
    }
    let single = instances.remove(&InstanceKey::None);
    // A disabled resource is null. Any other missing resource is unknown.
    let absent = || match config.lifecycle.enabled {
        Some(_) => Value::null(ty.clone()),
        None => Value::dynamic(),
    };
    single.unwrap_or_else(absent)
}

fn index(key: &InstanceKey) -> Option<i64> {
    match key {
        InstanceKey::Int(index) => Some(*index),
        _ => None,
    }
}

/// Replaces the unknown parts of a value with null.
pub fn known_part(value: Value) -> Value {
    if value.is_wholly_known() {
        return value;
    }
    let ty = value.ty();
    value
        .transform(&mut |_, part: Value| {
            Ok::<_, ops::OpError>(if part.is_known() {
                part
            } else {
                Value::null(part.ty())
            })
        })
        .unwrap_or_else(|_| Value::null(ty))
}
