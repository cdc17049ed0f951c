//! Decides what the status of a check's Job and Pod means. Pure.
//!
//! The *tool* is the program that a PlanPolicy rule runs to examine a plan. Its exit code is conclusive only if it
//! ended by itself, and not because of an eviction or a timeout, for example. No message quotes anything that the tool
//! wrote.

use ashlar_api::Check;
use ashlar_controller_runs::executor::job::diagnosis::{self, PodCreation, quote};
use jiff::{SignedDuration, Timestamp};
use k8s_openapi::api::{
    batch::v1::Job,
    core::v1::{ContainerState, ContainerStateTerminated, Pod, PodStatus},
};

use crate::manifest::{self, FETCH_CONTAINER, TOOL_CONTAINER};

/// How long the rejection of a Pod is tolerated. The Job controller retries meanwhile, for example after
/// a conflict in quota admission.
const REJECTION_TIMEOUT: SignedDuration = SignedDuration::from_secs(5);
const SLOW_START: &str = "If Pods need longer to start, raise check.timeout";

#[derive(Debug, PartialEq, Eq)]
pub(crate) enum CheckVerdict {
    Passed,
    /// The tool's exit code says that the rule matches the plan.
    Matched,
    /// The check produced no result. Holds the cause.
    Inconclusive(String),
}

pub(crate) fn created_at(job: &Job) -> Timestamp {
    job.metadata
        .creation_timestamp
        .as_ref()
        .map_or(Timestamp::UNIX_EPOCH, |time| time.0)
}

pub(crate) fn deadline(job: &Job, check: &Check) -> Timestamp {
    created_at(job)
        .checked_add(manifest::timeout(check))
        .unwrap_or(Timestamp::MAX)
}

/// Whether a Job counts against the limit on concurrent checks.
pub(crate) fn is_active(job: &Job, pod: Option<&Pod>) -> bool {
    let has_ended = pod
        .and_then(|pod| pod.status.as_ref())
        .is_some_and(diagnosis::has_ended);
    !has_ended && !is_finished(job) && job.metadata.deletion_timestamp.is_none()
}

fn is_finished(job: &Job) -> bool {
    let mut conditions = job
        .status
        .iter()
        .flat_map(|status| status.conditions.iter().flatten());
    conditions.any(|condition| {
        matches!(condition.type_.as_str(), "Complete" | "Failed") && condition.status == "True"
    })
}

/// Whether the tool's container has started, so that it has a log.
pub(crate) fn has_started(pod: &Pod) -> bool {
    let state = pod
        .status
        .as_ref()
        .map(|status| diagnosis::container_state(status, TOOL_CONTAINER));
    state.is_some_and(|state| state.running.is_some() || state.terminated.is_some())
}

/// The verdict for a Job that has no Pod. Returns `None` while the Job can still create one.
pub(crate) fn without_pod(
    check: &Check,
    job: &Job,
    creation: &PodCreation,
    now: Timestamp,
) -> Option<CheckVerdict> {
    let age = now.duration_since(created_at(job));
    let is_overdue = now > deadline(job, check);

    let problem = match creation {
        // The rejection can be temporary, such as a conflict while other Pods update the quota.
        PodCreation::Rejected(cause) if is_overdue => {
            format!(
                "its check timed out after {:#}, before its Pod was accepted ({cause})",
                timeout(check)
            )
        }
        PodCreation::Rejected(cause) if age >= REJECTION_TIMEOUT => {
            format!(
                "its Pod was rejected ({cause}). Adjust checks.resources, or the quota and admission rules of the namespace"
            )
        }
        _ if is_overdue => timed_out(check),
        _ if is_finished(job) => PodCreation::Succeeded.problem(age)?,
        _ => creation.problem(age)?,
    };
    Some(CheckVerdict::Inconclusive(problem))
}

