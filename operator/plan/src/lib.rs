//! Creates a [`Plan`] from a configuration, a state and provider responses.
//!
//! [`plan`] is the entry point. It works in four stages:
//!
//! 1. Apply `moved` blocks to a copy of the state.
//! 2. Build the dependency [`graph`] and restrict it to the [`Selection`] of targets.
//! 3. Walk the graph concurrently, expanding `count` and `for_each`. Each visit refreshes and plans its resource
//!    instances ([`instance`]) and returns the results, which the walk merges.
//! 4. Order the resulting [`Change`]s into the [`Step`]s that `ashlar-apply` executes.
//!
//! # Modules
//!
//! Each module imports only those below it.
//!
//! - `planner`: the four stages.
//! - `runtime`: the [`Engine`], evaluated [`Values`] and provider calls, which apply uses too.
//! - [`graph`]: nodes, references and targeting.
//! - `format`: the stored form of a plan ([`wire`]) and its [`digest`].
//! - `analysis`: questions about a finished plan, such as which drift it reverts.
//! - `render`: plans and states as [`text`] and as JSON ([`show`]).
//! - [`objchange`]: the rules for proposed and planned objects.
//! - `model`: the [`Plan`] and its parts.
//!
//! # Invariants
//!
//! - Planning does not modify managed infrastructure or save the state. Provider calls go through `ashlar-port`.
//! - The plan fixes every action and its dependencies. A deferred change has no step.
//! - Ephemeral values are never stored in a plan. They must be supplied again for apply.
//! - The printed form of a step ([`StepLine`]) is part of the digest. Changing it invalidates existing approvals.

mod analysis;
mod compat;
mod format;
pub mod graph;
mod model;
pub mod objchange;
mod planner;
mod render;
mod runtime;

pub use analysis::drift::{Drifted, is_within, values_at};
#[doc(hidden)]
pub use compat::*;
pub use format::{digest, wire};
pub use graph::order::DependencyOrder;
pub use model::{
    Action, CallSite, Caller, Change, Check, CheckStatus, DeferredChange, DeferredReason, FunctionResults,
    Importing, Invocation, LocalFiles, Mode, Op, Options, OutputChange, PackagePin, Plan, ProviderPin,
    Reason, Schemas, Selection, Step, StepId, StepLine, Summary, Trigger, check_address, parse_check_address,
    unmarked,
};
pub use planner::{
    diagnostics::in_source_order,
    evaluate_state::evaluate_state,
    generate::{generated_file, locate::locate_generated},
    inputs::{Inputs, PlanResult, fetch_schemas, fetch_schemas_of},
    pipeline::{plan, plan_with_hooks},
    walk::lists::Listing,
};
pub use render::{show, text};
pub use runtime::{
    Engine, Expansion, FinalValues, FinishedWalk, Hooks, InstanceScope, Instances, ModuleValues, NoHooks,
    ProgressReporter, RefreshReport, RefreshScope, Repetition, Values, actions, check_blocks, combine,
    display_id, expand_resource, identity_text, instance, merge_with_state, module_nodes, outputs,
    provider_diags, stored_value, unknown_as_null,
};
