//! The entry points of expression evaluation.
//!
//! Each resolves the references (`resolve`), and then walks the syntax tree once (`evaluator`), collecting diagnostics.
//!
//! | Module | Responsibility |
//! |---|---|
//! | `evaluator` | The state of an evaluation, and the dispatch on the kind of expression |
//! | `resolve` | The values of references and of local names, such as iterators |
//! | `call`, `conditional`, `for_expr`, `object`, `operators`, `splat`, `template` | One kind of expression each |
//! | `string_conversion` | Values that must be strings, such as object keys |
//! | `accounting`, `limits` | Measuring steps, time and memory, and enforcing their limits |
//! | `caching` | Reusing the results of expensive subexpressions |
//! | `describe` | The values that are displayed with an error |
//! | `redaction` | Keeping sensitive values out of errors |

pub(crate) mod accounting;
mod caching;
mod call;
mod conditional;
pub(crate) mod describe;
pub(crate) mod evaluator;
mod for_expr;
mod limits;
mod object;
mod operators;
mod redaction;
pub(crate) mod resolve;
mod splat;
pub(crate) mod string_conversion;
mod template;

use std::{collections::BTreeMap, sync::Arc};

use ashlar_diag::{Diag, DiagKind, Diags};
use ashlar_syntax::{Expr, Traversal};
use ashlar_value::{Marks, Type, Value, convert};

use self::accounting::start_timer;
use self::describe::{ErrorCause, describe_references};
use self::evaluator::{Evaluator, FunctionSet};
use self::resolve::{Frame, ResolvedReferences, RootNames, address, resolve_references};
use crate::reference::{
    Reference,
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
            diags.push(error.with_values(values));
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

/// Evaluates the condition or the error message of a custom condition, such as a `precondition`. Unlike [`evaluate`],
/// it continues after an invalid reference, and so reports the same follow-up errors as Terraform.
///
/// `related` lists the expressions whose references are resolved together, and includes `expr`. An invalid reference in
/// any of them affects the evaluation, but only the errors of `expr` are reported.
pub(crate) fn evaluate_tolerantly(expr: &Expr, related: &[&Expr], scope: &dyn Scope) -> (Value, Diags) {
    let _timer = start_timer(scope.caps());
    let mut resolved = ResolvedReferences::new();
    let mut diags = Diags::new();
    let mut is_resolvable = true;

    for &owner in related {
        for traversal in traversals(owner) {
            let mut errors = Diags::new();
            match resolve_tolerantly(traversal, scope, &mut errors) {
                Some(value) => {
                    resolved.insert(address(traversal), value);
                }
                // A misplaced `self` leaves only that reference unresolved. After any other static error, no reference
                // is resolved, so each one that is evaluated gets an "Unknown variable" error.
                None => is_resolvable &= errors.iter().any(is_misplaced_self),
            }
            if std::ptr::eq(owner, expr) {
                diags.extend(errors);
            }
        }
    }
    if !is_resolvable {
        resolved.clear();
    }

    let eval = Evaluator::new(RootNames::Module { scope, resolved }, FunctionSet::All);
    eval.run(expr, &Frame::EMPTY, diags)
}

/// Returns the value of a reference, and the number of the traversal's steps that the reference covers. Returns `None`
/// if the scope's static check fails. After any other error, the value is unknown.
fn resolve_tolerantly(
    traversal: &Traversal,
    scope: &dyn Scope,
    errors: &mut Diags,
) -> Option<(Value, usize)> {
    let unknown = (Value::dynamic(), traversal.steps.len());
    let parsed = errors.take(Reference::parse(traversal).map_err(Diags::from));
    // A malformed reference and a type keyword, such as `string`, both have no reference to look up.
    let Some(reference) = parsed.flatten() else {
        return Some(unknown);
    };

    errors.extend(scope.check(&reference));
    if errors.has_errors() {
        return None;
    }
    match errors.take(scope.lookup(&reference)) {
        Some(value) => Some((value, reference.consumed)),
        None => Some(unknown),
    }
}

fn is_misplaced_self(error: &Diag) -> bool {
    matches!(
        error.kind(),
        Some(DiagKind::InvalidSelf | DiagKind::InvalidCaller)
    )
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
            .with_context(expr.span),
    );
    None
}

#[cfg(test)]
mod tests;
