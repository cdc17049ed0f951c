//! Plans the removal of the selected objects in destroy mode, after a walk has refreshed the state.
//!
//! Behavior reference: Terraform `internal/terraform/context_plan.go`.

use std::{
    collections::{BTreeMap, HashMap, HashSet},
    hash::Hash,
    sync::Arc,
};

use ashlar_addr::{ConfigResource, DeposedKey, Mode as ResourceMode, ModuleInstance, ResourceInstance};
use ashlar_diag::Diags;
use ashlar_graph::{Graph, ReadyNode};
use ashlar_state::{Object, State};
use ashlar_value::{Type, Value};
use futures::{StreamExt, stream::FuturesUnordered};

use super::{checks::destroy_checks, walk::results::WalkResults};
use crate::{
    graph::Node,
    model::{Action, Change, Selection},
    runtime::{
        Engine,
        instance::{
            removal::{Removal, SkippedDestroy},
            stored::{read_stored, to_object},
        },
        outputs,
    },
};

/// Identifies a current or deposed object.
pub(crate) type ObjectKey = (ResourceInstance, Option<DeposedKey>);

/// The objects to destroy. Targeting an object also destroys its dependents. Excluding an object also protects its
/// dependencies. `extra_dependencies` supplements the dependencies in the state.
pub(crate) fn objects_to_destroy(
    state: &State,
    selection: &Selection,
    extra_dependencies: impl Fn(&ConfigResource) -> Arc<[ConfigResource]>,
) -> HashSet<ObjectKey> {
    let keys = || state.objects().map(|(address, deposed, _)| (address, deposed));
    if selection.is_whole() {
        return keys().collect();
    }

    let graph = destruction_order(state, keys(), extra_dependencies);
    let objects = || graph.nodes().filter_map(|node| Some((node, node.object()?)));
    let is_selected = |(address, _): &ObjectKey| selection.includes_directly(address);

    if selection.targets.is_empty() {
        // An excluded object remains, and so do the objects that would have to wait for its destruction.
        let excluded = objects().filter(|(_, key)| !is_selected(key));
        let protected = graph.transitive_dependents(excluded.map(|(node, _)| node));
        let removed = objects().filter(|(node, _)| !protected.contains(*node));
        removed.map(|(_, key)| key.clone()).collect()
    } else {
        // A target is destroyed, and so are the objects whose destruction it waits for.
        let targeted = objects().filter(|(_, key)| is_selected(key));
        let required = graph.transitive_dependencies(targeted.map(|(node, _)| node));
        let removed = objects().filter(|(node, _)| required.contains(*node));
        removed.map(|(_, key)| key.clone()).collect()
    }
}

/// A node of the destruction order, in which an object is destroyed after its dependents.
///
/// An edge between each object and each of its dependents would need quadratic space, so the edges lead through two
/// kinds of intermediate nodes. If the objects of `b` depend on resource `a`, and an arrow means "waits for":
///
/// ```text
/// Object(a[0]) --+                                +--> Object(b[0])
///                +--> Dependents(a) --> Peers ----+
/// Object(a[1]) --+                                +--> Object(b[1])
/// ```
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum DestroyNode {
    Object(Box<ObjectKey>),
    /// The objects that depend on a resource. With a module instance, these are the dependents in that instance of the
    /// resource's own module. With `None`, they are the dependents in other modules.
    Dependents(ConfigResource, Option<ModuleInstance>),
    /// The objects of one module instance that share a list of dependencies. The number only distinguishes the nodes.
    Peers(usize),
}

impl DestroyNode {
    fn object(&self) -> Option<&ObjectKey> {
        match self {
            Self::Object(key) => Some(key),
            Self::Dependents(..) | Self::Peers(_) => None,
        }
    }
}

/// Orders objects by `extra_dependencies` and by the dependencies recorded for each instance's current object.
fn destruction_order(
    state: &State,
    keys: impl Iterator<Item = ObjectKey>,
    extra_dependencies: impl Fn(&ConfigResource) -> Arc<[ConfigResource]>,
) -> Graph<DestroyNode> {
    let mut graph = Graph::new();
    // The `Peers` nodes, by the pointer of their dependency list and by module instance. Each entry keeps its list
    // allocated, so that no other list can get the same pointer.
    let mut groups = HashMap::new();

    for (address, deposed) in keys {
        let module = &address.resource.module;
        let resource = address.resource.config();
        let object = graph.insert(DestroyNode::Object(Box::new((address.clone(), deposed))));

        // The dependencies of the object wait for it.
        let recorded = state
            .current(&address)
            .map(|current| current.dependencies.clone());
        let lists = recorded.into_iter().chain([extra_dependencies(&resource)]);
        for list in lists.filter(|list| !list.is_empty()) {
            let group = groups.entry((Arc::as_ptr(&list), module.clone()));
            let (peers, _) = group.or_insert_with(|| {
                let peers = graph.insert(DestroyNode::Peers(graph.len()));
                for dependency in list.iter() {
                    // A dependency in the same module concerns only this object's module instance, because the
                    // instances of one module do not depend on each other.
                    let within = (dependency.module == resource.module).then(|| module.clone());
                    let dependents = graph.insert(DestroyNode::Dependents(dependency.clone(), within));
                    graph.link(dependents, peers);
                }
                (peers, list.clone())
            });
            graph.link(*peers, object);
        }

        // The object waits for its dependents in other modules, and for those in its own module instance.
        for within in [None, Some(module.clone())] {
            let dependents = graph.insert(DestroyNode::Dependents(resource.clone(), within));
            graph.link(object, dependents);
        }
    }

    graph
}

