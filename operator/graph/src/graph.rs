//! The graph and its traversals.

use std::{collections::HashSet, hash::Hash, sync::Arc};

use foldhash::fast::RandomState;
use indexmap::IndexSet;
use petgraph::{
    Direction,
    graph::{DiGraph, NodeIndex},
};

/// A graph. Clones share their storage until one of them changes.
///
/// Each node has an *index*, its position in [`Graph::nodes`]. The methods that take indexes avoid hashing nodes.
#[derive(Clone, Debug)]
pub struct Graph<N> {
    /// The nodes, by index.
    nodes: Arc<IndexSet<N, RandomState>>,
    /// The edges between those indexes, from each node to its dependencies.
    edges: Arc<DiGraph<(), ()>>,
}

impl<N> Default for Graph<N> {
    fn default() -> Self {
        Self {
            nodes: Arc::default(),
            edges: Arc::default(),
        }
    }
}

impl<N: Clone + Eq + Hash + Ord> Graph<N> {
    /// Creates an empty graph.
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds a node; adding it again changes nothing.
    pub fn add(&mut self, node: N) {
        self.insert(node);
    }

    /// Adds a node if it is missing, and returns its index.
    pub fn insert(&mut self, node: N) -> usize {
        let (index, is_new) = Arc::make_mut(&mut self.nodes).insert_full(node);
        if is_new {
            Arc::make_mut(&mut self.edges).add_node(());
        }
        index
    }

    /// Makes `node` depend on `dependency`, and adds either if it is missing. A dependency on itself is ignored.
    pub fn depend(&mut self, node: N, dependency: N) {
        let node = self.insert(node);
        let dependency = self.insert(dependency);
        self.link(node, dependency);
    }

    /// Like [`Graph::depend`], for two indexes. Does nothing if either is out of range.
    pub fn link(&mut self, node: usize, dependency: usize) {
        if node != dependency && node.max(dependency) < self.len() {
            Arc::make_mut(&mut self.edges).add_edge(NodeIndex::new(node), NodeIndex::new(dependency), ());
        }
    }

    /// Whether the graph contains the node.
    pub fn contains(&self, node: &N) -> bool {
        self.nodes.contains(node)
    }

    /// The index of a node.
    pub fn index_of(&self, node: &N) -> Option<usize> {
        self.nodes.get_index_of(node)
    }

    /// The node with an index.
    pub fn get(&self, index: usize) -> Option<&N> {
        self.nodes.get_index(index)
    }

    /// All nodes in the order they were added.
    pub fn nodes(&self) -> impl Iterator<Item = &N> {
        self.nodes.iter()
    }

    /// The number of nodes.
    pub fn len(&self) -> usize {
        self.nodes.len()
    }

    /// Whether the graph has no nodes.
    pub fn is_empty(&self) -> bool {
        self.nodes.is_empty()
    }

    /// The direct dependencies of a node, possibly with duplicates.
    pub fn dependencies(&self, node: &N) -> impl Iterator<Item = &N> {
        self.neighbors(node, Direction::Outgoing)
    }

    /// Like [`Graph::dependencies`], with indexes.
    pub fn dependency_indexes(&self, node: usize) -> impl Iterator<Item = usize> {
        self.edges.neighbors(NodeIndex::new(node)).map(NodeIndex::index)
    }

    /// The direct dependents of a node, possibly with duplicates.
    pub fn dependents(&self, node: &N) -> impl Iterator<Item = &N> {
        self.neighbors(node, Direction::Incoming)
    }

    fn neighbors(&self, node: &N, direction: Direction) -> impl Iterator<Item = &N> {
        self.index_of(node)
            .into_iter()
            .flat_map(move |index| self.edges.neighbors_directed(NodeIndex::new(index), direction))
            .filter_map(|index| self.get(index.index()))
    }

    /// The given nodes and all their direct and indirect dependents.
    pub fn transitive_dependents<'a>(&'a self, nodes: impl IntoIterator<Item = &'a N>) -> HashSet<&'a N> {
        self.reachable(nodes, Direction::Incoming)
    }

    /// The given nodes and all their direct and indirect dependencies.
    pub fn transitive_dependencies<'a>(&'a self, nodes: impl IntoIterator<Item = &'a N>) -> HashSet<&'a N> {
        self.reachable(nodes, Direction::Outgoing)
    }

