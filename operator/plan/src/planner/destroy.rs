//! Plans the removal of the selected objects in destroy mode, after a walk has refreshed the state.
//!
//! Behavior reference: Terraform `internal/terraform/context_plan.go`.

use std::{
    collections::{BTreeMap, BTreeSet, HashSet},
    sync::Arc,
};

use ashlar_addr::{
    AbsResource, ConfigResource, DeposedKey, Mode as ResourceMode, ModuleInstance, ProviderConfig,
    ResourceInstance,
};
use ashlar_config::Tree;
use ashlar_diag::Diags;
use ashlar_graph::{Graph, Turn};
use ashlar_state::{Object, State};
use ashlar_value::{Type, Value};
use futures::{StreamExt, stream::FuturesUnordered};

use crate::{
    graph::{node::Node, references::condition_nodes},
    model::{Action, Change, Check, CheckStatus, Selection},
    planner::walk::Found,
    runtime::{
        engine::Engine,
        ephemeral::is_ephemeral,
        instance::{
            removal::{Removal, kept},
            stored::{read_stored, to_object},
        },
        module_nodes::{add_vacant, checked_address},
        outputs,
        prevent_destroy::Fate,
    },
};

/// The nodes needed to configure the providers of the removed resources and to evaluate their `prevent_destroy`.
pub(crate) fn needs_of_providers(
    graph: &Graph<Node>,
    tree: &Tree,
    state: &State,
    is_removed: impl Fn(&AbsResource) -> bool,
) -> Graph<Node> {
    let mut needed = Vec::new();
    let removed = state
        .resources
        .iter()
        .filter(|(resource, _)| is_removed(resource));
    for (resource, stored) in removed {
        let config = tree.resource(&resource.config());
        let provider = config.map(|config| &config.provider_config);
        needed.push(Node::Provider(provider.unwrap_or(&stored.provider).clone()));
        if let Some(expr) = config.and_then(|config| config.lifecycle.prevent_destroy_when.as_ref()) {
            let module = resource.module.config();
            let read = condition_nodes(&module, expr)
                .into_iter()
                .chain([Node::Call(module)]);
            needed.extend(read.filter(|node| graph.contains(node)));
        }
    }
    needs_of_values(graph, needed)
}

/// The given nodes and their dependencies, when resources take their values from the state. Such a resource depends
/// only on its module's expansion. Ephemeral resources are not stored, so they keep all dependencies.
pub(crate) fn needs_of_values(graph: &Graph<Node>, mut open: Vec<Node>) -> Graph<Node> {
    let mut needed = Graph::new();
    let mut seen = BTreeSet::new();
    while let Some(node) = open.pop() {
        if !seen.insert(node.clone()) {
            continue;
        }
        needed.add(node.clone());
        for dependency in graph.dependencies(&node) {
            let is_stored = matches!(&node, Node::Resource(resource) if !is_ephemeral(resource));
            if is_stored && !matches!(dependency, Node::Call(_)) {
                continue;
            }
            needed.depend(node.clone(), dependency.clone());
            open.push(dependency.clone());
        }
    }
    needed
}

/// Identifies a current or deposed object.
pub(crate) type Which = (ResourceInstance, Option<DeposedKey>);

/// The objects to destroy. A target includes its dependents, and an exclusion protects its dependencies.
/// `extra_dependencies` supplements the dependencies in the state.
pub(crate) fn selected(
    state: &State,
    selection: &Selection,
    more: impl Fn(&ConfigResource) -> Arc<[ConfigResource]>,
) -> HashSet<Which> {
    let whiches = || state.objects().map(|(address, deposed, _)| (address, deposed));
    if selection.is_whole() {
        return whiches().collect();
    }
    let graph = goings(state, whiches(), more);
    let named = graph.nodes().filter(|node| match node {
        Going::Object(which) => selection.takes_alone(&which.0) != selection.targets.is_empty(),
        Going::Users(..) => false,
    });
    let reached = if selection.targets.is_empty() {
        graph.needing(named)
    } else {
        graph.needed_by(named)
    };
    let is_removed = |node: &&Going| reached.contains(*node) != selection.targets.is_empty();
    let removed = graph.nodes().filter(is_removed);
    removed
        .filter_map(|node| match node {
            Going::Object(which) => Some((**which).clone()),
            Going::Users(..) => None,
        })
        .collect()
}

