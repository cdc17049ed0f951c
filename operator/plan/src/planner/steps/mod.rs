//! Builds the ordered steps that apply executes.
//!
//! The order follows from the references in the configuration and the dependencies in the state. A cycle is an error,
//! because the plan could never be applied.

mod act;
mod destroy;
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

use act::{Act, Part, acts};
use joins::{Joins, MANY_EDGES};

use crate::{
    graph::{
        node::{Node, Sight},
        references::NamedKeys,
    },
    model::{Action, Change, Invocation, Mode, Op, Reason, Step, StepId, describe},
    runtime::ephemeral::{add_releases, is_ephemeral},
};

/// The inputs that steps are built from.
pub(crate) struct Facts<'a> {
    pub(crate) sight: &'a Sight<'a>,
    /// The changes, sorted.
    pub(crate) changes: &'a [Change],
    /// The invocations of actions, sorted.
    pub(crate) invocations: &'a [Invocation],
    pub(crate) mode: Mode,
    /// The instances whose conditions, or the destruction of whose old object, are deferred.
    pub(crate) unfinished: &'a HashSet<ResourceInstance>,
}

/// Builds the steps. `stored` contains the recorded dependencies of each change, by index.
pub(crate) fn build(
    graph: &Graph<Node>,
    facts: &Facts<'_>,
    stored: &[Arc<[ConfigResource]>],
) -> Result<Vec<Step>, Diags> {
    let mut draft = Graph::new();
    let mut joins = Joins::default();
    let acts = acts(facts);
    add_operations(&mut draft, graph, facts.changes, &acts, facts.mode);
    invoke::link(&mut draft, &mut joins, facts, &acts);
    link_configuration(&mut draft, &mut joins, graph, facts, &acts);
    destroy::link(&mut draft, &mut joins, &acts, stored, facts.mode);
    link_checks(&mut draft, &acts);
    let release = |op: &Op| match op {
        Op::Open(resource) => Some(Op::Release(resource.clone())),
        _ => None,
    };
    add_releases(&mut draft, release, |op| matches!(op, Op::Close(_)));
    let order = draft
        .sorted_indexes()
        .ok_or_else(|| cycle_faults(&draft, facts))?;
    Ok(number(&draft, &order))
}

fn cycle_faults(draft: &Graph<Op>, facts: &Facts<'_>) -> Diags {
    let fault = |group: Vec<Op>| {
        let real = group.iter().filter(|op| !matches!(op, Op::Join(_)));
        let names: Vec<String> = real
            .map(|op| describe(op, facts.changes, facts.invocations))
            .collect();
        let detail = "These apply steps depend on each other. Split the change in two, for example by \
            applying the removals first.";
        ashlar_config::cycle_error(&names, detail)
    };
    draft.cycles().into_iter().map(fault).collect()
}

fn add_operations(
    draft: &mut Graph<Op>,
    graph: &Graph<Node>,
    changes: &[Change],
    acts: &[Act<'_>],
    mode: Mode,
) {
    for act in acts {
        if matches!(act.op, Op::Drop(_)) {
            draft.add(act.op.clone());
        } else {
            draft.depend(act.op.clone(), Op::Configure(act.change.provider.whole()));
        }
        if act.part == Part::Make {
            draft.depend(Op::Settle(act.change.address.resource.config()), act.op.clone());
        }
    }
    for (at, change) in changes.iter().enumerate() {
        if change.action == Action::Forget {
            draft.add(Op::Forget(at));
        }
    }
    for node in graph.nodes() {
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
                    let needed = graph.dependencies(node);
                    let providers = needed.filter(|needed| matches!(needed, Node::Provider(_)));
                    for configure in providers.filter_map(op_of) {
                        draft.depend(op.clone(), configure);
                    }
                }
                draft.add(op);
            }
        }
    }
}

/// Makes the data sources of `check` blocks wait until all managed resources are created or updated.
fn link_checks(draft: &mut Graph<Op>, acts: &[Act<'_>]) {
    let reads = |act: &&Act<'_>| act.change.reason == Some(Reason::ReadBecauseCheckNested);
    let nested: Vec<&Op> = acts.iter().filter(reads).map(|act| &act.op).collect();
    if nested.is_empty() {
        return;
    }
    let made = |act: &&Act<'_>| {
        act.part == Part::Make && act.change.address.resource.resource.mode == ResourceMode::Managed
    };
    // Other joins are numbered from zero, so this number is unused.
    let join = Op::Join(u32::MAX);
    for act in acts.iter().filter(made) {
        draft.depend(join.clone(), act.op.clone());
    }
    for read in nested {
        draft.depend(read.clone(), join.clone());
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
type Visited<'a> = HashMap<ConfigResource, BTreeMap<&'a InstanceKey, Vec<&'a Op>>>;

/// The steps that a reference with a key can wait for, even if other instances fail. Data sources in child modules are
/// awaited as a whole, because some module instances may have read them during planning.
fn visited<'a>(facts: &Facts<'_>, acts: &'a [Act<'_>]) -> Visited<'a> {
    let mut visited = Visited::new();
    if facts.mode != Mode::Normal {
        return visited;
    }
    for act in acts.iter().filter(|act| act.part == Part::Make) {
        let ResourceInstance { resource, key } = &act.change.address;
        let is_data = resource.resource.mode == ResourceMode::Data;
        if *key != InstanceKey::None && (!is_data || resource.module.is_root()) {
            let keys = visited.entry(resource.config()).or_default();
            keys.entry(key).or_default().push(&act.op);
        }
    }
    visited
}

