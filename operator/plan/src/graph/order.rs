//! Derives each resource's transitive dependencies and effective `create_before_destroy` from the graph.
//!
//! The state records both for each object, so that the object can be destroyed in the right order even after its block
//! is removed. The planner and the apply each compute a [`DependencyOrder`] before they start.
//!
//! An *orphan* is a resource that is in the state but no longer in the configuration. No expression can refer to one,
//! but a resource that depends on a whole module also depends on the orphans in that module.

use std::{
    collections::{BTreeSet, HashMap},
    sync::Arc,
};

use ashlar_addr::{ConfigResource, InstanceKey, Mode};
use ashlar_graph::Graph;
use ashlar_state::State;
use foldhash::fast::RandomState;

use super::{GraphInputs, Node, ReferencedKeys};

/// The transitive dependencies and the replacement order of each resource.
pub struct DependencyOrder {
    /// The dependencies of each resource, without orphans, which are resources that only the state has.
    dependencies: Dependencies,
    /// The dependencies including orphans, or `None` if no node depends on an orphan.
    with_orphans: Option<Dependencies>,
    /// The instances that set or inherit `create_before_destroy`.
    created_first: HashMap<ConfigResource, InstanceSet>,
}

/// The transitive dependencies of each resource that has any.
type Dependencies = HashMap<ConfigResource, Arc<[ConfigResource]>, RandomState>;

/// A subset of a resource's instances.
enum InstanceSet {
    All,
    Keys(BTreeSet<InstanceKey>),
}

impl DependencyOrder {
    /// Analyzes `walked`, the acyclic graph that the run visits.
    ///
    /// A targeted run also passes `untargeted`, the graph before targeting. The resources that targeting omits are
    /// still recorded as dependencies, but they do not force `create_before_destroy`.
    ///
    /// `visited` returns whether an instance has an apply step, even one that only checks conditions.
    pub fn of(
        untargeted: Option<&Graph<Node>>,
        walked: &Graph<Node>,
        inputs: &GraphInputs<'_>,
        visited: &dyn Fn(&ConfigResource, &InstanceKey) -> bool,
    ) -> Self {
        let graph = untargeted.unwrap_or(walked);
        let orphans = awaited_orphans(graph);
        let dependencies_without_orphans = dependencies(graph, &[]);
        let with_orphans = (!orphans.is_empty())
            .then(|| without_reversed(dependencies(graph, &orphans), graph, inputs.state));

        Self {
            dependencies: dependencies_without_orphans,
            with_orphans,
            created_first: created_first(walked, inputs, visited),
        }
    }

    /// The transitive dependencies of a resource, sorted by printed address as in the state. Orphans are omitted.
    pub fn dependencies(&self, resource: &ConfigResource) -> Arc<[ConfigResource]> {
        self.dependencies.get(resource).cloned().unwrap_or_default()
    }

    /// Like [`Self::dependencies`], with the orphans of the modules that the resource depends on. Planning stores this
    /// list in existing objects.
    pub(crate) fn dependencies_with_orphans(&self, resource: &ConfigResource) -> Arc<[ConfigResource]> {
        let all = self.with_orphans.as_ref().unwrap_or(&self.dependencies);
        all.get(resource).cloned().unwrap_or_default()
    }

    /// Whether the resource or one of its dependents sets `create_before_destroy`. A resource must inherit the flag
    /// from its dependents, because the steps that replace both would otherwise form a cycle.
    ///
    /// Behavior reference: Terraform `transform_destroy_cbd.go`.
    pub fn is_created_first(&self, resource: &ConfigResource) -> bool {
        self.created_first.contains_key(resource)
    }

    /// Like [`Self::is_created_first`], for one instance. A reference with a key passes the flag only to that instance.
    pub fn is_instance_created_first(&self, resource: &ConfigResource, key: &InstanceKey) -> bool {
        match self.created_first.get(resource) {
            Some(InstanceSet::All) => true,
            Some(InstanceSet::Keys(keys)) => keys.contains(key),
            None => false,
        }
    }
}

/// Represents a resource by its position in the order of printed addresses, which the state uses too.
type Rank = u32;

/// Identifies a set in [`ResourceSets`].
type SetId = usize;

const EMPTY_SET: SetId = 0;

