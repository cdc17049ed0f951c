//! Builds the run request for a decision. Pure.
//!
//! A request has an *action*, which says what the run does. A plan or an apply also has a *precondition*, which `confirm` compares
//! with the Workspace when the run leaves the queue.

use ashlar_api::{
    ApprovalMethod, Attribution, OperationSpec, OperationType, PlanKind, PlanSettings, ReplicaPhase,
    RunApproval, Standing, Workspace,
};
use ashlar_controller_model::{
    hash::canonical,
    run::{
        operation::StateOperation,
        request::{
            ApplyParams, BackendParams, Cause, Check, Configuration, History, Inputs, LatestSource,
            OperationApplyParams, OperationPlanParams, PlanParams, Precondition, RunAction, RunKind,
            RunRequest,
        },
    },
    settings::variables::value_parts,
    states::{origin, state_record::StateRecord},
};
use serde_json::json;
use sha2::{Digest, Sha256};

use super::fetch;
use crate::{
    policy::attribution,
    workspace::{
        decide::is_low_priority,
        decision::Decision,
        observation::{Observation, ObservedState, task::PlanFrom},
        observe::{
            Observed, drift, holds::state_edits::hold_operation, minimal_refresh, replica::settings_hash,
        },
        obstacles::assess,
        run_request::{PlanSource, Requester, Work},
        schedule::Schedule,
        status::state::record_started_apply,
    },
};

/// Builds the request for the run that `decision` starts. Returns `None` if it starts no run, or if something that the
/// run needs was not resolved.
pub(crate) fn run_request(observed: &Observed, decision: &Decision) -> Option<RunRequest> {
    let observation = &observed.observation;
    let kind = decision.run_kind()?;
    let action = match kind {
        RunKind::Plan(PlanKind::Operation, _) | RunKind::Apply(PlanKind::Operation) => {
            operation_action(observed, decision)?
        }
        _ => action(observed, decision)?,
    };

    let (inputs_digest, precondition) = precondition(observed, &action).unzip();
    let work = Work {
        kind,
        action,
        cause: cause(observed, decision),
        revision: revision(observed, inputs_digest.as_deref()),
        inputs_digest,
    };
    let keyring = observed.state_keys.keyring.clone();
    let mut request = requester(observed).request(work, keyring, observation.now);

    request.info.precondition = precondition;
    request.info.is_low_priority = is_low_priority(observation, decision);
    request.info.attribution = attribution(observed, &request).non_empty().map(Box::new);

    let latest = observed.status.plan.as_ref();
    request.review.delays = assess(observation).delays(observation);
    request.review.latest = latest.and_then(|plan| Some((plan.digest.clone(), plan.cause.clone()?)));

    add_history(&mut request.history, observed, decision);
    add_annotations(&mut request, observed);
    adapt_to_operation(&mut request);
    // The state's *replica* is its copy in an outside backend. The replica may have moved since an earlier
    // configuration was current. The run therefore gets the known location, so that it does not write to the old one.
    if uses_earlier_configuration(observed, &request.action)
        && let Some(replica) = &observed.status.replica
    {
        request.settings.replica_location =
            Some(replica.location.clone()).filter(|location| !location.is_empty());
    }
    Some(request)
}

fn requester(observed: &Observed) -> Requester<'_> {
    Requester {
        workspace: &observed.workspace,
        reference: &observed.reference,
        status: &observed.status,
    }
}

fn operation_of(action: &RunAction) -> Option<&OperationSpec> {
    match action {
        RunAction::PlanOperation(params) => Some(&params.operation.spec),
        RunAction::ApplyOperation(params) => Some(&params.operation.spec),
        _ => None,
    }
}

/// The authors and the commit to which a plan is attributed. It is empty for any other run.
fn attribution(observed: &Observed, request: &RunRequest) -> Attribution {
    match (request.info.kind, operation_of(&request.action)) {
        (RunKind::Plan(..), Some(operation)) => Attribution {
            authors: vec![operation.requester.clone()],
            ..Attribution::default()
        },
        (RunKind::Plan(kind, _), None) => {
            attribution::of_request(&observed.workspace, &observed.status, kind)
        }
        _ => Attribution::default(),
    }
}

