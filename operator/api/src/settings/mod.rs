//! The parts of a Workspace's spec that describe its source, inputs, credentials, execution and state.
//!
//! A module also has the status types that report on its settings.

pub(crate) mod backend;
pub(crate) mod credentials;
pub(crate) mod dependency;
pub(crate) mod drift;
pub(crate) mod execution;
pub(crate) mod provider_config;
pub(crate) mod source;
pub(crate) mod state;
pub(crate) mod variable;
