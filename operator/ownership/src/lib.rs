//! Relates Workspaces to their states, for the operator and the plugin.
//!
//! | Module | Purpose |
//! |---|---|
//! | [`state_users`] | Which Workspace uses a state |
//! | [`replica`] | Whether its state may come from an outdated backup |
//! | [`outline`] | Reads Workspaces, including those that this release cannot decode |
//! | [`metadata`] | Decodes the metadata that the API server validates |

pub mod metadata;
pub mod outline;
pub mod replica;
pub mod state_users;
