//! Derives the state of a run from its Job's Secret, Pods and Events. Pure.
//!
//! A Job writes its reports to its Secret, and the operator writes the commands to confirm or cancel the run there. A
//! Job that is killed or never starts reports nothing, so [`failure`] derives its error from the Pods.
//! `JobExecutor::current` calls these functions whenever it reads the run.

use ashlar_api::{PlanKind, ProgressStatus, Reason, escape_line};
use ashlar_controller_model::run::{
    job::{entry, key},
    request::{Cause, Precondition, RunInfo, RunKind},
    result::{Outcome, RunError},
    run_state::{Run, RunState, StopCause},
};
use jiff::{SignedDuration, Timestamp};
use k8s_openapi::api::core::v1::{Pod, Secret};

use super::diagnosis::{self, PodCreation, quote};

/// Leaves time for a cluster autoscaler to add a node.
const POD_START_TIMEOUT: SignedDuration = SignedDuration::from_mins(10);
/// The kubelet reports an eviction only after the container has ended. This is how long the operator waits for that.
const EVICTION_DELAY: SignedDuration = SignedDuration::from_secs(15);

/// The time since a Secret was created.
pub(super) fn age(secret: &Secret) -> SignedDuration {
    let created = secret.metadata.creation_timestamp.as_ref();
    created.map_or(SignedDuration::ZERO, |time| {
        ashlar_clock::now().duration_since(time.0)
    })
}

/// Whether a Job that executes `run` can have this outcome.
fn can_report(outcome: &Outcome, run: &RunInfo) -> bool {
    match outcome {
        Outcome::Planned { .. } | Outcome::Rechecked { .. } => matches!(run.kind, RunKind::Plan(..)),
        Outcome::OperationFailed(_) => matches!(run.kind, RunKind::Plan(_, Cause::Operation)),
        Outcome::ReplicaChecked => run.kind == RunKind::Replicate,
        Outcome::StateEdited { .. } if run.kind != RunKind::Apply(PlanKind::Operation) => false,
        Outcome::Applied { digest, .. } | Outcome::StateEdited { digest, .. } => {
            matches!(&run.precondition, Some(Precondition::Approved { digest: approved, .. }) if digest == approved)
        }
        // These runs start no provider, so they execute in the operator's process.
        Outcome::Fetched { .. }
        | Outcome::Reencrypted
        | Outcome::HoldsStored
        | Outcome::Settled
        | Outcome::Finalized => false,
    }
}

/// Returns `state`, unless it has a result that this kind of run cannot have. That result is replaced with an error.
///
/// A Job is not trusted, but it has the keys that sign `status.source`. If it could report the result of a fetch, it could
/// make the operator read another tenant's package from the source cache.
pub(super) fn checked(state: RunState, run: &RunInfo) -> RunState {
    let RunState::Finished(result) = &state else {
        return state;
    };
    let is_possible = match &result.outcome {
        Ok(outcome) => can_report(outcome, run),
        Err(error) => !matches!(error, RunError::FetchFailed(_)),
    };
    if is_possible {
        return state;
    }

    let message = format!("Job {} reported an invalid result.", run.job_name());
    RunState::failed(RunError::failed(Reason::RunLost, message))
}

/// Whether the Job has started and one of its Pods has not ended.
pub(super) fn may_be_running(secret: &Secret, pods: &[Pod], now: Timestamp) -> bool {
    entry(secret, key::REPORT).is_some() && pods.iter().any(|pod| pod_problem(pod, now).is_none())
}

/// Whether the Job had a Pod that was deleted or has ended, as opposed to one that cannot be created or started.
pub(super) fn has_lost_pod(pods: &[Pod], creation: &PodCreation) -> bool {
    let is_lost = |pod: &Pod| {
        let status = pod.status.clone().unwrap_or_default();
        let container = diagnosis::container_state(&status, super::manifest::CONTAINER);
        pod.metadata.deletion_timestamp.is_some()
            || diagnosis::has_ended(&status)
            || container.terminated.is_some()
    };
    match pods {
        [] => matches!(creation, PodCreation::Succeeded),
        pods => pods.iter().all(is_lost),
    }
}

