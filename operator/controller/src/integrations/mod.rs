//! Connects Workspaces to Git hosts and to notification receivers.
//!
//! Each Repository and Notifier has one task, on the replica that owns it. A task reads Workspaces and writes only its own
//! objects and a Workspace's request to fetch, so a slow or unavailable service never delays a reconcile.

mod condition;
pub(crate) mod notifier;
pub(crate) mod repository;
pub(crate) mod supervisor;
pub(crate) mod task;
mod workspaces;
