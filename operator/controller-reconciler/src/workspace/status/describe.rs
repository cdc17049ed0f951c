//! Derives the conditions, the obstacles and the approval state from a decision. Describing the same decision again
//! leaves the status unchanged.

use ashlar_api::{DeletionPolicy, Mode, PlanKind, Reason, Standing, WorkspaceStatus, truncate_to};
use ashlar_controller_model::{
    reporting::{bookkeeping::Bookkeeping, message::MAX_MESSAGE_BYTES},
    run::{
        request::{Cause, RunKind},
        result::is_permanent,
    },
};

use super::{
    approval,
    conditions::{
        APPLIED, AWAITING_APPROVAL, AWAITING_PRUNE, Conditions, DRIFTED, PLANNED, REPLICATED, SOURCE_READY,
        Status::{False, True, Unknown},
    },
    drift,
    messages::{self, UP_TO_DATE, changes, with_limits, with_refresh_notice},
};
use crate::{
    cluster::gitops::intent::{Intent, STILL_DESIRED},
    policy::Problem,
    workspace::{
        decision::{Decision, Idle},
        observation::{Freshness, Observation},
        observe::replica,
        obstacles::{
            Assessment,
            approvals::is_ordinary,
            assess,
            obstacle::{Obstacle, RESUMING_DESTROYS, Report, Stops},
        },
    },
};

const RETAIN_ADVICE: &str =
    "To delete the Workspace without destroying its resources, set spec.deletionPolicy to Retain.";
/// A message is truncated to leave space for the advice that follows it, but never below this many bytes.
const MIN_CAUSE_BYTES: usize = 150;

/// Updates the conditions, `status.approval`, `status.obstacles` and `status.delays`.
pub(super) fn describe(
    status: &mut WorkspaceStatus,
    observed: &Observation,
    decision: &Decision,
    generation: i64,
) {
    let assessment = assess(observed);

    let mut conditions = Conditions::new(&status.conditions, generation, observed.now);
    describe_ready(&mut conditions, decision, status, observed, &assessment);
    // The source and the other Workspaces are not read during a run.
    let is_read = !matches!(decision, Decision::Watch(_) | Decision::Cancel(_));
    if is_read && observed.unreadable.is_none() {
        describe_source(&mut conditions, observed, status);
    }
    if is_read && !is_routine(observed, decision) {
        describe_prune(&mut conditions, decision, observed);
    }
    describe_plan(&mut conditions, status, observed);
    describe_apply(&mut conditions, decision, status);
    describe_drift(&mut conditions, observed, status);
    describe_replica(&mut conditions, status);
    describe_intent(&mut conditions, observed);
    status.conditions = conditions.finish();

    record_evidence(status, observed);
    if let Some(approval) = approval::after(status, observed, &assessment, decision) {
        status.approval = Some(approval);
    }
    update_obstacles(status, observed, &assessment, decision);
}

/// Sets `Ready`, and the conditions that accompany it: `Reconciling`, `Stalled` and `AwaitingApproval`.
fn describe_ready(
    conditions: &mut Conditions<'_>,
    decision: &Decision,
    status: &WorkspaceStatus,
    observed: &Observation,
    assessment: &Assessment,
) {
    match decision {
        Decision::Idle(idle) => describe_idle(conditions, *idle, status, observed, assessment),
        Decision::Wait(obstacle) if obstacle.awaits_approval() && !has_only_uncertain_changes(assessment) => {
            describe_approval(conditions, status, observed, assessment);
        }
        Decision::Wait(obstacle) => describe_wait(conditions, obstacle, observed, assessment),
        _ if is_routine(observed, decision) && conditions.is_generation_reported() => {}
        _ => describe_work(conditions, decision, status),
    }
}

/// Updates `status.obstacles` and `status.delays`.
fn update_obstacles(
    status: &mut WorkspaceStatus,
    observed: &Observation,
    assessment: &Assessment,
    decision: &Decision,
) {
    match (decision, decision.subject()) {
        (_, Some(RunKind::Plan(_, cause))) if cause != Cause::Interval => status.obstacles.clear(),
        (_, Some(RunKind::Apply(_))) | (Decision::Idle(Idle::Gone), _) => status.obstacles.clear(),
        // Nothing is read during a run, so the last list remains.
        (Decision::Watch(_) | Decision::Cancel(_), _) => {}
        _ => status.obstacles = assessment.to_status(observed, decision.obstacle()),
    }

    if observed.pending_plan().is_none() {
        status.delays.clear();
    } else if observed.run.is_none() {
        status.delays = assessment.delays(observed);
    }
}

