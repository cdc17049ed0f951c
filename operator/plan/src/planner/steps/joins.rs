//! Join steps, which are barriers that keep the number of edges linear in the number of instances.
//!
//! If each of 100 steps must wait for each of 100 others, direct edges number 10,000. A *join* is a step that does
//! nothing: it waits for the second group, and the first group waits for it, which takes 200 edges.

use ashlar_graph::Graph;

use crate::model::Op;

/// The instances of repeated modules share a join only if their direct edges would exceed this number. Lowering it
/// changes the digests of plans.
pub(super) const MANY_EDGES: usize = 100_000;

/// Creates joins with distinct numbers.
#[derive(Default)]
pub(super) struct Joins {
    next_number: u32,
}

impl Joins {
    /// Makes every step in `waiting` wait for every step in `awaited`, through a join if that needs fewer edges.
    pub(super) fn connect(&mut self, graph: &mut Graph<Op>, waiting: &[Op], awaited: &[Op]) {
        if waiting.is_empty() || awaited.is_empty() {
            return;
        }

        let direct_edges = waiting.len() * awaited.len();
        let edges_with_join = waiting.len() + awaited.len();
        if direct_edges <= edges_with_join {
            for op in waiting {
                let step = graph.insert(op.clone());
                for other in awaited {
                    let other = graph
                        .index_of(other)
                        .unwrap_or_else(|| graph.insert(other.clone()));
                    graph.link(step, other);
                }
            }
            return;
        }

        let waiting: Vec<usize> = waiting.iter().map(|op| graph.insert(op.clone())).collect();
        let awaited: Vec<usize> = awaited.iter().map(|op| graph.insert(op.clone())).collect();
        self.join(graph, &waiting, &awaited);
    }

    /// Adds a join between existing steps, given by index.
    pub(super) fn join(&mut self, graph: &mut Graph<Op>, waiting: &[usize], awaited: &[usize]) {
        let join = graph.insert(Op::Join(self.next_number));
        self.next_number += 1;

        for step in waiting {
            graph.link(*step, join);
        }
        for step in awaited {
            graph.link(join, *step);
        }
    }
}