/// Plans the removal of the selected objects in the refreshed state. Without targeting, it also plans the removal of
/// all outputs.
///
/// `needed` has the nodes that the destroy must evaluate. `moved` maps the new address of each moved object to its
/// previous address, which the change reports.
///
/// Objects are planned in destruction order. If an object cannot be destroyed, the objects that it depends on are
/// therefore skipped.
pub(crate) async fn plan_removals(
    engine: &Engine<'_>,
    mut results: WalkResults,
    selection: &Selection,
    needed: &Graph<Node>,
    moved: Option<&BTreeMap<ResourceInstance, ResourceInstance>>,
) -> WalkResults {
    // The walk only served to refresh the state, so its changes and drift are discarded. The values of unchanged objects
    // are retained for sharing below.
    let changes = std::mem::take(&mut results.changes).into_iter();
    let unchanged = changes.filter(|change| change.action == Action::NoOp);
    let evaluated: HashMap<_, _> = unchanged.map(|change| (change.address, change.after)).collect();
    results.drift.clear();
    let checks = std::mem::take(&mut results.checks);
    results.checks = destroy_checks(engine.tree, selection, needed, checks);

    let state = &results.refreshed;
    results.outputs = if selection.is_whole() {
        state
            .outputs
            .iter()
            .map(|(name, before)| (name.clone(), outputs::removal(before)))
            .collect()
    } else {
        BTreeMap::new()
    };

    let order = planning_order(state, selection);
    let mut upgrades = Vec::new();
    let mut walk = order.walk();
    let mut running = FuturesUnordered::new();
    loop {
        while running.len() < engine.max_started()
            && let Some(turn) = walk.next_ready()
        {
            match turn {
                ReadyNode::Run(node @ (DestroyNode::Dependents(..) | DestroyNode::Peers(_))) => {
                    walk.done(&node, true)
                }
                ReadyNode::Skip(node) => walk.done(&node, false),
                ReadyNode::Run(DestroyNode::Object(key)) => running.push(async move {
                    let result = plan_removal(engine, state, (*key).clone()).await;
                    (key, result)
                }),
            }
        }

        let Some((key, result)) = running.next().await else {
            break;
        };
        let (planned, diags) = result.unwrap_or_else(|diags| (None, diags));
        if let Some(PlannedRemoval { mut change, upgraded }) = planned {
            let (address, _) = &*key;
            // The engine still holds the values of the walk. Sharing an identical one instead of keeping a second copy
            // halves the memory.
            if let Some(value) = evaluated.get(address)
                && value.has_identical_content(&change.before)
            {
                change.before = value.clone();
            }
            change.previous_address = moved.and_then(|moved| moved.get(address)).cloned();
            if let Some(object) = upgraded {
                upgrades.push((results.changes.len(), object));
            }
            results.changes.push(change);
        }
        walk.done(&DestroyNode::Object(key), !diags.has_errors());
        results.diags.extend(diags);
    }

    // The futures borrow the state, so it can receive the upgraded objects only now.
    drop(running);
    for (index, object) in upgrades {
        let change = &results.changes[index];
        results
            .refreshed
            .set(&change.address, change.deposed, &change.provider, Some(object));
    }
    results
}

/// The destruction order of the selected objects. Deposed objects are unordered.
fn planning_order(state: &State, selection: &Selection) -> Graph<DestroyNode> {
    let removed = objects_to_destroy(state, selection, |_| Arc::default());
    let (deposed, current): (Vec<_>, Vec<_>) =
        removed.into_iter().partition(|(_, deposed)| deposed.is_some());
    let mut order = destruction_order(state, current.iter().cloned(), |_| Arc::default());
    if order.sorted_indexes().is_none() {
        // Building the steps reports the cycle. Until then, plan all objects in any order.
        order = Graph::new();
    }

    for key in deposed.into_iter().chain(current) {
        order.add(DestroyNode::Object(Box::new(key)));
    }
    order
}

struct PlannedRemoval {
    change: Change,
    /// The upgraded object, if it was stored with an older schema version.
    upgraded: Option<Arc<Object>>,
}

