//! Executes the steps of a plan and records the results.
//!
//! [`apply`] takes [`Inputs`], starts each step when its dependencies have succeeded, and returns an [`ApplyResult`].
//! It writes the state and the *journal*, a write-ahead log of the changes since the last save. Both go through a
//! [`RunStore`](ashlar_port::RunStore): a `FileStore` in the CLI, and a `GuardedStore` around a `KubeStore` in the
//! operator.
//!
//! # One resource, from plan to state
//!
//! The documentation of [`ashlar_plan`] describes how a resource gets its change. After approval, the controller locks
//! the state, and rejects the plan if the state has changed. `ashlar-runner` then loads the configuration from the
//! plan, selects the same provider executables, and calls [`apply_with_preflight`] or, in the CLI,
//! [`apply_with_hooks`]. Paths are relative to this crate's `src` directory.
//!
//! | Stage | Code | Result |
//! |---|---|---|
//! | Schedule | `scheduler.rs`, `steps/mod.rs` | The results of refreshes, moves and imports are saved first. A `Configure` step starts the provider. A step starts when its dependencies have succeeded, except that ephemeral resources are always closed |
//! | Plan again | `steps/write.rs` | `count` or `for_each` is evaluated again, to bind `count.index` or `each`. The planner's [`Instance::plan_change`](ashlar_plan::instance::Instance::plan_change) plans the instance with its final values. A result that contradicts the plan is an error. With `create_before_destroy`, the old object is deposed, and restored if no new one is created |
//! | Change | `steps/instance.rs` | The *intent* is written to the journal, and only then is the provider called. The built-in provider needs no intent. An update that changes only metadata, such as sensitivity, skips this call and writes no journal record. A `Delete` step destroys its object through `steps/delete.rs` |
//! | Record | `steps/response.rs` | The new object is checked, and enters the in-memory state and the journal as the *outcome*. Provisioners run next |
//! | Settle | `steps/resource_value.rs` | The values of the instances are combined into the resource's value, which later steps read |
//! | Save | `state_writer.rs`, `ashlar-store` | The state is written to its Secret or file, periodically and at the end |
//!
//! # Design
//!
//! **The order comes from the steps.** An apply rebuilds the graph, but not to order its work. It needs the graph only
//! to compute the dependencies and `create_before_destroy` flags that it writes to the state.
//!
//! **The journal covers the time between saves.** Each save of the state is followed by a pause of four times its
//! duration, up to five seconds. After a crash, replaying the journal rebuilds the state, and an intent without an
//! outcome is reported as an *uncertain change*. An outcome of the built-in provider is not written to the journal if a
//! save includes it first.
//!
//! **Renewed credentials reach only providers.** A plan can wait for longer than its credentials last. With a
//! [`Preflight`], the apply therefore reads data sources again. It holds the new values apart from the planned ones, so
//! that they reach neither a resource nor the state. Before each provider is configured, the caller compares the
//! provider's arguments with the plan.
//!
//! **Failures are remembered on request.** With [`Hooks::remembers_failures`](ashlar_plan::Hooks::remembers_failures), the
//! state records each update until it has succeeded (`steps/attempt.rs`). It also retains the objects that the plan did
//! not find, until a new object replaces them or the whole apply has succeeded.
//!
//! **The result does not depend on whether the plan was stored.** Storing a plan drops details of values, such as the
//! precision of numbers. The CLI does not store a plan that it applies directly, so it drops the same details with
//! [`wire::round_trip`](ashlar_plan::wire::round_trip), which encodes and decodes one change at a time.
//!
//! # Modules
//!
//! | Module (imports only those below it) | Responsibility |
//! |---|---|
//! | `scheduler` | Starts steps and saves, and handles stop requests |
//! | `stop_deadlines` | Decides when a stopped apply cancels and kills its providers |
//! | `second_read` | Reads the inputs or the missing objects of a plan again, without applying it |
//! | `preflight` | Configures providers before the first change, if the caller has a [`Preflight`] |
//! | `renewal` | Evaluates provider configurations with data sources that are read again |
//! | `steps` | Executes each kind of step |
//! | `state_writer` | Holds the state and saves it |
//! | `journal_writer` | Writes journal records in batches |
//! | `model`, `check_results` | The inputs and the result; the encoding of check results |
//!
//! # Invariants
//!
//! - A change that contradicts the approved plan is an error and is not applied. The apply also fails if a filesystem
//!   function contradicts the plan.
//! - The intent is durable before a provider changes infrastructure. After a crash, the journal shows which operations
//!   completed and which have an unknown outcome.
//! - No new change starts after a storage failure or a stop request. [`Persistence`] reports where the results were stored.
//! - An action with an unknown outcome is never repeated automatically.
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
mod stop_deadlines;
#[cfg(test)]
mod tests;

pub use check_results::check_results;
#[doc(hidden)]
pub use compat::*;
pub use model::{ApplyResult, Counts, GracePeriods, Inputs, Persistence, Preflight};
pub use scheduler::{apply, apply_with_hooks, apply_with_preflight};
pub use second_read::{Reading, RepeatedBlocks, find_missing_objects, read_again, repeated_blocks};
