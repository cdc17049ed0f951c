//! Preconditions and postconditions of resources and outputs.
//!
//! An unknown condition is checked again during apply. In destroy and refresh-only mode, a failed condition is only a
//! warning. An invalid condition is always an error. Behavior reference: Terraform
//! `internal/terraform/eval_conditions.go`.

use std::fmt::Display;

use ashlar_addr::InstanceKey;
use ashlar_diag::{Diag, DiagKind, Diags, Severity};
use ashlar_eval::{CheckRule, ErrorCause, Scope, describe_references, evaluate};
use ashlar_syntax::Expr;
use ashlar_value::{Type, Value, convert};

use super::Instance;
use crate::{
    model::{Check, CheckStatus},
    runtime::{Argument, Defect, Rule},
};

/// Checks the preconditions. If the diagnostics contain an error, the instance must not be planned or applied.
pub fn check_preconditions(instance: &Instance<'_, '_>) -> (Check, Diags) {
    instance.preconditions(instance.engine.condition_severity())
}

/// Checks the postconditions, with `value` as `self`.
pub fn check_postconditions(instance: &Instance<'_, '_>, value: &Value) -> (Check, Diags) {
    instance.postconditions(&instance.scope(Some(value)), instance.engine.condition_severity())
}

/// For an instance that has no object, returns whether a reference to `self` in its postconditions is an error.
/// Otherwise, `self` is an unknown value. `last` is the highest key that the resource has in the state.
///
/// The reference is an error if the instance has a `for_each` key, or a `count` index beyond `last`.
pub fn is_absent(key: &InstanceKey, last: Option<&InstanceKey>) -> bool {
    match key {
        InstanceKey::None | InstanceKey::Wildcard => false,
        InstanceKey::Int(_) => last.is_none_or(|last| last < key),
        InstanceKey::String(_) => true,
    }
}

/// Like [`check_postconditions`], for an instance whose object is missing.
pub fn check_postconditions_of_absent(instance: &Instance<'_, '_>) -> (Check, Diags) {
    let scope = instance.module.scope_without_self(instance.repetition.clone());
    instance.postconditions(&scope, instance.engine.condition_severity())
}

impl Instance<'_, '_> {
    pub(super) fn preconditions(&self, severity: Severity) -> (Check, Diags) {
        let rules = &self.config.lifecycle.preconditions;
        let summary = DiagKind::PreconditionFailed.summary();
        let (result, diags) = check(rules, &self.scope(None), summary, severity);
        (result, with_address(diags, &self.address))
    }

    pub(super) fn postconditions(&self, scope: &dyn Scope, severity: Severity) -> (Check, Diags) {
        let rules = &self.config.lifecycle.postconditions;
        let (result, diags) = check(rules, scope, DiagKind::PostconditionFailed.summary(), severity);
        (result, with_address(diags, &self.address))
    }

    /// The result of postconditions that were not evaluated.
    pub(super) fn skipped_postconditions(&self) -> Check {
        let has_rules = !self.config.lifecycle.postconditions.is_empty();
        Check::of(if has_rules {
            CheckStatus::Unknown
        } else {
            CheckStatus::Pass
        })
    }
}

/// Checks conditions in order and returns the worst status. A failed one is reported with `summary` and `severity`.
pub fn check(
    conditions: &[CheckRule],
    scope: &dyn Scope,
    summary: &'static str,
    severity: Severity,
) -> (Check, Diags) {
    let mut total = Check::of(CheckStatus::Pass);
    let mut diags = Diags::new();
    for rule in conditions {
        let (outcome, rule_diags) = evaluate_rule(rule, scope);
        diags.extend(rule_diags);
        if outcome.status == CheckStatus::Fail {
            let detail = outcome.problems.first().map_or(NO_MESSAGE, String::as_str);
            // Each instance stores a copy of the message, so it is charged to the budget. The result is ignored here,
            // because the run reports an exceeded budget later.
            scope.caps().grant(detail.len());
            let diag = Diag {
                severity,
                ..Diag::error(summary, detail)
            };
            let values = describe_references(&rule.condition, scope, ErrorCause::Content);
            diags.push(diag.at(rule.condition.span).with_values(values));
        }
        total = total.and(outcome);
    }
    (total, diags)
}