    fn reachable<'a>(
        &'a self,
        nodes: impl IntoIterator<Item = &'a N>,
        direction: Direction,
    ) -> HashSet<&'a N> {
        let known = nodes.into_iter().filter_map(|node| self.index_of(node));
        let mut stack: Vec<NodeIndex> = known.map(NodeIndex::new).collect();
        let mut visited: HashSet<NodeIndex, RandomState> = stack.iter().copied().collect();

        while let Some(index) = stack.pop() {
            let neighbors = self.edges.neighbors_directed(index, direction);
            stack.extend(neighbors.filter(|neighbor| visited.insert(*neighbor)));
        }

        visited.iter().map(|node| &self.nodes[node.index()]).collect()
    }

    /// Returns the nodes that satisfy `keep`, with the edges between them.
    #[must_use]
    pub fn subgraph(&self, keep: impl Fn(&N) -> bool) -> Self {
        let mut subgraph = Self::new();
        subgraph.copy_from(self, keep);
        subgraph
    }

    /// Adds all nodes and edges of another graph.
    pub fn merge(&mut self, other: &Self) {
        self.copy_from(other, |_| true);
    }

    fn copy_from(&mut self, other: &Self, keep: impl Fn(&N) -> bool) {
        for node in other.nodes().filter(|node| keep(node)) {
            self.add(node.clone());
            for dependency in other.dependencies(node).filter(|node| keep(node)) {
                self.depend(node.clone(), dependency.clone());
            }
        }
    }

    /// The groups of nodes that form cycles, each sorted. Empty if the graph is acyclic.
    pub fn cycles(&self) -> Vec<Vec<N>> {
        let components = petgraph::algo::tarjan_scc(&*self.edges);
        let cyclic = components.iter().filter(|component| component.len() > 1);

        let node = |index: &NodeIndex| self.nodes[index.index()].clone();
        let mut cycles: Vec<Vec<N>> = cyclic.map(|cycle| cycle.iter().map(node).collect()).collect();
        for cycle in &mut cycles {
            cycle.sort();
        }
        cycles.sort();
        cycles
    }

    /// The nodes in topological order, dependencies first, or `None` if there is a cycle.
    pub fn order(&self) -> Option<Vec<N>> {
        let sorted = self.sorted_indexes()?.into_iter();
        Some(sorted.filter_map(|index| self.get(index).cloned()).collect())
    }

    /// Like [`Graph::order`], with indexes. Step numbers, and therefore plan digests, depend on this order.
    pub fn sorted_indexes(&self) -> Option<Vec<usize>> {
        let sorted = petgraph::algo::toposort(&*self.edges, None).ok()?;
        Some(sorted.into_iter().rev().map(NodeIndex::index).collect())
    }

    /// Starts a walk over all nodes. Nodes in a cycle, and their dependents, never become ready.
    pub fn walk(&self) -> Walk<N> {
        let count = |node| self.dependency_indexes(node).count();
        let counts: Vec<usize> = (0..self.len()).map(count).collect();
        Walk {
            graph: self.clone(),
            ready: (0..self.len()).rev().filter(|node| counts[*node] == 0).collect(),
            pending_dependencies: counts,
            has_failed_dependency: vec![false; self.len()],
            unfinished: self.len(),
        }
    }
}

/// A traversal in dependency order, which tracks the nodes that can start.
#[derive(Clone, Debug)]
pub struct Walk<N> {
    graph: Graph<N>,
    /// For each node, by index, the number of its edges to dependencies that have not finished.
    pending_dependencies: Vec<usize>,
    has_failed_dependency: Vec<bool>,
    /// A stack of the nodes whose dependencies have all finished.
    ready: Vec<usize>,
    unfinished: usize,
}

/// A node whose dependencies have all finished.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReadyNode<N> {
    /// All dependencies have succeeded.
    Run(N),
    /// A dependency failed or was skipped. Report this node to [`Walk::done`] as failed.
    Skip(N),
}

impl<N: Clone + Eq + Hash + Ord> Walk<N> {
    /// The next node that can start, if any.
    pub fn next_ready(&mut self) -> Option<ReadyNode<N>> {
        let index = self.ready.pop()?;
        let node = self.graph.get(index)?.clone();
        Some(if self.has_failed_dependency[index] {
            ReadyNode::Skip(node)
        } else {
            ReadyNode::Run(node)
        })
    }

