//! `<`, `<=`, `>`, `>=` on numbers.

use crate::{Data, Type, Value, ops::OpError};

use super::{
    equal,
    logic::{bool_result, or},
    refine::{Interval, interval},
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

/// `a < b`
pub fn less(a: &Value, b: &Value) -> Result<Value, OpError> {
    check_number(a)?;
    check_number(b)?;

    let result = match (a.as_number(), b.as_number()) {
        (Some(a), Some(b)) => Some(a.compare(b).is_lt()),
        _ => is_below(&interval(a), &interval(b)),
    };
    Ok(bool_result(result, a.marks().union(b.marks())))
}

/// Whether one number is less than another, given the intervals of their possible values. Returns `None` if the
/// intervals overlap, because the result is then unknown.
fn is_below(a: &Interval, b: &Interval) -> Option<bool> {
    if a.high.compare(&b.low).is_lt() {
        Some(true)
    } else if b.high.compare(&a.low).is_lt() {
        Some(false)
    } else {
        None
    }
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
    less_or_equal(b, a)
}
