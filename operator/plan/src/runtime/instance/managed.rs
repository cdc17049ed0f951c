//! Plans one managed instance: upgrades or imports its object, refreshes it, plans the change and checks its
//! conditions.

use ashlar_diag::Diags;
use ashlar_port::Provider;
use ashlar_state::{Object, sorted_dependencies};
use ashlar_value::{Dialect, Value};

use super::{
    DecodedObject, Instance,
    change::{ChangeOverrides, no_op},
    conditions::{check_postconditions, check_postconditions_of_absent, check_preconditions},
    refresh::refresh,
    stored::read_stored,
};
use crate::{
    model::{Action, Change, Check, Importing, Mode, Options, Reason},
    objchange::planned_data_resource,
};

/// The result of planning a managed instance.
pub struct Outcome {
    /// The upgraded or imported object, before the refresh.
    pub previous: Option<DecodedObject>,
    /// The refreshed object, with the dependencies and lifecycle flags of the configuration.
    pub refreshed: Option<DecodedObject>,
    /// The change. It is `None` in refresh-only mode, or if an error prevented planning.
    pub change: Option<Change>,
    /// The value for references to this instance.
    pub value: Value,
    /// If the object is replaced, the new object as `replace_triggered_by` compares it. Unlike the planned object, it
    /// lacks the sensitive marks from the schema.
    pub watched: Option<Value>,
    /// The result of its conditions, if it has any.
    pub check: Option<Check>,
    /// Whether `diags` contains an error. The other fields are still reported.
    pub failed: bool,
    /// Warnings and errors.
    pub diags: Diags,
}

impl Outcome {
    /// An outcome without an object or a change.
    fn empty() -> Self {
        Self {
            previous: None,
            refreshed: None,
            change: None,
            value: Value::dynamic(),
            watched: None,
            check: None,
            failed: false,
            diags: Diags::new(),
        }
    }

    fn fail(mut self, errors: Diags) -> Self {
        self.diags.extend(errors);
        self.failed = true;
        self
    }
}

impl Instance<'_, '_> {
    /// Plans this instance of a managed resource.
    ///
    /// - `stored` is the instance's current object in the state.
    /// - `importing` identifies the object to import, and `imported` is that object if the caller has already fetched it.
    /// - `triggered` is the result of `replace_triggered_by`. Its errors are reported after the refresh, so that drift is
    ///   still detected.
    /// - `absent` is whether `self` is an error, instead of unknown, in the postconditions of an instance without an
    ///   object. See [`super::conditions::is_absent`]. Only a refresh-only plan uses it.
    pub async fn plan_managed(
        &self,
        stored: Option<&Object>,
        importing: Option<&Importing>,
        imported: Option<DecodedObject>,
        options: &Options,
        triggered: Result<bool, Diags>,
        absent: bool,
    ) -> Result<Outcome, Diags> {
        let provider = self.engine.provider(&self.provider)?;
        let provider = &*provider;
        let body = Some(&self.config.body);
        let mut outcome = Outcome::empty();

        // Get the previous object from the state or from the import.
        if let Some(object) = stored {
            let (decoded, warnings) =
                read_stored(self.engine, provider, &self.address, self.schema, object, body).await?;
            outcome.diags.extend(warnings);
            outcome.previous = Some(decoded);
        }
        if let Some(importing) = importing {
            outcome.previous = imported;
            if outcome.previous.is_none() {
                Box::pin(self.import_into(&mut outcome, provider, importing)).await?;
            }
            if outcome.failed {
                return Ok(outcome);
            }
        }

        // Refresh it, unless the import has just read it.
        let only_reads = self.engine.hooks.only_reads();
        let mut deleted = None;
        outcome.refreshed = match &outcome.previous {
            Some(decoded) if options.refresh && !only_reads && importing.is_none() => {
                let (decoded, warnings) =
                    refresh(self.engine, provider, &self.address, self.schema, decoded, body).await?;
                outcome.diags.extend(warnings);
                // The private data and identity of a deleted object are passed to the plan of its replacement.
                deleted = decoded.value.is_null().then(|| decoded.clone());
                decoded.present()
            }
            previous => previous.clone(),
        };
        let dependencies_changed = match &mut outcome.refreshed {
            Some(decoded) => self.update_metadata(decoded, importing, options),
            None => false,
        };
        if only_reads || options.mode == Mode::RefreshOnly {
            return Ok(self.finish_read(outcome, importing, absent));
        }

        let triggered = match triggered {
            Ok(triggered) => triggered,
            Err(errors) => return Ok(outcome.fail(errors)),
        };
        let (preconditions, diags) = check_preconditions(self);
        outcome.check = self.config.has_conditions().then_some(preconditions);
        if diags.has_errors() {
            return Ok(outcome.fail(diags));
        }
        outcome.diags.extend(diags);

        let force_replace = if options.replace.contains(&self.address) {
            Some(Reason::ReplaceByRequest)
        } else {
            triggered.then_some(Reason::ReplaceByTriggers)
        };
        let overrides = ChangeOverrides {
            force_replace,
            planned: None,
        };
        let prior = outcome.refreshed.as_ref().or(deleted.as_ref());
        let mut planned = match self.plan_change(provider, prior, overrides).await {
            Ok(planned) => planned,
            Err(errors) => {
                self.skip_postconditions(&mut outcome);
                return Ok(outcome.fail(errors));
            }
        };

        outcome.diags.extend(planned.diags);
        outcome.watched = planned.watched;
        if triggered {
            // A trigger takes precedence over other reasons, even if there is no object to replace.
            planned.change.reason = Some(Reason::ReplaceByTriggers);
        }
        planned.change.importing = importing.cloned();

        Ok(if self.engine.is_deferred(&self.address) {
            self.finish_deferred(outcome, planned.change)
        } else {
            self.finish_change(outcome, planned.change, dependencies_changed)
        })
    }

