//! Creates the draft status from the stored status and the result of a finished run.
//!
//! The *draft status* is the copy that the later stages modify, and that the reconcile publishes at its end.

use ashlar_api::{Reason, Workspace, WorkspaceStatus};

use crate::workspace::{
    observe::{backend, comparison, continuation, contradiction, drift, replica},
    read::Subject,
    status::{applied, outdated_crd, run_result::merge_result},
};

/// Returns the draft status.
pub(crate) fn merge(subject: &Subject<'_>) -> WorkspaceStatus {
    let Subject {
        workspace, run, keys, ..
    } = subject;
    let Subject { schedule, now, .. } = *subject;
    let spec = &workspace.spec;
    let generation = workspace.metadata.generation;

    let mut status = workspace.status.clone().unwrap_or_default();
    // A continuation lets the approval of an interrupted apply cover the remaining changes, so it must be authentic.
    continuation::discard_forged(&mut status, keys);
    applied::merge_run(&mut status, run.as_ref(), generation.unwrap_or_default(), now);

    if let Some(run) = run
        && let Some(result) = run.result()
    {
        contradiction::merge_result(&mut status, &run.info, result);
        merge_result(&mut status, &run.info, result, spec, schedule, now);
        replica::merge_result(&mut status, &run.info, result, schedule.retry, now);
        comparison::merge_result(&mut status, run);
        if let Ok(outcome) = &result.outcome {
            continuation::merge_outcome(&mut status, outcome, keys);
        }
        if run.is_job {
            status.last_job = Some(run.info.job_name());
        }
    }

    if generation != Some(status.observed_generation) {
        drift::reset_overdue(&mut status, now);
    }

    // `last_failure` delays the next attempt. If the spec has changed since the failure, the edit may have fixed the
    // cause, so some failures are cleared and retried immediately.
    let reported_generation = match run {
        // The retry can start before the status without the failure has been written.
        Some(run) if run.result().is_some() || generation != Some(run.info.generation) => run.info.generation,
        _ => status.observed_generation,
    };
    if generation != Some(reported_generation) {
        backend::retry_after_edit(&mut status);
        retry_after_edit_or_deletion(&mut status, workspace);
    }

    outdated_crd::end_with_failure(&mut status, workspace);
    status
}

/// Clears the last failure, which ends its backoff. A deletion clears any failure. An edit clears only a failed Job, or
/// a lost or evicted run of a Workspace with `spec.execution`, because the edit may have corrected the Job's settings.
fn retry_after_edit_or_deletion(status: &mut WorkspaceStatus, workspace: &Workspace) {
    status
        .last_failure
        .take_if(|failure| match Reason::parse(&failure.reason) {
            Some(Reason::JobFailed) => true,
            Some(Reason::RunLost | Reason::Interrupted) if workspace.spec.execution.is_some() => true,
            _ => workspace.metadata.deletion_timestamp.is_some(),
        });
}
