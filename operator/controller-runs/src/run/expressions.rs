//! Finds function calls in an expression, and the references outside of them. Pure.
//!
//! `output_guard` uses this to skip the references inside `nonsensitive(...)`, and the review of a plan to skip those
//! inside `sensitive(...)`.

use ashlar_addr::{InstanceKey, Module};
use ashlar_config::Tree;
use ashlar_diag::Span;
use ashlar_eval::{Reference, Subject, calls};
use ashlar_syntax::{Expr, ExprKind};

/// The calls of one built-in function.
pub(super) fn calls_of<'a>(function: &str, expr: &'a Expr) -> Vec<&'a Expr> {
    let mut found = calls(expr);
    found.retain(|expr| match &expr.kind {
        ExprKind::Call(call) => call.name.name.trim_start_matches("core::") == function,
        _ => false,
    });
    found
}

/// The subjects of the `references` in `module` that are not within any of `spans`.
pub(super) fn outside(
    tree: &Tree,
    module: &Module,
    references: Vec<Reference<'_>>,
    spans: &[Span],
) -> Vec<Subject> {
    let is_inside = |inner: Span| {
        spans
            .iter()
            .any(|outer| outer.file == inner.file && outer.start <= inner.start && inner.end <= outer.end)
    };
    let outside = references
        .into_iter()
        .filter(|reference| !is_inside(reference.span));
    outside
        .map(|reference| subject(tree, module, reference))
        .collect()
}

/// The object that a reference refers to.
///
/// `module.a.b` normally selects the output `b`. If the module call has `for_each`, `b` is an instance key instead. The
/// expression can then read any output of that instance, so the result names no particular output.
fn subject(tree: &Tree, module: &Module, mut reference: Reference<'_>) -> Subject {
    if let Subject::Module { call, output } = &mut reference.subject
        && reference.key == InstanceKey::None
        && tree
            .call(&module.child(call.clone()))
            .is_some_and(|(_, call)| call.for_each.is_some())
    {
        *output = None;
    }
    reference.subject
}
