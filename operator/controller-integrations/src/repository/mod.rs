//! The task of a Repository: follows its pull requests, previews them, and reports on the Git host.
//!
//! The `worker` repeats three steps:
//!
//! | Step | I/O | Result |
//! |---|---|---|
//! | `observe` | reads | What the host, the cluster and the finished previews report. It is recorded in the `Memory`, or returned as an `RepositoryObservation` |
//! | `decide` | none | The next status of each PullRequest, and a `RepositoryDecision`: the previews to start and stop, and the report to post |
//! | `act` | writes | The previews, the PullRequests, the comment and the commit statuses |
//!
//! `model` has the types that the steps share, and does no I/O. `compare` is what one preview does before it plans, and
//! `comment` renders the comment. `webhook` serves any replica's port, and only wakes this task. `gate` answers the reconciler's questions.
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
