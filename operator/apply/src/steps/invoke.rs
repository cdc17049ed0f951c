//! Invokes an action.
//!
//! The *caller* of an invocation is the resource instance for which the action runs. There are three kinds of
//! invocation:
//!
//! - An `action_trigger` block runs the action as part of each object's change. This applies to all triggers of a
//!   resource that uses `on_failure`, a destroy event or the `caller` symbol. `Caller::on_failure` is then always set.
//! - For any other resource, an `action_trigger` block runs the action before or after all of the resource's changes.
//! - The user *requests* the invocation. It has no `Caller::event`, and may have no caller at all.
//!
//! Behavior reference: Terraform `node_action_trigger_instance_apply.go`.

use ashlar_config::{ActionTrigger, LifecycleEvent, OnFailure};
use ashlar_diag::{Diag, Diags, Severity, Span};
use ashlar_plan::{Caller, Invocation, ModuleValues, actions, objchange::assert_object_compatible, unmarked};
use ashlar_port::{Event, Intent, Outcome, Provider, ProviderDiag, Record, Subject, is_outcome_known};
use ashlar_value::{Value, schema::Block};

use super::context::{ApplyContext, StepResult, corrupt_plan_error};

impl ApplyContext<'_> {
    /// Runs the invocation with this index in the plan, and applies the `on_failure` setting of its trigger.
    pub(super) async fn invoke(&self, index: usize) -> StepResult {
        let invocation = self.plan.invocations.get(index).ok_or_else(corrupt_plan_error)?;
        let caller = invocation.caller();
        let span = self.trigger_span(caller.as_ref())?;

        // An action that a destroy event triggers is not evaluated again: the plan has its final configuration.
        let config = if caller.as_ref().is_some_and(Caller::is_destroyed) {
            // Evaluation normally passes the arguments to the engine's hooks, so that their sensitive values are
            // redacted from the provider's output. Nothing is evaluated here, so pass the planned arguments.
            self.engine
                .report_arguments(self.action_schema(invocation)?, &invocation.config);
            invocation.config.clone()
        } else {
            Box::pin(self.final_action_config(invocation, caller.as_ref(), span)).await?
        };

        let provider = self.engine.provider(&invocation.provider)?;
        let provider_diags = self
            .call_action(&*provider, invocation, &unmarked(&config))
            .await?;
        let diag = actions::merge_diagnostics(
            &provider_diags,
            "Error when invoking action",
            "Warning when invoking action",
        );
        let mut diags: Diags = diag.map(|diag| with_span(span, diag)).into_iter().collect();
        if !diags.has_errors() {
            self.counts.lock().invoked += 1;
            return Ok(diags);
        }

        let Some(caller) = caller else { return Err(diags) };
        match caller.on_failure {
            // `continue` tolerates only a definite failure, not an action that was interrupted or may still be running.
            Some(OnFailure::Continue) if is_outcome_known(&provider_diags) && !self.stop.is_set() => {
                return Ok(diags.map(|diag| Diag {
                    severity: Severity::Warning,
                    ..diag
                }));
            }
            Some(OnFailure::Taint) if caller.event == Some(LifecycleEvent::AfterCreate) => {
                diags.take(self.taint(&caller.resource).await);
            }
            _ => {}
        }
        Err(diags)
    }

    /// The source range of the `action_trigger` entry that caused an invocation. A requested invocation has none.
    fn trigger_span(&self, caller: Option<&Caller>) -> Result<Option<Span>, Diags> {
        let Some(caller) = caller.filter(|caller| caller.event.is_some()) else {
            return Ok(None);
        };
        let entries = self.trigger_block(caller)?.entries();
        Ok(entries.get(caller.entry).map(|expr| expr.span))
    }

    /// Evaluates the condition and the configuration with final values, and checks them against the plan.
    async fn final_action_config(
        &self,
        invocation: &Invocation,
        caller: Option<&Caller>,
        span: Option<Span>,
    ) -> Result<Value, Diags> {
        let action = &invocation.action;
        let module = self
            .engine
            .values
            .instance(&action.module)
            .ok_or_else(corrupt_plan_error)?;
        let instances = module.action(&action.kind, &action.name);
        let mut config = instances
            .and_then(|instances| instances.get(&action.key))
            .cloned();

        if let Some(caller) = caller {
            self.recheck_condition(caller, &module)?;
            // So far, `config` was evaluated with an unknown `caller` symbol. Evaluate it again for the two kinds of
            // invocation that can use the symbol.
            let is_part_of_object_change = caller.on_failure.is_some();
            let is_requested = caller.event.is_none();
            if is_part_of_object_change || is_requested {
                config = self
                    .config_for_caller(&module, action, caller)
                    .await
                    .map_err(|errors| errors.map(|error| with_span(error.subject.or(span), error)))?;
            }
        }

        let Some(config) = config else {
            let detail = format!("Action instance {action} no longer exists. Create a new plan.");
            return Err(with_span(span, Diag::error("Action instance not found", detail)).into());
        };
        self.verify_action_config(invocation, &config, span)?;
        Ok(config)
    }

    fn action_schema(&self, invocation: &Invocation) -> Result<&Block, Diags> {
        let action = invocation.action.config();
        let declared = self.engine.tree.action(&action).ok_or_else(corrupt_plan_error)?;
        actions::schema(&self.engine, &action, declared)
    }

    fn trigger_block(&self, caller: &Caller) -> Result<&ActionTrigger, Diags> {
        let config = self.engine.tree.resource(&caller.resource.resource.config());
        let triggers = config.map(|config| &config.lifecycle.action_triggers);
        let block = triggers.and_then(|triggers| triggers.get(caller.block));
        block.ok_or_else(corrupt_plan_error)
    }

    /// Evaluates the trigger's condition again with final values, and fails if it has become false.
    fn recheck_condition(&self, caller: &Caller, module: &ModuleValues<'_>) -> Result<(), Diags> {
        let Some(event) = caller.event.and_then(LifecycleEvent::as_trigger_event) else {
            return Ok(());
        };
        let Some(condition) = &self.trigger_block(caller)?.condition else {
            return Ok(());
        };

        let instance = self.instance(&caller.resource)?;
        if actions::condition_holds(condition, &[event], module, instance.repetition)? {
            return Ok(());
        }
        let detail = "Ashlar skipped this planned action: with the final values, its trigger condition no \
            longer holds. Create a new plan.";
        Err(Diag::error("Condition changed evaluation during apply", detail)
            .at(condition.span)
            .into())
    }

    /// Fails unless the action's configuration is wholly known and matches the approved plan.
    fn verify_action_config(
        &self,
        invocation: &Invocation,
        config: &Value,
        span: Option<Span>,
    ) -> Result<(), Diags> {
        let action = &invocation.action;
        let schema = self.action_schema(invocation)?;
        let actual = actions::without_ephemeral(config);
        let problems = assert_object_compatible(schema, &invocation.config, &actual);

        let mut errors = Diags::new();
        for problem in problems {
            let detail = format!(
                "The action configuration differs from the approved plan at {action}{}: {}. This is a \
                     bug in Ashlar or in a provider.",
                problem.path, problem.message
            );
            let diag = Diag::error("Provider produced inconsistent final plan", detail);
            errors.push(with_span(span, diag));
        }
        if !config.is_wholly_known() {
            let detail = format!(
                "Cannot invoke {action}: everything it depends on is applied, yet some arguments have no final \
                 value. This is a bug in Ashlar or in a provider."
            );
            let diag = Diag::error("Action configuration unknown during apply", detail);
            errors.push(with_span(span, diag));
        }
        if errors.is_empty() { Ok(()) } else { Err(errors) }
    }

    /// Writes the intent to invoke the action to the journal, and then calls the provider.
    ///
    /// Crash safety: no refresh can show whether an action ran. If the call's outcome is unknown, no outcome is
    /// recorded, so recovery reports the action as uncertain.
    async fn call_action(
        &self,
        provider: &dyn Provider,
        invocation: &Invocation,
        config: &Value,
    ) -> Result<Vec<ProviderDiag>, Diags> {
        let _permit = self.engine.permit().await;
        self.check_may_start()?;
        let invoked = invocation.invoked();
        let subject = Subject::Action(invoked.clone());
        if provider.has_effects() {
            let intent = Intent {
                subject: subject.clone(),
                action: "invoke".to_owned(),
            };
            self.state_writer.journal.write_intent(intent).await?;
        }

        let progress = self.engine.progress;
        progress.tell(Event::ActionStarted(invoked.clone()));
        let started_ms = self.engine.outside.monotonic_ms();
        let report_output = |text: &str| progress.tell(Event::ActionSays(invoked.clone(), text.to_owned()));
        let provider_diags = provider
            .invoke_action(&invocation.action.kind, config, &report_output)
            .await;
        progress.tell(Event::ActionEnded {
            invoked: invoked.clone(),
            failed: provider_diags.iter().any(|diag| diag.severity == Severity::Error),
            elapsed_ms: self.engine.outside.monotonic_ms().saturating_sub(started_ms),
        });

        if provider.has_effects() && is_outcome_known(&provider_diags) {
            let record = Record::Outcome(Outcome {
                subject,
                object: None,
            });
            self.state_writer.journal.write_record(record).await;
        }
        Ok(provider_diags)
    }
}

fn with_span(span: Option<Span>, diag: Diag) -> Diag {
    match span {
        Some(span) => diag.at(span),
        None => diag,
    }
}
