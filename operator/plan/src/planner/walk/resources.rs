//! Visits a managed resource or data source: expands it in each module instance, and combines the values of its instances.

use std::sync::{Arc, OnceLock};

use ashlar_addr::{AbsResource, ConfigResource, InstanceKey, ResourceInstance};
use ashlar_config::ResourceConfig;
use ashlar_diag::{Diag, Diags};
use ashlar_state::State;
use ashlar_value::{Dialect, Value};

use super::{
    PlanWalk,
    concurrent::join_limited,
    instances::ResourceContext,
    removals::Configured,
    results::{Record, Visit, merge_instances, merge_visits},
    upstream::Upstream,
};
use crate::{
    graph::Node,
    model::{Mode, check_address, resource_schema},
    planner::imports::{self, ImportTargets},
    runtime::{
        Expansion, ModuleValues, combine, expand_resource, merge_results, merge_with_state, stored_value,
    },
};

impl<'a> PlanWalk<'_, 'a> {
    /// Visits a resource in all instances of its module, and its stored objects in module instances that no longer exist.
    pub(super) async fn visit_resource(
        &self,
        resource: &ConfigResource,
        upstream: &Upstream,
        records: &mut Vec<Record>,
    ) -> Result<Diags, Diags> {
        let Some(config) = self.engine.tree.resource(resource) else {
            return Box::pin(self.visit_undeclared(resource, records)).await;
        };

        let engine = self.engine;
        let values = &engine.values;
        let addresses = values.resource_addresses(resource);
        if self.uses_stored_value(resource) {
            return merge_results(addresses.iter().map(|(module, address)| {
                let value = stored_value(engine.schemas, engine.mode, self.state, address, config)?;
                module.set_resource(&address.resource, value);
                Ok(Diags::new())
            }));
        }

        let imports = if self.evaluates_imports(resource) {
            imports::targets(
                engine,
                resource,
                &config.provider_config,
                &self.options.selection,
                |address| self.state.instance(address).is_some(),
            )?
        } else {
            ImportTargets::default()
        };
        let context = ResourceContext {
            config,
            imports,
            upstream,
            self_references: OnceLock::new(),
        };

        let visits = addresses.iter().map(|(module, address)| async {
            let mut records = Vec::new();
            let visit = self.visit_in_module(module, address, &context, &mut records);
            Visit::new(visit.await, records)
        });

        // The stored objects in module instances that do not exist, or whose keys are unknown.
        let stored = self.stored_addresses.get(resource).map_or(&[][..], Vec::as_slice);
        let orphans = stored.iter().filter(|address| !values.has_module_of(address));
        let removals = orphans.map(|address| {
            let configured = if values.has_unknown_keys(&address.module) {
                Configured::Unknown(config)
            } else {
                Configured::NoModule(config)
            };
            self.visit_removals(address, configured)
        });

        let limit = engine.max_started();
        let (visited, removed) = futures::join!(join_limited(limit, visits), join_limited(limit, removals));
        let warnings = merge_visits(visited.into_iter().chain(removed), records)?;

        // Reject imports into module instances that are known not to exist.
        let lacks_module = |address: &&ResourceInstance| {
            !values.has_module_of(&address.resource) && !values.has_unknown_keys(&address.resource.module)
        };
        imports::reject_missing(context.imports.known.keys().filter(lacks_module))?;
        Ok(warnings)
    }

    /// Whether this walk evaluates the `import` blocks that target the resource.
    fn evaluates_imports(&self, resource: &ConfigResource) -> bool {
        match self.options.mode {
            // A plan that only reads ignores the imports of a resource that is included only because a target needs it.
            Mode::Normal => {
                !(self.engine.hooks.only_reads() && self.options.selection.is_dependency(resource))
            }
            // Before a destroy, OpenTofu only rejects imports into undeclared resources.
            Mode::Destroy => {
                self.options.dialect != Dialect::OpenTofu && !self.engine.hooks.destroy_ignores_imports()
            }
            Mode::RefreshOnly => false,
        }
    }

    /// Visits a resource in one instance of its module.
    async fn visit_in_module(
        &self,
        module: &Arc<ModuleValues<'a>>,
        address: &AbsResource,
        context: &ResourceContext<'_>,
        records: &mut Vec<Record>,
    ) -> Result<Diags, Diags> {
        let config = context.config;
        let selection = &self.options.selection;
        let expansion = expand_resource(config, module, self.engine.may_defer)?;
        records.push(Record::Expansion(address.clone(), expansion.clone()));
        if let Expansion::Unknown = expansion {
            return Box::pin(self.visit_placeholder(module, address, context, records)).await;
        }

        context.imports.check_keys(address, &expansion)?;

        let mut keys = expansion.keys();
        let unmatched = self.unmatched_replace(address, &keys);
        let is_selected = |key: &InstanceKey| selection.includes(&address.instance(key.clone()));
        self.expect_resource_checks(address, config, &keys, records);
        keys.retain(is_selected);

        let visits = keys.iter().map(|key| async {
            let address = address.instance(key.clone());
            let mut records = Vec::new();
            let visit = self.visit_instance(module, address, context, &expansion, &mut records);
            Visit::new(visit.await, records)
        });
        let (planned, removed) = futures::join!(
            join_limited(self.engine.max_started(), visits),
            self.visit_removals(address, Configured::Instances(config, &expansion))
        );
        let (values, planned) = merge_instances(keys, planned, records);
        let mut diags = merge_results([planned, removed.merge_into(records)])?;
        diags.extend(unmatched);

        let schemas = self.engine.schemas;
        let value = if self.options.mode == Mode::RefreshOnly {
            self.refreshed_value(address, config, records)?
        } else if !selection.is_whole() {
            // An instance that is not selected keeps its stored value, even if it is no longer configured.
            let is_gone = |key: &InstanceKey| !expansion.contains(key) && is_selected(key);
            merge_with_state(schemas, self.state, address, config, values, is_gone)?
        } else if let Expansion::Switched(false) = expansion {
            // A resource with `enabled = false` is null.
            let schema = resource_schema(schemas, &config.provider_config.provider, &address.resource)?;
            Value::null(schema.block.ty())
        } else {
            combine(&expansion, values)
        };
        module.set_resource(&address.resource, value);
        Ok(diags)
    }

    /// Records that a check result is expected for every configured instance. If a target excludes an instance, its
    /// result is then reported as unknown.
    fn expect_resource_checks(
        &self,
        address: &AbsResource,
        config: &ResourceConfig,
        keys: &[InstanceKey],
        records: &mut Vec<Record>,
    ) {
        if config.has_conditions() {
            let addresses = keys.iter().map(|key| address.instance(key.clone()).to_string());
            records.extend(addresses.map(Record::ExpectedCheck));
        }
        // A target can select the data source of a `check` block without the block's assertions. Expect the block's
        // result here, because its own node is not visited.
        if let Some(name) = &config.check
            && !self
                .graph
                .contains(&Node::Check(address.module.config(), name.clone()))
        {
            let check = check_address(&address.module, "check", name);
            records.push(Record::ExpectedCheck(check));
        }
    }

    /// The value of a resource in a refresh-only run: its stored objects, with the updates in `records`.
    pub(super) fn refreshed_value(
        &self,
        address: &AbsResource,
        config: &ResourceConfig,
        records: &[Record],
    ) -> Result<Value, Diags> {
        let mut state = State::default();
        if let Some(stored) = self.state.resources.get(address) {
            state.resources.insert(address.clone(), stored.clone());
        }

        for record in records {
            if let Record::State(update) = record {
                update.apply(&mut state);
            }
        }
        stored_value(self.engine.schemas, self.engine.mode, &state, address, config)
    }

    /// Warns if a request to replace a resource with `count` or `for_each` has no instance key.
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
}
