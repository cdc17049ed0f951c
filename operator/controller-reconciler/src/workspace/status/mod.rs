//! Completes and writes the status of a Workspace, and publishes its events.
//!
//! `observe` drafts the status. This module adds the parts that depend on the decision, and writes the result. Of the
//! submodules, only `history` does I/O.
//!
//! | Module | Subject |
//! |---|---|
//! | `run_result` | Merges the result of a run into the draft |
//! | `state` | Merges the stored state into the draft |
//! | `applied` | Reports a failed or lost apply in the draft's condition `Applied` |
//! | `describe` | Derives the conditions and obstacles from the decision |
//! | `approval` | Derives `status.approval` |
//! | `conditions` | Edits a list of conditions |
//! | `messages`, `drift` | The text of the conditions that describe a plan or drift |
//! | `events` | Chooses the events for a change of the status |
//! | `history` | Writes the Run objects |
//! | `outdated_crd` | Detects an older CRD that drops status fields |

pub(super) mod applied;
mod approval;
pub(super) mod conditions;
mod describe;
pub(super) mod drift;
pub(super) mod events;
pub(super) mod history;
mod messages;
pub(super) mod outdated_crd;
pub(super) mod run_result;
pub(super) mod state;

use std::time::Duration;

use ashlar_api::{LockStatus, Reason, RunPhase, RunStatus, Standing, Workspace, WorkspaceStatus};
use ashlar_controller_model::{
    kubernetes::field_manager::post_params,
    reporting::{bookkeeping::Bookkeeping, time::status_time},
    run::{
        request::{Cause, RunKind},
        result::{HeldLock, RunError},
        run_state::{Run, RunState, StopCause},
    },
};
use ashlar_controller_telemetry::ongoing;
use ashlar_status::StatusView;
use ashlar_store::kube::{Presence, lock_holder};
use kube::{Api, ResourceExt};

use self::{
    conditions::Conditions,
    describe::describe,
    events::{
        check_notice, drift_notice, replica_notice, result_notice, spec_notice, wait_notice, warning_notice,
    },
};
use super::{
    context::Context,
    decision::{Decision, Idle},
    error::ReconcileError,
    observe::{Observed, lossy_variables, replica::move_notice},
};
use crate::cluster::events::Notice;

/// How soon a Workspace is reconciled again while another replica runs it.
pub(super) const OTHER_REPLICA_POLL: Duration = Duration::from_secs(5);

/// A run that ends within this time is reported only by its result.
const REPORT_AFTER: Duration = Duration::from_secs(2);

/// Writes the status if it changed, publishes events, and only then discards a finished run.
///
/// Returns a retry delay if the write was postponed.
pub(super) async fn publish(
    context: &Context,
    observed: &Observed,
    decision: &Decision,
) -> Result<Option<Duration>, ReconcileError> {
    if let Some(delay) = reporting_delay(observed) {
        return Ok(Some(delay));
    }

    history::record(context, observed).await?;
    Box::pin(history::record_checks(context, observed)).await;

    if should_report(observed, decision) {
        let old = observed.workspace.status.clone().unwrap_or_default();
        let mut new = complete(observed, decision, &context.options.replica);
        keep_source_check(context, observed, decision, &old, &mut new);

        let mut spec_warnings = None;
        if old != new {
            if is_running_elsewhere(context, observed).await {
                return Ok(Some(OTHER_REPLICA_POLL));
            }

            let stored = write(context, &observed.workspace, &new).await?;
            if *decision == Decision::Idle(Idle::InSync) && differs_only_in_source(&old, &new) {
                skip_next_reconcile(context, observed, &stored);
            }

            // Compare with the status that the API server stored, not with `new`. An older CRD drops the warnings, so
            // those in `new` would seem new in every reconcile.
            spec_warnings = stored.status.and_then(|stored| spec_notice(&old, &stored));
            context.validation.count_matches(&old, &new);
            context.metrics().runs.record_veto(&old, &new);
            history::close_lost_apply(context, observed, &new).await;
        }

        for notice in notices(observed, decision, &old, &new, spec_warnings) {
            context.events.publish(&observed.workspace, notice).await;
        }
    }

    if let Some(run) = observed.run.as_ref().filter(|run| run.result().is_some()) {
        context.metrics().runs.record(run);
        context.executor.remove(&run.info).await?;
    }
    Ok(None)
}

