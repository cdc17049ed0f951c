//! Builds the ordered steps that apply executes.
//!
//! The order follows from the references in the configuration and the dependencies in the state. A cycle is an error,
//! because the plan could never be applied.
//!
//! The steps first form a graph of [`Op`]s, which [`build`] then sorts and numbers.
//!
//! | Module | Contents |
//! |---|---|
//! | `change_ops` | Splits each change into its operations |
//! | `destroy`, `pairs` | Orders the destruction of objects |
//! | `invoke` | Orders the actions that run before or after a whole resource |
//! | `instance_actions` | Orders the actions that are part of one object's change |
//! | `joins` | Barriers that replace the edges between every pair of two large sets of steps |

mod change_ops;
mod destroy;
mod instance_actions;
mod invoke;
mod joins;
mod pairs;
#[cfg(test)]
mod tests;

use std::{
    collections::{BTreeMap, HashMap, HashSet},
    sync::Arc,
};

use ashlar_addr::{ConfigResource, InstanceKey, Mode as ResourceMode, ResourceInstance};
use ashlar_diag::Diags;
use ashlar_graph::Graph;
use ashlar_value::Dialect;

use self::{
    change_ops::{ChangeOp, Phase, change_ops},
    instance_actions::InstanceActions,
    joins::{Joins, MANY_EDGES},
};
use crate::{
    graph::{GraphInputs, Node, ReferencedKeys, add_releases, is_ephemeral},
    model::{Action, Change, Invocation, Mode, Op, Step, StepId, describe},
};

/// The parts of a plan that determine its steps.
pub(crate) struct StepInputs<'a> {
    pub(crate) graph_inputs: &'a GraphInputs<'a>,
    /// The changes, sorted.
    pub(crate) changes: &'a [Change],
    /// The invocations of actions, sorted.
    pub(crate) invocations: &'a [Invocation],
    pub(crate) mode: Mode,
    /// The instances whose change is partly deferred to a later plan. There are two cases:
    ///
    /// - The object is moved, but its change is deferred. It gets no step for its conditions.
    /// - The replacement is created, but the destruction of the old object is deferred. That destruction gets no step.
    pub(crate) unfinished: &'a HashSet<ResourceInstance>,
}

/// Builds the steps. `stored` contains the recorded dependencies of each change, by index.
pub(crate) fn build(
    config_graph: &Graph<Node>,
    inputs: &StepInputs<'_>,
    stored: &[Arc<[ConfigResource]>],
) -> Result<Vec<Step>, Diags> {
    let mut graph = Graph::new();
    let mut joins = Joins::default();
    let change_ops = change_ops(inputs);
    add_operations(&mut graph, config_graph, inputs, &change_ops);

    invoke::link(&mut graph, &mut joins, inputs, &change_ops);
    let instance_actions = InstanceActions::attach(&mut graph, inputs.invocations, &change_ops);
    link_configuration(&mut graph, &mut joins, config_graph, inputs, &change_ops);
    destroy::link(&mut graph, &mut joins, &change_ops, stored, inputs.mode);
    link_checks(&mut graph, inputs, &change_ops);
    link_forgets(&mut graph, &mut joins, inputs);
    instance_actions.link(&mut graph, &mut joins, config_graph, &change_ops);

    let release = |op: &Op| match op {
        Op::Open(resource) => Some(Op::Release(resource.clone())),
        _ => None,
    };
    add_releases(&mut graph, release, |op| matches!(op, Op::Close(_)));

    let order = graph
        .sorted_indexes()
        .ok_or_else(|| cycle_errors(&graph, inputs))?;
    Ok(number_steps(&graph, &order))
}

fn cycle_errors(graph: &Graph<Op>, inputs: &StepInputs<'_>) -> Diags {
    let error = |group: Vec<Op>| {
        let without_joins = group.iter().filter(|op| !matches!(op, Op::Join(_)));
        let names: Vec<String> = without_joins
            .map(|op| describe(op, inputs.changes, inputs.invocations))
            .collect();
        let detail = "These apply steps depend on each other. Split the change in two, for example by \
            applying the removals first.";
        ashlar_config::cycle_error(&names, detail)
    };
    graph.cycles().into_iter().map(error).collect()
}