/// Sets the annotations that the run handles.
///
/// Operations and background runs handle only the check of the state's replica, its copy in an outside backend. They
/// leave reconcile requests and provider upgrades to the Workspace's next regular plan.
fn add_annotations(request: &mut RunRequest, observed: &Observed) {
    let is_background = matches!(
        request.info.kind,
        RunKind::Reencrypt | RunKind::StoreHolds | RunKind::Replicate
    );
    if is_background || operation_of(&request.action).is_some() {
        request
            .info
            .annotations
            .replica_check
            .clone_from(&observed.annotations.replica_check);
        // Restore the selected provider versions, which `add_history` clears if an upgrade is requested.
        request
            .history
            .record
            .providers
            .clone_from(&observed.status.providers);
    } else {
        request.info.annotations = observed.annotations.clone();
    }
}

/// Replaces the Workspace's plan settings and expected state with what an Operation needs. Other requests are
/// unchanged.
fn adapt_to_operation(request: &mut RunRequest) {
    let Some(operation) = operation_of(&request.action) else {
        return;
    };
    request.settings.plan = PlanSettings {
        targets: operation.address.iter().cloned().collect(),
        ..PlanSettings::default()
    };

    // The state may be missing or outdated. The digest binds the plan to whichever state was found.
    if operation.ty.restores_state() {
        request.history.expected_state = None;
    }
    // A recovery replaces a state that may have changes that exist nowhere else, so at least one earlier version is
    // retained.
    if operation.ty == OperationType::Recover {
        request.settings.retained_states = request.settings.retained_states.max(1);
    }
}

/// The input digest of a plan or apply, and what must still be true when it has the lock.
fn precondition(observed: &Observed, action: &RunAction) -> Option<(String, Precondition)> {
    let approved = |digest: &String, values_hash| Precondition::Approved {
        digest: digest.clone(),
        values_hash,
        approval: approval(&observed.observation),
    };

    let (inputs_digest, precondition) = match action {
        RunAction::Plan(params) => (&params.inputs_digest, unchanged(&observed.workspace)),
        RunAction::PlanOperation(params) => (&params.inputs_digest, unchanged(&observed.workspace)),
        RunAction::Apply(params) => {
            // A queued apply must not write to a replica that has since been removed or changed.
            let replica = observed.annotations.replica_check.as_deref();
            let replica = replica.map(|token| (&b"\0replica"[..], settings_hash(token).as_bytes()));
            // Nor must it use an apply identity that has since been changed or rotated.
            let identity = params.identity.as_ref();
            let identity = identity
                .map(|identity| json!([identity.account, identity.own.env, identity.own.files]).to_string());
            let identity = identity
                .as_ref()
                .map(|text| (&b"\0apply identity"[..], text.as_bytes()));
            let values_hash = params.inputs.get().ok().map(|inputs| {
                let parts = value_parts(&inputs.variables).chain(inputs.env_parts());
                observed
                    .keys
                    .keyed_hash(&canonical(parts.chain(replica).chain(identity)))
            });
            (&params.inputs_digest, approved(&params.digest, values_hash))
        }
        RunAction::ApplyOperation(params) => (&params.inputs_digest, approved(&params.digest, None)),
        RunAction::Fetch(_)
        | RunAction::Preview(_)
        | RunAction::Reencrypt
        | RunAction::StoreHolds
        | RunAction::Replicate { .. }
        | RunAction::Settle { .. }
        | RunAction::Finalize { .. } => return None,
    };
    Some((inputs_digest.clone(), precondition))
}

/// Completes `history.record`, the facts that the run stores with the state.
fn add_history(history: &mut History, observed: &Observed, decision: &Decision) {
    let status = &observed.status;
    let observation = &observed.observation;

    // An apply stores the facts that the status will have once the apply has started. Any other run stores the current
    // facts, but drops the selected provider versions if a provider upgrade is requested.
    if let Decision::Apply { digest, kind } = decision {
        let mut started = status.clone();
        record_started_apply(&mut started, digest);
        if let Some(operation) = observed.operations.current()
            && *kind == PlanKind::Operation
        {
            hold_operation(&mut started, digest, &operation.spec, observation.now);
        }
        history.record = StateRecord::of(&started);
    } else if let Some(upgrade) = &observed.annotations.provider_upgrade {
        history.record.providers.clear();
        history.record.last_handled_provider_upgrade = Some(upgrade.clone());
    }

    history.record.origin = Some(origin::of(&observed.workspace.spec));
    if matches!(decision, Decision::Finalize { .. }) {
        history.record.handed_over = observation.is_handed_over;
        history.record.suspension = observation.inheritable_suspension().map(str::to_owned);
    }
    history.record.shared_with.clone_from(&observed.consents);
    history.is_read_only = observation.is_read_only();
}