/// The state that the Job has `reported`, advanced by the commands in the Secret that the Job has not seen yet.
/// Otherwise, the reconciler would send those commands again.
pub(super) fn reported_state(reported: Option<RunState>, secret: &Secret) -> RunState {
    let has = |command| entry(secret, command).is_some();
    match reported {
        None if has(key::CANCELLED) => RunState::failed(RunError::Abandoned),
        None => RunState::Started,
        Some(RunState::AwaitingConfirmation { lock_id }) if has(key::CONFIRMED) => RunState::running(lock_id),
        // The run no longer awaits a confirmation, but has not finished until the Job reports that.
        Some(RunState::AwaitingConfirmation { .. }) if has(key::CANCELLED) => RunState::Started,
        Some(state) => state,
    }
}

/// Marks a running run as stopping once its Pod is being deleted, even if its process cannot report that.
pub(super) fn with_termination(mut state: RunState, pods: &[Pod]) -> RunState {
    if let RunState::Running { stopping, .. } = &mut state
        && pods.iter().all(|pod| pod.metadata.deletion_timestamp.is_some())
    {
        stopping.get_or_insert(StopCause::Cancelled);
    }
    state
}

/// Whether the run has ended without reaching a result of its own.
pub(super) fn is_interrupted(state: &RunState) -> bool {
    let RunState::Finished(result) = state else {
        return false;
    };
    matches!(
        result.outcome,
        Err(RunError::Cancelled(_)
            | RunError::Abandoned
            | RunError::Failed {
                reason: Reason::Interrupted,
                ..
            })
    )
}

/// Completes a run that the termination of its Pod has interrupted.
///
/// An eviction can recur, so it becomes a failure, which is counted and retried with a backoff. The run appears as
/// stopping until the Pod shows whether it was evicted.
pub(super) fn after_termination(mut run: Run, job: &str, pods: &[Pod], now: Timestamp) -> Run {
    let RunState::Finished(result) = &mut run.state else {
        return run;
    };

    if let Some(cause) = pods
        .iter()
        .find_map(|pod| diagnosis::eviction(pod.status.as_ref()?))
    {
        let mut message = format!("Job {job} was stopped: {}.", evicted(&cause));
        if let Err(RunError::Cancelled(details) | RunError::Failed { message: details, .. }) = &result.outcome
            && matches!(run.info.kind, RunKind::Apply(_))
        {
            message = format!("{message}\n{details}");
        }
        result.outcome = Err(RunError::failed(Reason::Interrupted, message));
        return run;
    }

    let is_undecided = |pod: &Pod| {
        pod.metadata.deletion_timestamp.is_none() && !pod.status.as_ref().is_some_and(diagnosis::has_ended)
    };
    if pods.iter().any(is_undecided) && is_recent(run.transcript.finished_at, now) {
        run.state = RunState::Running {
            lock_id: None,
            progress: ProgressStatus::default(),
            stopping: Some(StopCause::Cancelled),
        };
    }
    run
}

fn evicted(cause: &str) -> String {
    format!(
        "its Pod was evicted ({cause}). If the Pod lacks memory or storage, raise spec.execution.resources"
    )
}

/// Whether a container ended so recently that its Pod may still report an eviction.
fn is_recent(end: Option<Timestamp>, now: Timestamp) -> bool {
    end.is_some_and(|end| now.duration_since(end).abs() < EVICTION_DELAY)
}

/// Describes a Job that has not started yet.
pub(super) fn pending(job: &str, pods: &[Pod], creation: &PodCreation) -> String {
    if let PodCreation::Rejected(cause) = creation {
        return format!("Job {job} cannot create its Pod yet: {cause}.");
    }

    let conditions = pods
        .iter()
        .filter_map(|pod| pod.status.as_ref()?.conditions.as_ref());
    let unscheduled = conditions
        .flatten()
        .find(|condition| condition.type_ == "PodScheduled" && condition.status == "False");
    match unscheduled.and_then(|condition| condition.message.as_ref()) {
        Some(cause) => format!("Job {job} cannot be scheduled yet: {}", escape_line(cause)),
        None => format!(
            "Waiting for Job {job} to start. If this continues, see the events of the Job and its Pod."
        ),
    }
}

