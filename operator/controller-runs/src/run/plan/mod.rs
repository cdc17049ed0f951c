//! Creates and stores a plan. Planning changes no infrastructure.
//!
//! A run plans in a private directory, which contains only files that the digest covers. It stores the
//! encrypted plan with those files, publishes its masked diff as a Plan object, and reports the *plan digest*,
//! which a user approves. It also evaluates the rules of the policies.
//!
//! `run` plans a Workspace, and passes the plan through four stages:
//!
//! | Stage | Purpose |
//! |---|---|
//! | `engine` | Loads the configuration and runs the engine once |
//! | `explain` | Runs the engine as often as needed to separate drift from edits, and finds unintended losses |
//! | `digest` | Determines what an approval binds, or decides that the pending plan remains valid |
//! | `record` | Stores the plan and what it learned about the state, and builds the run's result |
//!
//! These modules describe a plan, each for another reader:
//!
//! | Module | Purpose |
//! |---|---|
//! | `summary` | For the status and the gate: counts, addresses and warnings, without values |
//! | `review` | For approvers: the diff, the changed inputs and the provisioners, published as Plan objects |
//! | `rules` | For policies: evaluates their rules |
//! | `export` | For the containers of checks: the masked plan in Terraform's JSON format |
//! | `masking` | Finds and hides the secrets in those descriptions |
//!
//! The remaining modules are other kinds of plans, and parts that all kinds share:
//!
//! | Module | Purpose |
//! |---|---|
//! | `preview` | Plans a proposed change, which can never be applied |
//! | `operation` | Plans an Operation that edits the state |
//! | `shared_check` | The first attempt of a drift check, with shared provider processes |
//! | `state` | Reads the state, and locks it only when necessary |
//! | `deadline` | Cancellation and `spec.timeout` |

mod deadline;
mod digest;
mod engine;
mod explain;
mod export;
mod masking;
pub(super) mod operation;
pub(super) mod preview;
mod record;
mod review;
mod rules;
mod shared_check;
mod state;
mod summary;

use ashlar_api::{BackendStatus, Reason};
use ashlar_controller_model::run::{
    request::PlanParams,
    result::{Outcome, PlanContents, RunError, RunResult},
};
use tokio::time::Instant;

#[cfg(test)]
pub(super) use self::explain::drift::tests::plan_without_changes;
use self::{
    deadline::run_until,
    digest::{Assessment, assess},
    explain::explain,
    record::{findings, record, state_update::needs_lock},
    state::{Access, PlanState},
    summary::changes,
};
pub use self::{engine::options, masking::secret_copies};
use super::{
    context::session::RunSession,
    elsewhere,
    queue::Priority,
    transfer::{backend_check, trial},
};

/// Plans a Workspace, once the queue admits the run.
pub(super) async fn run(session: &RunSession, params: PlanParams) -> Result<RunResult, RunError> {
    let admitted = match params.check {
        Some(check) if session.is_low_priority => session.admit_as(Priority::Check, check.due).await,
        _ => session.admit().await,
    };
    // The reconciler cancels a queued drift check if its Workspace needs another run. The check then counts as abandoned,
    // and remains due.
    let _permit = admitted.map_err(|error| params.check.map_or(error, |_| RunError::Abandoned))?;

    if let Some(check) = params.check {
        let delay = ashlar_clock::now().duration_since(check.due);
        let delay_ms = u64::try_from(delay.as_millis()).unwrap_or(0);
        session
            .handle
            .measure(|measured| measured.check_delay_ms = Some(delay_ms));
    }

    // Thousands of runs can be queued, so the large future is allocated only now.
    Box::pin(run_admitted(session, params)).await
}

async fn run_admitted(session: &RunSession, mut params: PlanParams) -> Result<RunResult, RunError> {
    let mut state = PlanState::open(session, params.defer_lock).await?;
    let mut trial_backend = None;
    let outcome = plan(session, &mut state, &mut params, &mut trial_backend).await;
    Ok(RunResult {
        backend: trial_backend,
        ..state.finish(outcome).await
    })
}

