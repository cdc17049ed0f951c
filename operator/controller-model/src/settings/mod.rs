//! Holds a run's variables, environment and credentials, and what an approval binds of them.
//!
//! An approval *binds* a setting if the plan digest covers it, so that another value needs another approval.
//!
//! | Module | Purpose |
//! |---|---|
//! | [`inputs`] | All resolved inputs of a run, and the errors of resolving them |
//! | [`variables`] | Variable values before they are parsed |
//! | [`credentials`] | The files that a run writes for its providers |
//! | [`apply_identity`] | The credentials that only an approved apply receives, and their description for plans |
//! | [`binding`] | Hashes the provider settings that an approval binds |
//! | [`destinations`] | Hashes the hosts and accounts in environment variables and files, including those from Secrets |

pub mod apply_identity;
pub mod binding;
pub mod credentials;
pub mod destinations;
pub mod inputs;
pub mod variables;
