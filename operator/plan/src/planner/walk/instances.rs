//! Visits one configured instance of a managed resource or data source.

use std::sync::Arc;

use ashlar_addr::{AbsResource, ConfigResource, InstanceKey, ResourceInstance};
use ashlar_config::{ResourceConfig, self_references};
use ashlar_diag::Diags;
use ashlar_state::Object;
use ashlar_value::Value;

use super::PlanWalk;
use crate::{
    graph::node::Node,
    model::{Check, CheckStatus, Mode},
    planner::replace_triggers,
    runtime::{
        check_blocks,
        engine::lock,
        imports,
        instance::{Instance, Live, conditions, managed::Outcome, stored::to_object},
        values::{Expansion, ModuleValues},
    },
};

impl<'a> PlanWalk<'_, 'a> {
    /// Prepares an instance for planning, by resolving its schema and provider.
    pub(super) fn instance<'i>(
        &'i self,
        module: &Arc<ModuleValues<'a>>,
        address: ResourceInstance,
        config: &'i ResourceConfig,
        expansion: &Expansion,
    ) -> Result<Instance<'i, 'a>, Diags> {
        let (resource, declared) = (&address.resource, address.resource.config());
        let schema = self
            .engine
            .resource_schema(&config.provider_config.provider, &resource.resource)
            .map_err(|diags| diags.map(|diag| diag.or_at(config.header)))?;
        let own = self_references(&resource.resource, config, schema);
        if own.has_errors() {
            return Err(own);
        }
        let repetition = expansion.repetition(&address.key);
        let provider = self.engine.provider_of(config, module, &address, &repetition)?;
        Ok(Instance {
            engine: self.engine,
            address,
            module: module.clone(),
            config,
            provider,
            schema,
            repetition,
            dependencies: self.order.dependencies(&declared),
            create_before_destroy: self.order.is_created_first(&declared),
        })
    }

    pub(super) async fn visit_instance(
        &self,
        module: &Arc<ModuleValues<'a>>,
        resource: &AbsResource,
        config: &ResourceConfig,
        expansion: &Expansion,
        imports: &imports::Targets,
        key: &InstanceKey,
    ) -> Result<(Value, Diags), Diags> {
        let address = resource.instance(key.clone());
        let instance = self.instance(module, address.clone(), config, expansion)?;
        if resource.resource.mode == ashlar_addr::Mode::Data {
            return Box::pin(self.visit_data(&resource.config(), &instance)).await;
        }
        let triggered = replace_triggers::is_triggered(self, &instance);
        let absent = self.options.mode == Mode::RefreshOnly && {
            let found = lock(&self.found);
            let kept = found.refreshed.resources.get(resource);
            let last = kept.and_then(|kept| kept.instances.last_key_value());
            conditions::is_absent(key, last.map(|(last, _)| last))
        };
        let stored = self.state.current(&address).map(|object| &**object);
        if stored.is_none() && self.engine.hooks.only_reads() {
            // No change is planned for the missing object, but data sources that depend on it must still wait.
            let mut found = lock(&self.found);
            let modules = found.pending.entry(resource.config()).or_default();
            modules.insert(resource.module.clone());
        }
        let importing = imports
            .of(&address)
            .filter(|_| self.state.instance(&address).is_none());
        let outcome = instance
            .plan_managed(stored, importing.as_ref(), None, self.options, triggered, absent)
            .await?;
        self.keep(&instance, outcome)
    }

    /// Keeps what planning one managed instance gave.
    pub(crate) fn keep(
        &self,
        instance: &Instance<'_, '_>,
        outcome: Outcome,
    ) -> Result<(Value, Diags), Diags> {
        let address = &instance.address;
        self.record_state(instance, outcome.previous.as_ref(), outcome.refreshed.as_ref())?;
        let mut found = lock(&self.found);
        if let Some(check) = outcome.check {
            found.checks.insert(address.to_string(), check);
        }
        found
            .watched
            .extend(outcome.watched.map(|value| (address.clone(), value)));
        if let Some(mut change) = outcome.change {
            change.previous_address = self.moves.from.get(address).cloned();
            found.changes.push(change);
        }
        drop(found);
        if outcome.failed {
            Err(outcome.diags)
        } else {
            Ok((outcome.value, outcome.diags))
        }
    }

    async fn visit_data(
        &self,
        resource: &ConfigResource,
        instance: &Instance<'_, '_>,
    ) -> Result<(Value, Diags), Diags> {
        let pending = self.pending_changes(resource, &instance.address.resource.module, instance.config);
        let outcome = instance.read_data(!pending.is_empty()).await?;
        let object = outcome
            .read
            .as_ref()
            .map(|live| to_object(live, instance.schema))
            .transpose()?;
        let mut found = lock(&self.found);
        let is_unread = outcome.diags.has_errors() && object.is_none() && outcome.change.is_none();
        if !is_unread && !self.engine.is_deferred(&instance.address) {
            // Nothing is made from what a check reads.
            if instance.config.check.is_none() {
                found.awaited.extend(pending);
            }
            found
                .refreshed
                .set(&instance.address, None, &instance.provider, object);
        }
        if let Some(check) = outcome.check {
            found.checks.insert(instance.address.to_string(), check);
        }
        if let Some(name) = &instance.config.check {
            let of_check = check_blocks::address(&instance.module, name);
            let node = Node::Check(resource.module.clone(), name.clone());
            // One that is left out is told of all the same where its data source is not.
            let unknown = (!self.graph.contains(&node)).then(|| Check::of(CheckStatus::Unknown));
            if let Some(check) = outcome.failed.or(unknown) {
                found.checks.insert(of_check, check);
            }
        }
        if let Some(change) = outcome.change {
            found.changes.push(change);
        }
        drop(found);
        if outcome.diags.has_errors() {
            Err(outcome.diags)
        } else {
            Ok((outcome.value, outcome.diags))
        }
    }

    fn record_state(
        &self,
        instance: &Instance<'_, '_>,
        previous: Option<&Live>,
        refreshed: Option<&Live>,
    ) -> Result<(), Diags> {
        let Some(previous) = previous else { return Ok(()) };
        let after = refreshed
            .map(|live| to_object(live, instance.schema))
            .transpose()?;
        let mut found = lock(&self.found);
        // Both states keep sharing an object that the refresh did not change.
        if !self.is_stored(instance, after.as_deref()) {
            found
                .refreshed
                .set(&instance.address, None, &instance.provider, after);
        }
        found.note_drift(&instance.address, &instance.provider, previous, refreshed);
        Ok(())
    }

    /// Whether the state already has this object for the instance, with the instance's provider configuration.
    fn is_stored(&self, instance: &Instance<'_, '_>, object: Option<&Object>) -> bool {
        let ResourceInstance { resource, key } = &instance.address;
        self.state.resources.get(resource).is_some_and(|stored| {
            let current = stored
                .instances
                .get(key)
                .and_then(|stored| stored.current.as_deref());
            current.is_some() && current == object && stored.provider_of(key) == instance.provider
        })
    }
}
