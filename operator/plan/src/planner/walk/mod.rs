//! The planning walk: visits the graph's nodes as they become ready, provider calls side by side.
//!
//! One driver owns the order; each visit is a future that evaluates, asks providers, and writes its result once.

use std::{
    collections::{BTreeMap, HashMap, HashSet},
    sync::{Arc, Mutex},
};

use ashlar_addr::{AbsResource, ConfigResource, InstanceKey, ResourceInstance};
use ashlar_config::ResourceConfig;
use ashlar_diag::{Diag, Diags, Span};
use ashlar_graph::{Graph, Turn};
use ashlar_state::State;
use ashlar_value::Value;
use futures::{StreamExt, stream::FuturesUnordered};

use crate::{
    graph::{node::Node, order::Order},
    model::{Check, CheckStatus, Mode, Options, Reason},
    planner::{concurrent::join_limited, moves::Moves, removed::Removed},
    runtime::{
        actions, check_blocks,
        engine::{Engine, lock},
        ephemeral::is_ephemeral,
        expand::expand_resource,
        imports, module_nodes, outputs,
        stored_value::{stored_value, value_beside},
        values::{Expansion, ModuleValues, combine},
    },
};

mod found;
mod instances;
pub(crate) mod lists;
mod placeholder;
mod removals;

pub(crate) use found::Found;
pub use lists::Listing;
pub(crate) use removals::Wanted;

/// The walk and what it has found so far.
pub(crate) struct PlanWalk<'w, 'a> {
    pub(crate) engine: &'w Engine<'a>,
    pub(crate) graph: &'w Graph<Node>,
    pub(crate) order: &'w Order,
    pub(crate) options: &'w Options,
    /// Where values of variables stand that files give.
    pub(crate) places: &'w BTreeMap<Arc<str>, Span>,
    /// What is wrong with values of the root module's variables.
    pub(crate) refused: &'w BTreeMap<Arc<str>, Diags>,
    /// Are resources only looked up in state, neither read nor planned?
    pub(crate) state_alone: bool,
    /// Those that are so looked up in any case, because only a provider needs them.
    pub(crate) looked_up: HashSet<ConfigResource>,
    /// The state as read, moved.
    pub(crate) state: &'w State,
    /// The addresses in that state of each resource in a called module.
    pub(crate) in_state: HashMap<ConfigResource, Vec<AbsResource>>,
    pub(crate) moves: &'w Moves,
    pub(crate) removed: Removed,
    /// Is the configuration of what is imported and not declared to be made up?
    pub(crate) generates: bool,
    pub(crate) found: Mutex<Found>,
}

