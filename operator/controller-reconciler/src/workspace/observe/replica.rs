//! Maintains `status.replica`, and derives when to check the replica and whether it stops applies. Pure.
//!
//! The *replica* is a copy of the state in an external backend. A failure to write it never fails an apply.
//!
//! A *check* reads the replica to detect another writer's state or lock, either of which makes applies wait.
//!
//! An apply checks and writes the replica itself. After any other save, the serial in `status.replica` lags behind that
//! of the state, so the reconciler starts a separate run to update the replica. Nothing is held in memory, so a restart
//! loses no pending write.

use std::time::Duration;

use ashlar_api::{
    FLUX_REQUESTED_AT, REQUESTED_AT, Reason, ReplicaPhase, ReplicaStatus, Workspace, WorkspaceStatus,
};
use ashlar_controller_model::{
    reporting::{
        message::truncate,
        time::{status_time, status_time_after},
    },
    run::{
        request::{Cause, RunInfo, RunKind, RunSettings},
        result::{Outcome, RunError, RunResult},
    },
    states::replica::ReplicaReport,
};
use ashlar_store::kube::WorkspaceKeys;
use jiff::Timestamp;
use kube::ResourceExt;
use serde_json::json;

use crate::{
    cluster::events::Notice,
    policy::Problem,
    workspace::observation::{Observation, ObservedReplica, ObservedSource},
};

/// The value of `status.replica.checkedFor` after a check that starts now. `None` if the spec has no replica.
///
/// It has the form `SETTINGS.OCCASION`, with two hashes. The first covers the replica's settings, and a change to it
/// discards the earlier results. The second covers the generation, the inputs and the reconcile requests, and a change
/// to it only causes a check.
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

    let settings = keys.keyed_hash(settings.to_string().as_bytes());
    let occasion = keys.keyed_hash(occasion.to_string().as_bytes());
    Some(format!("{settings:.16}.{occasion:.16}"))
}

/// The first hash of a [`check_token`].
pub(crate) fn settings_hash(token: &str) -> &str {
    token.split('.').next().unwrap_or_default()
}

/// Records what a finished run has reported about the replica. `retry` is the delay of the next check after a
/// problem.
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
    if let Some(report) = report
        && let Some(token) = &run.annotations.replica_check
    {
        merge_report(status.replica.get_or_insert_default(), report, token, retry, now);
        return;
    }

    // These runs do not check the replica themselves, so a check follows them.
    let is_state_edit = matches!(result.outcome, Ok(Outcome::StateEdited { .. }));
    let is_periodic_plan = matches!(run.kind, RunKind::Plan(_, Cause::Interval));
    if let Some(replica) = &mut status.replica
        && (is_state_edit || is_periodic_plan)
    {
        replica.next_check_at = Some(status_time(now));
    }
}

/// Copies the result of a check or a write into the status. `token` is the [`check_token`] of its run.
fn merge_report(
    replica: &mut ReplicaStatus,
    report: ReplicaReport,
    token: &str,
    retry: Duration,
    now: Timestamp,
) {
    // A `Pending` report means that the run was stopped, or only compared the states. An earlier problem may
    // persist, so the status stays as it is, and the check remains due.
    if report.phase == ReplicaPhase::Pending && has_problem(replica) {
        return;
    }

    merge_location(replica, &report);

    // If an outage or an invalid setting prevented the check, an earlier conflict may persist, so its phase remains.
    let is_inconclusive =
        !report.is_checked && matches!(report.phase, ReplicaPhase::Unreachable | ReplicaPhase::Invalid);
    if is_inconclusive && replica.phase == ReplicaPhase::Conflict {
        replica.message = truncate(&format!(
            "The replica had another writer's state. Applies wait until it can be checked again, or \
             spec.state.replica is removed. {}",
            report.message
        ));
    } else {
        replica.phase = report.phase;
        replica.message = truncate(&report.message);
    }

    if let Some((lineage, serial)) = report.version {
        replica.lineage = Some(lineage);
        replica.serial = Some(serial);
    }
    replica.next_check_at = has_problem(replica).then(|| status_time_after(now, retry));
    token.clone_into(&mut replica.checked_for);
}

/// If the replica has moved, starts a new status that remembers only the former location.
fn merge_location(replica: &mut ReplicaStatus, report: &ReplicaReport) {
    let location = truncate(&report.location);
    if !location.is_empty() && location != replica.location {
        // If the location that is being left was never written, it holds no outdated state. The location before it then
        // remains the former location.
        let former = match replica.serial {
            Some(_) => Some(replica.location.clone()),
            None => replica.former_location.take(),
        };
        *replica = ReplicaStatus {
            former_location: former.filter(|former| *former != location),
            location,
            ..ReplicaStatus::default()
        };
    }

    if let Some(former) = &report.former_location {
        replica.former_location = Some(truncate(former));
    }
}

