//! Creates a [`Plan`] from a configuration, a state and provider responses.
//!
//! [`plan`] is the entry point. It works in four stages:
//!
//! 1. Apply `moved` blocks to a copy of the state.
//! 2. Build the dependency graph ([`node`]) and restrict it to the [`Selection`] of targets.
//! 3. Walk the graph concurrently, expanding `count` and `for_each`. [`instance`] refreshes and plans each resource
//!    instance, and [`objchange`] checks the provider's responses.
//! 4. Order the resulting [`Change`]s into the [`Step`]s that `ashlar-apply` executes.
//!
//! [`Engine`] and [`Values`] hold the providers and evaluated values of a run; apply uses them too.
//! [`digest`] identifies a plan for approval, [`wire`] serializes it, and [`text`] and [`show`] render it.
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
mod graph;
mod model;
pub mod objchange;
mod planner;
mod render;
mod runtime;

pub use analysis::drift::{Drifted, is_within, values_at};
#[doc(hidden)]
pub use compat::*;
pub use format::{digest, wire};
pub use graph::{node, order::Order};
pub use model::{
    Action, CallSite, Change, Check, CheckStatus, DeferredChange, DeferredReason, FunctionResults, Importing,
    Invocation, LocalFiles, Mode, Op, Options, OutputChange, PackagePin, Plan, ProviderPin, Reason, Schemas,
    Selection, Step, StepId, StepLine, Summary, Trigger, unmarked,
};
pub use planner::{
    evaluate_state::look,
    generate::{generated_file, locate::locate_generated},
    pipeline::{Inputs, Planned, fetch_schemas, fetch_schemas_of, in_source_order, plan, plan_with_hooks},
    walk::Listing,
};
pub use render::{show, text};
pub use runtime::{
    actions, check_blocks,
    engine::{Engine, lock},
    expand::expand_resource,
    hooks::{Hooks, NoHooks},
    instance, module_nodes, outputs,
    progress::{Watch, identity_text, known_by},
    provider_diags,
    stored_value::{known_part, stored_value, value_beside},
    values::{Expansion, FinalValues, InstanceScope, Instances, ModuleValues, Repetition, Values, combine},
};
