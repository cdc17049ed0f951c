//! Orders the closing of ephemeral resources, in both the plan graph and the apply steps.

use std::hash::Hash;

use ashlar_addr::{ConfigResource, Mode};
use ashlar_graph::Graph;

pub(crate) fn is_ephemeral(resource: &ConfigResource) -> bool {
    resource.resource.mode == Mode::Ephemeral
}

/// Adds the node that `release` returns for each ephemeral resource. It runs after all dependents of the resource, and
/// after the release of the ephemeral ones. `is_barrier` identifies nodes that do no work and need not be awaited.
pub(crate) fn add_releases<N: Clone + Eq + Hash + Ord>(
    graph: &mut Graph<N>,
    release: impl Fn(&N) -> Option<N>,
    is_barrier: impl Fn(&N) -> bool,
) {
    todo!()
}
