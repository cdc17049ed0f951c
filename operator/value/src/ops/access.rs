//! Indexing, attribute access, length and iteration.

use std::{cmp::Ordering, collections::btree_map, slice, sync::Arc};

use crate::{Bound, Data, Number, Refinement, Type, Value, ops::OpError};

use super::{
    equal::same_member,
    has_exact_type,
    logic::bool_result,
    refine::{range, unknown_refined},
};

/// Evaluates `collection[key]` for a list, tuple, map or object. The key is not converted. If either operand is
/// unknown, so is the result. It has the marks of both, except that indexing an object drops the key's marks.
pub fn index(collection: &Value, key: &Value) -> Result<Value, OpError> {
    if collection.is_null() || key.is_null() {
        return Err(OpError::new("the collection and the key must not be null"));
    }

    let marks = match collection.data() {
        Data::Object(_) | Data::Unknown(Type::Object(_), _) => collection.marks(),
        _ => collection.marks().union(key.marks()),
    };
    Ok(element(collection, key)?.with_marks(marks))
}

fn element(collection: &Value, key: &Value) -> Result<Value, OpError> {
    match collection.data() {
        Data::Unknown(Type::Dynamic, _) => Ok(Value::dynamic()),
        Data::List(ty, items) => match position(key)? {
            None => Ok(Value::unknown(ty.clone())),
            Some(index) => items.get(index).cloned().ok_or_else(missing_key_error),
        },
        Data::Unknown(Type::List(ty), _) => position(key).map(|_| Value::unknown(Type::clone(ty))),
        Data::Tuple(items) => match position(key)? {
            None => Ok(Value::dynamic()),
            Some(index) => items.get(index).cloned().ok_or_else(missing_key_error),
        },
        Data::Unknown(Type::Tuple(types), _) => match position(key)? {
            None => Ok(Value::dynamic()),
            Some(index) => types
                .get(index)
                .cloned()
                .map(Value::unknown)
                .ok_or_else(missing_key_error),
        },
        Data::Map(ty, entries) => match name(key)? {
            None => Ok(Value::unknown(ty.clone())),
            Some(name) => entries.get(name).cloned().ok_or_else(missing_key_error),
        },
        Data::Unknown(Type::Map(ty), _) => name(key).map(|_| Value::unknown(Type::clone(ty))),
        Data::Object(_) | Data::Unknown(Type::Object(_), _) => match name(key)? {
            None => Ok(Value::dynamic()),
            Some(name) => get_attr(collection, name),
        },
        _ => Err(OpError::new(format!(
            "a value of type {} cannot be indexed",
            collection.ty().friendly_name()
        ))),
    }
}

fn key_type_error(expected: &str, key: &Value) -> OpError {
    OpError::new(format!(
        "the key must be a {expected}, not {}",
        key.ty().friendly_name()
    ))
}

fn missing_key_error() -> OpError {
    OpError::new("the key does not exist in the collection")
}

/// Returns the key as an index, or `None` if it is unknown.
fn position(key: &Value) -> Result<Option<usize>, OpError> {
    match key.data() {
        Data::Unknown(Type::Number | Type::Dynamic, _) => Ok(None),
        Data::Number(number) => number
            .to_i64()
            .and_then(|index| usize::try_from(index).ok())
            .map(Some)
            .ok_or_else(|| OpError::new("the index must be a non-negative whole number")),
        _ => Err(key_type_error("number", key)),
    }
}

/// Returns the key as a string, or `None` if it is unknown.
fn name(key: &Value) -> Result<Option<&Arc<str>>, OpError> {
    match key.data() {
        Data::Unknown(Type::String | Type::Dynamic, _) => Ok(None),
        Data::String(name) => Ok(Some(name)),
        _ => Err(key_type_error("string", key)),
    }
}

/// Whether [`index`] would find an element. The result is false if either operand has the wrong type, and unknown if it
/// depends on an unknown value.
pub fn has_index(collection: &Value, key: &Value) -> Value {
    use Data::Unknown;
    let result = match collection.data() {
        Unknown(Type::Dynamic, _) => None,
        Data::List(_, items) | Data::Tuple(items) => has_position(key, Some(items.len())),
        Unknown(Type::Tuple(types), _) => has_position(key, Some(types.len())),
        Unknown(Type::List(_), _) => has_position(key, None),
        Data::Map(_, entries) | Data::Object(entries) => {
            has_name(key, |name| Some(entries.contains_key(name)))
        }
        Unknown(Type::Object(object), _) => has_name(key, |name| Some(object.get(name).is_some())),
        Unknown(Type::Map(_), _) => has_name(key, |_| None),
        _ => Some(false),
    };
    bool_result(result, collection.marks().union(key.marks()))
}

/// Whether `key` is a position in a sequence. `None` stands for an unknown length or result.
fn has_position(key: &Value, length: Option<usize>) -> Option<bool> {
    match key.data() {
        Data::Number(number) => {
            let length = length?;
            let index = number.to_i64().and_then(|index| usize::try_from(index).ok());
            Some(index.is_some_and(|index| index < length))
        }
        Data::Unknown(Type::Number | Type::Dynamic, _) => None,
        _ => Some(false),
    }
}

/// Whether `key` is a name that a map or object `contains`. `None` stands for an unknown result.
fn has_name(key: &Value, contains: impl FnOnce(&str) -> Option<bool>) -> Option<bool> {
    match key.data() {
        Data::String(name) => contains(name),
        Data::Unknown(Type::String | Type::Dynamic, _) => None,
        _ => Some(false),
    }
}

