//! The types and values of the Terraform language, with the semantics of go-cty.
//!
//! A [`Value`] has a [`Type`] and is known, null or unknown. An unknown value can carry a [`Refinement`], such as a
//! string prefix. Any part of a value can carry [`Marks`], such as sensitive or ephemeral.
//!
//! - [`ops`] implements operators, indexing and equality.
//! - [`mod@convert`] converts values and finds common types.
//! - [`schema`] describes provider and resource schemas.
//! - [`json`] encodes values for the state, and [`msgpack`] encodes them for providers.
//! - [`describe`] formats values for error messages.
//!
//! # Invariants
//!
//! - Values are immutable and share their contents, so cloning is cheap.
//! - `Debug` and [`describe`] never show sensitive or ephemeral content.
//! - Decoders limit depth and memory, and do not panic on malformed input.
//! - The crate performs no I/O.

pub mod convert;
pub mod describe;
mod dialect;
mod identity;
pub mod json;
mod large;
mod marks;
pub mod msgpack;
mod number;
mod offered;
pub mod ops;
mod path;
mod refinement;
mod room;
pub mod schema;
mod size;
mod ty;
mod value;
mod walk;

pub use convert::{convert, unify, unify_safe};
pub use dialect::{Dialect, UnknownDialect};
pub use marks::{Mark, Marks};
pub use number::{Digits, Number};
pub use path::{Path, PathStep};
pub use refinement::{Bound, Refinement};
pub use ty::{ObjectAttr, ObjectType, Type};
pub use value::{Data, Entries, Items, Value};
