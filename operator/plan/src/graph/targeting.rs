//! Restricts the graph to a [`Selection`].
//!
//! Targeting a resource includes its dependencies, and excluding one omits its dependents. A root output remains if all
//! its resources do. Individual instances are filtered later, when the walk expands a resource.
//!
//! An *orphan* is a resource that is in the state but not in the configuration. A module is retained as a whole if its
//! `Close` node is, because that node depends on everything in the module.

use std::collections::HashSet;

use ashlar_addr::{AbsResource, ResourceInstance, Target};
use ashlar_graph::Graph;
use ashlar_state::State;

use super::{GraphInputs, Node};
use crate::model::Selection;

/// Removes the nodes that are not selected.
pub(crate) fn select(graph: &mut Graph<Node>, inputs: &GraphInputs<'_>) {
    if inputs.selection.is_whole() {
        return;
    }

    let mut retained = graph.transitive_dependencies(selected_resources(graph, inputs));

    // Add the nodes that accompany the retained ones, until none is missing. A retained resource brings its action
    // triggers, which may depend on further resources. A module that is retained as a whole brings its orphans, because
    // the graph of an apply has no edge to them.
    loop {
        let is_missing = |node: &&Node| match node {
            Node::Trigger(resource, ..) => {
                !retained.contains(*node) && retained.contains(&Node::Resource(resource.clone()))
            }
            // A requested action is always retained. The selection only restricts the resources that call it.
            Node::Request(_) => !retained.contains(*node),
            Node::Orphan(resource) if inputs.applying => {
                !retained.contains(*node) && retained.contains(&Node::Close(resource.module.config()))
            }
            _ => false,
        };
        let missing: Vec<&Node> = graph.nodes().filter(is_missing).collect();
        if missing.is_empty() {
            break;
        }
        retained.extend(graph.transitive_dependencies(missing));
    }

    // Whether the selection leaves out any instance of the orphan.
    let is_partial = |orphan: &AbsResource| {
        stored_instances(orphan, inputs.state).any(|instance| !inputs.selection.includes_directly(&instance))
    };
    let retained = with_outputs(graph, retained, is_partial);
    *graph = graph.subgraph(|node| retained.contains(node));
}

/// Adds the root outputs that depend on a retained resource and on no omitted one, with their dependencies.
/// An orphan for which `is_partial` is true counts as omitted, unless its whole module is retained.
pub(super) fn with_outputs<'g>(
    graph: &'g Graph<Node>,
    mut retained: HashSet<&'g Node>,
    is_partial: impl Fn(&AbsResource) -> bool,
) -> HashSet<&'g Node> {
    let resources = graph.nodes().filter(|node| is_targetable(node));
    let (selected, omitted): (Vec<&Node>, Vec<&Node>) = resources.partition(|node| match node {
        Node::Orphan(orphan) if is_partial(orphan) => retained.contains(&Node::Close(orphan.module.config())),
        _ => retained.contains(*node),
    });

    let stale = graph.transitive_dependents(omitted);
    let outputs = graph
        .transitive_dependents(selected)
        .into_iter()
        .filter(|node| matches!(node, Node::Output(module, _) if module.is_root()) && !stale.contains(*node));
    retained.extend(graph.transitive_dependencies(outputs));
    retained
}

fn is_targetable(node: &Node) -> bool {
    matches!(node, Node::Resource(_) | Node::Orphan(_))
}

/// The selected resources, before their dependencies are added.
fn selected_resources<'g>(graph: &'g Graph<Node>, inputs: &GraphInputs<'_>) -> Vec<&'g Node> {
    let Selection { targets, excludes } = inputs.selection;
    if !targets.is_empty() {
        return graph
            .nodes()
            .filter(|node| touches(targets, node, inputs.state))
            .collect();
    }

    let mut omitted: HashSet<&Node> = HashSet::new();
    for excluded in graph.nodes().filter(|node| touches(excludes, node, inputs.state)) {
        // Only the dependents are omitted here. The resource itself may have instances that are not excluded, which
        // `has_remainder` decides.
        let mut dependents = graph.transitive_dependents([excluded]);
        dependents.remove(excluded);
        omitted.extend(dependents);
    }

    let has_remainder = |node: &Node| match node {
        Node::Resource(resource) => !excludes.iter().any(|address| address.contains_all(resource)),
        Node::Orphan(resource) => stored_instances(resource, inputs.state)
            .any(|instance| inputs.selection.includes_directly(&instance)),
        _ => false,
    };
    graph
        .nodes()
        .filter(|node| !omitted.contains(*node) && has_remainder(node))
        .collect()
}

/// Whether the addresses match at least part of a resource or orphan.
fn touches(addresses: &[Target], node: &Node, state: &State) -> bool {
    match node {
        Node::Resource(resource) => addresses.iter().any(|address| address.overlaps(resource)),
        Node::Orphan(resource) => stored_instances(resource, state)
            .any(|instance| addresses.iter().any(|address| address.contains(&instance))),
        _ => false,
    }
}

fn stored_instances(resource: &AbsResource, state: &State) -> impl Iterator<Item = ResourceInstance> {
    state
        .resources
        .get(resource)
        .into_iter()
        .flat_map(|stored| stored.instances.keys())
        .map(move |key| resource.instance(key.clone()))
}

#[cfg(test)]
mod tests;
