//! Plans one managed instance: upgrades or imports its object, refreshes it, plans the change and checks its
//! conditions.

use ashlar_diag::Diags;
use ashlar_state::{Object, sorted_dependencies};
use ashlar_value::Value;

use super::{
    Instance, Live,
    change::{Settled, no_op},
    conditions::{check_postconditions, check_postconditions_of_absent, check_preconditions},
    refresh::refresh,
    stored::read_stored,
};
use crate::{
    model::{Action, Change, Check, CheckStatus, Importing, Mode, Options, Reason},
    objchange::planned_data_resource,
    runtime::prevent_destroy::Fate,
};

/// The result of planning a managed instance.
pub struct Outcome {
    /// The upgraded or imported object, before the refresh.
    pub previous: Option<Live>,
    /// The refreshed object, with the dependencies and lifecycle flags of the configuration.
    pub refreshed: Option<Live>,
    /// The change. It is `None` in refresh-only mode, or if an error prevented planning.
    pub change: Option<Change>,
    /// The value for references to this instance.
    pub value: Value,
    /// The value that `replace_triggered_by` compares, if it is not the planned object.
    pub watched: Option<Value>,
    /// The result of its conditions, if it has any.
    pub check: Option<Check>,
    /// Whether `diags` contains an error. The other fields are still reported.
    pub failed: bool,
    /// Warnings and errors.
    pub diags: Diags,
}

impl Outcome {
    /// Something is wrong, so that there is no change. What changed outside is told all the same.
    fn unplanned(
        previous: Option<Live>,
        refreshed: Option<Live>,
        check: Option<Check>,
        diags: Diags,
    ) -> Self {
        Self {
            previous,
            refreshed,
            change: None,
            watched: None,
            value: Value::dynamic(),
            check,
            failed: true,
            diags,
        }
    }
}