/// Adds the steps of the changes and of the configuration's nodes, with the edges to their providers.
fn add_operations(
    graph: &mut Graph<Op>,
    config_graph: &Graph<Node>,
    &StepInputs { changes, mode, .. }: &StepInputs<'_>,
    change_ops: &[ChangeOp<'_>],
) {
    for ChangeOp {
        op, phase, change, ..
    } in change_ops
    {
        if matches!(op, Op::Drop(_)) {
            graph.add(op.clone());
        } else {
            graph.depend(op.clone(), Op::Configure(change.provider.without_key()));
        }
        if *phase == Phase::Write {
            graph.depend(Op::Settle(change.address.resource.config()), op.clone());
        }
    }

    for (index, change) in changes.iter().enumerate() {
        if change.action == Action::Forget {
            graph.add(Op::Forget(index));
        }
    }

    for node in config_graph.nodes() {
        match node {
            // A provider gets a step only if another step uses it.
            Node::Provider(_) => {}
            // A destroy deletes root outputs without evaluating them, and skips validations, checks and actions.
            Node::Output(module, _) if mode == Mode::Destroy && module.is_root() => {}
            Node::Validation(..) | Node::Check(..) | Node::Action(_) if mode == Mode::Destroy => {}
            // `add_releases` adds these once all other edges exist.
            Node::Release(_) => {}
            node => {
                let Some(op) = op_of(node) else { continue };
                if matches!(op, Op::Open(_)) {
                    let needed = config_graph.dependencies(node);
                    let providers = needed.filter(|needed| matches!(needed, Node::Provider(_)));
                    for configure in providers.filter_map(op_of) {
                        graph.depend(op.clone(), configure);
                    }
                }
                graph.add(op);
            }
        }
    }
}

/// Makes a destroy forget objects only after all deletions. If a deletion fails, the next attempt may still need the
/// forgotten objects to configure its providers.
///
/// The OpenTofu dialect gets no such edges, because they would change the digests of plans from earlier releases.
fn link_forgets(graph: &mut Graph<Op>, joins: &mut Joins, inputs: &StepInputs<'_>) {
    if inputs.mode != Mode::Destroy || inputs.graph_inputs.tree.root().dialect != Dialect::Terraform {
        return;
    }

    let removals = graph
        .nodes()
        .filter(|op| matches!(op, Op::Forget(_) | Op::Delete(_)));
    let (forgets, deletes): (Vec<_>, Vec<_>) = removals.cloned().partition(|op| matches!(op, Op::Forget(_)));
    joins.connect(graph, &forgets, &deletes);
}

/// Makes the data sources of `check` blocks wait until all managed resources are created or updated.
fn link_checks(graph: &mut Graph<Op>, inputs: &StepInputs<'_>, change_ops: &[ChangeOp<'_>]) {
    // Find these reads through the configuration. The change's reason is not reliable: a read with an unknown argument
    // has a reason other than `ReadBecauseCheckNested`.
    let tree = inputs.graph_inputs.tree;
    let is_in_check = |change: &Change| {
        let config = tree.resource(&change.address.resource.config());
        config.is_some_and(|config| config.check.is_some())
    };
    let nested: Vec<&Op> = change_ops
        .iter()
        .filter(|ChangeOp { change, .. }| change.action == Action::Read && is_in_check(change))
        .map(|change_op| &change_op.op)
        .collect();
    if nested.is_empty() {
        return;
    }

    let is_managed_write = |change_op: &&ChangeOp<'_>| {
        change_op.phase == Phase::Write
            && change_op.change.address.resource.resource.mode == ResourceMode::Managed
    };
    // Other joins are numbered from zero, so this number is unused.
    let join = Op::Join(u32::MAX);
    for change_op in change_ops.iter().filter(is_managed_write) {
        graph.depend(join.clone(), change_op.op.clone());
    }
    for read in nested {
        graph.depend(read.clone(), join.clone());
    }
}

/// The step that completes a node of the configuration.
fn op_of(node: &Node) -> Option<Op> {
    Some(match node.clone() {
        Node::Provider(provider) => Op::Configure(provider),
        Node::Call(module) => Op::Call(module),
        Node::Variable(module, name) => Op::Variable(module, name),
        Node::Validation(module, name) => Op::Validate(module, name),
        Node::Local(module, name) => Op::Local(module, name),
        Node::Resource(resource) if is_ephemeral(&resource) => Op::Open(resource),
        Node::Resource(resource) => Op::Settle(resource),
        Node::Output(module, name) => Op::Output(module, name),
        Node::Close(module) => Op::Close(module),
        Node::Check(module, name) => Op::Check(module, name),
        Node::Action(action) => Op::Action(action),
        // Their steps come from the changes, the invocations and `add_releases`.
        Node::Orphan(_) | Node::Trigger(..) | Node::Request(_) | Node::Release(_) => return None,
    })
}

/// The steps of each resource by instance key, across all module instances.
type InstanceSteps<'a> = HashMap<ConfigResource, BTreeMap<&'a InstanceKey, Vec<&'a Op>>>;

/// Indexes the steps of instances by key. A reference with a key waits only for those steps, so it can proceed even if
/// other instances fail.
///
/// Data sources in child modules are omitted, so a reference waits for the whole data source. Some module instances may
/// have read the data source during planning, and those instances have no step.
fn instance_steps<'a>(inputs: &StepInputs<'_>, change_ops: &'a [ChangeOp<'_>]) -> InstanceSteps<'a> {
    let mut instance_steps = InstanceSteps::new();
    if inputs.mode != Mode::Normal {
        return instance_steps;
    }

    let writes = change_ops
        .iter()
        .filter(|change_op| change_op.phase == Phase::Write);
    for change_op in writes {
        let ResourceInstance { resource, key } = &change_op.change.address;
        let is_data = resource.resource.mode == ResourceMode::Data;
        if *key != InstanceKey::None && (!is_data || resource.module.is_root()) {
            let keys = instance_steps.entry(resource.config()).or_default();
            keys.entry(key).or_default().push(&change_op.op);
        }
    }
    instance_steps
}

