//! Creates function errors and converts them to diagnostics.

use ashlar_diag::{Diag, Span};
use ashlar_funcs::{FuncError, FuncErrorKind};
use ashlar_syntax::{Call, Expr};

use super::arguments::{Arg, Parameters};

/// Converts a function's error to a diagnostic that points at the responsible argument, or else at the call.
pub(crate) fn call_diagnostic(
    error: &FuncError,
    expr: &Expr,
    call: &Call,
    names: &Parameters<'_>,
    args: &[Arg],
) -> Diag {
    match (error.fault, error.arg) {
        (FuncErrorKind::Argument, Some(index)) => {
            let start = args.get(index).map_or(expr.span, |arg| arg.start);
            argument_diagnostic(expr, call, names.name_at(index), &error.message, start)
        }
        (FuncErrorKind::Argument, None) => {
            let name = names.variadic.unwrap_or_default();
            argument_diagnostic(expr, call, name, &error.message, expr.span)
        }
        (kind, _) => {
            let detail = format!("Function {:?} failed: {}.", &*call.name.name, error.message);
            Diag::error(kind.summary(), detail)
                .at(expr.start())
                .with_context(expr.span)
        }
    }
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

/// Creates an error for the call as a whole.
pub(crate) fn call_error(message: impl Into<String>) -> FuncError {
    FuncError {
        fault: FuncErrorKind::Call,
        arg: None,
        message: message.into(),
    }
}

/// Creates an error for one argument.
pub(crate) fn arg_error(index: usize, message: impl Into<String>) -> FuncError {
    FuncError {
        fault: FuncErrorKind::Argument,
        arg: Some(index),
        message: message.into(),
    }
}

pub(super) fn null_argument(index: usize) -> FuncError {
    arg_error(index, "null is not accepted here")
}