    /// Marks a node from [`Walk::next_ready`] as finished. If it failed, its dependents are skipped.
    pub fn done(&mut self, node: &N, succeeded: bool) {
        let Some(index) = self.graph.index_of(node).map(NodeIndex::new) else {
            return;
        };
        self.unfinished -= 1;

        let first_new = self.ready.len();
        for dependent in self.graph.edges.neighbors_directed(index, Direction::Incoming) {
            let dependent = dependent.index();
            self.has_failed_dependency[dependent] |= !succeeded;
            self.pending_dependencies[dependent] -= 1;
            if self.pending_dependencies[dependent] == 0 {
                self.ready.push(dependent);
            }
        }

        // The nodes that just became ready are popped in the order in which they were added to the graph.
        self.ready[first_new..].sort_by(|a, b| b.cmp(a));
    }

    /// Whether all nodes have finished.
    pub fn is_finished(&self) -> bool {
        self.unfinished == 0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn graph(edges: &[(&'static str, &'static str)]) -> Graph<&'static str> {
        let mut graph = Graph::new();
        for (node, dependency) in edges {
            graph.depend(*node, *dependency);
        }
        graph
    }

    #[test]
    fn dependencies_come_first() {
        let order = graph(&[("c", "b"), ("b", "a"), ("c", "a"), ("c", "a")])
            .order()
            .unwrap();
        assert_eq!(order, ["a", "b", "c"]);
    }

    #[test]
    fn cycles_list_their_nodes() {
        let graph = graph(&[("a", "b"), ("b", "a"), ("c", "a")]);
        assert_eq!(graph.cycles(), [["a", "b"]]);
        assert_eq!(graph.order(), None);
    }

    #[test]
    fn transitive_queries_follow_indirect_edges() {
        let graph = graph(&[("b", "a"), ("c", "b"), ("d", "b"), ("d", "c"), ("e", "x")]);
        let mut nodes: Vec<_> = graph
            .transitive_dependents([&"b", &"x"])
            .into_iter()
            .copied()
            .collect();
        nodes.sort();
        assert_eq!(nodes, ["b", "c", "d", "e", "x"]);
        let mut nodes: Vec<_> = graph
            .transitive_dependencies([&"c", &"e"])
            .into_iter()
            .copied()
            .collect();
        nodes.sort();
        assert_eq!(nodes, ["a", "b", "c", "e", "x"]);
    }

    #[test]
    fn subgraph_retains_edges_between_its_nodes() {
        let whole = graph(&[("b", "a"), ("c", "b"), ("d", "b"), ("d", "c")]);
        let mut subgraph = whole.subgraph(|node| *node != "b");
        assert_eq!(subgraph.nodes().copied().collect::<Vec<_>>(), ["a", "c", "d"]);
        assert_eq!(subgraph.dependencies(&"d").copied().collect::<Vec<_>>(), ["c"]);
        subgraph.merge(&graph(&[("a", "x")]));
        assert_eq!(subgraph.order().unwrap().len(), 4);
        assert_eq!(subgraph.dependencies(&"a").copied().collect::<Vec<_>>(), ["x"]);
    }

    #[test]
    fn a_walk_of_a_cycle_never_finishes() {
        let mut walk = graph(&[("a", "b"), ("b", "a"), ("c", "d")]).walk();
        let mut seen = Vec::new();
        while let Some(ReadyNode::Run(node) | ReadyNode::Skip(node)) = walk.next_ready() {
            walk.done(&node, true);
            seen.push(node);
        }
        assert_eq!(seen, ["d", "c"]);
        assert!(!walk.is_finished());
    }

    #[test]
    fn a_failure_skips_dependents_only() {
        let mut walk = graph(&[("b", "a"), ("c", "b"), ("d", "x")]).walk();
        let mut seen = Vec::new();
        while let Some(ready) = walk.next_ready() {
            let (node, ok) = match ready {
                ReadyNode::Run(node) => (node, node != "a"),
                ReadyNode::Skip(node) => (node, false),
            };
            seen.push((node, matches!(ready, ReadyNode::Run(_))));
            walk.done(&node, ok);
        }
        seen.sort();
        assert_eq!(
            seen,
            [("a", true), ("b", false), ("c", false), ("d", true), ("x", true)]
        );
        assert!(walk.is_finished());
    }
}
