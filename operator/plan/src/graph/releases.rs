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
    let opened: Vec<(N, N)> = graph
        .nodes()
        .filter_map(|node| Some((node.clone(), release(node)?)))
        .collect();
    let mut edges = Vec::new();
    for (node, closing) in &opened {
        let needing = graph.needing([node]);
        // Waiting for the last dependents implies waiting for all of them.
        let last = needing
            .iter()
            .filter(|needing| !is_barrier(needing) && graph.dependents(needing).all(&is_barrier));
        let mut before: Vec<&N> = last.copied().collect();
        before.extend(
            opened
                .iter()
                .filter(|(other, _)| other != node && needing.contains(other))
                .map(|(_, closing)| closing),
        );
        before.push(node);
        before.sort();
        edges.extend(before.into_iter().map(|before| (closing.clone(), before.clone())));
    }
    for (closing, before) in edges {
        graph.depend(closing, before);
    }
}
