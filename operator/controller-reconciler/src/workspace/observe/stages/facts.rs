//! The last [stage](super) of `observe`. It collects the results of the earlier stages into the `Observation`, on which
//! the obstacles and the decision are based. That type describes each field.

use std::mem::take;

use ashlar_api::{DriftMode, Mode, Operation, PlanStatus, Reason, Workspace, WorkspaceSpec, WorkspaceStatus};
use ashlar_controller_model::{
    changes::{addresses::split_addresses, change_set::DELETE},
    reporting::bookkeeping::Bookkeeping,
    run::{
        operation::operation_inputs,
        request::{RunKind, last_applied},
        result::RunError,
        run_state::Run,
    },
    settings::{binding, inputs::InputError},
};
use ashlar_status::released_text;
use jiff::Timestamp;

use super::{contents::Resolved, tracking::Tracked};
use crate::{
    cluster::dependencies,
    policy::pending_plan::PendingPlan,
    resolve::Resolution,
    workspace::{
        memo::Memo,
        observation::{Failure, Observation, ObservedOperation, ObservedPlan, ObservedReplica},
        observe::{backend, comparison, drift, holds, ordering, replica, stored::Stored},
        operations::queue::Queue,
        read::{Subject, gitops::successor_deadline, has_finalizer},
        suspension::verdict::{self, SuspensionState},
    },
};

