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
//! - The printed form of a step ([`Line`]) is part of the digest. Changing it invalidates existing approvals.

pub mod actions;
mod argument;
pub mod asserts;
mod concurrent;
mod deferral;
pub mod digest;
mod engine;
mod ephemeral;
mod expand;
mod found_out;
mod function_results;
mod generate;
mod hooks;
mod imports;
pub mod instance;
mod limits;
mod look;
mod make;
mod model;
mod moves;
mod needs;
pub mod node;
pub mod objchange;
mod order;
pub mod outputs;
mod outside;
pub mod parts;
mod pending;
mod prevent;
pub mod provider_diags;
mod provider_key;
mod remainder;
mod removal_run;
mod removed;
mod selection;
pub mod show;
mod static_traversal;
mod steps;
mod stored_value;
pub mod text;
mod triggers;
mod values;
mod vanished;
mod walk;
mod watch;
mod way;
pub mod wire;

pub use engine::{Engine, Schemas, lock, unmarked};
pub use expand::expand_resource;
pub use function_results::{CallSite, FunctionResults, LocalFiles};
pub use generate::{generated_file, locate::locate_generated};
pub use hooks::{Hooks, NoHooks};
pub use look::look;
pub use make::{Inputs, Planned, fetch_schemas, fetch_schemas_of, in_source_order, plan, plan_with_hooks};
pub use model::{
    Action, Change, Check, CheckStatus, DeferredChange, DeferredReason, Importing, Invocation, Mode, Options,
    OutputChange, PackagePin, Plan, ProviderPin, Reason, Summary, Trigger,
};
pub use order::Order;
pub use outside::{Drifted, is_within, values_at};
pub use selection::Selection;
pub use steps::{Line, Op, Step, StepId};
pub use stored_value::{known_part, stored_value, value_beside};
pub use values::{
    Expansion, FinalValues, InstanceScope, Instances, ModuleValues, Repetition, Values, combine,
};
pub use walk::Listing;
pub use watch::{Watch, identity_text, known_by};
