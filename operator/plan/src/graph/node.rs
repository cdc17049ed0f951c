//! The nodes of the graph, and the inputs that it is built from.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
    sync::Arc,
};

use ashlar_addr::{
    AbsResource, ActionInstance, ConfigAction, ConfigResource, Mode, Module as ModuleAddr, ProviderConfig,
};
pub use ashlar_config::missing_provider;
use ashlar_config::{Member, Tree};
use ashlar_diag::{Diag, Diags};
use ashlar_graph::Graph;
use ashlar_state::State;

use crate::{
    graph::{
        references::{Needs, needs},
        targeting::select,
    },
    model::{Schemas, Selection},
    runtime::{
        ephemeral::{self, is_ephemeral},
        imports::made_up,
    },
};

/// An item of the configuration or the state that planning visits.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Node {
    /// A provider configuration.
    Provider(ProviderConfig),
    /// The expansion of a module call. Every node in the module depends on it.
    Call(ModuleAddr),
    /// A variable of a called module, or one of the root module that has no value.
    Variable(ModuleAddr, Arc<str>),
    /// The validation rules of a variable. References to the variable depend on this node too.
    Validation(ModuleAddr, Arc<str>),
    /// A local value.
    Local(ModuleAddr, Arc<str>),
    /// A resource or data source in the configuration, with all its instances.
    Resource(ConfigResource),
    /// A resource that is in the state but not in the configuration. Each module instance has its own node.
    Orphan(AbsResource),
    /// An output.
    Output(ModuleAddr, Arc<str>),
    /// A check.
    Check(ModuleAddr, Arc<str>),
    /// The completion of a child module. It depends on every node in the module.
    Close(ModuleAddr),
    /// The configuration of all instances of an action.
    Action(ConfigAction),
    /// An entry of an `action_trigger` block: the resource, the block index and the entry index.
    Trigger(ConfigResource, usize, usize),
    /// An action that the user asked to invoke.
    Request(ActionInstance),
    /// Closes an ephemeral resource after its dependents, even if they failed.
    Release(ConfigResource),
}

impl Node {
    /// The module that contains the node. Orphans and requests have none.
    pub fn module(&self) -> Option<&ModuleAddr> {
        match self {
            Node::Call(module)
            | Node::Variable(module, _)
            | Node::Validation(module, _)
            | Node::Local(module, _)
            | Node::Output(module, _)
            | Node::Check(module, _)
            | Node::Close(module) => Some(module),
            Node::Resource(resource) | Node::Release(resource) => Some(&resource.module),
            Node::Trigger(resource, ..) => Some(&resource.module),
            Node::Action(action) => Some(&action.module),
            Node::Provider(provider) => Some(&provider.module),
            Node::Orphan(_) | Node::Request(_) => None,
        }
    }
}

impl fmt::Display for Node {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let dot = |module: &ModuleAddr| if module.is_root() { "" } else { "." };
        match self {
            Node::Provider(provider) => write!(f, "{provider}"),
            Node::Call(module) => write!(f, "{module} (expand)"),
            Node::Variable(module, name) => write!(f, "{module}{}var.{name}", dot(module)),
            Node::Validation(module, name) => write!(f, "{module}{}var.{name} (validation)", dot(module)),
            Node::Local(module, name) => write!(f, "{module}{}local.{name}", dot(module)),
            Node::Resource(resource) => write!(f, "{resource}"),
            Node::Orphan(resource) => write!(f, "{resource} (only in state)"),
            Node::Output(module, name) => write!(f, "{module}{}output.{name}", dot(module)),
            Node::Check(module, name) => write!(f, "{module}{}check.{name}", dot(module)),
            Node::Close(module) => write!(f, "{module} (close)"),
            Node::Action(action) => write!(f, "{action}"),
            Node::Trigger(resource, block, at) => {
                write!(f, "{resource}.lifecycle.action_trigger[{block}].actions[{at}]")
            }
            Node::Request(action) => write!(f, "{action} (invoke)"),
            Node::Release(resource) => write!(f, "{resource} (close)"),
        }
    }
}

/// The inputs that a graph is built from.
pub struct Sight<'a> {
    /// The configuration.
    pub tree: &'a Tree,
    /// The prior state.
    pub state: &'a State,
    /// The provider schemas, which are needed to distinguish references from iterator names in a block.
    pub schemas: &'a Schemas,
    /// The actions that the user asked to invoke. If there are any, action triggers are ignored.
    pub invoke: &'a [ActionInstance],
    /// The errors of root variables with invalid values.
    pub refused: &'a BTreeMap<Arc<str>, Diags>,
    /// The targeted or excluded addresses.
    pub selection: &'a Selection,
    /// Whether the graph is for an apply. Imports are complete by then, so their references add no edges.
    pub applying: bool,
}

