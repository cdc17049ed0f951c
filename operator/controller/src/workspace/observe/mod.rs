//! Interprets a snapshot. Pure: it reads no clock and changes nothing outside its result.

mod backend;
mod stored;

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use ashlar_api::{
    Approval, ApprovalPolicy, DeletionPolicy, DriftMode, Mode, Operation, PlanKind, PlanStatus, Reason,
    Standing, UPGRADE_PROVIDERS, Workspace, WorkspaceSpec, WorkspaceStatus,
};
use ashlar_policy::Rules;
use ashlar_state::OutputState;
use ashlar_store::kube::WorkspaceKeys;
use jiff::Timestamp;
use kube::ResourceExt;

use self::stored::Stored;
use super::{
    annotations::reconcile_request,
    concerns, continuation, delays, drift, freshness, holds,
    memo::Memo,
    neighbors::Neighbors,
    observation::{
        Failure, Gate, Observation, ObservedOperation, ObservedPlan, ObservedReplica, ObservedState,
    },
    operations::queue::{Queue, is_for},
    ordering::{self, SourceCheck},
    read::{Contents, Snapshot, has_finalizer},
    replica,
    schedule::Schedule,
    state_keys::StateKeys,
    status::{
        outdated_crd::{self, is_crd_outdated},
        run_result::{merge_cancellation, merge_result},
    },
    warnings,
};
use crate::{
    model::{
        addresses::split_addresses,
        binding,
        inputs::InputError,
        operation::operation_inputs,
        request::{HandledAnnotations, RunKind, last_applied},
        result::{RunError, RunResult},
        run_state::Run,
        workspace_ref::WorkspaceRef,
    },
    policy::{self, Subject, authorship, pull_requests::MergedRequests},
    resolve::{Resolution, resolve, retained::RetainedInputs, source::History},
};

/// An observation, and the data that is needed to act on it.
pub(super) struct Observed {
    pub(super) observation: Observation,
    /// The object as it was read.
    pub(super) workspace: Workspace,
    pub(super) reference: WorkspaceRef,
    /// The referenced objects that exist, if they could be read.
    pub(super) retainable: Option<RetainedInputs>,
    /// The status to publish, without its conditions updated yet.
    pub(super) status: WorkspaceStatus,
    pub(super) resolution: Option<Resolution>,
    /// The rules that a plan would be checked against if it started now.
    pub(super) rules: Rules,
    pub(super) run: Option<Run>,
    pub(super) keys: WorkspaceKeys,
    /// The keys of the state, if it was read.
    pub(super) state_keys: StateKeys,
    pub(super) operations: Queue,
    /// Set if dependencies with the same source are at another revision.
    pub(super) source_check: Option<SourceCheck>,
    /// The outputs in the state, if they are to be published now.
    pub(super) outputs: Option<BTreeMap<Arc<str>, OutputState>>,
    /// The outputs that a ConfigMap must not contain, although they are not sensitive.
    pub(super) withheld_outputs: BTreeSet<String>,
    /// What would delay an apply that was approved now.
    pub(super) delays: Vec<String>,
    /// The annotations that a run would handle if it started now.
    pub(super) annotations: HandledAnnotations,
}

impl Observed {
    /// The result of a finished run that is not in the stored status yet.
    pub(super) fn result(&self) -> Option<&RunResult> {
        self.run.as_ref()?.result()
    }
}

