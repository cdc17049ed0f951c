//! Creates and stores a plan. Planning changes no infrastructure.

mod diff;
mod drift;
pub(super) mod operation;
pub(crate) mod options;
mod prepare;
mod publish;
mod record;
mod secret_copies;
mod state;
mod summary;

use ashlar_addr::Mode;
use ashlar_api::Reason;
use ashlar_config::Files;
use ashlar_diag::{Diag, Diags, Sources};
use ashlar_plan::Plan;
use ashlar_runner::{
    PlanOutcome, PlanRequest, is_limit_error, is_memory_shortage, plan_with_public_env, until_stopped,
};
use ashlar_store::{Recovered, kube::Slot};
use jiff::SignedDuration;
use tokio::time::{Instant, timeout_at};

use self::{
    options::plan_options,
    prepare::prepare,
    record::{Created, needs_lock, record},
    state::PlanState,
};
use super::{
    external_state,
    session::{RunSession, require_inputs, run_blocking},
    stored_plan,
    variables::is_unavailable,
    workdir::{Changes, Snapshot},
};
use crate::model::{
    request::{Configuration, PlanParams},
    result::{Outcome, RunError, RunResult},
};

pub(super) async fn run(session: &RunSession, params: PlanParams) -> Result<RunResult, RunError> {
    let _permit = session.admit().await?;
    // Thousands of runs can be queued, so the large future is allocated only now.
    Box::pin(run_admitted(session, params)).await
}

async fn run_admitted(session: &RunSession, params: PlanParams) -> Result<RunResult, RunError> {
    let mut state = PlanState::open(session, params.defer_lock).await?;
    session.handle.set_total(state.stored().state.objects().count());
    let outcome = async {
        let deadline = Instant::now() + session.timeout;
        let created = run_until(
            session,
            deadline,
            create(session, state.slot(), state.stored(), &params, Vec::new()),
        )?;
        if let Some(pending) = run_until(
            session,
            deadline,
            retained_plan(session, &state, &params, &created),
        )? {
            let drift = drift::drift_status(&pending, &created.schemas, &session.settings.ignored_drift);
            return Ok(Outcome::Rechecked { drift });
        }
        // This is not cancelled, because an interrupted request could leave the state locked.
        state
            .verify(session, needs_lock(session, state.stored(), &created.plan))
            .await?;
        run_until(session, deadline, record(session, &mut state, &params, created))
    };
    let outcome = outcome.await;
    Ok(state.finish(outcome).await)
}

/// The plan that awaits approval, if it is retained instead of `created`.
///
/// `plantimestamp()` and data sources that differ on every read change the digest each time, which would void every approval.
async fn retained_plan(
    session: &RunSession,
    state: &PlanState,
    params: &PlanParams,
    created: &Created,
) -> Result<Option<Plan>, RunError> {
    let Some(digest) = params.recheck.as_ref().filter(|_| created.plan.wants_approval()) else {
        return Ok(None);
    };
    let Ok(Some(pending)) = stored_plan::load(session, digest).await else {
        return Ok(None);
    };
    let found_same = |other: &Plan, mode| created.plan.found_same_objects(other, mode);
    if pending.plan.providers != created.plan.providers || !found_same(&pending.plan, Mode::Managed) {
        return Ok(None);
    }
    if found_same(&pending.plan, Mode::Data) {
        return Ok(Some(pending.plan));
    }
    // A second plan shows whether the data has changed, or is different every time.
    let again = Box::pin(create(session, state.slot(), state.stored(), params, Vec::new())).await?;
    Ok((!found_same(&again.plan, Mode::Data)).then_some(pending.plan))
}

fn run_until<T>(
    session: &RunSession,
    deadline: Instant,
    work: impl Future<Output = Result<T, RunError>>,
) -> Result<T, RunError> {
    let cancelled = || RunError::Cancelled("Planning was cancelled.".to_owned());
    match run_blocking(until_stopped(&session.handle.stop, timeout_at(deadline, work))) {
        Some(Ok(Err(_))) if session.handle.stop.is_set() => Err(cancelled()),
        Some(Ok(result)) => result,
        Some(Err(_)) => Err(RunError::failed(
            Reason::PlanFailed,
            format!(
                "Planning did not finish within spec.timeout ({:#}) and will be retried.",
                SignedDuration::try_from(session.timeout).unwrap_or_default()
            ),
        )),
        None => Err(cancelled()),
    }
}

