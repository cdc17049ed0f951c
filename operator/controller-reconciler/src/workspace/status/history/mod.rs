//! Creates, updates and prunes Run objects.
//!
//! An apply is recorded before it starts, and a plan after it ends. The PlanPolicy checks of a plan end later, and
//! update its Run.
//!
//! An apply is *lost* if it ended without reporting a result. Its Run is then marked as interrupted.
//!
//! A failure to write a record does not stop the Workspace, so that an installation without the Run CRD, or a namespace at
//! its quota, keeps working.

pub(crate) mod record;

use std::cmp::Reverse;

use ashlar_api::{
    Reason, Run, RunCheck, RunOutcome, RunReport, RunType, WORKSPACE_LABEL, Workspace, WorkspaceStatus,
};
use ashlar_controller_model::{
    kubernetes::field_manager::{patch_params, post_params},
    reporting::{message::api_error, time::status_time},
    run::{
        request::{RunInfo, RunKind},
        result::RunError,
    },
};
use jiff::SignedDuration;
use kube::{
    Api, ResourceExt,
    api::{DeleteParams, ListParams, Patch},
};
use serde_json::json;

use crate::workspace::{context::Context, error::ReconcileError, observe::Observed};

/// How long a failure to record a result may delay the status.
const RETRY_PERIOD: SignedDuration = SignedDuration::from_secs(60);

fn api(context: &Context, workspace: &Workspace) -> Api<Run> {
    Api::namespaced(context.client.clone(), &workspace.namespace().unwrap_or_default())
}

/// Records an apply that holds the state lock and is about to be confirmed.
pub(crate) async fn begin_apply(context: &Context, observed: &Observed, run: &RunInfo) {
    let workspace = &observed.workspace;
    let plan = workspace.status.as_ref().and_then(|status| status.plan.as_ref());

    // Take the results of checks from the observation, which has authenticated them, and not from the status.
    let checks = observed.observation.findings.checks.iter();
    let report = RunReport {
        started_at: Some(status_time(ashlar_clock::now())),
        checks: checks.map(|check| RunCheck::from(&check.result)).collect(),
        ..RunReport::default()
    };
    let Some(object) = record::object(run, plan, report).filter(|object| object.spec.ty == RunType::Apply)
    else {
        return;
    };

    let api = api(context, workspace);
    let approvals = &context.approvals;
    let client = &context.cached_client;
    // With no earlier Run and no PlanApproval, there is nothing to prune, which saves a list request.
    if is_first(workspace, RunType::Apply) && !approvals.exist(client, &run.workspace).await {
        if let Err(error) = create(&api, &object).await {
            log_failure(&error);
        }
        return;
    }

    let earlier = match prune_and_create(&api, workspace, &object).await {
        Ok(earlier) => earlier,
        Err(error) => return log_failure(&error),
    };

    // Prune the PlanApprovals too, except those for the plans of the remaining Runs and the new Run.
    let mut digests: Vec<_> = earlier
        .iter()
        .filter_map(|run| run.spec.digest.as_deref())
        .collect();
    digests.extend(object.spec.digest.as_deref());
    if let Err(error) = approvals.prune(client, &run.workspace, &digests).await {
        tracing::warn!(error, "failed to delete old PlanApprovals");
    }

    // This run holds the lock, so any earlier Run that is still reported as running is lost.
    for run in earlier {
        mark_lost(&api, run).await;
    }
}

/// Records the log of an apply in progress, or the result of a finished run.
pub(crate) async fn record(context: &Context, observed: &Observed) -> Result<(), ReconcileError> {
    let workspace = &observed.workspace;
    let Some(run) = &observed.run else { return Ok(()) };

    let api = api(context, workspace);
    let written = match (run.info.kind, run.result().map(|result| &result.outcome)) {
        (RunKind::Apply(_), Some(Err(RunError::LockHeld(_)))) => return Ok(()),
        (RunKind::Apply(_), outcome) if outcome.is_some() || context.memos.take_new_lines(run) => {
            update(&api, &run.info.object_name(), None, record::report(run)).await
        }
        (RunKind::Plan(..), Some(_)) => {
            let previous = workspace.status.as_ref().and_then(|status| status.plan.as_ref());
            match record::finished_plan(run, previous) {
                Some(object) if is_first(workspace, RunType::Plan) => create(&api, &object).await,
                Some(object) => prune_and_create(&api, workspace, &object).await.map(drop),
                None => Ok(()),
            }
        }
        _ => return Ok(()),
    };
    let Err(error) = written else { return Ok(()) };

    // After a transient error, fail the reconcile, so that it is retried while the executor still has the run's result.
    let is_recent = |time| observed.observation.now.duration_since(time) < RETRY_PERIOD;
    let is_transient = !matches!(&error, kube::Error::Api(status) if status.code < 500 && status.code != 429);
    if is_transient && run.transcript.finished_at.is_some_and(is_recent) {
        return Err(ReconcileError::api("record the run")(error));
    }
    log_failure(&error);
    Ok(())
}

/// Copies changed results of checks to the Run of their plan. Call this after [`record`], which creates that Run.
pub(crate) async fn record_checks(context: &Context, observed: &Observed) {
    let Some(plan) = &observed.status.plan else { return };
    let checks = record::checks(&observed.status, &plan.digest);
    let stored = observed.workspace.status.as_ref();
    if checks.is_empty() || stored.is_some_and(|stored| record::checks(stored, &plan.digest) == checks) {
        return;
    }

    let api = api(context, &observed.workspace);
    if let Err(error) = update_checks(&api, &observed.workspace, &plan.digest, &checks).await {
        log_failure(&error);
    }
}

