//! A plan waits for its checks. One that is inconclusive, or that passed without seeing every changed value, is not a permission.
//!
//! A check that matched is among the matched rules, which `denial` and `approval_rules` handle.

use ashlar_api::{CheckPhase, MaskedAttributes, Reason, Remover, RuleEffect, escape_line};
use ashlar_controller_model::message::join_truncated;

use crate::{
    policy::checks::{RequiredCheck, is_retried, is_stalled},
    workspace::{
        observation::Observation,
        obstacles::obstacle::{Event, Obstacle, Report, Stops},
    },
};

const RETAIN_ADVICE: &str = " To delete the Workspace without a destroy, set spec.deletionPolicy to Retain.";

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let checks = &observed.findings.checks;
    let blocks = [denial(checks, observed.deleting), pending(checks)];
    Vec::from_iter(
        blocks
            .into_iter()
            .flatten()
            .chain(checks.iter().filter_map(approval)),
    )
}

/// Extends the remedy of a `PolicyDenied` obstacle if a check is among its causes.
pub(super) fn add_advice(obstacle: &mut Obstacle, observed: &Observation) {
    let denials = Vec::from_iter(observed.findings.checks.iter().filter(|check| check.denies()));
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

fn denial(checks: &[RequiredCheck], is_deleted: bool) -> Option<Obstacle> {
    let failed = checks.iter().filter(|check| {
        check.result.phase == CheckPhase::Inconclusive && check.rule.effect == RuleEffect::Deny
    });
    let message = join_messages(failed.clone())?;
    let mut results = failed.map(|check| &check.result);
    let until = results
        .clone()
        .filter_map(|result| Some(result.retry_at.as_ref()?.0))
        .min();
    let mut remedy = "No approval overrides a Deny rule.".to_owned();
    if results.clone().any(is_retried) {
        remedy += " The operator retries. If the error persists, ask an administrator to correct the check.";
    }
    if is_deleted {
        remedy += RETAIN_ADVICE;
    }
    Some(Obstacle {
        until,
        report: match results.any(is_stalled) {
            true => Report::Stalled,
            false => Report::Retrying,
        },
        ..Obstacle::denial(Stops::Gate, Reason::CheckInconclusive, message)
            .remedy(Remover::Administrator, remedy)
    })
}

fn pending(checks: &[RequiredCheck]) -> Option<Obstacle> {
    let message = join_messages(
        checks
            .iter()
            .filter(|check| check.result.phase == CheckPhase::Pending),
    )?;
    Some(Obstacle {
        is_complete: true,
        report: Report::Progressing,
        event: Event::None,
        ..Obstacle::delay(Stops::Gate, Reason::CheckPending, message)
            .remedy(Remover::Operator, "Wait for the result.")
    })
}

/// It always needs a PlanApproval, because the author who masks a value may also be able to set `approvedPlan`.
fn approval(check: &RequiredCheck) -> Option<Obstacle> {
    let name = &check.result.rule;
    let obstacle = match (check.result.phase, check.rule.effect) {
        (CheckPhase::Inconclusive, RuleEffect::RequireApproval) => Obstacle {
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
    format!(
        "The check of rule {rule} passed, but could not see {} masked {noun}{separator}{}.",
        masked.count,
        escape_line(&join_truncated(&masked.attributes, ", ", 300))
    )
}

fn join_messages<'a>(checks: impl Iterator<Item = &'a RequiredCheck>) -> Option<String> {
    let messages = Vec::from_iter(checks.map(RequiredCheck::message));
    (!messages.is_empty()).then(|| join_truncated(&messages, " ", 700))
}