/// How the pending plan has passed the gate, and who approved it.
fn approval(observation: &Observation) -> RunApproval {
    let approvals = assess(observation).approvals;
    let method = approvals.method;
    let mut approval = RunApproval {
        method,
        approvers: Vec::new(),
        reviews: None,
        continues: None,
    };

    match method {
        ApprovalMethod::PlanApproval => approval.approvers = approvals.tally.approvers,
        ApprovalMethod::PullRequestReviews => approval.reviews.clone_from(&observation.findings.host.reviews),
        _ => {}
    }
    if method.is_reviewed() {
        approval.continues = observation.continues.first().cloned();
    }
    approval
}

/// Why the plan was created, as the status and the Run object show it. An apply has the cause of its plan.
fn cause(observed: &Observed, decision: &Decision) -> Option<String> {
    match decision {
        Decision::Plan { cause, .. } if observed.observation.deleting && *cause != Cause::Operation => {
            Some("Deletion".to_owned())
        }
        Decision::Plan { cause, .. } => Some(cause.as_str().to_owned()),
        Decision::Apply { .. } => observed.status.plan.as_ref()?.cause.clone(),
        _ => None,
    }
}

/// The source revision of a run. A destroy that is planned from the last applied plan has none.
fn revision(observed: &Observed, inputs_digest: Option<&str>) -> Option<String> {
    // `ends_with` also matches an import, whose input digest has the Workspace's input digest as its suffix.
    let is_current = inputs_digest?.ends_with(observed.observation.inputs_digest()?);
    let is_remote = observed.workspace.spec.source.is_fetched();
    let revision = observed.observation.revision.clone();
    revision.filter(|_| is_current && is_remote)
}

/// The precondition of a plan. It covers the spec and the status fields that another replica's run would change.
pub(crate) fn unchanged(workspace: &Workspace) -> Precondition {
    let status = workspace.status.clone().unwrap_or_default();
    let fields = json!([
        workspace.metadata.generation,
        status.plan,
        status.next_run_at,
        status.last_failure,
        status.last_applied_plan
    ]);
    Precondition::Unchanged {
        fingerprint: hex::encode(Sha256::digest(fields.to_string())),
    }
}

/// Whether to plan without the lock: a drift check usually finds no changes, and a first plan has no state.
fn defers_lock(observation: &Observation, cause: Cause) -> bool {
    let is_settled = observation
        .plan
        .as_ref()
        .is_some_and(|plan| plan.standing != Standing::Pending);
    match cause {
        Cause::Interval | Cause::Requested => is_settled,
        Cause::NeverPlanned => observation.state == ObservedState::default(),
        _ => false,
    }
}

/// Describes the drift check that is due, for the plan that performs it.
fn check(observed: &Observed) -> Option<Check> {
    let workspace = &observed.workspace;
    let status = &observed.status;
    let due = observed.observation.due?;

    // A *shared* drift check uses provider processes that serve several Workspaces. It can only confirm that the latest
    // plan is still empty, so it does not count as a new full plan. Some *holds*, which make changes need approval, end
    // only with a full plan. The check is therefore not shared if the latest plan used a *minimal refresh*, which reads
    // only some objects.
    let is_empty = status
        .plan
        .iter()
        .any(|plan| plan.standing == Standing::Empty && !plan.minimal_refresh);
    let plan = &workspace.spec.plan;
    let is_whole = plan.targets.is_empty() && plan.exclude.is_empty();

    Some(Check {
        due,
        has_warnings: status.plan.as_ref().is_some_and(|plan| !plan.warnings.is_empty()),
        interval: Schedule::of(workspace).interval,
        may_share: is_empty && is_whole && status.last_failure.is_none(),
    })
}

