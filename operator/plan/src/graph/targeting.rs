//! Restricts the graph to a [`Selection`].
//!
//! Targeting a resource includes its dependencies, and excluding one omits its dependents. A root output remains if all
//! its resources do. Individual instances are filtered later, when the walk expands a resource.

use std::collections::HashSet;

use ashlar_addr::{AbsResource, ConfigResource, ResourceInstance, Target};
use ashlar_graph::Graph;

use crate::{
    graph::node::{Node, Sight},
    model::Selection,
};

/// Removes the nodes that are not selected.
pub(crate) fn select(graph: &mut Graph<Node>, sight: &Sight<'_>) {
    if sight.selection.is_whole() {
        return;
    }
    let mut kept = graph.needed_by(chosen(graph, sight));
    // A resource includes its action triggers, which may depend on further resources.
    loop {
        let comes = |node: &&Node| match node {
            Node::Trigger(resource, ..) => {
                !kept.contains(*node) && kept.contains(&Node::Resource(resource.clone()))
            }
            _ => false,
        };
        let triggers: Vec<&Node> = graph.nodes().filter(comes).collect();
        if triggers.is_empty() {
            break;
        }
        kept.extend(graph.needed_by(triggers));
    }
    // An output is up to date if it is downstream of a selected resource and of no omitted one.
    let resources = graph.nodes().filter(|node| is_targetable(node));
    let (selected, omitted): (Vec<&Node>, Vec<&Node>) = resources.partition(|node| kept.contains(*node));
    let stale = graph.needing(omitted);
    let outputs = graph
        .needing(selected)
        .into_iter()
        .filter(|node| matches!(node, Node::Output(module, _) if module.is_root()) && !stale.contains(*node));
    let with_outputs = graph.needed_by(outputs);
    let part = graph.part(|node| kept.contains(node) || with_outputs.contains(node));
    *graph = part;
}

fn is_targetable(node: &Node) -> bool {
    matches!(node, Node::Resource(_) | Node::Orphan(_))
}

/// The selected resources, before their dependencies are added.
fn chosen<'g>(graph: &'g Graph<Node>, sight: &Sight<'_>) -> Vec<&'g Node> {
    let Selection { targets, excludes } = sight.selection;
    let nodes = || graph.nodes().filter(|node| is_targetable(node));
    if !targets.is_empty() {
        return nodes()
            .filter(|node| match node {
                Node::Resource(resource) => targets.iter().any(|target| target.concerns(resource)),
                Node::Orphan(resource) => {
                    stored(sight, resource).any(|one| sight.selection.takes_alone(&one))
                }
                _ => false,
            })
            .collect();
    }
    let mut excluded: HashSet<&Node> = HashSet::new();
    for node in nodes() {
        let (some, all) = match node {
            Node::Resource(resource) => of_resource(excludes, resource),
            Node::Orphan(resource) => {
                let mut left = stored(sight, resource).map(|one| !sight.selection.takes_alone(&one));
                let none = left.clone().all(|left| left);
                (left.any(|left| left), none)
            }
            _ => (false, false),
        };
        if all {
            excluded.insert(node);
        }
        if some {
            let users = graph.needing([node]);
            excluded.extend(
                users
                    .into_iter()
                    .filter(|user| *user != node && is_targetable(user)),
            );
        }
    }
    nodes().filter(|node| !excluded.contains(node)).collect()
}

/// Returns whether the targets match any instance of the resource, and whether they match all.
fn of_resource(named: &[Target], resource: &ConfigResource) -> (bool, bool) {
    let some = named.iter().any(|target| target.concerns(resource));
    (some, named.iter().any(|target| target.contains_all(resource)))
}

fn stored<'s>(
    sight: &Sight<'s>,
    resource: &AbsResource,
) -> impl Iterator<Item = ResourceInstance> + Clone + use<'s> {
    let found = sight.state.resources.get_key_value(resource);
    found.into_iter().flat_map(|(resource, state)| {
        let keys = state.instances.keys();
        keys.map(move |key| resource.instance(key.clone()))
    })
}

#[cfg(test)]
mod tests;
