//! Reads the objects that a Workspace refers to.

pub mod flux;
pub mod objects;
pub mod output_states;
pub mod service_accounts;
