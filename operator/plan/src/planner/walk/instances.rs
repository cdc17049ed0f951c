//! Visits one configured instance of a managed resource or data source.

use std::sync::{Arc, OnceLock};

use ashlar_addr::{ProviderConfig, ResourceInstance};
use ashlar_config::{ResourceConfig, self_references};
use ashlar_diag::Diags;
use ashlar_state::Object;
use ashlar_value::Value;

use super::{PlanWalk, replace_triggers, results::Record, upstream::Upstream};
use crate::{
    model::{Action, Change, Mode},
    planner::imports::ImportTargets,
    runtime::{
        DecodedObject, Expansion, Instance, ModuleValues, RefreshScope, check_blocks,
        instance::{conditions, managed::Outcome, stored::to_object},
        into_result,
    },
};

/// The inputs that all instances of a resource share.
pub(super) struct ResourceContext<'r> {
    pub(super) config: &'r ResourceConfig,
    pub(super) imports: ImportTargets,
    pub(super) upstream: &'r Upstream,
    /// The errors for references from the resource to itself. They are computed once, and every instance reports them.
    pub(super) self_references: OnceLock<Diags>,
}

impl<'a> PlanWalk<'_, 'a> {
    /// Prepares an instance for planning, by resolving its schema and provider.
    pub(super) fn instance<'i>(
        &'i self,
        module: &Arc<ModuleValues<'a>>,
        address: ResourceInstance,
        context: &ResourceContext<'i>,
        expansion: &Expansion,
    ) -> Result<Instance<'i, 'a>, Diags> {
        let config = context.config;
        let resource = &address.resource.resource;
        let declared = address.resource.config();
        let schema = self.engine.block_schema(resource, config)?;

        let errors = context
            .self_references
            .get_or_init(|| self_references(resource, config, schema));
        into_result(errors.clone())?;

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
            dependencies: self.order.dependencies_with_orphans(&declared),
            create_before_destroy: self.order.is_created_first(&declared),
        })
    }

    /// Plans one instance, and returns its value and any warnings.
    pub(super) async fn visit_instance(
        &self,
        module: &Arc<ModuleValues<'a>>,
        address: ResourceInstance,
        context: &ResourceContext<'_>,
        expansion: &Expansion,
        records: &mut Vec<Record>,
    ) -> Result<(Value, Diags), Diags> {
        let instance = self.instance(module, address, context, expansion)?;
        let address = &instance.address;
        let resource = &address.resource;
        if resource.resource.mode == ashlar_addr::Mode::Data {
            return Box::pin(self.visit_data(&instance, context.upstream, records)).await;
        }

        let triggered = replace_triggers::is_triggered(context.upstream, &instance);
        let absent = self.options.mode == Mode::RefreshOnly && self.is_absent(address);
        let stored = self.state.current(address).map(|object| &**object);
        if stored.is_none() && self.engine.hooks.only_reads() {
            // A read-only plan does not create the missing object, but data sources that depend on it must still wait.
            records.push(Record::Pending(resource.clone()));
        }

        let may_import = self.options.mode == Mode::Normal && self.state.instance(address).is_none();
        let importing = if may_import {
            context.imports.of(address)
        } else {
            None
        };
        let importing = importing.as_ref();

        let hooks = self.engine.hooks;
        let outcome = if let Some(stored) = stored
            && stored.has_unconfirmed_update()
            && hooks.remembers_failures()
            && !hooks.only_reads()
        {
            Box::pin(instance.plan_unconfirmed(stored, self.options, triggered, absent)).await?
        } else if self.refresh.scope == RefreshScope::All {
            instance
                .plan_managed(stored, importing, None, self.options, triggered, absent)
                .await?
        } else {
            Box::pin(self.plan_minimally(&instance, stored, importing, triggered, records)).await?
        };
        self.record_outcome(&instance, outcome, records)
    }

    /// Whether `self` is an error, rather than unknown, in the postconditions of the instance if it has no object. See
    /// [`conditions::is_absent`].
    fn is_absent(&self, address: &ResourceInstance) -> bool {
        let stored = self.state.resources.get(&address.resource);
        let last_key = stored.and_then(|stored| stored.instances.keys().next_back());
        conditions::is_absent(&address.key, last_key)
    }

    /// Converts the outcome of a managed instance to records, and returns its value and any warnings.
    pub(super) fn record_outcome(
        &self,
        instance: &Instance<'_, '_>,
        outcome: Outcome,
        records: &mut Vec<Record>,
    ) -> Result<(Value, Diags), Diags> {
        let Instance {
            address, provider, ..
        } = instance;
        if let Some(previous) = &outcome.previous {
            let refreshed = outcome.refreshed.as_ref();
            let object = refreshed
                .map(|decoded| to_object(decoded, instance.schema))
                .transpose()?;
            // An unchanged object needs no record. The refreshed state then shares it with the stored state, which
            // saves memory.
            if !self.is_stored(instance, object.as_deref()) {
                records.push(Record::state(address, None, provider, object));
            }
            records.extend(self.drift(address, provider, previous, refreshed));
        }

        if let Some(check) = outcome.check {
            records.push(Record::Check(address.to_string(), check));
        }
        if let Some(value) = outcome.watched {
            records.push(Record::TriggerValue(Box::new((address.clone(), value))));
        }
        records.extend(outcome.change.map(|change| self.change_record(change)));

        if outcome.failed {
            Err(outcome.diags)
        } else {
            Ok((outcome.value, outcome.diags))
        }
    }

    /// Reads or postpones one instance of a data source, and returns its value and any warnings.
    async fn visit_data(
        &self,
        instance: &Instance<'_, '_>,
        upstream: &Upstream,
        records: &mut Vec<Record>,
    ) -> Result<(Value, Diags), Diags> {
        let address = &instance.address;
        let must_wait = upstream.pending_for(&address.resource).next().is_some();
        let outcome = instance.read_data(must_wait).await?;

        let object = outcome
            .read
            .map(|decoded| to_object(&decoded, instance.schema))
            .transpose()?;

        let read_failed = outcome.diags.has_errors() && object.is_none() && outcome.change.is_none();
        if !read_failed && !self.engine.is_deferred(address) {
            // This data source is read during the apply, after the changes of its dependencies. The record keeps the
            // planner from deferring the destruction of those dependencies to a later plan. A data source in a `check`
            // block needs no record, because no resource can depend on it.
            if must_wait && instance.config.check.is_none() {
                records.push(Record::Waiting(address.resource.clone()));
            }
            records.push(Record::state(address, None, &instance.provider, object));
        }

        if let Some(check) = outcome.check {
            records.push(Record::Check(address.to_string(), check));
        }
        // If the read failed inside a `check` block, `outcome.failed` is the result of that block.
        if let (Some(check), Some(name)) = (outcome.failed, &instance.config.check) {
            let address = check_blocks::address(&instance.module, name);
            records.push(Record::Check(address, check));
        }
        records.extend(outcome.change.map(|change| self.change_record(change)));
        Ok((outcome.value, into_result(outcome.diags)?))
    }

    fn change_record(&self, mut change: Change) -> Record {
        change.previous_address = self.moves.from.get(&change.address).cloned();
        Record::Change(Box::new(change))
    }

    /// The drift record of an object that moved, or that the refresh changed. Drift does not cover identities.
    pub(super) fn drift(
        &self,
        address: &ResourceInstance,
        provider: &ProviderConfig,
        previous: &DecodedObject,
        refreshed: Option<&DecodedObject>,
    ) -> Option<Record> {
        let before = &previous.value;
        let previous_address = self.moves.from.get(address);
        let (action, after) = match refreshed {
            None => (Action::Delete, Value::null(before.ty())),
            Some(decoded) if decoded.value != *before => (Action::Update, decoded.value.clone()),
            Some(decoded) if previous_address.is_some() => (Action::NoOp, decoded.value.clone()),
            Some(_) => return None,
        };

        Some(Record::Drift(Box::new(Change {
            previous_address: previous_address.cloned(),
            create_before_destroy: previous.create_before_destroy,
            ..Change::new(address.clone(), provider.clone(), action, before.clone(), after)
        })))
    }

    /// Whether the state already has this object for the instance, with the instance's provider configuration.
    fn is_stored(&self, instance: &Instance<'_, '_>, object: Option<&Object>) -> bool {
        let ResourceInstance { resource, key } = &instance.address;
        let Some(stored) = self.state.resources.get(resource) else {
            return false;
        };
        let current = stored
            .instances
            .get(key)
            .and_then(|stored| stored.current.as_deref());
        current.is_some() && current == object && stored.provider_of(key) == instance.provider
    }
}
