//! Runs: the fetches, plans and applies that the reconciler starts and never waits for.
//!
//! [`run`] is what a run does, and [`executor`] is where it executes: in this process or in a Job. A run never reads the
//! Workspace or writes its status, and receives only the keys of its own Workspace.
//!
//! This crate is internal to the operator. Its API can change in any release.

#![expect(
    missing_docs,
    reason = "the crate is internal, so only items that need an explanation have one"
)]

pub mod executor;
pub mod run;
