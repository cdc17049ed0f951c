//! Orders destroy steps relative to other steps, using the dependencies recorded in the state.
//!
//! To *write* an object is to create, update or read it. If A depends on B, then A is destroyed before B is destroyed
//! or written. Also, if B is destroyed, A is written only afterwards. With `create_before_destroy`, the edges between a
//! write and a destroy are reversed.
//!
//! A provider may be configured with an object that the same plan changes, so an edge between the objects of different
//! providers can form a cycle. Such an edge is omitted. As in Terraform, these cycles are detected in the *unreversed*
//! graph, in which `create_before_destroy` has not reversed any edge. A cycle that appears only after reversal is an
//! error.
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
    pairs::{Side, pairs},
};
use crate::model::{Mode, Op};

const WRITE: &[Phase] = &[Phase::Write];
const DESTROY_FIRST: &[Phase] = &[Phase::DestroyFirst];
const DESTROY_LAST: &[Phase] = &[Phase::DestroyLast];
const ANY_DESTROY: &[Phase] = &[Phase::DestroyFirst, Phase::DestroyLast];

/// Selects operations, by phase, from a resource or from the resources that depend on it.
#[derive(Clone, Copy)]
enum Operations {
    Own(&'static [Phase]),
    Dependents(&'static [Phase]),
}

/// Makes one set of operations wait for another.
struct OrderRule {
    waiting: Operations,
    awaited: Operations,
    direction: Direction,
    /// Whether an edge between different providers is omitted if it would form a cycle. A provider may be configured
    /// with an object that the same plan creates.
    is_optional_across_providers: bool,
}

/// The order between a resource and its dependents. Plan digests depend on the order of these rules.
const RULES: [OrderRule; 5] = [
    // A dependent is written after the old object is destroyed.
    OrderRule {
        waiting: Operations::Dependents(WRITE),
        awaited: Operations::Own(DESTROY_FIRST),
        direction: Direction::Normal,
        is_optional_across_providers: false,
    },
    // With `create_before_destroy`, the old object remains until its dependents are written.
    OrderRule {
        waiting: Operations::Own(DESTROY_LAST),
        awaited: Operations::Dependents(WRITE),
        direction: Direction::Reversed,
        is_optional_across_providers: false,
    },
    // An object is destroyed after its dependents are.
    OrderRule {
        waiting: Operations::Own(ANY_DESTROY),
        awaited: Operations::Dependents(ANY_DESTROY),
        direction: Direction::Normal,
        is_optional_across_providers: true,
    },
    // An object is written after its old dependents are destroyed.
    OrderRule {
        waiting: Operations::Own(WRITE),
        awaited: Operations::Dependents(DESTROY_FIRST),
        direction: Direction::Normal,
        is_optional_across_providers: true,
    },
    // With `create_before_destroy`, an old dependent remains until the object is written.
    OrderRule {
        waiting: Operations::Dependents(DESTROY_LAST),
        awaited: Operations::Own(WRITE),
        direction: Direction::Reversed,
        is_optional_across_providers: true,
    },
];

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
    let needs_unreversed = has_reversals && has_several_providers && mode != Mode::Destroy;
    let unreversed = needs_unreversed.then(|| graph.clone());
    let mut linker = Linker {
        graph,
        joins,
        unreversed,
    };
    linker.link_successors(change_ops);

    let by_resource = group_by_resource(change_ops);
    let all_dependents = dependents(&by_resource, dependencies);
    let mut optional = Vec::new();
    for (own, dependents) in by_resource.values().zip(&all_dependents) {
        let side = |operations| match operations {
            Operations::Own(phases) => Side {
                change_ops: own,
                phases,
            },
            Operations::Dependents(phases) => Side {
                change_ops: dependents,
                phases,
            },
        };
        for rule in &RULES {
            // A destroy run creates nothing that a provider could be configured with.
            let may_omit = rule.is_optional_across_providers && mode != Mode::Destroy;
            for pair in pairs(side(rule.waiting), side(rule.awaited)) {
                if may_omit && !pair.has_one_provider {
                    optional.push((pair, rule.direction));
                } else {
                    linker.connect(&pair.waiting, &pair.awaited, rule.direction);
                }
            }
        }
    }

    // Optional edges come last, so that cycle detection sees all required edges.
    for (pair, direction) in optional {
        linker.link_acyclic(&pair.waiting, &pair.awaited, direction);
    }
}

/// Groups the operations by resource, except those that only check conditions and so do not touch an object.
fn group_by_resource<'a>(change_ops: &'a [ChangeOp<'a>]) -> BTreeMap<ConfigResource, Vec<&'a ChangeOp<'a>>> {
    let mut by_resource: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for change_op in change_ops {
        if !matches!(change_op.op, Op::Assert(_)) {
            let resource = change_op.change.address.resource.config();
            by_resource.entry(resource).or_default().push(change_op);
        }
    }
    by_resource
}

/// Returns one list for each resource of `by_resource`, in the same order. The list has the operations of the other
/// resources that depend on that resource.
fn dependents<'a>(
    by_resource: &BTreeMap<ConfigResource, Vec<&'a ChangeOp<'a>>>,
    dependencies: &[Arc<[ConfigResource]>],
) -> Vec<Vec<&'a ChangeOp<'a>>> {
    let positions: HashMap<&ConfigResource, usize, RandomState> = by_resource.keys().zip(0..).collect();
    // Many objects share one list of dependencies, so the positions of its entries are cached by its pointer.
    let mut cache: HashMap<*const [ConfigResource], Vec<usize>> = HashMap::new();

    let mut dependents = vec![Vec::new(); by_resource.len()];
    for (own_position, change_ops) in by_resource.values().enumerate() {
        for change_op in change_ops {
            let Some(list) = dependencies.get(change_op.index) else {
                continue;
            };
            let resolve = || {
                list.iter()
                    .filter_map(|resource| positions.get(resource).copied())
                    .collect()
            };
            for &position in cache.entry(Arc::as_ptr(list)).or_insert_with(resolve).iter() {
                if position != own_position {
                    dependents[position].push(*change_op);
                }
            }
        }
    }
    dependents
}

