//! Restricts the graph to a [`Selection`].
//!
//! Targeting a resource includes its dependencies, and excluding one omits its dependents. A root output remains if all
//! its resources do. Individual instances are filtered later, when the walk expands a resource.

use std::collections::HashSet;

use ashlar_addr::AbsResource;
use ashlar_graph::Graph;

use super::{GraphInputs, Node};
use crate::model::Selection;

/// Removes the nodes that are not selected.
pub(crate) fn select(graph: &mut Graph<Node>, inputs: &GraphInputs<'_>) {
    if inputs.selection.is_whole() {
        return;
    }
    let mut retained = graph.transitive_dependencies(selected_resources(graph, inputs));
    // A resource includes its action triggers, which may depend on further resources.
    loop {
        let is_missing_trigger = |node: &&Node| match node {
            Node::Trigger(resource, ..) => {
                !retained.contains(*node) && retained.contains(&Node::Resource(resource.clone()))
            }
            _ => false,
        };
        let triggers: Vec<&Node> = graph.nodes().filter(is_missing_trigger).collect();
        if triggers.is_empty() {
            break;
        }
        retained.extend(graph.transitive_dependencies(triggers));
    }
    let retained = with_outputs(graph, retained, is_targetable);
    *graph = graph.subgraph(|node| retained.contains(node));
}

/// Adds the root outputs that depend on a retained resource and on no omitted one, with their dependencies.
pub(super) fn with_outputs<'g>(
    graph: &'g Graph<Node>,
    mut retained: HashSet<&'g Node>,
    is_resource: fn(&Node) -> bool,
) -> HashSet<&'g Node> {
    let resources = graph.nodes().filter(|node| is_resource(node));
    let (selected, omitted): (Vec<&Node>, Vec<&Node>) = resources.partition(|node| retained.contains(*node));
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
    let nodes = || graph.nodes().filter(|node| is_targetable(node));
    // For each stored instance of an orphaned resource, whether it is selected.
    let is_selected = |resource: &'g AbsResource| {
        let stored = inputs.state.resources.get(resource);
        let keys = stored.into_iter().flat_map(|stored| stored.instances.keys());
        keys.map(|key| {
            inputs
                .selection
                .includes_directly(&resource.instance(key.clone()))
        })
    };
    if !targets.is_empty() {
        return nodes()
            .filter(|node| match node {
                Node::Resource(resource) => targets.iter().any(|target| target.overlaps(resource)),
                Node::Orphan(resource) => is_selected(resource).any(|selected| selected),
                _ => false,
            })
            .collect();
    }
    let mut excluded: HashSet<&Node> = HashSet::new();
    for node in nodes() {
        let (any_excluded, all_excluded) = match node {
            Node::Resource(resource) => (
                excludes.iter().any(|target| target.overlaps(resource)),
                excludes.iter().any(|target| target.contains_all(resource)),
            ),
            Node::Orphan(resource) => (
                is_selected(resource).any(|selected| !selected),
                is_selected(resource).all(|selected| !selected),
            ),
            _ => (false, false),
        };
        if all_excluded {
            excluded.insert(node);
        }
        if any_excluded {
            let dependents = graph.transitive_dependents([node]);
            excluded.extend(
                dependents
                    .into_iter()
                    .filter(|dependent| *dependent != node && is_targetable(dependent)),
            );
        }
    }
    nodes().filter(|node| !excluded.contains(node)).collect()
}

#[cfg(test)]
mod tests;