/// The verdict for a Job's Pod. Returns `None` while the Pod can still produce a result.
pub(crate) fn of_pod(check: &Check, job: &Job, pod: &Pod, now: Timestamp) -> Option<CheckVerdict> {
    let status = pod.status.clone().unwrap_or_default();
    let fetch = diagnosis::container_state(&status, FETCH_CONTAINER);
    let tool = diagnosis::container_state(&status, TOOL_CONTAINER);

    // The tool's exit counts only once the Pod has reached its final phase. An evicted tool may exit with 0, and the
    // kubelet reports the eviction only with that phase.
    let end = if diagnosis::has_ended(&status) {
        tool.terminated.as_ref()
    } else {
        None
    };
    let ended_at = end.and_then(finished_at).unwrap_or(now);
    let overdue = (ended_at > deadline(job, check)).then(|| match status.phase.as_deref() {
        Some("Pending") => format!(
            "{}. {SLOW_START}",
            diagnosis::pending_for(&status, timeout(check))
        ),
        _ => timed_out(check),
    });

    // The most specific cause comes first.
    let problem = diagnosis::pod_failure(&status)
        .or_else(|| container_problem(&fetch, "Check the operator's image and its pull secrets"))
        .or_else(|| fetch_problem(check, job, &fetch, now))
        .or_else(|| container_problem(&tool, "Check the rule's check.image"))
        .or(overdue)
        .or_else(|| interruption(pod, &status));

    match (problem, end) {
        (Some(problem), _) => Some(CheckVerdict::Inconclusive(problem)),
        (None, Some(end)) => Some(of_exit(check, end)),
        (None, None) => diagnosis::has_ended(&status)
            .then(|| CheckVerdict::Inconclusive("its Pod was terminated".to_owned())),
    }
}

fn of_exit(check: &Check, end: &ContainerStateTerminated) -> CheckVerdict {
    // The runtime's message is not quoted, because it can contain the command with its variables expanded.
    if matches!(end.reason.as_deref(), Some("StartError" | "ContainerCannotRun")) {
        let cause = "its container did not start. The image must contain the program in check.command, and no file named /ashlar. \
                     The command does not run in a shell, so each argument must be a separate list item";
        return CheckVerdict::Inconclusive(cause.to_owned());
    }

    match end.exit_code {
        0 => CheckVerdict::Passed,
        1 if check.match_exit_codes.is_empty() => CheckVerdict::Matched,
        code if check.match_exit_codes.contains(&code) => CheckVerdict::Matched,
        code => CheckVerdict::Inconclusive(format!(
            "its check exited with code {code}, which is not in check.matchExitCodes"
        )),
    }
}

fn timeout(check: &Check) -> SignedDuration {
    SignedDuration::try_from(manifest::timeout(check)).unwrap_or(SignedDuration::MAX)
}

fn timed_out(check: &Check) -> String {
    format!(
        "its check timed out after {:#}. If the tool needs longer, raise check.timeout",
        timeout(check)
    )
}

fn container_problem(state: &ContainerState, remedy: &str) -> Option<String> {
    if diagnosis::is_out_of_memory(state) {
        return Some(
            "its check ran out of memory (OOMKilled). Raise checks.resources.limits.memory".to_owned(),
        );
    }

    // A failed image pull makes this Job's verdict inconclusive immediately. The next attempt is a new Job that pulls
    // again, so waiting for the kubelet's backoff would only delay other checks.
    let cause = diagnosis::start_error(state).or_else(|| pull_error(state))?;
    Some(format!("its container did not start ({cause}). {remedy}"))
}

fn pull_error(state: &ContainerState) -> Option<String> {
    let waiting = state.waiting.clone()?;
    (waiting.reason.as_deref() == Some("ErrImagePull")).then(|| quote(waiting.reason, waiting.message))
}

fn finished_at(end: &ContainerStateTerminated) -> Option<Timestamp> {
    end.finished_at.as_ref().map(|time| time.0)
}

/// The problem if the init container, which downloads the plan from the operator, has failed.
fn fetch_problem(check: &Check, job: &Job, state: &ContainerState, now: Timestamp) -> Option<String> {
    let end = state.terminated.as_ref().filter(|end| end.exit_code != 0)?;
    let cause = quote(Some(format!("exit code {}", end.exit_code)), end.message.clone());

    // The ticket that authorizes the download expires at the deadline, so a Pod that starts too slowly fails here.
    if finished_at(end).unwrap_or(now) >= deadline(job, check) {
        return Some(format!(
            "its check timed out after {:#}, before its Pod had fetched the plan ({cause}). {SLOW_START}",
            timeout(check)
        ));
    }
    Some(format!(
        "its Pod failed to fetch the plan from the operator ({cause})"
    ))
}

