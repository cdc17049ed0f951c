//! The tasks that run tests, and those that provide the tests' tools, control planes and nodes.

pub(crate) mod control_plane;
pub(crate) mod e2e;
pub(crate) mod fuzz;
pub(crate) mod node;
pub(crate) mod platform;
pub(crate) mod release_check;
mod scheduler;
mod suite;
pub(crate) mod test;
pub(crate) mod tool_paths;
