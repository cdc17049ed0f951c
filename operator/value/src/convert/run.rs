//! Applies a conversion plan to a value.
//!
//! A container is split into its members, the members are converted, and the target type determines how they are
//! assembled. The path of an error is built while the error propagates, so a successful conversion tracks no path.

use std::{collections::BTreeMap, sync::Arc};

use crate::{Data, Number, ObjectType, Path, PathStep, Type, Value, ops};

use super::{
    ConvertError, convert, mismatch,
    plan::{Action, Plan, Safety},
    unify::unify,
    unknown::{convert_unknown, replace_dynamic},
};

/// Converts a value of the type that the plan was created for, and keeps its marks.
pub(super) fn run(plan: &Plan, value: &Value) -> Result<Value, ConvertError> {
    let concrete = |from| replace_dynamic(from, &plan.to.without_optional());
    let converted = match (&plan.to, value.data()) {
        (Type::Dynamic, _) => value.clone(),
        (_, Data::Null(from)) => Value::null(concrete(from)),
        (_, Data::Unknown(from, _)) => convert_unknown(value, from, concrete(from)),
        (to, _) if plan.deferred => convert(value, to)?,
        (Type::Object(object), Data::Map(_, entries) | Data::Object(entries)) => {
            attributes(plan, object, value, entries)?
        }
        // Unknown set elements can turn out to be equal, so the length of the list is unknown.
        (Type::List(_), Data::Set(element, _)) if !ops::length(value).is_known() => {
            Value::unknown(Type::list(element.clone()))
        }
        (_, Data::Map(_, entries) | Data::Object(entries)) => {
            convert_elements(plan, value, entries.values())?
        }
        (_, Data::List(_, items) | Data::Set(_, items) | Data::Tuple(items)) => {
            convert_elements(plan, value, items.iter())?
        }
        (_, Data::Bool(flag)) => Value::string(flag.to_string()),
        (_, Data::Number(number)) => Value::string(number.to_string()),
        (Type::Bool, Data::String(text)) => match &**text {
            "true" | "1" => Value::bool(true),
            "false" | "0" => Value::bool(false),
            _ => return Err(error("expected true or false, in lowercase")),
        },
        (_, Data::String(text)) => {
            Value::number(Number::parse(text).ok_or_else(|| error("expected a number"))?)
        }
    };
    Ok(converted.with_marks(value.marks()))
}

fn error(message: impl Into<String>) -> ConvertError {
    ConvertError {
        path: Path::root(),
        message: message.into(),
    }
}

/// Converts one member. `step` locates it in its container and is called only on failure.
fn member(action: &Action, value: &Value, step: impl FnOnce() -> PathStep) -> Result<Value, ConvertError> {
    let Action::Convert(plan) = action else {
        return Ok(value.clone());
    };
    run(plan, value).map_err(|inner| ConvertError {
        path: std::iter::once(step()).chain(inner.path.0).collect(),
        message: inner.message,
    })
}

/// Returns the path step to the element of `source` at `index`, in iteration order.
fn element_step(source: &Value, index: usize) -> PathStep {
    match source.as_entries().and_then(|entries| entries.keys().nth(index)) {
        Some(key) => PathStep::Index(Data::String(key.clone()).into()),
        None => PathStep::Index(Value::number(index)),
    }
}

/// Removes the marks of a null. Terraform does so for the attributes of an object and the elements of a set. It does so
/// for the elements of a list too, unless the list is converted from a tuple.
fn unmark_null(value: Value) -> Value {
    if value.is_null() { value.unmark().0 } else { value }
}

