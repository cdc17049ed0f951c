//! Creates or updates an object. This includes the create half of a replacement.
//!
//! Behavior reference: Terraform `node_resource_apply_instance.go`, `node_resource_abstract_instance.go`.

use std::sync::Arc;

use ashlar_diag::{Diag, Diags};
use ashlar_plan::{
    Action, Change, display_id,
    instance::{
        DecodedObject, Instance,
        change::{ChangeOverrides, PlannedInstance},
        conditions::{check_postconditions, check_preconditions},
        stored::to_object,
    },
    objchange::{Problem, assert_object_compatible},
    unmarked,
};
use ashlar_port::{Activity, ApplyRequest, Provider};
use ashlar_state::Status;
use ashlar_value::{Value, ops};

use super::context::{ApplyContext, StepResult, step_result};
use super::response::{PreparedWrite, runs_provisioners};
use crate::state_writer::Effects;

impl ApplyContext<'_> {
    /// Executes a `Write` step.
    ///
    /// With `create_before_destroy`, the old object is deposed first, so that the new one cannot overwrite it in the
    /// state.
    pub(super) async fn create_or_update(&self, change: &Change) -> StepResult {
        let instance = self.instance(&change.address)?;
        let provider = self.engine.provider(&change.provider)?;
        let writer = &self.state_writer;
        let address = &change.address;
        let has_current = || writer.object(address, None).is_some();
        // Moves the object within its instance. `from` and `to` are deposed keys, or `None` for the current object.
        let relocate =
            |from, to| writer.relocate(address, from, to, &change.provider, Effects::of(&*provider));

        let deposed = if change.depose_as.is_some() && has_current() {
            change.depose_as
        } else {
            None
        };
        if deposed.is_some() {
            relocate(None, deposed).await?;
        }

        let result = self.replan_and_apply(&instance, &*provider, change).await;
        if result.is_err() && deposed.is_some() && !has_current() {
            // No replacement was created. Restore the old object, or the next plan would treat the instance as missing.
            relocate(deposed, None).await?;
        }
        result
    }

    /// Checks the conditions around a change, plans it again, applies it and runs its provisioners.
    async fn replan_and_apply(
        &self,
        instance: &Instance<'_, '_>,
        provider: &dyn Provider,
        change: &Change,
    ) -> StepResult {
        let prior = self.updated_object(change);
        let (preconditions, mut diags) = check_preconditions(instance);
        if diags.has_errors() {
            self.record_check(&change.address, preconditions);
            return Err(diags);
        }
        // Without postconditions, the preconditions determine the check result, even if the change fails.
        if instance.config.has_conditions() && instance.config.lifecycle.postconditions.is_empty() {
            self.record_check(&change.address, preconditions.clone());
        }

        let planned = replan(instance, provider, change, prior.as_ref()).await?;
        verify_final_plan(instance, change, &planned)?;
        diags.extend(planned.diags);
        let write = PreparedWrite {
            instance,
            provider,
            approved: change,
            actual: planned.change,
            prior,
        };

        let creates = change.action != Action::Update;
        let before = if creates {
            Value::null(self.engine.object_type(instance.schema))
        } else {
            unmarked(&change.before)
        };
        let after = unmarked(&write.actual.after);
        // With its final values, an update can turn out to change only marks (`is_unchanged`), or nothing (`is_no_op`).
        let is_unchanged = !creates && ops::equal(&before, &after).as_bool() == Some(true);
        let is_no_op = write.actual.action == Action::NoOp;

        // `progress` reports the change to the user. Dropping it before `completed` reports a failure, so it is held
        // until the provisioners have run.
        let mut progress = None;
        let decoded = if is_no_op || is_unchanged {
            self.update_metadata(write)?
        } else {
            let meta = self.engine.provider_meta(&change.address.resource)?;
            let request = ApplyRequest {
                kind: &change.address.resource.resource.kind,
                prior: &before,
                planned: &after,
                config: &planned.config,
                private: &write.actual.private,
                identity: write.actual.after_identity.as_ref(),
                meta: meta.as_ref(),
            };
            let (activity, id) = if creates {
                (Activity::Create, None)
            } else {
                (
                    Activity::Update,
                    display_id(&instance.schema.block, &change.before),
                )
            };
            let attempt = self.attempt(&write).await?;
            let update = attempt.as_ref().map(|attempt| &attempt.update);
            let call = self.call_apply(provider, change, activity, id, request, update);
            let (response, reporter) = call.await?;
            progress = Some(reporter);

            match self
                .record_response(&write, response, attempt.as_ref(), &mut diags)
                .await
            {
                Ok(decoded) => decoded,
                Err(errors) => {
                    diags.extend(errors);
                    diags.extend(self.check_failed_instance(instance, change, preconditions)?);
                    return Err(diags);
                }
            }
        };

        if runs_provisioners(instance, change) {
            diags.extend(self.run_create_provisioners(instance, &decoded).await?);
        }
        if !diags.has_errors() && !is_no_op {
            if let Some(progress) = progress.take() {
                progress.completed(display_id(&instance.schema.block, &decoded.value));
            }
            let mut counts = self.counts.lock();
            counts.created += usize::from(creates);
            counts.updated += usize::from(!creates);
        }
        drop(progress);

        self.instances.set(&change.address, decoded.value.clone());
        if instance.config.has_conditions() {
            let (postconditions, condition_diags) = check_postconditions(instance, &decoded.value);
            self.record_check(&change.address, preconditions.and(postconditions));
            diags.extend(condition_diags);
        }
        step_result(diags)
    }

    /// The object that an update starts from, with its planned prior value. Other changes start from no object.
    pub(super) fn updated_object(&self, change: &Change) -> Option<DecodedObject> {
        if change.action != Action::Update {
            return None;
        }
        let object = self.state_writer.object(&change.address, None)?;
        Some(DecodedObject::from_stored(
            &object,
            change.before.clone(),
            change.before_identity.clone(),
        ))
    }

    /// Completes an update that changes at most metadata, such as sensitivity. It needs no provider call or journal record.
    fn update_metadata(&self, write: PreparedWrite<'_, '_>) -> Result<DecodedObject, Diags> {
        let PreparedWrite {
            instance,
            approved,
            actual,
            prior,
            ..
        } = write;
        let private = prior.map_or_else(Arc::default, |prior| prior.private);
        let decoded = self.new_object(
            instance,
            approved,
            actual.after,
            private,
            Status::Ready,
            actual.after_identity,
        );

        if actual.action != Action::NoOp {
            let object = to_object(&decoded, instance.schema)?;
            self.state_writer
                .update(|state| state.set(&approved.address, None, &approved.provider, Some(object)));
        }
        Ok(decoded)
    }
}

