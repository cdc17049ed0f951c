//! The planning walk, which visits each node of the graph once its dependencies are complete.
//!
//! Visits are concurrent futures on one task. Each receives the [`Upstream`] results that it needs and returns its own
//! [`Record`]s, which [`PlanWalk::run`] merges. Evaluated values are in the [`Engine`]. So are the *deferrals*, which
//! record the nodes whose changes are postponed to a later plan.
//!
//! | Module | Contents |
//! |---|---|
//! | `resources`, `instances` | Visits a managed resource or data source, and each of its instances |
//! | `removals` | Plans the removal of orphaned and deposed objects |
//! | `placeholder` | Visits blocks whose instance keys are unknown |
//! | `undeclared` | Imports into an undeclared resource, and generates its configuration |
//! | `lists` | Runs the `list` blocks of a query |
//! | `refresh` | Decides which objects to read in a *minimal refresh*, which does not read them all |
//! | `replace_triggers` | Evaluates `replace_triggered_by` |
//! | `action_triggers`, `destroy_triggers`, `action_requests` | Selects the actions that changes trigger or the user requests |
//! | `invocations` | Has providers plan those actions |
//! | `results`, `collector` | The results of visits, and their merging |
//! | `upstream`, `observed` | The earlier results that a visit receives; the resources whose results it needs |
//! | `static_traversal`, `concurrent` | Helpers for references with instance keys, and for bounded concurrency |
//!
//! The provider calls for one instance are in `runtime/instance`, and `prevent_destroy` is in `runtime/engine`.

pub(super) mod action_requests;
mod action_triggers;
mod collector;
pub(super) mod concurrent;
pub(super) mod destroy_triggers;
mod instances;
mod invocations;
mod lists;
mod observed;
mod placeholder;
pub(super) mod refresh;
mod removals;
pub(super) mod replace_triggers;
mod resources;
pub(super) mod results;
mod static_traversal;
mod undeclared;
mod upstream;

use std::{collections::HashMap, sync::Arc};

use ashlar_addr::{AbsResource, ConfigResource, Module as ModuleAddr, ResourceInstance};
use ashlar_config::ResourceConfig;
use ashlar_diag::Diags;
use ashlar_graph::{Graph, ReadyNode};
use ashlar_state::State;
use futures::{StreamExt, stream::FuturesUnordered};
use parking_lot::Mutex;

use self::{
    action_requests::plan_request,
    action_triggers::plan_trigger,
    collector::Collector,
    invocations::EntryIndex,
    refresh::RefreshPolicy,
    removals::Configured,
    results::{Record, Visit, WalkResults},
    upstream::Upstream,
};
use super::{inputs::Inputs, moves::Moves, removed::RemovedBlocks};
use crate::{
    graph::{Node, is_ephemeral, order::DependencyOrder, subgraphs::is_list},
    model::{Options, check_address},
    runtime::{
        Engine, RefreshScope, actions, check_blocks,
        module_nodes::{self, for_each_instance},
        outputs,
    },
};

/// The read-only context of a walk.
pub(crate) struct PlanWalk<'w, 'a> {
    pub(crate) engine: &'w Engine<'a>,
    pub(crate) inputs: &'w Inputs<'w>,
    pub(crate) options: &'w Options,
    pub(crate) refresh: &'w RefreshPolicy,
    pub(crate) graph: &'w Graph<Node>,
    pub(crate) order: &'w DependencyOrder,
    pub(crate) moves: &'w Moves,
    pub(crate) removed: &'w RemovedBlocks,
    /// The stored state, after the moves.
    pub(crate) state: &'w State,
    /// The addresses in `state` of each resource in a child module.
    pub(crate) stored_addresses: HashMap<ConfigResource, Vec<AbsResource>>,
    pub(crate) scope: PlanScope<'w>,
}

/// The resources that a walk refreshes and plans. The others take their values from the state.
#[derive(Clone, Copy)]
pub(crate) enum PlanScope<'g> {
    All,
    Only(&'g Graph<Node>),
    Nothing,
}

impl PlanWalk<'_, '_> {
    /// Visits all nodes and merges their results. The dependents of a failed node are skipped.
    pub(crate) async fn run(&self) -> WalkResults {
        let mut collector = Collector::new(self);
        let mut walk = self.graph.walk();
        let mut running = FuturesUnordered::new();

        loop {
            while running.len() < self.engine.max_started()
                && let Some(turn) = walk.next_ready()
            {
                match turn {
                    // An ephemeral resource must be closed even if its dependents failed.
                    ReadyNode::Skip(node) if !matches!(node, Node::Release(_)) => walk.done(&node, false),
                    ReadyNode::Run(node) | ReadyNode::Skip(node) => {
                        let upstream = collector.upstream(&node);
                        running.push(async move {
                            let mut records = Vec::new();
                            let result = self.visit(&node, &upstream, &mut records).await;
                            (node, upstream, Visit::new(result, records))
                        });
                    }
                }
            }

            let Some((node, upstream, visit)) = running.next().await else {
                break;
            };
            walk.done(&node, visit.result.is_ok());
            collector.merge(&node, &upstream, visit);
        }

        if !matches!(self.scope, PlanScope::Nothing) && collector.results.diags.has_errors() {
            collector.add(&Upstream::default(), self.skipped_checks());
        }
        collector.results
    }