/// Builds an object from the entries that the target type names.
fn attributes(
    plan: &Plan,
    target: &ObjectType,
    source: &Value,
    entries: &BTreeMap<Arc<str>, Value>,
) -> Result<Value, ConvertError> {
    let mut attrs = BTreeMap::new();
    for (attr, action) in target.attrs().iter().zip(&plan.members) {
        let name = &attr.name;
        let value = match (entries.get(name), action) {
            (None, _) if attr.optional => Ok(Value::null(attr.ty.without_optional())),
            (None, _) => Err(error(format!(
                "the map is missing the required attribute {name:?}"
            ))),
            (Some(value), Action::Reject) => Err(error(format!(
                "cannot convert the map entry {name:?}: {}",
                mismatch(&value.ty(), &attr.ty)
            ))),
            (Some(value), _) => member(action, value, || match source.data() {
                Data::Object(_) => PathStep::Attr(name.clone()),
                _ => PathStep::Index(Data::String(name.clone()).into()),
            }),
        };
        attrs.insert(name.clone(), unmark_null(value?));
    }
    Ok(Value::object_of(attrs))
}

/// Builds a tuple or a collection from all members of `source`.
fn convert_elements<'a>(
    plan: &Plan,
    source: &Value,
    members: impl ExactSizeIterator<Item = &'a Value>,
) -> Result<Value, ConvertError> {
    // The elements of a source collection share one action, which `cycle` repeats.
    let mut items = Vec::with_capacity(members.len());
    for (index, (value, action)) in members.zip(plan.members.iter().cycle()).enumerate() {
        items.push(member(action, value, || element_step(source, index))?);
    }

    if let Some(safety) = plan.reunify {
        unify_in_place(&mut items, source, safety)?;
    }
    assemble(&plan.to, source, items)
}

/// Builds a tuple or collection of type `to` from the converted `items`. A map takes its keys from `source`.
fn assemble(to: &Type, source: &Value, items: Vec<Value>) -> Result<Value, ConvertError> {
    let unmark_nulls = |items: Vec<Value>| items.into_iter().map(unmark_null).collect();
    let (kind, collection) = match (to, source.data()) {
        (Type::Tuple(_), _) => return Ok(Value::tuple(items)),
        _ if items.is_empty() => return Ok(empty_collection(to, source)),
        (_, Data::Map(_, entries) | Data::Object(entries)) => {
            ("map", ops::map_of(entries.keys().cloned().zip(items).collect()))
        }
        (Type::Set(_), _) => ("set", ops::set_of(unmark_nulls(items))),
        (_, Data::Tuple(_)) => ("list", ops::list_of(items)),
        _ => ("list", ops::list_of(unmark_nulls(items))),
    };
    collection.ok_or_else(|| error(format!("a {kind} cannot hold elements of different types")))
}

/// Returns an empty collection of type `to`. If its element type is `any`, the source's element type is used instead.
fn empty_collection(to: &Type, source: &Value) -> Value {
    let element = match to.element() {
        Some(element) if *element != Type::Dynamic => element.without_optional(),
        _ => source.ty().element().cloned().unwrap_or(Type::Dynamic),
    };
    match to {
        Type::Map(_) => Value::map_of(element, BTreeMap::new()),
        Type::Set(_) => Value::set(element, Vec::new()),
        _ => Value::list(element, Vec::new()),
    }
}

/// Gives all items one type. They can differ wherever the target type contains `any`.
fn unify_in_place(items: &mut [Value], source: &Value, safety: Safety) -> Result<(), ConvertError> {
    let Some((first, rest)) = items.split_first() else {
        return Ok(());
    };
    let first_type = first.ty();
    if rest.iter().all(|item| ops::has_exact_type(item, &first_type)) {
        return Ok(());
    }

    let types: Vec<Type> = items.iter().map(Value::ty).collect();
    let common = unify(&types, safety).ok_or_else(|| error("the elements have no common type"))?;
    for (index, (item, ty)) in items.iter_mut().zip(&types).enumerate() {
        let action = Action::between(ty, &common, safety).ok_or_else(|| error(mismatch(ty, &common)))?;
        *item = member(&action, item, || element_step(source, index))?;
    }
    Ok(())
}
