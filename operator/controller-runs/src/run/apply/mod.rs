//! Applies a stored plan, after the reconciler has confirmed its approval and the run has verified its digest.
//!
//! In this file, the *replica* is the copy of the state in an external backend, not an operator Pod. The run takes
//! these steps:
//!
//! 1. It waits for its sidecars and for a slot in the queue, and locks the state.
//! 2. It checks the module's backend and the replica for other writers.
//! 3. It waits until the reconciler confirms the approval.
//! 4. It verifies the plan, restores the plan's files, and writes new credential files. If the plan did not find some
//!    objects, it reads them again.
//! 5. It consumes the approval, and the engine applies the plan. Meanwhile, saved states are copied to the replica.
//! 6. It stores the files that the apply wrote, and unlocks the state.
//!
//! | Module | Purpose |
//! |---|---|
//! | `admission` | Waits for the sidecars and the queue |
//! | `verify` | Checks the stored plan, the backend and the replica |
//! | `identity` | Reports the failures that `spec.applyIdentity` may have caused |
//! | `missing_objects` | Reads the missing objects again |
//! | `preflight` | Compares the providers' settings with the plan, and consumes the approval |
//! | `deadline` | Enforces `spec.timeout` |
//! | `outcome` | Builds the result |

mod admission;
mod deadline;
mod identity;
mod missing_objects;
mod outcome;
mod preflight;
mod verify;

use std::sync::atomic::Ordering;

use ashlar_addr::Mode;
use ashlar_api::Reason;
use ashlar_controller_model::{
    run::{
        request::{ApplyParams, Inputs},
        result::{Outcome, RunError, RunResult},
    },
    settings::inputs::RunInputs,
    sources::bundle::Bundle,
    states::{
        baseline::{Baseline, BegunApply, limits},
        replica::ReplicaReport,
        state::plan_basis,
        state_record::StateRecord,
    },
};
use ashlar_diag::Sources;
use ashlar_plan::{Action, Change, Plan};
use ashlar_provider::SidecarGuard;
use ashlar_runner::{ApplyRequest, Extensions, ReadAgainRequest, apply_decoded, until_stopped};
use ashlar_store::kube::{Attempt, peek};
use tokio::sync::Notify;

use self::{
    admission::{admit, reserve_sidecars},
    deadline::{abort_when_overdue, stop_after},
    identity::Reviewed,
    missing_objects::SecondRead,
    outcome::{Applied, conclude, not_begun},
    preflight::{ApplyStart, DestinationCheck},
    verify::{check_backends, load_verified},
};
use super::{
    context::{
        hooks::RunHooks,
        session::{RunSession, cancelled_in_queue, require_inputs, run_blocking},
    },
    elsewhere,
    inputs::{
        kept_files::{self, AppliedDirectory},
        remote_states::RemoteStates,
        variables::{self, ParsedValues},
        workdir::{Snapshot, format_1_name},
    },
    lock::{LockedState, result_with_state},
    output_guard::{GuardedStore, OutputGuard, providers},
    reuse::renewal,
    stored::stored_plan::StoredPlan,
    transfer::replica::Replica,
};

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
    let ordinary = require_inputs(&params.inputs, Reason::ApplyFailed)?;
    let merged = params.identity.as_ref().map(|identity| identity.merge(ordinary));
    let inputs = merged.as_ref().unwrap_or(ordinary);
    let ephemeral = ephemeral_values(params, inputs, &plan, &bundle)?;

    // `written` is `None` only for a plan in the first storage format, which named its working directory differently.
    let workdir_name = match written {
        Some(_) => session.workdir_name(&bundle, &locked.stored.state),
        None => format_1_name(&session.workspace.uid, &bundle),
    };
    let files = Snapshot::of(&bundle).with(written.unwrap_or_default());
    let workdir = session.workdir(&workdir_name, &files, Reason::ApplyFailed)?;
    let credentials = match &merged {
        Some(merged) => session.apply_credentials(merged).await?,
        None => session.credentials(ordinary, Reason::ApplyFailed).await?,
    };
    // No approval covers the replica's settings, so it never gets the apply identity.
    let replica_credentials = match (&merged, &session.settings.replica) {
        (Some(_), Some(_)) => Some(session.credentials(ordinary, Reason::ApplyFailed).await?),
        _ => None,
    };

    renewal::retire_before_apply(session, params);
    let mut settings = session.runner_settings(inputs, &workdir, &credentials);
    let destroys = plan.options.mode == ashlar_plan::Mode::Destroy;
    let remote_states = RemoteStates::for_run(session, &locked.stored.state, destroys).await;
    settings.states = Some(remote_states.clone());
    // The run has already reserved the sidecars, so the runner must not wait for them again.
    if sidecars.is_some() {
        settings = settings.without_sidecar_locks();
    }

    let public_env = credentials.public_env(inputs);
    let unmarked = notes.exposure.iter().flat_map(|exposure| &exposure.unmarked);
    let secrets: Vec<_> = unmarked.map(|secret| secret.text.clone()).collect();
    let extensions = Extensions::default()
        .with_secrets(&secrets)
        .with_public_env(&public_env);
    let reviewed = Reviewed {
        session,
        params,
        plan: &plan,
        bound: notes.destinations.as_ref(),
    };

    let handle = &session.handle;
    let operations = plan.changes.iter().map(operation_count);
    handle.set_total(operations.sum::<usize>() + plan.invocations.len());

    let attempt = if notes.is_recurring {
        Attempt::recurring()
    } else {
        Attempt::new(format!("{:?} {}", plan.options.mode, params.inputs_digest))
    };
    let mut baseline = notes.baseline;
    if let Some(baseline) = &mut baseline
        && plan.options.mode != ashlar_plan::Mode::RefreshOnly
    {
        baseline.begun_apply.get_or_insert_with(|| BegunApply {
            digest: params.digest.clone(),
            limits: limits(&session.settings.plan),
        });
    }
    let record = initial_record(session, locked, baseline);
    let start = ApplyStart {
        session,
        locked,
        digest: &params.digest,
        attempt,
        record: &record,
    };
    let replaced = params
        .identity
        .as_ref()
        .map(|identity| identity.replaced_values(ordinary));
    let replaced = replaced.unwrap_or_default();
    let check_with = |hooks| {
        reviewed
            .bound
            .map(|bound| DestinationCheck::new(&start, bound, hooks, &replaced))
    };

    let read_hooks = RunHooks::new(&notes.preserved);
    if missing_objects::has_any(&plan) {
        let second_read = SecondRead {
            reviewed,
            check: check_with(&read_hooks),
            inputs,
            settings: &settings,
            request: ReadAgainRequest {
                data_sources: &[],
                inputs: ephemeral.clone(),
                env: credentials.env(inputs),
                folder: workdir.root(&bundle),
                confines: Some(workdir.path().to_owned()),
                held: bundle.directory_paths(),
            },
            // The arguments that select the plan's role would not work with the apply identity.
            extensions: extensions.with_hooks(&read_hooks).with_applying(merged.is_some()),
        };
        run_blocking(second_read.confirm())?;
    }

    let hooks = RunHooks::new(&notes.preserved);
    let check = check_with(&hooks);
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
        hides_reads: merged.is_some(),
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

    let extensions = extensions.with_hooks(&hooks);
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
    let replica_credentials = replica_credentials.as_ref().unwrap_or(&credentials);
    let (mut outcome, replica_report) = match Replica::open(session, &bundle, ordinary, replica_credentials) {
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
        return Err(not_begun(reviewed, check, outcome?, inputs));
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
    conclude(session, params, &locked.stored, outcome?, inputs, &guard)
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