/// One stage of building the graph.
pub type Pass = fn(&mut Graph<Node>, &Sight<'_>);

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
    ("references", link_references),
    ("selection", select),
    ("releases", add_releases),
];

/// The last pass before targeting removes nodes.
const WHOLE: &str = "references";

/// Builds the graph without targeting, which must not affect the dependencies recorded in the state.
pub fn build_whole(sight: &Sight<'_>) -> Graph<Node> {
    build(sight, Some(WHOLE))
}

/// Runs the passes up to and including the one called `until` (all of them if `None`).
pub fn build(sight: &Sight<'_>, until: Option<&str>) -> Graph<Node> {
    let mut graph = Graph::new();
    for (name, pass) in PASSES {
        pass(&mut graph, sight);
        if until == Some(*name) {
            break;
        }
    }
    graph
}

/// Reports each dependency cycle.
pub fn cycle_faults(graph: &Graph<Node>) -> Diags {
    let fault = |group: Vec<Node>| {
        let names: Vec<String> = group.iter().map(Node::to_string).collect();
        let detail = "These objects depend on each other. Remove a reference or a depends_on entry to break the cycle.";
        ashlar_config::cycle_error(&names, detail)
    };
    match graph.sorted_indexes() {
        Some(_) => Diags::new(),
        None => graph.cycles().into_iter().map(fault).collect(),
    }
}

/// Reports orphaned objects whose provider configuration was removed. No other configuration may destroy them.
pub fn provider_faults(graph: &Graph<Node>, sight: &Sight<'_>) -> Diags {
    let mut faults = Diags::new();
    for node in graph.nodes() {
        let Node::Orphan(resource) = node else { continue };
        let Some(state) = sight.state.resources.get(resource) else {
            continue;
        };
        if resource.resource.mode == Mode::Data || is_present(sight.tree, &state.provider) {
            continue;
        }
        for (key, instance) in &state.instances {
            let current = instance.current.iter().map(|_| String::new());
            let deposed = instance
                .deposed
                .keys()
                .map(|key| format!(" (deposed object {key})"));
            faults.extend(current.chain(deposed).map(|which| {
                let detail = format!(
                    "Destroying {}{which} requires {}, which is no longer in the configuration. Restore \
                     that provider block until the object is destroyed.",
                    resource.instance(key.clone()),
                    state.provider
                );
                Diag::error("Provider configuration not present", detail)
            }));
        }
    }
    faults
}

/// Whether the provider configuration exists. A default configuration in the root module needs no block.
fn is_present(tree: &Tree, provider: &ProviderConfig) -> bool {
    provider.module.is_root() && provider.alias.is_none() || tree.provider_block(provider).is_some()
}

/// Adds a node for each name that `names` returns for each module.
fn add<'a, N>(
    graph: &mut Graph<Node>,
    sight: &Sight<'a>,
    names: impl Fn(&'a Member) -> N,
    node: fn(ModuleAddr, Arc<str>) -> Node,
) where
    N: Iterator<Item = &'a Arc<str>> + 'a,
{
    for (path, member) in &sight.tree.members {
        for name in names(member) {
            graph.add(node(path.clone(), name.clone()));
        }
    }
}

/// Root variables already have values, so they need a node only to report an invalid one.
fn add_variables(graph: &mut Graph<Node>, sight: &Sight<'_>) {
    for (path, member) in &sight.tree.members {
        let variables = &member.module.variables;
        for (name, variable) in variables {
            let node = Node::Variable(path.clone(), name.clone());
            let validation = Node::Validation(path.clone(), name.clone());
            if !path.is_root() || sight.refused.contains_key(name) {
                graph.add(node.clone());
            }
            if !variable.validations.is_empty() {
                graph.add(validation.clone());
            }
        }
    }
}

fn add_locals(graph: &mut Graph<Node>, sight: &Sight<'_>) {
    add(graph, sight, |member| member.module.locals.keys(), Node::Local);
}

fn add_resources(graph: &mut Graph<Node>, sight: &Sight<'_>) {
    for (path, member) in &sight.tree.members {
        for resource in member.module.resources.keys() {
            graph.add(Node::Resource(resource.within_config(path.clone())));
        }
    }
    for (resource, _) in made_up(sight.tree, sight.state) {
        graph.add(Node::Resource(resource));
    }
}

fn add_orphans(graph: &mut Graph<Node>, sight: &Sight<'_>) {
    for resource in sight.state.resources.keys() {
        if !graph.contains(&Node::Resource(resource.config())) {
            graph.add(Node::Orphan(resource.clone()));
        }
    }
}

