//! The language's `==` operator, which propagates unknown values and marks, and type conformance.
//!
//! Behavior reference: go-cty `Value.Equals`. Rust's `==` on values corresponds to `RawEquals`.

use std::{cmp::Ordering, collections::BTreeMap, sync::Arc};

use crate::{Data, Number, Refinement, Type, Value};

use super::{logic, logic::bool_result, refine::range};

/// `a == b`. All nulls are equal. Other values must have the same type, and are not converted.
///
/// The result is unknown if it depends on an unknown part. It has all marks of both operands, or only their top-level
/// marks if exactly one is null.
pub fn equal(a: &Value, b: &Value) -> Value {
    let marks = if a.is_null() == b.is_null() {
        a.marks_deep().union(b.marks_deep())
    } else {
        a.marks().union(b.marks())
    };
    bool_result(try_equal(a, b), marks)
}

/// The opposite of [`equal`].
pub fn not_equal(a: &Value, b: &Value) -> Value {
    let result = equal(a, b);
    // `not` cannot fail on a bool.
    logic::not(&result).unwrap_or(result)
}

/// Returns whether the values are equal, or `None` if that depends on an unknown part.
fn try_equal(a: &Value, b: &Value) -> Option<bool> {
    if (a.is_null() && b.is_not_null()) || (b.is_null() && a.is_not_null()) {
        return Some(false);
    }
    match (a.data(), b.data()) {
        (Data::Unknown(..), Data::Unknown(..)) => return None,
        (Data::Unknown(ty, refinement), _) => return equal_to_unknown(ty, refinement.as_deref(), b),
        (_, Data::Unknown(ty, refinement)) => return equal_to_unknown(ty, refinement.as_deref(), a),
        (Data::Null(_), Data::Null(_)) => return Some(true),
        (Data::Null(_), _) | (_, Data::Null(_)) => return Some(false),
        _ => {}
    }
    if a.is_wholly_known() && b.is_wholly_known() {
        if !same_type(a, b) {
            return Some(false);
        }
    } else {
        let (a_type, b_type) = (a.ty(), b.ty());
        if !(has_known_type(a) && has_known_type(b)) {
            let incompatible = !conforms(&a_type, &b_type) && !conforms(&b_type, &a_type);
            return if incompatible { Some(false) } else { None };
        }
        if a_type != b_type {
            return Some(false);
        }
    }
    equal_same_type(a, b, ZeroEquality::Same)
}

/// Equals `a.ty() == b.ty()`, but builds no type for tuples and objects.
fn same_type(a: &Value, b: &Value) -> bool {
    match (a.data(), b.data()) {
        (Data::Tuple(a), Data::Tuple(b)) => {
            a.len() == b.len() && a.iter().zip(b.iter()).all(|(a, b)| same_type(a, b))
        }
        (Data::Object(a), Data::Object(b)) => {
            a.len() == b.len()
                && a.iter()
                    .zip(b.iter())
                    .all(|(a, b)| a.0 == b.0 && same_type(a.1, b.1))
        }
        (Data::List(a, _), Data::List(b, _))
        | (Data::Set(a, _), Data::Set(b, _))
        | (Data::Map(a, _), Data::Map(b, _)) => a == b,
        _ => a.ty() == b.ty(),
    }
}

/// Compares an unknown of type `ty` with a known value.
fn equal_to_unknown(ty: &Type, refinement: Option<&Refinement>, known: &Value) -> Option<bool> {
    if known.is_null() {
        // The callers have already handled unknowns that cannot be null.
        return None;
    }
    let known_type = known.ty();
    if !conforms(&known_type, ty) || refinement.is_some_and(|refinement| excludes(refinement, known)) {
        return Some(false);
    }
    // The types differ at most in dynamic parts, so the values may still be equal.
    None
}