/// Whether a plan that was not started as a drift check also serves as one. Its refresh must then find all the drift
/// that a check would find.
///
/// That is so if a check is due. It is also so if `spec.plan.minimalRefresh` is set, because later plans then read only
/// some objects and rely on this plan for the others.
fn replaces_check(observed: &Observed, cause: Cause) -> bool {
    let observation = &observed.observation;
    // `due` can also be the time of a retry, or of the plan for deferred changes. Neither is a drift check.
    let is_due = observation.due.is_some_and(|due| due <= observation.now)
        && observation.failure.is_none()
        && cause != Cause::Deferred;
    cause != Cause::Interval && (is_due || observed.workspace.spec.plan.minimal_refresh)
}

/// The action for a decision that does not concern an Operation.
fn action(observed: &Observed, decision: &Decision) -> Option<RunAction> {
    let Observed {
        observation, status, ..
    } = observed;

    Some(match decision {
        Decision::Fetch(_) => RunAction::Fetch(Box::new(fetch::resolved(observed)?.request.clone())),
        Decision::Plan { kind, from, cause } => {
            let source = plan_source(observed, *from)?;
            RunAction::Plan(Box::new(plan_params(observed, *kind, source, *cause)))
        }
        Decision::Apply { digest, .. } => RunAction::Apply(Box::new(apply_params(observed, digest)?)),
        Decision::Settle(addresses) => RunAction::Settle {
            addresses: addresses.clone(),
        },
        Decision::Reencrypt => RunAction::Reencrypt,
        Decision::StoreHolds => RunAction::StoreHolds,
        Decision::Replicate => RunAction::Replicate {
            backend: Box::new(backend_params(observed)?),
            is_current: status.replica.as_ref()?.phase == ReplicaPhase::Current,
        },
        Decision::Finalize { delete_state } => RunAction::Finalize {
            delete_state: *delete_state,
            state_exists: observation.state != ObservedState::default(),
            successor: observation.successor.clone(),
        },
        _ => return None,
    })
}

/// The variables and the environment, or the part of them that can still be read.
fn inputs(observed: &Observed) -> Option<Inputs> {
    match observed.current_inputs() {
        Some(current) => Some(Inputs::Complete(current.inputs.clone())),
        None => observed
            .resolution
            .as_ref()?
            .remaining
            .clone()
            .map(Inputs::Remaining),
    }
}

fn plan_source(observed: &Observed, from: PlanFrom) -> Option<PlanSource> {
    let observation = &observed.observation;
    Some(match from {
        PlanFrom::Spec => {
            let current = observed.current_inputs()?;
            PlanSource {
                configuration: Configuration::Current(current.files.clone()),
                inputs: inputs(observed)?,
                inputs_digest: current.status.digest.clone(),
            }
        }
        PlanFrom::LastApplied => PlanSource {
            configuration: Configuration::LastApplied(observation.last_applied.clone()?),
            inputs: inputs(observed)?,
            inputs_digest: observation.last_applied_inputs()?,
        },
    })
}

fn plan_params(observed: &Observed, kind: PlanKind, source: PlanSource, cause: Cause) -> PlanParams {
    let Observed {
        workspace,
        observation,
        status,
        ..
    } = observed;

    // Earlier releases created *unbound* plans, whose digests do not cover the provider settings. If the new plan is
    // identical to such a pending plan, it keeps that digest, so that its approvals still count.
    let unbound = status.plan.as_ref().filter(|plan| {
        plan.standing == Standing::Pending
            && plan.basis.references.is_none()
            && plan.basis.inputs == source.inputs_digest
    });

    PlanParams {
        unbound_digest: unbound.map(|plan| plan.digest.clone()),
        known_digests: observed.known_digests.clone(),
        unapplied_plan: status.unapplied_plans.first().map(|plan| plan.digest.clone()),
        latest: latest_source(observed),
        minimal_refresh: match cause {
            Cause::InputsChanged if !observation.requested => {
                minimal_refresh::permit(workspace, status, observation.now)
            }
            _ => None,
        },
        defer_lock: defers_lock(observation, cause),
        is_unedited: observed
            .current_inputs()
            .is_some_and(|inputs| drift::has_same_edits(status, inputs)),
        check: match cause {
            Cause::Interval => check(observed),
            _ => None,
        },
        replaced_check_interval: replaces_check(observed, cause).then(|| Schedule::of(workspace).interval),
        recheck: match cause {
            Cause::Interval => reviewed_digest(observation),
            _ => None,
        },
        ..requester(observed).plan(kind, source, &observed.rules)
    }
}

