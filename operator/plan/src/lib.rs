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
//! # One resource, from configuration to plan
//!
//! This table follows `random_pet.name` with `count = 2`. The CLI and the controller call `ashlar-runner`, which loads
//! and validates the configuration, and then calls [`plan_with_hooks`]. Paths are relative to this crate's `src`.
//!
//! | Stage | Code | Result |
//! |---|---|---|
//! | Load | `ashlar-config` | A `ResourceConfig` in the module `Tree`. Its arguments are not evaluated yet |
//! | Validate | `ashlar-config`, `ashlar-runner` | The block is checked against the schema, with unknown values for other resources. The runner then sends it to an unconfigured provider for validation |
//! | Build the graph | `planner/pipeline.rs`, [`graph`] | `moved` blocks are applied to a copy of the state. The block becomes one node, with edges to its provider and references |
//! | Configure | `planner/walk_runner.rs`, `runtime/engine/providers.rs` | The walk visits the nodes in dependency order. The provider's node starts or reuses a process and configures it |
//! | Expand | `planner/walk/resources.rs`, `runtime/expand.rs` | When the node's dependencies are complete, `count` gives the instances `[0]` and `[1]`. `planner/walk/instances.rs` visits each, and `planner/walk/removals.rs` plans the deletion of other instances in the state |
//! | Refresh | [`instance::managed`] | `plan_managed` has the provider upgrade each stored object ([`instance::stored`]) and read it ([`instance::refresh`]) |
//! | Plan the change | [`instance::change`], [`objchange`] | The arguments are evaluated. The configured provider validates them again and plans the change. A replacement is planned twice, the second time as a new object; a tainted object is planned only once, as a new object. The checked response becomes a [`Change`] with an action |
//! | Collect | `planner/walk/collector.rs` | The visit returns its changes, and the walk merges them. Later nodes read the planned values from the [`Engine`], which holds the run's values and providers |
//! | Order | `planner/assemble.rs`, `planner/steps` | A create or update becomes a `Write` step, and a delete becomes a `Delete` step. A replacement gets both, except that `ForgetThenCreate` and a deferred destruction have no `Delete`. An unchanged instance with conditions gets an `Assert` step, which checks them. The resource gets a `Settle` step, which combines its instances into the value that expressions refer to. [`Op`] lists all kinds |
//! | Encode | [`wire`] | The runner returns the [`Plan`] and its encoded form |
//! | Save and publish | `ashlar-controller-runs`, [`digest`] | The controller computes the digest. It saves a plan that has changes, or whose inputs a destroy may need (`status.fallbackPlan`). If there are changes, it also renders the [`text`] and the JSON ([`show`]), and publishes the Plan object |
//!
//! The documentation of `ashlar-apply` continues from the approved plan to the state.
//!
//! # Design
//!
//! **One node represents a block in all instances of its module.** Visits are concurrent futures on one task, and a
//! semaphore bounds the provider calls. The limit on started futures ([`Engine::max_started`]) is
//! `max(4 × parallelism, 64)`. It applies at each of three nested levels of the walk: nodes, a node's module instances,
//! and their resource instances. The total can therefore be much larger.
//!
//! **Large plans share and stream their data.** The graph is not transitively reduced. A *join step* is a barrier
//! between two groups of steps, which keeps the number of edges linear in the number of instances. Resources with the
//! same dependencies share one list of them. States, changes and digests are encoded one resource at a time, and the
//! CLI streams the plan text and the state file.
//!
//! **A plan leaves no choices to apply.** It contains the configuration, the variables except ephemeral ones, and a
//! table of steps with their dependencies. Destruction is ordered by the dependencies recorded in the state. A
//! reference to one instance waits only for that instance. A [`DeferredChange`] and its dependents have no steps.
//!
//! **A minimal refresh reads fewer objects.** With [`RefreshScope::Referenced`], the engine plans each instance from
//! the state. It asks the providers to read only the objects that change, and then the objects that those refer to.
//! The scope is not stored in the plan, and is not part of its digest.
//!
//! **Released names stay.** Some public fields, such as [`Inputs::caps`], keep unclear names because renaming them
//! would break callers; their doc comments explain them. The released [`Trigger`] cannot gain fields either, so destroy
//! events, `on_failure` and `caller` are encoded in existing fields. Read them through [`Invocation::caller`].
//!
//! # Modules
//!
//! Each module imports only those below it.
//!
//! - `planner`: the four stages.
//! - `runtime`: the [`Engine`], evaluated [`Values`] and provider calls, which apply uses too. It also enforces the
//!   `lifecycle` rules, such as conditions and `prevent_destroy` (`runtime/engine/prevent_destroy.rs`).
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
//! - A plan includes the `before` actions of each of its changes, even if an interrupted apply has already run them.
//! - Instances, planned values and copies of values are charged to the run's `Budget`. The first exceeded limit ends
//!   the run.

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
    Importing, Invocation, Listing, LocalFiles, Mode, Op, Options, OutputChange, PackagePin, Plan,
    ProviderPin, Reason, Schemas, Selection, Step, StepId, StepLine, Summary, Trigger, check_address,
    parse_check_address, unmarked,
};
pub use planner::{
    diagnostics::in_source_order,
    evaluate_state::evaluate_state,
    generate::{generated_file, locate::locate_generated},
    inputs::{Inputs, PlanResult, fetch_schemas, fetch_schemas_of},
    missing::{MissingObject, missing_objects},
    pipeline::{plan, plan_with_hooks},
};
pub use render::{show, text};
pub use runtime::{
    Engine, Expansion, FinalValues, FinishedWalk, Hooks, InstanceScope, Instances, ModuleValues, NoHooks,
    ProgressReporter, RefreshReport, RefreshScope, Repetition, Values, actions, check_blocks, combine,
    display_id, expand_resource, identity_text, instance, merge_with_state, module_nodes, outputs,
    provider_diags, stored_value, unknown_as_null,
};
