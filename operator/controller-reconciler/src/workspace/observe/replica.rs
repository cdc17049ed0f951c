//! Maintains `status.replica`, and derives when to check the replica and whether it stops applies. Pure.
//!
//! An apply checks and writes the replica itself. After every other save, the status lags behind the state, which starts a
//! separate run. Nothing is held in memory, so a restart loses no pending write.

use std::time::Duration;

use ashlar_api::{
    FLUX_REQUESTED_AT, REQUESTED_AT, Reason, ReplicaPhase, ReplicaStatus, Workspace, WorkspaceStatus,
};
use ashlar_controller_model::{
    message::truncate,
    replica::ReplicaReport,
    request::{Cause, RunInfo, RunKind, RunSettings},
    result::{Outcome, RunError, RunResult},
    time::{status_time, status_time_after},
};
use ashlar_store::kube::WorkspaceKeys;
use jiff::Timestamp;
use kube::ResourceExt;
use serde_json::json;

use crate::{
    cluster::events::Notice,
    policy::Problem,
    workspace::observation::{Freshness, Observation, ObservedReplica},
};

/// The value of `status.replica.checkedFor` after a check that starts now, if there is a replica.
///
/// It has two hashes. The first covers the settings, whose change voids earlier results. The second only causes a check.
pub(crate) fn check_token(
    workspace: &Workspace,
    inputs: Option<&str>,
    keys: &WorkspaceKeys,
) -> Option<String> {
    let spec = &workspace.spec;
    let settings = json!([
        "replica",
        spec.replica()?,
        spec.backend(),
        RunSettings::of(spec).is_encrypted
    ]);
    let requests = [REQUESTED_AT, FLUX_REQUESTED_AT].map(|key| workspace.annotations().get(key));
    let occasion = json!(["replica check", workspace.metadata.generation, inputs, requests]);
    let [settings, occasion] = [settings, occasion].map(|part| keys.keyed_hash(part.to_string().as_bytes()));
    Some(format!("{settings:.16}.{occasion:.16}"))
}

pub(crate) fn settings_hash(token: &str) -> &str {
    token.split('.').next().unwrap_or_default()
}

pub(crate) fn merge_result(
    status: &mut WorkspaceStatus,
    run: &RunInfo,
    result: &RunResult,
    retry: Duration,
    now: Timestamp,
) {
    let report = match (&result.outcome, run.kind) {
        (Err(RunError::Failed { message, .. }), RunKind::Replicate) => {
            Some(ReplicaReport::problem(ReplicaPhase::Unreachable, message))
        }
        _ => result.replica.clone(),
    };
    if let Some((report, token)) = report.zip(run.annotations.replica_check.as_ref()) {
        merge_report(status.replica.get_or_insert_default(), report, token, retry, now);
    } else if let Some(replica) = &mut status.replica {
        match (&result.outcome, run.kind) {
            (Ok(Outcome::StateEdited { .. }), _) | (_, RunKind::Plan(_, Cause::Interval)) => {
                replica.next_check_at = Some(status_time(now));
            }
            _ => {}
        }
    }
}

fn merge_report(
    replica: &mut ReplicaStatus,
    report: ReplicaReport,
    token: &str,
    retry: Duration,
    now: Timestamp,
) {
    // A check that was stopped is due again, and has not shown that a problem has ended.
    if report.phase == ReplicaPhase::Pending && has_problem(replica) {
        return;
    }
    let location = truncate(&report.location);
    if !location.is_empty() && location != replica.location {
        // A location that was never written has no outdated state.
        let former = replica
            .serial
            .map(|_| replica.location.clone())
            .or(replica.former_location.take());
        *replica = ReplicaStatus {
            former_location: former.filter(|former| *former != location),
            location,
            ..ReplicaStatus::default()
        };
    }
    if let Some(former) = &report.former_location {
        replica.former_location = Some(truncate(former));
    }
    // An outage or an invalid setting does not undo another writer's changes.
    let is_inconclusive =
        !report.is_checked && matches!(report.phase, ReplicaPhase::Unreachable | ReplicaPhase::Invalid);
    if is_inconclusive && replica.phase == ReplicaPhase::Conflict {
        replica.message = truncate(&format!(
            "The replica had another writer's state. Applies wait until it can be checked again, or spec.state.replica is \
             removed. {}",
            report.message
        ));
    } else {
        (replica.phase, replica.message) = (report.phase, truncate(&report.message));
    }
    if report.version.is_some() {
        (replica.lineage, replica.serial) = report.version.unzip();
    }
    replica.next_check_at = has_problem(replica).then(|| status_time_after(now, retry));
    token.clone_into(&mut replica.checked_for);
}

/// Forgets a conflict after a recovery, which has adopted the other writer's state.
pub(crate) fn after_recovery(status: &mut WorkspaceStatus) {
    status.replica.take_if(|replica| replica.phase.holds_applies());
}

