//! Reads data sources, and combines the final values of a resource's instances into the value of the resource.
//!
//! These are the `Read` and `Settle` steps. Each step that finishes an instance leaves its value in
//! `ApplyContext::instances`. The resource's `Settle` step then builds the value that expressions refer to: a tuple for
//! `count`, an object for `for_each`, or else the single instance.

use std::collections::BTreeMap;

use ashlar_addr::{AbsResource, ConfigResource, InstanceKey};
use ashlar_config::ResourceConfig;
use ashlar_diag::{Diag, Diags};
use ashlar_plan::{
    Action, Change, Expansion, Mode, ModuleValues, check_blocks, combine, instance::stored::to_object,
    merge_with_state, objchange::mark_sensitive, stored_value,
};
use ashlar_value::Value;

use super::context::{ApplyContext, StepResult, step_result};

impl ApplyContext<'_> {
    /// Sets the value of a resource in each instance of its module.
    pub(super) fn set_resource_values(&self, resource: &ConfigResource) -> StepResult {
        let Some(config) = self.engine.tree.resource(resource) else {
            return Ok(Diags::new());
        };
        let mut diags = Diags::new();
        for (module, address) in self.engine.values.resource_addresses(resource) {
            diags.take(self.set_resource_value(&module, &address, config));
        }
        step_result(diags)
    }

    fn set_resource_value(
        &self,
        module: &ModuleValues<'_>,
        resource: &AbsResource,
        config: &ResourceConfig,
    ) -> Result<(), Diags> {
        let schemas = self.engine.schemas;
        let state = &self.plan.prior_state;
        if self.plan.options.mode != Mode::Normal {
            // Use the prior state. A destroy configures its providers from the objects as they were before any
            // deletion, and a refresh-only apply changes no object.
            let value = stored_value(schemas, self.engine.mode, state, resource, config)?;
            module.set_resource(&resource.resource, value);
            return Ok(());
        }

        let mut values = self.instances.of(resource);
        let expansion = self.expansion(resource, module, config)?;
        if resource.resource.mode == ashlar_addr::Mode::Data {
            // Instances that were read during planning are in the prior state.
            self.add_stored(resource, &mut values)?;
        }

        // A resource with `enabled = false` is null. A targeted plan has no values for the instances that it did not
        // select, so those come from the state.
        let value = if let Expansion::Switched(false) = *expansion {
            let schema = self
                .engine
                .resource_schema(&config.provider_config.provider, &resource.resource)?;
            Value::null(schema.block.ty())
        } else if self.plan.options.selection.is_whole() {
            combine(&expansion, values)
        } else {
            let is_removed = |key: &InstanceKey| {
                self.current_changes(&resource.instance(key.clone()))
                    .any(|change| matches!(change.action, Action::Delete | Action::Forget))
            };
            merge_with_state(schemas, state, resource, config, values, is_removed)?
        };

        module.set_resource(&resource.resource, value);
        self.instances.remove(resource);
        Ok(())
    }

    /// Adds the instances from the prior state that `values` lacks.
    fn add_stored(
        &self,
        resource: &AbsResource,
        values: &mut BTreeMap<InstanceKey, Value>,
    ) -> Result<(), Diags> {
        let Some(stored) = self.plan.prior_state.resources.get(resource) else {
            return Ok(());
        };
        let schema = self
            .engine
            .resource_schema(&stored.provider.provider, &resource.resource)?;
        for (key, instance) in &stored.instances {
            if let Some(object) = &instance.current
                && !values.contains_key(key)
            {
                let value = ashlar_state::decode_object(object, schema)?;
                values.insert(key.clone(), mark_sensitive(&schema.block, value));
            }
        }
        Ok(())
    }

    /// Reads a data source that could not be read during planning.
    pub(super) async fn read_data_source(&self, change: &Change) -> StepResult {
        let instance = self.instance(&change.address)?;
        let has_pending_dependency = false;
        let outcome = instance.read_data(has_pending_dependency).await?;

        if let Some(check) = outcome.check {
            self.record_check(&change.address, check);
        }
        if let (Some(check), Some(name)) = (outcome.failed, &instance.config.check) {
            // A failed read in a `check` block fails only the check. The state retains the previous result.
            self.checks
                .lock()
                .insert(check_blocks::address(&instance.module, name), check);
            return Ok(outcome.diags);
        }

        let Some(decoded) = outcome.read else {
            if outcome.diags.has_errors() {
                return Err(outcome.diags);
            }
            let detail = format!(
                "Cannot read {} because its configuration is still unknown during apply.",
                change.address
            );
            return Err(Diag::error("Configuration contains unknown value", detail).into());
        };

        let object = to_object(&decoded, instance.schema)?;
        self.state_writer
            .update(|state| state.set(&change.address, None, &change.provider, Some(object)));
        if outcome.diags.has_errors() {
            return Err(outcome.diags);
        }
        self.instances.set(&change.address, outcome.value);
        Ok(outcome.diags)
    }
}
