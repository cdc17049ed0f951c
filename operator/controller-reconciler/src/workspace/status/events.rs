//! Chooses the events for a status change. Pure.

use ashlar_api::{
    ApprovalMethod, CheckPhase, CheckResult, DeletionPolicy, Reason, RuleEffect, RunApproval, Standing,
    WorkspaceStatus,
};
use ashlar_controller_model::{
    reporting::warnings,
    run::{
        request::{RunInfo, RunKind},
        result::{Outcome, RunError, RunResult},
    },
};

use super::{conditions::READY, drift};
use crate::{
    cluster::events::Notice,
    workspace::{
        decision::{Decision, Idle},
        observation::Observation,
        observe::replica,
        obstacles::obstacle::Event,
    },
};

/// The event for a finished run, unless the `old` status already reported the same.
pub(crate) fn result_notice(
    run: &RunInfo,
    result: &RunResult,
    old: &WorkspaceStatus,
    new: &WorkspaceStatus,
) -> Option<Notice> {
    match &result.outcome {
        // `replica_notice` reports a failure once, however often the run is retried.
        _ if run.kind == RunKind::Replicate => None,
        Ok(Outcome::Planned { plan, .. }) => {
            let is_new = old.plan.as_ref().is_none_or(|old| old.digest != plan.digest);
            if !is_new || plan.standing != Standing::Pending {
                return None;
            }
            let message = format!("Plan {}: {}.", plan.digest, plan.summary.text);
            Some(Notice::normal(Reason::Planned, message))
        }
        Ok(Outcome::Applied { digest, summary, .. }) => Some(Notice::normal(
            Reason::Applied,
            format!(
                "Plan {digest} was applied: {summary}.{}",
                run.approval().map(approved_by).unwrap_or_default()
            ),
        )),
        Ok(Outcome::Settled) => Some(Notice::normal(
            Reason::Settled,
            "The uncertain changes were acknowledged.",
        )),
        Err(RunError::Failed { reason, message }) => Some(failure_notice(*reason, message, run.approval())),
        Err(RunError::Cancelled(message)) => {
            Some(failure_notice(Reason::Interrupted, message, run.approval()))
        }
        Err(RunError::Superseded { digest, message }) => Some(Notice::warning(
            Reason::PlanSuperseded,
            format!("Plan {digest} was not applied. {message}"),
        )),
        Err(RunError::FetchFailed(failure)) => {
            let reported = fetch_error(old);
            let is_repeated = reported.is_some() && reported == fetch_error(new);
            (!is_repeated).then(|| Notice::warning(Reason::SourceFailed, &failure.message))
        }
        // These results need no event here. An Operation's event is published when its own status is written.
        Ok(
            Outcome::Fetched { .. }
            | Outcome::Rechecked { .. }
            | Outcome::Finalized
            | Outcome::Reencrypted
            | Outcome::HoldsStored
            | Outcome::ReplicaChecked
            | Outcome::StateEdited { .. }
            | Outcome::OperationFailed(_),
        )
        | Err(RunError::LockHeld(_) | RunError::Abandoned) => None,
    }
}

fn fetch_error(status: &WorkspaceStatus) -> Option<&str> {
    let failure = status.source.as_ref()?.failure.as_ref()?;
    Some(&failure.message)
}

/// The event for a failed run. For an apply, it names the approvers, because a failed apply may have changed
/// infrastructure too.
fn failure_notice(reason: Reason, message: &str, approval: Option<&RunApproval>) -> Notice {
    let approvers = approval.map(approved_by).unwrap_or_default();
    let period = if approvers.is_empty() || message.ends_with('.') {
        ""
    } else {
        "."
    };
    Notice::warning(reason, format!("{message}{period}{approvers}"))
}

