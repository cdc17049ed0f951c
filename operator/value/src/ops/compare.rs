//! `<`, `<=`, `>`, `>=` on numbers.

use std::cmp::Ordering;

use crate::{Data, Type, Value, ops::OpError};

use super::{
    equal::equal,
    logic::{bool_result, or},
    refine::{lower_bound, range, upper_bound},
};

/// Fails unless the value is a number, or an unknown that may become one.
pub(super) fn check_number(value: &Value) -> Result<(), OpError> {
    match value.data() {
        Data::Number(_) | Data::Unknown(Type::Number | Type::Dynamic, _) => Ok(()),
        Data::Null(_) => Err(OpError::new("a number is required, but the value is null")),
        _ => Err(OpError::new(format!(
            "a number is required, but the value is {}",
            value.ty().friendly_name()
        ))),
    }
}

/// Returns whether `a < b`, or `None` if that depends on an unknown value. As in go-cty, ranges that share an endpoint
/// are undecided even if the endpoint is exclusive.
fn try_less(a: &Value, b: &Value) -> Option<bool> {
    if let (Data::Number(a), Data::Number(b)) = (a.data(), b.data()) {
        return Some(a.compare(b) == Ordering::Less);
    }
    if !is_number(a) || !is_number(b) {
        return None;
    }
    let (a, b) = (range(a), range(b));
    if upper_bound(&a).compare(&lower_bound(&b)) == Ordering::Less {
        return Some(true);
    }
    (lower_bound(&a).compare(&upper_bound(&b)) == Ordering::Greater).then_some(false)
}

fn is_number(value: &Value) -> bool {
    matches!(value.data(), Data::Number(_) | Data::Unknown(Type::Number, _))
}

/// `a < b`
pub fn less(a: &Value, b: &Value) -> Result<Value, OpError> {
    check_number(a)?;
    check_number(b)?;
    Ok(bool_result(try_less(a, b), a.marks().union(b.marks())))
}

/// `a > b`
pub fn greater(a: &Value, b: &Value) -> Result<Value, OpError> {
    less(b, a)
}

/// `a <= b`, using [`equal`] for equality.
pub fn less_or_equal(a: &Value, b: &Value) -> Result<Value, OpError> {
    or(&less(a, b)?, &equal(a, b))
}

/// `a >= b`, using [`equal`] for equality.
pub fn greater_or_equal(a: &Value, b: &Value) -> Result<Value, OpError> {
    or(&greater(a, b)?, &equal(a, b))
}
