//! Helpers that several families of functions share.

pub(crate) mod explain;
pub(crate) mod scan;
pub(crate) mod shape;