/// Interned sets of resources.
struct ResourceSets {
    /// The sorted members of each set.
    members: Vec<Vec<Rank>>,
    /// Caches the result of [`Self::union`] by its arguments.
    unions: HashMap<(Vec<SetId>, Vec<Rank>), SetId, RandomState>,
}

impl ResourceSets {
    /// Creates a table that contains only [`EMPTY_SET`].
    fn new() -> Self {
        Self {
            members: vec![Vec::new()],
            unions: HashMap::default(),
        }
    }

    /// Returns the set that contains the members of `sets`, and `ranks`.
    fn union(&mut self, mut sets: Vec<SetId>, mut ranks: Vec<Rank>) -> SetId {
        sets.retain(|set| *set != EMPTY_SET);
        sets.sort_unstable();
        sets.dedup();
        if ranks.is_empty() && sets.len() <= 1 {
            return sets.pop().unwrap_or(EMPTY_SET);
        }

        ranks.sort_unstable();
        ranks.dedup();

        *self
            .unions
            .entry((sets, ranks))
            .or_insert_with_key(|(sets, ranks)| {
                let inherited = sets.iter().flat_map(|set| &self.members[*set]);
                let mut members: Vec<Rank> = inherited.chain(ranks).copied().collect();
                // A stable sort merges the sorted runs.
                members.sort();
                members.dedup();
                members.shrink_to_fit();
                self.members.push(members);
                self.members.len() - 1
            })
    }
}

/// The node index and the address of each orphan that another node depends on.
fn awaited_orphans(graph: &Graph<Node>) -> Vec<(usize, ConfigResource)> {
    let indexed = graph.nodes().enumerate();
    indexed
        .filter_map(|(index, node)| match node {
            Node::Orphan(resource) if graph.dependents(node).next().is_some() => {
                Some((index, resource.config()))
            }
            _ => None,
        })
        .collect()
}

/// Removes the dependencies on orphans that would reverse a dependency in the state.
///
/// If the state records that an orphan depends on the managed resource `a`, the orphan is removed from the list of `a`.
/// Otherwise the state would record a dependency in both directions, and neither object could be destroyed first.
fn without_reversed(mut lists: Dependencies, graph: &Graph<Node>, state: &State) -> Dependencies {
    for node in graph.nodes() {
        let Node::Orphan(address) = node else { continue };
        let Some(stored) = state.resources.get(address) else {
            continue;
        };
        let instances = stored.instances.values();
        let objects = instances.flat_map(|instance| instance.current.iter().chain(instance.deposed.values()));
        let former: BTreeSet<_> = objects.flat_map(|object| object.dependencies.iter()).collect();

        let orphan = address.config();
        for resource in former {
            if resource.resource.mode == Mode::Managed
                && let Some(list) = lists.get_mut(resource)
                && list.contains(&orphan)
            {
                *list = list.iter().filter(|other| **other != orphan).cloned().collect();
            }
        }
    }
    lists
}