/// A sentence with a leading space that names the approvers. It is empty if the approval method names none.
fn approved_by(approval: &RunApproval) -> String {
    match approval.method {
        ApprovalMethod::PlanApproval => {
            let approvers = approval.approvers.iter();
            let names: Vec<_> = approvers.map(|approver| &*approver.username).collect();
            format!(" Approved by {}.", names.join(", "))
        }
        ApprovalMethod::PullRequestReviews => {
            let reviewers = approval.reviews.iter().flat_map(|reviews| &reviews.reviewers);
            let names: Vec<_> = reviewers.map(|user| &*user.name).collect();
            format!(" Approved on the Git host by {}.", names.join(", "))
        }
        _ => String::new(),
    }
}

/// The event for drift that is new.
pub(crate) fn drift_notice(old: &WorkspaceStatus, new: &WorkspaceStatus) -> Option<Notice> {
    let found = drift::reported(new)?;
    if Some(found) == drift::reported(old) {
        return None;
    }
    Some(Notice::warning(Reason::DriftDetected, drift::message(found)))
}

/// The event for the start or the end of a problem with the *replica*, the copy of the state in object storage.
pub(crate) fn replica_notice(old: &WorkspaceStatus, new: &WorkspaceStatus) -> Option<Notice> {
    let before = old.replica.as_ref();
    let after = new.replica.as_ref()?;
    if before.is_some_and(|before| before.phase == after.phase) {
        return None;
    }

    let condition = replica::condition(after);
    if replica::has_problem(after) {
        Some(Notice::warning(condition.reason, condition.message))
    } else if condition.reason == Reason::Replicated && before.is_some_and(replica::has_problem) {
        Some(Notice::normal(condition.reason, condition.message))
    } else {
        None
    }
}

/// The event for a Workspace that is deleted before its replica has the latest state.
pub(crate) fn outdated_replica_notice(status: &WorkspaceStatus) -> Option<Notice> {
    let condition = replica::condition(status.replica.as_ref()?);
    if condition.reason == Reason::Replicated {
        return None;
    }

    let message = format!(
        "The Workspace is deleted, but its replica was not updated. {}",
        condition.message
    );
    Some(Notice::warning(condition.reason, message))
}

/// The event for the `Warn` rules that match a new plan, or newly match the same plan.
pub(crate) fn warning_notice(old: &WorkspaceStatus, new: &WorkspaceStatus) -> Option<Notice> {
    let plan = new.plan.as_ref()?;
    let rules = plan.rules.as_ref()?;
    if old.plan.as_ref().is_some_and(|old| old.rules == plan.rules) {
        return None;
    }

    let warnings = rules
        .results
        .iter()
        .filter(|result| result.effect == RuleEffect::Warn && !result.inconclusive);
    let messages: Vec<_> = warnings.map(|result| &*result.message).collect();
    if messages.is_empty() {
        return None;
    }

    let message = format!("Plan {}: {}", plan.digest, messages.join(" "));
    Some(Notice::warning(Reason::PolicyWarning, message))
}

/// The event for the `Warn` checks that have just matched or become inconclusive.
pub(crate) fn check_notice(old: &WorkspaceStatus, new: &WorkspaceStatus) -> Option<Notice> {
    let is_warning = |check: &CheckResult| {
        check.effect == Some(RuleEffect::Warn)
            && matches!(check.phase, CheckPhase::Matched | CheckPhase::Inconclusive)
    };
    let was_reported = |check: &CheckResult| {
        let mut reported = old.checks.iter();
        reported.any(|old| old.rule == check.rule && old.digest == check.digest && old.phase == check.phase)
    };
    let warnings: Vec<_> = new
        .checks
        .iter()
        .filter(|check| is_warning(check) && !was_reported(check))
        .collect();

    let digest = &warnings.first()?.digest;
    let messages: Vec<_> = warnings.iter().map(|check| &*check.message).collect();
    let message = format!("Plan {digest}: {}", messages.join(" "));
    Some(Notice::warning(Reason::PolicyWarning, message))
}

/// The event for the entries of `status.warnings` that are new.
pub(crate) fn spec_notice(old: &WorkspaceStatus, new: &WorkspaceStatus) -> Option<Notice> {
    let message = warnings::added(&old.warnings, &new.warnings)?;
    Some(Notice::warning(Reason::SpecWarning, message))
}

