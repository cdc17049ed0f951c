//! Types and pure functions that the reconciler and runs share. Nothing here performs I/O.
//!
//! The reconciler describes a run with a [`run::request::RunRequest`], and receives a [`run::result::RunResult`]. Both are
//! serializable, so that the run can execute in a Job.
//!
//! | Module | Subject |
//! |---|---|
//! | [`run`] | The request, progress and result of a run |
//! | [`sources`] | Where a configuration comes from, and the files that a run reads |
//! | [`settings`] | Variables, environment and credentials, and what an approval binds of them |
//! | [`states`] | A stored state, and what is recorded with it |
//! | [`changes`] | Sets of changes, moves and ignored drift |
//! | [`gate`] | Policies, the results of their rules, and their checks |
//! | [`previews`] | The plans of pull requests |
//! | [`reporting`] | Redacted and bounded text for a status |
//! | [`kubernetes`] | The names and identities of objects |
//! | [`hash`] | The encoding of everything that is hashed |
//!
//! Runs use this crate, so it never names the operator's master key. `cargo xtask tidy` checks that.
//!
//! This crate is internal to the operator. Its API can change in any release.

#![expect(
    missing_docs,
    reason = "the crate is internal, so only items that need an explanation have one"
)]

pub mod changes;
pub mod gate;
pub mod hash;
pub mod kubernetes;
pub mod previews;
pub mod reporting;
pub mod run;
pub mod settings;
pub mod sources;
pub mod states;