    /// Imports and reads the object into `outcome.previous`, unless the import is deferred.
    async fn import_into(
        &self,
        outcome: &mut Outcome,
        provider: &dyn Provider,
        importing: &Importing,
    ) -> Result<(), Diags> {
        let Some(imported) = self
            .request_import(provider, importing, &mut outcome.diags)
            .await?
        else {
            return Ok(());
        };

        match self.read_imported(provider, &imported).await {
            Ok((decoded, warnings)) => {
                outcome.diags.extend(warnings);
                outcome.previous = Some(decoded.ok_or_else(|| self.not_found_error())?);
            }
            // The imported object cannot be read. It becomes the previous object without a refreshed one, so the
            // partial result of the failed plan reports it as deleted.
            Err(errors) => {
                outcome.diags.extend(errors);
                outcome.previous = Some(imported);
                outcome.failed = true;
            }
        }
        Ok(())
    }

    /// Whether to record `destroy = false` in the state, so that the setting still applies after the resource block is
    /// removed. Only OpenTofu records it.
    pub fn stores_skip_destroy(&self) -> bool {
        self.config.lifecycle.skips_destroy() && self.engine.tree.root().dialect == Dialect::OpenTofu
    }

    /// Whether an object keeps the `skip_destroy` that OpenTofu has recorded. The Terraform dialect does not follow that
    /// record, but needs it to warn about a later deletion. A missing `destroy` argument does not remove it, because the
    /// argument may be in a `.tofu` file, which this dialect does not read.
    fn keeps_skip_destroy(&self) -> bool {
        let lifecycle = &self.config.lifecycle;
        let allows_destroy = lifecycle.destroy.is_some() && !lifecycle.skips_destroy();
        self.engine.tree.root().dialect == Dialect::Terraform && !allows_destroy
    }

    /// Adds the configured lifecycle flags and dependencies to an object. Returns whether its dependencies differed.
    fn update_metadata(
        &self,
        decoded: &mut DecodedObject,
        importing: Option<&Importing>,
        options: &Options,
    ) -> bool {
        let dependencies_changed = decoded.dependencies != self.dependencies;
        decoded.skip_destroy =
            self.stores_skip_destroy() || (decoded.skip_destroy && self.keeps_skip_destroy());

        // As in Terraform, an import alone records neither the replacement order nor dependencies.
        if importing.is_none() {
            decoded.create_before_destroy = self.create_before_destroy;
            if options.refresh && dependencies_changed && !self.dependencies.is_empty() {
                let both = decoded.dependencies.iter().chain(&*self.dependencies);
                decoded.dependencies = sorted_dependencies(both.cloned().collect());
            }
        }
        dependencies_changed
    }