/// Whether the refinement excludes a known, non-null value of a conforming type.
fn excludes(refinement: &Refinement, known: &Value) -> bool {
    match known.data() {
        Data::String(text) => refinement
            .prefix
            .as_ref()
            .is_some_and(|prefix| !text.starts_with(&**prefix)),
        Data::Number(number) => {
            let below = refinement.min.as_ref().is_some_and(|min| {
                !if min.inclusive {
                    number_le(&min.value, number)
                } else {
                    number_lt(&min.value, number)
                }
            });
            let above = refinement.max.as_ref().is_some_and(|max| {
                !if max.inclusive {
                    number_le(number, &max.value)
                } else {
                    number_lt(number, &max.value)
                }
            });
            below || above
        }
        Data::List(..) | Data::Set(..) | Data::Map(..) => {
            // Set members that are not wholly known may turn out to be duplicates.
            let max_length = known
                .as_items()
                .map(<[Value]>::len)
                .or(known.as_entries().map(BTreeMap::len))
                .unwrap_or(0) as u64;
            let min_length = range(known).length_min.unwrap_or(1);
            refinement.length_max.is_some_and(|max| min_length > max)
                || refinement.length_min.is_some_and(|min| max_length < min)
        }
        _ => false,
    }
}

/// `a < b`, by exact value.
pub(super) fn number_lt(a: &Number, b: &Number) -> bool {
    a.compare(b) == Ordering::Less
}

/// `a < b`, or equal according to [`Number`]'s `==`.
pub(super) fn number_le(a: &Number, b: &Number) -> bool {
    number_lt(a, b) || a == b
}

/// How zero compares with negative zero. They are equal for `==`, but are distinct set members.
#[derive(Clone, Copy, PartialEq)]
enum ZeroEquality {
    Same,
    Distinct,
}

/// Compares two values of the same wholly known type.
fn equal_same_type(a: &Value, b: &Value, zeros: ZeroEquality) -> Option<bool> {
    match (a.data(), b.data()) {
        (Data::Null(_), Data::Null(_)) => Some(true),
        (Data::Null(_), Data::Unknown(..)) => b.is_not_null().then_some(false),
        (Data::Unknown(..), Data::Null(_)) => a.is_not_null().then_some(false),
        (Data::Unknown(..), Data::Unknown(..)) => None,
        (Data::Unknown(ty, refinement), _) => equal_to_unknown(ty, refinement.as_deref(), b),
        (_, Data::Unknown(ty, refinement)) => equal_to_unknown(ty, refinement.as_deref(), a),
        (Data::Bool(a), Data::Bool(b)) => Some(a == b),
        (Data::String(a), Data::String(b)) => Some(a == b),
        (Data::Number(a), Data::Number(b)) => {
            Some(a == b && (zeros == ZeroEquality::Same || a.is_negative_zero() == b.is_negative_zero()))
        }
        (Data::List(_, a), Data::List(_, b)) => equal_items(a, b, zeros),
        (Data::Tuple(a), Data::Tuple(b)) => equal_items(a, b, zeros),
        (Data::Set(_, a), Data::Set(_, b)) => equal_sets(a, b),
        (Data::Map(_, a), Data::Map(_, b)) => equal_entries(a, b, zeros),
        (Data::Object(a), Data::Object(b)) => equal_entries(a, b, zeros),
        _ => Some(false),
    }
}

/// As in go-cty, the first pair that is unequal or undecided determines the result.
fn equal_items(a: &[Value], b: &[Value], zeros: ZeroEquality) -> Option<bool> {
    if a.len() != b.len() {
        return Some(false);
    }
    for (a, b) in a.iter().zip(b) {
        match equal_same_type(a, b, zeros) {
            Some(true) => {}
            other => return other,
        }
    }
    Some(true)
}

/// An unequal pair takes precedence over an undecided one. go-cty returns either result, because its iteration order is
/// random.
fn equal_entries(
    a: &BTreeMap<Arc<str>, Value>,
    b: &BTreeMap<Arc<str>, Value>,
    zeros: ZeroEquality,
) -> Option<bool> {
    if a.len() != b.len() || a.keys().ne(b.keys()) {
        return Some(false);
    }
    let mut all = Some(true);
    for (a, b) in a.values().zip(b.values()) {
        match equal_same_type(a, b, zeros) {
            Some(true) => {}
            Some(false) => return Some(false),
            None => all = None,
        }
    }
    all
}

