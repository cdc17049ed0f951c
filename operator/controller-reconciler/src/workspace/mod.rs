//! The Workspace reconciler.
//!
//! # A reconcile
//!
//! A reconcile takes these steps, each of which is a module. `observe`, `obstacles` and `decide` are pure, and a model
//! check covers `obstacles` and `decide`.
//!
//! | Step | I/O | Result |
//! |---|---|---|
//! | `suspension` | writes | a suspension is recorded, restored after a sync, or ended |
//! | `operations::intake` | writes | new Operations are accepted or failed, and those that need no plan are carried out |
//! | `read` | reads | the stored state, the referenced objects, policies, approvals and what GitOps tools intend |
//! | `observe` | none | an `Observation`, and a draft status that includes the result of a finished run |
//! | `checks` | writes | the checks of the pending plan are started or collected; the observation and the draft get their results |
//! | `obstacles` | none | everything that denies, delays or needs approval for the next step, in order |
//! | `decide` | none | one `Decision`: the next step, or the first obstacle that stops it |
//! | `act` | writes | outputs, copies of inputs and keys, a started or cancelled run, finalizer, annotations |
//! | `status` | writes | the status of the Workspace and its Operations, events and Run objects |
//!
//! Anything slow is a *run*, which the reconciler starts through an `Executor` and never waits for. The
//! executor retains a run's result until the status records it.
//!
//! Reads go through a cache, which a deletion and the confirmation of an apply bypass. In two cases, a reconcile reads
//! twice:
//!
//! - To find out whether a periodic check delays more urgent work. That is a drift check, or a *replica check*, which
//!   examines the copy of the state in an external backend.
//! - To verify a problem that an outdated cache could explain.
//!
//! The other modules support these steps:
//!
//! | Module | Content |
//! |---|---|
//! | `context` | The clients, caches, keys and options that all reconciles share |
//! | `observation`, `decision` | The input and the output of `decide` |
//! | `memo` | What this process remembers about a Workspace between reconciles |
//! | `schedule` | Intervals, backoffs, and the delay before the next reconcile |
//! | `lookups` | When to poll a source, and when Workspaces can share one request to its server |
//! | `foreign_apply` | Postpones fetches while another replica applies the Workspace |
//! | `own_writes` | Skips a reconcile that only the operator's own status write would cause |
//! | `run_request` | The parts of a run request that a Workspace's own runs and previews have in common |
//! | `proposal` | Builds the request for the preview of a pull request, and forecasts the gate's decision |
//! | `error` | The errors that abort a reconcile |
//!
//! # The path of one change
//!
//! A change takes several reconciles. The steps have the same numbers as in `ARCHITECTURE.md`.
//!
//! 1. **Resolve.** [`crate::resolve`] computes the *input digest*, a keyed hash of the files, variables, environment
//!    and plan settings. A new input digest invalidates the current plan.
//! 2. **Fetch.** A run downloads remote sources and modules. Nothing is applied while a newer revision is known but not
//!    fetched.
//! 3. **Plan.** A run stores the encrypted plan, evaluates the rules of PlanPolicies, and reports the *plan digest*,
//!    which a user approves.
//! 4. **Check.** If a rule of a PlanPolicy has a *check*, a container examines the masked plan; see `checks`.
//! 5. **Gate.** The obstacles and the decision together are called the *gate*. Approvals remove the obstacles that need
//!    them, and the apply starts when no other obstacle stops it.
//! 6. **Confirm.** The run locks the state and waits. The reconciler reads everything and decides again, and either
//!    confirms or cancels the run. That reconcile does nothing else; see `act::confirm`.
//! 7. **Apply.** The run verifies the stored plan against its digest, records the approval as consumed, and applies the
//!    plan.
//! 8. **Report.** `status` writes the result to the status, and publishes the events and Run objects.
//!
//! An Operation that edits the state takes steps 3 to 8, with a plan whose stored form is the new state.
//!
//! # Replicas of the operator
//!
//! Each Workspace has one owner among the operator's live replicas, chosen by rendezvous hashing. Ownership only
//! divides the work. While replicas disagree about the owner, the state's Lease prevents concurrent runs, and the
//! replica that holds the Lease reports the progress. A replica that loses a Workspace finishes its run and publishes
//! the result.
//!
//! The word *replica* has a second, unrelated meaning in this crate: the *state's replica* is a copy of the state in an
//! external backend; see `observe::replica`.

mod act;
mod checks;
pub mod context;
mod decide;
mod decision;
pub mod error;
mod foreign_apply;
mod lookups;
mod memo;
mod observation;
mod observe;
mod obstacles;
mod operations;
pub mod own_writes;
pub mod proposal;
pub(crate) mod read;
mod run_request;
mod schedule;
mod status;
mod suspension;

