//! The types and values of the Terraform language, with the semantics of go-cty.
//!
//! A [`Value`] has a [`Type`] and is known, null or unknown. An unknown value can carry a [`Refinement`], such as a
//! string prefix. Any part of a value can carry [`Marks`], such as sensitive or ephemeral.
//!
//! A module imports only modules below it in this list.
//!
//! - [`msgpack`] encodes values for providers, and [`json`] encodes them for the state.
//! - `decode` has the decoding rules of both formats, and `decode_budget` limits their memory use.
//! - [`schema`] describes providers and resources, which `lazy_map` loads on demand.
//! - [`mod@convert`] converts values and finds common types.
//! - [`describe`] formats values for error messages.
//! - `walk` and `path` visit and address the parts of a value.
//! - [`ops`] implements operators, indexing and equality.
//! - `value` defines the representation, using `refinement`, `number`, `ty` and `marks`.
//! - `dialect` and `duration` are independent.
//!
//! # Invariants
//!
//! - Values are immutable and share their contents, so cloning is cheap.
//! - `Debug` and [`describe`] never show sensitive or ephemeral content.
//! - A large collection computes its type only once, and also the lookup table for the functions `contains` and
//!   `index`.
//! - Decoders limit depth and memory, do not panic on malformed input, and are fuzzed.
//! - The crate performs no I/O.

mod compat;
pub mod convert;
mod decode;
mod decode_budget;
pub mod describe;
mod dialect;
mod duration;
pub mod json;
mod lazy_map;
mod marks;
pub mod msgpack;
mod number;
pub mod ops;
mod path;
mod refinement;
pub mod schema;
mod ty;
mod value;
mod walk;

pub use convert::{convert, unify, unify_safe};
pub use dialect::{Dialect, UnknownDialect};
pub use duration::parse_duration;
pub use marks::{Mark, Marks};
pub use number::{Digits, Number};
pub use path::{Path, PathStep};
pub use refinement::{Bound, Refinement};
pub use ty::{ObjectAttr, ObjectType, Type};
pub use value::{Data, Entries, Items, Value};