/// Sets are sorted, so they can be compared pairwise. An unknown member makes the result unknown. A member that
/// contains an unknown equals no other member.
fn equal_sets(a: &[Value], b: &[Value]) -> Option<bool> {
    if a.iter().chain(b).any(|member| !member.is_known()) {
        return None;
    }
    Some(a.len() == b.len() && a.iter().zip(b).all(|(a, b)| same_member(a, b)))
}

/// Whether two values count as the same set member.
fn same_member(a: &Value, b: &Value) -> bool {
    equal_same_type(a, b, ZeroEquality::Distinct) == Some(true)
}

/// Whether the types of the value and all its nested values are known.
fn has_known_type(value: &Value) -> bool {
    if value.is_wholly_known() {
        return true;
    }
    match value.data() {
        Data::Unknown(ty, _) => !ty.has_dynamic(),
        Data::List(_, items) | Data::Set(_, items) | Data::Tuple(items) => items.iter().all(has_known_type),
        Data::Map(_, entries) | Data::Object(entries) => entries.values().all(has_known_type),
        Data::Null(_) | Data::Bool(_) | Data::Number(_) | Data::String(_) => true,
    }
}

/// Whether a type satisfies a constraint without conversion. Dynamic parts of the constraint match any type.
pub fn conforms(actual: &Type, expected: &Type) -> bool {
    match (actual, expected) {
        (_, Type::Dynamic) => true,
        (Type::List(actual), Type::List(expected))
        | (Type::Set(actual), Type::Set(expected))
        | (Type::Map(actual), Type::Map(expected)) => conforms(actual, expected),
        (Type::Tuple(actual), Type::Tuple(expected)) => {
            actual.len() == expected.len()
                && actual
                    .iter()
                    .zip(expected.iter())
                    .all(|(actual, expected)| conforms(actual, expected))
        }
        (Type::Object(actual), Type::Object(expected)) => {
            actual.attrs().len() == expected.attrs().len()
                && actual
                    .attrs()
                    .iter()
                    .zip(expected.attrs())
                    .all(|(actual, expected)| {
                        actual.name == expected.name && conforms(&actual.ty, &expected.ty)
                    })
        }
        _ => actual == expected,
    }
}

/// Equals `conforms(&value.ty(), expected)`, but builds no type.
pub(crate) fn value_conforms(value: &Value, expected: &Type) -> bool {
    match (value.data(), expected) {
        (_, Type::Dynamic)
        | (Data::Bool(_), Type::Bool)
        | (Data::Number(_), Type::Number)
        | (Data::String(_), Type::String) => true,
        (Data::Null(actual) | Data::Unknown(actual, _), _) => conforms(actual, expected),
        (Data::List(actual, _), Type::List(expected))
        | (Data::Set(actual, _), Type::Set(expected))
        | (Data::Map(actual, _), Type::Map(expected)) => conforms(actual, expected),
        (Data::Tuple(items), Type::Tuple(expected)) => {
            items.len() == expected.len()
                && items
                    .iter()
                    .zip(expected.iter())
                    .all(|(item, expected)| value_conforms(item, expected))
        }
        (Data::Object(attrs), Type::Object(expected)) => {
            attrs.len() == expected.attrs().len()
                && attrs
                    .iter()
                    .zip(expected.attrs())
                    .all(|((name, item), expected)| {
                        *name == expected.name && value_conforms(item, &expected.ty)
                    })
        }
        _ => false,
    }
}

/// Whether a set's sorted members definitely include `member`.
pub(super) fn is_member(set: &[Value], member: &Value) -> bool {
    if let Some(needle) = member.as_str() {
        // Known strings come first, in byte order.
        let position = set.binary_search_by(|candidate| match candidate.as_str() {
            Some(text) => text.cmp(needle),
            None => Ordering::Greater,
        });
        return position.is_ok();
    }
    set.iter().any(|candidate| same_member(candidate, member))
}