use std::{
    sync::atomic::Ordering,
    time::{Duration, Instant},
};

use ashlar_api::{StateStatus, Workspace};
use ashlar_controller_model::{
    kubernetes::workspace_ref::WorkspaceRef,
    run::{
        request::RunKind,
        run_state::{Run, RunState},
    },
};
use ashlar_controller_telemetry::{metrics::ReconcileResult, spans};
use jiff::Timestamp;
use kube::runtime::controller::Action;
use tracing::Instrument;

pub use self::{
    act::markers::annotate,
    lookups::{has_push_request, push_request},
    operations::orphans::report_orphaned_operation,
    status::history::record::finished_plan,
};
use self::{
    act::{ActionOutcome, act, confirm, fetch, key_copy, markers, outputs, rejections, retained},
    context::Context,
    decide::{background, decide, preempts_drift_check, preempts_replica_check, recheck_after},
    decision::Decision,
    error::ReconcileError,
    memo::Memo,
    observation::Observation,
    observe::{Observed, comparison, observe},
    obstacles::obstacle::Poll,
    operations::intake::Intake,
    read::{
        Uncached,
        gitops::read_sync_wait,
        read_snapshot,
        undecodable::{self, Read, Undecodable},
        watched_objects,
    },
    schedule::{Schedule, requeue_after},
    status::OTHER_REPLICA_POLL,
};

/// How often the Pod of a Job is checked. A Job's own reports trigger a reconcile immediately.
const JOB_POLL: Duration = Duration::from_secs(5);
const QUICK_JOB_POLL: Duration = Duration::from_millis(250);
/// The delay after a write that conflicted with another one.
const CONFLICT_RETRY: Duration = Duration::from_millis(500);
/// The delay after any other failed reconcile.
const ERROR_RETRY: Duration = Duration::from_secs(10);

/// Reconciles a Workspace that this replica owns or still has a run for. Others are skipped without an API
/// request.
///
/// `version` is the resource version of its latest watch event.
pub async fn reconcile_if_owned(
    context: &Context,
    namespace: &str,
    name: &str,
    uid: &str,
    version: Option<&str>,
) -> Result<Action, ReconcileError> {
    let is_owner = context.ownership.owns(namespace, name) && !context.draining.load(Ordering::SeqCst);

    // Skip the reconcile if its only cause is the operator's own status write.
    if is_owner && let Some(delay) = context.own_writes.take(namespace, name, version) {
        return Ok(Action::requeue(delay));
    }
    if is_owner || context.executor.has_local_run(uid) {
        return reconcile(context, namespace, name).await;
    }

    // Another replica owns the Workspace, or this one is shutting down.
    context.executor.reject_orphans(namespace, name, Some(uid)).await;
    context.forget(namespace, name, uid).await;
    Ok(Action::await_change())
}

/// Moves a Workspace one step towards its desired state.
pub async fn reconcile(context: &Context, namespace: &str, name: &str) -> Result<Action, ReconcileError> {
    context.own_writes.begin(namespace, name);
    let change_count = context.index.change_count();

    let work = async {
        match undecodable::read(&context.cached_client, namespace, name)
            .await
            .map_err(ReconcileError::api("read the Workspace"))?
        {
            Read::Decoded(workspace) => {
                let uid = workspace.metadata.uid.as_deref();
                context.executor.reject_orphans(namespace, name, uid).await;
                context.executor.discard_orphaned_job(namespace, name, uid).await;
                return reconcile_decoded(context, *workspace).await;
            }
            Read::Undecodable(object) => reconcile_undecodable(context, namespace, name, *object).await?,
            Read::NotFound => context.forget_missing(namespace, name).await,
        }
        Ok(Action::await_change())
    };

    let started = Instant::now();
    let result = work.instrument(spans::reconcile(namespace, name)).await;
    let label = match &result {
        Ok(_) => ReconcileResult::Succeeded,
        Err(error) if error.is_conflict() => ReconcileResult::Conflict,
        Err(_) => ReconcileResult::Failed,
    };
    context.metrics().record_reconcile(label, started.elapsed());
    context
        .metrics()
        .workspaces
        .record_attempt(namespace, name, result.is_err());

    // The index maps each referenced object to the Workspaces that its watch events must reconcile. Some objects, such
    // as indirect dependencies, enter the index only after they are read. A change between the read and the indexing
    // triggers no reconcile, so start one here.
    if result.is_ok() && context.index.has_changes_since(namespace, name, change_count) {
        context.own_writes.forget(namespace, name);
        return Ok(Action::requeue(Duration::ZERO));
    }
    result
}