/// The error of a Job that can no longer report a result. Returns `None` while the Job can still run.
pub(super) fn failure(
    job: &str,
    is_apply: bool,
    secret: &Secret,
    pods: &[Pod],
    creation: &PodCreation,
    now: Timestamp,
) -> Option<RunError> {
    let has_started = entry(secret, key::REPORT).is_some();
    let age = now.duration_since(secret.metadata.creation_timestamp.as_ref()?.0);

    // A Job has not failed while any of its Pods can still run.
    let mut problems: Vec<_> = pods
        .iter()
        .map(|pod| pod_problem(pod, now))
        .collect::<Option<_>>()?;
    let problem = match problems.pop() {
        Some(problem) => problem,
        // The Job has reported progress, so it once had a Pod.
        None if has_started => PodCreation::Succeeded.problem(age)?,
        None => creation.problem(age)?,
    };

    if !has_started {
        let message = format!("Job {job} did not start: {problem}.");
        return Some(RunError::failed(Reason::JobFailed, message));
    }
    let mut message = format!("Job {job} ended without a result: {problem}.");
    if is_apply {
        message += " The next run recovers completed changes from the journal.";
    }
    Some(RunError::failed(Reason::RunLost, message))
}

/// Describes why the Pod cannot finish the run. Returns `None` while it is running or can still start.
fn pod_problem(pod: &Pod, now: Timestamp) -> Option<String> {
    let status = pod.status.clone().unwrap_or_default();
    let state = diagnosis::container_state(&status, super::manifest::CONTAINER);
    if diagnosis::is_out_of_memory(&state) {
        return Some(
            "it ran out of memory (OOMKilled). Raise spec.execution.resources.limits.memory".to_owned(),
        );
    }
    let has_ended = diagnosis::has_ended(&status);
    if let Some(cause) = diagnosis::eviction(&status).filter(|_| has_ended || state.terminated.is_some()) {
        return Some(evicted(&cause));
    }
    if let Some(failure) = diagnosis::pod_failure(&status) {
        return Some(failure);
    }
    if let Some(end) = state.terminated {
        let may_be_evicted = !has_ended && is_recent(end.finished_at.map(|time| time.0), now);
        let cause = quote(end.reason, end.message);
        return (!may_be_evicted)
            .then(|| format!("its container exited with code {} ({cause})", end.exit_code));
    }

    // The deletion time is the end of the grace period. A Pod on an unreachable node remains after it.
    let is_deleted = matches!(&pod.metadata.deletion_timestamp, Some(time) if time.0 < now);
    if is_deleted || has_ended {
        return Some("its Pod was terminated".to_owned());
    }

    let created = pod.metadata.creation_timestamp.as_ref();
    let is_overdue = status.phase.as_deref() == Some("Pending")
        && created.is_some_and(|time| now.duration_since(time.0) > POD_START_TIMEOUT);
    diagnosis::start_error(&state)
        .or_else(|| is_overdue.then(|| diagnosis::pending_for(&status, POD_START_TIMEOUT)))
}

#[cfg(test)]
mod tests {
    use k8s_openapi::api::events::v1::Event;
    use serde_json::{Value, json};

    use super::*;

    fn secret(keys: &[&str]) -> Secret {
        let data: Value = keys.iter().map(|key| (*key, "")).collect();
        serde_json::from_value(
            json!({"metadata": {"creationTimestamp": Timestamp::UNIX_EPOCH}, "data": data}),
        )
        .unwrap()
    }

    fn judge(keys: &[&str], pod: Option<Value>, seconds: i64) -> String {
        judge_with(keys, pod, &PodCreation::Unknown, seconds)
    }

    fn judge_with(keys: &[&str], pod: Option<Value>, creation: &PodCreation, seconds: i64) -> String {
        let pods = Vec::from_iter(pod.map(|pod| serde_json::from_value(pod).unwrap()));
        match failure(
            "j",
            true,
            &secret(keys),
            &pods,
            creation,
            Timestamp::from_second(seconds).unwrap(),
        ) {
            Some(RunError::Failed { reason, message }) => format!("{}: {message}", reason.as_str()),
            _ => String::new(),
        }
    }