/// Keeps the stored value of `status.source.checkedFor` when a fetch starts for a push.
///
/// The field is a hash of the reasons for which the source was last checked. `observe` clears an outdated hash, because
/// a reason such as an Operation can end, and the old hash would then match again. A push is a reason that never ends,
/// so clearing the field would only cost a write.
fn keep_source_check(
    context: &Context,
    observed: &Observed,
    decision: &Decision,
    old: &WorkspaceStatus,
    new: &mut WorkspaceStatus,
) {
    let starts_fetch = matches!(decision, Decision::Fetch(_)) && observed.run.is_none();
    let is_for_push = || {
        let uid = &observed.reference.uid;
        context.memos.with(uid, |memo| memo.lookups.is_for_push()) == Some(true)
    };

    if starts_fetch
        && let Some(old) = &old.source
        && let Some(new) = &mut new.source
        && old.checked_for.is_some()
        && is_for_push()
    {
        new.checked_for.clone_from(&old.checked_for);
    }
}

/// Prevents the write that returned `stored` from causing a reconcile. That reconcile would have updated the metrics,
/// so they are updated here.
fn skip_next_reconcile(context: &Context, observed: &Observed, stored: &Workspace) {
    context.metrics().workspaces.observe(stored, ashlar_clock::now());

    let reference = &observed.reference;
    context
        .own_writes
        .record(&reference.namespace, &reference.name, stored.resource_version());
}

/// The events for the change from `old` to `new`, in the order in which they are published.
fn notices(
    observed: &Observed,
    decision: &Decision,
    old: &WorkspaceStatus,
    new: &WorkspaceStatus,
    spec_warnings: Option<Notice>,
) -> impl Iterator<Item = Notice> + use<> {
    // A finalize run gets no event for its result, because a failed one is retried every few seconds. Its failure gets
    // a single event, when the condition changes.
    let finished = observed
        .run
        .as_ref()
        .filter(|_| observed.observation.finalization.is_none())
        .and_then(|run| result_notice(&run.info, run.result()?, old, new));

    let notices = [
        finished,
        drift_notice(old, new),
        replica_notice(old, new),
        move_notice(old, new),
        warning_notice(old, new),
        check_notice(old, new),
        spec_warnings,
        wait_notice(decision, observed.observation.deleting, old, new),
    ];
    notices.into_iter().flatten()
}

/// Whether the statuses are equal, apart from the fetched revision and the messages of the conditions.
fn differs_only_in_source(old: &WorkspaceStatus, new: &WorkspaceStatus) -> bool {
    let mut expected = old.clone();
    expected.source.clone_from(&new.source);
    expected.synced_revision.clone_from(&new.synced_revision);
    // A message names the revision.
    for (condition, updated) in expected.conditions.iter_mut().zip(&new.conditions) {
        condition.message.clone_from(&updated.message);
    }
    expected == *new
}

/// The time until an active run is old enough to be reported.
fn reporting_delay(observed: &Observed) -> Option<Duration> {
    let run = observed.run.as_ref().filter(|run| run.result().is_none())?;
    let started_at = run.transcript.started_at?;
    let elapsed = observed.observation.now.duration_since(started_at);
    REPORT_AFTER.checked_sub(elapsed.unsigned_abs())
}

/// Replaces the status, and returns the updated Workspace. If an older CRD drops fields, a second write reports that.
pub(super) async fn write(
    context: &Context,
    workspace: &Workspace,
    status: &WorkspaceStatus,
) -> Result<Workspace, ReconcileError> {
    let mut updated = workspace.clone();
    updated.status = Some(status.clone());
    updated.metadata.managed_fields = None;

    let api: Api<Workspace> =
        Api::namespaced(context.client.clone(), &workspace.namespace().unwrap_or_default());
    let mut stored = api
        .replace_status(&workspace.name_any(), &post_params(), &updated)
        .await
        .map_err(ReconcileError::api("update the status"))?;

    if let Some(pruned) = &mut stored.status
        && outdated_crd::was_pruned(status, pruned)
        && !outdated_crd::is_crd_outdated(pruned)
    {
        outdated_crd::report(pruned, ashlar_clock::now());
        return api
            .replace_status(&workspace.name_any(), &post_params(), &stored)
            .await
            .map_err(ReconcileError::api("update the status"));
    }
    Ok(stored)
}