/// Whether the decision is a periodic poll of the source or a drift check. These leave `Ready` unchanged unless they
/// find a change.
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

/// Sets `Ready` and `Reconciling` while a run starts, continues or stops.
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

fn drift_advice(observed: &Observation, assessment: &Assessment) -> String {
    let first_obstacle = assessment.at_gate();
    match first_obstacle {
        Some(obstacle) if !obstacle.awaits_approval() => obstacle.text(),
        _ if observed.mode == Mode::Observe => {
            "To record this in the state, approve the pending plan.".to_owned()
        }
        _ => "To correct this, approve the pending plan.".to_owned(),
    }
}

/// Sets `Ready` for a Workspace that has nothing to do.
fn describe_idle(
    conditions: &mut Conditions<'_>,
    idle: Idle,
    status: &WorkspaceStatus,
    observed: &Observation,
    assessment: &Assessment,
) {
    let changes = changes(status);
    let is_partial = status.plan.as_ref().is_some_and(|plan| plan.partial);

    let (ready, reason, message) = match idle {
        Idle::Gone | Idle::Draining => return,
        Idle::Deferred => {
            let message = with_limits("Planning continues at status.nextRunAt.", status, observed);
            return conditions.retrying(Reason::ChangesDeferred, &message);
        }
        Idle::Suspended { up_to_date } => {
            let ready = if up_to_date { True } else { Unknown };
            return conditions.ready(
                ready,
                Reason::Suspended,
                &suspension_message(observed, assessment),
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
                &*format!("{} {}", drift::message(found), drift_advice(observed, assessment)),
            ),
            None if status.plan.as_ref().is_some_and(|plan| plan.recurring.is_some()) => (
                True,
                Reason::NoChanges,
                "Infrastructure is up to date, apart from changes that return after every apply. \
                 status.plan.warnings names them.",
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

    conditions.ready(ready, reason, &with_limits(message, status, observed));
}

fn suspension_message(observed: &Observation, assessment: &Assessment) -> String {
    let (cause, mut advice) = match &observed.suspension {
        Some(suspension) => (
            suspension.message(),
            suspension.advice(&observed.command("resume", &[])),
        ),
        None => (
            "Reconciliation is suspended.".to_owned(),
            "Set spec.suspend to false to resume.".to_owned(),
        ),
    };

    if observed.deleting {
        let alternative = still_desired(assessment).map_or_else(|| RETAIN_ADVICE.to_owned(), Obstacle::text);
        advice = format!("{RESUMING_DESTROYS} {alternative} {advice}");
    }

    let room = MAX_MESSAGE_BYTES.saturating_sub(advice.len() + 1);
    format!("{} {advice}", truncate_to(&cause, room.max(MIN_CAUSE_BYTES)))
}

/// The obstacle that reports evidence that a GitOps tool still wants the deleted Workspace.
fn still_desired(assessment: &Assessment) -> Option<&Obstacle> {
    let mut obstacles = assessment.obstacles.iter();
    obstacles.find(|obstacle| obstacle.reason == Reason::StillDesired)
}

/// Whether the only obstacle at the gate is *uncertain changes*: those that an interrupted apply left with an unknown
/// outcome. They are reported with their own reason, because a user should resolve them instead of approving the plan.
fn has_only_uncertain_changes(assessment: &Assessment) -> bool {
    assessment
        .at_gate()
        .is_some_and(|obstacle| obstacle.reason == Reason::UncertainChanges)
}

fn describe_approval(
    conditions: &mut Conditions<'_>,
    status: &WorkspaceStatus,
    observed: &Observation,
    assessment: &Assessment,
) {
    let reason = approval_reason(observed, assessment);

    let message = messages::awaiting_approval(status, observed, &assessment.approvals);
    conditions.ready(False, Reason::AwaitingApproval, &message);
    conditions.set(AWAITING_APPROVAL, True, reason, &message);
}

/// The reason of the condition `AwaitingApproval`.
fn approval_reason(observed: &Observation, assessment: &Assessment) -> Reason {
    if assessment.approvals.refused.is_some() {
        return Reason::DigestRefused;
    }

    // A PlanPolicy rule that requires approval remains the reason, even after that rule has enough approvals.
    let rules = &observed.findings.rules;
    if rules.iter().any(|rule| rule.requirement.is_some()) {
        return Reason::PolicyRequiresApproval;
    }

    let Some(first) = assessment.at_gate() else {
        return Reason::DigestRefused;
    };
    // Prefer an *ordinary* reason, which comes from the approval policy or a rule, to the reason of a safeguard.
    let ordinary = assessment
        .obstacles
        .iter()
        .filter(|obstacle| obstacle.awaits_approval())
        .map(|obstacle| obstacle.reason)
        .find(|reason| is_ordinary(*reason));
    ordinary.unwrap_or(first.reason)
}

/// Sets `Ready`, and the condition that the obstacle's [`Report`] selects.
fn describe_wait(
    conditions: &mut Conditions<'_>,
    obstacle: &Obstacle,
    observed: &Observation,
    assessment: &Assessment,
) {
    let cause = text_with_command(obstacle, observed);
    let advice = wait_advice(obstacle, observed, assessment);
    let room = MAX_MESSAGE_BYTES.saturating_sub(advice.len());
    let message = truncate_to(&cause, room.max(MIN_CAUSE_BYTES)) + &advice;

    let reason = obstacle.reason;
    if reason == Reason::CheckPending {
        conditions.remove(&[AWAITING_APPROVAL]);
    }
    match obstacle.report {
        Report::Stalled => conditions.stalled(reason, &message),
        Report::Retrying => conditions.retrying(reason, &message),
        Report::Waiting => conditions.ready(False, reason, &message),
        Report::Progressing => conditions.progressing(reason, &message),
    }
}

/// The obstacle's text, and the command that removes the obstacle if the text does not name it.
fn text_with_command(obstacle: &Obstacle, observed: &Observation) -> String {
    let text = obstacle.text();
    if obstacle.is_complete {
        return text;
    }

    match &obstacle.commands[..] {
        [] => text,
        [command] => format!("{text} Run `{command}`."),
        _ => format!(
            "{text} For the commands, run `{}`.",
            observed.command("explain", &[])
        ),
    }
}

/// The sentences that follow an obstacle's text, each with a leading separator. They are about GitOps tools and deletions.
fn wait_advice(obstacle: &Obstacle, observed: &Observation, assessment: &Assessment) -> String {
    let sync_advice = match &observed.sync_wait.advice {
        Some(advice) => format!(" {advice}"),
        None => String::new(),
    };
    if let Some(evidence) = still_desired(assessment) {
        return format!(" {}{sync_advice}", evidence.text());
    }
    if obstacle.reason == Reason::ApprovalRejected
        && let Some(offer) = observed.handover_offer()
    {
        return format!(" {offer}{sync_advice}");
    }

    let blocks_destroy = observed.deleting
        && observed.deletion_policy == DeletionPolicy::Destroy
        && !observed.state.awaits_move
        && !observed.deletion_protection
        && obstacle.stops != Stops::Gate;
    if blocks_destroy && matches!(obstacle.report, Report::Stalled | Report::Retrying) {
        return format!("{sync_advice}\n{RETAIN_ADVICE}");
    }
    sync_advice
}

fn describe_source(conditions: &mut Conditions<'_>, observed: &Observation, status: &WorkspaceStatus) {
    let Some(source) = &observed.source else {
        return conditions.remove(&[SOURCE_READY]);
    };
    if let Some(error) = &source.error {
        return conditions.set(SOURCE_READY, False, error.reason(), &error.to_string());
    }

    let revision = status
        .source
        .as_ref()
        .and_then(|source| source.revision.as_deref());
    let message = format!("Fetched revision {}.", revision.unwrap_or_default());
    conditions.set(SOURCE_READY, True, Reason::Succeeded, &message);
}

fn describe_plan(conditions: &mut Conditions<'_>, status: &WorkspaceStatus, observed: &Observation) {
    if let Some((reason, message)) = last_failure(status)
        && is_plan_failure(reason)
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
    conditions.set(PLANNED, True, reason, &with_limits(message, status, observed));
}

fn is_plan_failure(reason: Reason) -> bool {
    is_permanent(reason)
        || matches!(
            reason,
            Reason::PlanFailed | Reason::SourceFailed | Reason::BackendFailed
        )
}

/// Sets `Applied`. The module `applied` has already made it false if the last apply did not succeed.
fn describe_apply(conditions: &mut Conditions<'_>, decision: &Decision, status: &WorkspaceStatus) {
    // `ApplyFailed` is the only reason in `status.lastFailure` that always refers to an apply. The other reasons can
    // also come from a plan.
    if let Some((Reason::ApplyFailed, message)) = last_failure(status) {
        return conditions.set(APPLIED, False, Reason::ApplyFailed, message);
    }

    // Neither a pending plan nor a state edit repairs a failed apply.
    let plan = status
        .plan
        .as_ref()
        .filter(|plan| plan.kind != PlanKind::Operation);
    let still_failed = plan.is_none_or(|plan| plan.standing == Standing::Pending)
        && conditions.previous(APPLIED, False).is_some();
    if still_failed || matches!(decision.subject(), Some(RunKind::Apply(_))) {
        return;
    }

    match &status.last_applied_plan {
        Some(digest) => conditions.set(APPLIED, True, Reason::Succeeded, &format!("Applied {digest}.")),
        None => conditions.remove(&[APPLIED]),
    }
}

fn describe_drift(conditions: &mut Conditions<'_>, observed: &Observation, status: &WorkspaceStatus) {
    if !observed.detects_drift {
        return conditions.remove(&[DRIFTED]);
    }

    let kind = status.plan.as_ref().map(|plan| plan.kind);
    match (kind, drift::reported(status)) {
        (_, Some(found)) => conditions.set(DRIFTED, True, Reason::DriftDetected, &drift::message(found)),
        (Some(PlanKind::Apply | PlanKind::Refresh), None) => {
            let message = with_refresh_notice("No drift was detected.", status);
            conditions.set(DRIFTED, False, Reason::NoDriftDetected, &message);
        }
        _ => conditions.remove(&[DRIFTED]),
    }
}

fn describe_replica(conditions: &mut Conditions<'_>, status: &WorkspaceStatus) {
    let Some(Problem { reason, message }) = status.replica.as_ref().map(replica::condition) else {
        return conditions.remove(&[REPLICATED]);
    };
    let replicated = if reason == Reason::Replicated { True } else { False };
    conditions.set(REPLICATED, replicated, reason, &message);
}

/// Sets `StillDesired` if there is evidence that a GitOps tool still wants the deleted Workspace.
///
/// The condition stays after the evidence has disappeared, until the tool shows that it no longer wants the Workspace.
/// `SuccessorEvidence::Earlier` relies on that to remember that there was evidence.
fn describe_intent(conditions: &mut Conditions<'_>, observed: &Observation) {
    match &observed.intent {
        Intent::Desired(evidence) => {
            conditions.set(STILL_DESIRED, True, Reason::StillDesired, &evidence.message());
        }
        Intent::Behind { .. } | Intent::Removed => conditions.remove(&[STILL_DESIRED]),
        Intent::NoEvidence | Intent::Failed(_) => {}
    }
}

/// Stores the kind of evidence in typed form, for as long as [`describe_intent`] keeps its condition.
fn record_evidence(status: &mut WorkspaceStatus, observed: &Observation) {
    let evidence = match &observed.intent {
        Intent::Desired(evidence) => Some(evidence.to_record()),
        Intent::Behind { .. } | Intent::Removed => None,
        Intent::NoEvidence | Intent::Failed(_) => return,
    };
    Bookkeeping::update(status, |facts| facts.evidence = evidence);
}

/// Sets `AwaitingPrune` while this Workspace waits for its own Argo CD Application to prune another Workspace, which
/// still owns a state.
///
/// A sync prunes only after its resources are healthy, so the sync and this Workspace would wait for each other. To
/// prevent that deadlock, Argo CD's health check counts a Workspace with this condition as healthy.
fn describe_prune(conditions: &mut Conditions<'_>, decision: &Decision, observed: &Observation) {
    let waits =
        decision.waits_for(Reason::AwaitingHandover) || decision.waits_for(Reason::DependencyNotReady);
    match observed.awaited_prune.as_ref().filter(|_| waits) {
        Some(message) => conditions.set(AWAITING_PRUNE, True, Reason::AwaitingHandover, message),
        None => conditions.remove(&[AWAITING_PRUNE]),
    }
}

fn standing(status: &WorkspaceStatus) -> Option<Standing> {
    status.plan.as_ref().map(|plan| plan.standing)
}

fn last_failure(status: &WorkspaceStatus) -> Option<(Reason, &str)> {
    let failure = status.last_failure.as_ref()?;
    let reason = Reason::parse(&failure.reason).unwrap_or(Reason::PlanFailed);
    Some((reason, &failure.message))
}

#[cfg(test)]
mod tests;
