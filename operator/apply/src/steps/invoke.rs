//! Invokes an action.
//!
//! Behavior reference: Terraform `node_action_trigger_instance_apply.go`.

use ashlar_config::ActionTrigger;
use ashlar_diag::{Diag, Diags, Severity, Span};
use ashlar_plan::{
    Invocation, ModuleValues, Trigger, actions, objchange::assert_object_compatible, unmarked,
};
use ashlar_port::{Event, Intent, Outcome, Provider, ProviderDiag, Record, Subject, is_outcome_known};
use ashlar_value::Value;

use super::context::{ApplyContext, StepResult, corrupt_plan_error};

impl ApplyContext<'_> {
    pub(super) async fn invoke(&self, index: usize) -> StepResult {
        let invocation = self.plan.invocations.get(index).ok_or_else(corrupt_plan_error)?;
        let action = &invocation.action;
        let module = self
            .engine
            .values
            .instance(&action.module)
            .ok_or_else(corrupt_plan_error)?;
        let mut span = None;
        if let Some(trigger) = &invocation.trigger {
            let block = self.trigger_block(trigger)?;
            self.recheck_condition(trigger, block, &module)?;
            span = block.actions.get(trigger.at).map(|expr| expr.span);
        }
        let instances = module.action(&action.kind, &action.name);
        let Some(config) = instances.and_then(|instances| instances.get(&action.key)) else {
            let detail = format!("Action instance {action} no longer exists. Create a new plan.");
            return Err(with_span(span, Diag::error("Action instance not found", detail)).into());
        };
        self.verify_action_config(invocation, config, span)?;
        let provider = self.engine.provider(&invocation.provider)?;
        let provider_diags = self
            .call_action(&*provider, invocation, &unmarked(config))
            .await?;
        let failed = "Error when invoking action";
        let diag = actions::merge_diagnostics(&provider_diags, failed, "Warning when invoking action");
        let diags: Diags = diag.map(|diag| with_span(span, diag)).into_iter().collect();
        if diags.has_errors() {
            return Err(diags);
        }
        self.counts.lock().invoked += 1;
        Ok(diags)
    }

    fn trigger_block(&self, trigger: &Trigger) -> Result<&ActionTrigger, Diags> {
        let config = self.engine.tree.resource(&trigger.resource.resource.config());
        let triggers = config.map(|config| &config.lifecycle.action_triggers);
        let block = triggers.and_then(|triggers| triggers.get(trigger.block));
        block.ok_or_else(corrupt_plan_error)
    }

    /// Evaluates the trigger's condition again with final values, and fails if it has become false.
    fn recheck_condition(
        &self,
        trigger: &Trigger,
        block: &ActionTrigger,
        module: &ModuleValues<'_>,
    ) -> Result<(), Diags> {
        let Some(condition) = &block.condition else {
            return Ok(());
        };
        let instance = self.instance(&trigger.resource)?;
        if actions::condition_holds(condition, &[trigger.event], module, instance.repetition)? {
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
        let declared = self
            .engine
            .tree
            .action(&action.config())
            .ok_or_else(corrupt_plan_error)?;
        let schema = actions::schema(&self.engine, &action.config(), declared)?;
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

    /// Calls the provider once the intent is durable.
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
            let object = None;
            let record = Record::Outcome(Outcome { subject, object });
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
