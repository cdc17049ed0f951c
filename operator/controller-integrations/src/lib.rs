//! Connects Workspaces to Git hosts and to notification receivers.
//!
//! Each Repository and Notifier has one task, on the replica that owns it. A task reads Workspaces and writes only its own
//! objects and a Workspace's request to fetch, so a slow or unavailable service never delays a reconcile.
//!
//! This crate is internal to the operator. Its API can change in any release.

#![expect(
    missing_docs,
    reason = "the crate is internal, so only items that need an explanation have one"
)]

mod condition;
pub mod notifier;
mod preview;
pub mod repository;
pub mod supervisor;
pub mod task;
mod workspaces;
