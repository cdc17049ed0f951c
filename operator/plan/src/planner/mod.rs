//! Creates a plan.

pub(crate) mod concurrent;
pub(crate) mod deferred;
pub(crate) mod destroy;
pub(crate) mod evaluate_state;
pub(crate) mod generate;
pub(crate) mod moves;
pub(crate) mod pending;
pub(crate) mod pipeline;
pub(crate) mod removed;
pub(crate) mod replace_triggers;
pub(crate) mod static_traversal;
pub(crate) mod steps;
pub(crate) mod walk;
pub(crate) mod walk_runner;
