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

use super::{
    Op,
    act::{Act, Part},
    joins::Joins,
    pairs::{Pair, pairs},
};
use crate::model::Mode;

const MAKE: &[Part] = &[Part::Make];
const FIRST: &[Part] = &[Part::DestroyFirst];
const LAST: &[Part] = &[Part::DestroyLast];
const DESTROY: &[Part] = &[Part::DestroyFirst, Part::DestroyLast];

/// Adds the edges to a graph that already contains the steps. `dependencies` is indexed by change.
pub(super) fn link(
    draft: &mut Graph<Op>,
    joins: &mut Joins,
    acts: &[Act<'_>],
    dependencies: &[Arc<[ConfigResource]>],
    mode: Mode,
) {
    if acts.iter().all(|act| act.part == Part::Make) {
        return;
    }
    let turns = acts.iter().any(|act| act.part == Part::DestroyLast);
    let differ = acts.windows(2).any(|pair| match pair {
        [one, other] => one.change.provider != other.change.provider,
        _ => false,
    });
    let unturned = (turns && differ && mode != Mode::Destroy).then(|| draft.clone());
    let mut linker = Linker {
        draft,
        joins,
        unturned,
    };
    linker.link_successors(acts);
    let mut own: BTreeMap<ConfigResource, Vec<&Act<'_>>> = BTreeMap::new();
    // Checking conditions does not touch the object.
    for act in acts.iter().filter(|act| !matches!(act.op, Op::Assert(_))) {
        own.entry(act.change.address.resource.config())
            .or_default()
            .push(act);
    }
    let mut cross_provider = Vec::new();
    for (own, dependents) in own.values().zip(&dependents(&own, dependencies)) {
        for (waiting, awaited, way) in [
            ((&**dependents, MAKE), (&**own, FIRST), Way::Straight),
            ((own, LAST), (dependents, MAKE), Way::Turned),
        ] {
            for pair in pairs(waiting, awaited) {
                linker.connect(&pair.waiting, &pair.awaited, way);
            }
        }
        for (waiting, awaited, way) in [
            ((&**own, DESTROY), (&**dependents, DESTROY), Way::Straight),
            ((own, MAKE), (dependents, FIRST), Way::Straight),
            ((dependents, LAST), (own, MAKE), Way::Turned),
        ] {
            for pair in pairs(waiting, awaited) {
                // A provider may be configured with what is created here, so waiting across providers may form a cycle.
                // A destroy run creates nothing.
                if pair.has_one_provider || mode == Mode::Destroy {
                    linker.connect(&pair.waiting, &pair.awaited, way);
                } else {
                    cross_provider.push((pair, way));
                }
            }
        }
    }
    // Optional edges come last, so that cycle detection sees all required edges.
    for (Pair { waiting, awaited, .. }, way) in cross_provider {
        linker.link_acyclic(&waiting, &awaited, way);
    }
}

/// For each resource of `own`, in order, the operations of the other resources that depend on it.
fn dependents<'a>(
    own: &BTreeMap<ConfigResource, Vec<&'a Act<'a>>>,
    dependencies: &[Arc<[ConfigResource]>],
) -> Vec<Vec<&'a Act<'a>>> {
    let positions: HashMap<&ConfigResource, usize> = own.keys().zip(0..).collect();
    // Many objects share one list, which is looked up once.
    let mut resolved: HashMap<*const [ConfigResource], Vec<usize>> = HashMap::new();
    let mut dependents = vec![Vec::new(); own.len()];
    for (position, acts) in own.values().enumerate() {
        for act in acts {
            let Some(list) = dependencies.get(act.at) else {
                continue;
            };
            let known = list
                .iter()
                .filter_map(|resource| positions.get(resource).copied());
            let list = resolved
                .entry(Arc::as_ptr(list))
                .or_insert_with(|| known.collect());
            for dependency in list.iter().filter(|dependency| **dependency != position) {
                dependents[*dependency].push(*act);
            }
        }
    }
    dependents
}

/// The direction of an edge.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Way {
    Straight,
    /// Reversed by `create_before_destroy`.
    Turned,
}

struct Linker<'a> {
    draft: &'a mut Graph<Op>,
    joins: &'a mut Joins,
    /// A copy of the graph without reversals. It is needed only if there are reversed edges and several providers.
    unturned: Option<Graph<Op>>,
}

impl Linker<'_> {
    /// Orders each destroy step relative to the write of the same instance, for replacements and deposed objects.
    fn link_successors(&mut self, acts: &[Act<'_>]) {
        let made: HashMap<&ResourceInstance, &Op> = acts
            .iter()
            .filter(|act| act.part == Part::Make)
            .map(|act| (&act.change.address, &act.op))
            .collect();
        for act in acts {
            let Some(made) = made.get(&act.change.address) else {
                continue;
            };
            match act.part {
                Part::Make => {}
                Part::DestroyFirst => self.connect(from_ref(*made), from_ref(&act.op), Way::Straight),
                Part::DestroyLast => self.connect(from_ref(&act.op), from_ref(*made), Way::Turned),
            }
        }
    }

    /// Adds the edges that form no cycle in the unreversed graph.
    fn link_acyclic(&mut self, waiting: &[Op], awaited: &[Op], way: Way) {
        let graph = self.unturned.as_ref().unwrap_or(self.draft);
        let (ends, starts) = match way {
            Way::Straight => (waiting, awaited),
            Way::Turned => (awaited, waiting),
        };
        let needing = graph.needing(ends);
        if !starts.iter().any(|op| needing.contains(op)) {
            return self.connect(waiting, awaited, way);
        }
        for op in ends {
            let graph = self.unturned.as_ref().unwrap_or(self.draft);
            let needing = graph.needing([op]);
            let free = starts.iter().filter(|op| !needing.contains(op));
            let free: Vec<Op> = free.cloned().collect();
            match way {
                Way::Straight => self.connect(from_ref(op), &free, way),
                Way::Turned => self.connect(&free, from_ref(op), way),
            }
        }
    }

    fn connect(&mut self, waiting: &[Op], awaited: &[Op], way: Way) {
        self.joins.connect(self.draft, waiting, awaited);
        if let Some(unturned) = &mut self.unturned {
            match way {
                Way::Straight => self.joins.connect(unturned, waiting, awaited),
                Way::Turned => self.joins.connect(unturned, awaited, waiting),
            }
        }
    }
}