/// Builds the observation, and updates `status.replica`. It moves several fields out of `tracked`.
pub(crate) fn collect(
    subject: &Subject<'_>,
    status: &mut WorkspaceStatus,
    resolved: &Resolved,
    operations: &Queue,
    tracked: &mut Tracked,
) -> Observation {
    let Subject {
        workspace,
        memo,
        keys,
        ..
    } = subject;
    let Workspace { spec, metadata, .. } = workspace;
    let Resolved {
        stored, neighbors, ..
    } = resolved;
    let run = subject.run.as_ref();
    let annotations = &mut tracked.annotations;

    let run_inputs = resolved.resolution.as_ref().and_then(Resolution::run_inputs);
    let references = run_inputs.map(|inputs| binding::references(inputs, keys));
    let settled = annotations.settled.iter().flat_map(|list| split_addresses(list));
    let is_requested = annotations.is_new_request(status.last_handled_reconcile_at.as_ref())
        || annotations.provider_upgrade.is_some();
    let can_store_rejections = stored.is_writable && stored.state.entry_count > 0;

    // Assess the suspension again. The confirmation of an apply reads the Workspace without the cache, so it can see a
    // change that `suspension::update` has not handled yet.
    let verdict = verdict::assess(workspace, stored.record.suspension.as_deref());
    let suspended = spec.suspend || verdict != SuspensionState::Inactive;
    let suspension = match verdict {
        SuspensionState::Suspended(suspension) => Some(suspension),
        SuspensionState::Inactive | SuspensionState::Resumed => None,
    };

    let mut observation = Observation {
        key: dependencies::key_of(workspace),
        now: subject.now,
        generation: metadata.generation.unwrap_or_default(),
        mode: spec.mode,
        suspended,
        suspension,
        detects_drift: detects_drift(spec),

        // Runs, and requests for them.
        run: run.filter(|run| run.result().is_none()).map(|run| run.info.kind),
        is_run_outdated: run.is_some_and(|run| Some(run.info.generation) != metadata.generation),
        is_cancelled: operations.is_cancelled,
        draining: subject.draining,
        failure: observe_failure(status),
        due: status.next_run_at.as_ref().map(|time| time.0),
        requested: is_requested,
        settled: settled.map(str::to_owned).collect(),
        operation: operations
            .current()
            .map(|operation| observe_operation(operation, resolved.inputs.as_ref())),

        // The source and the inputs.
        inputs: resolved.inputs.clone(),
        source: tracked.source.take(),
        revision: status.source.as_ref().and_then(|source| source.revision.clone()),
        is_new_to_flux: stored.record.baseline.is_new_to_flux(&spec.plan) && spec.source.source_ref.is_some(),
        has_unreadable_outputs: resolved.has_unreadable_outputs,
        unreadable: resolved.unreadable.clone(),
        misconfiguration: resolved.misconfiguration,

        // The state.
        state: stored.state.clone(),
        is_trial: status.backend.is_some(),
        has_unfinished_cutover: backend::is_cutover_unfinished(spec, status, stored),
        state_owner: stored.other_owner.clone(),
        awaited_prune: neighbors.awaited_prune.clone(),
        conflict: stored.conflict.clone(),
        lock: memo.lock.clone(),

        // The latest plan, and the decisions of users and policies about it.
        plan: status
            .plan
            .as_ref()
            .map(|plan| observe_plan(plan, spec, status, references.as_ref())),
        pull_request: None,
        last_applied: last_applied(status),
        approval: spec.approval.clone(),
        findings: take(&mut tracked.findings),
        consumed_approvals: status.spent_plans.clone(),
        continues: take(&mut tracked.continues),
        correction: tracked.correction,
        contradiction: Bookkeeping::read(status).contradiction.map(|(_, found)| found),
        has_cancelled_hold: has_cancelled_hold(status),
        store_holds_at: store_holds_at(subject, status, stored),
        unread_rejections: tracked.review_error.take().filter(|_| can_store_rejections),

        // Dependencies and dependents.
        blocker: neighbors.blocker.clone(),
        has_unplanned_dependencies: tracked.has_unplanned_dependencies,
        dependents: neighbors.dependents.clone(),
        handed_over_dependents: neighbors.handed_over_dependents.clone(),
        unshared_dependents: neighbors.unshared_dependents.clone(),
        state_sharers: neighbors.state_sharers.clone(),

        // Deletion.
        deleting: metadata.deletion_timestamp.is_some(),
        has_finalizer: has_finalizer(workspace),
        deletion_policy: workspace.effective_deletion_policy(),
        deletion_protection: spec.deletion_protection,
        is_handed_over: workspace.is_handed_over(),
        is_namespace_terminating: subject.reference.relocation.is_some(),
        finalization: run.and_then(|run| finalization(run, workspace)),
        successor: neighbors.successor.clone(),
        successor_deadline: successor_deadline(workspace),
        intent: neighbors.intent.clone(),

        // These depend on the observation, and are set later.
        awaits_comparison: false,
        replica: ObservedReplica::default(),
        outputs_error: None,
        sync_wait: Default::default(),
    };

    // Every other Workspace of a terminating namespace is about to be deleted too, so none of them can take over or
    // share the state.
    if observation.is_namespace_terminating {
        observation.successor = None;
        observation.state_sharers.clear();
    }
    observation.requested |= failed_before_restart(&observation, memo);

    comparison::track(status, workspace, &observation);
    observation.awaits_comparison = comparison::is_awaited(status);

    annotations.replica_check = replica::check_token(workspace, observation.inputs_digest(), keys);
    let token = annotations.replica_check.as_deref();
    // Writing the state's replica takes a run, which needs a configuration and credentials.
    let has_files = observation.inputs_digest().is_some() || observation.last_applied.is_some();
    let has_access = has_files && run_inputs.is_some();
    observation.replica = replica::observe(&mut status.replica, &observation, token, has_access);

    observation
}

fn detects_drift(spec: &WorkspaceSpec) -> bool {
    let refreshes = spec.plan.refresh || spec.mode == Mode::Observe;
    refreshes && drift::mode(spec) != DriftMode::Disabled
}

fn has_cancelled_hold(status: &WorkspaceStatus) -> bool {
    status
        .holds
        .iter()
        .any(|hold| hold.reason == Reason::Cancelled.as_str())
}