impl<'a> PlanWalk<'_, 'a> {
    /// Visits all nodes.
    pub(crate) async fn run(&self) {
        let mut walk = self.graph.walk();
        let mut running = FuturesUnordered::new();
        loop {
            while running.len() < self.engine.max_started()
                && let Some(turn) = walk.turn()
            {
                match turn {
                    // What is open is closed whatever came of those that needed it.
                    Turn::Skip(node) if !matches!(node, Node::Release(_)) => walk.done(&node, false),
                    Turn::Run(node) | Turn::Skip(node) => running.push(async move {
                        let result = self.visit(&node).await;
                        (node, result)
                    }),
                }
            }
            let Some((node, result)) = running.next().await else {
                break;
            };
            let succeeded = result.is_ok();
            let (Ok(diags) | Err(diags)) = result;
            let mut found = lock(&self.found);
            found.diags.extend(diags);
            if succeeded && self.may_have_conditions(&node) {
                found.reached.insert(node.clone());
            }
            drop(found);
            walk.done(&node, succeeded);
        }
        if !self.state_alone && lock(&self.found).diags.has_errors() {
            self.list_skipped_checks();
        }
    }

    fn may_have_conditions(&self, node: &Node) -> bool {
        match node {
            Node::Resource(resource) => self
                .engine
                .tree
                .resource(resource)
                .is_some_and(ResourceConfig::has_conditions),
            node => matches!(node, Node::Output(..) | Node::Validation(..)),
        }
    }

    /// Lists the check blocks and root variables that an error prevented from being checked.
    fn list_skipped_checks(&self) {
        for (module, member) in &self.engine.tree.members {
            for name in member.module.checks.keys() {
                self.expect_check(&Node::Check(module.clone(), name.clone()));
            }
            for name in member.module.variables.keys().filter(|_| module.is_root()) {
                self.expect_check(&Node::Validation(module.clone(), name.clone()));
            }
        }
    }

    /// Gives the instances of a check block or a validation the status "unknown" until they have a result.
    fn expect_check(&self, node: &Node) {
        let (module, word, name) = match node {
            _ if !self.graph.contains(node) => return,
            Node::Check(module, name) => (module, "check", name),
            Node::Validation(module, name) => (module, "var", name),
            _ => return,
        };
        for instance in self.engine.values.known_instances(module) {
            let address = module_nodes::checked_address(&instance.address, word, name);
            let mut found = lock(&self.found);
            found
                .checks
                .entry(address)
                .or_insert_with(|| Check::of(CheckStatus::Unknown));
        }
    }

    /// The futures of uncommon nodes are boxed, which keeps this one small.
    async fn visit(&self, node: &Node) -> Result<Diags, Diags> {
        let (tree, values) = (self.engine.tree, &self.engine.values);
        lock(&self.engine.deferrals).pass_on(self.graph, node);
        match node {
            Node::Provider(config) => Box::pin(self.engine.configure(config, true)).await,
            Node::Call(module) => self.visit_call(module),
            Node::Variable(module, name) if module.is_root() => {
                Err(self.refused.get(name).cloned().unwrap_or_default())
            }
            Node::Variable(module, name) => {
                self.expect_check(&Node::Validation(module.clone(), name.clone()));
                module_nodes::variable(tree, values, module, name)
            }
            Node::Validation(module, name) => {
                module_nodes::validation(tree, values, module, name, self.places, |address, check| {
                    lock(&self.found).checks.insert(address, check);
                })
            }
            Node::Local(module, name) => module_nodes::local(values, module, name),
            Node::Resource(resource) if is_ephemeral(resource) => {
                let note = |address: &ResourceInstance, check| {
                    lock(&self.found).checks.insert(address.to_string(), check);
                };
                Box::pin(self.engine.open(resource, &note)).await
            }
            Node::Resource(resource) if lists::is_list(resource) => Box::pin(self.list(resource)).await,
            Node::Release(resource) => Box::pin(self.engine.release(resource)).await,
            Node::Resource(resource) => self.visit_resource(resource).await,
            Node::Orphan(resource) => self.remove_others(resource, Wanted::Nothing).await,
            // A root output may be valid only after changes that such a plan omits.
            Node::Output(module, _) if module.is_root() && self.engine.hooks.only_reads() => Ok(Diags::new()),
            Node::Output(module, name) => outputs::visit(self, module, name),
            Node::Close(_) => Ok(Diags::new()),
            Node::Action(action) => actions::evaluate(self.engine, action),
            Node::Trigger(resource, block, at) => {
                Box::pin(actions::trigger(self, resource, *block, *at)).await
            }
            Node::Request(action) => Box::pin(actions::request(self, action)).await,
            // Nothing is asserted of what is only looked up.
            Node::Check(..) if self.state_alone => Ok(Diags::new()),
            Node::Check(module, name) => module_nodes::in_each(&values.known_instances(module), |instance| {
                let address = check_blocks::address(instance, name);
                let data = lock(&self.found).checks.get(&address).cloned();
                let (check, told) = check_blocks::decide(instance, name, data.as_ref());
                lock(&self.found).checks.insert(address, check);
                told
            }),
        }
    }

    /// Visits a resource in all instances of its module, and what state holds of it in others.
    async fn visit_resource(&self, resource: &ConfigResource) -> Result<Diags, Diags> {
        let Some(config) = self.engine.tree.resource(resource) else {
            return Box::pin(self.visit_made_up(resource)).await;
        };
        let values = &self.engine.values;
        let stored = self.in_state.get(resource).map_or(&[][..], Vec::as_slice);
        let lost = stored.iter().filter(|address| !values.has_module_of(address));
        let lost = lost.map(|address| {
            let wanted = if values.is_undecided(&address.module) {
                Wanted::Undecided(config)
            } else {
                Wanted::Module(config)
            };
            self.remove_others(address, wanted)
        });
        // A run that only destroys or takes over what changed outside takes nothing in.
        let state_alone = self.state_alone || self.looked_up.contains(resource);
        let skips_imports = self.engine.hooks.only_reads() && self.options.selection.is_dependency(resource);
        let takes_in = !state_alone && !skips_imports && self.options.mode == Mode::Normal;
        let imports = if takes_in {
            imports::targets(self.engine, resource, &config.provider_config, |address| {
                self.state.instance(address).is_some()
            })?
        } else {
            imports::Targets::default()
        };
        let places = values.places(resource);
        let visits = places
            .iter()
            .map(|(module, address)| self.visit_in_module(module, address, config, &imports));
        let limit = self.engine.max_started();
        let lost = lost.take(if state_alone { 0 } else { stored.len() });
        let (visited, removed) = futures::join!(join_limited(limit, visits), join_limited(limit, lost));
        let told = gather(visited.into_iter().chain(removed))?;
        let found = lock(&self.found);
        // A missing instance key was reported above. What remains is a missing module instance.
        let is_missing = |address: &&ResourceInstance| {
            !found.expanded.contains_key(&address.resource) && !values.is_undecided(&address.resource.module)
        };
        let missing = imports::missing(imports.known.keys().filter(is_missing));
        if missing.has_errors() {
            Err(missing)
        } else {
            Ok(told)
        }
    }

    /// Visits a resource in one instance of its module.
    async fn visit_in_module(
        &self,
        module: &Arc<ModuleValues<'a>>,
        address: &AbsResource,
        config: &ResourceConfig,
        imports: &imports::Targets,
    ) -> Result<Diags, Diags> {
        let from_state =
            |state: &State| stored_value(self.engine.schemas, self.engine.mode, state, address, config);
        if self.state_alone || self.looked_up.contains(&address.config()) {
            module.set_resource(&address.resource, from_state(self.state)?);
            return Ok(Diags::new());
        }
        let expansion = expand_resource(config, module, self.engine.defers)?;
        lock(&self.found)
            .expanded
            .insert(address.clone(), expansion.clone());
        if let Expansion::Unknown = expansion {
            return Box::pin(self.visit_placeholder(module, address, config)).await;
        }
        let targets = imports.known.range(address.instance(InstanceKey::None)..);
        let targets = targets.map(|(target, _)| target);
        let targets = targets.take_while(|target| target.resource == *address);
        let missing = imports::missing(targets.filter(|target| !expansion.contains(&target.key)));
        if missing.has_errors() {
            return Err(missing);
        }
        let all = expansion.keys();
        let unmatched = self.unmatched_replace(address, &all);
        let takes = |key: &&InstanceKey| self.options.selection.takes(&address.instance((*key).clone()));
        let keys: Vec<InstanceKey> = all.iter().filter(takes).cloned().collect();
        if config.has_conditions() {
            // Undecided until they are come to.
            let mut found = lock(&self.found);
            for key in &keys {
                let check = Check::of(CheckStatus::Unknown);
                found
                    .checks
                    .insert(address.instance(key.clone()).to_string(), check);
            }
        }
        let visits = keys
            .iter()
            .map(|key| self.visit_instance(module, address, config, &expansion, imports, key));
        let (planned, removed) = futures::join!(
            join_limited(self.engine.max_started(), visits),
            self.remove_others(address, Wanted::Instances(config, &expansion))
        );
        let mut values = BTreeMap::new();
        let is_partial = !self.options.selection.is_whole();
        let planned = keys.into_iter().zip(planned).map(|(key, result)| {
            result.map(|(value, remarks)| {
                values.insert(key, value);
                remarks
            })
        });
        let mut diags = gather(planned.collect::<Vec<_>>().into_iter().chain([removed]))?;
        diags.extend(unmatched);
        let value = if self.options.mode == Mode::RefreshOnly {
            // Nothing is planned, so what refers to the resource sees what there is.
            from_state(&lock(&self.found).refreshed)?
        } else if is_partial {
            // What is left out stays as it is, also what is not wanted any more.
            let is_gone = |key: &InstanceKey| {
                !expansion.contains(key) && self.options.selection.takes(&address.instance(key.clone()))
            };
            let schemas = self.engine.schemas;
            value_beside(schemas, self.state, address, config, values, is_gone)?
        } else {
            self.combined(address, config, &expansion, values)?
        };
        module.set_resource(&address.resource, value);
        Ok(diags)
    }

    /// Warns about a request to replace a repeated resource that names no instance.
    fn unmatched_replace(&self, address: &AbsResource, keys: &[InstanceKey]) -> Option<Diag> {
        let whole = address.instance(InstanceKey::None);
        if !self.options.replace.contains(&whole) || keys == [InstanceKey::None] {
            return None;
        }
        let lines: Vec<String> = keys
            .iter()
            .map(|key| format!("\n  {}", address.instance(key.clone())))
            .collect();
        let detail = if lines.is_empty() {
            format!("Cannot replace {address} because it has no instances.")
        } else {
            format!(
                "The request to replace {address} has no effect without an instance key. Specify one of \
                 these instances:{}",
                lines.concat()
            )
        };
        Some(Diag::warning(
            "Incompletely-matched force-replace resource instance",
            detail,
        ))
    }

    /// The value of a resource whose instances are all planned.
    fn combined(
        &self,
        address: &AbsResource,
        config: &ResourceConfig,
        expansion: &Expansion,
        values: BTreeMap<InstanceKey, Value>,
    ) -> Result<Value, Diags> {
        if let Expansion::Switched(false) = expansion {
            let schema = self
                .engine
                .resource_schema(&config.provider_config.provider, &address.resource)?;
            return Ok(Value::null(schema.block.ty()));
        }
        Ok(combine(expansion, values))
    }

    /// Why an instance goes.
    fn reason(&self, wanted: Wanted<'_>, instance: &ResourceInstance) -> Reason {
        match wanted.reason(&instance.key) {
            Reason::DeleteBecauseNoResourceConfig if self.moves.from.contains_key(instance) => {
                Reason::DeleteBecauseNoMoveTarget
            }
            reason => reason,
        }
    }
}

/// The addresses in a state of each resource in a called module.
pub(crate) fn in_state(state: &State) -> HashMap<ConfigResource, Vec<AbsResource>> {
    let mut found: HashMap<ConfigResource, Vec<AbsResource>> = HashMap::new();
    for address in state.resources.keys().filter(|address| !address.module.is_root()) {
        found.entry(address.config()).or_default().push(address.clone());
    }
    found
}

/// Concatenates the diagnostics of several results. Fails if any of them failed.
pub(crate) fn gather(results: impl IntoIterator<Item = Result<Diags, Diags>>) -> Result<Diags, Diags> {
    let mut failed = false;
    let mut diags = Diags::new();
    for result in results {
        failed |= result.is_err();
        let (Ok(told) | Err(told)) = result;
        diags.extend(told);
    }
    if failed { Err(diags) } else { Ok(diags) }
}