/// `extra_files` are added to the root module.
async fn create(
    session: &RunSession,
    slot: &Slot,
    stored: &Recovered,
    params: &PlanParams,
    extra_files: Files,
) -> Result<Created, RunError> {
    let PlanParams {
        scope,
        configuration,
        inputs,
        ..
    } = params;
    let inputs = require_inputs(inputs, Reason::PlanFailed)?;
    let from_current_spec = matches!(configuration, Configuration::Current(_));
    let prepared = prepare(session, configuration, inputs, scope.deleting).await?;
    let lacks_variables = prepared.variables.values().any(is_unavailable);
    let options = plan_options(
        &session.settings.plan,
        scope,
        &session.workspace.terraform_workspace,
        prepared.dialect,
    )
    .map_err(|error| RunError::failed(Reason::InvalidConfiguration, error.to_string()))?;
    let bundle = prepared.bundle;
    let source_files = Snapshot::of(&bundle);
    let workdir_name = session.workdir_name(&bundle, &stored.state);
    let workdir = session.workdir(&workdir_name, &source_files, Reason::PlanFailed)?;

    let credentials = session.credentials(inputs, Reason::PlanFailed).await?;

    let refreshes_all = options.refresh && options.selection.is_whole();
    let request = PlanRequest {
        files: prepared.files.into_iter().chain(extra_files).collect(),
        modules: prepared.modules,
        inputs: prepared.variables,
        sources: Sources::new(),
        env: credentials.env(inputs),
        options,
        state: stored.state.clone(),
        folder: workdir.root(&bundle),
        confines: Some(workdir.path().to_owned()),
        held: bundle.directory_paths(),
        upgrade: false,
        generate: None,
    };
    let settings = session.runner_settings(inputs, &workdir, &credentials);
    let PlanOutcome {
        plan,
        schemas,
        sources,
        diags,
        redact,
    } = plan_with_public_env(
        &settings,
        request,
        &*session.handle,
        &credentials.public_env(inputs),
    )
    .await;
    let redactor = inputs.redactor.with_engine(redact);
    session
        .handle
        .set_diagnostics(redactor.diagnostics(&diags, &sources));
    let Some((plan, encoded)) = plan.filter(|_| !diags.has_errors()) else {
        let mut message = redactor.errors(&diags, &sources);
        if lacks_variables {
            message.insert_str(
                0,
                "Some ephemeral variables are missing. If the error below concerns them, restore them or set \
                 spec.deletionPolicy to Retain.\n",
            );
        }
        // The missing inputs of a deleted Workspace can come back, so its errors are never permanent.
        let reason = if from_current_spec {
            classify(&diags)
        } else {
            Reason::PlanFailed
        };
        return Err(RunError::failed(reason, message));
    };
    external_state::check(session, slot, stored, &plan, &bundle).await?;

    let mut written = Changes::default();
    if plan.wants_approval() {
        written = workdir
            .changes(&source_files, session.env.shared.plan_files_limit)
            .map_err(|error| {
                let diag = Diag::error(
                    "Failed to store the files written during plan",
                    format!("{error}."),
                );
                RunError::failed(Reason::PlanFailed, redactor.errors(&diag.into(), &sources))
            })?;
    }
    Ok(Created {
        plan,
        encoded,
        bundle,
        written,
        tree: prepared.tree,
        schemas,
        sources,
        diags,
        redactor,
        refreshes_all,
    })
}

/// Distinguishes errors in the configuration, which a retry cannot fix, from those that may be transient.
///
/// An error from a provider carries the address of a resource or provider configuration. A language error has only a source
/// position, except for a dependency cycle, which has neither.
fn classify(diags: &Diags) -> Reason {
    if diags.iter().any(is_memory_shortage) {
        return Reason::PlanFailed;
    }
    let is_language_error =
        |diag: &Diag| diag.address.is_none() && (diag.subject.is_some() || ashlar_config::is_cycle(diag));
    if diags.iter().any(is_limit_error) || diags.iter().filter(|diag| diag.is_error()).all(is_language_error)
    {
        Reason::InvalidConfiguration
    } else {
        Reason::PlanFailed
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_language_errors_are_permanent() {
        let span = ashlar_diag::Span::new(Sources::new().add("main.tf", "a"), 0, 1);
        let language = Diag::error("Unsupported argument", "x").at(span);
        assert_eq!(classify(&language.clone().into()), Reason::InvalidConfiguration);
        let provider = Diag::error("Timeout", "x").at(span).about("a.b");
        assert_eq!(
            classify(&[language, provider].into_iter().collect()),
            Reason::PlanFailed
        );
        assert_eq!(
            classify(&Diag::error("Failed to install provider", "x").into()),
            Reason::PlanFailed
        );
    }
}