/// A node of the destruction order, in which an object follows its dependents.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Going {
    Object(Box<Which>),
    /// All objects that depend on a resource, in one instance of its module or outside of it.
    Users(ConfigResource, Option<ModuleInstance>),
}

/// Orders objects by `extra_dependencies` and by the dependencies recorded for each instance's current object.
fn goings(
    state: &State,
    whiches: impl Iterator<Item = Which>,
    more: impl Fn(&ConfigResource) -> Arc<[ConfigResource]>,
) -> Graph<Going> {
    let mut graph = Graph::new();
    for (address, deposed) in whiches {
        let (module, own) = (&address.resource.module, address.resource.config());
        let object = graph.insert(Going::Object(Box::new((address.clone(), deposed))));
        let recorded = state
            .current(&address)
            .map(|current| current.dependencies.clone());
        for dependency in recorded
            .iter()
            .flat_map(|all| all.iter())
            .chain(more(&own).iter())
        {
            // Instances of one module do not depend on each other.
            let within = (dependency.module == own.module).then(|| module.clone());
            let users = graph.insert(Going::Users(dependency.clone(), within));
            graph.link(users, object);
        }
        for within in [None, Some(module.clone())] {
            let users = graph.insert(Going::Users(own.clone(), within));
            graph.link(object, users);
        }
    }
    graph
}

/// Replaces what the ordinary plan found by the removal of the objects that are selected and, if those are all, of all outputs.
pub(crate) async fn plan_removals(engine: &Engine<'_>, found: &mut Found, selection: &Selection) {
    found.changes.clear();
    // What changed outside is taken over by that.
    found.drift.clear();
    found.indexed = 0;
    found.by_resource.clear();
    found.pending.clear();
    found.checks = unknown_checks(engine.tree, selection);
    let mut state = std::mem::take(&mut found.refreshed);
    let removed = selected(&state, selection, |_| Arc::default());
    for (change, object) in plan_all(engine, found, &state, removed).await {
        let change = &found.changes[change];
        state.set(&change.address, change.deposed, &change.provider, Some(object));
    }
    let outputs = selection.is_whole().then_some(&state.outputs);
    found.outputs = outputs
        .into_iter()
        .flatten()
        .map(|(name, before)| (name.clone(), outputs::removal(before)))
        .collect();
    found.refreshed = state;
}

/// Plans removals in the order in which they will be made: where one cannot be, what its object depends on has to stay, too.
/// Returns the objects that were upgraded, each with the position of its change.
async fn plan_all(
    engine: &Engine<'_>,
    found: &mut Found,
    state: &State,
    removed: HashSet<Which>,
) -> Vec<(usize, Arc<Object>)> {
    let mut upgrades = Vec::new();
    let (deposed, current): (Vec<_>, Vec<_>) =
        removed.into_iter().partition(|(_, deposed)| deposed.is_some());
    let mut order = goings(state, current.iter().cloned(), |_| Arc::default());
    if order.sorted_indexes().is_none() {
        // Building the steps reports the cycle. Until then, plan all objects in any order.
        order = Graph::new();
    }
    for which in deposed.into_iter().chain(current) {
        order.add(Going::Object(Box::new(which)));
    }
    let mut walk = order.walk();
    let mut running = FuturesUnordered::new();
    loop {
        while running.len() < engine.max_started()
            && let Some(turn) = walk.turn()
        {
            match turn {
                Turn::Run(going @ Going::Users(..)) => walk.done(&going, true),
                Turn::Skip(going) => walk.done(&going, false),
                Turn::Run(Going::Object(which)) => running.push(async move {
                    let result = plan_which(engine, state, &which).await;
                    (which, result)
                }),
            }
        }
        let Some((which, result)) = running.next().await else {
            break;
        };
        let (planned, diags) = match result {
            Ok((planned, diags)) => (planned, diags),
            Err(diags) => (None, diags),
        };
        if let Some(Planned { mut change, upgraded }) = planned {
            change.previous_address = found.moved.get(&which.0).cloned();
            upgrades.extend(upgraded.map(|object| (found.changes.len(), object)));
            found.changes.push(change);
        }
        walk.done(&Going::Object(which), !diags.has_errors());
        found.diags.extend(diags);
    }
    upgrades
}

