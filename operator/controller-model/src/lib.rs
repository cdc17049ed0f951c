//! Types and pure functions that the reconciler and runs share. Nothing here performs I/O.
//!
//! The reconciler describes a run with a [`request::RunRequest`], and receives a [`result::RunResult`]. Both are
//! serializable, so that the run can execute in a Job.
//!
//! Runs use this crate, so it never names the operator's master key. `cargo xtask tidy` checks that.
//!
//! This crate is internal to the operator. Its API can change in any release.

#![expect(
    missing_docs,
    reason = "the crate is internal, so only items that need an explanation have one"
)]

pub mod addresses;
pub mod applied_inputs;
pub mod baseline;
pub mod binding;
pub mod bookkeeping;
pub mod branch;
pub mod bundle;
pub mod change_set;
pub mod check;
pub mod credentials;
pub mod destinations;
pub mod field_manager;
pub mod hash;
pub mod ignored_drift;
pub mod impersonation;
pub mod inputs;
pub mod job;
pub mod kept_files;
pub mod kubeconfig;
pub mod listed_files;
pub mod measurements;
pub mod message;
mod module_locations;
pub mod moves;
pub mod object_key;
pub mod object_name;
pub mod operation;
pub mod origin;
pub mod ownership;
pub mod path;
pub mod planned_outputs;
pub mod policies;
pub mod preview;
pub mod provider_cache;
pub mod pull_request;
pub mod quantity;
mod repeats;
pub mod replica;
pub mod request;
pub mod result;
pub mod rules_mac;
pub mod run_state;
pub mod sharing;
pub mod source;
pub mod source_mac;
pub mod state;
pub mod state_conflict;
pub mod state_record;
pub mod time;
pub(crate) mod timeline;
pub mod transcript;
pub mod variables;
pub mod warnings;
pub mod withheld;
pub mod workspace_ref;