impl Instance<'_, '_> {
    /// Plans this instance of a managed resource. What it takes in may be `found` already. What is wrong with its triggers is
    /// told once the object is read. Without an object it may be `absent`, not only unknown.
    pub async fn plan_managed(
        &self,
        stored: Option<&Object>,
        importing: Option<&Importing>,
        found: Option<Live>,
        options: &Options,
        triggered: Result<bool, Diags>,
        absent: bool,
    ) -> Result<Outcome, Diags> {
        let provider = self.engine.provider(&self.provider)?;
        let provider = &*provider;
        let mut diags = Diags::new();
        let mut previous = None;
        if let Some(object) = stored {
            let (live, remarks) = read_stored(
                self.engine,
                provider,
                &self.address,
                self.schema,
                object,
                Some(&self.config.body),
            )
            .await?;
            diags.extend(remarks);
            previous = Some(live);
        }
        let mut imported_as = None;
        if let Some(of) = importing {
            previous = found;
            if previous.is_none()
                && let Some(imported) = Box::pin(self.take_in(provider, of, &mut diags)).await?
            {
                match Box::pin(self.read_imported(provider, &imported)).await {
                    Ok((live, remarks)) => {
                        diags.extend(remarks);
                        previous = Some(live.ok_or_else(|| self.not_there())?);
                    }
                    // What was taken in is lost again, and that is told.
                    Err(faults) => {
                        diags.extend(faults);
                        return Ok(Outcome::unplanned(Some(imported), None, None, diags));
                    }
                }
            }
            imported_as = previous.as_ref().and_then(|live| live.identity.clone());
        }
        let mut refreshed = previous.clone();
        let mut gone = None;
        let fresh = importing.is_some();
        let only_reads = self.engine.hooks.only_reads();
        if let (Some(live), true, false) = (&previous, options.refresh && !only_reads, fresh) {
            let (live, remarks) = refresh(
                self.engine,
                provider,
                &self.address,
                self.schema,
                live,
                Some(&self.config.body),
            )
            .await?;
            diags.extend(remarks);
            // What the provider remembers of what is gone it is given back.
            gone = live.value.is_null().then(|| live.clone());
            refreshed = live.present();
        }
        let mut has_same_dependencies = false;
        if let Some(live) = &mut refreshed {
            has_same_dependencies = live.dependencies == self.dependencies;
            // As in Terraform, of what is imported and stays as it is nothing more is recorded than what was read.
            if !fresh {
                live.create_before_destroy = self.create_before_destroy;
            }
            live.skip_destroy = self.config.lifecycle.keeps_objects();
            if options.refresh && !fresh && !has_same_dependencies && !self.dependencies.is_empty() {
                let both = live.dependencies.iter().chain(&*self.dependencies);
                live.dependencies = sorted_dependencies(both.cloned().collect());
            }
        }
        if only_reads {
            let change = refreshed.as_ref().filter(|_| fresh).map(|live| Change {
                importing: importing.cloned(),
                ..no_op(self, live)
            });
            let value = refreshed
                .as_ref()
                .map_or_else(Value::dynamic, |live| live.value.clone());
            return Ok(Outcome {
                change,
                value,
                failed: diags.has_errors(),
                ..Outcome::unplanned(previous, refreshed, None, diags)
            });
        }
        if options.mode == Mode::RefreshOnly {
            // What is not there is unknown, not null: what refers to it must not fail for that.
            let value = refreshed
                .as_ref()
                .map_or_else(Value::dynamic, |live| live.value.clone());
            let mut check = None;
            if self.config.has_conditions() {
                let (before, remarks) = check_preconditions(self);
                let (after, more) = match &refreshed {
                    None if absent => check_postconditions_of_absent(self),
                    _ => check_postconditions(self, &value),
                };
                diags.extend(remarks);
                diags.extend(more);
                check = Some(before.and(after));
            }
            return Ok(Outcome {
                previous,
                refreshed,
                change: None,
                watched: None,
                value,
                check,
                failed: diags.has_errors(),
                diags,
            });
        }
        let Some(triggered) = diags.take(triggered) else {
            return Ok(Outcome::unplanned(previous, refreshed, None, diags));
        };
        let (preconditions, remarks) = check_preconditions(self);
        diags.extend(remarks);
        if diags.has_errors() {
            return Ok(Outcome::unplanned(
                previous,
                refreshed,
                Some(preconditions),
                diags,
            ));
        }
        let force_replace = if options.replace.contains(&self.address) {
            Some(Reason::ReplaceByRequest)
        } else {
            triggered.then_some(Reason::ReplaceByTriggers)
        };
        let settled = Settled {
            force_replace,
            planned: None,
        };
        let planned = match self
            .plan_change(provider, refreshed.as_ref().or(gone.as_ref()), settled)
            .await
        {
            Ok(planned) => planned,
            Err(faults) => {
                diags.extend(faults);
                // What was found of its conditions is told, too.
                let check = (self.config.has_conditions()).then(|| preconditions.and(self.undecided()));
                return Ok(Outcome::unplanned(previous, refreshed, check, diags));
            }
        };
        diags.extend(planned.diags);
        let mut change = planned.change;
        if triggered {
            // It is the reason told whatever else asks for the replacement, and even if there is nothing to replace.
            change.reason = Some(Reason::ReplaceByTriggers);
        }
        if self.engine.is_deferred(&self.address) {
            // Nothing is asked of a preview, and what it would take in stays outside of the state.
            change.importing = importing.cloned();
            return Ok(Outcome {
                previous: previous.filter(|_| !fresh),
                refreshed,
                value: self.seen_of_preview(&change.after),
                change: Some(change),
                watched: planned.watched,
                check: (self.config.has_conditions()).then(|| preconditions.and(self.undecided())),
                failed: false,
                diags,
            });
        }
        let fate = if change.action.destroys() {
            Fate::Destroyed
        } else {
            Fate::Kept
        };
        let prevented = self.engine.prevented(&self.address, self.config, fate);
        let is_prevented = prevented.has_errors();
        diags.extend(prevented);
        if change.action == Action::CreateThenDelete {
            change.depose_as = Some(self.engine.outside.deposed_key());
        }
        if change.action == Action::NoOp
            && let Some(live) = &mut refreshed
        {
            // Apply will not touch it, so what the configuration says of its dependencies is recorded now.
            if !has_same_dependencies && live.dependencies != self.dependencies {
                live.dependencies = self.dependencies.clone();
                live.create_before_destroy = self.create_before_destroy;
            }
            live.value = change.after.clone();
            change = Change {
                previous_address: change.previous_address.clone(),
                after_identity: change.after_identity.clone(),
                ..no_op(self, live)
            };
        }
        // The provider tells the whole identity of what was named by a part of it.
        change.importing = importing.map(|importing| match (importing, &imported_as) {
            (Importing::Identity(_), Some(identity)) => Importing::Identity(identity.clone()),
            (importing, _) => importing.clone(),
        });
        let value = change.after.clone();
        let mut check = None;
        if is_prevented && self.config.has_conditions() {
            // There will be no such object, so nothing is asked of it.
            check = Some(preconditions.and(self.undecided()));
        } else if self.config.has_conditions() {
            let (found, remarks) = check_postconditions(self, &value);
            diags.extend(remarks);
            check = Some(preconditions.and(found));
        }
        Ok(Outcome {
            previous,
            refreshed,
            change: Some(change),
            watched: planned.watched,
            value,
            check,
            failed: diags.has_errors(),
            diags,
        })
    }

    /// The value for references to a deferred change. A provider may simply return the proposed object, so computed
    /// attributes that are null become unknown.
    fn seen_of_preview(&self, after: &Value) -> Value {
        let (plain, marks) = after.clone().unmark_deep_with_paths();
        if !plain.is_known() {
            return after.clone();
        }
        planned_data_resource(&self.schema.block, &plain).mark_paths(&marks)
    }

    /// The result of postconditions that were not evaluated.
    pub(super) fn undecided(&self) -> Check {
        let is_open = !self.config.lifecycle.postconditions.is_empty();
        Check::of(if is_open {
            CheckStatus::Unknown
        } else {
            CheckStatus::Pass
        })
    }
}
