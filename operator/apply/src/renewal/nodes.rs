//! Fills the first table of a [`Renewal`]: reads data sources again, and evaluates the nodes between them and the
//! providers.
//!
//! The *first table* is an [`Engine`] with values of its own, which is filled before the apply changes anything. A data
//! source that is read again has its new result there, and every other stored resource has its planned value. Providers
//! thus get current credentials, while the approved changes still use the values of the plan.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_addr::{AbsResource, ConfigResource, InstanceKey, Mode as ResourceMode, ProviderConfig};
use ashlar_config::ResourceConfig;
use ashlar_diag::{Diags, Severity};
use ashlar_plan::{
    Action, Engine, Mode, ModuleValues, Repetition, expand_resource,
    graph::Node,
    instance::{Instance, stored::to_object},
    merge_with_state, module_nodes, outputs, stored_value,
};
use ashlar_value::{Marks, Value};
use futures::future::join_all;

use super::{Renewal, RenewedRead};

impl<'a> Renewal<'_, 'a> {
    /// Sets the value of any node except a provider. Warnings are dropped, because the plan has reported them.
    pub(crate) async fn evaluate(&self, node: &Node) -> Result<Diags, Diags> {
        match node {
            Node::Resource(resource) if resource.resource.mode == ResourceMode::Ephemeral => {
                self.open(resource).await
            }
            Node::Resource(resource) => self.set_resource(resource).await.map(|()| Diags::new()),
            node => evaluate_expression(self.engine, node).map(|()| Diags::new()),
        }
    }

    /// The arguments of each instance of a provider configuration.
    pub(crate) async fn arguments(
        &self,
        config: &ProviderConfig,
    ) -> Result<BTreeMap<ProviderConfig, Value>, Diags> {
        arguments(self.engine, config).await
    }

    /// Gives an ephemeral resource an unknown value, because it cannot be opened yet.
    pub(crate) fn leave_unopened(&self, resource: &ConfigResource) {
        for (module, _) in self.engine.values.resource_addresses(resource) {
            module.set_resource(&resource.resource, Value::dynamic().with_marks(Marks::EPHEMERAL));
        }
    }

    /// Opens an ephemeral resource if its provider is configured.
    async fn open(&self, resource: &ConfigResource) -> Result<Diags, Diags> {
        let engine = self.engine;
        let is_configured = engine.tree.resource(resource).is_some_and(|config| {
            let instances = engine.provider_instances(&config.provider_config);
            instances.iter().all(|instance| engine.provider(instance).is_ok())
        });
        if !is_configured {
            self.leave_unopened(resource);
            return Ok(Diags::new());
        }
        engine.open(resource, &|_, _| {}).await
    }

    /// Sets the value of a managed resource or data source in each module instance, after reading it again if necessary.
    async fn set_resource(&self, resource: &ConfigResource) -> Result<(), Diags> {
        let Some(config) = self.engine.tree.resource(resource) else {
            return Ok(());
        };
        let is_data = resource.resource.mode == ResourceMode::Data;
        let is_read = is_data && self.inputs.is_renewed(&Node::Resource(resource.clone()));

        let addresses = self.engine.values.resource_addresses(resource);
        let visits = addresses.iter().map(|(module, address)| async move {
            if is_read {
                self.read_instances(module, address, config).await?;
            }
            module.set_resource(&address.resource, self.value(address, config)?);
            Ok(())
        });
        join_all(visits).await.into_iter().collect()
    }

    /// The planned value of a resource, in which each instance that was read again has its new result.
    fn value(&self, address: &AbsResource, config: &ResourceConfig) -> Result<Value, Diags> {
        let schemas = self.engine.schemas;
        let state = &self.plan.prior_state;
        let mode = self.plan.options.mode;

        let mut known = self.renewed(address);
        // As in the apply itself, only a normal plan uses the values of its changes.
        let changes = if mode == Mode::Normal {
            self.changes.get(address)
        } else {
            None
        };
        if changes.is_none() && known.is_empty() {
            return stored_value(schemas, mode, state, address, config);
        }

        let mut removed = Vec::new();
        for change in changes.into_iter().flatten() {
            match change.action {
                Action::Delete | Action::Forget => removed.push(&change.address.key),
                _ => {
                    known.insert(change.address.key.clone(), change.after.clone());
                }
            }
        }
        removed.sort_unstable();
        merge_with_state(schemas, state, address, config, known, |key| {
            removed.binary_search(&key).is_ok()
        })
    }

    /// Reads again the instances of a data source that the plan has read. An instance whose read was postponed until
    /// the apply keeps its planned value.
    async fn read_instances(
        &self,
        module: &Arc<ModuleValues<'a>>,
        address: &AbsResource,
        config: &ResourceConfig,
    ) -> Result<(), Diags> {
        // In a destroy, `count` or `for_each` can refer to objects that an earlier attempt has deleted. If the expansion
        // fails, nothing is read again.
        let may_defer = false;
        let Ok(expansion) = expand_resource(config, module, may_defer) else {
            return Ok(());
        };
        let is_deferred = |key: &InstanceKey| {
            let mut changes = self.changes.get(address).into_iter().flatten();
            changes.any(|change| change.action == Action::Read && change.address.key == *key)
        };

        let keys = expansion.keys().into_iter().filter(|key| !is_deferred(key));
        let reads = keys.map(|key| self.read(module, address, config, expansion.repetition(&key), key));
        join_all(reads).await.into_iter().collect()
    }

    /// Reads one instance again and records the result. Does nothing if the plan has not read it.
    async fn read(
        &self,
        module: &Arc<ModuleValues<'a>>,
        resource: &AbsResource,
        config: &ResourceConfig,
        repetition: Repetition,
        key: InstanceKey,
    ) -> Result<(), Diags> {
        let engine = self.engine;
        let state = &self.plan.prior_state;
        let address = resource.instance(key);
        let Some(stored) = state.resources.get(resource) else {
            return Ok(());
        };
        let provider = stored.provider_of(&address.key);

        let was_read = state.current(&address).is_some();
        // A provider whose arguments are still unknown has not been configured, so it cannot read anything.
        if !was_read || engine.provider(&provider).is_err() {
            return Ok(());
        }

        let instance = Instance {
            engine,
            schema: engine.resource_schema(&provider.provider, &resource.resource)?,
            address,
            module: module.clone(),
            config,
            provider,
            repetition,
            dependencies: Arc::default(),
            create_before_destroy: false,
        };
        let has_pending_dependency = false;
        let outcome = instance.read_data(has_pending_dependency).await?;
        if outcome.diags.has_errors() {
            return Err(outcome.diags);
        }

        if let Some(decoded) = outcome.read {
            let object = to_object(&decoded, instance.schema)?;
            let read = RenewedRead {
                value: outcome.value,
                object,
            };
            self.reads.lock().insert(instance.address, read);
        }
        Ok(())
    }
}

