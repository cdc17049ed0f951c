//! `!`, `&&` and `||` on values of type bool.

use crate::{Data, Marks, Refinement, Type, Value, ops::OpError};

use super::refine::unknown_refined;

/// Returns a bool operand, or `None` if it is unknown.
fn operand(value: &Value) -> Result<Option<bool>, OpError> {
    match value.data() {
        Data::Bool(boolean) => Ok(Some(*boolean)),
        Data::Unknown(Type::Bool | Type::Dynamic, _) => Ok(None),
        Data::Null(_) => Err(OpError::new("a bool is required, but the value is null")),
        _ => Err(OpError::new(format!(
            "a bool is required, but the value is {}",
            value.ty().friendly_name()
        ))),
    }
}

/// Builds a marked bool. `None` becomes an unknown bool that cannot be null.
pub(super) fn bool_result(boolean: Option<bool>, marks: Marks) -> Value {
    boolean.map_or_else(unknown_bool, Value::bool).with_marks(marks)
}

fn unknown_bool() -> Value {
    unknown_refined(Type::Bool, Refinement::not_null())
}

/// `!value`
pub fn not(value: &Value) -> Result<Value, OpError> {
    Ok(bool_result(
        operand(value)?.map(|boolean| !boolean),
        value.marks(),
    ))
}

/// `a && b`. If either operand is false, so is the result, even if the other is unknown.
pub fn and(a: &Value, b: &Value) -> Result<Value, OpError> {
    let boolean = match (operand(a)?, operand(b)?) {
        (Some(false), _) | (_, Some(false)) => Some(false),
        (Some(true), Some(true)) => Some(true),
        _ => None,
    };
    Ok(bool_result(boolean, a.marks().union(b.marks())))
}

/// `a || b`. If either operand is true, so is the result, even if the other is unknown.
pub fn or(a: &Value, b: &Value) -> Result<Value, OpError> {
    let boolean = match (operand(a)?, operand(b)?) {
        (Some(true), _) | (_, Some(true)) => Some(true),
        (Some(false), Some(false)) => Some(false),
        _ => None,
    };
    Ok(bool_result(boolean, a.marks().union(b.marks())))
}
