//! Orders destroy steps relative to other steps, using the dependencies recorded in the state.
//!
//! If A depends on B, then A is destroyed before B is destroyed or written, and A is written after B is destroyed. With
//! `create_before_destroy`, the edges between a write and a destroy are reversed.
//!
//! An edge between different providers is omitted if it would form a cycle before any edge is reversed. A cycle that
//! appears only after reversal is an error.
//!
//! Behavior reference: Terraform `transform_destroy_edge.go`, `transform_destroy_cbd.go`.

use std::{
    collections::{BTreeMap, HashMap},
    slice::from_ref,
    sync::Arc,
};

use ashlar_addr::{ConfigResource, ResourceInstance};
use ashlar_graph::Graph;
use foldhash::fast::RandomState;

use super::{
    change_ops::{ChangeOp, Phase},
    joins::Joins,
    pairs::{Pair, pairs},
};
use crate::model::{Mode, Op};

const WRITE: &[Phase] = &[Phase::Write];
const FIRST: &[Phase] = &[Phase::DestroyFirst];
const LAST: &[Phase] = &[Phase::DestroyLast];
const DESTROY: &[Phase] = &[Phase::DestroyFirst, Phase::DestroyLast];

/// Adds the edges to a graph that already contains the steps. `dependencies` is indexed by change.
pub(super) fn link(
    graph: &mut Graph<Op>,
    joins: &mut Joins,
    change_ops: &[ChangeOp<'_>],
    dependencies: &[Arc<[ConfigResource]>],
    mode: Mode,
) {
    if change_ops.iter().all(|change_op| change_op.phase == Phase::Write) {
        return;
    }
    let has_reversals = change_ops
        .iter()
        .any(|change_op| change_op.phase == Phase::DestroyLast);
    let has_several_providers = change_ops.windows(2).any(|pair| match pair {
        [one, other] => one.change.provider != other.change.provider,
        _ => false,
    });
    let unreversed = (has_reversals && has_several_providers && mode != Mode::Destroy).then(|| graph.clone());
    let mut linker = Linker {
        graph,
        joins,
        unreversed,
    };
    linker.link_successors(change_ops);
    let mut own: BTreeMap<ConfigResource, Vec<&ChangeOp<'_>>> = BTreeMap::new();
    // Checking conditions does not touch the object.
    for change_op in change_ops
        .iter()
        .filter(|change_op| !matches!(change_op.op, Op::Assert(_)))
    {
        own.entry(change_op.change.address.resource.config())
            .or_default()
            .push(change_op);
    }
    let mut cross_provider = Vec::new();
    for (own, dependents) in own.values().zip(&dependents(&own, dependencies)) {
        for (waiting, awaited, direction) in [
            ((&**dependents, WRITE), (&**own, FIRST), Direction::Normal),
            ((own, LAST), (dependents, WRITE), Direction::Reversed),
        ] {
            for pair in pairs(waiting, awaited) {
                linker.connect(&pair.waiting, &pair.awaited, direction);
            }
        }
        for (waiting, awaited, direction) in [
            ((&**own, DESTROY), (&**dependents, DESTROY), Direction::Normal),
            ((own, WRITE), (dependents, FIRST), Direction::Normal),
            ((dependents, LAST), (own, WRITE), Direction::Reversed),
        ] {
            for pair in pairs(waiting, awaited) {
                // A provider may be configured with what is created here, so waiting across providers may form a cycle.
                // A destroy run creates nothing.
                if pair.has_one_provider || mode == Mode::Destroy {
                    linker.connect(&pair.waiting, &pair.awaited, direction);
                } else {
                    cross_provider.push((pair, direction));
                }
            }
        }
    }
    // Optional edges come last, so that cycle detection sees all required edges.
    for (Pair { waiting, awaited, .. }, direction) in cross_provider {
        linker.link_acyclic(&waiting, &awaited, direction);
    }
}

/// For each resource of `own`, in order, the operations of the other resources that depend on it.
fn dependents<'a>(
    own: &BTreeMap<ConfigResource, Vec<&'a ChangeOp<'a>>>,
    dependencies: &[Arc<[ConfigResource]>],
) -> Vec<Vec<&'a ChangeOp<'a>>> {
    let positions: HashMap<&ConfigResource, usize, RandomState> = own.keys().zip(0..).collect();
    // Many objects share one list, which is looked up once.
    let mut resolved: HashMap<*const [ConfigResource], Vec<usize>> = HashMap::new();
    let mut dependents = vec![Vec::new(); own.len()];
    for (position, change_ops) in own.values().enumerate() {
        for change_op in change_ops {
            let Some(list) = dependencies.get(change_op.index) else {
                continue;
            };
            let known = list
                .iter()
                .filter_map(|resource| positions.get(resource).copied());
            let list = resolved
                .entry(Arc::as_ptr(list))
                .or_insert_with(|| known.collect());
            for dependency in list.iter().filter(|dependency| **dependency != position) {
                dependents[*dependency].push(*change_op);
            }
        }
    }
    dependents
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Direction {
    Normal,
    /// Reversed by `create_before_destroy`.
    Reversed,
}

struct Linker<'a> {
    graph: &'a mut Graph<Op>,
    joins: &'a mut Joins,
    /// A copy of the graph without reversals. It is needed only if there are reversed edges and several providers.
    unreversed: Option<Graph<Op>>,
}

