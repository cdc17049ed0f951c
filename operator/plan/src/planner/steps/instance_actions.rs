//! The order of the actions that are part of one object's write or destruction.
//!
//! The write or destruction is called the *operation*. The `before` actions, the operation and the `after` actions form
//! a *sequence*. A sequence starts when the operation alone could start, and the dependents of the operation wait for
//! the end of the sequence.
//!
//! A resource's `action_trigger` blocks invoke the actions. This module orders them only if the resource uses
//! `on_failure`, a destroy event or `caller`. They are then called *instance actions*. `invoke.rs` orders the actions
//! of all other resources.
//!
//! The edges are added in two stages. [`InstanceActions::attach`] links the steps within each sequence.
//! [`InstanceActions::link`] connects the sequences to the rest of the graph, once the graph's other edges exist.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use ashlar_addr::ConfigResource;
use ashlar_graph::Graph;

use super::{
    change_ops::{ChangeOp, Phase},
    joins::Joins,
};
use crate::{
    graph::Node,
    model::{Invocation, Op},
};

/// The sequences, grouped by resource and by the kind of operation that they surround.
#[derive(Default)]
pub(super) struct InstanceActions {
    groups: BTreeMap<(ConfigResource, OperationKind), Group>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum OperationKind {
    Write,
    Destroy,
}

/// The sequences of one resource around one kind of operation.
#[derive(Default)]
struct Group {
    /// By the write or destruction that they surround.
    sequences: BTreeMap<Op, Sequence>,
    /// The nodes of the actions that the sequences invoke.
    actions: BTreeSet<Node>,
}

/// The invocations around one operation, in order.
#[derive(Default)]
struct Sequence {
    before: Vec<Op>,
    after: Vec<Op>,
}

impl InstanceActions {
    /// Adds the edges within each sequence. `invocations` must be sorted.
    pub(super) fn attach(
        graph: &mut Graph<Op>,
        invocations: &[Invocation],
        change_ops: &[ChangeOp<'_>],
    ) -> Self {
        let mut all = Self::default();
        if invocations.is_empty() {
            return all;
        }

        let mut operations = HashMap::with_capacity(change_ops.len());
        for ChangeOp {
            op, phase, change, ..
        } in change_ops
        {
            let kind = match phase {
                Phase::Write => OperationKind::Write,
                Phase::DestroyFirst | Phase::DestroyLast => OperationKind::Destroy,
            };
            operations.insert((&change.address, change.deposed, kind), op);
        }

        for (index, invocation) in invocations.iter().enumerate() {
            // The caller is the object that triggers the action. It has an `on_failure` setting only for an instance
            // action. `invoke.rs` orders the other actions.
            let Some(caller) = invocation.caller().filter(|caller| caller.on_failure.is_some()) else {
                continue;
            };
            let kind = if caller.is_destroyed() {
                OperationKind::Destroy
            } else {
                OperationKind::Write
            };
            let Some(&op) = operations.get(&(&caller.resource, caller.deposed, kind)) else {
                continue;
            };

            let resource = caller.resource.resource.config();
            let group = all.groups.entry((resource, kind)).or_default();
            group.actions.insert(Node::Action(invocation.action.config()));
            let Sequence { before, after } = group.sequences.entry(op.clone()).or_default();
            let side = if caller.is_before() { before } else { after };
            side.push(Op::Invoke(index));
        }

        for (op, Sequence { before, after }) in all.sequences() {
            let steps = before.iter().chain([op]).chain(after);
            for (step, previous) in steps.clone().skip(1).zip(steps) {
                graph.depend(step.clone(), previous.clone());
            }
        }
        all
    }

    /// Orders the sequences relative to the other steps, whose edges must be complete. This adds no cycle.
    pub(super) fn link(
        &self,
        graph: &mut Graph<Op>,
        joins: &mut Joins,
        config_graph: &Graph<Node>,
        change_ops: &[ChangeOp<'_>],
    ) {
        for group in self.groups.values() {
            group.delay_dependents(graph, joins);
        }

        for ((resource, kind), group) in &self.groups {
            if *kind != OperationKind::Destroy {
                continue;
            }
            let used = config_graph.transitive_dependencies(&group.actions).into_iter();
            let used = used.filter_map(|node| match node {
                Node::Resource(used) if used != resource => Some(used),
                _ => None,
            });
            group.link_used_resources(graph, joins, &used.collect(), change_ops);
        }

        // The first `before` action inherits the dependencies of its operation.
        for (op, Sequence { before, .. }) in self.sequences() {
            let Some(first) = before.first() else { continue };
            let awaited = graph.dependencies(op).filter(|step| Some(*step) != before.last());
            let awaited: Vec<Op> = awaited.cloned().collect();
            for step in awaited {
                graph.depend(first.clone(), step);
            }
        }
    }

    fn sequences(&self) -> impl Iterator<Item = (&Op, &Sequence)> {
        self.groups.values().flat_map(|group| &group.sequences)
    }
}

impl Group {
    /// Makes the dependents of each operation wait for its `after` actions.
    ///
    /// An action can refer to its own resource, or to a dependent of that resource. The action then waits for a step
    /// that depends on the action's operation. That step cannot also wait for the action, because the edges would form
    /// a cycle. The step's own dependents wait for the action instead. For example, if `c` depends on `b`, `b` depends
    /// on `a`, and the action of `a` refers to `b`, the order is `a`, `b`, the action, `c`.
    fn delay_dependents(&self, graph: &mut Graph<Op>, joins: &mut Joins) {
        let ends = self
            .sequences
            .iter()
            .filter_map(|(op, sequence)| Some((op, sequence.after.last()?)));
        let last_actions: Vec<Op> = ends.clone().map(|(_, last)| last.clone()).collect();
        // The steps that the `after` actions wait for, which therefore cannot wait for those actions.
        let needed = graph.transitive_dependencies(&last_actions);

        let mut edges = Vec::new();
        let mut stack = Vec::new();
        for (op, last) in ends {
            for dependent in graph.dependents(op) {
                if needed.contains(dependent) {
                    stack.push(dependent);
                } else {
                    edges.push((dependent.clone(), last.clone()));
                }
            }
        }

        // Search past the needed steps for the first dependents that can wait.
        let mut reached = BTreeSet::new();
        while let Some(step) = stack.pop() {
            if reached.insert(step) && needed.contains(step) {
                stack.extend(graph.dependents(step));
            }
        }
        let indirect: Vec<Op> = reached
            .into_iter()
            .filter(|step| !needed.contains(step))
            .cloned()
            .collect();

        for (dependent, last) in edges {
            graph.depend(dependent, last);
        }
        joins.connect(graph, &indirect, &last_actions);
    }

    /// Orders this group's destroy actions relative to `used`, the resources that the actions or their providers refer
    /// to. Those resources must exist while the actions run. The actions therefore run after the resources are written,
    /// and before they are destroyed. An edge that would form a cycle is omitted.
    fn link_used_resources(
        &self,
        graph: &mut Graph<Op>,
        joins: &mut Joins,
        used: &BTreeSet<&ConfigResource>,
        change_ops: &[ChangeOp<'_>],
    ) {
        if used.is_empty() {
            return;
        }

        let changed: Vec<&Op> = change_ops
            .iter()
            .filter(|change_op| used.contains(&change_op.change.address.resource.config()))
            .map(|change_op| &change_op.op)
            .collect();

        let invocations: Vec<Op> = self
            .sequences
            .values()
            .flat_map(|Sequence { before, after }| before.iter().chain(after))
            .cloned()
            .collect();
        let later = graph.transitive_dependents(&invocations);
        let is_awaited_write = |op: &&Op| matches!(op, Op::Write(_)) && !later.contains(op);
        let writes: Vec<Op> = changed
            .iter()
            .copied()
            .filter(is_awaited_write)
            .cloned()
            .collect();
        joins.connect(graph, &invocations, &writes);

        let ends: Vec<Op> = self
            .sequences
            .iter()
            .map(|(op, sequence)| sequence.after.last().unwrap_or(op).clone())
            .collect();
        let earlier = graph.transitive_dependencies(&ends);
        let is_waiting_delete = |op: &&Op| matches!(op, Op::Delete(_)) && !earlier.contains(op);
        let deletes: Vec<Op> = changed
            .iter()
            .copied()
            .filter(is_waiting_delete)
            .cloned()
            .collect();
        joins.connect(graph, &deletes, &ends);
    }
}
