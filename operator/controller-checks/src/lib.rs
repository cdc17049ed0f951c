//! Checks: containers that examine a plan for a PlanPolicy rule, as Jobs in a dedicated namespace.
//!
//! A check has one or more *attempts*, each of which is a Job. It belongs to a *scope*, which is a Workspace or one of its
//! previews. The tool in the container reads the *export*: the plan in Terraform's JSON format, masked, and stored encrypted.
//! Each result has a *seal*, a keyed hash that shows that the operator produced it for this rule and this plan.
//!
//! The reconciler or a Repository's task calls [`JobChecker`] with the results that it has recorded, and records the answer. Each
//! result follows from the recorded one and from the cluster, so any replica can continue a check. No call waits for a container
//! or sleeps, so a waiting plan holds no lock or worker.
//!
//! # The steps for one rule
//!
//! 1. **Identify.** Read a *snapshot* of the rule's files and variables. A keyed hash covers the snapshot, the rule, the scope, the
//!    plan's digest and masked attributes, and the latest request to reconcile. That hash authenticates the result and names the
//!    Job, so any change starts a new check.
//! 2. **Queue.** Namespaces take turns on each replica. Creating a Job claims a slot. The replica then lists all Jobs, and
//!    continues only if they are within the limit.
//! 3. **Start.** An immutable Secret with the snapshot and a single-use ticket lets the Pod start. Its init container exchanges
//!    the ticket for the export.
//! 4. **Decide.** The verdict is the tool's exit code. It counts only in the Pod's final phase, because the kubelet reports an
//!    eviction no earlier.
//! 5. **Publish.** The first 64 KiB of the log are redacted and stored in a Plan object. The Job is deleted once its result is
//!    recorded.
//!
//! Watches of the namespace for checks trigger these calls and serve their reads. A verdict, the confirmation of an apply, and any
//! read during a watch failure use the API server. If a file is temporarily unreadable, the result is pending, and its `seal`
//! holds the earlier result until that can be verified again.
//!
//! # Invariants
//!
//! - A result is authenticated with a key that no run has.
//! - The tool receives only the export and its rule's snapshot.
//! - The tool's output never affects the verdict, and never enters a status, event or log.
//!
//! # Modules
//!
//! | Module | I/O | Purpose |
//! |---|---|---|
//! | `checker` | yes | Takes each rule through the steps above |
//! | `sources`, `snapshot` | `sources` | Reads a rule's files and variables, and holds them |
//! | `identity` | no | The names of Jobs, and the seals of results |
//! | `queue`, `jobs` | `jobs` | Orders the waiting attempts; starts, observes and deletes their Jobs |
//! | `manifest`, `settings` | no | The Job and the Secret of an attempt, and the administrator's settings for them |
//! | `exports`, [`transfer`] | yes | Locates the export, and delivers it to the Pod |
//! | `verdict`, `results` | no | What a Pod's status means, and how that changes the check's result |
//! | `redaction`, `outputs` | `outputs` | Removes secrets from the tool's log, and publishes it |
//! | `mirror`, `triggers` | yes | The watches, and the notifications that a check can advance |
//!
//! This crate is internal to the operator. Its API can change in any release.

#![expect(
    missing_docs,
    reason = "the crate is internal, so only items that need an explanation have one"
)]

mod checker;
mod exports;
mod identity;
mod jobs;
mod manifest;
mod mirror;
mod outputs;
mod queue;
mod redaction;
mod results;
mod settings;
mod snapshot;
mod sources;
pub mod transfer;
mod triggers;
mod verdict;

pub use checker::JobChecker;
pub use settings::{PodSettings, Settings};
