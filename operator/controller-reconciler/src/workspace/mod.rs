//! The Workspace reconciler.
//!
//! | Step | I/O | Result |
//! |---|---|---|
//! | `suspension` | writes | a suspension is recorded, restored after a sync, or ended |
//! | `operations::intake` | writes | new Operations are accepted or failed, and those that need no plan are carried out |
//! | `read` | reads | the stored state, the referenced objects, policies, approvals and what GitOps tools intend |
//! | `observe` | none | an `Observation`, and a draft status that includes the result of a finished run |
//! | `checks` | writes | the checks of the pending plan are started or collected, and their results enter both |
//! | `obstacles` | none | everything that is in the way |
//! | `decide` | none | one `Decision` |
//! | `act` | writes | the outputs, the copies of inputs and keys, a started or cancelled run, the finalizer and markers |
//! | `status` | writes | the status of the Workspace and its Operations, events and Run objects |
//!
//! A reconcile reads a second time if a periodic check may have to give way, and again if a delayed watch could explain a
//! problem. After it has published the status, it can also start a background run. If a run is awaiting confirmation, the
//! reconcile only answers it; see `act::confirm`.

mod act;
mod checks;
pub mod context;
mod decide;
mod decision;
pub mod error;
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

use ashlar_api::{Workspace, WorkspaceStatus};
use ashlar_controller_model::{
    request::RunKind,
    run_state::{Run, RunState},
    workspace_ref::WorkspaceRef,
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
    observe::{Observed, observe},
    obstacles::obstacle::Poll,
    read::{
        Uncached,
        gitops::read_sync_wait,
        read_snapshot,
        undecodable::{self, Read, Undecodable},
        watched_objects,
    },
    schedule::{Schedule, requeue_after},
};

/// How often the Pod of a Job is checked. A Job's own reports trigger a reconcile immediately.
const JOB_POLL: Duration = Duration::from_secs(5);

/// Reconciles a Workspace that this replica owns or still has a run for. Others are skipped without an API request.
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
    if is_owner && let Some(delay) = context.own_writes.take(namespace, name, version) {
        return Ok(Action::requeue(delay));
    }
    if is_owner || context.executor.has_local_run(uid) {
        return reconcile(context, namespace, name).await;
    }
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
    // Some references, such as indirect dependencies, are known only after they are read. No watch reports a change in between.
    if result.is_ok() && context.index.has_changes_since(namespace, name, change_count) {
        context.own_writes.forget(namespace, name);
        return Ok(Action::requeue(Duration::ZERO));
    }
    result
}

async fn reconcile_decoded(context: &Context, mut workspace: Workspace) -> Result<Action, ReconcileError> {
    let WorkspaceRef {
        namespace, name, uid, ..
    } = WorkspaceRef::of(&workspace);
    context
        .metrics()
        .workspaces
        .observe(&workspace, ashlar_clock::now());
    context.index.set(&namespace, &name, watched_objects(&workspace));
    let mut run = context.executor.current(&namespace, &name, &uid).await?;
    let last_job = workspace
        .status
        .as_ref()
        .and_then(|status| status.last_job.as_ref());
    if let Some(recorded) = run.take_if(|run| run.is_job && last_job == Some(&run.info.job_name())) {
        context.executor.remove(&recorded.info).await?;
    }
    if let Some(delay) = Box::pin(suspension::update(context, &mut workspace)).await? {
        return Ok(Action::requeue(delay));
    }
    let intake = operations::intake::run(context, &mut workspace, run.as_ref()).await?;
    // Cancel a pending Job after an edit of the spec, which may fix whatever prevents its Pod from starting.
    if let Some(outdated) = &run
        && outdated.pending.is_some()
        && Some(outdated.info.generation) != workspace.metadata.generation
    {
        context.executor.cancel(&outdated.info).await?;
        return Ok(Action::requeue(Duration::ZERO));
    }
    if let Some(run) = &run
        && matches!(run.state, RunState::AwaitingConfirmation { .. })
    {
        // One of the waiting Operations may cancel the apply.
        match intake.is_cancelled || (intake.is_incomplete && run.info.approval().is_some()) {
            true => context.executor.cancel(&run.info).await?,
            false => confirm::answer(context, workspace, &run.info, run.is_job).await?,
        }
        return Ok(match run.is_job {
            true => Action::requeue(JOB_POLL),
            false => Action::await_change(),
        });
    }
    let now = ashlar_clock::now();
    let memo = context.memos.update(&workspace, run.as_ref(), now);
    let mut next_poll = None;
    if let Some(check) = &run
        && let Some(is_preempted) = preemption_rule(check)
    {
        // A snapshot with an active run has no inputs or approvals, so this one omits the run.
        let snapshot = read_snapshot(context, Uncached::Nothing, workspace.clone(), None, &memo, now);
        let mut idle = Box::new(observe(Box::pin(snapshot).await));
        Box::pin(checks::advance(context, &mut idle)).await;
        // The status records the results of checks only between runs.
        let has_news = !checks::are_recorded(&idle);
        let idle = idle.observation;
        if has_news || is_preempted(&idle) {
            context.executor.cancel(&check.info).await?;
        } else if check.info.is_low_priority {
            let waiting = Decision::Watch(check.info.kind);
            next_poll = Some(requeue_after(&idle, &waiting, Schedule::of(&workspace)));
        }
    }
    let mut observed = read_and_observe(context, workspace, run, &memo, now).await;
    if let Some(inherited) = observed
        .observation
        .suspension
        .take_if(|found| found.is_inherited)
    {
        let delay = Box::pin(suspension::retain(context, &mut observed.workspace, &inherited)).await?;
        return Ok(Action::requeue(delay.unwrap_or_default()));
    }
    Box::pin(checks::advance(context, &mut observed)).await;
    observed.observation.outputs_error = outputs::publish(context, &observed).await.err();
    fetch::note_inputs(context, &observed);
    let decision = decide(&observed.observation);
    tracing::debug!(?decision, "decided");
    if let Some(obstacle) = decision.obstacle() {
        let read = read_sync_wait(
            context,
            &observed.workspace,
            &observed.observation,
            &observed.awaited_dependencies,
            obstacle,
        );
        observed.observation.sync_wait = Box::pin(read).await;
    }
    if let Some(recheck) = recheck_after(&observed.observation, &decision) {
        context.memos.set_recheck(&uid, recheck);
    }

    rejections::conclude(context, &observed).await?;
    retained::update(context, &observed).await;
    key_copy::update(context, &observed).await;
    operations::report(context, &observed, &decision).await?;
    if must_publish_first(&observed, &decision) {
        let retry = status::publish(context, &observed, &decision).await?;
        return Ok(Action::requeue(retry.unwrap_or_default()));
    }
    let retry = match act(context, &observed, &decision).await? {
        ActionOutcome::Deleted => return Ok(Action::await_change()),
        ActionOutcome::SkipStatus => status::blocks_actions(&observed).then_some(Duration::ZERO),
        ActionOutcome::PublishStatus => status::publish(context, &observed, &decision).await?,
    };
    if retry.is_none()
        && let Some(run) = background(&observed.observation, &decision)
    {
        act(context, &observed, &run).await?;
    }
    markers::update(context, &observed, &decision).await?;
    let schedule = Schedule::of(&observed.workspace);
    let poll = observed.run.as_ref().filter(|run| run.is_job).map(|_| JOB_POLL);
    let delay = retry
        .or(poll)
        .or(next_poll)
        .unwrap_or_else(|| requeue_after(&observed.observation, &decision, schedule));
    let is_blocked = intake.is_incomplete
        || decision
            .obstacle()
            .is_some_and(|obstacle| obstacle.poll == Poll::Transient);
    let early = context.memos.early_retry(&uid, is_blocked, now);
    let delay = early.map_or(delay, |early| early.min(delay));
    context.own_writes.finish(&namespace, &name, delay);
    Ok(Action::requeue(delay))
}