/// Computes the transitive dependencies of all resources. Orphans count only if they are in `orphans`.
///
/// The nodes are visited in dependency order. For example, if resource `c` refers to a local value that refers to `b`,
/// and `b` refers to `a`, then `b` gets the set `{a}`. The local value gets `{a, b}`, and so does `c`, because only
/// resources are members of a set.
///
/// Resources with the same direct dependencies share one list.
fn dependencies(graph: &Graph<Node>, orphans: &[(usize, ConfigResource)]) -> Dependencies {
    // The node index and the address of each resource, by rank.
    let indexed = graph.nodes().enumerate();
    let mut resources: Vec<(usize, &ConfigResource)> = indexed
        .filter_map(|(index, node)| match node {
            Node::Resource(resource) => Some((index, resource)),
            _ => None,
        })
        .chain(orphans.iter().map(|(index, resource)| (*index, resource)))
        .collect();
    resources.sort_by(|(_, one), (_, other)| one.cmp_printed(other));

    // The rank of each node that is a resource.
    let mut ranks: Vec<Option<Rank>> = vec![None; graph.len()];
    for ((index, _), rank) in resources.iter().zip(0..) {
        ranks[*index] = Some(rank);
    }
    if !orphans.is_empty() {
        // An orphan has a node for each module instance, but is listed once.
        for ((first, one), (second, other)) in resources.iter().zip(resources.iter().skip(1)) {
            if one == other {
                ranks[*second] = ranks[*first];
            }
        }
    }

    // A node's set contains its direct dependencies and their sets.
    let mut sets = ResourceSets::new();
    let mut set_of = vec![EMPTY_SET; graph.len()];
    for node in graph.sorted_indexes().unwrap_or_default() {
        // An orphan without a rank is not in `orphans`, so it passes on no dependencies either.
        if ranks[node].is_none() && matches!(graph.get(node), Some(Node::Orphan(_))) {
            continue;
        }
        let direct = || graph.dependency_indexes(node);
        let inherited = direct().map(|dependency| set_of[dependency]).collect();
        let own = direct().filter_map(|dependency| ranks[dependency]).collect();
        set_of[node] = sets.union(inherited, own);
    }

    // Convert each set to a list of addresses once.
    let mut lists: Vec<Option<Arc<[ConfigResource]>>> = vec![None; sets.members.len()];
    let with_dependencies = resources.iter().filter(|(index, _)| set_of[*index] != EMPTY_SET);
    with_dependencies
        .map(|(index, resource)| {
            let set = set_of[*index];
            let addresses = sets.members[set].iter().map(|&rank| {
                let (_, address) = resources[rank as usize];
                address.clone()
            });
            let list = lists[set].get_or_insert_with(|| addresses.collect());
            ((*resource).clone(), list.clone())
        })
        .collect()
}

/// Finds the instances that set `create_before_destroy`, or inherit it from a dependent.
fn created_first(
    graph: &Graph<Node>,
    inputs: &GraphInputs<'_>,
    visited: &dyn Fn(&ConfigResource, &InstanceKey) -> bool,
) -> HashMap<ConfigResource, InstanceSet> {
    let members = inputs.tree.members.values();
    let mut configs = members.flat_map(|member| member.module.resources.values());
    if configs.all(|config| config.lifecycle.create_before_destroy != Some(true)) {
        return HashMap::new();
    }

    let order = graph.sorted_indexes().unwrap_or_default();
    let referenced_keys = ReferencedKeys::new(inputs, graph);
    // The nodes that pass the flag on to their dependencies.
    let mut forced: BTreeSet<&Node> = BTreeSet::new();
    let mut result = HashMap::new();

    // Visit dependents before their dependencies.
    for node in order.into_iter().rev().filter_map(|index| graph.get(index)) {
        let config = match node {
            Node::Resource(resource) => inputs.tree.resource(resource),
            _ => None,
        };
        let is_explicit = config.is_some_and(|config| config.lifecycle.create_before_destroy == Some(true));
        let mut dependents = graph
            .dependents(node)
            .filter(|dependent| forced.contains(dependent))
            .peekable();
        if !is_explicit && dependents.peek().is_none() {
            continue;
        }
        let (Node::Resource(resource), Some(config)) = (node, config) else {
            // A node that is not a declared resource, such as a local value, only passes the flag on.
            forced.insert(node);
            continue;
        };

        let repeats = config.count.is_some() || config.for_each.is_some();
        let instances = if is_explicit || !repeats {
            InstanceSet::All
        } else {
            let keys = dependents.map(|dependent| referenced_keys.of(dependent, resource));
            awaited_instances(keys, |key| visited(resource, key))
        };
        result.insert(resource.clone(), instances);
        forced.insert(node);
    }
    result
}

/// The instances of a resource with `count` or `for_each` that its dependents wait for. `referenced_keys` has one item
/// for each dependent: the instance keys in its references to the resource.
///
/// A reference depends on all instances if it has no key, or if the instance that it names has no apply step.
fn awaited_instances<'k>(
    referenced_keys: impl Iterator<Item = Option<&'k BTreeSet<InstanceKey>>>,
    has_step: impl Fn(&InstanceKey) -> bool,
) -> InstanceSet {
    let mut awaited = BTreeSet::new();
    for keys in referenced_keys {
        match keys {
            Some(keys) if keys.iter().all(&has_step) => awaited.extend(keys.iter().cloned()),
            _ => return InstanceSet::All,
        }
    }
    InstanceSet::Keys(awaited)
}
