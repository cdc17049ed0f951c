//! Derives the conditions and the approval state from a decision. Repeating a decision changes nothing.

use ashlar_api::{DeletionPolicy, Mode, PlanKind, Reason, Standing, WorkspaceStatus};

use super::{
    approval,
    conditions::{
        APPLIED, AWAITING_APPROVAL, Conditions, DRIFTED, PLANNED, REPLICATED, SOURCE_READY,
        Status::{False, True, Unknown},
    },
    drift,
    messages::{self, UP_TO_DATE, changes, with_limits},
};
use crate::{
    cluster::dependencies::Blocker,
    model::{
        inputs::InputError,
        message::truncate_to,
        request::{Cause, RunKind},
        result::is_permanent,
        state_conflict::Divergence,
    },
    policy::Obstacle,
    workspace::{
        decision::{Decision, Idle, Wait},
        observation::{Freshness, Observation},
        replica,
    },
};

const RETAIN_ADVICE: &str =
    "To delete the Workspace without destroying its resources, set spec.deletionPolicy to Retain.";

pub(super) fn describe(
    status: &mut WorkspaceStatus,
    observed: &Observation,
    decision: &Decision,
    generation: i64,
) {
    let mut conditions = Conditions::new(&status.conditions, generation, observed.now);
    match decision {
        Decision::Idle(idle) => describe_idle(&mut conditions, *idle, status, observed),
        Decision::Wait(wait) => describe_wait(&mut conditions, wait, status, observed),
        _ if is_routine(observed, decision) && conditions.is_generation_reported() => {}
        _ => describe_work(&mut conditions, decision, status),
    }
    // The source is not read during a run.
    if !matches!(decision, Decision::Watch(_) | Decision::Cancel(_)) && observed.unreadable.is_none() {
        describe_source(&mut conditions, observed, status);
    }
    describe_plan(&mut conditions, status);
    describe_apply(&mut conditions, decision, status);
    describe_drift(&mut conditions, observed, status);
    describe_replica(&mut conditions, status);
    status.conditions = conditions.finish();
    if let Some(approval) = approval::after(status, observed, decision) {
        status.approval = Some(approval);
    }
}

/// Whether this is a periodic poll or plan, which leaves `Ready` unchanged unless it finds something.
fn is_routine(observed: &Observation, decision: &Decision) -> bool {
    match decision {
        Decision::Fetch(_) => observed
            .source
            .as_ref()
            .is_some_and(|source| source.freshness != Freshness::Outdated),
        _ => matches!(
            decision.subject(),
            Some(RunKind::Fetch(_) | RunKind::Plan(_, Cause::Interval))
        ),
    }
}

fn describe_work(conditions: &mut Conditions<'_>, decision: &Decision, status: &WorkspaceStatus) {
    let (reason, message) = match decision.subject() {
        _ if matches!(decision, Decision::Cancel(_)) => (
            Reason::Stopping,
            "The run is stopping. Operations in progress are allowed to finish.",
        ),
        Some(RunKind::Fetch(_)) => (Reason::Fetching, "Fetching the source."),
        Some(RunKind::Plan(..)) => (Reason::Planning, "Creating a plan."),
        Some(RunKind::Apply(_)) => (
            Reason::Applying,
            &*format!("Applying the plan ({}).", changes(status)),
        ),
        Some(
            RunKind::Settle
            | RunKind::Reencrypt
            | RunKind::StoreHolds
            | RunKind::Replicate
            | RunKind::Finalize,
        )
        | None => (Reason::Progressing, "Updating the stored state."),
    };
    if matches!(reason, Reason::Planning | Reason::Applying) {
        conditions.remove(&[AWAITING_APPROVAL]);
    }
    conditions.progressing(reason, message);
}

fn drift_advice(observed: &Observation) -> &str {
    match &observed.verdict.veto {
        Some(veto) => &veto.message,
        None if observed.mode == Mode::Observe => "To record this in the state, approve the pending plan.",
        None => "To correct this, approve the pending plan.",
    }
}

