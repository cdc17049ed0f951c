//! Executes the steps of a plan and records the results.
//!
//! [`apply`] takes [`Inputs`], starts each step when its dependencies have succeeded, and returns [`Applied`].
//! Creating or updating a resource instance has four stages:
//!
//! 1. Plan the instance again with the values that are now known, and compare the result with the approved change.
//! 2. Write the intent to the journal (`ledger`, which batches concurrent writes).
//! 3. Call the provider and check its response (`answer`).
//! 4. Write the outcome to the journal and schedule a state save (`keeper`).
//!
//! # Invariants
//!
//! - A change that contradicts the approved plan is an error and is not applied.
//! - The intent is durable before a provider changes infrastructure. After a crash, the journal shows which operations
//!   completed and which have an unknown outcome.
//! - No new change starts after a storage failure or a stop request. [`Kept`] reports where the results were stored.
//! - A new object stays tainted until its creation-time provisioners succeed.

mod answer;
mod checks;
mod delete;
#[cfg(test)]
mod fake;
mod invoke;
mod keeper;
mod ledger;
mod provision;
mod run;
mod settle;
mod write;

pub use checks::check_results;
pub use keeper::Kept;
pub use run::{Applied, Counts, Inputs, Patience, apply, apply_with_hooks};