fn add_outputs(graph: &mut Graph<Node>, sight: &Sight<'_>) {
    add(graph, sight, |member| member.module.outputs.keys(), Node::Output);
}

fn add_checks(graph: &mut Graph<Node>, sight: &Sight<'_>) {
    add(graph, sight, |member| member.module.checks.keys(), Node::Check);
}

fn add_actions(graph: &mut Graph<Node>, sight: &Sight<'_>) {
    for (path, member) in &sight.tree.members {
        for (kind, name) in member.module.actions.keys() {
            graph.add(Node::Action(ConfigAction {
                module: path.clone(),
                kind: kind.clone(),
                name: name.clone(),
            }));
        }
    }
}

/// Adds the requested actions or, without any, chains each resource's trigger entries after the resource.
fn add_triggers(graph: &mut Graph<Node>, sight: &Sight<'_>) {
    for action in sight.invoke {
        graph.depend(Node::Request(action.clone()), Node::Action(action.config()));
    }
    if !sight.invoke.is_empty() {
        return;
    }
    for (path, member) in &sight.tree.members {
        for (resource, config) in &member.module.resources {
            let resource = resource.within_config(path.clone());
            let mut last = Node::Resource(resource.clone());
            for (block, trigger) in config.lifecycle.action_triggers.iter().enumerate() {
                for at in 0..trigger.actions.len() {
                    let node = Node::Trigger(resource.clone(), block, at);
                    graph.depend(node.clone(), last);
                    last = node;
                }
            }
        }
    }
}

fn link_providers(graph: &mut Graph<Node>, sight: &Sight<'_>) {
    for (path, member) in &sight.tree.members {
        for (resource, config) in &member.module.resources {
            let node = Node::Resource(resource.within_config(path.clone()));
            graph.depend(node, Node::Provider(config.provider_config.clone()));
        }
    }
    let actions: Vec<Node> = graph
        .nodes()
        .filter(|node| matches!(node, Node::Action(_)))
        .cloned()
        .collect();
    for node in actions {
        let Node::Action(action) = &node else { continue };
        if let Some(config) = sight.tree.action(action) {
            graph.depend(node, Node::Provider(config.provider_config.clone()));
        }
    }
    for (resource, provider) in made_up(sight.tree, sight.state) {
        graph.depend(Node::Resource(resource), Node::Provider(provider));
    }
    for (resource, state) in &sight.state.resources {
        let orphan = Node::Orphan(resource.clone());
        // A data source only leaves the state, which needs no provider.
        if graph.contains(&orphan) && resource.resource.mode == Mode::Managed {
            graph.depend(orphan, Node::Provider(state.provider.clone()));
        }
    }
}

/// Orders the contents of each child module, including nested calls, between its `Call` and `Close` nodes.
fn link_modules(graph: &mut Graph<Node>, sight: &Sight<'_>) {
    let in_modules = graph
        .nodes()
        .filter(|node| node.module().is_some_and(|module| !module.is_root()));
    let nodes: Vec<Node> = in_modules.cloned().collect();
    for path in sight.tree.members.keys().filter(|path| !path.is_root()) {
        let (call, close) = (Node::Call(path.clone()), Node::Close(path.clone()));
        graph.depend(close.clone(), call.clone());
        if let Some(parent) = path.parent().filter(|parent| !parent.is_root()) {
            graph.depend(call, Node::Call(parent.clone()));
            graph.depend(Node::Close(parent), close);
        }
    }
    for node in nodes {
        let Some(module) = node
            .module()
            .filter(|module| sight.tree.call(module).is_some())
            .cloned()
        else {
            continue;
        };
        graph.depend(node.clone(), Node::Call(module.clone()));
        graph.depend(Node::Close(module), node);
    }
}

fn link_references(graph: &mut Graph<Node>, sight: &Sight<'_>) {
    let mut edges = Vec::new();
    for (node, Needs { needed, .. }) in needs(sight, graph).enumerate() {
        edges.extend(
            needed
                .iter()
                .filter_map(|dependency| Some((node, graph.index_of(dependency)?))),
        );
    }
    for (node, dependency) in edges {
        graph.link(node, dependency);
    }
}

fn add_releases(graph: &mut Graph<Node>, _: &Sight<'_>) {
    let release = |node: &Node| match node {
        Node::Resource(resource) if is_ephemeral(resource) => Some(Node::Release(resource.clone())),
        _ => None,
    };
    ephemeral::add_releases(graph, release, |node| matches!(node, Node::Close(_)));
}

pub(crate) type Nodes = BTreeSet<Node>;
