//! Reads a data source, or postpones the read until apply.
//!
//! Behavior reference: Terraform `node_resource_abstract_instance.go`.

use std::sync::Arc;

use ashlar_diag::{Diag, Diags};
use ashlar_eval::decode_block;
use ashlar_port::{Activity, Provider, ReadDataRequest};
use ashlar_state::Status;
use ashlar_value::{Mark, Marks, Path, Value};

use super::{
    Instance, Live,
    conditions::{check_postconditions, check_preconditions},
};
use crate::{
    model::{Action, Change, Check, Mode, Reason},
    objchange::{mark_sensitive, planned_data_resource},
    runtime::{
        check_blocks::tolerated, progress::known_by, provider_diags::place_all, stored_value::known_part,
    },
};

/// The result of planning a data source instance.
pub struct DataOutcome {
    /// The object, or `None` if it was not read.
    pub read: Option<Live>,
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
    /// A failure that still reports the results of the conditions.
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
        let scope = self.module.instance_scope(self.repetition.clone(), None);
        let (config, remarks) = decode_block(&self.config.body, &self.schema.block, &scope);
        self.engine.report_arguments(&self.schema.block, &config);
        diags.extend(remarks);
        if diags.has_errors() {
            return Err(diags);
        }
        self.charge_planned(&config)?;
        if config.marks_deep().contains(Mark::Ephemeral) {
            let detail = "Data source arguments are stored in the state, so they cannot be ephemeral. Use \
                a non-ephemeral value.";
            diags.push(Diag::error("Invalid use of ephemeral value", detail).at(self.config.header));
            return Err(diags);
        }
        let (plain, marks) = config.clone().unmark_deep_with_paths();
        let known = plain.is_wholly_known();
        let asked = if !known || pending || self.engine.is_deferred(&self.address) {
            None
        } else {
            self.ask_data(&*provider, &plain, &marks, &mut diags)
                .await
                .transpose()
        };
        let Some(asked) = asked else {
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
                change = Some(self.put_off(value.clone(), reason));
            }
            let check = self.finish_check(preconditions, &value, &mut diags);
            return Ok(DataOutcome {
                read: None,
                change,
                value,
                check,
                failed: None,
                diags,
            });
        };
        let nested = self.config.check.is_some();
        let mut failed = None;
        let value = match asked {
            Ok(value) => {
                self.charge_planned(&value)?;
                value
            }
            Err(faults) if nested => {
                let (check, told) = tolerated(faults);
                failed = Some(check);
                diags.extend(told);
                planned_data_resource(&self.schema.block, &plain)
            }
            Err(faults) => {
                let check = (self.config.has_conditions()).then(|| preconditions.and(self.undecided()));
                return Ok(DataOutcome::unread(check, faults));
            }
        };
        let value = mark_sensitive(&self.schema.block, value.mark_paths(&marks));
        // The data source of a check is read again at the end of the apply.
        let change = (nested && self.engine.mode != Mode::RefreshOnly)
            .then(|| self.put_off(value.clone(), Reason::ReadBecauseCheckNested));
        let check = self.finish_check(preconditions, &value, &mut diags);
        let read = Live {
            value: if failed.is_some() {
                let known = known_part(value.clone().unmark_deep().0).mark_paths(&marks);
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
            return Some(preconditions.and(self.undecided()));
        }
        let (found, remarks) = check_postconditions(self, value);
        diags.extend(remarks);
        Some(preconditions.and(found))
    }

    /// Validates and reads the data source. Returns `None` if the provider defers the read.
    async fn ask_data(
        &self,
        provider: &dyn Provider,
        config: &Value,
        marks: &[(Path, Marks)],
        diags: &mut Diags,
    ) -> Result<Option<Value>, Diags> {
        // As in Terraform, a postponed read is not validated until apply.
        let kind = &*self.address.resource.resource.kind;
        let remarks = {
            let _permit = self.engine.permit().await;
            provider.validate_data(kind, config).await
        };
        diags.extend(place_all(remarks, &self.config.body, &self.address));
        if diags.has_errors() {
            self.engine.refuse(&self.config.body, &self.schema.block);
            return Err(std::mem::take(diags));
        }
        let meta = self.engine.meta(&self.address.resource)?;
        let request = ReadDataRequest {
            kind,
            config,
            deferral_allowed: self.engine.defers,
            meta: meta.as_ref(),
        };
        let answer = {
            let _permit = self.engine.permit().await;
            let watch = self.engine.watch(&self.address, None, Activity::Read, None);
            let answer = provider.read_data(request).await;
            if !answer.has_errors() {
                let value = answer.value.0.clone();
                let value = value.map(|value| value.mark_paths(marks));
                watch.completed(value.and_then(|value| known_by(&self.schema.block, &value)));
            }
            answer
        };
        diags.extend(place_all(answer.diags, &self.config.body, &self.address));
        if diags.has_errors() {
            return Err(std::mem::take(diags));
        }
        let (value, deferred) = answer.value;
        if self.engine.note_deferred(provider, &self.address, deferred)? {
            return Ok(None);
        }
        let invalid = |what: String| -> Diags {
            let detail = format!(
                "The provider returned {what} when reading {}. Report this bug to the provider's developers.",
                self.address
            );
            Diag::error("Provider produced invalid object", detail).into()
        };
        let Some(value) = value else {
            return Err(invalid("no object".to_owned()));
        };
        if value.is_null() {
            return Err(invalid("null".to_owned()));
        }
        if !value.is_wholly_known() {
            return Err(invalid("unknown values".to_owned()));
        }
        Ok(Some(value))
    }

    fn put_off(&self, after: Value, reason: Reason) -> Change {
        let before = Value::null(self.schema.block.ty());
        Change {
            reason: Some(reason),
            ..Change::bare(
                self.address.clone(),
                self.provider.clone(),
                Action::Read,
                before,
                after,
            )
        }
    }
}
