//! Constraints on the final value of an unknown.

use std::sync::Arc;

use crate::Number;

/// A lower or upper bound on a number.
#[derive(Clone, Debug, PartialEq)]
pub struct Bound {
    /// The limit.
    pub value: Number,
    /// Whether the number may equal the limit.
    pub inclusive: bool,
}

impl Bound {
    pub(crate) fn inclusive(value: Number) -> Self {
        Self {
            value,
            inclusive: true,
        }
    }
}

/// Constraints on an unknown value. Fields that do not apply to its type are `None`. A dynamic unknown has no
/// refinement.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Refinement {
    /// Whether the value is guaranteed not to be null.
    pub not_null: bool,
    /// The known prefix of a string, in NFC. At most 256 bytes are sent to providers.
    pub prefix: Option<Arc<str>>,
    /// The lower bound of a number.
    pub min: Option<Bound>,
    /// The upper bound of a number.
    pub max: Option<Bound>,
    /// The minimum length of a collection.
    pub length_min: Option<u64>,
    /// The maximum length of a collection.
    pub length_max: Option<u64>,
}

impl Refinement {
    /// A refinement that only excludes null.
    pub fn not_null() -> Self {
        Self {
            not_null: true,
            ..Self::default()
        }
    }

    /// Whether there are no constraints.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}
