//! Starts, configures and closes the providers of a walk.

use std::sync::Arc;

use ashlar_addr::{AbsResource, InstanceKey, ProviderConfig};
use ashlar_config::ProviderBlock;
use ashlar_diag::{Diag, Diags};
use ashlar_eval::decode_block;
use ashlar_port::Provider;
use ashlar_syntax::Body;
use ashlar_value::{Mark, Value};
use futures::future::join_all;

use super::{Engine, unconfigured::Unconfigured};
use crate::{
    model::{Mode, unmarked},
    runtime::{Repetition, extend_or_fail, fail_on_errors, locate_all, merge_results},
};

impl Engine<'_> {
    /// A provider configured before by [`Engine::configure`].
    pub fn provider(&self, config: &ProviderConfig) -> Result<Arc<dyn Provider>, Diags> {
        self.configured.lock().get(config).cloned().ok_or_else(|| {
            let detail = format!("Cannot call {config} because it has not been configured.");
            Diag::error("Provider configuration not present", detail).into()
        })
    }

    /// Starts and configures every instance of a provider configuration. Unknown arguments are allowed only during
    /// planning.
    pub async fn configure(&self, config: &ProviderConfig, unknown_allowed: bool) -> Result<Diags, Diags> {
        self.configure_with(config, unknown_allowed, &|_, arguments| Ok(arguments))
            .await
    }

    /// Like [`Self::configure`], but `select` receives the evaluated arguments of each instance, and returns those to use.
    pub async fn configure_with(
        &self,
        config: &ProviderConfig,
        unknown_allowed: bool,
        select: &(dyn Fn(&ProviderConfig, Value) -> Result<Value, Diags> + Sync),
    ) -> Result<Diags, Diags> {
        let block = self.tree.provider_block(config);
        let configure = |config: ProviderConfig| async move {
            // An error is easier to understand with the hint that the provider has no block.
            let explain = |mut diags: Diags| {
                if block.is_none() {
                    diags.push(missing_block_error(&config));
                }
                diags
            };
            let (arguments, diags) = self.evaluate_provider(&config).await.map_err(explain)?;
            let arguments = select(&config, arguments)?;

            let started = self.start_or_reuse(&config, block, arguments, diags, unknown_allowed);
            let (provider, diags) = started.await.map_err(explain)?;
            self.configured.lock().insert(config, provider);
            Ok(diags)
        };

        let instances = self.provider_instances(config);
        merge_results(join_all(instances.into_iter().map(configure)).await)
    }

    /// The instances of a provider configuration. There are several only if its block uses `for_each`.
    pub fn provider_instances(&self, config: &ProviderConfig) -> Vec<ProviderConfig> {
        let block = self.tree.provider_block(config);
        match block.and_then(|block| block.instances.as_ref()) {
            Some(instances) => {
                let keys = instances.keys().cloned().map(InstanceKey::String);
                keys.map(|key| config.with_key(key)).collect()
            }
            None => vec![config.clone()],
        }
    }

    /// Evaluates the arguments of one provider instance. Also returns any warnings.
    pub async fn evaluate_provider(&self, config: &ProviderConfig) -> Result<(Value, Diags), Diags> {
        let schema = self.providers.schema(&config.provider).await?;
        let block = self.tree.provider_block(config);
        let modules = self.values.instances(&config.module);
        // Validation ensures that a module with provider blocks has exactly one instance.
        let Some(module) = modules.first() else {
            let detail = format!("The module that declares {config} has no instances.");
            return Err(Diag::error("Provider configuration not present", detail).into());
        };

        let each = match (&config.key, block.and_then(|block| block.instances.as_ref())) {
            (InstanceKey::String(key), Some(instances)) => instances
                .get(key)
                .map(|value| (Value::string(key), value.clone())),
            _ => None,
        };
        let repetition = Repetition {
            count_index: None,
            each,
        };
        let empty = Body::default();
        let body = block.map_or(&empty, |block| &block.body);
        let scope = module.instance_scope(repetition, None).with_changing_files();
        let (value, mut diags) = decode_block(body, &schema.provider.block, &scope);
        fail_on_errors(&mut diags)?;
        Ok((value, diags))
    }

    /// Reuses a provider process that already has these arguments, or starts a new one.
    async fn start_or_reuse(
        &self,
        config: &ProviderConfig,
        block: Option<&ProviderBlock>,
        value: Value,
        mut diags: Diags,
        unknown_allowed: bool,
    ) -> Result<(Arc<dyn Provider>, Diags), Diags> {
        let schema = self.providers.schema(&config.provider).await?;
        let empty = Body::default();
        let body = block.map_or(&empty, |block| &block.body);
        self.hooks.provider_evaluated(config, &value);
        self.report_arguments(&schema.provider.block, &value);

        let (value, marks) = value.unmark_deep();
        // An apply that allows deferral is followed by another plan, which must see the results of the apply. A process
        // may cache older data, as the Kubernetes provider does with the cluster's resource kinds. Such an apply
        // therefore does not share its processes with other runs. `unknown_allowed` is false only during an apply.
        let precedes_next_plan = self.allow_deferral && !unknown_allowed;
        // A process with ephemeral arguments is not shared either, because those values must not outlive the run.
        let is_single_use = marks.contains(Mark::Ephemeral) || precedes_next_plan;

        if !value.is_wholly_known() && self.awaits_variables() {
            let provider = self.with_permit(self.providers.start(&config.provider)).await?;
            self.started.lock().push(provider.clone());
            return Ok((Arc::new(Unconfigured { provider, schema }), diags));
        }
        self.check_known(config, block, &value, unknown_allowed)?;

        let _permit = self.permit().await;
        if !is_single_use
            && let Some((provider, new_diags)) = self
                .providers
                .configured(&config.provider, &value, self.allow_deferral)
                .await
        {
            self.started.lock().push(provider.clone());
            provider.stands_for(&config.to_string());
            diags.extend(locate_all(new_diags, body, config));
            return Ok((provider, diags));
        }

        let provider = self.providers.start_for(&config.provider, &value).await?;
        self.started.lock().push(provider.clone());
        provider.stands_for(&config.to_string());
        if is_single_use {
            provider.keep_apart();
        }

        let reported = provider.validate_provider(&value).await;
        extend_or_fail(&mut diags, locate_all(reported, body, config))
            .inspect_err(|_| self.record_rejection(body, &schema.provider.block))?;
        let reported = provider.configure(&value, self.allow_deferral).await;
        extend_or_fail(&mut diags, locate_all(reported, body, config))?;
        Ok((provider, diags))
    }

    /// Whether some root variables are unknown, and the work that depends on them can be deferred to a later plan that
    /// has their values. A destroy cannot wait for such a plan.
    fn awaits_variables(&self) -> bool {
        self.may_defer && self.mode != Mode::Destroy && !self.values.unknown_variables().is_empty()
    }

    /// Rejects a configuration with unknown values, unless they are allowed and can still become known.
    fn check_known(
        &self,
        config: &ProviderConfig,
        block: Option<&ProviderBlock>,
        value: &Value,
        unknown_allowed: bool,
    ) -> Result<(), Diags> {
        // Unknown arguments are accepted during planning, because the apply will know them. That does not hold for an
        // unknown root variable, whose value is no longer available.
        let unknown_variables = self.values.unknown_variables();
        if value.is_wholly_known() || (unknown_allowed && unknown_variables.is_empty()) {
            return Ok(());
        }

        let detail = match &*unknown_variables {
            [] => format!(
                "Cannot configure {config} because its arguments depend on values that are still unknown."
            ),
            names => format!(
                "Cannot configure {config} because it depends on variables that are not stored in the \
                 plan and are no longer available: {}. Provide their values again.",
                names.join(", ")
            ),
        };
        let mut diag = Diag::error("Invalid provider configuration", detail);
        diag.subject = block.map(|block| block.header);
        Err(diag.into())
    }

    /// Evaluates the `provider_meta` block that applies to a resource. Returns `None` if the block or the resource is
    /// not declared.
    pub fn provider_meta(&self, resource: &AbsResource) -> Result<Option<Value>, Diags> {
        let declared = resource.config();
        let member = self.tree.members.get(&declared.module);
        let Some(member) = member.filter(|member| !member.module.provider_metas.is_empty()) else {
            return Ok(None);
        };
        let Some(config) = self.tree.resource(&declared) else {
            return Ok(None);
        };
        let provider = &config.provider_config.provider;
        let Some(meta) = member.module.provider_meta(provider) else {
            return Ok(None);
        };

        let schema = self
            .schemas
            .get(provider)
            .and_then(|schema| schema.provider_meta.as_ref());
        let Some(schema) = schema else {
            let summary = format!("Provider {provider} doesn't support provider_meta");
            let detail =
                format!("The provider of {resource} does not accept provider_meta. Remove the block.");
            return Err(Diag::error(summary, detail).at(meta.provider).into());
        };

        let cache_key = (declared.module.clone(), provider.clone());
        if let Some(known) = self.metas.lock().get(&cache_key) {
            return Ok(Some(known.clone()));
        }

        // A `provider_meta` block cannot contain references, so an empty module suffices. The real module instance may
        // no longer exist.
        let module = self.values.empty_module(member, resource.module.clone());
        let (value, diags) = decode_block(&meta.body, &schema.block, &module.scope());
        if diags.has_errors() {
            return Err(diags);
        }
        let value = unmarked(&value);
        self.metas.lock().insert(cache_key, value.clone());
        Ok(Some(value))
    }

    /// Closes all providers at the end of a walk.
    pub async fn close(&self) {
        self.configured.lock().clear();
        let providers = std::mem::take(&mut *self.started.lock());
        join_all(providers.iter().map(|provider| provider.close())).await;
    }

    /// Asks all providers to cancel their current operations.
    pub async fn stop_providers(&self) {
        let providers = self.started.lock().clone();
        join_all(providers.iter().map(|provider| provider.stop())).await;
    }

    /// Closes all providers immediately, which fails their pending calls.
    pub async fn end_providers(&self) {
        let providers = self.started.lock().clone();
        join_all(providers.iter().map(|provider| provider.close())).await;
    }
}

fn missing_block_error(config: &ProviderConfig) -> Diag {
    let detail = format!(
        "Provider {} could not be configured; see its own error. It has no provider block, so check the credentials \
         and settings in its environment, or add a provider block.",
        config.provider.for_display()
    );
    Diag::error("Invalid provider configuration", detail)
}
