//! Builds the graph in a sequence of passes.
//!
//! An *orphan* is a resource that is in the state but not in the configuration.

use std::sync::Arc;

use ashlar_addr::{ConfigAction, ConfigResource, Mode, Module as ModuleAddr, ModuleInstance, ProviderConfig};
use ashlar_config::{ActionConfig, LoadedModule, Tree};
use ashlar_graph::Graph;
use ashlar_state::State;

use super::{
    GraphInputs, Node, add_releases, import_resource, is_ephemeral,
    references::{NodeReferences, node_references},
    targeting::select,
    triggers::{calling_resources, uses_caller},
};

/// One stage of building the graph.
pub type Pass = fn(&mut Graph<Node>, &GraphInputs<'_>);

/// The passes with their names, in execution order.
pub const PASSES: &[(&str, Pass)] = &[
    ("variables", add_variables),
    ("locals", add_locals),
    ("resources", add_resources),
    ("orphans", add_orphans),
    ("outputs", add_outputs),
    ("checks", add_checks),
    ("actions", add_actions),
    ("triggers", add_triggers),
    ("providers", link_providers),
    ("modules", link_modules),
    (AWAITED_ORPHANS_PASS, await_orphans),
    ("references", link_references),
    ("selection", select),
    ("releases", add_release_nodes),
];

/// The last pass before targeting removes nodes.
pub(crate) const LAST_UNTARGETED_PASS: &str = "references";

const AWAITED_ORPHANS_PASS: &str = "awaited-orphans";

/// Builds the graph without targeting, which must not affect the dependencies recorded in the state.
pub fn build_untargeted(inputs: &GraphInputs<'_>) -> Graph<Node> {
    build(inputs, Some(LAST_UNTARGETED_PASS))
}

/// Runs the passes up to and including the one called `until` (all of them if `None`).
pub fn build(inputs: &GraphInputs<'_>, until: Option<&str>) -> Graph<Node> {
    build_with(inputs, until, OrphanEdges::Include)
}

/// Whether the dependents of a module wait for its orphans. The edges to orphans can form a cycle, and the planner then
/// builds the graph again without them.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum OrphanEdges {
    Include,
    Omit,
}

/// Like [`build`], with a choice about the edges to orphans.
pub(crate) fn build_with(
    inputs: &GraphInputs<'_>,
    until: Option<&str>,
    orphan_edges: OrphanEdges,
) -> Graph<Node> {
    let mut graph = Graph::new();
    for (name, pass) in PASSES {
        if orphan_edges == OrphanEdges::Include || *name != AWAITED_ORPHANS_PASS {
            pass(&mut graph, inputs);
        }
        if until == Some(*name) {
            break;
        }
    }
    graph
}

/// Adds a node for each name that `names` returns for each module.
fn add<'a, N>(
    graph: &mut Graph<Node>,
    inputs: &GraphInputs<'a>,
    names: impl Fn(&'a LoadedModule) -> N,
    node: fn(ModuleAddr, Arc<str>) -> Node,
) where
    N: Iterator<Item = &'a Arc<str>> + 'a,
{
    for (path, member) in &inputs.tree.members {
        for name in names(member) {
            graph.add(node(path.clone(), name.clone()));
        }
    }
}

/// Adds the variables and their validations. Root variables already have values, so they get a node only to report an
/// invalid value.
fn add_variables(graph: &mut Graph<Node>, inputs: &GraphInputs<'_>) {
    for (path, member) in &inputs.tree.members {
        let variables = &member.module.variables;
        for (name, variable) in variables {
            if !path.is_root() || inputs.refused.contains_key(name) {
                graph.add(Node::Variable(path.clone(), name.clone()));
            }
            if !variable.validations.is_empty() {
                graph.add(Node::Validation(path.clone(), name.clone()));
            }
        }
    }
}

fn add_locals(graph: &mut Graph<Node>, inputs: &GraphInputs<'_>) {
    add(graph, inputs, |member| member.module.locals.keys(), Node::Local);
}

fn add_resources(graph: &mut Graph<Node>, inputs: &GraphInputs<'_>) {
    for (path, member) in &inputs.tree.members {
        for resource in member.module.resources.keys() {
            graph.add(Node::Resource(resource.within_config(path.clone())));
        }
    }
    for (resource, _) in undeclared_imports(inputs.tree, inputs.state) {
        graph.add(Node::Resource(resource));
    }
}

fn add_orphans(graph: &mut Graph<Node>, inputs: &GraphInputs<'_>) {
    for resource in inputs.state.resources.keys() {
        if !graph.contains(&Node::Resource(resource.config())) {
            graph.add(Node::Orphan(resource.clone()));
        }
    }
}

fn add_outputs(graph: &mut Graph<Node>, inputs: &GraphInputs<'_>) {
    add(graph, inputs, |member| member.module.outputs.keys(), Node::Output);
}

fn add_checks(graph: &mut Graph<Node>, inputs: &GraphInputs<'_>) {
    add(graph, inputs, |member| member.module.checks.keys(), Node::Check);
}

fn actions(tree: &Tree) -> impl Iterator<Item = (Node, &ActionConfig)> {
    tree.members.iter().flat_map(|(path, member)| {
        member.module.actions.iter().map(|((kind, name), config)| {
            let action = ConfigAction {
                module: path.clone(),
                kind: kind.clone(),
                name: name.clone(),
            };
            (Node::Action(action), config)
        })
    })
}

fn add_actions(graph: &mut Graph<Node>, inputs: &GraphInputs<'_>) {
    for (action, _) in actions(inputs.tree) {
        graph.add(action);
    }
}

