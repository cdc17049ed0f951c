//! Why an expression has no result.

use std::fmt;

use cel::ExecutionError;

use super::value::{Obstacle, Unavailable};

/// The function name in an `ExecutionError` about an unknown value. An error passes through `cel` only as a function
/// name and a message, so the name carries the [`ErrorKind`].
const UNKNOWN_VALUE: &str = "@unknown";
/// The function name in an `ExecutionError` about a masked value.
const MASKED_VALUE: &str = "@masked";
/// The function name in any other `ExecutionError` that this crate creates.
const OTHER: &str = "@error";

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct EvaluationError {
    pub(crate) kind: ErrorKind,
    /// Quotes no value, because readers of the status may lack access to the plan.
    pub(crate) message: String,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum ErrorKind {
    /// The expression needs a value that is known only after the apply.
    UnknownValue,
    /// The expression needs a sensitive value, which the plan's JSON masks.
    MaskedValue,
    Other,
}

impl EvaluationError {
    /// Describes an error of the expression `source`, without the values that `cel` quotes.
    pub(super) fn of_execution(error: ExecutionError, source: &str) -> Self {
        let kind = match &error {
            ExecutionError::FunctionError { function, .. } if function == UNKNOWN_VALUE => {
                ErrorKind::UnknownValue
            }
            ExecutionError::FunctionError { function, .. } if function == MASKED_VALUE => {
                ErrorKind::MaskedValue
            }
            _ => ErrorKind::Other,
        };
        Self {
            kind,
            message: describe(error, source),
        }
    }

    /// The inverse of [`Self::of_execution`], for the functions that `cel` calls.
    pub(super) fn into_execution(self) -> ExecutionError {
        let function = match self.kind {
            ErrorKind::UnknownValue => UNKNOWN_VALUE,
            ErrorKind::MaskedValue => MASKED_VALUE,
            ErrorKind::Other => OTHER,
        };
        ExecutionError::function_error(function, self.message)
    }
}

impl From<String> for EvaluationError {
    fn from(message: String) -> Self {
        Self {
            kind: ErrorKind::Other,
            message,
        }
    }
}

impl From<&Unavailable> for EvaluationError {
    fn from(value: &Unavailable) -> Self {
        let kind = match value.obstacle {
            Obstacle::Unknown => ErrorKind::UnknownValue,
            Obstacle::Masked => ErrorKind::MaskedValue,
            Obstacle::Absent => ErrorKind::Other,
        };
        Self {
            kind,
            message: value.message(),
        }
    }
}

impl fmt::Display for EvaluationError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.message)
    }
}

fn describe(error: ExecutionError, source: &str) -> String {
    use ExecutionError as Error;
    match error {
        // Only this crate's functions have such names, and their messages quote no values.
        Error::FunctionError { function, message } if function.starts_with('@') => message,
        Error::FunctionError { function, .. } => format!("the function {function} failed for its argument"),
        Error::NoSuchKey(key) if source.contains(&**key) => format!("there is no field {key:?}"),
        Error::NoSuchKey(_) => "a map lacks a computed key".to_owned(),
        Error::NoSuchOverload(_) | Error::UnexpectedType { .. } | Error::InvalidArgumentCount { .. } => {
            error.to_string()
        }
        Error::UnsupportedBinaryOperator(operator, ..) => {
            format!("the operator {operator} does not support the types of its operands")
        }
        Error::IndexOutOfBounds(_) => "a list index is out of range".to_owned(),
        Error::DivisionByZero(_) | Error::RemainderByZero(_) => "division by zero".to_owned(),
        Error::Overflow(..) => "an integer overflowed".to_owned(),
        _ => "an operation does not support the type or value of its operand".to_owned(),
    }
}
