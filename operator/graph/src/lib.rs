//! A dependency graph over any hashable node type, built on `petgraph`.
//!
//! An edge from `a` to `b` means that `a` depends on `b`, so `b` runs first. Build a [`Graph`] with [`Graph::add`]
//! and [`Graph::depend`], then check it with [`Graph::cycles`].
//!
//! [`Graph::order`] returns a sequential order. For concurrent work, [`Graph::walk`] returns a [`Walk`]: take ready
//! nodes with [`Walk::next_ready`] and report each result with [`Walk::done`]. The dependents of a failed node are returned
//! as [`ReadyNode::Skip`], so that the caller can still clean up.
//!
//! # Invariants
//!
//! - The crate only schedules nodes. The caller runs them and limits concurrency.
//! - Traversals take linear time in nodes and edges. There is no transitive reduction.

mod compat;
mod graph;

#[doc(hidden)]
pub use compat::*;
pub use graph::{Graph, ReadyNode, Walk};
