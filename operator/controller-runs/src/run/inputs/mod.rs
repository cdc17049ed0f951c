//! The variables, credentials and files that a run gives to the engine and to providers.
//!
//! | Module | Purpose |
//! |---|---|
//! | [`variables`] | Parses the values of variables |
//! | [`credentials`] | Writes credential files, and renews tokens |
//! | [`workdir`] | Prepares the working directory, and finds the files that a run wrote |
//! | `kept_files` | Stores the files that an apply wrote, and restores them for later plans |
//! | `remote_states` | Reads other states in the cluster for `terraform_remote_state` |

pub mod credentials;
pub(super) mod kept_files;
pub(crate) mod remote_states;
pub mod variables;
pub mod workdir;
