//! Opens one instance of an ephemeral resource. A failed condition is an error in every mode, because every mode uses
//! the result.
//!
//! Behavior reference: Terraform `internal/terraform/node_resource_ephemeral.go`.

use ashlar_diag::{Diag, Diags, Severity};
use ashlar_eval::decode_block;
use ashlar_port::Activity;
use ashlar_syntax::Body;
use ashlar_value::{Marks, Value};

use super::{Instance, conditions};
use crate::{
    graph::node::Node,
    model::{Check, CheckStatus},
    objchange::{Problem, assert_plan_valid, planned_data_resource},
    runtime::{engine::lock, provider_diags::place_all},
};

impl<'a> Instance<'_, 'a> {
    /// Opens the instance, and returns the result of its conditions and its value.
    pub(crate) async fn open(&self, body: &'a Body) -> (Check, Result<(Value, Diags), Diags>) {
        let scope = self.module.instance_scope(self.repetition.clone(), None);
        let (before, mut diags) = conditions::check(
            &self.config.lifecycle.preconditions,
            &scope,
            "Resource precondition failed",
            Severity::Error,
        );
        if diags.has_errors() {
            return (before, Err(diags));
        }
        let unknown = || {
            let decided = self.config.lifecycle.postconditions.is_empty();
            let after = if decided {
                CheckStatus::Pass
            } else {
                CheckStatus::Unknown
            };
            before.clone().and(Check::of(after))
        };
        let opened = self.ask_to_open(body, &mut diags).await;
        let (value, known) = match opened {
            Ok(opened) => opened,
            Err(faults) => return (unknown(), Err(faults)),
        };
        let value = value.with_marks(Marks::EPHEMERAL);
        if !known {
            return (unknown(), Ok((value, diags)));
        }
        let scope = self
            .module
            .instance_scope(self.repetition.clone(), Some(value.clone()));
        let (after, remarks) = conditions::check(
            &self.config.lifecycle.postconditions,
            &scope,
            "Resource postcondition failed",
            Severity::Error,
        );
        diags.extend(remarks);
        let check = before.and(after);
        let failed = diags.has_errors();
        (check, if failed { Err(diags) } else { Ok((value, diags)) })
    }

    /// Returns the value and whether the instance was opened. It is not opened if its configuration is unknown or the
    /// provider defers it.
    async fn ask_to_open(&self, body: &'a Body, diags: &mut Diags) -> Result<(Value, bool), Diags> {
        let provider = self.engine.provider(&self.provider)?;
        let scope = self.module.instance_scope(self.repetition.clone(), None);
        let (config, remarks) = decode_block(body, &self.schema.block, &scope);
        self.engine.report_arguments(&self.schema.block, &config);
        diags.extend(remarks);
        if diags.has_errors() {
            return Err(std::mem::take(diags));
        }
        self.charge_planned(&config)?;
        let (plain, marks) = config.unmark_deep_with_paths();
        let unopened = || {
            let value = planned_data_resource(&self.schema.block, &plain);
            (value.mark_paths(&marks), false)
        };
        if !plain.is_wholly_known() {
            return Ok(unopened());
        }
        let kind = &*self.address.resource.resource.kind;
        let answer = {
            let _permit = self.engine.permit().await;
            let remarks = provider.validate_ephemeral(kind, &plain).await;
            diags.extend(place_all(remarks, body, &self.address));
            if diags.has_errors() {
                return Err(std::mem::take(diags));
            }
            let watch = self.engine.watch(&self.address, None, Activity::Open, None);
            let answer = provider.open_ephemeral(kind, &plain, self.engine.defers).await;
            if !answer.has_errors() {
                watch.completed(None);
            }
            answer
        };
        let failed = answer.has_errors();
        diags.extend(place_all(answer.diags, body, &self.address));
        if failed {
            return Err(std::mem::take(diags));
        }
        if self
            .engine
            .note_deferred(&*provider, &self.address, answer.value.deferred)?
        {
            // Apply opens either all instances or none, so the whole resource is deferred.
            lock(&self.engine.deferrals).defer_node(&Node::Resource(self.address.resource.config()));
            return Ok(unopened());
        }
        // Register the instance before validating the result, so that it is always closed.
        let ephemerals = &self.engine.ephemerals;
        ephemerals.note(&self.address, provider, body, &answer.value);
        let null = Value::null(self.schema.block.ty());
        let result = answer.value.result.unwrap_or_else(|| null.clone());
        let problems = assert_plan_valid(&self.schema.block, &null, &plain, &result);
        diags.extend(problems.iter().map(|problem| self.inconsistent(problem)));
        if diags.has_errors() {
            return Err(std::mem::take(diags));
        }
        Ok((result.mark_paths(&marks), true))
    }

    fn inconsistent(&self, Problem { path, message }: &Problem) -> Diag {
        let detail = format!(
            "Provider {} opened {} and returned an object that does not match the configuration: {path}: \
             {message}. Report this bug to the provider's developers.",
            self.provider.provider.for_display(),
            self.address
        );
        Diag::error("Provider produced invalid ephemeral resource instance", detail)
            .about(self.address.to_string())
            .at(self.config.header)
    }
}
