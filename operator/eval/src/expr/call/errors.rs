//! Creates function errors and converts them to diagnostics.

use ashlar_diag::{Diag, Span};
use ashlar_funcs::{FuncError, FuncErrorKind};
use ashlar_syntax::{Call, Expr};

use super::arguments::{Arg, Parameters};

pub(crate) fn call_diagnostic(
    error: &FuncError,
    expr: &Expr,
    call: &Call,
    names: &Parameters<'_>,
    args: &[Arg],
) -> Diag {
    if error.fault != FuncErrorKind::Argument {
        let detail = format!("Cannot evaluate {}(...): {}.", call.name.name, error.message);
        return Diag::error(error.fault.summary(), detail)
            .at(expr.start())
            .with_context(expr.span);
    }

    // If the error names no argument, use an out-of-range index, so that the diagnostic covers the whole call.
    let index = error.arg.unwrap_or(usize::MAX);
    let span = args.get(index).map_or(expr.span, |arg| arg.start);
    argument_diagnostic(expr, call, names.name_at(index), &error.message, span)
}

pub(crate) fn argument_diagnostic(expr: &Expr, call: &Call, param: &str, reason: &str, span: Span) -> Diag {
    let detail = format!(
        "Invalid {param:?} argument in the call to {}: {reason}.",
        &*call.name.name
    );
    Diag::error(FuncErrorKind::Argument.summary(), detail)
        .at(span)
        .with_context(expr.span)
}

pub(super) fn null_argument(index: usize) -> FuncError {
    FuncError::argument(index, "null is not accepted here")
}
