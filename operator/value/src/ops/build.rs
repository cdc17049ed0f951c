//! Builds collections whose element type is inferred from the elements.

use std::{collections::BTreeMap, iter::zip, sync::Arc};

use crate::{Data, Type, Value};

/// Builds a list, or returns `None` if the elements have different types. Dynamic unknowns and nulls match any type. An
/// empty list has a dynamic element type.
pub fn list_of(items: Vec<Value>) -> Option<Value> {
    homogeneous(items).map(|(element, items)| Value::list(element, items))
}

/// Like [`list_of`], but builds a set.
pub fn set_of(items: Vec<Value>) -> Option<Value> {
    homogeneous(items).map(|(element, items)| Value::set(element, items))
}

/// Returns the common type, and the items with that type.
fn homogeneous(items: Vec<Value>) -> Option<(Type, Vec<Value>)> {
    let element = common_type(items.iter())?;
    let typed = items.into_iter().map(|item| with_element_type(item, &element));
    let items = typed.collect();
    Some((element, items))
}

/// Like [`list_of`], but builds a map. The keys must be in NFC.
pub fn map_of(mut entries: BTreeMap<Arc<str>, Value>) -> Option<Value> {
    let element = common_type(entries.values())?;
    for item in entries.values_mut() {
        *item = with_element_type(std::mem::replace(item, Value::dynamic()), &element);
    }
    Some(Value::map_of(element, entries))
}

/// The type that all items share, disregarding dynamic ones.
fn common_type<'a>(mut items: impl Iterator<Item = &'a Value>) -> Option<Type> {
    let first = items.find(|item| !has_type(item, &Type::Dynamic));
    let ty = first.map_or(Type::Dynamic, Value::ty);
    items.all(|item| has_type(item, &ty)).then_some(ty)
}

/// Whether the value has type `ty` or is dynamic. This avoids building the value's type.
fn has_type(item: &Value, ty: &Type) -> bool {
    match (item.data(), ty) {
        (Data::Null(Type::Dynamic) | Data::Unknown(Type::Dynamic, _), _)
        | (Data::Bool(_), Type::Bool)
        | (Data::Number(_), Type::Number)
        | (Data::String(_), Type::String) => true,
        (Data::Null(item), _) | (Data::Unknown(item, _), _) => item == ty,
        (Data::List(item, _), Type::List(ty))
        | (Data::Set(item, _), Type::Set(ty))
        | (Data::Map(item, _), Type::Map(ty)) => *item == **ty,
        (Data::Tuple(items), Type::Tuple(types)) => {
            items.len() == types.len()
                && zip(items.iter(), types.iter()).all(|(item, ty)| has_exact_type(item, ty))
        }
        (Data::Object(attrs), Type::Object(object)) => {
            attrs.len() == object.attrs().len()
                && attrs.iter().zip(object.attrs()).all(|((name, item), attr)| {
                    *name == attr.name && !attr.optional && has_exact_type(item, &attr.ty)
                })
        }
        _ => false,
    }
}

/// Whether the value has type `ty`. Unlike in [`has_type`], a dynamic value matches only the dynamic type.
pub(crate) fn has_exact_type(item: &Value, ty: &Type) -> bool {
    match item.data() {
        Data::Null(Type::Dynamic) | Data::Unknown(Type::Dynamic, _) => *ty == Type::Dynamic,
        _ => has_type(item, ty),
    }
}

/// Gives a dynamic unknown or null the collection's element type.
fn with_element_type(item: Value, element: &Type) -> Value {
    let marks = item.marks();
    match item.data() {
        Data::Null(Type::Dynamic) => Value::null(element.clone()).with_marks(marks),
        Data::Unknown(Type::Dynamic, _) => Value::unknown(element.clone()).with_marks(marks),
        _ => item,
    }
}