    #[test]
    fn a_pod_that_cannot_start_is_not_lost() {
        let is_lost =
            |pod: Value| has_lost_pod(&[serde_json::from_value(pod).unwrap()], &PodCreation::Unknown);
        assert!(!is_lost(pod(
            "Pending",
            json!({"waiting": {"reason": "ImagePullBackOff"}})
        )));
        assert!(is_lost(pod("Running", json!({"terminated": {"exitCode": 137}}))));
        assert!(is_lost(pod("Failed", json!({}))));

        assert!(has_lost_pod(&[], &PodCreation::Succeeded));
        assert!(!has_lost_pod(&[], &PodCreation::rejected("denied")));
    }

    fn pod(phase: &str, state: Value) -> Value {
        let container = json!({"name": "ashlar", "state": state});
        json!({"metadata": {"creationTimestamp": Timestamp::UNIX_EPOCH}, "status": {"phase": phase, "containerStatuses": [container]}})
    }

    #[test]
    fn a_job_that_cannot_start_fails() {
        assert_eq!(judge(&[], None, 59), "");
        assert!(judge(&[], None, 60).starts_with("JobFailed: Job j did not start: it has no Pod."));
        let waiting = |reason| {
            Some(pod(
                "Pending",
                json!({"waiting": {"reason": reason, "message": "Detail."}}),
            ))
        };
        assert_eq!(judge(&[], waiting("ContainerCreating"), 600), "");
        assert!(judge(&[], waiting("ContainerCreating"), 601).ends_with("its Pod was pending for 10m."));
        assert!(judge(&[], waiting("ImagePullBackOff"), 1).ends_with("ImagePullBackOff: Detail."));
    }

    fn creation(reasons: &[&str]) -> PodCreation {
        let event = |reason: &&str| Event {
            reason: Some((*reason).to_owned()),
            note: Some("denied by a webhook.".to_owned()),
            ..Event::default()
        };
        PodCreation::of(&Vec::from_iter(reasons.iter().map(event)))
    }

    #[test]
    fn a_rejected_pod_is_explained_immediately_and_in_the_failure() {
        let rejected = creation(&["FailedCreate"]);
        assert_eq!(
            pending("j", &[], &rejected),
            "Job j cannot create its Pod yet: denied by a webhook."
        );
        assert_eq!(judge_with(&[], None, &rejected, 59), "");
        assert!(judge_with(&[], None, &rejected, 60).ends_with("it has no Pod (denied by a webhook)."));
    }

    #[test]
    fn a_job_that_is_deleted_before_it_starts_fails_immediately() {
        assert_eq!(
            judge_with(&[], None, &creation(&["FailedCreate", "SuccessfulCreate"]), 1),
            "JobFailed: Job j did not start: its Pod was deleted."
        );
    }

    #[test]
    fn a_run_is_stopping_once_its_pod_is_being_deleted() {
        let running = |stopping| RunState::Running {
            lock_id: None,
            progress: ProgressStatus::default(),
            stopping,
        };
        let state = |deletion: Option<Timestamp>| {
            let pod = serde_json::from_value(json!({"metadata": {"deletionTimestamp": deletion}})).unwrap();
            with_termination(running(None), &[pod])
        };
        assert_eq!(state(None), running(None));
        assert_eq!(
            state(Some(Timestamp::UNIX_EPOCH)),
            running(Some(StopCause::Cancelled))
        );
    }

    #[test]
    fn a_job_is_lost_only_once_its_pod_has_ended() {
        let mut running = pod("Running", json!({"running": {}}));
        assert_eq!(judge(&[key::REPORT], Some(running.clone()), 9999), "");
        running["metadata"]["deletionTimestamp"] = json!(Timestamp::from_second(100).unwrap());
        assert_eq!(judge(&[key::REPORT], Some(running.clone()), 100), "");
        assert!(judge(&[key::REPORT], Some(running), 101).starts_with("RunLost"));
        assert!(judge(&[key::REPORT], None, 1).contains("its Pod was deleted"));
        let killed = pod(
            "Failed",
            json!({"terminated": {"exitCode": 137, "reason": "OOMKilled"}}),
        );
        assert!(judge(&[key::REPORT], Some(killed), 1).contains("ran out of memory"));
    }