fn describe_idle(
    conditions: &mut Conditions<'_>,
    idle: Idle,
    status: &WorkspaceStatus,
    observed: &Observation,
) {
    let changes = changes(status);
    let is_partial = status.plan.as_ref().is_some_and(|plan| plan.partial);
    let (ready, reason, message) = match idle {
        Idle::Gone | Idle::Draining => return,
        Idle::Deferred => {
            let message = with_limits("Planning continues at status.nextRunAt.", status);
            return conditions.retrying(Reason::ChangesDeferred, &message);
        }
        Idle::Suspended { up_to_date } => {
            let ready = if up_to_date { True } else { Unknown };
            return conditions.ready(
                ready,
                Reason::Suspended,
                "Reconciliation is suspended. Set spec.suspend to false to resume.",
            );
        }
        Idle::InSync if standing(status) == Some(Standing::Applied) => (
            True,
            Reason::Applied,
            &*format!("The plan ({changes}) was applied."),
        ),
        Idle::InSync => (True, Reason::NoChanges, UP_TO_DATE),
        Idle::Destroyed if is_partial => (True, Reason::Destroyed, "The selected resources were destroyed."),
        Idle::Destroyed => (True, Reason::Destroyed, "All resources were destroyed."),
        Idle::Observed => (
            True,
            Reason::Observed,
            "The state matches the infrastructure. Observe mode does not plan configuration changes.",
        ),
        Idle::Drifted => match drift::reported(status) {
            Some(found) => (
                True,
                Reason::DriftDetected,
                &*format!("{} {}", drift::message(found), drift_advice(observed)),
            ),
            None => (
                True,
                Reason::NoChanges,
                "Infrastructure is up to date, apart from ignored drift.",
            ),
        },
        Idle::PlanOnly => (
            False,
            Reason::PlanOnly,
            &*format!("The plan ({changes}) is not applied, because spec.mode is PlanOnly."),
        ),
    };
    conditions.ready(ready, reason, &with_limits(message, status));
}

fn describe_wait(
    conditions: &mut Conditions<'_>,
    wait: &Wait,
    status: &WorkspaceStatus,
    observed: &Observation,
) {
    let verdict = &observed.verdict;
    let blocks_destroy = observed.deleting
        && !observed.state.awaits_move
        && observed.deletion_policy == DeletionPolicy::Destroy;
    let mut report = |reason, message: &str| {
        let message = &match blocks_destroy {
            true => format!("{}\n{RETAIN_ADVICE}", truncate_to(message, 850)),
            false => message.to_owned(),
        };
        if is_permanent(reason) || matches!(reason, Reason::Cancelled | Reason::ReplicaConflict) {
            conditions.stalled(reason, message)
        } else {
            conditions.retrying(reason, message)
        }
    };
    match wait {
        Wait::Inputs(InputError::Missing(message)) => report(
            Reason::InputMissing,
            &format!("{message} Add the missing input or correct the reference."),
        ),
        Wait::Inputs(error) => report(error.reason(), &error.to_string()),
        Wait::Unreadable(message) => report(Reason::Unreadable, message),
        Wait::Backoff { reason, .. } => {
            report(*reason, last_failure(status).map_or("", |(_, message)| message))
        }
        Wait::Protected => conditions.stalled(Reason::DeletionProtected, "The Workspace is being deleted, but is protected. To continue, set spec.deletionProtection to false."),
        Wait::Replica(hold) => report(hold.reason, &hold.message),
        Wait::Outputs(message) => report(Reason::OutputsFailed, message),
        Wait::Dependency(Blocker::NotReady(message)) => report(Reason::DependencyNotReady, message),
        Wait::Dependency(Blocker::Cycle(path)) => conditions.stalled(Reason::DependencyCycle, &messages::dependency_cycle(path)),
        Wait::Dependents(keys) => report(Reason::DependentsExist, &messages::dependents(keys)),
        Wait::Successor => conditions.progressing(Reason::Progressing, "The destroy starts shortly, unless the same sync creates a Workspace that takes over the state."),
        Wait::Lock(wait) => report(Reason::LockHeld, &wait.lock.message),
        Wait::Conflict(conflict) if conflict.divergence == Divergence::Missing => {
            report(Reason::Unreadable, &conflict.message)
        }
        Wait::Conflict(conflict) => conditions.stalled(Reason::StateConflict, &conflict.message),
        Wait::Approval { digest, refused } => {
            let message = match observed.is_namespace_terminating {
                true => messages::awaiting_approval_in_terminating_namespace(status, digest, verdict),
                false => messages::awaiting_approval(status, digest, refused.as_deref(), verdict),
            };
            conditions.ready(False, Reason::AwaitingApproval, &message);
            let reason = refused
                .as_ref()
                .map_or(verdict.approval_reason.unwrap_or(Reason::ManualApproval), |_| {
                    Reason::DigestRefused
                });
            conditions.set(AWAITING_APPROVAL, True, reason, &message);
        }
        Wait::Obstacle(Obstacle { reason, message }) => match reason {
            Reason::Unreadable => conditions.retrying(*reason, message),
            Reason::AwaitingWindow | Reason::Frozen => conditions.ready(False, *reason, message),
            _ => conditions.stalled(*reason, message),
        },
        Wait::Uncertain(addresses) => conditions.ready(
            False,
            Reason::UncertainChanges,
            &messages::uncertain_changes(addresses),
        ),
    }
}

