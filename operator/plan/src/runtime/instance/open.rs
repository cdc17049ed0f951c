//! Opens one instance of an ephemeral resource. A failed precondition or postcondition is an error in every planning
//! mode, even a refresh-only or destroy plan, because every mode uses the resource's value.
//!
//! Behavior reference: Terraform `internal/terraform/node_resource_ephemeral.go`.

use ashlar_diag::{Diag, Diags, Severity};
use ashlar_port::Activity;
use ashlar_syntax::Body;
use ashlar_value::{Marks, Value};

use super::Instance;
use crate::{
    graph::Node,
    model::Check,
    objchange::{Problem, assert_plan_valid, planned_data_resource},
    runtime::{extend_or_fail, into_result},
};

/// The value of an ephemeral resource instance.
struct EphemeralValue {
    value: Value,
    /// False if the configuration is unknown or the provider deferred the call. The value is then partly unknown.
    is_opened: bool,
}

impl<'a> Instance<'_, 'a> {
    /// Opens the instance, and returns the result of its conditions and its value.
    pub(crate) async fn open(&self, body: &'a Body) -> (Check, Result<(Value, Diags), Diags>) {
        let (preconditions, mut diags) = self.preconditions(Severity::Error);
        if diags.has_errors() {
            return (preconditions, Err(diags));
        }

        let without_postconditions = || preconditions.clone().and(self.skipped_postconditions());
        let EphemeralValue { value, is_opened } = match self.request_open(body, &mut diags).await {
            Ok(value) => value,
            Err(errors) => return (without_postconditions(), Err(errors)),
        };
        let value = value.with_marks(Marks::EPHEMERAL);
        if !is_opened {
            return (without_postconditions(), Ok((value, diags)));
        }
        self.engine.hooks.ephemeral_opened(&self.address, &value);

        let (postconditions, new_diags) = self.postconditions(&self.scope(Some(&value)), Severity::Error);
        diags.extend(new_diags);
        let result = into_result(diags).map(|diags| (value, diags));
        (preconditions.and(postconditions), result)
    }

    /// Has the provider validate and open the instance, if its configuration is known.
    async fn request_open(&self, body: &'a Body, diags: &mut Diags) -> Result<EphemeralValue, Diags> {
        let provider = self.engine.provider(&self.provider)?;
        let config = self.evaluate_arguments(diags)?;
        self.engine.hooks.read_evaluated(&self.address, &config);
        let (plain, marks) = config.unmark_deep_with_paths();

        let unopened = || EphemeralValue {
            value: planned_data_resource(&self.schema.block, &plain).mark_paths(&marks),
            is_opened: false,
        };
        if !plain.is_wholly_known() {
            return Ok(unopened());
        }

        let kind = self.kind();
        let response = {
            let _permit = self.engine.permit().await;
            let new_diags = provider.validate_ephemeral(kind, &plain).await;
            self.add_diags(diags, new_diags)?;
            let reporter = self
                .engine
                .start_progress(&self.address, None, Activity::Open, None);
            let response = provider.open_ephemeral(kind, &plain, self.engine.may_defer).await;
            if !response.has_errors() {
                reporter.completed(None);
            }
            response
        };
        self.add_diags(diags, response.diags)?;

        let deferred = response.value.deferred;
        if self.engine.record_deferral(&*provider, &self.address, deferred)? {
            // Apply opens either all instances or none, so the whole resource is deferred.
            let node = Node::Resource(self.address.resource.config());
            self.engine.deferrals.lock().defer_node(&node);
            return Ok(unopened());
        }

        // Register the instance before validating the result, so that it is always closed.
        let ephemerals = &self.engine.ephemerals;
        ephemerals.register(&self.address, provider, body, &response.value);

        let null = Value::null(self.schema.block.ty());
        let result = response.value.result.unwrap_or_else(|| null.clone());
        let problems = assert_plan_valid(&self.schema.block, &null, &plain, &result);
        let errors = problems.iter().map(|problem| self.inconsistency_error(problem));
        extend_or_fail(diags, errors)?;
        Ok(EphemeralValue {
            value: result.mark_paths(&marks),
            is_opened: true,
        })
    }

    fn inconsistency_error(&self, Problem { path, message }: &Problem) -> Diag {
        let detail = format!(
            "Provider {} opened {} and returned an object that does not match the configuration: {path}: \
             {message}. Report this bug to the provider's developers.",
            self.provider.provider.for_display(),
            self.address
        );
        Diag::error("Provider produced invalid ephemeral resource instance", detail)
            .or_address(self.address.to_string())
            .at(self.config.header)
    }
}