/// Plans an approved change again, with the values that are known now.
pub(super) fn replan(
    instance: &Instance<'_, '_>,
    provider: &dyn Provider,
    approved: &Change,
    prior: Option<&DecodedObject>,
) -> impl Future<Output = Result<PlannedInstance, Diags>> {
    let overrides = ChangeOverrides {
        force_replace: None,
        planned: Some(approved.action),
    };
    instance.plan_change(provider, prior, overrides)
}

/// Fails if the change, as planned again with final values, contradicts the approved change or has unknown arguments.
fn verify_final_plan(
    instance: &Instance<'_, '_>,
    approved: &Change,
    actual: &PlannedInstance,
) -> Result<(), Diags> {
    let inconsistent = |description: String| {
        let detail = format!(
            "When {} was planned again with the values known during apply, provider {} returned a \
                 change that differs from the approved one: {description}. If Ashlar was upgraded after this \
                 plan was created, create a new plan. Otherwise, report this bug to the provider's \
                 developers.",
            approved.address,
            approved.provider.provider.for_display()
        );
        Diag::error("Provider produced inconsistent final plan", detail)
    };

    let action = actual.change.action;
    let became_no_op = approved.action == Action::Update && action == Action::NoOp;
    if action != approved.action && !became_no_op {
        let words = |action: Action| action.words().join(" then ");
        return Err(inconsistent(format!(
            "the action was {}, now it is {}",
            words(approved.action),
            words(action)
        ))
        .into());
    }

    let problems = assert_object_compatible(&instance.schema.block, &approved.after, &actual.change.after);
    let errors: Diags = problems
        .iter()
        .map(|Problem { path, message }| inconsistent(format!("{}{path}: {message}", approved.address)))
        .collect();
    if !errors.is_empty() {
        return Err(errors);
    }

    if !actual.config.is_wholly_known() {
        let detail = format!(
            "Cannot create or update {}: everything it depends on is applied, yet some arguments have no \
             final value. This is a bug in Ashlar or in a provider.",
            approved.address
        );
        return Err(Diag::error("Configuration contains unknown value", detail).into());
    }
    Ok(())
}
