//! Orders the closing of ephemeral resources, in both the plan graph and the apply steps.

use std::{collections::BTreeSet, hash::Hash};

use ashlar_addr::{ConfigResource, Mode};
use ashlar_graph::Graph;

pub(crate) fn is_ephemeral(resource: &ConfigResource) -> bool {
    resource.resource.mode == Mode::Ephemeral
}

/// Adds a *release* node for each ephemeral resource. A release closes its resource after all of the resource's
/// dependents have run. If a dependent is ephemeral too, that dependent is released first.
///
/// `release` returns the release of an ephemeral resource's node, and `None` for any other node. `is_barrier`
/// identifies nodes that do no work and need not be awaited, such as the node that marks the completion of a module.
pub(crate) fn add_releases<N: Clone + Eq + Hash + Ord>(
    graph: &mut Graph<N>,
    release: impl Fn(&N) -> Option<N>,
    is_barrier: impl Fn(&N) -> bool,
) {
    // A sink is a node on which no other work depends. A release needs edges only to the sinks among the dependents,
    // because those in turn wait for all other dependents.
    let is_sink = |node: &N| !is_barrier(node) && graph.dependents(node).all(&is_barrier);
    let awaited = |resource: &N| -> BTreeSet<N> {
        let mut awaited = BTreeSet::from([resource.clone()]);
        let users = graph.transitive_dependents([resource]).into_iter();
        for user in users.filter(|user| *user != resource) {
            if is_sink(user) {
                awaited.insert(user.clone());
            }
            awaited.extend(release(user));
        }
        awaited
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
