//! The language's `==` operator, which propagates unknown values and marks, and type conformance.
//!
//! Behavior reference: go-cty `Value.Equals`. Rust's `==` on values corresponds to `RawEquals`.

use std::iter::zip;

use crate::{Data, Marks, Type, Value};

use super::{has_exact_type, logic::bool_result, refine::admits};

/// `a == b`. All nulls are equal. Other values must have the same type, and are not converted.
///
/// The result is unknown if it depends on an unknown part. It has the marks of both operands, including nested marks.
/// If exactly one operand is null, the result has only their top-level marks.
pub fn equal(a: &Value, b: &Value) -> Value {
    bool_result(decide(a, b), result_marks(a, b))
}

/// The opposite of [`equal`].
pub fn not_equal(a: &Value, b: &Value) -> Value {
    bool_result(decide(a, b).map(|equal| !equal), result_marks(a, b))
}

fn result_marks(a: &Value, b: &Value) -> Marks {
    if a.is_null() == b.is_null() {
        a.marks_deep().union(b.marks_deep())
    } else {
        a.marks().union(b.marks())
    }
}

/// Whether the values are equal, or `None` if that depends on an unknown part. Types are compared only at the root, which
/// keeps the time linear.
fn decide(a: &Value, b: &Value) -> Option<bool> {
    // Depth 0 is a primitive, a null or an unknown, which needs no separate comparison of types.
    if a.depth() == 0 || b.depth() == 0 {
        compare_contents::<false>(a, b)
    } else if has_undecided_type(a) || has_undecided_type(b) {
        // A type is not final yet, so the values are certainly unequal only if neither fits the type of the other.
        undecided_if(value_conforms(a, &b.ty()) || value_conforms(b, &a.ty()))
    } else {
        match compare_contents::<false>(a, b) {
            Some(true) | None if !same_type(a, b) => Some(false),
            result => result,
        }
    }
}

/// `None` (undecided) if the values may be equal, and otherwise `Some(false)`.
fn undecided_if(may_be_equal: bool) -> Option<bool> {
    (!may_be_equal).then_some(false)
}

/// Whether the value contains an unknown whose type has a dynamic part.
fn has_undecided_type(value: &Value) -> bool {
    match value.data() {
        _ if value.is_wholly_known() => false,
        Data::Unknown(ty, _) => ty.has_dynamic(),
        Data::Map(_, entries) | Data::Object(entries) => entries.values().any(has_undecided_type),
        _ => value
            .as_items()
            .unwrap_or_default()
            .iter()
            .any(has_undecided_type),
    }
}

/// Equals `a.ty() == b.ty()`, but builds no type.
fn same_type(a: &Value, b: &Value) -> bool {
    match (a.data(), b.data()) {
        (Data::Null(ty) | Data::Unknown(ty, _), _) => has_exact_type(b, ty),
        (_, Data::Null(ty) | Data::Unknown(ty, _)) => has_exact_type(a, ty),
        (Data::List(a, _), Data::List(b, _))
        | (Data::Set(a, _), Data::Set(b, _))
        | (Data::Map(a, _), Data::Map(b, _)) => a == b,
        (Data::Tuple(a), Data::Tuple(b)) => {
            a.len() == b.len() && zip(a.iter(), b.iter()).all(|(a, b)| same_type(a, b))
        }
        (Data::Object(a), Data::Object(b)) => {
            a.len() == b.len() && zip(a.iter(), b.iter()).all(|(a, b)| a.0 == b.0 && same_type(a.1, b.1))
        }
        (a, b) => std::mem::discriminant(a) == std::mem::discriminant(b),
    }
}

/// Whether two values of one type are certainly the same set member.
pub(super) fn same_member(a: &Value, b: &Value) -> bool {
    compare_contents::<true>(a, b) == Some(true)
}

/// Compares values like [`decide`], but ignores the types of their nulls and collections. With `IN_SET`, the values are
/// compared as set members, for which 0 and -0 are distinct.
fn compare_contents<const IN_SET: bool>(a: &Value, b: &Value) -> Option<bool> {
    match (a.data(), b.data()) {
        (Data::String(a), Data::String(b)) => Some(a == b),
        (Data::Bool(a), Data::Bool(b)) => Some(a == b),
        (Data::Number(a), Data::Number(b)) => {
            Some(a == b && (!IN_SET || a.is_negative_zero() == b.is_negative_zero()))
        }
        (Data::Null(_), Data::Null(_)) => Some(true),
        (Data::List(_, a), Data::List(_, b)) | (Data::Tuple(a), Data::Tuple(b)) if a.len() == b.len() => {
            zip(a.iter(), b.iter())
                .map(|(a, b)| compare_contents::<IN_SET>(a, b))
                .find(|result| *result != Some(true))
                .unwrap_or(Some(true))
        }
        (Data::Map(_, left), Data::Map(_, right)) | (Data::Object(left), Data::Object(right)) => {
            let may_be_equal = left.len() == right.len()
                && zip(left.iter(), right.iter())
                    .all(|(a, b)| a.0 == b.0 && compare_contents::<IN_SET>(a.1, b.1) != Some(false));
            // One unequal pair decides the result. Otherwise, the values are certainly equal only if they contain no unknown.
            let is_decided = !may_be_equal || (a.is_wholly_known() && b.is_wholly_known());
            is_decided.then_some(may_be_equal)
        }
        (Data::Set(_, a), Data::Set(_, b)) => a
            .iter()
            .chain(b.iter())
            .all(Value::is_known)
            .then(|| a.len() == b.len() && zip(a.iter(), b.iter()).all(|(a, b)| same_member(a, b))),
        (Data::Unknown(ty, refinement), other) => undecided_if(match other {
            Data::Unknown(..) => true,
            Data::Null(_) => !a.is_not_null(),
            _ => value_conforms(b, ty) && refinement.as_ref().is_none_or(|refinement| admits(refinement, b)),
        }),
        (_, Data::Unknown(..)) => compare_contents::<IN_SET>(b, a),
        _ => Some(false),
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
            actual.len() == expected.len() && zip(actual.iter(), expected.iter()).all(|(a, b)| conforms(a, b))
        }
        (Type::Object(actual), Type::Object(expected)) => {
            actual.attrs().len() == expected.attrs().len()
                && zip(actual.attrs(), expected.attrs())
                    .all(|(a, b)| a.name == b.name && conforms(&a.ty, &b.ty))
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
                && zip(items.iter(), expected.iter()).all(|(item, ty)| value_conforms(item, ty))
        }
        (Data::Object(attrs), Type::Object(expected)) => {
            attrs.len() == expected.attrs().len()
                && zip(attrs.iter(), expected.attrs())
                    .all(|((name, item), attr)| *name == attr.name && value_conforms(item, &attr.ty))
        }
        _ => false,
    }
}