/// Copies the edges of the configuration graph to the steps. A reference with a key waits only for that instance's
/// step. If the instance has no step, the reference waits for the whole resource.
///
/// Behavior reference: Terraform `transform_reference.go`.
fn link_configuration(
    graph: &mut Graph<Op>,
    joins: &mut Joins,
    config_graph: &Graph<Node>,
    inputs: &StepInputs<'_>,
    change_ops: &[ChangeOp<'_>],
) {
    let instance_steps = instance_steps(inputs, change_ops);
    let referenced_keys = ReferencedKeys::new(inputs.graph_inputs, config_graph);
    let step_of = |node: &Node| graph.index_of(&op_of(node)?);
    let steps: Vec<Option<usize>> = config_graph.nodes().map(step_of).collect();

    for (index, node) in config_graph.nodes().enumerate() {
        let Some(step) = steps[index] else { continue };
        // For a resource, `step` only combines the values. The steps of its instances need the same dependencies.
        let changes = match graph.get(step) {
            Some(Op::Settle(_)) => changes_before(graph, step),
            _ => Vec::new(),
        };
        // Combining a resource's value and evaluating an action need no provider.
        let needs_provider = !matches!(graph.get(step), Some(Op::Settle(_) | Op::Action(_)));
        let is_in_module = node.module().is_some_and(|module| !module.is_root());

        for dependency in config_graph.dependency_indexes(index) {
            let dependency_node = config_graph.get(dependency);
            // The steps of the instances that the node refers to by key, or `None` if it needs the whole dependency.
            let instances = if let Some(Node::Resource(resource)) = dependency_node
                && let Some(steps_by_key) = instance_steps.get(resource)
                && let Some(keys) = referenced_keys.of(node, resource)
            {
                steps_of_keys(graph, steps_by_key, keys.iter())
            } else {
                None
            };
            let targets: Vec<usize> = instances.unwrap_or_else(|| steps[dependency].into_iter().collect());

            // Only a node in a child module can have so many instances on both sides that it needs a join.
            link_changes(graph, is_in_module.then_some(&mut *joins), &changes, &targets);
            if needs_provider || !matches!(dependency_node, Some(Node::Provider(_))) {
                for target in &targets {
                    graph.link(step, *target);
                }
            }
        }
    }
}

/// The indexes of the steps of the instances with these keys, or `None` if one of the instances has no step.
fn steps_of_keys<'k>(
    graph: &Graph<Op>,
    steps_by_key: &BTreeMap<&InstanceKey, Vec<&Op>>,
    keys: impl Iterator<Item = &'k InstanceKey>,
) -> Option<Vec<usize>> {
    let mut indexes = Vec::new();
    for key in keys {
        let ops = steps_by_key.get(key)?;
        indexes.extend(ops.iter().filter_map(|op| graph.index_of(op)));
    }
    Some(indexes)
}

/// The steps of a resource's instances, given its `Settle` step.
fn changes_before(graph: &Graph<Op>, settle: usize) -> Vec<usize> {
    let is_change =
        |step: &usize| matches!(graph.get(*step), Some(Op::Write(_) | Op::Read(_) | Op::Assert(_)));
    graph.dependency_indexes(settle).filter(is_change).collect()
}

/// Makes `changes`, the steps of a resource's instances, wait for all `targets`. If that would take many edges and
/// `joins` is given, they wait for one *join* step instead, which waits for the targets.
fn link_changes(graph: &mut Graph<Op>, joins: Option<&mut Joins>, changes: &[usize], targets: &[usize]) {
    let mut direct = changes;
    if let Some(joins) = joins
        && changes.len().min(targets.len()) > 1
        && changes.len() * targets.len() > MANY_EDGES
    {
        joins.join(graph, changes, targets);
        // The plan's digest covers the objects that a write or read depends on, but the search for those objects stops
        // at a join. One write or read therefore keeps its direct edges to the targets.
        let is_write_or_read = |step: &&usize| !matches!(graph.get(**step), Some(Op::Assert(_)));
        direct = changes
            .iter()
            .find(is_write_or_read)
            .map_or(&[], std::slice::from_ref);
    }

    for change in direct {
        for target in targets {
            graph.link(*change, *target);
        }
    }
}

/// Numbers the steps in dependency order.
fn number_steps(graph: &Graph<Op>, order: &[usize]) -> Vec<Step> {
    let mut ids = vec![StepId(0); order.len()];
    for (index, id) in order.iter().zip(0..) {
        ids[*index] = StepId(id);
    }

    let mut steps = Vec::with_capacity(order.len());
    steps.extend(order.iter().filter_map(|index| {
        let mut after: Vec<StepId> = graph.dependency_indexes(*index).map(|index| ids[index]).collect();
        after.sort_unstable();
        after.dedup();
        let op = graph.get(*index)?.clone();
        Some(Step { op, after })
    }));
    steps
}
