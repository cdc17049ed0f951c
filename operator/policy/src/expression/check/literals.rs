//! Finds comparisons with literal numbers and lists whose result is the same for every plan.

use cel::{
    IdedExpr,
    common::ast::{Expr, LiteralValue, operators},
};

use crate::expression::types::ACTIONS;

/// The position of an operand in a comparison.
#[derive(Clone, Copy)]
pub(super) enum Side {
    Left,
    Right,
}

/// Whether comparing a count, which is on this `side`, with `bound` always has the same result.
///
/// A count is never negative. For example, `count >= 0` is always true and `count < 0` is always false, whereas
/// `count > 0` depends on the plan.
pub(super) fn is_constant(operator: &str, side: Side, bound: &IdedExpr) -> bool {
    let bound = match &bound.expr {
        Expr::Literal(LiteralValue::Int(number)) => *number.inner() as f64,
        Expr::Literal(LiteralValue::UInt(number)) => *number.inner() as f64,
        Expr::Literal(LiteralValue::Double(number)) => *number.inner(),
        _ => return false,
    };

    match (operator, side) {
        (operators::LESS | operators::GREATER_EQUALS, Side::Left)
        | (operators::GREATER | operators::LESS_EQUALS, Side::Right) => bound <= 0.0,
        _ => bound < 0.0,
    }
}

/// A warning if the node is a list of valid actions that can never equal `change.actions`, because of their combination
/// or order. An example is `['update', 'delete']`.
pub(super) fn impossible_actions(node: &IdedExpr) -> Option<String> {
    let actions = elements(node)?.iter().map(|element| match &element.expr {
        Expr::Literal(LiteralValue::String(text)) if ACTIONS.contains(&text.inner()) => Some(text.inner()),
        _ => None,
    });
    let actions = actions.collect::<Option<Vec<&str>>>()?;

    // Any change can end with `import` and then `move`.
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
