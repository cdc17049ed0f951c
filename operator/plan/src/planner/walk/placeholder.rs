//! Visits resources and modules whose instance keys are unknown. Their current objects are refreshed but not removed,
//! because any of them may still be configured.
//!
//! A *placeholder* is the one instance, with a wildcard key, that represents all the unknown instances of a block. To
//! *defer* a node or a change is to leave it to a later plan.
//!
//! Behavior reference: Terraform `node_resource_partial_plan.go`, `node_resource_plan_partialexp.go`.

use std::sync::Arc;

use ashlar_addr::{AbsResource, InstanceKey, Mode as ResourceMode, Module};
use ashlar_diag::Diags;
use ashlar_value::Value;

use super::{
    PlanWalk, instances::ResourceContext, removals::Configured, replace_triggers, results::Record,
    upstream::Upstream,
};
use crate::{
    graph::Node,
    model::{Action, Change, DeferredReason, Mode, Reason},
    runtime::{
        Expansion, Instance, ModuleValues, instance::change::ChangeOverrides, into_result, module_nodes,
    },
};

impl<'a> PlanWalk<'_, 'a> {
    /// Expands a module call. If its keys are unknown, defers the nodes that must wait for them.
    pub(super) fn visit_call(&self, module: &Module) -> Result<Diags, Diags> {
        let engine = self.engine;
        let warnings = module_nodes::expand_module(engine.tree, &engine.values, module, engine.may_defer)?;
        let has_placeholders =
            engine.values.known_instances(module).len() != engine.values.instances(module).len();
        if !has_placeholders {
            return Ok(warnings);
        }

        let mut deferrals = engine.deferrals.lock();
        if self.options.mode == Mode::RefreshOnly {
            // A refresh-only apply changes nothing, so it could not expand the call either and must skip it.
            deferrals.defer_node(&Node::Call(module.clone()));
        } else if self.has_objects(module) {
            // The module's resources are deferred, so another plan is needed anyway. The module's outputs are unknown
            // until that plan, and an unknown value could force the replacement of a resource that uses it. Deferring
            // the outputs prevents that.
            let member = engine.tree.members.get(module);
            let outputs = member.into_iter().flat_map(|member| member.module.outputs.keys());
            for name in outputs {
                deferrals.defer_node(&Node::Output(module.clone(), name.clone()));
            }
        }
        Ok(warnings)
    }

    /// Whether the module or one of its descendants declares a resource that is not ephemeral.
    fn has_objects(&self, module: &Module) -> bool {
        let members = self.engine.tree.members.iter();
        let within = members.filter(|(path, _)| path.0.starts_with(&module.0));
        let mut resources = within.flat_map(|(_, member)| member.module.resources.keys());
        resources.any(|resource| resource.mode != ResourceMode::Ephemeral)
    }

    /// Visits a resource whose instances are not known, in one instance of its module or in a placeholder.
    pub(super) async fn visit_placeholder(
        &self,
        module: &Arc<ModuleValues<'a>>,
        resource: &AbsResource,
        context: &ResourceContext<'_>,
        records: &mut Vec<Record>,
    ) -> Result<Diags, Diags> {
        let removed = self.visit_removals(resource, Configured::Unknown(context.config));
        let warnings = removed.await.merge_into(records)?;

        let mut value = Value::dynamic();
        if self.options.mode != Mode::RefreshOnly {
            self.plan_placeholder(module, resource, context, records).await?;
        } else if !module.address.is_placeholder() {
            value = self.refreshed_value(resource, context.config, records)?;
        }
        module.set_resource(&resource.resource, value);
        Ok(warnings)
    }

    /// Warns if `replace_triggered_by` may fire for a resource that has stored objects. The resource is deferred, and a
    /// later plan no longer contains the triggering change, so the objects would not be replaced.
    fn trigger_warning(&self, instance: &Instance<'_, '_>, upstream: &Upstream) -> Option<Record> {
        let resource = &instance.address.resource;
        let has_objects = self.state.resources.contains_key(resource)
            || self.stored_addresses.contains_key(&resource.config());
        if !has_objects || !replace_triggers::may_be_triggered(upstream, instance) {
            return None;
        }
        let warning = replace_triggers::deferral_warning(&instance.address);
        Some(Record::Warning(Box::new(warning)))
    }

    /// Records a deferred change that previews the unknown instances.
    async fn plan_placeholder(
        &self,
        module: &Arc<ModuleValues<'a>>,
        resource: &AbsResource,
        context: &ResourceContext<'_>,
        records: &mut Vec<Record>,
    ) -> Result<(), Diags> {
        let address = resource.instance(InstanceKey::Wildcard);
        self.engine
            .deferrals
            .lock()
            .defer(&address, DeferredReason::InstanceCountUnknown);

        let provider = &context.config.provider_config;
        let schema = self
            .engine
            .resource_schema(&provider.provider, &resource.resource)?;
        let ty = schema.block.ty();

        // The resource may turn out to have no instances, so errors are ignored here. The later plan that knows the
        // instances reports them.
        let after = match self.instance(module, address.clone(), context, &Expansion::Unknown) {
            Ok(instance) => {
                records.extend(self.trigger_warning(&instance, context.upstream));
                preview(&instance).await.ok()
            }
            Err(_) => None,
        };
        let after = after.unwrap_or_else(|| Value::unknown(ty.clone()));

        let (action, reason) = match resource.resource.mode {
            ResourceMode::Data => (Action::Read, Some(Reason::ReadBecauseConfigUnknown)),
            _ => (Action::Create, None),
        };
        records.push(Record::Change(Box::new(Change {
            reason,
            ..Change::new(address, provider.clone(), action, Value::null(ty), after)
        })));
        Ok(())
    }
}

/// Plans the attributes that all instances would have in common.
async fn preview(instance: &Instance<'_, '_>) -> Result<Value, Diags> {
    if instance.address.resource.resource.mode == ResourceMode::Data {
        let has_pending_dependency = true;
        let outcome = instance.read_data(has_pending_dependency).await?;
        return into_result(outcome.diags).map(|_| outcome.value);
    }

    let provider = instance.engine.provider(&instance.provider)?;
    let planned = instance
        .plan_change(&*provider, None, ChangeOverrides::default())
        .await?;
    Ok(planned.change.after)
}
