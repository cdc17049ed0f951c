//! Finds function calls in an expression, and the references outside of them. Pure.

use ashlar_diag::Span;
use ashlar_eval::{Reference, Subject, calls};
use ashlar_syntax::{Expr, ExprKind};

/// The calls of one built-in function.
pub(super) fn calls_of<'a>(function: &str, expr: &'a Expr) -> Vec<&'a Expr> {
    let mut found = calls(expr);
    found.retain(|call| matches!(&call.kind, ExprKind::Call(call) if call.name.name.trim_start_matches("core::") == function));
    found
}

pub(super) fn outside(references: Vec<Reference<'_>>, spans: &[Span]) -> Vec<Subject> {
    let is_inside = |inner: Span| {
        spans
            .iter()
            .any(|outer| outer.file == inner.file && outer.start <= inner.start && inner.end <= outer.end)
    };
    let outside = references
        .into_iter()
        .filter(|reference| !is_inside(reference.span));
    outside.map(|reference| reference.subject).collect()
}
