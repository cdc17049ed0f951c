//! Executes the steps of a plan and records the results.
//!
//! [`apply`] takes [`Inputs`], starts each step when its dependencies have succeeded, and returns an [`ApplyResult`].
//! Creating or updating a resource instance has four stages:
//!
//! 1. Plan the instance again with the values that are now known, and compare the result with the approved change.
//! 2. Write the intent to the journal.
//! 3. Call the provider and check its response.
//! 4. Write the outcome to the journal and schedule a state save. The outcome of a change without external effects is
//!    not written if a save includes it first.
//!
//! | Module (imports only those below it) | Responsibility |
//! |---|---|
//! | `scheduler` | Starts steps and saves, and handles stop requests |
//! | `second_read` | Reads the inputs of a plan again, without applying it |
//! | `preflight` | Configures providers before the first change, if the caller has a [`Preflight`] |
//! | `renewal` | Evaluates provider configurations with data sources that are read again |
//! | `steps` | Executes each kind of step |
//! | `state_writer` | Holds the state and saves it |
//! | `journal_writer` | Writes journal records in batches |
//! | `model`, `check_results` | The inputs and the result; the encoding of check results |
//!
//! # Invariants
//!
//! - A change that contradicts the approved plan is an error and is not applied.
//! - The intent is durable before a provider changes infrastructure. After a crash, the journal shows which operations
//!   completed and which have an unknown outcome.
//! - No new change starts after a storage failure or a stop request. [`Persistence`] reports where the results were stored.
//! - A new object stays tainted until its creation-time provisioners succeed.

mod check_results;
mod compat;
mod journal_writer;
mod model;
mod preflight;
mod renewal;
mod scheduler;
mod second_read;
mod state_writer;
mod steps;
#[cfg(test)]
mod tests;

pub use check_results::check_results;
#[doc(hidden)]
pub use compat::*;
pub use model::{ApplyResult, Counts, GracePeriods, Inputs, Persistence, Preflight};
pub use scheduler::{apply, apply_with_hooks, apply_with_preflight};
pub use second_read::{Reading, read_again};