    /// Visits one node. The futures of uncommon nodes are boxed, which keeps this one small.
    async fn visit(
        &self,
        node: &Node,
        upstream: &Upstream,
        records: &mut Vec<Record>,
    ) -> Result<Diags, Diags> {
        let Engine { tree, values, .. } = self.engine;
        self.engine.deferrals.lock().propagate(self.graph, node);

        match node {
            Node::Provider(config) => {
                let unknown_allowed = true;
                Box::pin(self.engine.configure(config, unknown_allowed)).await
            }
            Node::Call(module) => self.visit_call(module),
            // A root variable has a node only if its value is invalid.
            Node::Variable(module, name) if module.is_root() => {
                Err(self.inputs.refused.get(name).cloned().unwrap_or_default())
            }
            Node::Variable(module, name) => {
                let validation = Node::Validation(module.clone(), name.clone());
                if self.graph.contains(&validation) {
                    records.extend(self.expected_checks(module, "var", name));
                }
                module_nodes::evaluate_variable(tree, values, module, name)
            }
            Node::Validation(module, name) => {
                let on_check = |address, check| records.push(Record::Check(address, check));
                module_nodes::validate_variable(tree, values, module, name, &self.inputs.places, on_check)
            }
            Node::Local(module, name) => module_nodes::evaluate_local(values, module, name),
            Node::Resource(resource) if is_ephemeral(resource) => {
                let records = Mutex::new(records);
                let on_check = |address: &ResourceInstance, check| {
                    records.lock().push(Record::Check(address.to_string(), check));
                };
                Box::pin(self.engine.open(resource, &on_check)).await
            }
            Node::Resource(resource) if is_list(resource) => Box::pin(self.list(resource, records)).await,
            // This node normally closes an ephemeral resource. With this refresh scope, however, more objects are read
            // after the walk, and their providers may need ephemeral credentials. The resource therefore stays open
            // until the engine is closed.
            Node::Release(_) if self.refresh.scope == RefreshScope::Referenced => Ok(Diags::new()),
            Node::Release(resource) => Box::pin(self.engine.release(resource)).await,
            Node::Resource(resource) => self.visit_resource(resource, upstream, records).await,
            Node::Orphan(resource) => {
                let visit = self.visit_removals(resource, Configured::NoResource).await;
                visit.merge_into(records)
            }
            // A read-only plan has no changes, and a root output may be invalid without them, so it is skipped.
            Node::Output(module, _) if module.is_root() && self.engine.hooks.only_reads() => Ok(Diags::new()),
            Node::Output(module, name) => self.visit_output(module, name, records),
            Node::Close(_) => Ok(Diags::new()),
            Node::Action(action) => actions::evaluate(self.engine, action),
            Node::Trigger(resource, block, entry) => {
                let index = EntryIndex {
                    block: *block,
                    entry: *entry,
                };
                Box::pin(plan_trigger(self.engine, resource, index, upstream, records)).await
            }
            Node::Request(action) => Box::pin(plan_request(self, action, records)).await,
            Node::Check(..) if matches!(self.scope, PlanScope::Nothing) => Ok(Diags::new()),
            Node::Check(module, name) => for_each_instance(&values.known_instances(module), |instance| {
                let address = check_blocks::address(instance, name);
                let (check, diags) = check_blocks::evaluate(instance, name, upstream.checks.get(&address));
                records.push(Record::Check(address, check));
                diags
            }),
        }
    }

    /// Plans a root output, or evaluates the output of a child module for its parent.
    fn visit_output(
        &self,
        module: &ModuleAddr,
        name: &Arc<str>,
        records: &mut Vec<Record>,
    ) -> Result<Diags, Diags> {
        let node = Node::Output(module.clone(), name.clone());
        for_each_instance(&self.engine.values.known_instances(module), |instance| {
            let (check, result) =
                outputs::evaluate_output(instance, name, None, self.engine.condition_severity());
            let address = || check_address(&instance.address, "output", name);
            records.extend(check.map(|check| Record::Check(address(), check)));
            let output = match result {
                Ok(output) => output,
                Err(diags) => return diags,
            };

            if !module.is_root() {
                let declared = instance.module().outputs.get(name);
                if !output.value.is_null() && declared.is_some_and(|declared| !declared.ephemeral) {
                    records.push(Record::ModuleOutput(instance.address.clone(), name.clone()));
                }
                instance.set_output(name, output.value);
            } else if !self.engine.deferrals.lock().covers(&node) {
                // A deferred output keeps its stored value, because its new value depends on postponed changes.
                let change = outputs::compare(self.state.outputs.get(name), output.value, output.sensitive);
                records.push(Record::Output(name.clone(), Box::new(change)));
            }
            output.diags
        })
    }

    /// Whether the resource is outside the walk's scope, so that it takes its value from the state.
    fn uses_stored_value(&self, resource: &ConfigResource) -> bool {
        match self.scope {
            PlanScope::All => false,
            PlanScope::Only(graph) => !graph.contains(&Node::Resource(resource.clone())),
            PlanScope::Nothing => true,
        }
    }

    fn may_have_conditions(&self, node: &Node) -> bool {
        match node {
            Node::Resource(resource) => {
                let config = self.engine.tree.resource(resource);
                config.is_some_and(ResourceConfig::has_conditions)
            }
            node => matches!(node, Node::Output(..) | Node::Validation(..)),
        }
    }

    /// Lists the `check` blocks and root variables that an error may have prevented from being checked.
    fn skipped_checks(&self) -> impl Iterator<Item = Record> {
        self.graph.nodes().flat_map(|node| match node {
            Node::Check(module, name) => self.expected_checks(module, "check", name),
            Node::Validation(module, name) if module.is_root() => self.expected_checks(module, "var", name),
            _ => Vec::new(),
        })
    }

    /// Announces a check in each instance of the module. It is reported as unknown unless it gets a result.
    fn expected_checks(&self, module: &ModuleAddr, keyword: &str, name: &str) -> Vec<Record> {
        let instances = self.engine.values.known_instances(module).into_iter();
        let addresses = instances.map(|instance| check_address(&instance.address, keyword, name));
        addresses.map(Record::ExpectedCheck).collect()
    }
}
