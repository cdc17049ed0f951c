//! Creates a plan.
//!
//! `pipeline` applies `moves` to the state and builds the graph. `walk_runner` runs a `walk` over it, followed by
//! `destroy` in destroy mode. `assemble` then separates the `deferred` changes, builds the `steps` and returns the plan.
//! After a walk that has read only the changed objects, `minimal` reads those that the changes refer to.
//!
//! | Other module | Contents |
//! |---|---|
//! | `inputs` | The inputs and the result of planning |
//! | `imports`, `generate` | `import` blocks, and the configuration that is generated for them |
//! | `missing` | The stored objects that a plan did not find |
//! | `removed` | `removed` blocks |
//! | `checks`, `diagnostics` | Completes the check results, and sorts and deduplicates the diagnostics |
//! | `evaluate_state` | Evaluates a configuration against the state, for the console |
//!
//! The provider calls for one instance are in `runtime/instance`, and `prevent_destroy` is in `runtime/engine`.
//!
//! An *orphan* is an object that is in the state but no longer in the configuration. A *deposed* object has been replaced
//! with `create_before_destroy`, but not destroyed yet. A *deferred* change is only previewed, and left to a later plan.

mod assemble;
mod checks;
mod deferred;
pub(crate) mod destroy;
pub(crate) mod diagnostics;
pub(crate) mod evaluate_state;
pub(crate) mod generate;
mod imports;
pub(crate) mod inputs;
mod minimal;
pub(crate) mod missing;
mod moves;
pub(crate) mod pipeline;
mod removed;
mod steps;
mod walk;
mod walk_runner;
