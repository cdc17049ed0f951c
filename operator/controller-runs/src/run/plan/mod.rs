//! Creates and stores a plan. Planning changes no infrastructure.

mod assess;
mod binding_warnings;
mod cause;
mod changes;
mod create;
mod diff;
mod drift;
mod exec_programs;
mod explain;
mod export;
mod findings;
mod further_reads;
mod hidden_arguments;
mod identity;
mod input_changes;
mod input_names;
mod known_drift;
mod lost_files;
mod lost_objects;
mod minimal;
mod moves;
pub(super) mod operation;
pub mod options;
mod pending;
mod planned_outputs;
mod prepare;
pub(super) mod preview;
mod protection;
mod provider_inputs;
mod provisional;
mod provisioners;
mod public_constants;
mod publish;
mod record;
mod review;
mod rules;
pub mod secret_copies;
mod shared_check;
mod source_text;
mod state;
mod stored_change;
mod summary;
mod unmatched;

use ashlar_api::Reason;
use ashlar_controller_model::{
    request::PlanParams,
    result::{Outcome, PlanContents, RunError, RunResult},
};
use ashlar_runner::until_stopped;
use jiff::SignedDuration;
use tokio::time::{Instant, timeout_at};

#[cfg(test)]
pub(super) use self::drift::tests::plan_without_changes;
use self::{
    assess::{Assessment, assess},
    explain::{Explained, explain},
    record::{needs_lock, record},
    state::PlanState,
};
use super::{
    elsewhere,
    queue::Priority,
    session::{RunSession, run_blocking},
    transfer::{backend_check, trial},
};

pub(super) async fn run(session: &RunSession, params: PlanParams) -> Result<RunResult, RunError> {
    let admitted = match params.check.filter(|_| session.is_low_priority) {
        Some(check) => session.admit_as(Priority::Check, check.due).await,
        None => session.admit().await,
    };
    // A queued check gives way to another run of its Workspace, and remains due.
    let _permit = admitted.map_err(|error| params.check.map_or(error, |_| RunError::Abandoned))?;
    if let Some(check) = params.check {
        let delay = u64::try_from(ashlar_clock::now().duration_since(check.due).as_millis());
        session
            .handle
            .measure(|measured| measured.check_delay_ms = Some(delay.unwrap_or(0)));
    }
    // Thousands of runs can be queued, so the large future is allocated only now.
    Box::pin(run_admitted(session, params)).await
}

async fn run_admitted(session: &RunSession, mut params: PlanParams) -> Result<RunResult, RunError> {
    let mut state = PlanState::open(session, params.defer_lock).await?;
    let mut backend = None;
    let outcome = async {
        let deadline = Instant::now() + session.timeout;
        let work = elsewhere::check_vacancy(session, state.stored(), &params.configuration, &params.inputs);
        run_until(session, deadline, Box::pin(work))?;
        let work = backend_check::for_plan(session, state.slot(), state.stored(), &params);
        let mut checked = run_until(session, deadline, Box::pin(work))?;
        let records_backend = checked.is_unrecorded() && !session.history.is_read_only;
        let work = Box::pin(trial::read(
            session,
            state.stored(),
            &params,
            &mut checked.warning,
        ));
        let external;
        (external, backend) = run_until(session, deadline, work)?.unzip();
        // Only the engine sees the state of a trial. The basis and the outputs are those of the Workspace's own state.
        let planned = external.as_ref().unwrap_or(state.stored());
        session.handle.set_total(planned.state.objects().count());
        // Another tool may have changed any object.
        params
            .minimal_refresh
            .take_if(|_| external.is_some() || checked.is_changed() == Some(true));
        let may_share = external.is_none() && checked.warning.is_none() && !records_backend;
        let attempt =
            async { Ok(may_share && shared_check::finds_no_change(session, &state, &params).await) };
        let attempted_at = Instant::now();
        if run_until(session, deadline, Box::pin(attempt))? {
            state.verify(session, false).await?;
            return Ok(Outcome::Rechecked {
                drift: None,
                contents: None,
            });
        }
        // Sharing must not make a check time out that would succeed without it.
        let deadline = deadline + attempted_at.elapsed();
        let work = Box::pin(explain(session, state.slot(), planned, &params));
        let explained = run_until(session, deadline, work);
        let explained = keep_protection(session, deadline, &state, &params, explained)?;
        shared_check::record_private_plan(session, &explained.created.plan);
        let work = Box::pin(assess(session, &state, &params, &explained.created, &checked));
        let identified = match run_until(session, deadline, work)? {
            Assessment::New(identified) => identified,
            Assessment::Retained(pending) => {
                let contents = PlanContents {
                    is_backend_changed: checked.is_changed(),
                    ..changes::contents(session, &pending, &state.stored().state, &explained.losses, None)
                };
                return Ok(Outcome::Rechecked {
                    contents: Some(contents),
                    drift: explained.drift,
                });
            }
        };
        // This is not cancelled, because an interrupted request could leave the state locked.
        let writes = records_backend || needs_lock(session, state.stored(), &explained);
        state.verify(session, writes).await?;
        run_until(
            session,
            deadline,
            record(session, &mut state, &params, explained, identified, &checked),
        )
    };
    let outcome = outcome.await;
    Ok(RunResult {
        backend,
        ..state.finish(outcome).await
    })
}

/// Returns `result`. If planning has failed, first stores the configuration's destroy settings.
fn keep_protection(
    session: &RunSession,
    deadline: Instant,
    state: &PlanState,
    params: &PlanParams,
    result: Result<Explained, RunError>,
) -> Result<Explained, RunError> {
    if let (Err(RunError::Failed { reason, .. }), PlanState::Locked(locked)) = (&result, state)
        && matches!(reason, Reason::PlanFailed | Reason::InvalidConfiguration)
    {
        // This fails if the source is unavailable, which the plan's own error reports.
        let _ = run_until(
            session,
            deadline,
            Box::pin(findings::after_failure(session, locked, params)),
        );
    }
    result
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
