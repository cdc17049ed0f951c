//! The entry points of expression evaluation.
//!
//! Each resolves the references (`resolve`), and then walks the syntax tree once (`evaluator`), collecting diagnostics.
//! Most kinds of expression have their own file.

mod caching;
mod call;
mod conditional;
pub(crate) mod describe;
pub(crate) mod evaluator;
mod for_expr;
pub(crate) mod limits;
mod object;
mod operators;
mod redaction;
pub(crate) mod resolve;
mod splat;
pub(crate) mod string_conversion;
mod template;

use std::{collections::BTreeMap, sync::Arc};

use ashlar_diag::{Diag, Diags};
use ashlar_syntax::Expr;
use ashlar_value::{Marks, Type, Value, convert};

use self::describe::{ErrorCause, describe_references};
use self::evaluator::{Evaluator, FunctionSet};
use self::limits::start_timer;
use self::resolve::{Frame, ResolvedReferences, RootNames, address, resolve_references};
use crate::reference::{
    Reference,
    errors::invalid_self,
    find::{traversals, traversals_without},
};
use crate::scope::Scope;
use crate::types::{constraint::parse_constraint, defaults::Defaults};

/// Resolves the references of an expression and evaluates it. After an error, the failed parts of the value are
/// unknown, and the value is suitable only for type checks.
pub fn evaluate(expr: &Expr, scope: &dyn Scope) -> (Value, Diags) {
    evaluate_with(expr, scope, &[])
}

/// Like [`evaluate`], but converts the value to `ty`. If that fails, it reports an error and returns an unknown value.
pub fn evaluate_as(expr: &Expr, ty: &Type, scope: &dyn Scope) -> (Value, Diags) {
    let (value, mut diags) = evaluate(expr, scope);
    match convert::convert_described(&value, ty, Marks::NONE) {
        Ok(value) => (value, diags),
        Err(error) => {
            let detail = format!("The expression has the wrong type: {}.", error.message);
            let values = describe_references(expr, scope, ErrorCause::Content);
            let error = Diag::error("Incorrect value type", detail).at(expr.span);
            diags.push(error.naming(values));
            (Value::unknown(ty.without_optional()), diags)
        }
    }
}

/// Like [`evaluate`], with local names that shadow those of the scope, such as the iterators of `dynamic` blocks.
pub fn evaluate_with(expr: &Expr, scope: &dyn Scope, locals: &[(Arc<str>, Value)]) -> (Value, Diags) {
    let mut diags = Diags::new();
    let _timer = start_timer(scope.caps());
    let local_names: Vec<&str> = locals.iter().map(|(name, _)| &**name).collect();
    match Evaluator::for_module(&traversals_without(expr, &local_names), scope, &mut diags) {
        Some(eval) => eval.run(expr, &Frame::with_locals(locals), diags),
        None => (Value::dynamic(), diags),
    }
}

/// Evaluates part of a condition. Unlike [`evaluate`], it continues after an invalid reference in any of the `related`
/// expressions, and so reports the same follow-up errors as Terraform.
pub(crate) fn evaluate_tolerantly(expr: &Expr, related: &[&Expr], scope: &dyn Scope) -> (Value, Diags) {
    let _timer = start_timer(scope.caps());
    let (mut resolved, mut diags) = (ResolvedReferences::new(), Diags::new());
    let mut is_resolvable = true;
    let with_owner = |owner| std::iter::repeat(owner).zip(traversals(owner));
    for (owner, traversal) in related.iter().copied().flat_map(with_owner) {
        let mut errors = Diags::new();
        let mut value = Some((Value::dynamic(), traversal.steps.len()));
        if let Some(Some(reference)) = errors.take(Reference::parse(traversal).map_err(Diags::from)) {
            errors.extend(scope.check(&reference));
            if errors.has_errors() {
                // A misplaced `self` hides only itself. Any other static error hides all names.
                let misplaced = invalid_self(&reference).summary;
                is_resolvable &= errors.iter().any(|error| error.summary == misplaced);
                value = None;
            } else if let Some(known) = errors.take(scope.lookup(&reference)) {
                value = Some((known, reference.consumed));
            }
        }
        resolved.extend(value.map(|value| (address(traversal), value)));
        if std::ptr::eq(owner, expr) {
            diags.extend(errors);
        }
    }
    if !is_resolvable {
        resolved.clear();
    }
    let eval = Evaluator::new(RootNames::Module { scope, resolved }, FunctionSet::All);
    eval.run(expr, &Frame::EMPTY, diags)
}

/// Evaluates an expression that can refer only to `names` and cannot call functions.
pub fn evaluate_with_only(expr: &Expr, names: &BTreeMap<Arc<str>, Value>) -> (Value, Diags) {
    let eval = Evaluator::new(RootNames::Plain { names, scope: None }, FunctionSet::None);
    eval.run(expr, &Frame::EMPTY, Diags::new())
}

/// Resolves the references of an expression without evaluating it.
pub fn check_references(expr: &Expr, scope: &dyn Scope) -> Diags {
    let mut diags = Diags::new();
    let _ = resolve_references(&traversals(expr), scope, &mut diags);
    diags
}

/// Evaluates an expression that cannot contain references or function calls, such as the default of a variable.
pub fn evaluate_constant(expr: &Expr) -> (Value, Diags) {
    let eval = Evaluator::new(RootNames::Constant, FunctionSet::None);
    // The constant can be the value of a sensitive variable, which is marked only afterwards.
    let _redaction = eval.redact(Marks::SENSITIVE);
    eval.run(expr, &Frame::EMPTY, Diags::new())
}

/// Parses a type constraint. Returns the type and the defaults of its optional attributes.
pub fn type_constraint(expr: &Expr) -> Result<(Type, Option<Defaults>), Diags> {
    parse_constraint(expr, evaluate_constant)
}

/// Evaluates a constant argument and converts it to a known, non-null value of type `ty`.
///
/// Behavior reference: HCL `gohcl.DecodeExpression`.
pub fn decode_constant(expr: &Expr, ty: &Type, diags: &mut Diags) -> Option<Value> {
    let (value, errors) = evaluate_constant(expr);
    diags.extend(errors);
    // As in HCL, a value that is unknown because of an earlier error gets a second error.
    let reason = match convert(&value, ty) {
        Ok(value) if value.is_null() => format!("expected a {}", ty.friendly_name()),
        Ok(value) if !value.is_known() => "the value is unknown".to_owned(),
        Ok(value) => return Some(value),
        Err(error) => error.message,
    };
    let detail = format!("Invalid value for this argument: {reason}.");
    diags.push(
        Diag::error("Unsuitable value type", detail)
            .at(expr.start())
            .within(expr.span),
    );
    None
}

#[cfg(test)]
mod tests;
