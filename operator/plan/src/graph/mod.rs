//! The dependency graph of a configuration.
//!
//! A [`Node`] represents a block in all instances of its module, because the instances are known only during the walk.
//! [`build`] creates the graph by running [`PASSES`].
//!
//! | Module | Contents |
//! |---|---|
//! | `node` | The nodes, and the inputs that a graph is built from |
//! | `passes` | The stages that add nodes and edges |
//! | `references` | The edges that the references in expressions cause |
//! | `triggers` | The relations between resources and the actions that they trigger |
//! | `releases` | The nodes that close ephemeral resources |
//! | `targeting`, `subgraphs` | The parts of the graph that targets select, and that each kind of run uses |
//! | `order` | The transitive dependencies and the replacement order of each resource |
//! | `errors` | Cycles, and missing provider configurations |
//!
//! Behavior reference: Terraform `graph_builder_plan.go`, `transform_module_expansion.go`, `transform_reference.go`.

mod errors;
mod node;
pub(crate) mod order;
mod passes;
mod references;
mod releases;
pub(crate) mod subgraphs;
mod targeting;
pub(crate) mod triggers;

pub use errors::{cycle_errors, orphan_provider_errors};
pub(crate) use node::import_resource;
pub use node::{GraphInputs, Node};
pub(crate) use passes::{LAST_UNTARGETED_PASS, OrphanEdges, build_with};
pub use passes::{PASSES, Pass, build, build_untargeted};
pub(crate) use references::{
    CallArguments, ReferencedKeys, SourceReference, call_arguments, condition_nodes, source_references,
    subject_nodes,
};
pub(crate) use releases::{add_releases, is_ephemeral};