/// Plans to destroy or forget one object. Also returns the diagnostics that do not prevent the change from being shown.
async fn plan_removal(
    engine: &Engine<'_>,
    state: &State,
    (address, deposed): ObjectKey,
) -> Result<(Option<PlannedRemoval>, Diags), Diags> {
    let resource = state.resources.get(&address.resource);
    let Some((resource, object)) = resource.zip(state.object(&address, deposed)) else {
        return Ok((None, Diags::new()));
    };

    let stored = resource.provider_of(&address.key);
    let config = engine.tree.resource(&address.resource.config());
    let provider_block = config.map_or(&stored, |config| &config.provider_config);
    let schema = engine.resource_schema(&provider_block.provider, &address.resource.resource);

    if address.resource.resource.mode == ResourceMode::Data {
        // A decoding error is ignored, because the provider may have removed the data source or changed its schema.
        let before = schema.and_then(|schema| ashlar_state::decode_object(object, schema));
        let before = before.unwrap_or_else(|_| Value::null(Type::Dynamic));
        let after = Value::null(before.ty());
        let change = Change::new(address, provider_block.clone(), Action::Delete, before, after);
        let planned = PlannedRemoval {
            change,
            upgraded: None,
        };
        return Ok((Some(planned), Diags::new()));
    }

    let schema = schema?;
    let provider_config = engine.provider_from_state(config, &address, deposed, &stored)?;
    let skipped = SkippedDestroy::of(engine, config, object);
    let is_destroyed = skipped.is_none();
    // `prevent_destroy` protects only the current object. A change that violates it is still planned, so that it can be
    // displayed.
    let errors = match (config, deposed) {
        (Some(config), None) => Some(engine.check_prevent_destroy(&address, config, is_destroyed)),
        _ => None,
    };

    let provider = engine.provider(&provider_config)?;
    let (decoded, mut diags) = read_stored(engine, &*provider, &address, schema, object, None).await?;
    let upgraded = (object.schema_version != schema.version)
        .then(|| to_object(&decoded, schema))
        .transpose()?;

    let removal = Removal {
        engine,
        address,
        deposed,
        provider: provider_config,
        schema,
        reason: skipped.and_then(|skipped| skipped.reason),
        forgets: !is_destroyed,
    };
    let change = if removal.forgets {
        removal.forget(&decoded)
    } else {
        removal.plan_delete(&*provider, &decoded, &mut diags).await?
    };
    diags.extend(errors.into_iter().flatten());
    Ok((Some(PlannedRemoval { change, upgraded }), diags))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Twenty resources `t.base*`, and fifty instances of `t.top` that depend on all of them.
    fn state() -> State {
        let resource = |name: &str, instances: &[String]| {
            let instances = instances.join(",");
            format!(
                r#"{{"mode":"managed","type":"t","name":"{name}","provider":"provider[\"h.example/n/t\"]","instances":[{instances}]}}"#
            )
        };
        let list = Vec::from_iter((0..20).map(|index| format!("t.base{index}")));
        let tops = (0..50).map(|index| format!(r#"{{"index_key":{index},"dependencies":{list:?}}}"#));
        let bases = (0..20).map(|index| resource(&format!("base{index}"), &["{}".to_owned()]));
        let resources = Vec::from_iter(bases.chain([resource("top", &Vec::from_iter(tops))])).join(",");
        ashlar_state::read(format!(r#"{{"version":4,"resources":[{resources}]}}"#).as_bytes()).unwrap()
    }

    #[test]
    fn objects_with_one_list_of_dependencies_share_their_edges() {
        let order = planning_order(&state(), &Selection::default());
        let edges: usize = (0..order.len())
            .map(|node| order.dependency_indexes(node).count())
            .sum();
        // Two for each object, one for each dependent object, and one for each entry of the list.
        assert_eq!(edges, 2 * 70 + 50 + 20);
        let names = order.order().unwrap().into_iter().filter_map(|node| match node {
            DestroyNode::Object(key) => Some(key.0.resource.resource.name.clone()),
            DestroyNode::Dependents(..) | DestroyNode::Peers(_) => None,
        });
        assert_eq!(names.take_while(|name| &**name == "top").count(), 50);
    }

    #[test]
    fn a_shared_list_does_not_select_other_objects() {
        let count = |targets: &[&str], excludes: &[&str]| {
            let parse = |texts: &[&str]| texts.iter().map(|text| text.parse().unwrap()).collect();
            let selection = Selection {
                targets: parse(targets),
                excludes: parse(excludes),
            };
            objects_to_destroy(&state(), &selection, |_| Arc::default()).len()
        };
        assert_eq!((count(&["t.top[0]"], &[]), count(&["t.base0"], &[])), (1, 51));
        assert_eq!((count(&[], &["t.top[0]"]), count(&[], &["t.base0"])), (49, 69));
    }
}
