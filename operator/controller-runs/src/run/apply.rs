//! Applies a stored plan, after the reconciler has confirmed its approval and the run has verified its digest.
//!
//! In this file, the *replica* is the copy of the state in an external backend, not an operator Pod. The run takes
//! these steps:
//!
//! 1. It waits for its sidecars and for a slot in the queue, and locks the state.
//! 2. It checks the module's backend and the replica for other writers.
//! 3. It waits until the reconciler confirms the approval.
//! 4. It verifies the plan, restores the plan's files, and writes new credential files.
//! 5. It consumes the approval, and the engine applies the plan. Meanwhile, saved states are copied to the replica.
//! 6. It stores the files that the apply wrote, and unlocks the state.

use std::{
    sync::{Arc, atomic::Ordering},
    time::Duration,
};

use ashlar_addr::Mode;
use ashlar_api::{OutputStatus, Reason};
use ashlar_controller_model::{
    reporting::message::format_errors,
    run::{
        request::{ApplyParams, Configuration, Inputs, SourceFiles},
        result::{Outcome, RunError, RunResult},
    },
    settings::{destinations::Destinations, inputs::RunInputs},
    sources::bundle::Bundle,
    states::{baseline::Baseline, replica::ReplicaReport, state::plan_basis, state_record::StateRecord},
};
use ashlar_diag::Sources;
use ashlar_plan::{Action, Change, Plan};
use ashlar_port::StopFlag;
use ashlar_provider::{SidecarGuard, container_memory_limit};
use ashlar_runner::{
    ApplyOutcome, ApplyRequest, Extensions, LargePlanPermit, admit_large_apply, apply_decoded,
    is_limit_error, until_stopped,
};
use ashlar_store::{Recovered, kube::peek};
use jiff::SignedDuration;
use tokio::sync::Notify;

use super::{
    backend_warning::without_migration_advice,
    context::{
        handle::RunHandle,
        hooks::RunHooks,
        session::{Admission, RunSession, cancelled_in_queue, require_inputs, run_blocking},
    },
    elsewhere::{self, StateEvidence},
    inputs::{
        kept_files::{self, AppliedDirectory},
        remote_states::RemoteStates,
        variables::{self, ParsedValues},
        workdir::{Changes, Snapshot, format_1_name},
    },
    lock::{LockedState, result_with_state},
    output_guard::{GuardedStore, OutputGuard, providers},
    outputs,
    preflight::{ApplyStart, DestinationCheck, describe_changes},
    reuse::renewal,
    stored::stored_plan::{self, StoredPlan},
    transfer::{
        backend_check::{self, BackendCheck},
        ledger::Ledger,
        replica::Replica,
    },
};

/// How long a cancelled apply keeps trying to save the state. The store itself gives up much earlier.
const ABORT_AFTER: Duration = Duration::from_secs(1800);

/// What a successful apply reports.
struct Applied {
    outputs: Vec<OutputStatus>,
    summary: String,
}

pub(super) async fn run(session: &RunSession, params: &ApplyParams) -> Result<RunResult, RunError> {
    // An apply that has waited needs restarted sidecars, because what they have cached may be outdated. A sidecar can
    // be restarted only when it is reserved, which happens before the wait in the queue. So always request the restart.
    session.restarts_sidecars.store(true, Ordering::Relaxed);

    // Wait for sidecars before taking anything that other runs wait for, and before the approval is confirmed.
    let sidecars = until_stopped(&session.handle.stop, Box::pin(reserve_sidecars(session, params)))
        .await
        .ok_or_else(cancelled_in_queue)?;
    let _admission = admit(session, params).await?;

    let mut replica = None;
    // Thousands of runs can be queued, so the large future is allocated only now.
    let result = Box::pin(run_admitted(session, params, sidecars, &mut replica)).await;
    Ok(RunResult {
        replica,
        ..result.unwrap_or_else(|error| Err(error).into())
    })
}