/// When to update the *record*, which is the data that is stored with the state. It has copies of the holds and of the
/// *consents*: the namespaces that `spec.outputs.shareWith` lists or once listed. Returns `None` if both copies are
/// current, or if the state is not writable.
fn store_holds_at(subject: &Subject<'_>, status: &WorkspaceStatus, stored: &Stored) -> Option<Timestamp> {
    if !stored.is_writable {
        return None;
    }

    let has_unstored_holds = stored.record.holds != status.holds;
    let has_unstored_consents = stored.state.entry_count > 0
        && ordering::consents(&subject.workspace.spec, &stored.record) != stored.record.shared_with;
    if !has_unstored_holds && !has_unstored_consents {
        return None;
    }

    // The memo has the time of the retry after a failed attempt.
    Some(subject.memo.store_holds_at.unwrap_or(subject.now))
}

fn observe_plan(
    plan: &PlanStatus,
    spec: &WorkspaceSpec,
    status: &WorkspaceStatus,
    references: Option<&String>,
) -> ObservedPlan {
    let has_outdated_references = match (&plan.basis.references, references) {
        (Some(planned), Some(current)) => planned != current,
        _ => false,
    };

    ObservedPlan {
        has_outdated_references,
        digest: plan.digest.clone(),
        kind: plan.kind,
        standing: plan.standing,
        basis: plan.basis.clone(),
        partial: plan.partial,
        defers: !plan.deferred.is_empty(),
        invokes: !plan.invokes.is_empty(),
        has_outdated_drift: drift::is_outdated(spec, plan),
        deletes: holds::pending_changes(status).is_some_and(|changes| changes.contains_key(DELETE)),
        reverts_ignored_drift: plan.drift.as_ref().is_some_and(|drift| drift.reverts_ignored),
        held: holds::overlapping(spec, &status.holds, PendingPlan::of(status)),
        has_unlimited_holds: holds::cover_all_addresses(&status.holds),
    }
}

fn observe_operation(
    operation: &Operation,
    inputs: Option<&Result<String, InputError>>,
) -> ObservedOperation {
    let imports = operation.spec.import_id.is_some() || operation.spec.ty.copies_state();

    // The plan of an import also depends on the Workspace's inputs.
    let own_digest = operation_inputs(operation);
    let inputs = match inputs {
        Some(inputs) if imports => inputs.clone().map(|digest| own_digest + &digest),
        _ => Ok(own_digest),
    };

    ObservedOperation {
        inputs,
        imports,
        restores: operation.spec.ty.restores_state(),
    }
}

/// A restart may have brought the setting that a failed plan lacked, so the plan is retried once without its
/// backoff.
fn failed_before_restart(observation: &Observation, memo: &Memo) -> bool {
    observation.failure.as_ref().is_some_and(|failure| {
        memo.inherited_retry == Some(failure.until)
            && matches!(failure.reason, Reason::PlanFailed | Reason::InvalidConfiguration)
            && failure.inputs.as_deref() == observation.inputs_digest()
    })
}

fn observe_failure(status: &WorkspaceStatus) -> Option<Failure> {
    let failure = status.last_failure.as_ref()?;
    let is_destroy_prevented = Bookkeeping::read(status).is_destroy_prevented
        || released_text::prevented_destroy::matches(&failure.message);

    Some(Failure {
        // A newer version may have recorded a reason that this one does not know.
        reason: Reason::parse(&failure.reason).unwrap_or(Reason::PlanFailed),
        message: failure.message.clone(),
        inputs: (!failure.inputs.is_empty()).then(|| failure.inputs.clone()),
        is_destroy_prevented,
        until: status.next_run_at.as_ref()?.0,
    })
}

/// The result of a finalize run. It is ignored if the spec, and so possibly the deletion policy, has changed.
fn finalization(run: &Run, workspace: &Workspace) -> Option<Result<(), String>> {
    if run.info.kind != RunKind::Finalize || Some(run.info.generation) != workspace.metadata.generation {
        return None;
    }

    match &run.result()?.outcome {
        Ok(_) => Some(Ok(())),
        Err(RunError::Failed { message, .. }) => Some(Err(message.clone())),
        Err(_) => None,
    }
}