/// Adds a node for each action that the user asked to invoke. If the user asked for none, adds the entries of each
/// resource's `action_trigger` blocks instead. The first entry depends on the resource, and each later entry on the one
/// before it.
fn add_triggers(graph: &mut Graph<Node>, inputs: &GraphInputs<'_>) {
    for action in inputs.invoke {
        graph.depend(Node::Request(action.clone()), Node::Action(action.config()));
        if uses_caller(inputs.tree, inputs.schemas, &action.config()) {
            for resource in calling_resources(inputs.tree, &action.config(), inputs.selection) {
                graph.depend(Node::Request(action.clone()), Node::Resource(resource));
            }
        }
    }
    if !inputs.invoke.is_empty() {
        return;
    }

    for (path, member) in &inputs.tree.members {
        for (resource, config) in &member.module.resources {
            let resource = resource.within_config(path.clone());
            let mut last = Node::Resource(resource.clone());
            for (block, trigger) in config.lifecycle.action_triggers.iter().enumerate() {
                for index in 0..trigger.entries().len() {
                    let node = Node::Trigger(resource.clone(), block, index);
                    graph.depend(node.clone(), last);
                    last = node;
                }
            }
        }
    }
}

fn link_providers(graph: &mut Graph<Node>, inputs: &GraphInputs<'_>) {
    for (path, member) in &inputs.tree.members {
        for (resource, config) in &member.module.resources {
            let node = Node::Resource(resource.within_config(path.clone()));
            graph.depend(node, Node::Provider(config.provider_config.clone()));
        }
    }
    for (action, config) in actions(inputs.tree) {
        graph.depend(action, Node::Provider(config.provider_config.clone()));
    }
    for (resource, provider) in undeclared_imports(inputs.tree, inputs.state) {
        graph.depend(Node::Resource(resource), Node::Provider(provider));
    }

    for (resource, state) in &inputs.state.resources {
        let orphan = Node::Orphan(resource.clone());
        // A data source only leaves the state, which needs no provider.
        if graph.contains(&orphan) && resource.resource.mode == Mode::Managed {
            graph.depend(orphan, Node::Provider(state.provider.clone()));
        }
    }
}

/// Orders the contents of each child module, including nested calls, between its `Call` and `Close` nodes.
fn link_modules(graph: &mut Graph<Node>, inputs: &GraphInputs<'_>) {
    let is_in_call = |node: &&Node| node.module().and_then(|path| inputs.tree.call(path)).is_some();
    let nodes: Vec<Node> = graph.nodes().filter(is_in_call).cloned().collect();

    for path in inputs.tree.members.keys().filter(|path| !path.is_root()) {
        let call = Node::Call(path.clone());
        let close = Node::Close(path.clone());
        graph.depend(close.clone(), call.clone());
        if let Some(parent) = path.parent().filter(|parent| !parent.is_root()) {
            graph.depend(call, Node::Call(parent.clone()));
            graph.depend(Node::Close(parent), close);
        }
    }

    for node in nodes {
        let Some(module) = node.module().cloned() else {
            continue;
        };
        graph.depend(node.clone(), Node::Call(module.clone()));
        graph.depend(Node::Close(module), node);
    }

    for (module, orphan) in module_orphans(graph, inputs) {
        graph.depend(orphan, Node::Call(module));
    }
}

/// Makes the completion of each child module wait for the module's orphans. The graph of an apply has no such edges.
fn await_orphans(graph: &mut Graph<Node>, inputs: &GraphInputs<'_>) {
    if inputs.applying {
        return;
    }
    for (module, orphan) in module_orphans(graph, inputs) {
        graph.depend(Node::Close(module), orphan);
    }
}

/// The orphan nodes in child modules, each with its module. If a module call was removed, its orphans are omitted: they
/// are not attributed to the calling module.
fn module_orphans(graph: &Graph<Node>, inputs: &GraphInputs<'_>) -> Vec<(ModuleAddr, Node)> {
    let with_module = |node: &Node| {
        let Node::Orphan(resource) = node else { return None };
        let module = resource.module.config();
        inputs.tree.call(&module)?;
        let has_instances = !inputs.state.resources.get(resource)?.instances.is_empty();
        has_instances.then(|| (module, node.clone()))
    };
    graph.nodes().filter_map(with_module).collect()
}

fn link_references(graph: &mut Graph<Node>, inputs: &GraphInputs<'_>) {
    let mut edges = Vec::new();
    for (node, NodeReferences { nodes, .. }) in node_references(inputs, graph).enumerate() {
        let dependencies = nodes.iter().filter_map(|dependency| graph.index_of(dependency));
        edges.extend(dependencies.map(|dependency| (node, dependency)));
    }

    for (node, dependency) in edges {
        graph.link(node, dependency);
    }
}

fn add_release_nodes(graph: &mut Graph<Node>, _: &GraphInputs<'_>) {
    let release = |node: &Node| match node {
        Node::Resource(resource) if is_ephemeral(resource) => Some(Node::Release(resource.clone())),
        _ => None,
    };
    add_releases(graph, release, |node| matches!(node, Node::Close(_)));
}

/// The import targets that are in neither the configuration nor the state. Their configuration can be generated.
pub(crate) fn undeclared_imports<'a>(
    tree: &'a Tree,
    state: &'a State,
) -> impl Iterator<Item = (ConfigResource, ProviderConfig)> {
    let imports = tree.root().imports.iter().map(import_resource);
    let undeclared = imports.filter(|resource| {
        let managed = resource.resource.within(ModuleInstance::root());
        tree.resource(resource).is_none() && !state.resources.contains_key(&managed)
    });
    undeclared.filter_map(|resource| {
        let provider = tree.provider_of_undeclared_import(&resource)?;
        Some((resource, provider))
    })
}
