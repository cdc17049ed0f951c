//! Matches the arguments and nested blocks of a body against a schema or a fixed shape. Nothing is evaluated.

pub(crate) mod content;
pub(crate) mod dynamic;
pub(crate) mod schemas;
pub(crate) mod shape;
