//! The order between changes and the actions they trigger.
//!
//! A resource's `before` actions run before any of its instances changes, and its `after` actions run once all have
//! changed. Both follow the order of their *entries*, the items in the `actions` lists of `action_trigger` blocks.
//! Dependents of the resource do not wait for the `after` actions.
//!
//! If a resource uses `on_failure`, a destroy event or `caller`, `instance_actions` orders its actions instead.
//!
//! Behavior reference: Terraform `transform_action_trigger_config.go`.

use std::collections::{BTreeMap, HashMap};

use ashlar_addr::ConfigResource;
use ashlar_graph::Graph;

use super::{StepInputs, change_ops::ChangeOp, joins::Joins, op_of};
use crate::{
    graph::condition_nodes,
    model::{Action, Caller, Change, Op},
};

/// Either the `before` or the `after` invocations of one resource, by block and entry index.
type Entries = BTreeMap<(usize, usize), Vec<Op>>;

/// Adds the invocations to a graph that already contains the other steps.
pub(super) fn link(
    graph: &mut Graph<Op>,
    joins: &mut Joins,
    inputs: &StepInputs<'_>,
    change_ops: &[ChangeOp<'_>],
) {
    let mut before: BTreeMap<ConfigResource, Entries> = BTreeMap::new();
    let mut after: BTreeMap<ConfigResource, Entries> = BTreeMap::new();
    for (index, invocation) in inputs.invocations.iter().enumerate() {
        let op = Op::Invoke(index);
        let caller = invocation.caller();
        // A destroy action does not wait for its configuration to be evaluated, because the plan has the final one.
        if !caller.as_ref().is_some_and(Caller::is_destroyed) {
            graph.depend(op.clone(), Op::Action(invocation.action.config()));
        }
        graph.depend(op.clone(), Op::Configure(invocation.provider.without_key()));

        let Some(caller) = caller.filter(|caller| caller.event.is_some()) else {
            continue;
        };
        let resource = caller.resource.resource.config();
        link_condition(graph, inputs, &resource, caller.block, &op);
        // `instance_actions` orders this invocation. The planner sets `on_failure` on exactly those callers, even if
        // their block omits the argument.
        if caller.on_failure.is_some() {
            continue;
        }

        if !resource.module.is_root() {
            graph.depend(Op::Close(resource.module.clone()), op.clone());
        }
        let side = if invocation.is_before() {
            &mut before
        } else {
            &mut after
        };
        let entries = side.entry(resource).or_default();
        entries.entry((caller.block, caller.entry)).or_default().push(op);
    }
    if before.is_empty() && after.is_empty() {
        return;
    }

    let by_resource = operations(inputs.changes, change_ops);
    let ops_of = |resource: &ConfigResource| {
        let mut ops = by_resource.get(resource).cloned().unwrap_or_default();
        ops.push(Op::Settle(resource.clone()));
        ops
    };

    for (resource, entries) in before {
        let last = chain(graph, joins, Vec::new(), entries);
        joins.connect(graph, &ops_of(&resource), &last);
    }
    for (resource, entries) in after {
        chain(graph, joins, ops_of(&resource), entries);
    }
}

/// Makes an invocation wait for the references of its condition, which apply evaluates again.
fn link_condition(
    graph: &mut Graph<Op>,
    inputs: &StepInputs<'_>,
    resource: &ConfigResource,
    block: usize,
    op: &Op,
) {
    let config = inputs.graph_inputs.tree.resource(resource);
    let trigger = config.and_then(|config| config.lifecycle.action_triggers.get(block));
    let Some(condition) = trigger.and_then(|trigger| trigger.condition.as_ref()) else {
        return;
    };

    for node in condition_nodes(inputs.graph_inputs.tree, &resource.module, condition) {
        if let Some(target) = op_of(&node).filter(|target| graph.contains(target)) {
            graph.depend(op.clone(), target);
        }
    }
}

/// Orders the entries sequentially after the steps in `last`, and returns the steps of the final entry.
fn chain(graph: &mut Graph<Op>, joins: &mut Joins, mut last: Vec<Op>, entries: Entries) -> Vec<Op> {
    for ops in entries.into_values() {
        joins.connect(graph, &ops, &last);
        last = ops;
    }
    last
}

/// Groups the operations on objects by resource.
fn operations(changes: &[Change], change_ops: &[ChangeOp<'_>]) -> HashMap<ConfigResource, Vec<Op>> {
    let mut all: HashMap<ConfigResource, Vec<Op>> = HashMap::new();
    let mut add = |change: &Change, op| all.entry(change.address.resource.config()).or_default().push(op);

    for change_op in change_ops {
        add(change_op.change, change_op.op.clone());
    }
    for (index, change) in changes.iter().enumerate() {
        if change.action == Action::Forget {
            add(change, Op::Forget(index));
        }
    }
    all
}
