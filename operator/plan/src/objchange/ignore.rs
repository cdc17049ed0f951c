//! Implements `lifecycle.ignore_changes` by replacing configured values with those of the prior object.
//!
//! This applies to the configuration before the provider sees it, and again to the plan of a legacy SDK provider, which
//! may alter ignored attributes. It never applies to a create. Behavior reference: Terraform `processIgnoreChanges`.

use std::{borrow::Cow, sync::Arc};

use ashlar_value::{
    Path, PathStep, Type, Value, ops,
    schema::{Block, Nesting},
};

use super::{
    node::SchemaNode,
    values::{element_at, entries_like, items_like},
};

/// The attributes whose changes are ignored.
#[derive(Clone, Copy, Debug)]
pub enum Ignore<'a> {
    /// All configurable attributes.
    All,
    /// The values at these paths. A final string index selects one entry of a map.
    Paths(&'a [Path]),
}

/// Returns the configuration with prior values in the ignored attributes.
pub fn ignore_in_config<'v>(
    schema: &Block,
    prior: &Value,
    config: &'v Value,
    ignore: Ignore<'_>,
) -> Cow<'v, Value> {
    match ignore {
        _ if prior.is_null() => Cow::Borrowed(config),
        Ignore::Paths(paths) => restore(prior, config, paths),
        // Computed-only attributes must not appear to be configured.
        Ignore::All => Cow::Owned(arguments_only(SchemaNode::Block(schema), prior)),
    }
}

/// Reverts the changes that a legacy SDK provider planned for ignored attributes.
pub fn ignore_in_planned<'v>(prior: &Value, planned: &'v Value, ignore: Ignore<'_>) -> Cow<'v, Value> {
    match ignore {
        _ if prior.is_null() => Cow::Borrowed(planned),
        Ignore::Paths(paths) => restore(prior, planned, paths),
        Ignore::All => Cow::Owned(prior.clone()),
    }
}

/// Sets the attributes that cannot be configured to null, at any depth.
fn arguments_only(node: SchemaNode<'_>, value: &Value) -> Value {
    node.map(value, |_, child, item| match child {
        SchemaNode::Attribute(attribute) if attribute.computed && !attribute.optional => {
            Value::null(item.ty())
        }
        // Computed attributes remain in a map of blocks with dynamic types. Clearing them could change existing plans.
        SchemaNode::Blocks(nested) if nested.nesting == Nesting::Map && nested.ty() == Type::Dynamic => {
            item.clone()
        }
        _ => arguments_only(child, item),
    })
}

/// Copies the values at `paths` from `prior` into `value`.
fn restore<'v>(prior: &Value, value: &'v Value, paths: &[Path]) -> Cow<'v, Value> {
    let mut result = Cow::Borrowed(value);
    if value.is_null() {
        return result;
    }
    for path in paths.iter().filter(|path| !path.is_root()) {
        if let Some(restored) = restore_path(prior, value, &result, &path.0) {
            result = Cow::Owned(restored);
        }
    }
    result
}

/// Returns `value` with the part at `steps` copied from `prior`, or `None` if nothing changes.
///
/// `value` already has the paths that earlier calls restored. `original` is the same value before any path was
/// restored. If `original` equals `prior` at the end of the path, there is no change to ignore.
fn restore_path(prior: &Value, original: &Value, value: &Value, steps: &[PathStep]) -> Option<Value> {
    // Descend to the end of the path. A final string index is the key of one map entry.
    let key = match steps {
        [] => None,
        [PathStep::Index(key)] if key.as_str().is_some() => key.as_str(),
        [step, rest @ ..] => {
            let path = Path(vec![step.clone()]);
            let child = restore_path(
                &path.apply(prior).ok()?,
                &path.apply(original).ok()?,
                &element_at(value, step)?,
                rest,
            )?;
            return with_child(value, step, child);
        }
    };

    match (value.ty(), key) {
        _ if prior == original => None,
        (Type::Map(_), _) if !value.is_known() => None,
        (Type::Map(_), Some(key)) => restore_entry(prior, value, key),
        _ => Some(prior.clone()),
    }
}

/// Takes the entry for `key` from `prior`, and all other entries from `map`. Either may lack the key or be null.
fn restore_entry(prior: &Value, map: &Value, key: &Arc<str>) -> Option<Value> {
    let others = map
        .as_entries()
        .into_iter()
        .flatten()
        .filter(|(name, _)| *name != key);
    let restored = prior.as_entries().and_then(|entries| entries.get_key_value(key));
    let entries = others
        .chain(restored)
        .map(|(name, item)| (name.clone(), item.clone()));

    if entries.clone().next().is_none() {
        return (!map.is_null()).then(|| Value::empty(&map.ty()));
    }
    let merged =
        ops::map_of(entries.clone().collect()).unwrap_or_else(|| Value::object_of(entries.collect()));
    Some(merged.with_marks(map.marks()))
}

/// Replaces the child at `step`. Returns `None` if the step does not apply to `parent`.
fn with_child(parent: &Value, step: &PathStep, child: Value) -> Option<Value> {
    if let (PathStep::Index(index), Some(items)) = (step, parent.as_items()) {
        let index = usize::try_from(index.as_number()?.to_i64()?).ok()?;
        let mut items = items.to_vec();
        *items.get_mut(index)? = child;
        return Some(items_like(parent, items));
    }

    let name = match step {
        PathStep::Index(key) => key.as_str()?,
        PathStep::Attr(name) => name,
    };
    let mut entries = parent.as_entries()?.clone();
    entries.insert(name.clone(), child);
    Some(entries_like(parent, entries))
}