/// Locks the state, applies the plan and unlocks. Sets `report` to what the run learns about the replica, even if it fails.
async fn run_admitted(
    session: &RunSession,
    params: &ApplyParams,
    sidecars: Option<SidecarGuard>,
    report: &mut Option<ReplicaReport>,
) -> Result<RunResult, RunError> {
    let locked = LockedState::acquire(session, "OperationTypeApply").await?;
    let applied = confirm_and_apply(session, &locked, params, sidecars.as_ref(), report).await;
    let slot = locked.slot.clone();
    locked.unlock().await;
    let Applied { outputs, summary } = applied?;

    // The *basis* identifies the inputs and the state after this apply. The reconciler compares it with the stored
    // state, so it is computed from the stored state and not from the state in memory.
    let stored = peek(session.cached_client(), &slot)
        .await
        .map_err(RunError::with_reason(Reason::Interrupted))?;
    let outcome = Outcome::Applied {
        digest: params.digest.clone(),
        basis: plan_basis(&params.inputs_digest, &stored),
        outputs,
        summary,
    };
    Ok(result_with_state(Ok(outcome), &slot, &stored))
}

/// The steps that the run takes while it holds the state lock.
async fn confirm_and_apply(
    session: &RunSession,
    locked: &LockedState,
    params: &ApplyParams,
    sidecars: Option<&SidecarGuard>,
    report: &mut Option<ReplicaReport>,
) -> Result<Applied, RunError> {
    // Check the backends before the confirmation. A slow backend then cannot delay an apply that the gate has already
    // admitted, and an apply that the replica blocks leaves no Run object.
    let (backend, replica_problem) = Box::pin(check_backends(session, locked, params)).await?;
    if replica_problem.is_some() {
        *report = replica_problem;
        return Err(RunError::Abandoned);
    }

    locked.confirm(session).await?;
    backend
        .accept(&locked.store, params.reviewed)
        .await
        .map_err(RunError::with_reason(Reason::ApplyFailed))?;
    apply(session, locked, params, sidecars, report).await
}

/// Checks the module's backend and the replica for other writers. Returns a `ReplicaReport` only if the apply must
/// wait, for example because the replica is locked.
///
/// Fails if the Workspace has no state but a backend may have one, or if the backend has changes that the plan did not
/// report.
async fn check_backends(
    session: &RunSession,
    locked: &LockedState,
    params: &ApplyParams,
) -> Result<(BackendCheck, Option<ReplicaReport>), RunError> {
    let own = &locked.stored;
    let mut backend = BackendCheck::default();
    let has_backend = backend_check::is_needed(session, own);
    let is_needed =
        session.settings.replica.is_some() || has_backend || StateEvidence::Occupied.counts_in(session, own);
    if !is_needed {
        return Ok((backend, None));
    }

    let (bundle, binding) = match load_verified(session, own, params).await {
        Ok(stored) => (stored.bundle, stored.notes.binding),
        // An outdated plan is a failure only if the reconciler still wants it applied. Otherwise `confirm` abandons the
        // run.
        Err(error) => {
            locked.confirm(session).await?;
            return Err(error);
        }
    };

    let planned = Configuration::Current(SourceFiles::Inline(bundle.clone()));
    elsewhere::check_vacancy(session, own, &planned, &params.inputs).await?;
    if has_backend {
        let ledger = Ledger::parse(locked.store.replica_record().await);
        backend = backend_check::run(session, &own.state, &ledger, &planned, &params.inputs).await;
    }

    if !backend.is_covered_by(session, binding.as_deref()) {
        return Err(RunError::Superseded {
            digest: params.digest.clone(),
            message: "Another tool wrote the state in the backend after the plan was created.".to_owned(),
        });
    }

    let inputs = require_inputs(&params.inputs, Reason::ApplyFailed)?;
    let credentials = session.credentials(inputs, Reason::ApplyFailed).await?;
    // A replica with invalid settings does not block the apply. `apply` opens it again and reports the problem.
    let Some(Ok(replica)) = Replica::open(session, &bundle, inputs, &credentials) else {
        return Ok((backend, None));
    };
    let problem = replica.check(&locked.store, &own.state).await.err();
    Ok((backend, problem.filter(|problem| problem.phase.holds_applies())))
}