/// Returns the rule by which a run gives way to other work, if it is a check that no user waits for.
fn preemption_rule(run: &Run) -> Option<fn(&Observation) -> bool> {
    match (run.info.kind, &run.state) {
        (_, RunState::Finished(_)) => None,
        (RunKind::Replicate, _) => Some(preempts_replica_check),
        (_, RunState::Started) if run.info.is_low_priority && !run.is_job => Some(preempts_drift_check),
        _ => None,
    }
}

/// Reads from the cache, except for a deletion and after a Job. A problem that a delayed watch could explain is verified before it is reported.
async fn read_and_observe(
    context: &Context,
    workspace: Workspace,
    run: Option<Run>,
    memo: &Memo,
    now: Timestamp,
) -> Observed {
    let read = |uncached, workspace, run| read_snapshot(context, uncached, workspace, run, memo, now);
    if workspace.metadata.deletion_timestamp.is_some() || run.as_ref().is_some_and(|run| run.is_job) {
        return observe(read(Uncached::All, workspace, run).await);
    }
    let observed = observe(read(Uncached::Nothing, workspace, run).await);
    let is_new_spec = observed.workspace.metadata.generation != Some(observed.status.observed_generation);
    let lacks_inputs = matches!(observed.observation.inputs, Some(Err(_)));
    if observed.observation.conflict.is_some() || (is_new_spec && lacks_inputs) {
        return observe(read(Uncached::All, observed.workspace, observed.run).await);
    }
    observed
}

/// A run starts only after the status records the previous result, the current state and the holds. Otherwise a result could be lost, or
/// a state that the run deletes could look like a lost one. The confirmation of an apply also needs the recorded checks.
fn must_publish_first(observed: &Observed, decision: &Decision) -> bool {
    let recorded = observed.workspace.status.as_ref();
    // An older CRD drops the addresses, so waiting for them would never end.
    let identity = |status: &WorkspaceStatus| {
        let state = status.state.as_ref()?;
        Some((
            state.secret.clone(),
            state.lineage.clone(),
            state.serial,
            state.resource_count,
        ))
    };
    let is_recorded = recorded.and_then(identity) == identity(&observed.status)
        && recorded.and_then(|status| status.continuation.as_ref()) == observed.status.continuation.as_ref()
        && checks::are_recorded(observed)
        && recorded.map_or(0, |status| status.holds_version) == observed.status.holds_version;
    decision.run_kind().is_some()
        && (observed.result().is_some() || observed.observation.is_cancelled || !is_recorded)
}

async fn reconcile_undecodable(
    context: &Context,
    namespace: &str,
    name: &str,
    object: Undecodable,
) -> Result<(), ReconcileError> {
    context.metrics().workspaces.set_undecodable(namespace, name);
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
        return Action::requeue(Duration::from_millis(500));
    }
    spans::reconcile(namespace, name)
        .in_scope(|| tracing::warn!(namespace, name, %error, "reconciliation failed"));
    Action::requeue(Duration::from_secs(10))
}

#[cfg(test)]
mod tests;
