//! What follows from the graph for each resource: what it depends on, and whether its replacement must come first.

use std::{
    collections::{BTreeSet, HashMap},
    sync::Arc,
};

use ashlar_addr::{ConfigResource, InstanceKey};
use ashlar_graph::Graph;
use foldhash::fast::RandomState;

use crate::graph::{
    node::{Node, Sight},
    references::NamedKeys,
};

/// Facts about resources that the whole graph decides.
pub struct Order {
    dependencies: Dependencies,
    created_first: HashMap<ConfigResource, Instances>,
}

/// The transitive dependencies of each resource that has any.
type Dependencies = HashMap<ConfigResource, Arc<[ConfigResource]>, RandomState>;

/// Which instances of a resource something holds for.
enum Instances {
    All,
    These(BTreeSet<InstanceKey>),
}

impl Order {
    /// Reads them off the graph of everything and, where a run is limited, the acyclic part of it that is walked: what is
    /// recorded is the same whatever is left out, but what is left out forces no order. `visited` tells with which instances
    /// something is done while applying, if only to decide their conditions.
    pub fn of(
        whole: Option<&Graph<Node>>,
        walked: &Graph<Node>,
        sight: &Sight<'_>,
        visited: &dyn Fn(&ConfigResource, &InstanceKey) -> bool,
    ) -> Self {
        Self {
            dependencies: dependencies(whole.unwrap_or(walked)),
            created_first: created_first(walked, sight, visited),
        }
    }

    /// All resources that this one depends on, transitively, sorted by their printed form: what state records.
    pub fn dependencies(&self, resource: &ConfigResource) -> Arc<[ConfigResource]> {
        self.dependencies.get(resource).cloned().unwrap_or_default()
    }

    /// Does its replacement come before its destruction? Its own wish, or that of anything that depends on it: a resource
    /// that waits for its dependents' old objects to go could otherwise never be destroyed in order (Terraform
    /// `transform_destroy_cbd.go`).
    pub fn is_created_first(&self, resource: &ConfigResource) -> bool {
        self.created_first.contains_key(resource)
    }

    /// As [`Self::is_created_first`], of one instance while it is made: only those count that are depended on, where
    /// references name them by key.
    pub fn is_instance_created_first(&self, resource: &ConfigResource, key: &InstanceKey) -> bool {
        match self.created_first.get(resource) {
            Some(Instances::All) => true,
            Some(Instances::These(keys)) => keys.contains(key),
            None => false,
        }
    }
}

/// Sets of resources, each stored once. A resource is its rank among the printed addresses, so a set is in state order.
struct Sets {
    /// The first set is empty.
    members: Vec<Vec<u32>>,
    unions: HashMap<(Vec<usize>, Vec<u32>), usize, RandomState>,
}

impl Sets {
    /// Returns the set that contains the members of `sets`, and `ranks`.
    fn union(&mut self, mut sets: Vec<usize>, mut ranks: Vec<u32>) -> usize {
        sets.retain(|set| *set != 0);
        sets.sort_unstable();
        sets.dedup();
        if ranks.is_empty() && sets.len() <= 1 {
            return sets.pop().unwrap_or(0);
        }
        ranks.sort_unstable();
        ranks.dedup();
        *self
            .unions
            .entry((sets, ranks))
            .or_insert_with_key(|(sets, ranks)| {
                let inherited = sets.iter().flat_map(|set| &self.members[*set]);
                let mut members: Vec<u32> = inherited.chain(ranks).copied().collect();
                // A stable sort merges the sorted runs.
                members.sort();
                members.dedup();
                members.shrink_to_fit();
                self.members.push(members);
                self.members.len() - 1
            })
    }
}

/// Resources with the same direct dependencies share one list.
fn dependencies(graph: &Graph<Node>) -> Dependencies {
    let indexed = graph.nodes().enumerate();
    let mut resources: Vec<(usize, &ConfigResource)> = indexed
        .filter_map(|(index, node)| match node {
            Node::Resource(resource) => Some((index, resource)),
            _ => None,
        })
        .collect();
    resources.sort_by(|(_, one), (_, other)| one.cmp_printed(other));
    let mut ranks = vec![None; graph.len()];
    for ((index, _), rank) in resources.iter().zip(0..) {
        ranks[*index] = Some(rank);
    }
    let mut sets = Sets {
        members: vec![Vec::new()],
        unions: HashMap::default(),
    };
    let mut set_of = vec![0; graph.len()];
    for node in graph.sorted_indexes().unwrap_or_default() {
        let direct = || graph.dependency_indexes(node);
        let inherited = direct().map(|dependency| set_of[dependency]).collect();
        set_of[node] = sets.union(
            inherited,
            direct().filter_map(|dependency| ranks[dependency]).collect(),
        );
    }
    let mut lists: Vec<Option<Arc<[ConfigResource]>>> = vec![None; sets.members.len()];
    let with_dependencies = resources.iter().filter(|(index, _)| set_of[*index] != 0);
    with_dependencies
        .map(|(index, resource)| {
            let set = set_of[*index];
            let addresses = sets.members[set]
                .iter()
                .map(|rank| resources[*rank as usize].1.clone());
            let list = lists[set].get_or_insert_with(|| addresses.collect());
            ((*resource).clone(), list.clone())
        })
        .collect()
}

fn created_first(
    graph: &Graph<Node>,
    sight: &Sight<'_>,
    visited: &dyn Fn(&ConfigResource, &InstanceKey) -> bool,
) -> HashMap<ConfigResource, Instances> {
    let mut configs = (sight.tree.members.values()).flat_map(|member| member.module.resources.values());
    if configs.all(|config| config.lifecycle.create_before_destroy != Some(true)) {
        return HashMap::new();
    }
    let order = graph.sorted_indexes().unwrap_or_default();
    let mut forced: BTreeSet<&Node> = BTreeSet::new();
    let named = NamedKeys::new(sight, graph);
    let mut found = HashMap::new();
    for node in order.into_iter().rev().filter_map(|index| graph.get(index)) {
        let config = match node {
            Node::Resource(resource) => sight.tree.resource(resource),
            _ => None,
        };
        let own = config.is_some_and(|config| config.lifecycle.create_before_destroy == Some(true));
        let mut by = graph
            .dependents(node)
            .filter(|dependent| forced.contains(dependent))
            .peekable();
        if !own && by.peek().is_none() {
            continue;
        }
        let (Node::Resource(resource), Some(config)) = (node, config) else {
            forced.insert(node);
            continue;
        };
        let mut keys = BTreeSet::new();
        let repeats = config.count.is_some() || config.for_each.is_some();
        // What names no key depends on all, and so does what names an instance with which nothing is done.
        let whole = own
            || !repeats
            || by.any(|dependent| match named.of(dependent, resource) {
                Some(these) if these.iter().all(|key| visited(resource, key)) => {
                    keys.extend(these.iter().cloned());
                    false
                }
                _ => true,
            });
        let instances = if whole {
            Instances::All
        } else {
            Instances::These(keys)
        };
        found.insert(resource.clone(), instances);
        forced.insert(node);
    }
    found
}