pub(super) fn observe(snapshot: Snapshot<'_>) -> Observed {
    let Snapshot {
        now,
        workspace,
        reference,
        run,
        memo,
        draining,
        keys,
        capabilities,
        admission,
        contents,
        operations,
    } = snapshot;
    let (spec, mut schedule) = (&workspace.spec, Schedule::of(&workspace));
    if capabilities.shares_providers(spec) {
        schedule = schedule.aligned(&workspace);
    }
    let annotation = |key: &str| workspace.annotations().get(key).cloned();
    let mut status = workspace.status.clone().unwrap_or_default();
    continuation::discard_forged(&mut status, &keys);
    if let Some(run) = &run
        && let Some(result) = run.result()
    {
        merge_result(&mut status, &run.info, result, spec, schedule, now);
        replica::merge_result(&mut status, &run.info, result, schedule.retry, now);
        if let Ok(outcome) = &result.outcome {
            continuation::merge_outcome(&mut status, outcome, &keys);
        }
        if run.is_job {
            status.last_job = Some(run.info.job_name());
        }
    }

    if workspace.metadata.generation != Some(status.observed_generation) {
        drift::reset_overdue(&mut status, now);
    }
    // A deletion does not wait for the backoff of an earlier failure. Neither does an edit that may repair a Job.
    let reported = run
        .as_ref()
        .map_or(status.observed_generation, |run| run.info.generation);
    if workspace.metadata.generation != Some(reported) {
        backend::retry_after_edit(&mut status);
        status.last_failure.take_if(|failure| {
            let is_of_job =
                spec.execution.is_some() && Reason::parse(&failure.reason) == Some(Reason::RunLost);
            workspace.metadata.deletion_timestamp.is_some()
                || is_of_job
                || Reason::parse(&failure.reason) == Some(Reason::JobFailed)
        });
    }

    let mut annotations = reconcile_request(&workspace, &status);
    let (mut stored, mut others) = (Stored::default(), Neighbors::default());
    let (mut inputs, mut resolution, mut unreadable) = (None, None, None);
    let (mut policy_inputs, mut retainable, mut has_unreadable_outputs) = (None, None, false);
    let (mut merged, mut missing_repository) = (MergedRequests::default(), None);
    match contents {
        Contents::Skipped => {}
        Contents::InvalidStateName(message) => inputs = Some(Err(InputError::Invalid(message))),
        Contents::Read {
            state: read,
            objects,
            policies,
            reviews,
            neighbors,
            merged: requests,
            missing_repository: name,
        } => {
            (policy_inputs, merged, missing_repository) = (Some((policies, reviews)), requests, name);
            stored = stored::merge(&mut status, &workspace, read, run.as_ref(), &keys, now);
            (unreadable, annotations.settled) = (stored.error.take(), stored.settled.take());
            match neighbors {
                Ok(neighbors) => others = neighbors,
                Err(error) => unreadable = unreadable.or(Some(error)),
            }
            match objects {
                Ok((objects, configs)) => {
                    let history = History {
                        status: status.source.as_ref(),
                        record: &stored.record,
                    };
                    let mut resolved = resolve(&workspace, history, &objects, &configs, capabilities, &keys);
                    if unreadable.is_none() {
                        backend::track_trial(&mut status, spec, &stored.state, &mut resolved, &keys);
                    }
                    retainable = objects
                        .identity_error
                        .is_none()
                        .then(|| RetainedInputs::of(spec, &objects, &configs));
                    has_unreadable_outputs = objects.outputs.values().any(Result::is_err);
                    resolution = Some(resolved);
                }
                // The RoleBindings of a ServiceAccount are often deleted together with the Workspace.
                Err(error)
                    if error.is_forbidden() && is_deleted_without_destroy(&workspace, &stored.state) =>
                {
                    inputs = Some(Err(InputError::Missing(error.to_string())));
                }
                Err(error) => unreadable = unreadable.or(Some(error.to_string())),
            }
        }
    }
    match resolution.as_ref().map(|resolution| &resolution.current) {
        Some(Ok(current)) => {
            inputs = Some(Ok(current.status.digest.clone()));
            status.inputs = Some(current.status.clone());
            if workspace.metadata.deletion_timestamp.is_none() {
                drift::reschedule(&mut status, spec, &current.status.digest, schedule, now);
            }
        }
        Some(Err(error)) => inputs = Some(Err(error.clone())),
        None => {}
    }

    let Stored {
        state,
        conflict,
        record,
        ..
    } = stored;
    let is_listed = operations.is_ok();
    let operations = operations.unwrap_or_else(|error| {
        unreadable.get_or_insert(error);
        Vec::new()
    });
    let result = run.as_ref().and_then(Run::result);
    // Discard a cancellation that came too late to stop the run.
    status
        .cancellation
        .take_if(|_| result.is_some_and(|result| result.outcome.is_ok()));
    let mut operations = Queue::new(
        operations,
        &stored.completed,
        run.as_ref(),
        spec.mode,
        status.cancellation.is_some(),
    );
    if conflict.is_some() {
        operations.prefer_restore();
    }
    if operations.has_recovered() {
        replica::after_recovery(&mut status);
    }
    let facts = holds::Facts {
        workspace: &workspace,
        run: run.as_ref(),
        record: &record,
        reviews: policy_inputs
            .as_ref()
            .and_then(|(_, reviews)| reviews.as_deref().ok())
            .unwrap_or_default(),
        rejected_previews: &merged.rejected,
        is_state_edited: stored.is_edited,
        is_adopting_state: stored.is_adopting,
        now,
    };
    holds::update(&mut status, &facts);
    if is_listed && (run.is_none() || result.is_some()) {
        merge_operations(&mut status, &operations, run.as_ref(), now);
    }
    if outdated_crd::drops_holds(&status, &workspace) {
        unreadable.get_or_insert_with(|| outdated_crd::MESSAGE.to_owned());
    }

    let source = resolution
        .as_ref()
        .and_then(|resolution| resolution.source.as_ref());
    if let Some(Ok(source)) = source {
        annotations.source_check =
            freshness::update_checked_for(&mut status, &workspace, source, operations.current(), &keys);
    }
    let source = source.map(|source| freshness::observe(source, &status, &annotations, &memo, schedule));
    let correction = drift::correction(
        spec,
        &mut status,
        resolution
            .as_ref()
            .and_then(|resolution| resolution.current.as_ref().ok()),
    );
    let is_source_unverified = source.as_ref().is_some_and(|source| source.is_unverified);
    let concerns = concerns::find(spec, &status, &record, correction, is_source_unverified);
    let digest = inputs.as_ref().and_then(|inputs| inputs.as_deref().ok());
    let source_check = ordering::await_peers(&mut others, spec, &status);
    let tracking = ordering::track(&mut status, spec.mode, &others, digest, !is_source_unverified);
    annotations.dependencies = tracking.planned_for;
    // An earlier approval does not cover repeating an uncertain change.
    let continues = match state.uncertain.is_empty() {
        true => continuation::continued_plans(&status).to_vec(),
        false => Vec::new(),
    };

    authorship::track_requesters(&mut status, &record, spec.mode, inputs.as_ref());
    status.authorship = authorship::track(&workspace, &status, inputs.as_ref(), &keys);
    let delays = match &policy_inputs {
        Some((policies, _)) => delays::list(&workspace, policies, &others, now),
        None => status.delays.clone(),
    };
    delays::merge(&mut status, &delays);
    let (rules, verdict) = policy_inputs.map_or_else(Default::default, |(policies, mut reviews)| {
        if let (Ok(reviews), Some(plan)) = (&mut reviews, &status.plan) {
            reviews.retain_mut(|review| {
                if review.spec.digest == plan.digest || continues.contains(&review.spec.digest) {
                    return true;
                }
                // An approval of another digest remains only to explain why it does not count.
                review.unverified = merged.explain_outdated(review, &status);
                review.unverified.is_some()
            });
        }
        let subject = Subject {
            admission,
            workspace: &workspace,
            status: &status,
            keys: &keys,
            concerns: &concerns,
            is_uncertain: !state.uncertain.is_empty(),
            rejected_at: holds::rejected_at(spec, &status),
            merged: &merged,
            continues: &continues,
            now,
        };
        policy::review(subject, &policies, &reviews)
    });

    let is_reliable = unreadable.is_none() && conflict.is_none();
    if let Some((outputs, resolution)) = stored.outputs.as_ref().zip(resolution.as_ref())
        && is_reliable
        && workspace.metadata.deletion_timestamp.is_none()
    {
        let fetched = status.source.as_ref().filter(|_| resolution.source.is_some());
        let modules = fetched.map(|source| &source.modules[..]).unwrap_or_default();
        let facts = warnings::Facts {
            is_gate_enforced: admission.restricts_spec || rules.require_approval_always(),
            namespace: &reference.namespace,
            outputs,
            missing_dependencies: &others.missing_dependencies,
            missing_repository: missing_repository.as_deref(),
            modules: resolution.current.is_ok().then_some(modules),
        };
        status.warnings = warnings::find(spec, &status, &facts);
    }

    annotations.provider_upgrade = annotation(UPGRADE_PROVIDERS).filter(|value| {
        Some(value) != status.last_handled_provider_upgrade.as_ref() && !is_crd_outdated(&status)
    });
    let run_inputs = resolution.as_ref().and_then(Resolution::run_inputs);
    let references = run_inputs.map(|inputs| binding::references(inputs, &keys));
    let has_unstored_holds = stored.is_writable && record.holds != status.holds;
    let mut observation = Observation {
        now,
        generation: workspace.metadata.generation.unwrap_or_default(),
        deleting: workspace.metadata.deletion_timestamp.is_some(),
        has_finalizer: has_finalizer(&workspace),
        deletion_policy: spec.deletion_policy,
        is_namespace_terminating: reference.relocation.is_some(),
        deletion_protection: spec.deletion_protection,
        suspended: spec.suspend,
        mode: spec.mode,
        gate: gate(&spec.approval, verdict.prevents_auto),
        withholds_correction: correction == drift::Correction::Withheld,
        detects_drift: drift::mode(spec) != DriftMode::Disabled
            && (spec.plan.refresh || spec.mode == Mode::Observe),
        blocker: others.blocker,
        dependents: others.dependents,
        has_unplanned_dependencies: tracking.needs_plan,
        // Every other Workspace of a terminating namespace is about to be deleted.
        successor: others.successor.filter(|_| reference.relocation.is_none()),
        successor_deadline: super::neighbors::successor_deadline(&workspace)
            .filter(|_| reference.relocation.is_none()),
        has_unreadable_outputs,
        outputs_error: None,
        replica: ObservedReplica::default(),
        verdict,
        run: run
            .as_ref()
            .filter(|run| run.result().is_none())
            .map(|run| run.info.kind),
        is_run_outdated: run
            .as_ref()
            .is_some_and(|run| Some(run.info.generation) != workspace.metadata.generation),
        store_holds_at: has_unstored_holds.then(|| memo.store_holds_at.unwrap_or(now)),
        finalization: run.as_ref().and_then(|run| finalization(run, &workspace)),
        draining,
        operation: operations
            .current()
            .map(|operation| observe_operation(operation, inputs.as_ref())),
        is_cancelled: operations.is_cancelled,
        continues,
        inputs,
        source,
        state,
        unreadable,
        conflict,
        plan: status
            .plan
            .as_ref()
            .map(|plan| observe_plan(plan, spec, references.as_ref())),
        last_applied: last_applied(&status),
        failure: observe_failure(&status),
        due: status.next_run_at.as_ref().map(|time| time.0),
        requested: annotations.is_new_request(status.last_handled_reconcile_at.as_ref())
            || annotations.provider_upgrade.is_some(),
        lock: memo.lock.clone(),
        consumed_approvals: status.spent_plans.clone(),
        settled: annotations
            .settled
            .iter()
            .flat_map(|list| split_addresses(list))
            .map(str::to_owned)
            .collect(),
    };
    observation.requested |= failed_before_restart(&observation, &memo);
    annotations.replica_check = replica::check_token(&workspace, observation.inputs_digest(), &keys);
    let has_files = observation.inputs_digest().is_some() || observation.last_applied.is_some();
    observation.replica = replica::observe(
        &mut status.replica,
        &observation,
        annotations.replica_check.as_deref(),
        has_files && run_inputs.is_some(),
    );
    let publishes =
        publishes_outputs(&observation) && !backend::delays_outputs(spec, &status, &observation.state);
    Observed {
        outputs: stored.outputs.filter(|_| publishes),
        withheld_outputs: stored.withheld_outputs,
        delays,
        observation,
        workspace,
        reference,
        retainable,
        status,
        resolution,
        rules,
        run,
        keys,
        state_keys: stored.keys,
        source_check,
        operations,
        annotations,
    }
}

