//! Expands, counts and evaluates the arguments of a call.

use ashlar_diag::{Diag, DiagKind, Diags, Span};
use ashlar_funcs::{Builtin, FuncErrorKind};
use ashlar_syntax::{Call, Expr};
use ashlar_value::{Data, Type, Value, describe};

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
    /// Evaluates the arguments from left to right, continuing after errors.
    pub(crate) fn evaluate_arguments(
        &self,
        expr: &Expr,
        call: &Call,
        parameters: &Parameters<'_>,
        frame: &Frame<'_>,
        diags: &mut Diags,
    ) -> Option<Vec<Arg>> {
        let (ordinary, expanded) = self.split_arguments(expr, call, parameters, frame, diags)?;
        let mut args = Vec::with_capacity(ordinary.len() + expanded.len());
        args.extend(ordinary.iter().map(|arg| Arg {
            value: self.expr(arg, frame, diags),
            start: arg.start(),
            diag_count: diags.len(),
        }));
        if !expanded.is_empty() {
            args.extend(expanded);
        }
        Some(args)
    }

    /// Returns the ordinary arguments, unevaluated, and the elements of a final `list...` argument. Returns `None` if
    /// the total number of arguments is wrong or unknown.
    pub(super) fn split_arguments<'c>(
        &self,
        expr: &Expr,
        call: &'c Call,
        parameters: &Parameters<'_>,
        frame: &Frame<'_>,
        diags: &mut Diags,
    ) -> Option<(&'c [Expr], Vec<Arg>)> {
        let (ordinary, expanded) = match &*call.args {
            [ordinary @ .., last] if call.expand_last => (ordinary, self.spread(last, expr, frame, diags)?),
            ordinary => (ordinary, Vec::new()),
        };

        let name = &call.name.name;
        let actual = ordinary.len() + expanded.len();
        let expected = parameters.names.len();
        let error = match parameters.names.get(actual) {
            None if actual == expected || parameters.variadic.is_some() => return Some((ordinary, expanded)),
            None => {
                let mut starts = ordinary
                    .iter()
                    .map(Expr::start)
                    .chain(expanded.iter().map(|arg| arg.start));
                let detail =
                    format!("The call to {name} has too many arguments: {actual} instead of {expected}.");
                Diag::error(FuncErrorKind::TooMany.summary(), detail)
                    .at(starts.nth(expected).unwrap_or(expr.span))
            }
            Some(missing) => {
                let detail = format!("The call to {name} is missing its {missing:?} argument.");
                Diag::error(FuncErrorKind::TooFew.summary(), detail).at(call.close)
            }
        };

        // As in HCL, this error replaces the diagnostics of the expanded argument.
        *diags = error.with_context(expr.span).into();
        None
    }

    /// Evaluates the argument before `...` to one argument for each element.
    fn spread(&self, list: &Expr, call: &Expr, frame: &Frame<'_>, diags: &mut Diags) -> Option<Vec<Arg>> {
        let value = self.try_expr(list, frame, diags)?;
        let argument = |item: &Value| Arg {
            value: item.clone().with_marks(value.marks()),
            start: list.span,
            diag_count: 0,
        };

        match value.data() {
            Data::List(_, items) | Data::Set(_, items) | Data::Tuple(items) => {
                Some(items.iter().map(argument).collect())
            }
            Data::Unknown(Type::Dynamic | Type::List(_) | Type::Set(_) | Type::Tuple(_), _) => None,
            _ => {
                let actual = describe::value(&value, self.inherited.get());
                let detail =
                    format!("The argument before ... must be a list, a set or a tuple, but is {actual}.");
                let error = Diag::error(DiagKind::InvalidExpandingArgument, detail);
                diags.push(error.at(list.span).with_context(call.span));
                None
            }
        }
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
}

/// Runs `check` on each argument, and inserts the resulting error after the diagnostics from evaluating that argument.
///
/// All arguments have been evaluated by now, so `diags` already has their diagnostics in order, and [`Arg::diag_count`]
/// shows where those of each argument end. The list is rebuilt with the new errors at those positions.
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
