//! The released names of renamed exports.

use std::{collections::HashSet, hash::Hash};

#[doc(hidden)]
pub use crate::ReadyNode as Turn;

#[doc(hidden)]
impl<N: Clone + Eq + Hash + Ord> crate::Graph<N> {
    pub fn needing<'a>(&'a self, nodes: impl IntoIterator<Item = &'a N>) -> HashSet<&'a N> {
        self.transitive_dependents(nodes)
    }
    pub fn needed_by<'a>(&'a self, nodes: impl IntoIterator<Item = &'a N>) -> HashSet<&'a N> {
        self.transitive_dependencies(nodes)
    }
    pub fn part(&self, keep: impl Fn(&N) -> bool) -> Self {
        self.subgraph(keep)
    }
}

#[doc(hidden)]
impl<N: Clone + Eq + Hash + Ord> crate::Walk<N> {
    pub fn turn(&mut self) -> Option<Turn<N>> {
        self.next_ready()
    }
}
