//! Decides which tasks the preflight runs, and in which order. It performs no I/O.
//!
//! The *preflight* is the phase of an apply that precedes its first change. It has two kinds of tasks:
//!
//! - *Early* steps configure providers and open ephemeral resources. A step that depends on a change is *late*, and
//!   cannot run in the preflight.
//! - The *renewal* reads again the data sources that supply the providers' arguments, such as a token that may have
//!   expired since planning. The results, and the values computed from them, are *renewed*. They are stored apart from
//!   the apply's own values, in the *first table* (see `renewal/mod.rs`).

use std::collections::{HashMap, HashSet};

use ashlar_addr::{ConfigResource, Mode};
use ashlar_graph::Graph;
use ashlar_plan::{Op, Plan, StepId, graph::Node};

use crate::renewal::ProviderInputs;

/// A unit of work before the first change.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Task {
    Step(StepId),
    /// Computes the renewed value of a node, such as a data source or a local value, and stores it in the first table.
    Renew(Node),
}

/// When the apply configures a provider or opens an ephemeral resource.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Timing {
    /// Before the first change.
    Early(StepId),
    /// After a change that it depends on.
    Late,
    /// The plan has no step for it, because only data sources need it.
    Never,
}

/// The tasks of the preflight, and the decisions that the later steps need.
pub(super) struct Schedule {
    pub(super) tasks: Graph<Task>,
    /// The timing of each provider and ephemeral resource that has a step.
    timings: HashMap<Node, Timing>,
    /// The ephemeral resources that are opened with renewed values. Their results reach only providers.
    renewed_opens: HashSet<Node>,
    /// The nodes that the renewed data sources depend on. The ephemeral resources among them stay open until the end,
    /// because closing one could revoke a credential that a data source has read with it.
    lasting: HashSet<Node>,
}

impl Schedule {
    pub(super) fn new(plan: &Plan, inputs: &ProviderInputs) -> Self {
        let is_late = late_steps(plan);
        let reaches_change = steps_reaching_changes(plan);

        let mut timings = HashMap::new();
        let mut renewed_opens = HashSet::new();
        for (step, id) in plan.steps.iter().zip(0..) {
            let Some(node) = node_of(&step.op) else {
                continue;
            };
            let index = id as usize;
            if matches!(step.op, Op::Open(_)) && !reaches_change[index] && inputs.is_renewed(&node) {
                renewed_opens.insert(node.clone());
            }
            let timing = if is_late[index] {
                Timing::Late
            } else {
                Timing::Early(StepId(id))
            };
            timings.insert(node, timing);
        }

        let is_data =
            |node: &&Node| matches!(node, Node::Resource(resource) if resource.resource.mode == Mode::Data);
        let lasting = inputs
            .graph
            .transitive_dependencies(inputs.graph.nodes().filter(is_data));

        let mut schedule = Self {
            tasks: Graph::new(),
            timings,
            renewed_opens,
            lasting: lasting.into_iter().cloned().collect(),
        };
        schedule.add_steps(plan);
        schedule.add_renewals(inputs);
        schedule
    }

    pub(super) fn timing(&self, node: &Node) -> Timing {
        self.timings.get(node).copied().unwrap_or(Timing::Never)
    }

    pub(super) fn is_early(&self, id: StepId) -> bool {
        self.tasks.contains(&Task::Step(id))
    }

    pub(super) fn opens_with_renewed(&self, resource: &ConfigResource) -> bool {
        self.renewed_opens.contains(&Node::Resource(resource.clone()))
    }

    pub(super) fn stays_open(&self, resource: &ConfigResource) -> bool {
        self.lasting.contains(&Node::Resource(resource.clone()))
    }

    /// Adds the early steps, and all steps that they depend on.
    fn add_steps(&mut self, plan: &Plan) {
        let early = self.timings.values().filter_map(|timing| match timing {
            Timing::Early(id) => Some(*id),
            Timing::Late | Timing::Never => None,
        });
        let mut pending: Vec<StepId> = early.collect();
        pending.sort_unstable();

        let mut seen: HashSet<StepId> = pending.iter().copied().collect();
        while let Some(id) = pending.pop() {
            self.tasks.add(Task::Step(id));
            let Some(step) = plan.steps.get(id.0 as usize) else {
                continue;
            };
            for &after in &step.after {
                self.tasks.depend(Task::Step(id), Task::Step(after));
                if seen.insert(after) {
                    pending.push(after);
                }
            }
        }
    }

    /// Adds a `Renew` task for each node that the providers' arguments depend on.
    ///
    /// If a node has an early step, its `Renew` task waits for that step and takes the step's result. The step in turn
    /// waits for the `Renew` tasks of the node's dependencies.
    fn add_renewals(&mut self, inputs: &ProviderInputs) {
        for node in inputs.graph.nodes() {
            let task = Task::Renew(node.clone());
            self.tasks.add(task.clone());
            let mut waiting = vec![task.clone()];
            if let Timing::Early(id) = self.timing(node) {
                self.tasks.depend(task, Task::Step(id));
                waiting.push(Task::Step(id));
            }

            for dependency in inputs.graph.dependencies(node) {
                for task in &waiting {
                    self.tasks.depend(task.clone(), Task::Renew(dependency.clone()));
                }
            }
        }
    }
}

/// The node of a step that configures a provider or opens an ephemeral resource.
pub(super) fn node_of(op: &Op) -> Option<Node> {
    match op {
        Op::Configure(provider) => Some(Node::Provider(provider.clone())),
        Op::Open(resource) => Some(Node::Resource(resource.clone())),
        _ => None,
    }
}

/// For each step, whether it is late. Changes, reads, action invocations, releases and root outputs are late, and so is
/// every step that waits for a late one. Steps are in dependency order, so one forward pass suffices.
fn late_steps(plan: &Plan) -> Vec<bool> {
    let mut is_late = Vec::with_capacity(plan.steps.len());
    for step in &plan.steps {
        let changes = match &step.op {
            Op::Write(_) | Op::Read(_) | Op::Delete(_) | Op::Drop(_) | Op::Forget(_) => true,
            Op::Invoke(_) | Op::Release(_) => true,
            Op::Output(module, _) => module.is_root(),
            _ => false,
        };
        let waits = step
            .after
            .iter()
            .any(|id| is_late.get(id.0 as usize) != Some(&false));
        is_late.push(changes || waits);
    }
    is_late
}

/// For each step, whether a change or action can use the step's value. Use in a provider's configuration does not
/// count.
///
/// An ephemeral resource for which this is true must be opened with the planned values, because renewed ones could
/// alter an approved change. The pass runs backwards, so it visits each step after all steps that wait for it.
fn steps_reaching_changes(plan: &Plan) -> Vec<bool> {
    let mut reaches = vec![false; plan.steps.len()];
    for (index, step) in plan.steps.iter().enumerate().rev() {
        let passes_on = match step.op {
            Op::Write(_) | Op::Read(_) | Op::Invoke(_) => true,
            Op::Configure(_) => false,
            _ => reaches[index],
        };
        if !passes_on {
            continue;
        }
        for id in &step.after {
            if let Some(dependency) = reaches.get_mut(id.0 as usize) {
                *dependency = true;
            }
        }
    }
    reaches
}
