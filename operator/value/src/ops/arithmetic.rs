//! Arithmetic on numbers.
//!
//! See [`Number`] for the precision of results.

use crate::{Bound, Data, Number, Refinement, Type, Value, ops::OpError};

use super::{
    compare::check_number,
    refine::{interval, unknown_refined},
};

/// `-a`
pub fn negate(a: &Value) -> Result<Value, OpError> {
    check_number(a)?;
    let result = match a.data() {
        Data::Number(number) => Value::number(number.negate()),
        _ => unknown_number(Refinement::not_null()),
    };
    Ok(result.with_marks(a.marks()))
}

/// Returns the absolute value.
pub fn absolute(a: &Value) -> Result<Value, OpError> {
    check_number(a)?;
    let result = match a.data() {
        Data::Number(number) => Value::number(number.abs()),
        _ => unknown_number(Refinement {
            min: Some(Bound::inclusive(Number::from(0))),
            ..Refinement::not_null()
        }),
    };
    Ok(result.with_marks(a.marks()))
}

/// `a + b`
pub fn add(a: &Value, b: &Value) -> Result<Value, OpError> {
    binary(a, b, Number::add, ResultRange::Bounded)
}

/// `a - b`
pub fn subtract(a: &Value, b: &Value) -> Result<Value, OpError> {
    binary(a, b, Number::subtract, ResultRange::Bounded)
}

/// `a * b`
pub fn multiply(a: &Value, b: &Value) -> Result<Value, OpError> {
    binary(a, b, Number::multiply, ResultRange::Bounded)
}

/// `a / b`. Division by zero is infinite, except that `0 / 0` is an error.
pub fn divide(a: &Value, b: &Value) -> Result<Value, OpError> {
    binary(a, b, Number::divide, ResultRange::Unbounded)
}

/// `a % b`, with the sign of `a`; `a % 0` is `a`.
pub fn modulo(a: &Value, b: &Value) -> Result<Value, OpError> {
    binary(a, b, Number::modulo, ResultRange::Unbounded)
}

/// Which facts are known about the result if an operand is unknown. Such facts are the result's *refinement*.
#[derive(Clone, Copy, PartialEq)]
enum ResultRange {
    /// The operation is monotonic in each operand, so the operands' bounds determine the result's bounds.
    Bounded,
    /// The result is only known not to be null.
    Unbounded,
}

type Operation = fn(&Number, &Number) -> Option<Number>;

fn binary(a: &Value, b: &Value, operation: Operation, result_range: ResultRange) -> Result<Value, OpError> {
    check_number(a)?;
    check_number(b)?;

    let result = match (a.data(), b.data()) {
        (Data::Number(a), Data::Number(b)) => operation(a, b)
            .map(Value::number)
            .ok_or_else(|| OpError::new("the result is undefined for these zero or infinite operands"))?,
        _ if result_range == ResultRange::Bounded && is_typed(a) && is_typed(b) => {
            unknown_number(result_bounds(a, b, operation).unwrap_or_else(Refinement::not_null))
        }
        _ => unknown_number(Refinement::not_null()),
    };
    Ok(result.with_marks(a.marks().union(b.marks())))
}

fn is_typed(value: &Value) -> bool {
    !matches!(value.data(), Data::Unknown(Type::Dynamic, _))
}

fn unknown_number(refinement: Refinement) -> Value {
    unknown_refined(Type::Number, refinement)
}

/// Computes the bounds of a result, by applying the operation to the four combinations of the operands' lower and upper
/// bounds. Returns `None` if the operation is undefined for one of the combinations.
fn result_bounds(a: &Value, b: &Value, operation: Operation) -> Option<Refinement> {
    let a = interval(a);
    let b = interval(b);
    let corners = [
        operation(&a.low, &b.low)?,
        operation(&a.low, &b.high)?,
        operation(&a.high, &b.low)?,
        operation(&a.high, &b.high)?,
    ];

    // `min_by` selects the earliest of equal results, which determines the precision and the sign of zero.
    let extreme = |order: fn(&&Number, &&Number) -> _| {
        let limit = corners.iter().min_by(order)?;
        (!limit.is_infinite()).then(|| Bound::inclusive(limit.clone()))
    };
    Some(Refinement {
        min: extreme(|a, b| a.compare(b)),
        max: extreme(|a, b| b.compare(a)),
        ..Refinement::not_null()
    })
}