/// Forgets a conflict after a `Recover` Operation, which has replaced the Workspace's state with the replica's.
pub(crate) fn after_recovery(status: &mut WorkspaceStatus) {
    status.replica.take_if(|replica| replica.phase.holds_applies());
}

/// Updates `status` from the current state, and determines when the next check is due.
///
/// `token` is the current [`check_token`]. `has_access` is whether the configuration and the credentials are available,
/// which a run needs to reach the replica.
pub(crate) fn observe(
    status: &mut Option<ReplicaStatus>,
    observed: &Observation,
    token: Option<&str>,
    has_access: bool,
) -> ObservedReplica {
    // A read-only mode never writes the replica, and reads it only for the first comparison.
    let only_compares = observed.is_read_only() && observed.awaits_comparison;
    let Some(token) = token.filter(|_| only_compares || !observed.is_read_only()) else {
        *status = None;
        return ObservedReplica::default();
    };
    status.take_if(|replica| settings_hash(&replica.checked_for) != settings_hash(token));

    let state = &observed.state;
    let is_usable = (only_compares || !state.foreign) && !state.awaits_move;
    if observed.inputs.is_none() || !observed.is_reliable() || !is_usable {
        return ObservedReplica::default();
    }

    // Without a state there is nothing to replicate, so the status is cleared. It remains if it reports another writer,
    // because that must stop even the first apply.
    let stops_applies = status
        .as_ref()
        .is_some_and(|replica| replica.phase.holds_applies());
    if state.is_absent() && !stops_applies {
        *status = None;
        return ObservedReplica::default();
    }

    // With only the first hash, `checked_for` differs from every complete token, so a check is due.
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
    let due = if !has_access {
        None
    } else if is_untried {
        Some(observed.now)
    } else {
        replica.next_check_at.as_ref().map(|time| time.0)
    };
    // The check needs the state lock.
    let check_at = match (due, &observed.lock) {
        (Some(due), Some(wait)) => Some(due.max(wait.until)),
        _ => due,
    };

    ObservedReplica {
        check_at,
        has_untried_write: has_access && is_untried && replica.phase != ReplicaPhase::Current,
        is_unreachable: replica.phase == ReplicaPhase::Unreachable,
        other_writer: other_writer(replica),
        error: matches!(replica.phase, ReplicaPhase::Unreachable | ReplicaPhase::Invalid)
            .then(|| replica.message.clone()),
    }
}

/// The problem, if the replica has another writer's state or lock.
pub(crate) fn other_writer(replica: &ReplicaStatus) -> Option<Problem> {
    replica.phase.holds_applies().then(|| condition(replica))
}

fn awaits_fetch(observed: &Observation) -> bool {
    !observed.suspended && observed.source.as_ref().is_some_and(ObservedSource::awaits_fetch)
}

pub(crate) fn has_problem(replica: &ReplicaStatus) -> bool {
    !matches!(replica.phase, ReplicaPhase::Current | ReplicaPhase::Pending)
}

fn describe_move(replica: &ReplicaStatus) -> Option<String> {
    Some(format!(
        "The replica has moved from {} to {}. The state at the former location is no longer updated or \
         checked, so point its readers at the new one.",
        replica.former_location.as_ref()?,
        replica.location
    ))
}

/// The event for a replica that has just moved.
pub(crate) fn move_notice(old: &WorkspaceStatus, new: &WorkspaceStatus) -> Option<Notice> {
    let message = describe_move(new.replica.as_ref()?)?;
    let reported = old.replica.as_ref().and_then(describe_move);
    if reported.as_ref() == Some(&message) {
        return None;
    }

    Some(Notice::warning(Reason::ReplicaMoved, message))
}

fn describe_current(replica: &ReplicaStatus) -> String {
    let serial = replica.serial.unwrap_or_default();
    let sentence = format!("{} has serial {serial} of the state.", replica.location);

    match describe_move(replica) {
        Some(moved) => format!("{sentence} {moved}"),
        None => sentence,
    }
}

/// The reason and message of the `Replicated` condition.
pub(crate) fn condition(replica: &ReplicaStatus) -> Problem {
    let problem = replica.message.clone();
    let (reason, message) = match replica.phase {
        ReplicaPhase::Current => (Reason::Replicated, describe_current(replica)),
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