/// Updates the latest Run that created the plan with this digest, if it has not been pruned.
async fn update_checks(
    api: &Api<Run>,
    workspace: &Workspace,
    digest: &str,
    checks: &[RunCheck],
) -> kube::Result<()> {
    let mut runs = list(api, workspace).await?;
    runs.retain(|run| run.spec.ty == RunType::Plan && run.spec.digest.as_deref() == Some(digest));
    let Some(latest) = runs.iter().max_by_key(|run| run.spec.requested_at.0) else {
        return Ok(());
    };

    let patch = Patch::Merge(json!({"status": {"checks": checks}}));
    api.patch_metadata(&latest.name_any(), &patch_params(), &patch)
        .await
        .map(drop)
}

/// Closes the Run of an apply that the `new` status no longer reports, and for which this replica has no result.
pub(crate) async fn close_lost_apply(context: &Context, observed: &Observed, new: &WorkspaceStatus) {
    let api = api(context, &observed.workspace);
    // An apply that is lost immediately after it starts never appears in the status. Its Run therefore cannot be found
    // by name below, and all Runs are examined instead.
    let outcome = observed.result().map(|result| &result.outcome);
    if matches!(
        outcome,
        Some(Err(RunError::Failed {
            reason: Reason::RunLost,
            ..
        }))
    ) {
        for run in list(&api, &observed.workspace).await.unwrap_or_default() {
            mark_lost(&api, run).await;
        }
    }

    let name_in = |status: &WorkspaceStatus| status.run.as_ref()?.name.clone();
    let local_name = observed.run.as_ref().map(|run| run.info.object_name());
    let Some(name) = observed.workspace.status.as_ref().and_then(name_in) else {
        return;
    };
    let is_lost = local_name.as_ref() != Some(&name) && name_in(new).as_ref() != Some(&name);
    if is_lost && let Ok(run) = api.get(&name).await {
        mark_lost(&api, run).await;
    }
}

/// Marks a Run that is still reported as running as interrupted. The update is conditional on the resource version,
/// because the replica that ran it may still report the real result.
async fn mark_lost(api: &Api<Run>, run: Run) {
    let name = run.name_any();
    let version = run.resource_version();
    if let Some(report) = run.status.filter(|report| report.outcome == RunOutcome::Running)
        && let Err(error) = update(api, &name, version, record::lost(report)).await
    {
        log_failure(&error);
    }
}

/// Updates the status of a Run. It does nothing if the Run has changed since `version`, or does not exist, as for an
/// apply that was never confirmed.
async fn update(api: &Api<Run>, name: &str, version: Option<String>, report: RunReport) -> kube::Result<()> {
    let mut patch = json!({"status": report});
    // The Run may have been marked as lost before its real result arrived. A merge patch keeps the fields that it
    // omits, so set these two even if they are null.
    patch["status"]["reason"] = json!(report.reason);
    patch["status"]["message"] = json!(report.message);
    if let Some(version) = version {
        patch["metadata"] = json!({"resourceVersion": version});
    }

    let patch = Patch::Merge(patch);
    match api.patch_metadata(name, &patch_params(), &patch).await {
        Err(kube::Error::Api(status)) if matches!(status.code, 404 | 409) => Ok(()),
        result => result.map(drop),
    }
}

/// Deletes the Runs that exceed the history limit, and then creates `object`. This order stays within a resource quota.
/// Returns the remaining Runs, without the new one.
async fn prune_and_create(api: &Api<Run>, workspace: &Workspace, object: &Run) -> kube::Result<Vec<Run>> {
    let mut others = list(api, workspace).await?;
    others.retain(|other| other.metadata.name != object.metadata.name);
    others.sort_by_key(|other| Reverse(other.spec.requested_at.0));

    // Each type has its own limit, so that failing plans do not displace the record of applies. The new Run counts too.
    let limit = workspace.spec.history.clone().unwrap_or_default().runs;
    let mut count = 1;
    let mut retained = Vec::new();
    for other in others {
        let has_same_type = other.spec.ty == object.spec.ty;
        if has_same_type {
            count += 1;
        }

        if !has_same_type || count <= limit {
            retained.push(other);
        } else if let Err(error) = api.delete(&other.name_any(), &DeleteParams::default()).await {
            log_failure(&error);
        }
    }

    create(api, object).await?;
    Ok(retained)
}

async fn create(api: &Api<Run>, object: &Run) -> kube::Result<()> {
    match api.create(&post_params(), object).await {
        Err(kube::Error::Api(status)) if status.is_already_exists() => Ok(()),
        result => result.map(drop),
    }
}

async fn list(api: &Api<Run>, workspace: &Workspace) -> kube::Result<Vec<Run>> {
    let selector = format!("{WORKSPACE_LABEL}={}", workspace.uid().unwrap_or_default());
    Ok(api.list(&ListParams::default().labels(&selector)).await?.items)
}

/// Whether the Workspace has no earlier Run of this type to prune or close.
fn is_first(workspace: &Workspace, ty: RunType) -> bool {
    workspace.status.as_ref().is_none_or(|status| {
        let has_failed = status.failures > 0 || status.last_failure.is_some();
        !has_failed && status.spent_plans.is_empty() && (ty == RunType::Apply || status.plan.is_none())
    })
}

fn log_failure(error: &kube::Error) {
    tracing::warn!(error = api_error(error), "failed to write a Run object");
}
