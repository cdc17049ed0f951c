//! The JSON encoding of values and types.
//!
//! Decoding does not round numbers to `f64`, normalizes strings to NFC, and uses the last of any duplicate keys. Input
//! is untrusted, so memory use and nesting depth are limited. Unlike in go-cty, data after the value is an error.
//!
//! `encode` and `decode` handle values, and `types` handles types. They share the tokenizer in `reader`, and the scanning and
//! quoting of strings in `string`.
//!
//! Behavior reference: go-cty `cty/json`.

mod decode;
mod encode;
mod reader;
mod string;
mod types;

pub(crate) use crate::decode::DEPTH_LIMIT;
pub use crate::decode::WireError;
#[cfg(test)]
pub(crate) use decode::decode_with_budget;
pub(crate) use decode::wrapper_type;
pub use decode::{decode, decode_implied, decode_implied_located};
pub use encode::encode;
pub(crate) use encode::{convert_if_needed, member_step, member_type};
pub use types::{type_from_json, type_from_text, type_to_json, type_to_text, write_type};

#[cfg(test)]
mod tests;
