//! Builds the content of Run objects. Pure.

use ashlar_api::{
    PlanStatus, Reason, RunCheck, RunOutcome, RunReport, RunSpec, RunType, Standing, WORKSPACE_LABEL,
    WorkspaceStatus, escape_controls,
};
use ashlar_controller_model::{
    reporting::time::status_time,
    run::{
        request::{RunInfo, RunKind},
        result::{Outcome, RunError},
        run_state::Run,
    },
    states::state::api_int,
};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::MicroTime;
use kube::ResourceExt;

use crate::{policy::attribution, workspace::status::applied::LOST_APPLY};

/// Builds the Run object for a plan or an apply. Returns `None` for the other kinds of run, which are not recorded.
pub(super) fn object(run: &RunInfo, plan: Option<&PlanStatus>, report: RunReport) -> Option<ashlar_api::Run> {
    let (ty, plan_kind) = match run.kind {
        RunKind::Plan(kind, _) => (RunType::Plan, kind),
        RunKind::Apply(kind) => (RunType::Apply, kind),
        RunKind::Fetch(_)
        | RunKind::Settle
        | RunKind::Reencrypt
        | RunKind::StoreHolds
        | RunKind::Replicate
        | RunKind::Finalize => return None,
    };

    let spec = RunSpec {
        workspace: run.workspace.name.clone(),
        ty,
        plan_kind,
        cause: run.cause.clone(),
        revision: run.revision.clone(),
        attribution: match ty {
            RunType::Plan => attribution::of_result(run, plan),
            RunType::Apply => plan.and_then(|plan| plan.attribution.clone()),
        },
        digest: plan.map(|plan| plan.digest.clone()),
        plan: plan.and_then(|plan| Some(plan.diff.as_ref()?.name.clone())),
        summary: plan.map(|plan| plan.summary.text.clone()),
        approval: run.approval().cloned(),
        requested_at: MicroTime(run.id.requested_at),
    };

    let mut object = ashlar_api::Run::new(&run.object_name(), spec);
    object
        .labels_mut()
        .insert(WORKSPACE_LABEL.to_owned(), run.workspace.uid.clone());
    object.metadata.owner_references = run.workspace.history_owners();
    if let Some(preview) = &run.preview {
        preview.adopt(&mut object.metadata);
    }
    object.status = Some(report);
    Some(object)
}

/// Builds the Run object for a finished plan run. Returns `None` unless the run failed, or its plan has pending changes
/// and a different digest than the `previous` plan.
pub fn finished_plan(run: &Run, previous: Option<&PlanStatus>) -> Option<ashlar_api::Run> {
    let is_new = |plan: &PlanStatus| previous.is_none_or(|previous| previous.digest != plan.digest);
    let plan = match &run.result()?.outcome {
        Ok(Outcome::Planned { plan, .. }) if plan.standing == Standing::Pending && is_new(plan) => {
            Some(&**plan)
        }
        Err(RunError::Failed { .. }) => None,
        _ => return None,
    };
    object(&run.info, plan, report(run))
}

pub(super) fn report(run: &Run) -> RunReport {
    use RunOutcome::{Failed, Interrupted, Running, Succeeded};
    let (outcome, reason, message) = match run.result().map(|result| &result.outcome) {
        None => (Running, None, None),
        Some(Ok(Outcome::Applied { summary, .. })) => {
            (Succeeded, None, Some(&*format!("Apply complete: {summary}.")))
        }
        Some(Ok(Outcome::Planned { plan, .. })) => {
            (Succeeded, None, Some(&*format!("Plan: {}.", plan.summary.text)))
        }
        Some(Ok(_)) => (Succeeded, None, None),
        Some(Err(RunError::Failed { reason, message })) => (Failed, Some(*reason), Some(&**message)),
        Some(Err(RunError::Superseded { message, .. })) => {
            (Failed, Some(Reason::PlanSuperseded), Some(&**message))
        }
        Some(Err(RunError::Cancelled(message))) => (Interrupted, Some(Reason::Interrupted), Some(&**message)),
        Some(Err(_)) => (
            Interrupted,
            Some(Reason::Interrupted),
            Some("The run stopped before it changed anything."),
        ),
    };

    let transcript = &run.transcript;
    RunReport {
        outcome,
        reason: reason.map(|reason| reason.as_str().to_owned()),
        message: message.map(escape_controls),
        started_at: transcript.started_at.map(status_time),
        finished_at: transcript.finished_at.map(status_time),
        diagnostics: transcript.diagnostics.clone(),
        log: transcript.lines(),
        omitted_lines: api_int(transcript.omitted()),
        steps: transcript.timeline.steps.clone(),
        omitted_steps: Some(transcript.timeline.omitted).filter(|count| *count > 0),
        // An empty list does not overwrite the check results that the Run object already has.
        checks: Vec::new(),
    }
}

/// The check results in `status` that belong to the plan with this digest.
pub(super) fn checks(status: &WorkspaceStatus, digest: &str) -> Vec<RunCheck> {
    let results = status.checks.iter().filter(|result| result.digest == digest);
    results.map(RunCheck::from).collect()
}

/// The report of an apply whose operator replica stopped without reporting a result.
pub(super) fn lost(last: RunReport) -> RunReport {
    RunReport {
        outcome: RunOutcome::Interrupted,
        reason: Some(Reason::Interrupted.as_str().to_owned()),
        message: Some(LOST_APPLY.to_owned()),
        ..last
    }
}