/// Waits for a slot in the queue. A large apply gives that slot back, waits for its turn among the large runs, and
/// then waits for a slot again.
async fn admit(
    session: &RunSession,
    params: &ApplyParams,
) -> Result<(Admission, Option<LargePlanPermit>), RunError> {
    let admission = session.admit().await?;
    if !Box::pin(is_large(session, params)).await {
        return Ok((admission, None));
    }

    drop(admission);
    let stop = &session.handle.stop;
    let turn = until_stopped(stop, admit_large_apply())
        .await
        .ok_or_else(cancelled_in_queue)?;
    Ok((session.admit().await?, Some(turn)))
}

/// Whether the stored plan is large compared with the container's memory limit. Without a limit, no plan is large. A
/// plan that cannot be loaded is not large either; its error is reported later, under the lock.
async fn is_large(session: &RunSession, params: &ApplyParams) -> bool {
    if container_memory_limit().is_none() {
        return false;
    }

    let size = stored_plan::size(session, &params.digest).await;
    size.is_some_and(|size| session.env.shared.runner.evaluation.is_large_plan(size))
}

/// Waits for exclusive use of the plan's sidecars. Errors are reported later, under the lock.
async fn reserve_sidecars(session: &RunSession, params: &ApplyParams) -> Option<SidecarGuard> {
    let inputs = params.inputs.get().ok()?;
    if inputs.sidecars.is_empty() {
        return None;
    }

    let stored = stored_plan::load(session, &params.digest).await.ok()??;
    Some(session.sidecar_settings(inputs).take_sidecars(&stored.plan).await)
}

/// Loads the plan and checks that it is the approved one and still fits the state.
async fn load_verified(
    session: &RunSession,
    state: &Recovered,
    params: &ApplyParams,
) -> Result<StoredPlan, RunError> {
    let superseded = |message: &str| RunError::Superseded {
        digest: params.digest.clone(),
        message: message.to_owned(),
    };
    let stored = stored_plan::load(session, &params.digest)
        .await
        .map_err(|diags| superseded(&format_errors(&diags)))?
        .ok_or_else(|| superseded("The plan is no longer stored."))?;
    if stored.plan.stale_state_error(&state.state).is_some() {
        return Err(superseded("The state changed after the plan was created."));
    }

    let no_files = Changes::default();
    let written = stored.written.as_ref().unwrap_or(&no_files);
    let coverage = stored.notes.coverage();
    let digest = stored_plan::digest(session, state, &stored.plan, &stored.bundle, written, &coverage);
    if digest != params.digest {
        return Err(superseded(
            "The stored plan does not match its digest, or its approval was already used.",
        ));
    }

    // The input digest of a deleted Workspace does not cover its Secrets, so the reconciler may not have noticed that
    // one of them now selects another host or account.
    if let (Some(reviewed), Ok(inputs)) = (&stored.notes.destinations, params.inputs.get()) {
        let current = Destinations::of(inputs, &session.env.keys);
        if let Some(changes) = describe_changes(&reviewed.changed_secrets(&current.secrets)) {
            return Err(superseded(&changes));
        }
    }

    if !params.reviewed && !state.uncertain.is_empty() {
        return Err(superseded(
            "An earlier run left changes whose outcome is unknown.",
        ));
    }
    Ok(stored)
}

