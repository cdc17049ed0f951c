//! Orders the closing of ephemeral resources, in both the plan graph and the apply steps.

use std::{collections::BTreeSet, hash::Hash};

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
    let is_sink = |node: &N| !is_barrier(node) && graph.dependents(node).all(&is_barrier);
    let awaited = |resource: &N| -> BTreeSet<N> {
        let users = graph.transitive_dependents([resource]);
        let others = users.into_iter().filter(|user| *user != resource);
        let ends = others.flat_map(|user| [is_sink(user).then(|| user.clone()), release(user)]);
        ends.flatten().chain([resource.clone()]).collect()
    };
    // Step numbers, and therefore plan digests, depend on the order of insertion.
    let releases: Vec<_> = graph
        .nodes()
        .filter_map(|node| Some((release(node)?, awaited(node))))
        .collect();
    for (release, dependencies) in releases {
        for dependency in dependencies {
            graph.depend(release.clone(), dependency);
        }
    }
}