/// Records a cancellation, and discards the plan of an Operation that has ended or was deleted. No run is active.
fn merge_operations(status: &mut WorkspaceStatus, operations: &Queue, run: Option<&Run>, now: Timestamp) {
    let is_wanted = |plan: &PlanStatus| {
        operations
            .current()
            .is_some_and(|operation| is_for(operation, &plan.basis.inputs))
    };
    let is_withdrawn = |plan: &mut PlanStatus| {
        (plan.kind, plan.standing) == (PlanKind::Operation, Standing::Pending) && !is_wanted(plan)
    };
    if status.plan.take_if(is_withdrawn).is_some() {
        status.approval = None;
    }
    if operations.is_cancelled {
        merge_cancellation(status, run.map(|run| &run.info), now);
        status.cancellation = None;
    }
}

fn observe_operation(
    operation: &Operation,
    inputs: Option<&Result<String, InputError>>,
) -> ObservedOperation {
    let imports = operation.spec.import_id.is_some() || operation.spec.ty.copies_state();
    let own = operation_inputs(operation);
    ObservedOperation {
        inputs: match inputs {
            Some(inputs) if imports => inputs.clone().map(|digest| own + &digest),
            _ => Ok(own),
        },
        imports,
        restores: operation.spec.ty.restores_state(),
    }
}

