//! Reads a data source, or postpones the read until apply.
//!
//! Behavior reference: Terraform `node_resource_abstract_instance.go`.

use ashlar_diag::{Diag, Diags};
use ashlar_port::{Activity, Provider, ReadDataRequest};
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
    /// Reads the data source, or postpones the read if its configuration is unknown or `pending` is set. `pending`
    /// means that a dependency has changes that are not applied yet.
    ///
    /// Errors in the conditions, the arguments and the read are returned in [`DataOutcome::diags`].
    pub async fn read_data(&self, pending: bool) -> Result<DataOutcome, Diags> {
        let provider = self.engine.provider(&self.provider)?;
        let (preconditions, mut diags) = check_preconditions(self);
        let check = self.config.has_conditions().then_some(preconditions);
        if diags.has_errors() {
            return Ok(DataOutcome::unread(check, diags));
        }

        let failure = |errors| {
            let check = check
                .clone()
                .map(|check| check.and(self.skipped_postconditions()));
            DataOutcome::unread(check, errors)
        };
        let config = match self.evaluate_arguments(&mut diags) {
            Ok(config) => config,
            Err(errors) => return Ok(failure(errors)),
        };
        if config.marks_deep().contains(Mark::Ephemeral) {
            let detail = "Data source arguments are stored in the state, so they cannot be ephemeral. Use \
                a non-ephemeral value.";
            diags.push(Diag::error("Invalid use of ephemeral value", detail).at(self.config.header));
            return Ok(failure(diags));
        }

        self.engine.hooks.read_evaluated(&self.address, &config);
        let (plain, marks) = config.clone().unmark_deep_with_paths();
        let is_known = plain.is_wholly_known();
        // This is `None` if the read is postponed, either here or by the provider.
        let read_result = if !is_known || pending || self.engine.is_deferred(&self.address) {
            None
        } else {
            self.request_read(&*provider, &plain, &marks, &mut diags)
                .await
                .transpose()
        };

        // The reason to read the data source during apply, if there is one.
        let is_in_check = self.config.check.is_some();
        let reason = match read_result {
            None if is_known => Some(Reason::ReadBecauseDependencyPending),
            None => Some(Reason::ReadBecauseConfigUnknown),
            // A data source in a `check` block is read again at the end of the apply.
            Some(_) => is_in_check.then_some(Reason::ReadBecauseCheckNested),
        };
        if reason.is_some() {
            self.engine.hooks.change_planned(&self.address, &config);
        }

        let mark = |value: Value| mark_sensitive(&self.schema.block, value.mark_paths(&marks));
        let planned = || planned_data_resource(&self.schema.block, &plain);
        let mut outcome = DataOutcome::unread(check.clone(), diags);
        match read_result {
            None if self.engine.mode == Mode::RefreshOnly => {}
            None => outcome.value = mark(planned()),
            Some(Ok(value)) => {
                self.charge_planned(&value)?;
                outcome.value = mark(value);
                outcome.read = Some(DecodedObject::new(outcome.value.clone()));
            }
            Some(Err(errors)) if is_in_check => {
                let (check, warnings) = downgrade_errors(errors);
                outcome.failed = Some(check);
                outcome.diags.extend(warnings);
                outcome.value = mark(planned());
                outcome.read = Some(DecodedObject::new(mark(unknown_as_null(planned()))));
            }
            Some(Err(errors)) => return Ok(failure(errors)),
        }
        Ok(self.finish_data(outcome, reason))
    }

    /// Plans a read during apply if there is a `reason` for one, and checks the postconditions.
    fn finish_data(&self, mut outcome: DataOutcome, reason: Option<Reason>) -> DataOutcome {
        if reason.is_some() && self.engine.mode != Mode::RefreshOnly {
            let before = Value::null(self.schema.block.ty());
            let change = self.new_change(Action::Read, before, outcome.value.clone());
            outcome.change = Some(Change { reason, ..change });
        }

        if let Some(preconditions) = outcome.check.take() {
            let postconditions = if self.engine.is_deferred(&self.address) {
                self.skipped_postconditions()
            } else {
                let (postconditions, diags) = check_postconditions(self, &outcome.value);
                outcome.diags.extend(diags);
                postconditions
            };
            outcome.check = Some(preconditions.and(postconditions));
        }
        outcome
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
                let (value, _) = &response.value;
                let value = value.clone().map(|value| value.mark_paths(marks));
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
        let defects = [ObjectDefect::Null, ObjectDefect::Unknown];
        accept_object(value, &self.schema.block, &defects, invalid).map(Some)
    }
}
