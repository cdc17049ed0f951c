//! Starts the draft status from the stored one and the result of a finished run.

use ashlar_api::{Reason, Workspace, WorkspaceStatus};

use crate::workspace::{
    observe::{backend, continuation, drift, replica},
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
    continuation::discard_forged(&mut status, keys);
    applied::merge_run(&mut status, run.as_ref(), generation.unwrap_or_default(), now);

    if let Some(run) = run
        && let Some(result) = run.result()
    {
        merge_result(&mut status, &run.info, result, spec, schedule, now);
        replica::merge_result(&mut status, &run.info, result, schedule.retry, now);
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

    // If the spec has changed since the run started or the status was written, some failures need no backoff.
    let reported_generation = match run {
        Some(run) => run.info.generation,
        None => status.observed_generation,
    };
    if generation != Some(reported_generation) {
        backend::retry_after_edit(&mut status);
        retry_after_edit_or_deletion(&mut status, workspace);
    }

    outdated_crd::end_with_failure(&mut status, workspace);
    status
}

/// A deletion does not wait for the backoff of an earlier failure. Neither does an edit that may repair a
/// Job.
fn retry_after_edit_or_deletion(status: &mut WorkspaceStatus, workspace: &Workspace) {
    status
        .last_failure
        .take_if(|failure| match Reason::parse(&failure.reason) {
            Some(Reason::JobFailed) => true,
            Some(Reason::RunLost) if workspace.spec.execution.is_some() => true,
            _ => workspace.metadata.deletion_timestamp.is_some(),
        });
}
