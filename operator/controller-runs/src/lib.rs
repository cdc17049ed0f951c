//! Runs: the fetches, plans and applies that the reconciler starts and never waits for.
//!
//! Anything slow is a run. [`run`] is what a run does, and [`executor`] is where it executes: in this process or in a
//! Job. The request and the result of a run are serializable, so that both places behave alike.
//!
//! A run never reads the Workspace or writes its status, and receives only the keys of its own Workspace. This crate never
//! names the operator's master key, which `cargo xtask tidy` checks.
//!
//! This crate is internal to the operator. Its API can change in any release.

#![expect(
    missing_docs,
    reason = "the crate is internal, so only items that need an explanation have one"
)]

pub mod executor;
pub mod run;
