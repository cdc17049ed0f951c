//! Join steps, which are barriers that keep the number of edges linear in the number of instances.

use ashlar_graph::Graph;

use crate::model::Op;

/// The number of edges between instances of repeated modules above which they share a join. Lowering it changes the
/// digests of plans.
pub(super) const MANY_EDGES: usize = 100_000;

#[derive(Default)]
pub(super) struct Joins(u32);

impl Joins {
    /// Makes every step in `waiting` wait for every step in `awaited`, through a join if that needs fewer edges.
    pub(super) fn connect(&mut self, graph: &mut Graph<Op>, waiting: &[Op], awaited: &[Op]) {
        if waiting.is_empty() || awaited.is_empty() {
            return;
        }
        if waiting.len() * awaited.len() <= waiting.len() + awaited.len() {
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
        let mut indexes = |ops: &[Op]| Vec::from_iter(ops.iter().map(|op| graph.insert(op.clone())));
        let (waiting, awaited) = (indexes(waiting), indexes(awaited));
        self.join(graph, &waiting, &awaited);
    }

    /// Adds a join between existing steps, given by index.
    pub(super) fn join(&mut self, graph: &mut Graph<Op>, waiting: &[usize], awaited: &[usize]) {
        let join = graph.insert(Op::Join(self.0));
        self.0 += 1;
        waiting.iter().for_each(|step| graph.link(*step, join));
        awaited.iter().for_each(|step| graph.link(join, *step));
    }
}