/// The event for a wait that has just begun and needs a user's attention.
pub(crate) fn wait_notice(
    decision: &Decision,
    is_deleted: bool,
    old: &WorkspaceStatus,
    new: &WorkspaceStatus,
) -> Option<Notice> {
    let (reason, message) = ready(new)?;
    if ready(old) == Some((reason, message)) {
        return None;
    }
    if is_deleted && matches!(decision, Decision::Idle(Idle::Suspended { .. })) {
        return Some(Notice::warning(reason, message));
    }

    let obstacle = decision.obstacle()?;
    let refused = new
        .approval
        .as_ref()
        .and_then(|approval| approval.refused.as_ref());
    if let Some(refused) = refused
        && let Some(plan) = &new.plan
        && obstacle.awaits_approval()
    {
        let message = format!(
            "The approval of {refused} was ignored, because the current plan is {}.",
            plan.digest
        );
        return Some(Notice::warning(Reason::ApprovalRefused, message));
    }

    match obstacle.event {
        Event::None => None,
        Event::Normal => Some(Notice::normal(reason, message)),
        Event::Warning => Some(Notice::warning(reason, message)),
        Event::WarningAs(reason) => Some(Notice::warning(reason, message)),
    }
}

/// The reason and the message of the condition `Ready`.
fn ready(status: &WorkspaceStatus) -> Option<(Reason, &str)> {
    let ready = status
        .conditions
        .iter()
        .find(|condition| condition.type_ == READY)?;
    Some((Reason::parse(&ready.reason)?, &ready.message))
}

/// The event for a deletion that leaves the resources in place: either the state is handed over to another Workspace,
/// or the resources are retained although the policy is `Destroy`.
pub(crate) fn retention_notice(observed: &Observation) -> Option<Notice> {
    if observed.is_handed_over && observed.state.is_own() && observed.state.entry_count > 0 {
        let message = if observed.is_namespace_terminating {
            "The state is kept in the operator's namespace until a Workspace adopts it."
        } else {
            "The state and the outputs are kept for the next Workspace that names the state."
        };
        return Some(Notice::normal(Reason::StateHandedOver, message));
    }

    if observed.deletion_policy != DeletionPolicy::Destroy || observed.state.entry_count == 0 {
        return None;
    }

    // A state is *foreign* if this Workspace does not own it. A finalize run can transfer the state to the *successor*,
    // the Workspace that takes it over. After such a run, a foreign state may therefore have been this Workspace's own.
    let was_foreign = observed.state.foreign && observed.finalization.is_none();
    if let Some(successor) = &observed.successor
        && !was_foreign
    {
        let message = format!(
            "Nothing was destroyed, because Workspace {} names the same state and takes it over.",
            successor.name
        );
        return Some(Notice::normal(Reason::StateHandedOver, message));
    }

    let cause = if !observed.mode.changes_infrastructure() {
        format!("spec.mode is {:?}", observed.mode)
    } else if was_foreign {
        "the Workspace does not own the state".to_owned()
    } else {
        return None;
    };
    let message =
        format!("The resources and the state were retained despite deletionPolicy Destroy, because {cause}.");
    Some(Notice::warning(Reason::ResourcesRetained, message))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failed_apply_names_its_approvers() {
        let approval: RunApproval = serde_json::from_value(serde_json::json!({
            "method": "PlanApproval",
            "approvers": [{"username": "bob", "planApproval": "a", "time": "2026-01-01T00:00:00Z"}],
        }))
        .unwrap();
        for (message, approval, expected) in [
            ("No quota", Some(&approval), "No quota. Approved by bob."),
            ("No quota.", Some(&approval), "No quota. Approved by bob."),
            ("No quota", None, "No quota"),
        ] {
            let notice = failure_notice(Reason::ApplyFailed, message, approval);
            assert_eq!(notice, Notice::warning(Reason::ApplyFailed, expected));
        }
    }
}
