//! The parts of the graph that destroy, refresh-only, invoke and query runs use.
//!
//! The planner builds the graph of the whole configuration, and then reduces it with one of these functions to the
//! nodes that must be evaluated. An *invoke* run only executes the `action` blocks that the user names, and each of
//! those is a *request* (`Node::Request`). A *query* only runs `list` blocks.

use std::collections::{BTreeSet, HashSet};

use ashlar_addr::{AbsResource, ConfigResource, Mode as ResourceMode};
use ashlar_config::Tree;
use ashlar_graph::Graph;
use ashlar_state::State;

use super::{Node, condition_nodes, is_ephemeral, targeting::with_outputs, triggers::destroy_actions};

/// The nodes needed to configure the providers of the removed resources, and to evaluate their `prevent_destroy` and
/// their destroy actions.
pub(crate) fn destroy_subgraph(
    graph: &Graph<Node>,
    tree: &Tree,
    state: &State,
    removed: &HashSet<AbsResource>,
) -> Graph<Node> {
    let mut needed = Vec::new();
    let removed = state
        .resources
        .iter()
        .filter(|(resource, _)| removed.contains(resource));
    for (resource, stored) in removed {
        let config = tree.resource(&resource.config());
        let provider = config.map(|config| &config.provider_config);
        needed.push(Node::Provider(provider.unwrap_or(&stored.provider).clone()));

        let actions = destroy_actions(tree, &resource.config());
        needed.extend(actions.into_iter().map(Node::Action));

        if let Some(expr) = config.and_then(|config| config.lifecycle.prevent_destroy_when.as_ref()) {
            let module = resource.module.config();
            let referenced = condition_nodes(tree, &module, expr)
                .into_iter()
                .chain([Node::Call(module)]);
            needed.extend(referenced.filter(|node| graph.contains(node)));
        }
    }
    stored_value_subgraph(graph, needed)
}

/// The nodes in `stack` and their dependencies, for a run in which resources take their values from the state.
///
/// Such a resource depends only on the expansion of its module (`Node::Call`). Ephemeral resources are not stored, so
/// they keep all dependencies. *Orphans*, the resources that are in the state but not in the configuration, have no
/// value and are omitted.
fn stored_value_subgraph(graph: &Graph<Node>, mut stack: Vec<Node>) -> Graph<Node> {
    let mut needed = Graph::new();
    let mut seen = BTreeSet::new();
    while let Some(node) = stack.pop() {
        if !seen.insert(node.clone()) {
            continue;
        }
        needed.add(node.clone());

        let is_stored = matches!(&node, Node::Resource(resource) if !is_ephemeral(resource));
        for dependency in graph.dependencies(&node) {
            let is_needed = match dependency {
                Node::Call(_) => true,
                Node::Orphan(_) => false,
                _ => !is_stored,
            };
            if !is_needed {
                continue;
            }
            needed.depend(node.clone(), dependency.clone());
            stack.push(dependency.clone());
        }
    }
    needed
}

/// The requests and their dependencies. A root output is included if it depends on a resource among those dependencies,
/// and on no resource outside them.
pub(crate) fn invoke_subgraph(graph: &Graph<Node>) -> Graph<Node> {
    let needed = graph.transitive_dependencies(graph.nodes().filter(|node| matches!(node, Node::Request(_))));
    let retained: BTreeSet<_> = with_outputs(graph, needed, |_| false).into_iter().collect();

    // `Graph::subgraph` would insert the nodes in another order, which would change the digests of plans.
    let mut subgraph = Graph::new();
    for node in retained {
        subgraph.add(node.clone());
        for dependency in graph.dependencies(node) {
            subgraph.depend(node.clone(), dependency.clone());
        }
    }
    subgraph
}

/// The `list` blocks and their dependencies.
pub(crate) fn query_subgraph(graph: &Graph<Node>) -> Graph<Node> {
    let lists = graph
        .nodes()
        .filter(|node| matches!(node, Node::Resource(resource) if is_list(resource)));
    let retained = graph.transitive_dependencies(lists);
    graph.subgraph(|node| retained.contains(node))
}

pub(crate) fn is_list(resource: &ConfigResource) -> bool {
    resource.resource.mode == ResourceMode::List
}

/// The nodes that a refresh-only apply evaluates again: checks, output preconditions, requested actions and ephemeral
/// resources.
pub(crate) fn refresh_only_subgraph(graph: &Graph<Node>, tree: &Tree) -> Graph<Node> {
    let is_evaluated = |node: &&Node| match node {
        Node::Check(..) | Node::Request(_) => true,
        Node::Output(module, name) => {
            let member = tree.members.get(module);
            let output = member.and_then(|member| member.module.outputs.get(name));
            output.is_some_and(|output| !output.preconditions.is_empty())
        }
        Node::Resource(resource) => is_ephemeral(resource),
        _ => false,
    };
    stored_value_subgraph(graph, graph.nodes().filter(is_evaluated).cloned().collect())
}