/// Takes the steps of a reconcile, in the order of the table at the top of this file.
async fn reconcile_decoded(context: &Context, mut workspace: Workspace) -> Result<Action, ReconcileError> {
    let reference = WorkspaceRef::of(&workspace);
    let WorkspaceRef {
        namespace, name, uid, ..
    } = &reference;
    let workspace_metrics = &context.metrics().workspaces;
    workspace_metrics.observe(&workspace, ashlar_clock::now());
    context.index.set(namespace, name, watched_objects(&workspace));
    let run = unrecorded_run(context, &workspace, &reference).await?;

    if let Some(run) = &run
        && Box::pin(foreign_apply::discard_fetch(context, &workspace, run)).await?
    {
        return Ok(Action::requeue(OTHER_REPLICA_POLL));
    }

    // Handle the requests of users that need no observation.
    if let Some(delay) = Box::pin(suspension::update(context, &mut workspace)).await? {
        return Ok(Action::requeue(delay));
    }
    let intake = operations::intake::run(context, &mut workspace, run.as_ref()).await?;

    // Handle a run that cannot continue by itself: a Job whose Pod has not started, or an apply that awaits
    // confirmation.
    if let Some(run) = &run {
        if is_outdated_pending_job(run, &workspace) {
            context.executor.cancel(&run.info).await?;
            return Ok(Action::requeue(Duration::ZERO));
        }
        if matches!(run.state, RunState::AwaitingConfirmation { .. }) {
            return confirm_or_cancel(context, workspace, run, &intake).await;
        }
    }

    // A drift check or a check of the state's replica gives way to more urgent work.
    let now = ashlar_clock::now();
    let memo = context.memos.update(&workspace, run.as_ref(), now);
    let check_poll = match &run {
        Some(run) => preempt_periodic_check(context, &workspace, run, &memo, now).await?,
        None => None,
    };

    // Read and observe. If the state's previous Workspace was suspended, this Workspace inherits the suspension, and
    // must record it before any decision.
    let mut observed = read_and_observe(context, workspace, run, &memo, now).await;
    let inherited = observed
        .observation
        .suspension
        .take_if(|found| found.is_inherited);
    if let Some(inherited) = inherited {
        let delay = Box::pin(suspension::retain(context, &mut observed.workspace, &inherited)).await?;
        return Ok(Action::requeue(delay.unwrap_or_default()));
    }
    Box::pin(checks::advance(context, &mut observed)).await;
    observed.observation.outputs_error = outputs::publish(context, &observed).await.err();
    fetch::note_inputs(context, &observed);

    // Decide.
    let decision = decide(&observed.observation);
    tracing::debug!(?decision, "decided");
    if matches!(decision, Decision::Fetch(_))
        && Box::pin(foreign_apply::is_in_progress(context, &observed.workspace)).await?
    {
        return Ok(Action::requeue(OTHER_REPLICA_POLL));
    }
    add_sync_wait(context, &mut observed, &decision).await;
    if let Some(recheck) = recheck_after(&observed.observation, &decision) {
        context.memos.set_recheck(uid, recheck);
    }

    // Update the objects that must be current before the status is written or a run starts.
    rejections::conclude(context, &observed).await?;
    retained::update(context, &observed).await;
    key_copy::update(context, &observed).await;
    operations::report(context, &observed, &decision).await?;
    if must_publish_first(&observed, &decision) {
        let retry = status::publish(context, &observed, &decision).await?;
        return Ok(Action::requeue(retry.unwrap_or_default()));
    }

    // Act, and report it in the status.
    let retry = match act(context, &observed, &decision).await? {
        ActionOutcome::Deleted => return Ok(Action::await_change()),
        ActionOutcome::SkipStatus => status::blocks_actions(&observed).then_some(Duration::ZERO),
        ActionOutcome::PublishStatus => status::publish(context, &observed, &decision).await?,
    };
    if retry.is_none()
        && let Some(background_run) = background(&observed.observation, &decision)
    {
        act(context, &observed, &background_run).await?;
    }
    markers::update(context, &observed, &decision).await?;

    // Schedule the next reconcile.
    let mut delay = retry.unwrap_or_else(|| regular_delay(&observed, &decision, check_poll));
    let is_blocked = intake.is_incomplete || has_transient_obstacle(&decision);
    if let Some(early_retry) = context.memos.early_retry(uid, is_blocked, now) {
        delay = delay.min(early_retry);
    }
    context.own_writes.finish(namespace, name, delay);
    Ok(Action::requeue(delay))
}

