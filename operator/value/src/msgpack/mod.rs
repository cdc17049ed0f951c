//! The MessagePack encoding of values in the provider protocol.
//!
//! An unknown value is extension 0 with a one-byte payload, or extension 12 with a map of refinements. Where the
//! declared type is dynamic, the encoding is an array of the actual type (as JSON) and the value. Output matches
//! go-cty's byte for byte. Input is untrusted, so memory use and nesting depth are limited.
//!
//! Behavior reference: go-cty `cty/msgpack`.

mod decode;
mod encode;
mod refinement;

pub use decode::decode;
#[cfg(test)]
pub(crate) use decode::decode_with_budget;
pub use encode::encode;

/// The extension type of an unknown value with refinements.
const REFINEMENT_EXT: i8 = 12;

/// Keys of the refinement map.
mod key {
    pub(super) const NULLNESS: i64 = 1;
    pub(super) const PREFIX: i64 = 2;
    pub(super) const MIN: i64 = 3;
    pub(super) const MAX: i64 = 4;
    pub(super) const LENGTH_MIN: i64 = 5;
    pub(super) const LENGTH_MAX: i64 = 6;
}

#[cfg(test)]
mod tests;
