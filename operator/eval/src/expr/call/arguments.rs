//! Expands, counts and evaluates the arguments of a call.

use ashlar_diag::{Diag, Diags, Span};
use ashlar_funcs::{Builtin, Fault};
use ashlar_syntax::{Call, Expr};
use ashlar_value::{Type, Value, describe, ops};

use crate::expr::{evaluator::Evaluator, resolve::Frame};

/// An evaluated argument.
pub(crate) struct Arg {
    pub(crate) value: Value,
    /// Where to report an error in the argument.
    pub(crate) start: Span,
    /// The number of diagnostics that the call had after this argument was evaluated.
    pub(crate) diag_count: usize,
}

impl Evaluator<'_> {
    /// Checks the number of arguments and evaluates them. Returns `None` if the call cannot proceed.
    pub(crate) fn evaluate_arguments(
        &self,
        expr: &Expr,
        call: &Call,
        names: &Parameters<'_>,
        frame: &Frame<'_>,
        diags: &mut Diags,
    ) -> Option<Vec<Arg>> {
        let (positional, mut expanded) = self.split_arguments(expr, call, names, frame, diags)?;
        let mut args: Vec<Arg> = positional
            .iter()
            .map(|arg| Arg {
                value: self.expr(arg, frame, diags),
                start: arg.start(),
                diag_count: diags.iter().count(),
            })
            .collect();
        args.append(&mut expanded);
        Some(args)
    }

    /// Checks the number of arguments. Returns the ordinary ones unevaluated, and the elements of a final `list...`.
    pub(super) fn split_arguments<'c>(
        &self,
        expr: &Expr,
        call: &'c Call,
        names: &Parameters<'_>,
        frame: &Frame<'_>,
        diags: &mut Diags,
    ) -> Option<(&'c [Expr], Vec<Arg>)> {
        let (positional, expanded) = match call.args.split_last().filter(|_| call.expand_last) {
            Some((last, before)) => (before, self.expand(expr, last, frame, diags)?),
            None => (&*call.args, Vec::new()),
        };
        if let Some(error) = names.count_error(expr, call, positional, &expanded) {
            // As in HCL, a wrong number of arguments hides the diagnostics of the expanded argument.
            *diags = error.within(expr.span).into();
            return None;
        }
        Some((positional, expanded))
    }

    /// Expands `last...` to its elements. Returns `None` if the value is unknown or invalid.
    fn expand(&self, expr: &Expr, last: &Expr, frame: &Frame<'_>, diags: &mut Diags) -> Option<Vec<Arg>> {
        let value = self.try_expr(last, frame, diags)?;
        let ty = value.ty();
        let (value, marks) = value.unmark();
        let reason = match (&ty, value.is_null()) {
            (Type::Tuple(_) | Type::List(_) | Type::Set(_) | Type::Dynamic, false) => {
                if !value.is_known() {
                    return None;
                }
                let args = ops::elements(&value);
                return Some(
                    args.map(|(_, item)| Arg {
                        value: item.with_marks(marks),
                        start: last.span,
                        diag_count: 0,
                    })
                    .collect(),
                );
            }
            _ => describe::value(&value, marks.union(self.inherited.get())),
        };
        let detail = format!("The argument before ... must be a list, a set or a tuple, but is {reason}.");
        diags.push(
            Diag::error("Invalid expanding argument value", detail)
                .at(last.span)
                .within(expr.span),
        );
        None
    }
}

/// The names of a function's parameters.
pub(crate) struct Parameters<'n> {
    pub(crate) names: Vec<&'n str>,
    pub(crate) variadic: Option<&'n str>,
}

impl<'n> Parameters<'n> {
    pub(crate) fn of(builtin: &Builtin) -> Parameters<'static> {
        Parameters {
            names: builtin.params.iter().map(|param| param.name).collect(),
            variadic: builtin.variadic.as_ref().map(|param| param.name),
        }
    }

    pub(crate) fn name_at(&self, index: usize) -> &'n str {
        self.names
            .get(index)
            .copied()
            .or(self.variadic)
            .unwrap_or_default()
    }

    /// Returns the error for too few or too many arguments.
    fn count_error(&self, expr: &Expr, call: &Call, positional: &[Expr], expanded: &[Arg]) -> Option<Diag> {
        let name = &*call.name.name;
        let actual = positional.len() + expanded.len();
        let expected = self.names.len();
        if let Some(missing) = self.names.get(actual) {
            let detail = format!("The call to {name} is missing its {missing:?} argument.");
            return Some(Diag::error(Fault::TooFew.summary(), detail).at(call.close));
        }
        if self.variadic.is_none() && actual > expected {
            let span = positional
                .get(expected)
                .map(Expr::start)
                .or(expanded.first().map(|arg| arg.start))
                .unwrap_or(expr.span);
            let detail =
                format!("The call to {name} has too many arguments: {actual} instead of {expected}.");
            return Some(Diag::error(Fault::TooMany.summary(), detail).at(span));
        }
        None
    }
}

/// Runs `check` on each argument, and inserts its error after the diagnostics from evaluating that argument.
pub(super) fn check_each_argument(
    args: &[Arg],
    diags: &mut Diags,
    mut check: impl FnMut(usize, &Arg) -> Option<Diag>,
) {
    let mut pending = std::mem::take(diags).into_iter();
    let mut restored = 0;
    for (index, arg) in args.iter().enumerate() {
        diags.extend(pending.by_ref().take(arg.diag_count.saturating_sub(restored)));
        restored = restored.max(arg.diag_count);
        diags.extend(check(index, arg));
    }
    diags.extend(pending);
}