/// Whether this replica writes the status.
///
/// Two replicas that reported on one Workspace would keep overwriting each other, so normally only the lock holder
/// reports a run. A queued run has no lock yet. It is still reported once if Argo CD actions fail until the status is
/// updated.
fn should_report(observed: &Observed, decision: &Decision) -> bool {
    match decision {
        Decision::Wait(_) => !awaited_lock(observed, decision).is_some_and(|lock| lock.by_replica),
        Decision::Watch(RunKind::Replicate) | Decision::Cancel(RunKind::Replicate) => false,
        // A fetch takes no lock, and every replica gets the same result.
        Decision::Watch(kind) | Decision::Cancel(kind) => {
            matches!(kind, RunKind::Fetch(_))
                || blocks_actions(observed)
                || has_lock(observed)
                || observed.run.as_ref().is_some_and(|run| run.is_job)
        }
        Decision::Idle(Idle::Draining) => observed.result().is_some(),
        _ => true,
    }
}

/// Whether the Argo CD actions fail until the status describes the current generation. See `examples/argocd/actions/guard.lua`.
pub(super) fn blocks_actions(observed: &Observed) -> bool {
    let workspace = &observed.workspace;
    let observed_generation = workspace.status.as_ref().map(|status| status.observed_generation);
    if observed_generation == workspace.metadata.generation {
        return false;
    }

    let mut managers = workspace
        .managed_fields()
        .iter()
        .filter_map(|entry| entry.manager.as_deref());
    if !managers.any(|manager| manager.starts_with("argocd")) {
        return false;
    }

    // An Argo CD action can corrupt variables that are lists or maps; see `lossy_variables`. Only for a Workspace with
    // such a variable does the action require a current status.
    let spec = &workspace.spec;
    let preview_variables = spec.pull_requests.iter().flat_map(|previews| &previews.variables);
    let variables = spec.variables.iter().chain(preview_variables);
    let mut values = variables.filter_map(|variable| variable.value.as_ref());
    values.any(|value| value.is_array() || value.is_object())
}

/// The lock that the decision waits for.
fn awaited_lock<'a>(observed: &'a Observed, decision: &Decision) -> Option<&'a HeldLock> {
    let wait = observed.observation.lock.as_ref()?;
    decision.waits_for(Reason::LockHeld).then_some(&*wait.lock)
}

fn has_lock(observed: &Observed) -> bool {
    observed
        .run
        .as_ref()
        .is_some_and(|run| matches!(run.state, RunState::Running { .. }))
}

/// Whether another replica holds the lock, so that this one must not write the status. Returns false if this replica
/// has the result of a finished run, because no other replica could report that result.
async fn is_running_elsewhere(context: &Context, observed: &Observed) -> bool {
    let has_result = observed
        .result()
        .is_some_and(|result| !matches!(result.outcome, Err(RunError::LockHeld(_) | RunError::Abandoned)));
    if has_result || has_lock(observed) {
        return false;
    }

    let Ok(slot) = observed.reference.slot() else {
        return false;
    };
    let holder = lock_holder(&context.client, &slot).await.ok().flatten();
    holder
        .and_then(|holder| holder.replica)
        .is_some_and(|replica| replica != context.options.replica)
}

/// Adds the parts of the status that depend on the decision.
fn complete(observed: &Observed, decision: &Decision, replica: &str) -> WorkspaceStatus {
    let mut status = observed.status.clone();
    let generation = observed.workspace.metadata.generation.unwrap_or_default();
    describe(&mut status, &observed.observation, decision, generation);

    // The condition `OutdatedCRD` and the flag `is_destroy_prevented` both belong to `status.lastFailure`. Any stage of
    // `observe` can clear that failure, so they are cleared here, after all stages.
    outdated_crd::end_with_failure(&mut status, &observed.workspace);
    if status.last_failure.is_none() {
        Bookkeeping::update(&mut status, |facts| facts.is_destroy_prevented = false);
    }

    let unapplied = status
        .plan
        .as_ref()
        .filter(|plan| plan.standing != Standing::Applied);
    status.pending_changes = unapplied.map(|plan| plan.summary.text.clone());

    // A replica that is shutting down does not mark the current spec as observed, because the replica that takes over
    // will handle it.
    if *decision != Decision::Idle(Idle::Draining) {
        status.observed_generation = generation;
    }
    // A fetch does not take the lock, so it has no new information about the holder.
    if !matches!(decision.subject(), Some(RunKind::Fetch(_))) {
        status.lock = awaited_lock(observed, decision).map(|lock| lock.status.clone());
    }

    let run = observed.run.as_ref();
    if let Some(run) = run {
        report_progress(&mut status, run, decision, replica);
    }

    let mut conditions = Conditions::new(&status.conditions, generation, observed.observation.now);
    if let Some((reason, message)) = run.and_then(|run| delay_of(run, decision)) {
        conditions.progressing(reason, message);
    }
    conditions.actions_unsafe(lossy_variables::describe(&observed.workspace.spec).as_deref());
    status.conditions = conditions.finish();

    record_ongoing(&mut status, observed, decision);
    status
}