/// Whether to publish the outputs. If the Workspace does not own the state, a plan must first show that it matches.
fn publishes_outputs(observed: &Observation) -> bool {
    let is_in_sync = observed
        .plan
        .as_ref()
        .is_some_and(|plan| plan.standing != Standing::Pending);
    let is_own = !observed.state.lineage.is_empty() && !observed.state.foreign;
    observed.is_reliable() && !observed.deleting && !observed.suspended && (is_own || is_in_sync)
}

fn gate(approval: &Approval, prevents_auto: bool) -> Gate {
    match approval.policy {
        ApprovalPolicy::Auto if !prevents_auto => Gate::Auto,
        ApprovalPolicy::AutoWhen if !prevents_auto => Gate::AutoWhen,
        _ => Gate::Manual(approval.approved_plan.clone()),
    }
}

/// A restart may have brought the setting that a failed plan lacked, so the plan is retried once without its backoff.
fn failed_before_restart(observation: &Observation, memo: &Memo) -> bool {
    observation.failure.as_ref().is_some_and(|failure| {
        memo.inherited_retry == Some(failure.until)
            && matches!(failure.reason, Reason::PlanFailed | Reason::InvalidConfiguration)
            && failure.inputs.as_deref() == observation.inputs_digest()
    })
}

fn observe_plan(plan: &PlanStatus, spec: &WorkspaceSpec, references: Option<&String>) -> ObservedPlan {
    let both = plan.basis.references.as_ref().zip(references);
    ObservedPlan {
        has_outdated_references: both.is_some_and(|(planned, current)| planned != current),
        digest: plan.digest.clone(),
        kind: plan.kind,
        standing: plan.standing,
        basis: plan.basis.clone(),
        partial: plan.partial,
        defers: !plan.deferred.is_empty(),
        invokes: !plan.invokes.is_empty(),
        has_outdated_drift: drift::is_outdated(spec, plan),
    }
}

fn observe_failure(status: &WorkspaceStatus) -> Option<Failure> {
    let failure = status.last_failure.as_ref()?;
    Some(Failure {
        // A newer version may have recorded a reason that this one does not know.
        reason: Reason::parse(&failure.reason).unwrap_or(Reason::PlanFailed),
        inputs: Some(failure.inputs.clone()).filter(|digest| !digest.is_empty()),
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

fn is_deleted_without_destroy(workspace: &Workspace, state: &ObservedState) -> bool {
    let needs_destroy = workspace.spec.deletion_policy == DeletionPolicy::Destroy && state.entry_count > 0;
    workspace.metadata.deletion_timestamp.is_some() && !needs_destroy
}
