//! Validates `count` and `for_each`, as far as their values are known before planning.
//!
//! Behavior reference: Terraform `eval_count.go`, `eval_for_each.go` (`ValidateResourceValue`).

use ashlar_diag::{Diag, Diags};
use ashlar_eval::{Scope, evaluate, evaluate_as};
use ashlar_syntax::Expr;
use ashlar_value::{Data, Mark, Type};

use super::scope::StaticScope;
use crate::rules::for_each::{EPHEMERAL_REPETITION, check_for_each_value};

pub(super) fn check_repetition(
    count: Option<&Expr>,
    for_each: Option<&Expr>,
    scope: &StaticScope<'_, '_>,
) -> Diags {
    match (count, for_each) {
        (Some(count), _) => check_count(count, scope),
        (None, Some(for_each)) => check_for_each(for_each, scope),
        (None, None) => Diags::new(),
    }
}

fn check_count(expr: &Expr, scope: &StaticScope<'_, '_>) -> Diags {
    let (value, mut diags) = evaluate_as(expr, &Type::Number, scope);
    if diags.has_errors() {
        return diags;
    }
    let value = scope.warn_deprecated(value, expr, &mut diags);
    let mut fail = |detail: &str| diags.push(Diag::error("Invalid count argument", detail).at(expr.span));
    if value.marks().contains(Mark::Ephemeral) {
        fail(EPHEMERAL_REPETITION);
    }
    match value.data() {
        Data::Null(_) => fail("The count value must be a whole number, but it is null."),
        Data::Number(number) => match number.to_i64() {
            None => fail("The count value must be a whole number within the supported range."),
            Some(count) if count < 0 => fail("The count value must not be negative."),
            Some(_) => {}
        },
        _ => {}
    }
    diags
}

fn check_for_each(expr: &Expr, scope: &StaticScope<'_, '_>) -> Diags {
    let (value, mut diags) = evaluate(expr, scope);
    if diags.has_errors() {
        return diags;
    }
    let value = scope.warn_deprecated(value, expr, &mut diags);
    diags.extend(check_for_each_value(&value, expr, scope.dialect()));
    diags
}
