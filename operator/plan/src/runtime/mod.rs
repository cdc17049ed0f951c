//! The evaluation and provider calls that planning and applying share.
//!
//! An [`Engine`] holds the providers and [`Values`] of one walk. The other modules each handle one kind of node.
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
