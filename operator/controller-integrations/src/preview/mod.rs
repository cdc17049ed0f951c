//! Previews of a proposed change: plans of other files against a Workspace's settings and state, which cannot be applied.
//!
//! Nothing here knows how a change was proposed. [`crate::repository`] uses it for pull requests, and [`crate::submission`]
//! for PlanRequests. `ashlar_report` interprets the results. A change has one *entry*
//! (a `WorkspacePreview` in its status) for each Workspace that it could affect.
//!
//! A *dependent* is a Workspace that reads the outputs of another one, its *upstream* Workspace. If the change alters
//! those outputs, the dependent can be previewed with the *planned outputs*, which are the values in the upstream's
//! previewed plan.
//!
//! | Module | Job |
//! |---|---|
//! | `listing` | Resets the outdated entries, in dependency order |
//! | `chain`, `supply`, `planned_outputs` | Which dependents are previewed with the planned outputs of which others |
//! | `tracker` | Which previews start and stop |
//! | `evaluation`, `entry` | How a preview ended, and how its entry records that |
//! | `checks`, `checks_io` | The checks that a previewed plan requires |
//! | `planner`, `tasks` | The I/O: one preview's run, and the tasks that execute previews |
//!
//! # Invariants
//!
//! - A preview takes no lock, stores no plan that can be applied, and changes no state, hold or Workspace status.
//! - Its digest is that of the Workspace's own plan for the same files. Its provider processes are never reused.
//! - Planned outputs exist only in memory, encrypted for their Workspace. Only a `Proposal`, which builds the request of a
//!   preview, decrypts them, so they cannot reach a plan that can be applied.
//! - An unknown output becomes an unknown variable, and makes the preview *provisional*: it has no digest that can be approved.

pub(crate) mod chain;
pub(crate) mod checks;
pub(crate) mod checks_io;
pub(crate) mod entry;
pub(crate) mod evaluation;
#[cfg(test)]
pub(crate) mod examples;
pub(crate) mod listing;
mod planned_outputs;
pub(crate) mod planner;
mod supply;
pub(crate) mod tasks;
pub(crate) mod tracker;
