//! The JSON encoding of values and types.
//!
//! Decoding does not round numbers to `f64`, normalizes strings to NFC, and uses the last of any duplicate keys. Input
//! is untrusted, so memory use and nesting depth are limited. Unlike in go-cty, data after the value is an error.
//!
//! Behavior reference: go-cty `cty/json`.

mod decode;
mod encode;
mod reader;
mod string;
mod types;

use std::fmt;

use crate::{Path, PathStep};

#[cfg(test)]
pub(crate) use decode::decode_with_budget;
pub use decode::{decode, decode_implied, decode_implied_located};
pub(crate) use encode::convert_if_needed;
pub use encode::encode;
pub use types::{type_from_json, type_from_text, type_to_json, type_to_text, write_type};

/// The maximum nesting depth of encoded values and types.
pub(crate) const DEPTH_LIMIT: usize = 512;

/// An error in encoding or decoding a value.
#[derive(Clone, Debug, PartialEq)]
pub struct WireError {
    /// The path to the part that failed.
    pub path: Path,
    /// The reason. It never contains a value.
    pub message: String,
}

impl WireError {
    pub(crate) fn at(path: &[PathStep], message: impl Into<String>) -> Self {
        Self {
            path: path.iter().cloned().collect(),
            message: message.into(),
        }
    }
}

impl fmt::Display for WireError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl std::error::Error for WireError {}

#[cfg(test)]
mod tests;
