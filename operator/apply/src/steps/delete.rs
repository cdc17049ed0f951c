//! Destroys the current object of an instance, or a deposed object.
//!
//! Behavior reference: Terraform `node_resource_destroy.go`, `node_resource_deposed.go`.

use std::sync::Arc;

use ashlar_diag::{Diag, Diags};
use ashlar_plan::{
    Action, Change, display_id,
    instance::{DecodedObject, removal::Removal, stored::to_object},
    objchange::null_write_only,
    provider_diags::locate_optional,
    unmarked,
};
use ashlar_port::{Activity, AppliedObject, ApplyRequest, is_outcome_known};
use ashlar_state::{Object, Status};
use ashlar_value::{Value, schema::Schema};

use super::context::{ApplyContext, StepResult, step_result};
use crate::state_writer::Effects;

impl ApplyContext<'_> {
    /// Runs the destroy-time provisioners, has the provider destroy the object, and records the result.
    pub(super) async fn delete(&self, change: &Change) -> StepResult {
        // With `create_before_destroy`, the create step has already deposed the old object under the key `depose_as`.
        let deposed = match change.action {
            Action::CreateThenDelete => change.depose_as,
            _ => change.deposed,
        };
        let Some(object) = self.state_writer.object(&change.address, deposed) else {
            return Ok(Diags::new());
        };

        let schema = self
            .engine
            .resource_schema(&change.provider.provider, &change.address.resource.resource)?;
        let provider = self.engine.provider(&change.provider)?;
        let decoded = decode_deleted(change, &object, schema)?;

        let mut diags = Diags::new();
        // Destroy-time provisioners do not run for deposed or tainted objects.
        if deposed.is_none() && object.status != Status::Tainted {
            diags = self.run_destroy_provisioners(change, &decoded.value).await;
            if diags.has_errors() {
                return Err(diags);
            }
        }

        let mut private = change.private.clone();
        if deposed.is_some() {
            // As in Terraform, the provider plans the deletion of a deposed object now. Other deletions use the private
            // data from the stored plan.
            let removal = Removal {
                engine: &self.engine,
                address: change.address.clone(),
                deposed,
                provider: change.provider.clone(),
                schema,
                reason: None,
                forgets: false,
            };
            let planned = removal.plan_delete(&*provider, &decoded, &mut diags).await?;
            private = planned.private;
        }

        let null = Value::null(self.engine.object_type(schema));
        let prior = unmarked(&decoded.value);
        let meta = self.engine.provider_meta(&change.address.resource)?;
        let request = ApplyRequest {
            kind: &change.address.resource.resource.kind,
            prior: &prior,
            planned: &null,
            config: &null,
            private: &private,
            identity: decoded.identity.as_ref(),
            meta: meta.as_ref(),
        };
        let display_id = display_id(&schema.block, &decoded.value);
        let call = self.call_apply(&*provider, change, Activity::Delete, display_id, request, None);
        let (response, progress) = call.await?;

        let outcome_known = is_outcome_known(&response.diags);
        diags.extend(locate_optional(response.diags, None, &change.subject()));
        let lacks_object = response.value.state.as_ref().is_none_or(Value::is_null);
        if !outcome_known && diags.has_errors() && lacks_object {
            // Crash safety: the object stays in the state. No outcome is recorded, so recovery reports the deletion as
            // uncertain.
            return Err(diags);
        }

        let remaining = remaining_object(change, schema, &decoded, &object, response.value, &mut diags)?;
        let effects = Effects::of(&*provider);
        let is_deleted = remaining.is_none();
        self.state_writer
            .record_outcome(&change.address, deposed, &change.provider, remaining, effects)
            .await?;
        if is_deleted {
            progress.completed(None);
            self.counts.lock().destroyed += 1;
        }
        step_result(diags)
    }

    /// Removes a forgotten object or an obsolete data source from the state, without calling the provider.
    pub(super) fn remove_from_state(&self, change: &Change) -> StepResult {
        self.state_writer
            .update(|state| state.set(&change.address, change.deposed, &change.provider, None));
        Ok(Diags::new())
    }
}

/// Decodes the object to destroy. Its value comes from the plan, if the change has one.
fn decode_deleted(change: &Change, object: &Object, schema: &Schema) -> Result<DecodedObject, Diags> {
    let identity = match &schema.identity {
        Some(identity) => ashlar_state::decode_identity(object, identity)?,
        None => None,
    };
    let value = if change.before.is_null() {
        ashlar_state::decode_object(object, schema)?
    } else {
        change.before.clone()
    };
    Ok(DecodedObject::from_stored(object, value, identity))
}

/// Returns the object that remains in the state after a delete call. The object is removed only if the provider
/// returned null without an error, because otherwise it may still exist.
fn remaining_object(
    change: &Change,
    schema: &Schema,
    decoded: &DecodedObject,
    object: &Arc<Object>,
    response: AppliedObject,
    diags: &mut Diags,
) -> Result<Option<Arc<Object>>, Diags> {
    let invalid_result = |returned: &str| {
        let detail = format!(
            "Provider {} was asked to destroy {} and returned {returned}. Report this bug to the \
                 provider's developers.",
            change.provider.provider.for_display(),
            change.address
        );
        Diag::error("Provider returned invalid result object after apply", detail)
    };
    match response.state {
        None => {
            if !diags.has_errors() {
                diags.push(invalid_result("no object"));
            }
            Ok(Some(object.clone()))
        }
        Some(value) if value.is_null() && !diags.has_errors() => Ok(None),
        // The call failed, or returned an object that cannot be stored, so the old object remains as it was.
        Some(value) if value.is_null() || !value.is_wholly_known() => Ok(Some(object.clone())),
        Some(value) => {
            if !diags.has_errors() {
                diags.push(invalid_result("an object instead of null"));
            }

            let (_, marks) = decoded.value.clone().unmark_deep_with_paths();
            let value = null_write_only(&schema.block, value).mark_paths(&marks);
            let remaining = DecodedObject {
                value,
                private: response.private.into(),
                // This flag comes from the configuration, and a deletion has none.
                create_before_destroy: false,
                ..decoded.clone()
            };
            to_object(&remaining, schema).map(Some)
        }
    }
}