/// Whether a set contains a value. The result is unknown if the value is unknown, or if there is no match and the set
/// is not wholly known.
pub fn has_element(set: &Value, member: &Value) -> Result<Value, OpError> {
    let result = match (set.data(), member.data()) {
        (Data::Unknown(Type::Set(_) | Type::Dynamic, _), _) => None,
        (Data::Set(element, _), Data::Unknown(ty, _))
            if ty == element || *ty == Type::Dynamic || *element == Type::Dynamic =>
        {
            None
        }
        (Data::Set(element, items), _) if has_exact_type(member, element) => {
            let present = match member.as_str() {
                // Known strings are sorted, and precede unknowns and null.
                Some(text) => items
                    .binary_search_by(|item| item.as_str().map_or(Ordering::Greater, |item| item.cmp(text)))
                    .is_ok(),
                None => items.iter().any(|item| same_member(item, member)),
            };
            (present || set.is_wholly_known()).then_some(present)
        }
        (Data::Set(..), _) => Some(false),
        _ => {
            let ty = set.ty().friendly_name();
            return Err(OpError::new(format!("a set is required, but the value is {ty}")));
        }
    };
    Ok(bool_result(result, set.marks().union(member.marks_deep())))
}

/// Returns an object's attribute, with the object's marks added. An unknown object has unknown attributes.
pub fn get_attr(object: &Value, name: &str) -> Result<Value, OpError> {
    let value = match object.data() {
        Data::Unknown(Type::Dynamic, _) => Some(Value::dynamic()),
        Data::Unknown(Type::Object(ty), _) => ty.get(name).map(|attr| Value::unknown(attr.ty.clone())),
        Data::Object(attrs) => attrs.get(name).cloned(),
        Data::Null(_) => return Err(OpError::new("a null value has no attributes")),
        _ => {
            let ty = object.ty().friendly_name();
            return Err(OpError::new(format!("a value of type {ty} has no attributes")));
        }
    };

    let value = value.ok_or_else(|| {
        OpError::new(format!(
            "{name:?} is not among the attributes; check the spelling"
        ))
    })?;
    Ok(value.with_marks(object.marks()))
}

/// Returns the length of a collection, tuple or object, with its top-level marks. Null and primitives have length 0.
///
/// The result is a bounded unknown number if the collection is unknown, or is a set whose unknown members could turn
/// out to be duplicates.
pub fn length(value: &Value) -> Value {
    let exact = |length: usize| Value::number(length as u64);
    let result = match value.data() {
        Data::List(_, items) | Data::Tuple(items) => exact(items.len()),
        Data::Map(_, entries) | Data::Object(entries) => exact(entries.len()),
        Data::Unknown(Type::Tuple(types), _) => exact(types.len()),
        Data::Unknown(Type::Object(object), _) => exact(object.attrs().len()),
        Data::Set(_, items) if items.len() <= 1 || value.is_wholly_known() => exact(items.len()),
        Data::Set(_, items) => unknown_refined(Type::Number, length_bounds(1, Some(items.len() as u64))),
        Data::Unknown(Type::List(_) | Type::Set(_) | Type::Map(_), _) => {
            let known = range(value);
            let bounds = length_bounds(known.length_min.unwrap_or(0), known.length_max);
            unknown_refined(Type::Number, bounds)
        }
        Data::Unknown(..) => unknown_refined(Type::Number, length_bounds(0, None)),
        Data::Null(_) | Data::Bool(_) | Data::Number(_) | Data::String(_) => exact(0),
    };
    result.with_marks(value.marks())
}

/// The refinement of an unknown length. As in go-cty, the default maximum is `i64::MAX`.
fn length_bounds(min: u64, max: Option<u64>) -> Refinement {
    let bound = |value: u64| Some(Bound::inclusive(Number::from(value)));
    Refinement {
        min: bound(min),
        max: bound(max.unwrap_or(i64::MAX.unsigned_abs())),
        ..Refinement::not_null()
    }
}

/// Iterates over the keys and elements of a known collection, tuple or object. Other values yield nothing. A set member
/// is its own key. The collection's marks are not added to the elements.
pub fn elements(value: &Value) -> Elements<'_> {
    match value.data() {
        Data::List(_, items) | Data::Tuple(items) => Elements(Source::Positions(0, items.iter())),
        Data::Set(_, items) => Elements(Source::Members(items.iter())),
        Data::Map(_, entries) | Data::Object(entries) => Elements(Source::Names(entries.iter())),
        _ => Elements(Source::Members([].iter())),
    }
}

/// The iterator returned by [`elements`].
pub struct Elements<'a>(Source<'a>);

enum Source<'a> {
    /// The next index, and the remaining elements.
    Positions(i64, slice::Iter<'a, Value>),
    Members(slice::Iter<'a, Value>),
    Names(btree_map::Iter<'a, Arc<str>, Value>),
}

impl Iterator for Elements<'_> {
    type Item = (Value, Value);

    fn next(&mut self) -> Option<Self::Item> {
        match &mut self.0 {
            Source::Positions(index, items) => items.next().map(|item| {
                let key = Value::number(*index);
                *index += 1;
                (key, item.clone())
            }),
            Source::Members(items) => items.next().map(|item| (item.clone(), item.clone())),
            Source::Names(entries) => entries
                .next()
                .map(|(name, item)| (Data::String(name.clone()).into(), item.clone())),
        }
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        match &self.0 {
            Source::Positions(_, items) | Source::Members(items) => items.size_hint(),
            Source::Names(entries) => entries.size_hint(),
        }
    }
}
