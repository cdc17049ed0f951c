//! Moves each Workspace towards its desired state.
//!
//! | Module | Responsibility |
//! |---|---|
//! | [`workspace`] | One reconcile: read, observe, list the obstacles, decide, act, publish the status |
//! | [`resolve`] | Turns a spec and its referenced objects into the inputs of a run |
//! | [`policy`] | Finds the PlanPolicies, approvals, authors and reviews that apply to a plan |
//! | [`cluster`] | Kubernetes API access |
//! | [`once_map`] | Shares a result among concurrent tasks |
//!
//! A module imports only modules below it in this table.
//!
//! This crate is internal to the operator. Its API can change in any release.

#![expect(
    missing_docs,
    reason = "the crate is internal, so only items that need an explanation have one"
)]

pub mod cluster;
pub mod once_map;
pub mod policy;
pub mod resolve;
pub mod workspace;