struct Planned {
    change: Change,
    /// The upgraded object, if it was stored with an older schema version.
    upgraded: Option<Arc<Object>>,
}

async fn plan_which(
    engine: &Engine<'_>,
    state: &State,
    (address, deposed): &Which,
) -> Result<(Option<Planned>, Diags), Diags> {
    let Some(resource) = state.resources.get(&address.resource) else {
        return Ok((None, Diags::new()));
    };
    let instance = resource.instances.get(&address.key);
    let object = match deposed {
        Some(key) => instance.and_then(|instance| instance.deposed.get(key)),
        None => instance.and_then(|instance| instance.current.as_ref()),
    };
    let Some(object) = object else {
        return Ok((None, Diags::new()));
    };
    let stored = resource.provider_of(&address.key);
    let (planned, diags) = plan_one(engine, stored, address.clone(), *deposed, object).await?;
    Ok((Some(planned), diags))
}

/// A destroy evaluates no conditions, so all results are unknown. Only removed root outputs are listed as instances.
fn unknown_checks(tree: &Tree, selection: &Selection) -> BTreeMap<String, Check> {
    let outputs = tree.root().outputs.iter();
    let checked = outputs.filter(|(_, output)| selection.is_whole() && !output.preconditions.is_empty());
    let address = |name: &str| checked_address(&ModuleInstance::root(), "output", name);
    let mut checks = checked
        .map(|(name, _)| (address(name), Check::of(CheckStatus::Unknown)))
        .collect();
    add_vacant(tree, |_| CheckStatus::Unknown, &mut checks);
    checks
}

async fn plan_one(
    engine: &Engine<'_>,
    stored: ProviderConfig,
    address: ResourceInstance,
    deposed: Option<DeposedKey>,
    object: &Arc<Object>,
) -> Result<(Planned, Diags), Diags> {
    let config = engine.tree.resource(&address.resource.config());
    let whole = config.map_or(&stored, |config| &config.provider_config);
    let schema = engine.resource_schema(&whole.provider, &address.resource.resource);
    if address.resource.resource.mode == ResourceMode::Data {
        // The provider may have removed the data source or changed its schema.
        let before = schema.and_then(|schema| ashlar_state::decode_object(object, schema));
        let before = before.unwrap_or_else(|_| Value::null(Type::Dynamic));
        let change = forget_data(address, whole.clone(), before);
        let upgraded = None;
        return Ok((Planned { change, upgraded }, Diags::new()));
    }
    let schema = schema?;
    let provider_config = engine.provider_by_state(config, &address, deposed, &stored)?;
    // A change that violates `prevent_destroy` is still planned, so that it can be displayed.
    let current = config.filter(|_| deposed.is_none());
    let kept = kept(engine, config, object);
    let fate = if kept.is_some() {
        Fate::Kept
    } else {
        Fate::Destroyed
    };
    let faults = current.map(|config| engine.prevented(&address, config, fate));
    let provider = engine.provider(&provider_config)?;
    let (live, mut diags) = read_stored(engine, &*provider, &address, schema, object, None).await?;
    let upgraded = (object.schema_version != schema.version)
        .then(|| to_object(&live, schema))
        .transpose()?;
    let removal = Removal {
        engine,
        address,
        deposed,
        provider: provider_config,
        schema,
        reason: kept,
        forgets: kept.is_some(),
    };
    let change = if removal.forgets {
        removal.forget(&live)
    } else {
        removal.plan_delete(&*provider, &live, &mut diags).await?
    };
    diags.extend(faults.into_iter().flatten());
    Ok((Planned { change, upgraded }, diags))
}

/// Removing a data source only changes the state.
fn forget_data(address: ResourceInstance, provider: ProviderConfig, before: Value) -> Change {
    let after = Value::null(before.ty());
    Change::bare(address, provider, Action::Delete, before, after)
}