/// Whether an edge points the other way in the unreversed graph.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Direction {
    Normal,
    /// Reversed by `create_before_destroy`.
    Reversed,
}

/// Adds edges to the graph, and keeps its unreversed copy up to date.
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
            let Some(write) = writes.get(&change_op.change.address) else {
                continue;
            };
            let write = from_ref(*write);
            let destroy = from_ref(&change_op.op);
            match change_op.phase {
                Phase::Write => {}
                Phase::DestroyFirst => self.connect(write, destroy, Direction::Normal),
                Phase::DestroyLast => self.connect(destroy, write, Direction::Reversed),
            }
        }
    }

    /// Adds the edges that form no cycle in the unreversed graph.
    fn link_acyclic(&mut self, waiting: &[Op], awaited: &[Op], direction: Direction) {
        // In the unreversed graph, the new edges make `later` wait for `earlier`.
        let (later, earlier) = match direction {
            Direction::Normal => (waiting, awaited),
            Direction::Reversed => (awaited, waiting),
        };

        let graph = self.unreversed.as_ref().unwrap_or(self.graph);
        let successors = graph.transitive_dependents(later);
        if !earlier.iter().any(|op| successors.contains(op)) {
            return self.connect(waiting, awaited, direction);
        }

        // Some edge would form a cycle, so examine one operation at a time.
        for op in later {
            let graph = self.unreversed.as_ref().unwrap_or(self.graph);
            let successors = graph.transitive_dependents([op]);
            let acyclic: Vec<Op> = earlier
                .iter()
                .filter(|op| !successors.contains(op))
                .cloned()
                .collect();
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