/// Takes a plan through all of its stages.
///
/// Sets `trial_backend` if the plan is a *trial*, which uses the state in the Workspace's backend instead of its
/// own. The result reports that backend even if the plan fails.
async fn plan(
    session: &RunSession,
    state: &mut PlanState,
    params: &mut PlanParams,
    trial_backend: &mut Option<BackendStatus>,
) -> Result<Outcome, RunError> {
    let deadline = Instant::now() + session.timeout;

    // Look for a state outside the Secret, and for changes that another tool has made to the backend.
    let work = elsewhere::check_vacancy(session, state.stored(), &params.configuration, &params.inputs);
    run_until(session, deadline, Box::pin(work))?;
    let work = backend_check::for_plan(session, state.slot(), state.stored(), params);
    let mut backend = run_until(session, deadline, Box::pin(work))?;
    let records_backend = backend.is_unrecorded() && !session.history.is_read_only;

    // Only the engine sees the state of a trial. The outputs and the plan's *basis*, which records the state's lineage
    // and serial, still come from the Workspace's own state.
    let work = trial::read(session, state.stored(), params, &mut backend.warning);
    let (trial_state, trial_status) = run_until(session, deadline, Box::pin(work))?.unzip();
    *trial_backend = trial_status;
    let planned_state = trial_state.as_ref().unwrap_or(state.stored());
    session.handle.set_total(planned_state.state.objects().count());
    if trial_state.is_some() || backend.is_changed() == Some(true) {
        // Another tool may have changed any object.
        params.minimal_refresh = None;
    }

    // A drift check first tries the provider processes that Workspaces share, and ends here if they find no change.
    let may_share = trial_state.is_none() && backend.warning.is_none() && !records_backend;
    let attempt = async { Ok(may_share && shared_check::finds_no_change(session, state, params).await) };
    let attempted_at = Instant::now();
    if run_until(session, deadline, Box::pin(attempt))? {
        state.verify(session, Access::Read).await?;
        return Ok(Outcome::Rechecked {
            drift: None,
            contents: None,
        });
    }
    // The attempt with shared processes does not count against the timeout, or it could make the drift check fail.
    let deadline = deadline + attempted_at.elapsed();

    let work = Box::pin(explain(session, state.slot(), planned_state, params));
    let explained = run_until(session, deadline, work)
        .inspect_err(|error| keep_protection(session, deadline, state, params, error))?;
    shared_check::record_private_plan(session, &explained.created.plan);

    let work = Box::pin(assess(session, state, params, &explained.created, &backend));
    let identified = match run_until(session, deadline, work)? {
        Assessment::New(identified) => identified,
        Assessment::Retained(pending) => {
            let contents = PlanContents {
                is_backend_changed: backend.is_changed(),
                ..changes::contents(session, &pending, &state.stored().state, &explained.losses, None)
            };
            return Ok(Outcome::Rechecked {
                contents: Some(contents),
                drift: explained.drift,
            });
        }
    };

    let access = if records_backend || needs_lock(session, state.stored(), &explained) {
        Access::Write
    } else {
        Access::Read
    };
    // This call does not use `run_until`, because an interrupted request could leave the state locked.
    state.verify(session, access).await?;

    let work = record(session, state, params, explained, identified, &backend);
    run_until(session, deadline, work)
}

/// After a plan has failed with `error`, records the configuration's destroy settings, such as `prevent_destroy`, with
/// the state. A later destroy may use an earlier configuration, and must still follow these settings. Does nothing
/// unless the state is locked.
fn keep_protection(
    session: &RunSession,
    deadline: Instant,
    state: &PlanState,
    params: &PlanParams,
    error: &RunError,
) {
    if let RunError::Failed { reason, .. } = error
        && matches!(reason, Reason::PlanFailed | Reason::InvalidConfiguration)
        && let PlanState::Locked(locked) = state
    {
        // The result is ignored: this fails if the source is unavailable, which the plan's own error reports.
        let work = Box::pin(findings::after_failure(session, locked, params));
        let _ = run_until(session, deadline, work);
    }
}