/// Records when the Workspace's problem and its waits began. The rest of the status must be complete.
fn record_ongoing(status: &mut WorkspaceStatus, observed: &Observed, decision: &Decision) {
    let mut earlier = Bookkeeping::read(status).ongoing;
    // The other Workspaces are not read during a run, so the fact remains until the next wait.
    if decision.obstacle().is_some() {
        earlier.is_wait_explained = observed.is_wait_explained;
    }

    let view = StatusView::new(&observed.workspace.metadata, status);
    let next = ongoing::advance(&earlier, view, observed.observation.now);
    Bookkeeping::update(status, |facts| facts.ongoing = next);
}

/// Explains a run that is stopping, or whose Pod has not started.
fn delay_of<'a>(run: &'a Run, decision: &Decision) -> Option<(Reason, &'a str)> {
    if let Some(message) = stop_message(run, decision) {
        return Some((Reason::Stopping, message));
    }

    let message = run.pending.as_deref()?;
    match run.info.kind {
        RunKind::Plan(_, Cause::Interval) => None,
        _ if run.info.approval().is_some() => Some((Reason::Applying, message)),
        _ => Some((Reason::Planning, message)),
    }
}

/// Explains a stop that the reconciler has not requested.
fn stop_message(run: &Run, decision: &Decision) -> Option<&'static str> {
    let RunState::Running { stopping, .. } = run.state else {
        return None;
    };
    let is_routine = matches!(run.info.kind, RunKind::Plan(_, Cause::Interval));
    match stopping? {
        StopCause::Timeout => {
            Some("The apply exceeded spec.timeout. Waiting for the operations in status.run.progress.")
        }
        StopCause::Cancelled if run.is_job && !is_routine && !matches!(decision, Decision::Cancel(_)) => {
            Some(
                "The Job is stopping, because it was deleted or evicted, or lost the state lock. Operations in progress are allowed to finish.",
            )
        }
        StopCause::Cancelled => None,
    }
}

/// Shows a running plan or apply in `status.run`, `status.lock` and `status.approval`.
fn report_progress(status: &mut WorkspaceStatus, run: &Run, decision: &Decision, replica: &str) {
    let RunState::Running {
        lock_id,
        progress,
        stopping,
    } = &run.state
    else {
        return;
    };
    let (phase, operation) = match run.info.kind {
        // A periodic plan is not reported unless it finds something.
        RunKind::Plan(_, Cause::Interval)
        | RunKind::Fetch(_)
        | RunKind::Settle
        | RunKind::Reencrypt
        | RunKind::StoreHolds
        | RunKind::Replicate
        | RunKind::Finalize => return,
        RunKind::Plan(..) => (RunPhase::Planning, "OperationTypePlan"),
        RunKind::Apply(_) => (RunPhase::Applying, "OperationTypeApply"),
    };

    let started_at = status_time(run.info.id.requested_at);
    status.lock = lock_id.clone().map(|id| LockStatus {
        id,
        holder: if run.is_job {
            Presence::of_job(&run.info.job_name()).id().to_owned()
        } else {
            replica.to_owned()
        },
        operation: operation.to_owned(),
        acquired_at: started_at.0.to_string(),
    });

    if let Some(approval) = run.info.approval() {
        status.approval = Some(approval::of_apply(approval));
    }

    let is_stopping = stopping.is_some() || matches!(decision, Decision::Cancel(_));
    status.run = Some(RunStatus {
        name: run.info.approval().map(|_| run.info.object_name()),
        phase: if is_stopping { RunPhase::Stopping } else { phase },
        started_at: Some(started_at),
        progress: Some(progress.clone()),
        uncertain: status.run.take().map(|run| run.uncertain).unwrap_or_default(),
    });
}