impl Linker<'_> {
    /// Orders each destroy step relative to the write of the same instance, for replacements and deposed objects.
    fn link_successors(&mut self, change_ops: &[ChangeOp<'_>]) {
        let writes: HashMap<&ResourceInstance, &Op> = change_ops
            .iter()
            .filter(|change_op| change_op.phase == Phase::Write)
            .map(|change_op| (&change_op.change.address, &change_op.op))
            .collect();
        for change_op in change_ops {
            let Some(writes) = writes.get(&change_op.change.address) else {
                continue;
            };
            match change_op.phase {
                Phase::Write => {}
                Phase::DestroyFirst => {
                    self.connect(from_ref(*writes), from_ref(&change_op.op), Direction::Normal)
                }
                Phase::DestroyLast => {
                    self.connect(from_ref(&change_op.op), from_ref(*writes), Direction::Reversed)
                }
            }
        }
    }

    /// Adds the edges that form no cycle in the unreversed graph.
    fn link_acyclic(&mut self, waiting: &[Op], awaited: &[Op], direction: Direction) {
        let graph = self.unreversed.as_ref().unwrap_or(self.graph);
        let (ends, starts) = match direction {
            Direction::Normal => (waiting, awaited),
            Direction::Reversed => (awaited, waiting),
        };
        let needing = graph.transitive_dependents(ends);
        if !starts.iter().any(|op| needing.contains(op)) {
            return self.connect(waiting, awaited, direction);
        }
        for op in ends {
            let graph = self.unreversed.as_ref().unwrap_or(self.graph);
            let needing = graph.transitive_dependents([op]);
            let acyclic = starts.iter().filter(|op| !needing.contains(op));
            let acyclic: Vec<Op> = acyclic.cloned().collect();
            match direction {
                Direction::Normal => self.connect(from_ref(op), &acyclic, direction),
                Direction::Reversed => self.connect(&acyclic, from_ref(op), direction),
            }
        }
    }

    fn connect(&mut self, waiting: &[Op], awaited: &[Op], direction: Direction) {
        self.joins.connect(self.graph, waiting, awaited);
        if let Some(unreversed) = &mut self.unreversed {
            match direction {
                Direction::Normal => self.joins.connect(unreversed, waiting, awaited),
                Direction::Reversed => self.joins.connect(unreversed, awaited, waiting),
            }
        }
    }
}
