//! The order between changes and the actions they trigger.
//!
//! A resource's `before` actions run in entry order before any of its instances changes, and its `after` actions run
//! once all have changed. Dependents of the resource do not wait for the `after` actions.
//!
//! Behavior reference: Terraform `transform_action_trigger_config.go`.

use std::collections::{BTreeMap, HashMap};

use ashlar_addr::ConfigResource;
use ashlar_graph::Graph;

use super::{Facts, Joins, Op, act::Act, op_of};
use crate::{
    graph::references::condition_nodes,
    model::{Action, Change},
};

/// Either the `before` or the `after` invocations of one resource, by block and entry index.
type Entries = BTreeMap<(usize, usize), Vec<Op>>;

/// Adds the invocations to a graph that already contains the other steps.
pub(super) fn link(draft: &mut Graph<Op>, joins: &mut Joins, facts: &Facts<'_>, acts: &[Act<'_>]) {
    let mut before: BTreeMap<ConfigResource, Entries> = BTreeMap::new();
    let mut after: BTreeMap<ConfigResource, Entries> = BTreeMap::new();
    for (index, invocation) in facts.invocations.iter().enumerate() {
        let op = Op::Invoke(index);
        draft.depend(op.clone(), Op::Action(invocation.action.config()));
        draft.depend(op.clone(), Op::Configure(invocation.provider.whole()));
        let Some(trigger) = &invocation.trigger else {
            continue;
        };
        let resource = trigger.resource.resource.config();
        link_condition(draft, facts, &resource, trigger.block, &op);
        if !resource.module.is_root() {
            draft.depend(Op::Close(resource.module.clone()), op.clone());
        }
        let side = if invocation.is_before() {
            &mut before
        } else {
            &mut after
        };
        let entries = side.entry(resource).or_default();
        entries.entry((trigger.block, trigger.at)).or_default().push(op);
    }
    if before.is_empty() && after.is_empty() {
        return;
    }
    let done = operations(facts.changes, acts);
    let of = |resource: &ConfigResource| {
        let mut ops = done.get(resource).cloned().unwrap_or_default();
        ops.push(Op::Settle(resource.clone()));
        ops
    };
    for (resource, entries) in before {
        let last = chain(draft, joins, Vec::new(), entries);
        joins.connect(draft, &of(&resource), &last);
    }
    for (resource, entries) in after {
        chain(draft, joins, of(&resource), entries);
    }
}

/// Makes an invocation wait for the references of its condition, which apply evaluates again.
fn link_condition(
    draft: &mut Graph<Op>,
    facts: &Facts<'_>,
    resource: &ConfigResource,
    block: usize,
    op: &Op,
) {
    let config = facts.sight.tree.resource(resource);
    let trigger = config.and_then(|config| config.lifecycle.action_triggers.get(block));
    let Some(condition) = trigger.and_then(|trigger| trigger.condition.as_ref()) else {
        return;
    };
    for node in condition_nodes(&resource.module, condition) {
        if let Some(target) = op_of(&node).filter(|target| draft.contains(target)) {
            draft.depend(op.clone(), target);
        }
    }
}

/// Orders the entries sequentially after the steps in `last`, and returns the steps of the final entry.
fn chain(draft: &mut Graph<Op>, joins: &mut Joins, mut last: Vec<Op>, entries: Entries) -> Vec<Op> {
    for ops in entries.into_values() {
        joins.connect(draft, &ops, &last);
        last = ops;
    }
    last
}

/// Groups the operations on objects by resource.
fn operations(changes: &[Change], acts: &[Act<'_>]) -> HashMap<ConfigResource, Vec<Op>> {
    let mut all: HashMap<ConfigResource, Vec<Op>> = HashMap::new();
    let acting = acts.iter().map(|act| (act.change, act.op.clone()));
    let forgotten = changes
        .iter()
        .enumerate()
        .filter(|(_, change)| change.action == Action::Forget)
        .map(|(at, change)| (change, Op::Forget(at)));
    for (change, op) in acting.chain(forgotten) {
        all.entry(change.address.resource.config()).or_default().push(op);
    }
    all
}
