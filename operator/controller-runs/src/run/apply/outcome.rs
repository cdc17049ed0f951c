//! Converts the engine's outcome of an apply into the result of the run.

use ashlar_api::{OutputStatus, Reason};
use ashlar_controller_model::{
    reporting::{contradiction::ContradictionKind, message::Redactor},
    run::{request::ApplyParams, result::RunError},
    settings::inputs::RunInputs,
};
use ashlar_runner::{ApplyOutcome, is_limit_error};
use ashlar_store::Recovered;
use jiff::SignedDuration;

use super::{
    identity::{Reviewed, attribute},
    preflight::{DestinationCheck, describe_changes},
};
use crate::run::{
    backend_warning::without_migration_advice, context::session::RunSession, output_guard::OutputGuard,
    outputs, stored::bound_arguments::list,
};

/// Begins the message of an apply that has failed before its first change.
pub(super) const UNUSED: &str =
    "The apply failed before it changed anything, so it did not use up an approval.";

/// What a successful apply reports.
pub(super) struct Applied {
    pub(super) outputs: Vec<OutputStatus>,
    pub(super) summary: String,
}

/// The error of an apply that has not begun, if `check` has found settings that differ from the plan.
pub(super) fn changed_settings(
    reviewed: Reviewed<'_>,
    check: &DestinationCheck<'_>,
    redactor: &Redactor,
) -> Option<RunError> {
    let changed = check.changed();
    let message = redactor.redact(&describe_changes(&changed)?);
    let names = redactor.redact(&list(&changed));
    Some(reviewed.contradicted(ContradictionKind::Arguments, names, message))
}

/// Why an apply ended before it consumed its approval. The plan remains pending, unless it is outdated.
pub(super) fn not_begun(
    reviewed: Reviewed<'_>,
    check: &DestinationCheck<'_>,
    outcome: ApplyOutcome,
    inputs: &RunInputs,
) -> RunError {
    let Reviewed { session, params, .. } = reviewed;
    let redactor = inputs.redactor.with_engine(outcome.redact);
    if let Some(error) = changed_settings(reviewed, check, &redactor) {
        return error;
    }

    if let Some(problem) = check.storage_problem() {
        return RunError::failed(Reason::JobFailed, format!("{UNUSED}\n{problem}"));
    }

    let handle = &session.handle;
    let diags = without_migration_advice(outcome.diags);
    handle.set_diagnostics(&diags, &outcome.sources, &redactor);

    let cause = if handle.timed_out() {
        "The providers were not ready within spec.timeout.".to_owned()
    } else if diags.has_errors() && !handle.stop.is_set() {
        attribute(params, redactor.errors(&diags, &outcome.sources))
    } else {
        return RunError::Cancelled("The apply was stopped before it changed anything.".to_owned());
    };
    let reason = if diags.iter().any(is_limit_error) {
        Reason::InvalidConfiguration
    } else {
        Reason::ApplyFailed
    };
    RunError::failed(reason, format!("{UNUSED}\n{cause}"))
}

/// Converts the engine's outcome of an apply that has begun into the result of the run.
pub(super) fn conclude(
    session: &RunSession,
    params: &ApplyParams,
    before: &Recovered,
    outcome: ApplyOutcome,
    inputs: &RunInputs,
    guard: &OutputGuard<'_>,
) -> Result<Applied, RunError> {
    let handle = &session.handle;
    let stop_cause = describe_stop(session, inputs);
    let diags = without_migration_advice(outcome.diags);
    let redactor = inputs.redactor.with_engine(outcome.redact);
    handle.set_diagnostics(&diags, &outcome.sources, &redactor);

    // A failure to save the state is one of these errors.
    if diags.has_errors() {
        let errors = attribute(params, redactor.errors(&diags, &outcome.sources));
        let message = match stop_cause {
            Some(cause) => format!("{cause}\n{errors}"),
            None => errors,
        };
        let reason = if diags.iter().any(is_limit_error) {
            Reason::InvalidConfiguration
        } else if handle.was_shut_down() {
            // Providers report the operations that a shutdown cancels as errors.
            Reason::Interrupted
        } else {
            Reason::ApplyFailed
        };
        return Err(RunError::failed(reason, message));
    }

    if outcome.interrupted {
        let cause = stop_cause
            .as_deref()
            .unwrap_or("The apply was stopped before it finished.");
        return Err(RunError::Cancelled(format!(
            "{cause} Completed changes are in the state, and the remaining changes will be planned again."
        )));
    }

    let state = outcome.state.as_ref().unwrap_or(&before.state);
    let outputs = outputs::status_outputs(state, &guard.withheld(state));
    let counts = &outcome.counts;
    let summary = format!(
        "{} added, {} changed, {} destroyed",
        counts.created, counts.updated, counts.destroyed
    );
    Ok(Applied { outputs, summary })
}

/// Explains why the apply was stopped, if a timeout or a shutdown stopped it.
fn describe_stop(session: &RunSession, inputs: &RunInputs) -> Option<String> {
    if session.handle.timed_out() {
        return Some(format!(
            "The apply exceeded spec.timeout ({:#}). Increase it if the changes need longer.",
            SignedDuration::try_from(session.timeout).unwrap_or_default()
        ));
    }
    if !session.handle.was_shut_down() {
        return None;
    }

    let cause = match inputs.job {
        Some(_) => "The Job's Pod was terminated during the apply.",
        None => "The operator shut down during the apply.",
    };
    Some(cause.to_owned())
}