/// Adds the address of the checked object to the diagnostics that report the result of a condition. All instances share
/// the condition's source position, so the position alone does not identify the object.
pub(crate) fn with_address(diags: Diags, address: &dyn Display) -> Diags {
    diags.map(|diag| {
        if is_condition_result(&diag) {
            diag.or_address(address)
        } else {
            diag
        }
    })
}

/// The address that Terraform would report for a diagnostic. Terraform omits it from the result of a condition.
pub fn terraform_address(diag: &Diag) -> Option<&String> {
    diag.address.as_ref().filter(|_| !is_condition_result(diag))
}

fn is_condition_result(diag: &Diag) -> bool {
    matches!(
        diag.kind(),
        Some(
            DiagKind::PreconditionFailed
                | DiagKind::PostconditionFailed
                | DiagKind::OutputPreconditionFailed
                | DiagKind::VariableValidationFailed
                | DiagKind::AssertionFailed
                | DiagKind::AssertionUnknown
        )
    )
}

const NO_MESSAGE: &str = "The condition failed, and its error message cannot be displayed.";

/// Defects that prevent an `error_message` from being displayed. They are reported even if the condition holds.
const MESSAGE_RULES: &[Rule] = &[
    (Defect::Inconvertible, "The error message must be a string."),
    (Defect::Null, "The error message must not be null."),
    // Not reported: apply evaluates the message again.
    (Defect::Unknown, ""),
    (
        Defect::Sensitive,
        "The error message is hidden because it contains sensitive data. Remove that data from error_message.",
    ),
    (
        Defect::Ephemeral,
        "The error message is hidden because it contains ephemeral data. Remove that data from error_message.",
    ),
];

/// Returns the outcome of one rule, and the diagnostics about its two expressions.
fn evaluate_rule(rule: &CheckRule, scope: &dyn Scope) -> (Check, Diags) {
    let (result, mut diags) = evaluate(&rule.condition, scope);
    let message = diags.take(evaluate_message(&rule.error_message, scope));

    let holds = convert(&result, &Type::Bool)
        .ok()
        .and_then(|value| value.as_bool());
    let status = match holds {
        _ if diags.has_errors() => CheckStatus::Error,
        Some(true) => CheckStatus::Pass,
        Some(false) => CheckStatus::Fail,
        None if result.is_known() => {
            let actual = if result.is_null() {
                "null".into()
            } else {
                result.ty().friendly_name()
            };
            let detail = format!("The condition is {actual}; it must be true or false.");
            diags.push(Diag::error("Invalid condition result", detail).at(rule.condition.span));
            CheckStatus::Error
        }
        None => CheckStatus::Unknown,
    };

    let mut check = Check::of(status);
    if status == CheckStatus::Fail
        && let Some(message) = message
        && !message.is_empty()
    {
        check.problems = vec![message];
    }
    (check, diags)
}

/// Returns the text of an `error_message`, or the diagnostics (possibly none) that explain why there is no text.
fn evaluate_message(expr: &Expr, scope: &dyn Scope) -> Result<String, Diags> {
    let message = Argument::evaluate(expr, scope, Some(&Type::String))?;
    let diag = match message.violation(MESSAGE_RULES) {
        None => return Ok(message.value.as_str().map_or("", |text| text.trim()).to_owned()),
        Some((Defect::Unknown, _)) => return Err(Diags::new()),
        Some((Defect::Sensitive, detail)) => {
            Diag::warning("Error message refers to sensitive values", detail)
        }
        Some((Defect::Ephemeral, detail)) => {
            Diag::warning("Error message refers to ephemeral values", detail)
        }
        Some((_, detail)) => Diag::error("Invalid error message", detail),
    };
    Err(diag.at(expr.span).into())
}