fn reviewed_digest(observation: &Observation) -> Option<String> {
    assess(observation)
        .reviewed_plan(observation)
        .map(|plan| plan.digest.clone())
}

fn apply_params(observed: &Observed, digest: &str) -> Option<ApplyParams> {
    let observation = &observed.observation;
    let plan = observed.status.plan.as_ref()?;
    let method = assess(observation).approvals.method;

    // A refresh-only plan changes only the state. The gate demands PlanApprovals for any other plan of such a Workspace.
    let mut identity = None;
    if observed.workspace.spec.apply_identity.is_some() && plan.kind != PlanKind::Refresh {
        // If the identity cannot be resolved, neither can the inputs, and the run reports why.
        let resolution = observed
            .resolution
            .as_ref()
            .filter(|_| method == ApprovalMethod::PlanApproval)?;
        identity.clone_from(&resolution.apply_identity);
    }

    Some(ApplyParams {
        identity,
        digest: digest.to_owned(),
        inputs: inputs(observed)?,
        inputs_digest: plan.basis.inputs.clone(),
        reviewed: method.is_reviewed() && observation.continues.is_empty(),
        planned_at: Some(plan.created_at.0),
    })
}

/// What is known about the newest source, for a destroy that is planned from the last applied plan instead.
fn latest_source(observed: &Observed) -> LatestSource {
    let resolution = observed.resolution.as_ref();
    // `status.source` is stale if the spec has changed to a source that needs no fetch, such as an inline one.
    let is_fetched = resolution.is_some_and(|resolution| resolution.source.is_some());
    let status = observed.status.source.as_ref();
    // An empty list does not show that the source has no destroy settings, such as `prevent_destroy`, because earlier
    // CRDs prune the field.
    let fetched = status.filter(|source| is_fetched && !source.destroy_settings.is_empty());
    LatestSource {
        destroy_settings: fetched.map(|source| source.destroy_settings.clone()),
        files: resolution.and_then(|resolution| resolution.unplanned_files.clone()),
    }
}

/// Whether the current inputs are unavailable, or the run applies a plan that was created from other inputs.
fn uses_earlier_configuration(observed: &Observed, action: &RunAction) -> bool {
    let Some(current) = observed.current_inputs() else {
        return true;
    };
    matches!(action, RunAction::Apply(params) if params.inputs_digest != current.status.digest)
}

/// The configuration and inputs with which a run reaches the module's backend or the state's replica.
fn backend_params(observed: &Observed) -> Option<BackendParams> {
    let resolution = observed.resolution.as_ref()?;
    Some(BackendParams {
        configuration: match &resolution.current {
            Ok(current) => Configuration::Current(current.files.clone()),
            Err(_) => Configuration::LastApplied(observed.observation.last_applied.clone()?),
        },
        inputs: resolution.run_inputs()?.clone(),
    })
}

/// The action that plans or applies the first Operation in the queue.
fn operation_action(observed: &Observed, decision: &Decision) -> Option<RunAction> {
    let operation = StateOperation::of(observed.operations.current()?);
    let inputs_digest = observed.observation.operation.as_ref()?.inputs.clone().ok()?;
    let expected = observed.status.state.as_ref();
    let backend = if operation.spec.ty.copies_state() {
        Some(backend_params(observed)?)
    } else {
        None
    };

    if let Decision::Apply { digest, .. } = decision {
        return Some(RunAction::ApplyOperation(Box::new(OperationApplyParams {
            operation,
            digest: digest.clone(),
            inputs_digest,
            backend,
            expected_serial: expected
                .and_then(|state| state.serial.try_into().ok())
                .unwrap_or(0),
        })));
    }

    let import = match operation.spec.import_id {
        Some(_) => match action(observed, decision)? {
            RunAction::Plan(params) => Some(*params),
            _ => return None,
        },
        None => None,
    };
    Some(RunAction::PlanOperation(Box::new(OperationPlanParams {
        operation,
        inputs_digest,
        rules: observed
            .rules
            .without_containers()
            .for_plan(&observed.workspace, PlanKind::Operation),
        import,
        backend,
        lineage: expected.map(|state| state.lineage.clone()),
        replaced: observed.status.replaced.clone(),
    })))
}
