//! The variables, credentials and files that a run gives to the engine and to providers.

pub mod credentials;
pub(super) mod kept_files;
pub(crate) mod remote_states;
pub mod variables;
pub mod workdir;
