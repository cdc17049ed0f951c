//! Matches the arguments and nested blocks of a body against a schema or a fixed shape. Nothing is evaluated.
//!
//! - `shape`: the fixed structure of a built-in block, such as `output`
//! - `content`: a body whose structure a provider's schema defines
//! - `dynamic`: the structure of a `dynamic` block
//! - `schemas`: finds or builds the schema of a nested block

pub(crate) mod content;
pub(crate) mod dynamic;
pub(crate) mod schemas;
pub(crate) mod shape;
