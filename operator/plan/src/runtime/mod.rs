//! The evaluation and provider calls that planning and applying share.
//!
//! An [`Engine`] holds the providers and [`Values`] of one walk over the graph or the steps.
//!
//! | Module | Contents |
//! |---|---|
//! | `engine` | The [`Engine`]: providers, ephemeral resources, deferrals, progress and `prevent_destroy` |
//! | `values` | The evaluated [`Values`] of each module instance, and the scopes that resolve references |
//! | [`instance`] | The provider calls and the conditions of one resource instance, and `ignore_changes` |
//! | [`module_nodes`] | Module calls, variables, validations and local values |
//! | [`outputs`], [`check_blocks`], [`actions`] | `output`, `check` and `action` blocks |
//! | `expand` | `count`, `for_each` and `enabled` |
//! | `argument` | The validation of meta-arguments such as `count` |
//! | `limits` | Charges to the run's budget of instances and memory |
//! | `hooks` | The [`Hooks`] through which a caller adjusts and observes a run |
//! | `diagnostics`, [`provider_diags`] | Combining diagnostics, and locating those of providers |
//!
//! Many functions return a `Result<Diags, Diags>`, in which `Ok` holds the warnings of an operation that succeeded.

pub mod actions;
mod argument;
pub mod check_blocks;
mod diagnostics;
mod engine;
mod expand;
mod hooks;
pub mod instance;
mod limits;
pub mod module_nodes;
pub mod outputs;
pub mod provider_diags;
mod values;

pub(crate) use argument::{Argument, Defect, Rule};
pub(crate) use diagnostics::{extend_or_fail, fail_on_errors, into_result, merge_results};
pub(crate) use engine::deferral::Deferrals;
pub use engine::{
    Engine,
    progress::{ProgressReporter, display_id, identity_text},
};
pub use expand::expand_resource;
pub use hooks::{FinishedWalk, Hooks, NoHooks, RefreshReport, RefreshScope};
pub(crate) use instance::{DecodedObject, Instance};
pub(crate) use limits::BlockRef;
pub(crate) use provider_diags::{locate_all, locate_optional};
pub use values::*;
