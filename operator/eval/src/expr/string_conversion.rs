//! Values in positions that require a string: object keys, block labels and template parts.

use std::sync::Arc;

use ashlar_value::{Type, Value, convert};

/// The result of converting a value to a string.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum StringConversion {
    Known(Arc<str>),
    Unknown,
    Null,
    /// The value is not convertible, for this reason.
    Invalid(String),
}

impl StringConversion {
    pub(crate) fn of(value: &Value) -> Self {
        if let Some(text) = value.as_str() {
            return Self::Known(text.clone());
        }
        match convert(value, &Type::String) {
            Ok(text) if text.is_null() => Self::Null,
            Ok(text) => text.as_str().cloned().map_or(Self::Unknown, Self::Known),
            Err(error) => Self::Invalid(error.message),
        }
    }

    /// Like [`StringConversion::of`], but a null of an unconvertible type is `Null` instead of `Invalid`.
    pub(crate) fn of_nullable(value: &Value) -> Self {
        if value.is_null() {
            Self::Null
        } else {
            Self::of(value)
        }
    }
}