/// Returns the Workspace's run. A Job whose result the status already records is removed instead.
async fn unrecorded_run(
    context: &Context,
    workspace: &Workspace,
    reference: &WorkspaceRef,
) -> Result<Option<Run>, ReconcileError> {
    let WorkspaceRef {
        namespace, name, uid, ..
    } = reference;
    let Some(run) = context.executor.current(namespace, name, uid).await? else {
        return Ok(None);
    };

    let status = workspace.status.as_ref();
    let last_job = status.and_then(|status| status.last_job.as_ref());
    if run.is_job && last_job == Some(&run.info.job_name()) {
        context.executor.remove(&run.info).await?;
        return Ok(None);
    }
    Ok(Some(run))
}

/// Whether the spec was edited while the run's Pod has not started. The edit may fix what prevents the start.
fn is_outdated_pending_job(run: &Run, workspace: &Workspace) -> bool {
    run.pending.is_some() && Some(run.info.generation) != workspace.metadata.generation
}

/// Answers a run that holds the state lock and awaits confirmation.
async fn confirm_or_cancel(
    context: &Context,
    workspace: Workspace,
    run: &Run,
    intake: &Intake,
) -> Result<Action, ReconcileError> {
    // If the Operations could not be listed, one of them may be a request to cancel this apply.
    let may_be_cancelled = intake.is_incomplete && run.info.approval().is_some();
    if intake.is_cancelled || may_be_cancelled {
        context.executor.cancel(&run.info).await?;
    } else {
        confirm::answer(context, workspace, &run.info, run.is_job).await?;
    }

    if run.is_job {
        Ok(Action::requeue(JOB_POLL))
    } else {
        Ok(Action::await_change())
    }
}

/// Cancels `run` if it is a drift check or a replica check that delays other work.
///
/// If a low-priority drift check continues, returns the delay after which to look for more urgent work again.
async fn preempt_periodic_check(
    context: &Context,
    workspace: &Workspace,
    run: &Run,
    memo: &Memo,
    now: Timestamp,
) -> Result<Option<Duration>, ReconcileError> {
    let Some(is_preempted) = preemption_rule(run) else {
        return Ok(None);
    };

    // Observe the Workspace as if it had no run, because the snapshot of a Workspace with an active run has no inputs
    // or approvals.
    let snapshot = read_snapshot(context, Uncached::Nothing, workspace.clone(), None, memo, now);
    let mut idle = Box::new(observe(Box::pin(snapshot).await));
    Box::pin(checks::advance(context, &mut idle)).await;

    // The status records the results of PlanPolicy checks only between runs, so a new result also ends the run.
    let has_new_results = !checks::are_recorded(&idle);
    if has_new_results || is_preempted(&idle.observation) {
        context.executor.cancel(&run.info).await?;
        return Ok(None);
    }
    if !run.info.is_low_priority {
        return Ok(None);
    }

    let waiting = Decision::Watch(run.info.kind);
    let delay = requeue_after(&idle.observation, &waiting, Schedule::of(workspace));
    Ok(Some(delay))
}

/// If the decision is to wait, finds out whether an Argo CD sync and the Workspace wait for each other.
async fn add_sync_wait(context: &Context, observed: &mut Observed, decision: &Decision) {
    let Some(obstacle) = decision.obstacle() else {
        return;
    };

    let read = read_sync_wait(
        context,
        &observed.workspace,
        &observed.observation,
        &observed.awaited_dependencies,
        obstacle,
    );
    observed.observation.sync_wait = Box::pin(read).await;
}

/// The delay before the next reconcile, if no write must be retried. `check_poll` comes from
/// [`preempt_periodic_check`].
fn regular_delay(observed: &Observed, decision: &Decision, check_poll: Option<Duration>) -> Duration {
    if let Some(run) = observed.run.as_ref().filter(|run| run.is_job) {
        return if run.needs_quick_poll {
            QUICK_JOB_POLL
        } else {
            JOB_POLL
        };
    }

    let schedule = Schedule::of(&observed.workspace);
    check_poll.unwrap_or_else(|| requeue_after(&observed.observation, decision, schedule))
}

fn has_transient_obstacle(decision: &Decision) -> bool {
    let obstacle = decision.obstacle();
    obstacle.is_some_and(|obstacle| obstacle.poll == Poll::Transient)
}

/// If `run` is a drift check or a replica check that can be cancelled for other work, returns the function that decides
/// whether to cancel it. That function takes the observation of the Workspace without the run.
fn preemption_rule(run: &Run) -> Option<fn(&Observation) -> bool> {
    match (run.info.kind, &run.state) {
        (_, RunState::Finished(_)) => None,
        (RunKind::Replicate, _) => Some(preempts_replica_check),
        (_, RunState::Started) if run.info.is_low_priority => Some(preempts_drift_check),
        _ => None,
    }
}

