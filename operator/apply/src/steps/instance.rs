//! Lookups and provider calls that the steps for resource instances share.

use std::sync::Arc;

use ashlar_addr::{AbsResource, ProviderConfig, ResourceInstance};
use ashlar_config::ResourceConfig;
use ashlar_diag::{Diag, Diags};
use ashlar_plan::instance::Instance;
use ashlar_plan::{Change, Expansion, ModuleValues, ProgressReporter, expand_resource};
use ashlar_port::{
    Activity, AppliedObject, ApplyRequest, DisplayId, Intent, Provider, ProviderResponse, Subject,
};
use ashlar_state::UnconfirmedUpdate;

use super::context::ApplyContext;

impl<'a> ApplyContext<'a> {
    /// Looks up the configuration, schema and provider of a resource instance.
    pub(super) fn instance(&self, address: &ResourceInstance) -> Result<Instance<'_, 'a>, Diags> {
        let declared = address.resource.config();
        let config = self.engine.tree.resource(&declared);
        let module = self.engine.values.instance(&address.resource.module);
        let (Some(config), Some(module)) = (config, module) else {
            let detail = format!(
                "The plan changes {address}, but the configuration stored in the plan does not declare \
                 it. Create a new plan."
            );
            return Err(Diag::error("Stored plan cannot be read", detail).into());
        };

        let schema = self
            .engine
            .resource_schema(&config.provider_config.provider, &declared.resource)?;
        let expansion = self.expansion(&address.resource, &module, config)?;
        let provider = self.planned_provider(address, config);
        Ok(Instance {
            engine: &self.engine,
            address: address.clone(),
            module,
            config,
            provider: provider.unwrap_or(&config.provider_config).clone(),
            schema,
            repetition: expansion.repetition(&address.key),
            dependencies: self.order.dependencies(&declared),
            create_before_destroy: self.order.is_instance_created_first(&declared, &address.key),
        })
    }

    /// The provider instance that the plan selected, if the provider configuration uses `for_each`.
    fn planned_provider(
        &self,
        address: &ResourceInstance,
        config: &ResourceConfig,
    ) -> Option<&ProviderConfig> {
        if config.provider_key.is_none() && config.passed_key.is_none() {
            return None;
        }
        self.current_changes(address)
            .next()
            .map(|change| &change.provider)
    }

    /// Evaluates the `count` or `for_each` of a resource, and caches the result.
    pub(super) fn expansion(
        &self,
        resource: &AbsResource,
        module: &ModuleValues<'_>,
        config: &ResourceConfig,
    ) -> Result<Arc<Expansion>, Diags> {
        if let Some(cached) = self.expansions.lock().get(resource) {
            return Ok(cached.clone());
        }

        let may_defer = false;
        let expansion = Arc::new(expand_resource(config, module, may_defer)?);
        self.expansions.lock().insert(resource.clone(), expansion.clone());
        Ok(expansion)
    }

    /// The planned changes to the current object of an instance.
    pub(super) fn current_changes(&self, address: &ResourceInstance) -> impl Iterator<Item = &'a Change> {
        let indexes = self.changes.get(&address.resource).into_iter().flatten();
        let changes = indexes.filter_map(|index| self.plan.changes.get(*index));
        changes.filter(move |change| change.address == *address && change.deposed.is_none())
    }

    /// Sends a create, update or delete to the provider. The caller completes the returned progress reporter, because
    /// provisioners may follow.
    ///
    /// Before the call, an *intent* is written to the journal, so that a crash leaves a record that the object may have
    /// changed. A provider that has no external effects needs no intent. The same write stores `attempt` with the object.
    pub(super) async fn call_apply(
        &self,
        provider: &dyn Provider,
        change: &Change,
        activity: Activity,
        display_id: Option<DisplayId>,
        request: ApplyRequest<'_>,
        attempt: Option<&UnconfirmedUpdate>,
    ) -> Result<(ProviderResponse<AppliedObject>, ProgressReporter<'_>), Diags> {
        let _permit = self.engine.permit().await;
        self.check_may_start()?;

        // In a create-before-destroy replacement, the old object is deleted under the deposed key `depose_as`.
        let deposed = if activity == Activity::Delete {
            change.deposed.or(change.depose_as)
        } else {
            None
        };
        if let Some(attempt) = attempt {
            let object = attempt.attach_to(&attempt.before)?;
            self.state_writer
                .record_before_call(&change.address, &change.provider, object.into())?;
        }
        if provider.has_effects() {
            let action = match activity {
                Activity::Create => "create",
                Activity::Update => "update",
                _ => "delete",
            };
            let intent = Intent {
                subject: Subject::Object(change.address.clone(), deposed),
                action: action.to_owned(),
            };
            self.state_writer.journal.write_intent(intent).await?;
        }

        let progress = self
            .engine
            .start_progress(&change.address, deposed, activity, display_id);
        Ok((provider.apply(request).await, progress))
    }
}