/// Verifies and applies the plan of a confirmed run. Sets `report` to the last result of writing the replica.
async fn apply(
    session: &RunSession,
    locked: &LockedState,
    params: &ApplyParams,
    sidecars: Option<&SidecarGuard>,
    report: &mut Option<ReplicaReport>,
) -> Result<Applied, RunError> {
    let StoredPlan {
        mut plan,
        bundle,
        written,
        notes,
    } = load_verified(session, &locked.stored, params).await?;

    // The stored state and the plan's two states mostly have the same objects, so sharing them saves memory.
    plan.previous_state.share_objects(&locked.stored.state);
    plan.prior_state.share_objects(&plan.previous_state);

    // Fail if the resources may be tracked in another state. A plan that was created in `PlanOnly` mode has skipped
    // this check.
    elsewhere::check_plan(session, &locked.slot, &locked.stored, &plan, &bundle).await?;
    let inputs = require_inputs(&params.inputs, Reason::ApplyFailed)?;
    let ephemeral = ephemeral_values(params, inputs, &plan, &bundle)?;

    // `written` is `None` only for a plan in the first storage format, which named its working directory differently.
    let workdir_name = match written {
        Some(_) => session.workdir_name(&bundle, &locked.stored.state),
        None => format_1_name(&session.workspace.uid, &bundle),
    };
    let files = Snapshot::of(&bundle).with(written.unwrap_or_default());
    let workdir = session.workdir(&workdir_name, &files, Reason::ApplyFailed)?;
    let credentials = session.credentials(inputs, Reason::ApplyFailed).await?;

    renewal::retire_before_apply(session, params);
    let mut settings = session.runner_settings(inputs, &workdir, &credentials);
    let destroys = plan.options.mode == ashlar_plan::Mode::Destroy;
    let remote_states = RemoteStates::for_run(session, &locked.stored.state, destroys).await;
    settings.states = Some(remote_states.clone());
    // The run has already reserved the sidecars, so the runner must not wait for them again.
    if sidecars.is_some() {
        settings = settings.without_sidecar_locks();
    }

    let handle = &session.handle;
    let operations = plan.changes.iter().map(operation_count);
    handle.set_total(operations.sum::<usize>() + plan.invocations.len());

    let change = format!("{:?} {}", plan.options.mode, params.inputs_digest);
    let record = initial_record(session, locked, notes.baseline);
    let start = ApplyStart {
        session,
        locked,
        digest: &params.digest,
        change,
        record: &record,
    };
    let hooks = RunHooks::new(&notes.preserved);
    let check = notes
        .destinations
        .as_ref()
        .map(|reviewed| DestinationCheck::new(&start, reviewed, &hooks));
    // `begin` consumes the approval. Normally the engine calls it through `check`, after verifying that the providers
    // use the same hosts and accounts as in the reviewed plan. A plan from an earlier release does not record these
    // destinations, so it has no `check`, and `begin` is called here.
    if check.is_none() {
        start
            .begin()
            .await
            .map_err(RunError::with_reason(Reason::ApplyFailed))?;
    }

    // The guard finds the outputs that contain secrets, and so must not appear in the status or in a ConfigMap.
    let guard = OutputGuard {
        exposure: notes.exposure.as_ref(),
        plan: &plan,
        unmarked: &|| {
            let of_providers = providers::of_run(&hooks.provider_arguments(), inputs, &plan);
            [of_providers, remote_states.withheld()].concat()
        },
        earlier: (&locked.stored.state, &record.baseline),
    };
    let saved = Notify::new();
    let store = GuardedStore {
        saved: &saved,
        store: &locked.store,
        guard: &guard,
        record: &record,
    };
    let request = ApplyRequest {
        plan: &[],
        inputs: ephemeral,
        sources: Sources::new(),
        env: credentials.env(inputs),
        folder: workdir.root(&bundle),
        confines: Some(workdir.path().to_owned()),
        held: bundle.directory_paths(),
        store: &store,
        stop: &handle.stop,
        patience: session.env.shared.grace_periods,
    };

    let public_env = credentials.public_env(inputs);
    let unmarked = notes.exposure.iter().flat_map(|exposure| &exposure.unmarked);
    let secrets: Vec<_> = unmarked.map(|secret| secret.text.clone()).collect();
    let extensions = Extensions::default()
        .with_secrets(&secrets)
        .with_public_env(&public_env)
        .with_hooks(&hooks);
    let extensions = match &check {
        Some(check) => extensions.with_preflight(check),
        None => extensions,
    };

    let watchdog = tokio::spawn(stop_after(session.timeout, handle.clone()));
    let work = Box::pin(async {
        tokio::select! {
            outcome = apply_decoded(&settings, &plan, request, &**handle, extensions) => Ok(outcome),
            error = abort_when_overdue(&handle.stop) => Err(error),
        }
    });
    let (mut outcome, replica_report) = match Replica::open(session, &bundle, inputs, &credentials) {
        Some(Ok(replica)) => {
            let (outcome, replicated) = run_blocking(replica.follow(&locked.store, &saved, work));
            (outcome, Some(replicated))
        }
        Some(Err(problem)) => (run_blocking(work), Some(problem)),
        None => (run_blocking(work), None),
    };
    *report = replica_report;
    watchdog.abort();

    if let Some(check) = &check
        && !check.has_begun()
    {
        return Err(not_begun(session, params, check, outcome?, inputs));
    }
    if let Ok(outcome) = &mut outcome {
        let directory = AppliedDirectory {
            workdir: &workdir,
            bundle: &bundle,
            initial: &files,
            restored: &notes.restored,
            is_complete: plan.is_complete() && plan.options.mode == ashlar_plan::Mode::Normal,
        };
        kept_files::keep(session, &locked.store, directory, &inputs.redactor, outcome).await;
    }
    conclude(session, &locked.stored, outcome?, inputs, &guard)
}

