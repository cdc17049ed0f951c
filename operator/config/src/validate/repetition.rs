//! Validates `count` and `for_each`, as far as their values are known before planning.
//!
//! Behavior reference: Terraform `eval_count.go`, `eval_for_each.go` (`ValidateResourceValue`).

use ashlar_diag::{Diag, DiagKind, Diags};
use ashlar_eval::{Scope, evaluate, evaluate_as};
use ashlar_syntax::Expr;
use ashlar_value::{Mark, Type, Value};

use super::scope::StaticScope;
use crate::rules::for_each::{EPHEMERAL_REPETITION, check_for_each_value};

pub(super) fn check_repetition(
    count: Option<&Expr>,
    for_each: Option<&Expr>,
    scope: &StaticScope<'_, '_>,
) -> Diags {
    let (expr, (value, mut diags)) = match (count, for_each) {
        (Some(expr), _) => (expr, evaluate_as(expr, &Type::Number, scope)),
        (None, Some(expr)) => (expr, evaluate(expr, scope)),
        (None, None) => return Diags::new(),
    };

    if !diags.has_errors() {
        let value = scope.warn_deprecated(value, expr, &mut diags);
        diags.extend(match count {
            Some(_) => check_count_value(&value, expr),
            None => check_for_each_value(&value, expr, scope.dialect()),
        });
    }
    diags
}

fn check_count_value(value: &Value, expr: &Expr) -> Diags {
    let error = |detail: &str| Diag::error(DiagKind::InvalidCount, detail).at(expr.span);
    let mut diags = Diags::new();
    if value.marks().contains(Mark::Ephemeral) {
        diags.push(error(EPHEMERAL_REPETITION));
    }

    if value.is_null() {
        diags.push(error("The count value must be a whole number, but it is null."));
    } else if let Some(number) = value.as_number() {
        match number.to_i64() {
            Some(0..) => {}
            Some(_) => diags.push(error("The count value must not be negative.")),
            None => diags.push(error(
                "The count value must be a whole number within the supported range.",
            )),
        }
    }
    diags
}
