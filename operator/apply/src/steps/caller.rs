//! Reads and taints the object that calls an action.
//!
//! A resource's `action_trigger` block invokes a provider's `action` before or after one of the resource's objects
//! changes. That object is the *caller*, and the action's configuration can refer to it as `caller`. `invoke.rs` uses
//! this file to evaluate such a configuration, and to taint a new object if its action fails with `on_failure = taint`.

use std::sync::Arc;

use ashlar_addr::{ActionInstance, ResourceInstance};
use ashlar_diag::{Diag, Diags};
use ashlar_plan::{Caller, Change, ModuleValues, actions, instance::conditions::check_preconditions};
use ashlar_state::Status;
use ashlar_value::Value;

use super::{
    context::{ApplyContext, corrupt_plan_error},
    write::replan,
};
use crate::state_writer::Effects;

impl ApplyContext<'_> {
    /// Evaluates an action's configuration. Returns `None` if the action instance does not exist.
    ///
    /// The symbol `caller` is the planned object if the action runs before the change, and otherwise the stored object.
    pub(super) async fn config_for_caller(
        &self,
        module: &ModuleValues<'_>,
        action: &ActionInstance,
        caller: &Caller,
    ) -> Result<Option<Value>, Diags> {
        let address = &caller.resource;
        let evaluate =
            |object: &Value| actions::config_for_caller(&self.engine, module, action, address, object);
        if !caller.is_before() {
            return evaluate(&self.stored_object(address)?);
        }

        let instance = self.instance(address)?;
        let change = self.change_of(address)?;
        // If the preconditions forbid the change, its `before` actions must not run either.
        let (check, diags) = check_preconditions(&instance);
        if diags.has_errors() {
            self.record_check(address, check);
            return Err(diags);
        }

        let config = evaluate(&change.after)?;
        if config.as_ref().is_none_or(Value::is_wholly_known) {
            return Ok(config);
        }

        // The configuration uses a value that was unknown in the plan. The caller's dependencies are applied by now, so
        // planning the caller again gives its final arguments.
        let prior = self.updated_object(change);
        let provider = self.engine.provider(&change.provider)?;
        let planned = replan(&instance, &*provider, change, prior.as_ref()).await?;
        let config = evaluate(&planned.change.after)?;
        if config.as_ref().is_none_or(Value::is_wholly_known) {
            return Ok(config);
        }

        let detail = format!(
            "{action} runs before the change to {address}, but uses an attribute of caller that the change \
             computes. Use another attribute, or an after event."
        );
        Err(Diag::error("Action configuration unknown during apply", detail).into())
    }

    /// Taints an object that this apply has created, so that the next plan replaces it.
    pub(super) async fn taint(&self, address: &ResourceInstance) -> Result<(), Diags> {
        let mut object = self
            .state_writer
            .object(address, None)
            .ok_or_else(corrupt_plan_error)?;
        Arc::make_mut(&mut object).status = Status::Tainted;

        let provider = &self.change_of(address)?.provider;
        self.state_writer
            .record_outcome(address, None, provider, Some(object), Effects::External)
            .await
    }

    /// The planned change of an instance's current object.
    fn change_of(&self, address: &ResourceInstance) -> Result<&Change, Diags> {
        let changes = &self.plan.changes;
        let index =
            changes.binary_search_by_key(&(address, None), |change| (&change.address, change.deposed));
        index
            .map(|index| &changes[index])
            .map_err(|_| corrupt_plan_error())
    }

    fn stored_object(&self, address: &ResourceInstance) -> Result<Value, Diags> {
        let config = self.engine.tree.resource(&address.resource.config());
        let config = config.ok_or_else(corrupt_plan_error)?;
        let object = self
            .state_writer
            .object(address, None)
            .ok_or_else(corrupt_plan_error)?;
        let schema = self
            .engine
            .resource_schema(&config.provider_config.provider, &address.resource.resource)?;
        ashlar_state::decode_object(&object, schema)
    }
}
