//! Reads a data source, or postpones the read until apply.
//!
//! Behavior reference: Terraform `node_resource_abstract_instance.go`.

use std::sync::Arc;

use ashlar_diag::{Diag, Diags};
use ashlar_port::{Activity, Provider, ReadDataRequest};
use ashlar_state::Status;
use ashlar_value::{Mark, Marks, Path, Value};

use super::{
    DecodedObject, Instance,
    conditions::{check_postconditions, check_preconditions},
    response::{ObjectDefect, accept_object},
};
use crate::{
    model::{Action, Change, Check, Mode, Reason},
    objchange::{mark_sensitive, planned_data_resource},
    runtime::{check_blocks::downgrade_errors, display_id, unknown_as_null},
};

/// The result of planning a data source instance.
pub struct DataOutcome {
    /// The object, or `None` if it was not read.
    pub read: Option<DecodedObject>,
    /// The read that apply must perform. It is always `None` in refresh-only mode.
    pub change: Option<Change>,
    /// The value for references to this instance.
    pub value: Value,
    /// The result of its conditions, if it has any.
    pub check: Option<Check>,
    /// The result of the enclosing `check` block, if the read failed.
    pub failed: Option<Check>,
    /// Warnings and errors. After an error, dependents must not be planned.
    pub diags: Diags,
}

impl DataOutcome {
    /// An outcome without an object or a change.
    fn unread(check: Option<Check>, diags: Diags) -> Self {
        Self {
            read: None,
            change: None,
            value: Value::dynamic(),
            check,
            failed: None,
            diags,
        }
    }
}

impl Instance<'_, '_> {
    /// Reads the data source, unless its configuration is unknown or a dependency has `pending` changes.
    pub async fn read_data(&self, pending: bool) -> Result<DataOutcome, Diags> {
        let provider = self.engine.provider(&self.provider)?;
        let (preconditions, mut diags) = check_preconditions(self);
        if diags.has_errors() {
            return Ok(DataOutcome::unread(Some(preconditions), diags));
        }

        let config = self.evaluate_arguments(&mut diags)?;
        if config.marks_deep().contains(Mark::Ephemeral) {
            let detail = "Data source arguments are stored in the state, so they cannot be ephemeral. Use \
                a non-ephemeral value.";
            diags.push(Diag::error("Invalid use of ephemeral value", detail).at(self.config.header));
            return Err(diags);
        }
        let (plain, marks) = config.unmark_deep_with_paths();
        let known = plain.is_wholly_known();
        let read_result = if !known || pending || self.engine.is_deferred(&self.address) {
            None
        } else {
            self.request_read(&*provider, &plain, &marks, &mut diags)
                .await
                .transpose()
        };
        let Some(read_result) = read_result else {
            let reason = if known {
                Reason::ReadBecauseDependencyPending
            } else {
                Reason::ReadBecauseConfigUnknown
            };
            let mut change = None;
            let mut value = Value::dynamic();
            if self.engine.mode != Mode::RefreshOnly {
                value = planned_data_resource(&self.schema.block, &plain).mark_paths(&marks);
                value = mark_sensitive(&self.schema.block, value);
                change = Some(self.postponed_read(value.clone(), reason));
            }
            let check = self.finish_check(preconditions, &value, &mut diags);
            return Ok(DataOutcome {
                change,
                value,
                ..DataOutcome::unread(check, diags)
            });
        };
        let nested = self.config.check.is_some();
        let mut failed = None;
        let value = match read_result {
            Ok(value) => {
                self.charge_planned(&value)?;
                value
            }
            Err(errors) if nested => {
                let (check, new_diags) = downgrade_errors(errors);
                failed = Some(check);
                diags.extend(new_diags);
                planned_data_resource(&self.schema.block, &plain)
            }
            Err(errors) => {
                let check =
                    (self.config.has_conditions()).then(|| preconditions.and(self.skipped_postconditions()));
                return Ok(DataOutcome::unread(check, errors));
            }
        };
        let value = mark_sensitive(&self.schema.block, value.mark_paths(&marks));
        // The data source of a check is read again at the end of the apply.
        let change = (nested && self.engine.mode != Mode::RefreshOnly)
            .then(|| self.postponed_read(value.clone(), Reason::ReadBecauseCheckNested));
        let check = self.finish_check(preconditions, &value, &mut diags);
        let read = DecodedObject {
            value: if failed.is_some() {
                let known = unknown_as_null(value.clone().unmark_deep().0).mark_paths(&marks);
                mark_sensitive(&self.schema.block, known)
            } else {
                value.clone()
            },
            private: Arc::default(),
            status: Status::Ready,
            dependencies: Arc::default(),
            create_before_destroy: false,
            skip_destroy: false,
            identity: None,
        };
        Ok(DataOutcome {
            read: Some(read),
            change,
            value,
            check,
            failed,
            diags,
        })
    }

    /// The result of all conditions, if there are any.
    fn finish_check(&self, preconditions: Check, value: &Value, diags: &mut Diags) -> Option<Check> {
        if !self.config.has_conditions() {
            return None;
        }
        if self.engine.is_deferred(&self.address) {
            return Some(preconditions.and(self.skipped_postconditions()));
        }
        let (postconditions, new_diags) = check_postconditions(self, value);
        diags.extend(new_diags);
        Some(preconditions.and(postconditions))
    }

    /// Validates and reads the data source. Returns `None` if the provider defers the read.
    async fn request_read(
        &self,
        provider: &dyn Provider,
        config: &Value,
        marks: &[(Path, Marks)],
        diags: &mut Diags,
    ) -> Result<Option<Value>, Diags> {
        // As in Terraform, a postponed read is not validated until apply.
        let kind = self.kind();
        let new_diags = self
            .engine
            .with_permit(provider.validate_data(kind, config))
            .await;
        self.add_diags(diags, new_diags).inspect_err(|_| {
            self.engine
                .record_rejection(&self.config.body, &self.schema.block)
        })?;
        let meta = self.engine.provider_meta(&self.address.resource)?;
        let request = ReadDataRequest {
            kind,
            config,
            deferral_allowed: self.engine.may_defer,
            meta: meta.as_ref(),
        };
        let response = {
            let _permit = self.engine.permit().await;
            let reporter = self
                .engine
                .start_progress(&self.address, None, Activity::Read, None);
            let response = provider.read_data(request).await;
            if !response.has_errors() {
                let value = response.value.0.clone();
                let value = value.map(|value| value.mark_paths(marks));
                reporter.completed(value.and_then(|value| display_id(&self.schema.block, &value)));
            }
            response
        };
        self.add_diags(diags, response.diags)?;
        let (value, deferred) = response.value;
        if self.engine.record_deferral(provider, &self.address, deferred)? {
            return Ok(None);
        }
        let invalid = |problem: &str| {
            let detail = format!(
                "The provider returned {problem} when reading {}. Report this bug to the provider's developers.",
                self.address
            );
            Diag::error("Provider produced invalid object", detail)
        };
        accept_object(
            value,
            &self.schema.block,
            &[ObjectDefect::Null, ObjectDefect::Unknown],
            invalid,
        )
        .map(Some)
    }

    fn postponed_read(&self, after: Value, reason: Reason) -> Change {
        let before = Value::null(self.schema.block.ty());
        Change {
            reason: Some(reason),
            ..self.new_change(Action::Read, before, after)
        }
    }
}