/// Compares the status with the state. `has_access` is whether a run could be given the configuration and credentials.
pub(crate) fn observe(
    status: &mut Option<ReplicaStatus>,
    observed: &Observation,
    token: Option<&str>,
    has_access: bool,
) -> ObservedReplica {
    let Some(token) = token.filter(|_| !observed.is_read_only()) else {
        *status = None;
        return ObservedReplica::default();
    };
    status.take_if(|replica| settings_hash(&replica.checked_for) != settings_hash(token));
    let state = &observed.state;
    if observed.inputs.is_none() || !observed.is_reliable() || state.foreign || state.awaits_move {
        return ObservedReplica::default();
    }
    // A lock can also stop the first apply.
    if state.is_absent()
        && status
            .as_ref()
            .is_none_or(|replica| !replica.phase.holds_applies())
    {
        *status = None;
        return ObservedReplica::default();
    }
    let replica = status.get_or_insert_with(|| ReplicaStatus {
        checked_for: settings_hash(token).to_owned(),
        ..ReplicaStatus::default()
    });
    let is_latest = (replica.lineage.as_ref(), replica.serial) == (Some(&state.lineage), Some(state.serial));
    if replica.phase == ReplicaPhase::Current && !is_latest {
        replica.phase = ReplicaPhase::Pending;
    }
    if replica.phase == ReplicaPhase::Pending && !has_access && !awaits_fetch(observed) {
        replica.phase = ReplicaPhase::Unreachable;
        replica.message =
            "The state is replicated when the Workspace's source and inputs are available.".to_owned();
        replica.checked_for = settings_hash(token).to_owned();
    }
    let is_untried = replica.phase == ReplicaPhase::Pending || replica.checked_for != token;
    let due = match is_untried {
        true => Some(observed.now),
        false => replica.next_check_at.as_ref().map(|time| time.0),
    };
    let unlocked_at = observed.lock.as_ref().map(|wait| wait.until);
    ObservedReplica {
        check_at: due
            .filter(|_| has_access)
            .map(|due| due.max(unlocked_at.unwrap_or(due))),
        has_untried_write: has_access && is_untried && replica.phase != ReplicaPhase::Current,
        is_unreachable: replica.phase == ReplicaPhase::Unreachable,
        other_writer: other_writer(replica),
    }
}

/// The problem, if the replica has another writer's state or lock.
pub(crate) fn other_writer(replica: &ReplicaStatus) -> Option<Problem> {
    replica.phase.holds_applies().then(|| condition(replica))
}

fn awaits_fetch(observed: &Observation) -> bool {
    let source = observed.source.as_ref().filter(|_| !observed.suspended);
    source.is_some_and(|source| source.freshness == Freshness::Outdated && source.retry_at.is_none())
}

pub(crate) fn has_problem(replica: &ReplicaStatus) -> bool {
    !matches!(replica.phase, ReplicaPhase::Current | ReplicaPhase::Pending)
}

fn describe_move(replica: &ReplicaStatus) -> Option<String> {
    Some(format!(
        "The replica has moved from {} to {}. The state at the former location is no longer updated or checked, so point its \
         readers at the new one.",
        replica.former_location.as_ref()?,
        replica.location
    ))
}

/// The event for a replica that has just moved.
pub(crate) fn move_notice(old: &WorkspaceStatus, new: &WorkspaceStatus) -> Option<Notice> {
    let [before, after] = [old, new].map(|status| describe_move(status.replica.as_ref()?));
    let message = after.filter(|after| Some(after) != before.as_ref())?;
    Some(Notice::warning(Reason::ReplicaMoved, message))
}

/// The reason and message of the `Replicated` condition.
pub(crate) fn condition(replica: &ReplicaStatus) -> Problem {
    let problem = replica.message.clone();
    let (reason, message) = match replica.phase {
        ReplicaPhase::Current => (
            Reason::Replicated,
            format!(
                "{} has serial {} of the state.{}",
                replica.location,
                replica.serial.unwrap_or_default(),
                describe_move(replica)
                    .map(|text| format!(" {text}"))
                    .unwrap_or_default()
            ),
        ),
        ReplicaPhase::Pending => (
            Reason::ReplicaPending,
            "The latest state is not replicated yet.".to_owned(),
        ),
        ReplicaPhase::Unreachable => (
            Reason::ReplicaUnreachable,
            format!("The replica may be outdated. {problem}"),
        ),
        ReplicaPhase::Locked => (Reason::ReplicaLocked, problem),
        ReplicaPhase::Conflict => (Reason::ReplicaConflict, problem),
        ReplicaPhase::Invalid => (Reason::InvalidConfiguration, problem),
    };
    Problem { reason, message }
}

#[cfg(test)]
mod tests;
