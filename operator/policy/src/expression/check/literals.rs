//! Finds comparisons with literal numbers and lists whose result is the same for every plan.

use cel::{
    IdedExpr,
    common::ast::{Expr, LiteralValue, operators},
};

use crate::expression::types::ACTIONS;

/// Whether comparing a count with `bound` always has the same result. `is_left` means that the count is on the left.
pub(super) fn is_constant(operator: &str, is_left: bool, bound: &IdedExpr) -> bool {
    let bound = match &bound.expr {
        Expr::Literal(LiteralValue::Int(number)) => *number.inner() as f64,
        Expr::Literal(LiteralValue::UInt(number)) => *number.inner() as f64,
        Expr::Literal(LiteralValue::Double(number)) => *number.inner(),
        _ => return false,
    };
    match (operator, is_left) {
        (operators::LESS | operators::GREATER_EQUALS, true)
        | (operators::GREATER | operators::LESS_EQUALS, false) => bound <= 0.0,
        _ => bound < 0.0,
    }
}

/// A warning if the node lists valid actions that no change has in this combination and order.
pub(super) fn impossible_actions(node: &IdedExpr) -> Option<String> {
    let actions = elements(node)?.iter().map(|element| match &element.expr {
        Expr::Literal(LiteralValue::String(text)) if ACTIONS.contains(&text.inner()) => Some(text.inner()),
        _ => None,
    });
    let actions = actions.collect::<Option<Vec<&str>>>()?;
    let rest = actions.strip_suffix(&["move"]).unwrap_or(&actions[..]);
    let rest = rest.strip_suffix(&["import"]).unwrap_or(rest);
    let is_possible = match rest {
        [] => !actions.is_empty(),
        ["invoke"] => actions.len() == 1,
        ["create" | "update" | "delete" | "read" | "forget"]
        | ["delete" | "forget", "create", "replace"]
        | ["create", "delete" | "forget", "replace"] => true,
        _ => false,
    };
    (!is_possible).then(|| {
        format!(
            "the actions of a change are never {actions:?}; test for one action, such as 'replace' in change.actions"
        )
    })
}

/// Returns `None` unless the node is a list literal.
pub(super) fn elements(node: &IdedExpr) -> Option<&[IdedExpr]> {
    match &node.expr {
        Expr::List(list) => Some(list.elements.as_slice()),
        _ => None,
    }
}