/// Evaluates the arguments of each instance of a provider configuration.
pub(super) async fn arguments(
    engine: &Engine<'_>,
    config: &ProviderConfig,
) -> Result<BTreeMap<ProviderConfig, Value>, Diags> {
    let mut arguments = BTreeMap::new();
    for instance in engine.provider_instances(config) {
        let (value, _) = engine.evaluate_provider(&instance).await?;
        arguments.insert(instance, value);
    }
    Ok(arguments)
}

/// Evaluates a module call, variable, local value or output.
pub(super) fn evaluate_expression(engine: &Engine<'_>, node: &Node) -> Result<(), Diags> {
    let Engine { tree, values, .. } = engine;
    let may_defer = false;
    match node {
        Node::Call(module) => module_nodes::expand_module(tree, values, module, may_defer).map(drop),
        Node::Variable(module, name) => module_nodes::evaluate_variable(tree, values, module, name).map(drop),
        Node::Local(module, name) => module_nodes::evaluate_local(values, module, name).map(drop),
        Node::Output(module, name) => values.instances(module).iter().try_for_each(|instance| {
            // A failed precondition is not an error here. The apply enforces it later, in the output's own step.
            let (_, evaluated) = outputs::evaluate_output(instance, name, None, Severity::Warning);
            evaluated.map(|evaluated| instance.set_output(name, evaluated.value))
        }),
        _ => Ok(()),
    }
}