/// The current values of the plan's ephemeral variables, which are not stored with it.
fn ephemeral_values(
    params: &ApplyParams,
    inputs: &RunInputs,
    plan: &Plan,
    bundle: &Bundle,
) -> Result<ParsedValues, RunError> {
    let tfvars = bundle.tfvars_files();
    match params.inputs {
        Inputs::Complete(_) => variables::ephemeral(plan, &inputs.variables, tfvars).map_err(|diags| {
            let message = inputs.redactor.errors(&diags, &Sources::new());
            RunError::failed(Reason::ApplyFailed, message)
        }),
        Inputs::Remaining(_) => Ok(variables::remaining_ephemeral(plan, &inputs.variables, tfvars)),
    }
}

/// The record that is stored when the apply begins. It marks the *kept files*, which an apply writes and later runs
/// receive, as unfinished. The mark remains until this apply has stored its files.
fn initial_record(session: &RunSession, locked: &LockedState, mut baseline: Option<Baseline>) -> StateRecord {
    if let Some(files) = baseline.as_mut().and_then(|baseline| baseline.files.as_mut()) {
        kept_files::UNFINISHED.clone_into(files);
    }
    locked.next_record(session, baseline, None)
}

/// The number of create, update and delete operations that a change needs.
fn operation_count(change: &Change) -> usize {
    match change.action {
        _ if change.address.resource.resource.mode != Mode::Managed => 0,
        Action::NoOp | Action::Read | Action::Forget => 0,
        Action::Create | Action::Update | Action::Delete | Action::ForgetThenCreate => 1,
        Action::DeleteThenCreate | Action::CreateThenDelete => 2,
    }
}

/// Why an apply ended before it consumed its approval. The plan remains pending, unless it is outdated.
fn not_begun(
    session: &RunSession,
    params: &ApplyParams,
    check: &DestinationCheck<'_>,
    outcome: ApplyOutcome,
    inputs: &RunInputs,
) -> RunError {
    const UNUSED: &str = "The apply failed before it changed anything, so it did not use up an approval.";

    let redactor = inputs.redactor.with_engine(outcome.redact);
    if let Some(message) = check.refusal() {
        return RunError::Superseded {
            digest: params.digest.clone(),
            message: redactor.redact(&message),
        };
    }

    let handle = &session.handle;
    let diags = without_migration_advice(outcome.diags);
    handle.set_diagnostics(&diags, &outcome.sources, &redactor);

    let cause = if handle.timed_out() {
        "The providers were not ready within spec.timeout.".to_owned()
    } else if diags.has_errors() && !handle.stop.is_set() {
        redactor.errors(&diags, &outcome.sources)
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
fn conclude(
    session: &RunSession,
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
        let errors = redactor.errors(&diags, &outcome.sources);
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

/// Stops the run after `timeout`. No further operation then starts, and those in progress finish and are recorded.
async fn stop_after(timeout: Duration, handle: Arc<RunHandle>) {
    tokio::time::sleep(timeout).await;
    handle.time_out();
}

/// Waits for a stop, then for the providers' grace period and [`ABORT_AFTER`], and returns the error that aborts the apply.
async fn abort_when_overdue(stop: &StopFlag) -> RunError {
    until_stopped(stop, std::future::pending::<()>()).await;

    let provider_grace = Duration::from_millis(stop.grace().map_or(0, |[_, end_after_ms]| end_after_ms));
    let limit = provider_grace + ABORT_AFTER;
    tokio::time::sleep(limit).await;

    let message = format!(
        "The apply was aborted because the state could not be saved within {} seconds after it was \
         cancelled or timed out. The next run recovers the completed changes from the journal.",
        limit.as_secs()
    );
    RunError::failed(Reason::Interrupted, message)
}
