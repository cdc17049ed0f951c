//! Operators on values. They propagate unknown values, refinements and marks as go-cty does.
//!
//! Operands are never converted (see [`crate::convert()`]). An operand of the wrong type causes an [`OpError`], not a
//! panic.
//!
//! | Module | Contents |
//! |---|---|
//! | `access` | Indexing, attributes, length and iteration |
//! | `arithmetic`, `compare`, `logic` | Arithmetic, ordering and boolean operators |
//! | `equal` | `==`, and whether a type conforms to a constraint |
//! | `build` | Collections whose element type is inferred |
//! | `refine` | Refinements of unknown values, and the range of any value |
//! | `prefix` | The part of a string that appended text cannot change |

mod access;
mod arithmetic;
mod build;
mod compare;
mod equal;
mod logic;
mod prefix;
mod refine;

use std::fmt;

pub use access::{Elements, elements, get_attr, has_element, has_index, index, length};
pub use arithmetic::{absolute, add, divide, modulo, multiply, negate, subtract};
pub(crate) use build::has_exact_type;
pub use build::{list_of, map_of, set_of};
pub use compare::{greater, greater_or_equal, less, less_or_equal};
pub(crate) use equal::value_conforms;
pub use equal::{conforms, equal, not_equal};
pub use logic::{and, not, or};
pub use prefix::safe_prefix;
pub(crate) use prefix::shorten_prefix;
pub(crate) use refine::{check_bounds, constrained, intersect};
pub use refine::{range, refine, refine_not_null, unknown_refined};

/// A failed operation. The message never contains a value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OpError(String);

impl OpError {
    /// Creates an error. The message is a lowercase clause without a final period.
    pub fn new(message: impl Into<String>) -> Self {
        Self(message.into())
    }

    /// The message.
    pub fn message(&self) -> &str {
        &self.0
    }
}

impl fmt::Display for OpError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for OpError {}

#[cfg(test)]
mod tests;
