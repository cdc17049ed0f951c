//! Checks: containers that examine a plan for a PlanPolicy rule, as Jobs in a dedicated namespace.
//!
//! A check has one or more *attempts*, each of which is a Job. A check belongs to a *scope*, which is a Workspace or
//! one of its pull request previews. The tool in the container reads the *export*: the masked plan in Terraform's JSON
//! format, which is stored encrypted. Each result has a *seal*, a keyed hash that shows that the operator produced the
//! result for this rule and this plan.
//!
//! The caller is the reconciler or a Repository's task. It passes the results that it has recorded to [`JobChecker`],
//! and records the new results that it gets back. A new result depends only on the recorded result and on the cluster,
//! so any replica can continue a check. No call waits for a container or sleeps, so a waiting plan holds no lock or
//! worker.
//!
//! # The steps for one rule
//!
//! 1. **Identify.** Read a *snapshot* of the rule's files and variables. A keyed hash covers the snapshot, the rule, the scope, the
//!    plan's digest and masked attributes, and the latest request to reconcile. That hash authenticates the result and names the
//!    Job, so any change starts a new check.
//! 2. **Queue.** All replicas share one limit on the number of Jobs. On each replica, the waiting namespaces take
//!    turns. A replica first creates the Job and then lists all Jobs. It continues only if their number is within the
//!    limit.
//! 3. **Start.** The Pod cannot start until its Secret exists. That Secret is immutable, and has the snapshot and a
//!    single-use ticket. The Pod's init container exchanges the ticket for the export.
//! 4. **Decide.** The verdict is the tool's exit code. The exit code counts only once the Pod is in its final phase,
//!    because until then the kubelet does not report whether the Pod was evicted.
//! 5. **Publish.** The first 64 KiB of the log are redacted and stored in a Plan object. The Job is deleted once its result is
//!    recorded.
//!
//! The operator watches the namespace in which the Jobs run. A change there triggers the next call, and most reads use
//! the cache of those watches. Reads go to the API server for a verdict, for the confirmation of an apply, and while a
//! watch is failing.
//!
//! While one of a rule's files is temporarily unreadable, the hash of step 1 is unavailable, so the recorded result
//! cannot be verified. The check is then reported as pending, and the `seal` field of that pending result preserves the
//! recorded one.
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
