//! Preconditions and postconditions of resources and outputs.
//!
//! Source: Terraform `internal/terraform/eval_conditions.go`. An unknown condition passes for now: apply decides it. Where
//! nothing is to be made (a destroy run, a refresh-only run) one that does not hold is a warning; one that is no condition
//! at all is an error everywhere.

use ashlar_addr::InstanceKey;
use ashlar_diag::{Diag, Diags, Severity};
use ashlar_eval::{Blame, CheckRule, Scope, evaluate, named};
use ashlar_syntax::Expr;
use ashlar_value::{Type, Value, convert};

use super::Instance;
use crate::{
    model::{Check, CheckStatus},
    runtime::argument::{Argument, Defect, Rule},
};

/// Checks what must hold before the instance is looked at. The diagnostics hold an error if it must not be.
pub fn check_preconditions(instance: &Instance<'_, '_>) -> (Check, Diags) {
    let scope = instance.module.instance_scope(instance.repetition.clone(), None);
    check(
        &instance.config.lifecycle.preconditions,
        &scope,
        "Resource precondition failed",
        instance.engine.failed_condition(),
    )
}

/// Checks what must hold once the instance's value is known (or planned): `value` is what `self` means.
pub fn check_postconditions(instance: &Instance<'_, '_>, value: &Value) -> (Check, Diags) {
    let scope = instance
        .module
        .instance_scope(instance.repetition.clone(), Some(value.clone()));
    check_after(instance, &scope)
}

/// Does `self` mean nothing where there is no object? An instance without key, and an index before the `last` that there is, are
/// only not known.
pub fn is_absent(key: &InstanceKey, last: Option<&InstanceKey>) -> bool {
    match key {
        InstanceKey::None | InstanceKey::Wildcard => false,
        InstanceKey::Int(_) => last.is_none_or(|last| last < key),
        InstanceKey::String(_) => true,
    }
}

/// As [`check_postconditions`], where the instance should be there and is not.
pub fn check_postconditions_of_absent(instance: &Instance<'_, '_>) -> (Check, Diags) {
    let scope = instance.module.scope_of_absent(instance.repetition.clone());
    check_after(instance, &scope)
}

fn check_after(instance: &Instance<'_, '_>, scope: &dyn Scope) -> (Check, Diags) {
    check(
        &instance.config.lifecycle.postconditions,
        scope,
        "Resource postcondition failed",
        instance.engine.failed_condition(),
    )
}

impl Check {
    /// The result of both together.
    #[must_use]
    pub fn and(mut self, other: Check) -> Check {
        self.status = self.status.worse(other.status);
        self.problems.extend(other.problems);
        self
    }
}

/// Checks conditions in order; the worst status counts. `failed` is what one that does not hold comes to.
pub fn check(
    conditions: &[CheckRule],
    scope: &dyn Scope,
    summary: &'static str,
    failed: Severity,
) -> (Check, Diags) {
    let mut total = Check::of(CheckStatus::Pass);
    let mut diags = Diags::new();
    for rule in conditions {
        let (outcome, own) = assess(rule, scope);
        diags.extend(own);
        if outcome.status == CheckStatus::Fail {
            let detail = outcome.problems.first().map_or(NO_MESSAGE, String::as_str);
            let diag = Diag {
                severity: failed,
                ..Diag::error(summary, detail)
            };
            let values = named(&rule.condition, scope, Blame::Content);
            diags.push(diag.at(rule.condition.span).naming(values));
        }
        total = total.and(outcome);
    }
    (total, diags)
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
fn assess(rule: &CheckRule, scope: &dyn Scope) -> (Check, Diags) {
    let (result, mut diags) = evaluate(&rule.condition, scope);
    let message = diags.take(displayable(&rule.error_message, scope));
    let holds = convert(&result, &Type::Bool)
        .ok()
        .and_then(|value| value.as_bool());
    let status = match holds {
        _ if diags.has_errors() => CheckStatus::Error,
        Some(true) => CheckStatus::Pass,
        Some(false) => CheckStatus::Fail,
        None if result.is_known() => {
            let found = if result.is_null() {
                "null".into()
            } else {
                result.ty().friendly_name()
            };
            let detail = format!("The condition is {found}; it must be true or false.");
            diags.push(Diag::error("Invalid condition result", detail).at(rule.condition.span));
            CheckStatus::Error
        }
        None => CheckStatus::Unknown,
    };
    let problems = Vec::from_iter(message.filter(|text| status == CheckStatus::Fail && !text.is_empty()));
    (
        Check {
            problems,
            ..Check::of(status)
        },
        diags,
    )
}

/// Returns the text of an `error_message`, or the diagnostics (possibly none) that explain why there is no text.
fn displayable(expr: &Expr, scope: &dyn Scope) -> Result<String, Diags> {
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