/// Copies the edges of the configuration graph to the steps. A reference with a key waits only for that instance's step
/// or, if it has none, for the whole resource.
///
/// Behavior reference: Terraform `transform_reference.go`.
fn link_configuration(
    draft: &mut Graph<Op>,
    joins: &mut Joins,
    graph: &Graph<Node>,
    facts: &Facts<'_>,
    acts: &[Act<'_>],
) {
    let visited = visited(facts, acts);
    let named = NamedKeys::new(facts.sight, graph);
    let step_of = |node: &Node| draft.index_of(&op_of(node)?);
    let steps: Vec<Option<usize>> = graph.nodes().map(step_of).collect();
    for (index, node) in graph.nodes().enumerate() {
        let Some(step) = steps[index] else { continue };
        let changes = match draft.get(step) {
            Some(Op::Settle(_)) => changes_before(draft, step),
            _ => Vec::new(),
        };
        // Combining a resource's value and evaluating an action need no provider.
        let needs_provider = !matches!(draft.get(step), Some(Op::Settle(_) | Op::Action(_)));
        for dependency in graph.dependency_indexes(index) {
            let instances = match graph.get(dependency) {
                Some(Node::Resource(resource)) => visited.get(resource).and_then(|visited| {
                    let keys = named.of(node, resource)?.iter();
                    let ops: Option<Vec<_>> = keys.map(|key| visited.get(key)).collect();
                    Some(
                        ops?.into_iter()
                            .flatten()
                            .filter_map(|op| draft.index_of(op))
                            .collect(),
                    )
                }),
                _ => None,
            };
            let targets: Vec<usize> = instances.unwrap_or_else(|| Vec::from_iter(steps[dependency]));
            let is_in_module = node.module().is_some_and(|module| !module.is_root());
            link_changes(draft, is_in_module.then_some(&mut *joins), &changes, &targets);
            if needs_provider || !matches!(graph.get(dependency), Some(Node::Provider(_))) {
                targets.iter().for_each(|target| draft.link(step, *target));
            }
        }
    }
}

/// The steps of a resource's instances, given its `Settle` step.
fn changes_before(draft: &Graph<Op>, settle: usize) -> Vec<usize> {
    let is_change =
        |step: &usize| matches!(draft.get(*step), Some(Op::Write(_) | Op::Read(_) | Op::Assert(_)));
    draft.dependency_indexes(settle).filter(is_change).collect()
}

/// Makes the steps of a resource's instances wait for all `targets`, through a join if they are many and `joins` is given.
fn link_changes(draft: &mut Graph<Op>, joins: Option<&mut Joins>, changes: &[usize], targets: &[usize]) {
    let mut direct = changes;
    if let Some(joins) = joins
        && changes.len().min(targets.len()) > 1
        && changes.len() * targets.len() > MANY_EDGES
    {
        joins.join(draft, changes, targets);
        // The digest covers the objects that a write or read waits for, but not through a join.
        let is_write_or_read = |step: &&usize| !matches!(draft.get(**step), Some(Op::Assert(_)));
        direct = changes
            .iter()
            .find(is_write_or_read)
            .map_or(&[], std::slice::from_ref);
    }
    for change in direct {
        targets.iter().for_each(|target| draft.link(*change, *target));
    }
}

/// Numbers the steps in dependency order.
fn number(draft: &Graph<Op>, order: &[usize]) -> Vec<Step> {
    let mut ids = vec![StepId(0); order.len()];
    for (index, id) in order.iter().zip(0..) {
        ids[*index] = StepId(id);
    }
    let mut steps = Vec::with_capacity(order.len());
    steps.extend(order.iter().filter_map(|index| {
        let mut after: Vec<StepId> = draft.dependency_indexes(*index).map(|index| ids[index]).collect();
        after.sort_unstable();
        after.dedup();
        let op = draft.get(*index)?.clone();
        Some(Step { op, after })
    }));
    steps
}
