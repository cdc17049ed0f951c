//! Reads, rebuilds and compares values that may be null or unknown.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_value::{Data, PathStep, Type, Value};

/// Returns an attribute of an object. The result is null if the object is null, and unknown if the object is unknown.
/// `ty` supplies the type of such a result if the object does not.
pub(super) fn attribute_of(object: &Value, name: &str, ty: impl FnOnce() -> Type) -> Value {
    let absent = |ty: Type| {
        if object.is_known() {
            Value::null(ty)
        } else {
            Value::unknown(ty)
        }
    };
    match object.data() {
        Data::Unknown(Type::Object(object), _) => {
            absent(object.get(name).map_or_else(ty, |attr| attr.ty.clone()))
        }
        _ => object.attr(name).unwrap_or_else(|| absent(ty())),
    }
}

/// The elements of a collection with their path steps. Empty for a null, unknown or primitive value.
pub(super) fn elements(collection: &Value) -> Vec<(PathStep, Value)> {
    match collection.data() {
        Data::List(_, items) | Data::Tuple(items) => {
            let step = |index: usize| PathStep::Index(Value::number(index));
            items
                .iter()
                .enumerate()
                .map(|(index, item)| (step(index), item.clone()))
                .collect()
        }
        Data::Set(_, items) => items
            .iter()
            .map(|item| (PathStep::Index(item.clone()), item.clone()))
            .collect(),
        Data::Map(_, entries) => {
            let step = |key: &Arc<str>| PathStep::Index(Value::string(key));
            entries
                .iter()
                .map(|(key, item)| (step(key), item.clone()))
                .collect()
        }
        Data::Object(entries) => entries
            .iter()
            .map(|(name, item)| (PathStep::Attr(name.clone()), item.clone()))
            .collect(),
        _ => Vec::new(),
    }
}

/// How many elements a known collection has.
pub(super) fn count(collection: &Value) -> usize {
    match collection.as_items() {
        Some(items) => items.len(),
        None => collection.as_entries().map_or(0, BTreeMap::len),
    }
}

/// Looks up an element by name, key or index. Set elements cannot be looked up.
pub(super) fn element_at(collection: &Value, step: &PathStep) -> Option<Value> {
    match step {
        PathStep::Attr(name) => collection.as_entries()?.get(name).cloned(),
        PathStep::Index(key) => match (key.data(), collection.data()) {
            (Data::String(name), Data::Map(_, entries) | Data::Object(entries)) => entries.get(name).cloned(),
            (Data::Number(index), Data::List(_, items) | Data::Tuple(items)) => {
                items.get(usize::try_from(index.to_i64()?).ok()?).cloned()
            }
            _ => None,
        },
    }
}

/// Builds a list, set or tuple with the kind and marks of `template`.
pub(super) fn items_like(template: &Value, items: Vec<Value>) -> Value {
    let value = match template.data() {
        Data::List(element, _) => Value::list(element.clone(), items),
        Data::Set(element, _) => Value::set(element.clone(), items),
        _ => Value::tuple(items),
    };
    value.with_marks(template.marks())
}

/// Builds a map or object with the kind and marks of `template`.
pub(super) fn entries_like(template: &Value, entries: BTreeMap<Arc<str>, Value>) -> Value {
    let value = match template.data() {
        Data::Map(element, _) => Value::map_of(element.clone(), entries),
        _ => Value::object_of(entries),
    };
    value.with_marks(template.marks())
}

/// Compares two unmarked values. Unknown values of the same type are equal, regardless of their refinements.
pub(super) fn equivalent(a: &Value, b: &Value) -> bool {
    if a.is_wholly_known() != b.is_wholly_known() {
        return false;
    }
    if a.is_wholly_known() {
        return a == b;
    }
    match (a.data(), b.data()) {
        (Data::Unknown(a, _), Data::Unknown(b, _)) => a == b,
        (Data::List(a_type, a), Data::List(b_type, b)) => a_type == b_type && equivalent_items(a, b),
        (Data::Set(a_type, a), Data::Set(b_type, b)) => a_type == b_type && equivalent_items(a, b),
        (Data::Tuple(a), Data::Tuple(b)) => equivalent_items(a, b),
        (Data::Map(a_type, a), Data::Map(b_type, b)) => a_type == b_type && equivalent_entries(a, b),
        (Data::Object(a), Data::Object(b)) => equivalent_entries(a, b),
        _ => false,
    }
}

fn equivalent_items(a: &[Value], b: &[Value]) -> bool {
    a.len() == b.len() && a.iter().zip(b).all(|(a, b)| equivalent(a, b))
}

fn equivalent_entries(a: &BTreeMap<Arc<str>, Value>, b: &BTreeMap<Arc<str>, Value>) -> bool {
    a.len() == b.len()
        && a.iter()
            .zip(b)
            .all(|((a_name, a), (b_name, b))| a_name == b_name && equivalent(a, b))
}