    fn plan() -> RunInfo {
        let workspace = json!({"namespace": "n", "name": "w", "uid": "u", "terraform_workspace": "default"});
        let run = json!({
            "id": {"workspace_uid": "u", "requested_at": Timestamp::UNIX_EPOCH}, "workspace": workspace, "generation": 1,
            "kind": {"Plan": ["Apply", "Interval"]}, "annotations": {},
        });
        serde_json::from_value(run).unwrap()
    }

    /// A Pod whose container has just been killed, before and after the kubelet reports the eviction.
    fn evicted_pod() -> [Value; 2] {
        let end =
            json!({"terminated": {"exitCode": 137, "reason": "Error", "finishedAt": Timestamp::UNIX_EPOCH}});
        let mut reported = pod("Failed", end.clone());
        reported["status"]["reason"] = json!("Evicted");
        reported["status"]["message"] = json!("Too much storage.");
        [pod("Running", end), reported]
    }

    #[test]
    fn a_killed_job_is_lost_once_its_pod_shows_whether_it_was_evicted() {
        let [before, after] = evicted_pod();
        assert_eq!(judge(&[key::REPORT], Some(before.clone()), 1), "");
        assert!(judge(&[key::REPORT], Some(before), 15).contains("exited with code 137"));
        assert!(judge(&[key::REPORT], Some(after), 1).contains("was evicted (Too much storage)"));
    }

    #[test]
    fn only_an_eviction_turns_a_terminated_run_into_a_failure() {
        let cancelled = RunState::failed(RunError::Cancelled("Stopped.".to_owned()));
        let state = |pod: &Value, seconds| {
            let mut run = Run {
                info: plan(),
                state: cancelled.clone(),
                transcript: Default::default(),
                is_job: true,
                pending: None,
                needs_quick_poll: false,
            };
            run.transcript.finished_at = Some(Timestamp::UNIX_EPOCH);
            let pods = [serde_json::from_value(pod.clone()).unwrap()];
            after_termination(run, "j", &pods, Timestamp::from_second(seconds).unwrap()).state
        };
        let is_failure = |state: RunState, text: &str| {
            matches!(&state, RunState::Finished(result) if matches!(&result.outcome,
                Err(RunError::Failed { reason: Reason::Interrupted, message }) if message.contains(text)))
        };

        let [mut before, after] = evicted_pod();
        assert!(matches!(state(&before, 1), RunState::Running { .. }));
        assert_eq!(state(&before, 15), cancelled);
        assert!(is_failure(state(&after, 1), "Too much storage"));

        before["metadata"]["deletionTimestamp"] = json!(Timestamp::UNIX_EPOCH);
        assert_eq!(state(&before, 1), cancelled);
        let drain = json!({"type": "DisruptionTarget", "status": "True", "reason": "EvictionByEvictionAPI"});
        before["status"]["conditions"] = json!([drain]);
        assert!(is_failure(state(&before, 1), "EvictionByEvictionAPI"));
    }

    #[test]
    fn a_job_cannot_report_a_fetch() {
        let run = plan();
        let finished = |outcome: Result<Outcome, RunError>| RunState::Finished(Box::new(outcome.into()));
        let abandoned = finished(Err(RunError::Abandoned));
        assert_eq!(checked(abandoned.clone(), &run), abandoned);
        let fetched = finished(Ok(Outcome::Fetched {
            source: Box::default(),
            previous_mac: None,
            branches: Default::default(),
        }));
        assert!(format!("{:?}", checked(fetched, &run)).contains("reported an invalid result"));
    }

    #[test]
    fn an_answered_job_is_not_awaiting_confirmation() {
        let awaiting = RunState::AwaitingConfirmation { lock_id: None };
        let state = |keys| reported_state(Some(awaiting.clone()), &secret(keys));
        assert_eq!(state(&[]), awaiting);
        assert_eq!(state(&[key::CANCELLED]), RunState::Started);
        assert!(matches!(
            state(&[key::CONFIRMED, key::CANCELLED]),
            RunState::Running { .. }
        ));
    }
}