fn interruption(pod: &Pod, status: &PodStatus) -> Option<String> {
    let mut conditions = status.conditions.iter().flatten();
    match conditions.find(|condition| condition.type_ == "DisruptionTarget" && condition.status == "True") {
        Some(condition) => Some(format!(
            "its Pod was evicted ({})",
            quote(condition.reason.clone(), condition.message.clone())
        )),
        None => pod
            .metadata
            .deletion_timestamp
            .as_ref()
            .map(|_| "its Pod was deleted".to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn at(second: i64) -> Timestamp {
        Timestamp::from_second(second).unwrap()
    }

    fn pod(phase: &str, state: Value) -> Value {
        json!({"metadata": {}, "status": {"phase": phase, "containerStatuses": [{"name": "check", "state": state}]}})
    }

    fn exited(code: i32, reason: &str) -> Value {
        let end = json!({"exitCode": code, "reason": reason, "message": "CANARY", "finishedAt": at(5)});
        pod(
            if code == 0 { "Succeeded" } else { "Failed" },
            json!({"terminated": end}),
        )
    }

    #[track_caller]
    fn expect(pod: Value, second: i64, expected: &str) {
        let pod = serde_json::from_value(pod).unwrap();
        let verdict = format!(
            "{:?}",
            of_pod(&Check::default(), &Job::default(), &pod, at(second))
        );
        assert!(
            verdict.contains(expected) && !verdict.contains("CANARY"),
            "{verdict}"
        );
    }

    #[test]
    fn the_exit_code_decides_even_if_it_is_collected_late() {
        expect(exited(0, "Completed"), 999, "Passed");
        expect(exited(1, "Error"), 999, "Matched");
        expect(exited(2, "Error"), 999, "exited with code 2");
        let check = Check {
            match_exit_codes: vec![2],
            ..Check::default()
        };
        let matches = |exit_code| {
            of_exit(
                &check,
                &ContainerStateTerminated {
                    exit_code,
                    ..Default::default()
                },
            ) == CheckVerdict::Matched
        };
        assert_eq!([0, 1, 2].map(matches), [false, false, true]);
    }

    #[test]
    fn the_exit_code_of_a_stopped_tool_does_not_count() {
        let with = |section: &str, field: &str, value: Value| {
            let mut pod = exited(0, "Completed");
            pod["status"]["phase"] = json!("Failed");
            pod[section][field] = value;
            pod
        };
        expect(with("status", "phase", json!("Running")), 9, "None");
        expect(with("status", "reason", json!("Evicted")), 9, "Evicted");
        expect(with("metadata", "deletionTimestamp", json!(at(30))), 9, "deleted");
        expect(
            with(
                "status",
                "conditions",
                json!([{"type": "DisruptionTarget", "status": "True"}]),
            ),
            9,
            "evicted",
        );
        expect(exited(0, "OOMKilled"), 9, "out of memory");
        expect(
            pod(
                "Succeeded",
                json!({"terminated": {"exitCode": 0, "finishedAt": at(310)}}),
            ),
            311,
            "timed out",
        );
    }

    #[test]
    fn a_tool_that_does_not_start_or_end_is_inconclusive() {
        expect(pod("Running", json!({"running": {}})), 300, "None");
        expect(pod("Running", json!({"running": {}})), 301, "timed out after 5m");
        expect(
            pod("Pending", json!({})),
            301,
            "pending for 5m. If Pods need longer",
        );
        expect(
            pod("Pending", json!({"waiting": {"reason": "ErrImagePull"}})),
            1,
            "check.image",
        );
        expect(exited(128, "StartError"), 9, "check.command");
        expect(exited(128, "StartError"), 9, "does not run in a shell");
    }

    #[test]
    fn a_fetch_that_fails_at_the_deadline_is_a_timeout() {
        let failed_at = |second| {
            let end = json!({"exitCode": 1, "finishedAt": at(second)});
            let mut failed = pod("Failed", json!({}));
            failed["status"]["initContainerStatuses"] =
                json!([{"name": "fetch", "state": {"terminated": end}}]);
            failed
        };

        expect(failed_at(299), 999, "failed to fetch the plan");
        expect(
            failed_at(300),
            300,
            "timed out after 5m, before its Pod had fetched the plan (exit code 1)",
        );
    }

    #[test]
    fn a_rejected_pod_is_reported_after_a_few_seconds() {
        let rejected = PodCreation::Rejected("exceeded quota".to_owned());
        let verdict = |second| without_pod(&Check::default(), &Job::default(), &rejected, at(second));
        assert_eq!(verdict(4), None);
        assert!(format!("{:?}", verdict(5)).contains("exceeded quota"));
    }
}
