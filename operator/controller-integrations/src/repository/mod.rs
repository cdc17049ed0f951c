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
//! | [`webhook`] | Receives webhooks on any replica, and wakes the task |
//! | `gate` | Answers the reconciler's questions about merged pull requests |
//!
//! # Invariants
//!
//! - A commit status succeeds only if every Workspace that follows the target branch has an up-to-date preview.
//!   `decide/tests` checks this for random orders of events.
//! - If a pull request changes `manifestPaths`, the status also needs every PlanRequest that CI has announced for its head.
//! - A webhook only triggers a poll or a fetch. Nothing in its payload is trusted.
//! - No comment or commit status approves anything.
//! - A pull request is not considered closed because it is missing from an incomplete listing.
//! - The approval of a preview counts after the merge only if the new plan has the same digest. In addition, a
//!   PullRequest status with a valid MAC must report the merge.
//! - The task writes nothing to a Workspace, except a request to fetch.
//! - The host's token is never sent to the target of a redirect, and is never passed to a run.

mod act;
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
