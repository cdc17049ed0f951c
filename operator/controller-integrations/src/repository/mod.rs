//! The task of a Repository: follows its pull requests, previews them, and reports on the Git host.
//!
//! The `worker` repeats three steps:
//!
//! | Step | I/O | Result |
//! |---|---|---|
//! | `observe` | reads | What the host, the cluster and the finished previews report. It is recorded in the `Memory`, or returned as a `RepositoryObservation` |
//! | `decide` | none | The next status of each PullRequest, and a `RepositoryDecision`: the previews to start and stop, and the report to post |
//! | `act` | writes | The previews, the PullRequests, the comment and the commit statuses |
//!
//! The other modules are:
//!
//! | Module | Purpose |
//! |---|---|
//! | `model` | The types that the steps share. It does no I/O, and its header defines the terms that all modules use |
//! | `connection` | The client of the Git host, and the schedule of polls |
//! | `store` | Reads and writes the PullRequest objects |
//! | `compare` | The first part of a preview: merges the branches, and determines whether a Workspace's files change |
//! | `comment` | Renders the comment and the text of the commit status |
//! | [`webhook`] | Receives webhooks on any replica, and wakes the task |
//! | `gate` | Answers the reconciler's questions about merged pull requests |
//!
//! # Invariants
//!
//! - A commit status succeeds only with a current entry for every Workspace that follows the target branch. `decide/tests` checks
//!   this for random orders of events.
//! - A webhook is only a hint, and no comment or commit status approves anything. An incomplete listing closes no pull request.
//! - An approval survives a merge only with an equal digest, and only if a PullRequest status with a valid MAC reports the merge.
//! - The task writes nothing to a Workspace, except a request to fetch. The host's token follows no redirect, and never reaches a run.

mod act;
mod comment;
mod compare;
mod connection;
mod decide;
#[cfg(test)]
mod examples;
mod gate;
mod model;
mod observe;
mod store;
pub mod webhook;
mod worker;

pub use self::{gate::GateReader, worker::serve};
