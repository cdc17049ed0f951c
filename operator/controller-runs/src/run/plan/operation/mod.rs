//! Plans an Operation that edits the state. The plan has a digest, a diff and rule results, like any other.
//!
//! Its stored form is the new state. [`edit`] computes that state, [`import`] reads the object of an import, and
//! [`describe`] reports the changes.

mod describe;
mod edit;
mod error;
mod import;

use ashlar_api::{OperationType, Reason};
use ashlar_controller_model::{
    reporting::message::format_errors,
    run::{
        request::OperationPlanParams,
        result::{Outcome, RunError, RunResult},
    },
    sources::bundle::engine_dialect,
    states::{state::plan_basis, state_record::StateRecord},
};
use ashlar_diag::Diags;
use ashlar_state::State;
use ashlar_store::kube::{History, peek};
use tokio::time::Instant;

use self::{
    edit::{Edit, Source},
    error::Error,
};
use super::{
    deadline::run_until,
    export,
    record::prune_plans,
    review::{self, publish},
    rules::Evaluation,
    state::OPERATION,
};
use crate::run::{
    context::session::RunSession, lock::LockedState, stored::stored_edit::StoredEdit, transfer::copy,
};

pub(in crate::run) async fn run(
    session: &RunSession,
    params: &OperationPlanParams,
) -> Result<RunResult, RunError> {
    let _permit = session.admit().await?;

    // A `Cutover` or `Recover` copies an external state. If that copy is impossible, reject it before taking the lock:
    // locking writes to the state Secret, which another tool may be managing in `PlanOnly` mode. `plan` repeats this
    // check under the lock.
    if params.backend.is_some()
        && let Ok(slot) = session.slot()
        && let Ok(stored) = peek(session.client(), &slot).await
        && let Some(message) = copy::obstacle(session, params.operation.spec.ty, &stored)
    {
        return Ok(Ok(Outcome::OperationFailed(message)).into());
    }

    let locked = LockedState::acquire_confirmed(session, OPERATION).await?;
    let work = async {
        match plan(session, &locked, params).await {
            Ok(outcome) => Ok(outcome),
            Err(Error::Invalid(message)) => Ok(Outcome::OperationFailed(message)),
            Err(Error::Run(error)) => Err(error),
        }
    };
    let outcome = run_until(session, Instant::now() + session.timeout, Box::pin(work));
    Ok(locked.finish(outcome).await)
}

async fn plan(
    session: &RunSession,
    locked: &LockedState,
    params: &OperationPlanParams,
) -> Result<Outcome, Error> {
    let operation = &params.operation;
    let stored = &locked.stored;
    if let Some(message) = copy::obstacle(session, operation.spec.ty, stored) {
        return Err(Error::Invalid(message));
    }

    // Read the objects that the Operation adds to the state.
    let mut import_report = None;
    let mut copied = None;
    let mut warnings = Vec::new();
    let source = match (&params.import, &params.backend) {
        (Some(import), _) => {
            let (baseline, key) = (StateRecord::read(stored).baseline, session.env.keys.hash_key());
            let address = edit::import_address(&operation.spec, stored, |address, object| {
                baseline.has_unfinished_apply(session.history.applied_plan())
                    && baseline.is_kept_record(address, object, key)
            })
            .map_err(Error::Invalid)?;
            if stored.state.current(&address).is_some() {
                warnings.push(format!(
                    "The import replaces the record of {address}, whose object was missing."
                ));
            }
            let id = operation.spec.import_id.as_deref().unwrap_or_default();
            let imported = import::read(session, locked, import, &address, id).await?;
            import_report = Some((imported.evaluation, imported.diff));
            Source::Imported(imported.state)
        }
        (None, Some(backend)) => {
            let read = copy::read(session, params, backend, stored).await;
            let (state, version, advice) = read.map_err(|error| Error::of_read(session, error))?;
            copied = Some(version);
            warnings = advice;
            Source::Replacement(state)
        }
        (None, None) if operation.spec.ty == OperationType::RestoreState => {
            Source::Replacement(archived(session, locked, params).await?)
        }
        (None, None) => Source::None,
    };

    let Edit {
        state,
        changes,
        resolves,
    } = edit::apply(&operation.spec, stored, source).map_err(Error::Invalid)?;
    let edit = StoredEdit {
        state: ashlar_state::write(&state, engine_dialect(session.settings.dialect).version())
            .map_err(failed)?,
        resolves,
        copied,
    };
    let digest = edit.digest(session, operation, stored);

    // An import has already produced its rule evaluation and its diff, with the provider's schema. Other Operations
    // have no schema, so both are derived from the states.
    let (evaluation, mut rendered) = match import_report {
        Some(report) => report,
        None => {
            let resources = describe::resource_changes(&changes, &stored.state, &state);
            let evaluation = Evaluation::new(session, &params.rules, describe::document(&resources), || {
                export::of_state_edit(resources).map_err(|diags| format_errors(&diags))
            });
            let diff = describe::diff(operation.spec.ty, &changes, &stored.state, &state);
            (evaluation, diff)
        }
    };

    let results = evaluation
        .record(session, &params.rules, &digest)
        .await
        .map_err(Error::Run)?;
    edit.save(session, &digest).await.map_err(failed)?;
    prune_plans(session, stored, Some(&digest)).await;

    let basis = plan_basis(&params.inputs_digest, stored);
    let mut status = describe::status(params, &changes, &edit.resolves, digest, basis);
    status.rules = results;

    let mut text = describe::heading(operation, &edit.resolves);
    if let Some(version) = &edit.copied {
        text += &describe::origin(&version.location, &stored.state, &state);
    }
    text.extend(warnings.iter().map(|warning| format!("Warning: {warning}\n\n")));
    status.warnings.extend(warnings);
    rendered.text.insert_str(0, &text);
    let review = review::of_operation(session, &status.digest).await;
    publish::submit(session, &mut status, &review, rendered).await;

    Ok(Outcome::Planned {
        plan: Box::new(status),
        outputs: None,
        providers: session.history.record.providers.clone(),
        remainder_of: None,
        contents: Some(describe::contents(&changes, &params.operation.spec)),
    })
}

fn failed(diags: Diags) -> Error {
    Error::Run(RunError::with_reason(Reason::PlanFailed)(diags))
}

/// The archived state with the serial that the Operation names.
async fn archived(
    session: &RunSession,
    locked: &LockedState,
    params: &OperationPlanParams,
) -> Result<State, Error> {
    let history = History::new(session.client(), &locked.slot);
    let mut versions = history.list().await.map_err(failed)?;
    if let Some(lineage) = &params.lineage {
        versions.retain(|version| version.lineage == *lineage);
    }

    let serial = params.operation.spec.serial.unwrap_or_default();
    let Some(version) = versions
        .iter()
        .find(|version| i64::try_from(version.serial) == Ok(serial))
    else {
        let serials: Vec<_> = versions
            .iter()
            .map(|version| version.serial.to_string())
            .collect();
        return Err(Error::Invalid(describe_missing_serial(serial, &serials)));
    };

    let state = history
        .load(version)
        .await
        .and_then(|bytes| ashlar_state::read(&bytes));
    state.map_err(|diags| Error::Invalid(format_errors(&diags)))
}

fn describe_missing_serial(serial: i64, available: &[String]) -> String {
    if available.is_empty() {
        return "The state has no earlier versions. See spec.history.states.".to_owned();
    }
    format!(
        "The history has no state with serial {serial}. The available serials are {}.",
        available.join(", ")
    )
}