fn describe_source(conditions: &mut Conditions<'_>, observed: &Observation, status: &WorkspaceStatus) {
    match observed.source.as_ref().map(|source| &source.error) {
        None => conditions.remove(&[SOURCE_READY]),
        Some(Some(error)) => conditions.set(SOURCE_READY, False, error.reason(), &error.to_string()),
        Some(None) => {
            let revision = status
                .source
                .as_ref()
                .and_then(|source| source.revision.as_deref());
            let message = format!("Fetched revision {}.", revision.unwrap_or_default());
            conditions.set(SOURCE_READY, True, Reason::Succeeded, &message);
        }
    }
}

fn describe_plan(conditions: &mut Conditions<'_>, status: &WorkspaceStatus) {
    if let Some((reason, message)) = last_failure(status)
        && (is_permanent(reason)
            || matches!(
                reason,
                Reason::PlanFailed | Reason::SourceFailed | Reason::BackendFailed
            ))
    {
        return conditions.set(PLANNED, False, reason, message);
    }
    let Some(plan) = &status.plan else {
        return conditions.remove(&[PLANNED]);
    };
    let (reason, message) = match plan.standing {
        Standing::Pending => (
            Reason::ChangesPending,
            &*format!("Planned changes: {}.", plan.summary.text),
        ),
        _ if !plan.deferred.is_empty() => (Reason::ChangesDeferred, "The plan is incomplete."),
        Standing::Empty if plan.kind == PlanKind::Refresh => (Reason::NoChanges, "No drift was detected."),
        Standing::Empty => (Reason::NoChanges, UP_TO_DATE),
        Standing::Applied => (Reason::NoChanges, "The latest plan was applied."),
    };
    conditions.set(PLANNED, True, reason, &with_limits(message, status));
}

fn describe_apply(conditions: &mut Conditions<'_>, decision: &Decision, status: &WorkspaceStatus) {
    if let Some((reason @ (Reason::ApplyFailed | Reason::Interrupted), message)) = last_failure(status) {
        return conditions.set(APPLIED, False, reason, message);
    }
    // A new plan does not repair a failed apply.
    let still_failed =
        standing(status) == Some(Standing::Pending) && conditions.previous(APPLIED, False).is_some();
    if still_failed || matches!(decision.subject(), Some(RunKind::Apply(_))) {
        return;
    }
    match &status.last_applied_plan {
        Some(digest) => conditions.set(APPLIED, True, Reason::Succeeded, &format!("Applied {digest}.")),
        None => conditions.remove(&[APPLIED]),
    }
}

fn describe_drift(conditions: &mut Conditions<'_>, observed: &Observation, status: &WorkspaceStatus) {
    match (
        status.plan.as_ref().map(|plan| plan.kind),
        drift::reported(status),
    ) {
        _ if !observed.detects_drift => conditions.remove(&[DRIFTED]),
        (_, Some(found)) => conditions.set(DRIFTED, True, Reason::DriftDetected, &drift::message(found)),
        (Some(PlanKind::Apply | PlanKind::Refresh), None) => {
            conditions.set(DRIFTED, False, Reason::NoDriftDetected, "No drift was detected.")
        }
        _ => conditions.remove(&[DRIFTED]),
    }
}

fn describe_replica(conditions: &mut Conditions<'_>, status: &WorkspaceStatus) {
    let Some(Obstacle { reason, message }) = status.replica.as_ref().map(replica::condition) else {
        return conditions.remove(&[REPLICATED]);
    };
    let replicated = if reason == Reason::Replicated { True } else { False };
    conditions.set(REPLICATED, replicated, reason, &message);
}

fn standing(status: &WorkspaceStatus) -> Option<Standing> {
    status.plan.as_ref().map(|plan| plan.standing)
}

fn last_failure(status: &WorkspaceStatus) -> Option<(Reason, &str)> {
    let failure = status.last_failure.as_ref()?;
    Some((
        Reason::parse(&failure.reason).unwrap_or(Reason::PlanFailed),
        &failure.message,
    ))
}

#[cfg(test)]
mod tests;