/// Reads a snapshot and observes it. The reads use the cache, unless the Workspace is being deleted or has a Job.
async fn read_and_observe(
    context: &Context,
    workspace: Workspace,
    run: Option<Run>,
    memo: &Memo,
    now: Timestamp,
) -> Observed {
    let read = |uncached, workspace, run| read_snapshot(context, uncached, workspace, run, memo, now);

    let is_deleted = workspace.metadata.deletion_timestamp.is_some();
    let has_job = run.as_ref().is_some_and(|run| run.is_job);
    if is_deleted || has_job {
        return observe(read(Uncached::All, workspace, run).await);
    }

    let observed = observe(read(Uncached::Nothing, workspace, run).await);

    // A state conflict, or an input error just after an edit, may only come from an outdated cache. Read again without
    // the cache before reporting it.
    let is_new_spec = observed.workspace.metadata.generation != Some(observed.status.observed_generation);
    let lacks_inputs = matches!(observed.observation.inputs, Some(Err(_)));
    if observed.observation.conflict.is_some() || (is_new_spec && lacks_inputs) {
        return observe(read(Uncached::All, observed.workspace, observed.run).await);
    }
    observed
}

/// Whether the status must be written before the decided run starts.
///
/// A run starts only after the status records:
///
/// - The previous run's result, which could otherwise be lost.
/// - The current state. Otherwise, a state that the run deletes could look like a lost one.
/// - The *holds*: the changes that need approval in later plans, for example after a rejection.
/// - The *continuation*: an interrupted apply that can continue without a new approval.
/// - The results of the checks, which the confirmation of an apply needs.
/// - The wait for a comparison with the state's replica. After the run, a restored state looks like the Workspace's own.
fn must_publish_first(observed: &Observed, decision: &Decision) -> bool {
    let stored = observed.workspace.status.as_ref();
    let draft = &observed.status;
    let stored_state = stored.and_then(|status| status.state.as_ref());
    let stored_continuation = stored.and_then(|status| status.continuation.as_ref());
    let stored_holds_version = stored.map_or(0, |status| status.holds_version);

    let is_recorded = is_same_state(stored_state, draft.state.as_ref())
        && stored_continuation == draft.continuation.as_ref()
        && checks::are_recorded(observed)
        && (!comparison::is_awaited(draft) || stored.is_some_and(comparison::is_awaited))
        && stored_holds_version == draft.holds_version;
    let has_news = observed.result().is_some() || observed.observation.is_cancelled || !is_recorded;

    decision.run_kind().is_some() && has_news
}

/// Whether two statuses describe the same version of a state. The lists of addresses are not compared: an older CRD
/// drops them, so a run that waited for the status to record them would never start.
fn is_same_state(stored: Option<&StateStatus>, draft: Option<&StateStatus>) -> bool {
    let (Some(stored), Some(draft)) = (stored, draft) else {
        return stored.is_none() && draft.is_none();
    };

    stored.secret == draft.secret
        && stored.lineage == draft.lineage
        && stored.serial == draft.serial
        && stored.resource_count == draft.resource_count
}

/// Handles a Workspace whose spec does not match the schema. It must not affect other Workspaces.
async fn reconcile_undecodable(
    context: &Context,
    namespace: &str,
    name: &str,
    object: Undecodable,
) -> Result<(), ReconcileError> {
    context
        .metrics()
        .workspaces
        .set_undecodable(namespace, name, ashlar_clock::now());

    // An active run must not delay a deletion, and no apply can be confirmed without the spec.
    if let Some(run) = context.executor.current(namespace, name, object.uid()).await?
        && run.result().is_none()
        && (object.is_deleted() || matches!(run.state, RunState::AwaitingConfirmation { .. }))
    {
        // The end of the run triggers the next reconcile.
        context.executor.cancel(&run.info).await?;
        return Ok(());
    }

    object
        .reconcile(&context.client, &context.events)
        .await
        .map_err(ReconcileError::api("update the Workspace"))
}

/// Schedules the retry of a failed reconcile.
pub fn error_policy(namespace: &str, name: &str, error: &ReconcileError) -> Action {
    if error.is_conflict() {
        return Action::requeue(CONFLICT_RETRY);
    }

    spans::reconcile(namespace, name)
        .in_scope(|| tracing::warn!(namespace, name, %error, "reconciliation failed"));
    Action::requeue(ERROR_RETRY)
}

#[cfg(test)]
mod tests;
