//! The dependency graph of a configuration.

pub mod node;
pub(crate) mod order;
pub(crate) mod references;
pub(crate) mod targeting;