    /// Completes the outcome of a run that only refreshes or imports.
    fn finish_read(&self, mut outcome: Outcome, importing: Option<&Importing>, absent: bool) -> Outcome {
        let refreshed = outcome.refreshed.as_ref();
        // A missing object is unknown rather than null, so that references to it do not fail.
        outcome.value = refreshed.map_or_else(Value::dynamic, |decoded| decoded.value.clone());

        if self.engine.hooks.only_reads() {
            outcome.change = refreshed.zip(importing).map(|(decoded, importing)| Change {
                importing: Some(importing.clone()),
                ..no_op(self, decoded)
            });
        } else if self.config.has_conditions() {
            let (preconditions, diags) = check_preconditions(self);
            outcome.diags.extend(diags);
            let (postconditions, diags) = match refreshed {
                None if absent => check_postconditions_of_absent(self),
                _ => check_postconditions(self, &outcome.value),
            };
            outcome.diags.extend(diags);
            outcome.check = Some(preconditions.and(postconditions));
        }
        outcome.failed = outcome.diags.has_errors();
        outcome
    }

    /// Completes the outcome of a deferred change. A deferred import must not add its object to the state.
    fn finish_deferred(&self, mut outcome: Outcome, change: Change) -> Outcome {
        self.skip_postconditions(&mut outcome);
        if change.importing.is_some() {
            outcome.previous = None;
        }
        outcome.value = self.preview_value(&change.after);
        outcome.change = Some(change);
        outcome
    }

    /// Completes the outcome of a change that the plan applies, enforcing `prevent_destroy` and the postconditions.
    fn finish_change(&self, mut outcome: Outcome, mut change: Change, dependencies_changed: bool) -> Outcome {
        // In Terraform, `prevent_destroy` also rejects a replacement that forgets the old object instead of destroying
        // it.
        let is_terraform = self.engine.tree.root().dialect == Dialect::Terraform;
        let is_preventable = change.action.destroys() || (change.action.is_replace() && is_terraform);
        let errors = self
            .engine
            .check_prevent_destroy(&self.address, self.config, is_preventable);
        outcome.diags.extend(errors);

        if change.action == Action::CreateThenDelete {
            change.depose_as = Some(self.engine.outside.deposed_key());
        }

        if change.action == Action::NoOp
            && let Some(decoded) = &mut outcome.refreshed
        {
            // Apply does not write an unchanged object, so its dependencies are updated here.
            if dependencies_changed && decoded.dependencies != self.dependencies {
                decoded.dependencies = self.dependencies.clone();
                decoded.create_before_destroy = self.create_before_destroy;
            }
            decoded.value = change.after;
            change = Change {
                importing: change.importing,
                after_identity: change.after_identity,
                ..no_op(self, decoded)
            };
        }

        // An import block may give a partial identity, which the provider completes.
        if let Some(Importing::Identity(identity)) = &mut change.importing
            && let Some(previous) = &outcome.previous
            && let Some(complete) = &previous.identity
        {
            *identity = complete.clone();
        }

        outcome.value = change.after.clone();
        outcome.change = Some(change);

        if outcome.diags.has_errors() {
            self.skip_postconditions(&mut outcome);
        } else if let Some(preconditions) = outcome.check.take() {
            let (postconditions, diags) = check_postconditions(self, &outcome.value);
            outcome.diags.extend(diags);
            outcome.check = Some(preconditions.and(postconditions));
        }
        outcome.failed = outcome.diags.has_errors();
        outcome
    }

    fn skip_postconditions(&self, outcome: &mut Outcome) {
        outcome.check = outcome
            .check
            .take()
            .map(|check| check.and(self.skipped_postconditions()));
    }

    /// The value that expressions see when they refer to an instance whose change is deferred. A provider that defers
    /// may return the proposed object unchanged, with null for the attributes that it would compute. This function
    /// makes those attributes unknown.
    fn preview_value(&self, after: &Value) -> Value {
        let (plain, marks) = after.clone().unmark_deep_with_paths();
        if !plain.is_known() {
            return after.clone();
        }
        planned_data_resource(&self.schema.block, &plain).mark_paths(&marks)
    }
}
