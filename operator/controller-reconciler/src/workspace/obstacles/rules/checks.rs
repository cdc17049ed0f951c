//! The obstacles that come from *checks*, the containers that examine a plan for the rules of PlanPolicies.
//!
//! - While a check has not finished, the plan waits.
//! - An *inconclusive* check has ended without a result. It blocks the plan under a `Deny` rule, and needs approval
//!   under a `RequireApproval` rule.
//! - A check cannot see *masked* values. If it passes although changed values were masked, the plan needs approval,
//!   unless the rule only warns or accepts masked values.
//!
//! If a check finds a violation, its rule counts as matched, like a rule without a check. The modules `denial` and
//! `approval_rules` create the obstacles for matched rules.

use ashlar_api::{CheckPhase, MaskedAttributes, Reason, Remover, escape_line};
use ashlar_controller_model::reporting::message::join_truncated;
use ashlar_status::{Ruling, is_check_retried, is_check_stalled};

use crate::{
    policy::checks::RequiredCheck,
    workspace::{
        observation::Observation,
        obstacles::obstacle::{Event, Obstacle, Report, Stops},
    },
};

const RETAIN_ADVICE: &str = " To delete the Workspace without a destroy, set spec.deletionPolicy to Retain.";

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let checks = &observed.findings.checks;

    let mut obstacles = Vec::new();
    obstacles.extend(denial(observed));
    obstacles.extend(pending(checks));
    obstacles.extend(checks.iter().filter_map(approval));
    obstacles
}

/// Extends the remedy of a `PolicyDenied` obstacle if a check is among its causes.
pub(super) fn add_advice(obstacle: &mut Obstacle, observed: &Observation) {
    let checks = &observed.findings.checks;
    let denials: Vec<_> = checks.iter().filter(|check| check.denies()).collect();
    if denials.is_empty() {
        return;
    }

    if observed.deleting {
        obstacle.remedy += RETAIN_ADVICE;
    }
    if denials.iter().any(|check| check.result.output.is_some()) {
        obstacle.remedy += " The denial comes from a check, whose output has the details.";
        obstacle.commands.push(observed.plan_command("plan", &[]));
    } else {
        obstacle.remedy += " The denial comes from a check.";
    }
}

/// The inconclusive checks of `Deny` rules, which block the plan until a retry has a result.
fn denial(observed: &Observation) -> Option<Obstacle> {
    let checks = observed.findings.checks.iter();
    let failed: Vec<_> = checks
        .filter(|check| check.ruling() == Ruling::Inconclusive)
        .collect();
    let message = join_messages(failed.iter().copied())?;

    let mut remedy = "No approval overrides a Deny rule.".to_owned();
    if failed.iter().any(|check| is_check_retried(&check.result)) {
        remedy += " The operator retries. If the error persists, ask an administrator to correct the check.";
    }
    if observed.deleting {
        remedy += RETAIN_ADVICE;
    }

    let retries = failed.iter().filter_map(|check| check.result.retry_at.as_ref());
    let needs_administrator = failed.iter().any(|check| is_check_stalled(&check.result));
    Some(Obstacle {
        until: retries.map(|time| time.0).min(),
        report: if needs_administrator {
            Report::Stalled
        } else {
            Report::Retrying
        },
        ..Obstacle::denial(Stops::Gate, Reason::CheckInconclusive, message)
            .remedy(Remover::Administrator, remedy)
    })
}

/// The checks that have no result yet.
fn pending(checks: &[RequiredCheck]) -> Option<Obstacle> {
    let unfinished = checks.iter().filter(|check| check.ruling() == Ruling::Pending);
    let message = join_messages(unfinished)?;

    Some(Obstacle {
        is_complete: true,
        report: Report::Progressing,
        event: Event::None,
        ..Obstacle::delay(Stops::Gate, Reason::CheckPending, message)
            .remedy(Remover::Operator, "Wait for the result.")
    })
}

/// The obstacle that requires approval because of a check. The check is either inconclusive under a `RequireApproval`
/// rule, or has passed with masked values.
///
/// Only a PlanApproval removes this obstacle. `approvedPlan` does not, because the author who masked a value may also
/// be able to set that field.
fn approval(check: &RequiredCheck) -> Option<Obstacle> {
    let name = &check.result.rule;
    let obstacle = match (check.result.phase, check.ruling()) {
        (CheckPhase::Inconclusive, Ruling::NeedsApproval) => Obstacle {
            until: check.result.retry_at.as_ref().map(|time| time.0),
            ..Obstacle::needs_approval(Reason::CheckInconclusive, check.message(), "")
        },
        _ => Obstacle::needs_approval(
            Reason::CheckMaskedValues,
            describe_masks(name, check.unaccepted_masks()?),
            "Verify the masked values at their source.",
        ),
    };

    Some(Obstacle {
        requirement: Some((format!("rule {name}"), check.requirement())),
        ..obstacle
    })
}

fn describe_masks(rule: &str, masked: &MaskedAttributes) -> String {
    let noun = if masked.count == 1 {
        "attribute"
    } else {
        "attributes"
    };
    let separator = match masked.attributes.len() {
        0 => "",
        listed if usize::try_from(masked.count) == Ok(listed) => ": ",
        _ => ", including ",
    };
    let count = masked.count;
    let attributes = escape_line(&join_truncated(&masked.attributes, ", ", 300));

    format!(
        "The check of rule {rule} passed, but could not see {count} masked {noun}{separator}{attributes}."
    )
}

/// Returns `None` without any checks.
fn join_messages<'a>(checks: impl Iterator<Item = &'a RequiredCheck>) -> Option<String> {
    let messages: Vec<_> = checks.map(RequiredCheck::message).collect();
    if messages.is_empty() {
        return None;
    }
    Some(join_truncated(&messages, " ", 700))
}
