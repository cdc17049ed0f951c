//! Connects Workspaces to Git hosts and to notification receivers.
//!
//! Each Repository, PlanRequest and Notifier has one task, on the replica that owns it. A task reads Workspaces and writes only its own
//! objects and a Workspace's request to fetch, so a slow or unavailable service never delays a reconcile.
//!
//! | Module | Purpose |
//! |---|---|
//! | [`supervisor`] | Starts and stops the task of each such object |
//! | [`task`] | The clients and settings that a task receives |
//! | [`repository`] | The task of a Repository, the webhook endpoint, and the reconciler's access to Git hosts |
//! | [`submission`] | The task of a PlanRequest, and its preview |
//! | `preview` | Plans a proposed change for each Workspace, without knowing about Git hosts |
//! | [`notifier`] | The task of a Notifier |
//! | `workspaces`, `condition` | Used by both kinds of task: a view of the namespace's Workspaces, and the `Ready` condition |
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
pub mod submission;
pub mod supervisor;
pub mod task;
mod workspaces;
