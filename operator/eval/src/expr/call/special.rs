//! Special forms: functions that need unevaluated arguments or the evaluator itself, such as `try`, `can` and
//! `convert`.
//!
//! Their parameters are declared in `ashlar-funcs`, so that the function reference lists them too.
//!
//! Behavior reference: HCL `ext/tryfunc`, Terraform `lang/funcs`.

use ashlar_diag::{Diag, Diags, Span};
use ashlar_funcs::{Builtin, FuncError};
use ashlar_syntax::{Call, Expr};
use ashlar_value::{Dialect, Type, Value};

use super::arguments::{Arg, Parameters};
use super::errors::call_diagnostic;
use crate::display::type_value::type_of;
use crate::expr::{evaluator::Evaluator, resolve::Frame, type_constraint};

/// The reason that a special form has no result.
pub(super) enum FormError {
    /// A diagnostic has already been added.
    Reported,
    /// The error still has to be reported at the call.
    Func(FuncError),
}

impl From<FuncError> for FormError {
    fn from(error: FuncError) -> Self {
        FormError::Func(error)
    }
}

impl Evaluator<'_> {
    pub(crate) fn special_form(
        &self,
        builtin: &Builtin,
        expr: &Expr,
        call: &Call,
        frame: &Frame<'_>,
        diags: &mut Diags,
    ) -> Option<Value> {
        let names = Parameters::of(builtin);
        let (positional, expanded) = self.split_arguments(expr, call, &names, frame, diags)?;
        let mut args: Vec<_> = positional.iter().map(LazyArg::Unevaluated).collect();
        args.extend(
            expanded
                .into_iter()
                .map(|arg| LazyArg::Expanded(arg.value, arg.start)),
        );

        let form = FormCall {
            eval: self,
            builtin,
            args: &args,
            frame,
        };
        let result = match builtin.name {
            "try" => form.evaluate_try(diags),
            "can" => form.evaluate_can(diags),
            "convert" => form.convert_form(diags),
            "templatefile" | "templatestring" => form.template_form(diags),
            _ => Ok(form.type_form(diags)),
        };

        match result {
            Ok(value) => Some(value),
            Err(FormError::Reported) => None,
            Err(FormError::Func(error)) => {
                let locations: Vec<Arg> = args
                    .iter()
                    .map(|arg| Arg {
                        value: Value::dynamic(),
                        start: arg.start(),
                        diag_count: 0,
                    })
                    .collect();
                let diag = call_diagnostic(&error, expr, call, &names, &locations);
                self.report(error.fault, diag, diags);
                None
            }
        }
    }
}

/// One call of a special form.
pub(super) struct FormCall<'a> {
    pub(super) eval: &'a Evaluator<'a>,
    pub(super) builtin: &'a Builtin,
    pub(super) args: &'a [LazyArg<'a>],
    frame: &'a Frame<'a>,
}

impl FormCall<'_> {
    pub(super) fn evaluate_arg(&self, arg: &LazyArg<'_>, diags: &mut Diags) -> Value {
        match arg {
            LazyArg::Unevaluated(expr) => self.eval.expr(expr, self.frame, diags),
            LazyArg::Expanded(value, _) => value.clone(),
        }
    }

    /// Evaluates an argument of `try` or `can`. The inner `Err` has the errors that those functions may catch.
    ///
    /// They must not catch the failure of an argument that read a file which changed after planning, because the
    /// fallback was not planned. Such errors are added to `diags`, and the outer `Err` is returned.
    fn attempt(&self, arg: &LazyArg<'_>, diags: &mut Diags) -> Result<Result<Value, Diags>, FormError> {
        let changed_before = self.eval.file_calls.changed.get();
        let mut errors = Diags::new();
        let value = self.evaluate_arg(arg, &mut errors);

        if !errors.has_errors() {
            Ok(Ok(value))
        } else if self.eval.file_calls.changed.get() == changed_before {
            Ok(Err(errors))
        } else {
            diags.extend(errors);
            Err(FormError::Reported)
        }
    }

    /// Evaluates the arguments up to the first that has no errors.
    fn first_success(&self, diags: &mut Diags) -> Result<Attempts<'_>, FormError> {
        let mut untried = self.args;
        let mut failures = Diags::new();
        while let Some(arg) = untried.split_off_first() {
            match self.attempt(arg, diags)? {
                Ok(value) if value.is_wholly_known() => return Ok(Attempts::Succeeded(value)),
                Ok(_) => return Ok(Attempts::Undecided { untried }),
                Err(errors) if failures.is_empty() => failures = errors,
                Err(errors) => failures.extend(errors),
            }
        }
        Ok(Attempts::Failed(failures))
    }

    fn evaluate_try(&self, diags: &mut Diags) -> Result<Value, FormError> {
        match self.first_success(diags)? {
            Attempts::Succeeded(value) => Ok(value),
            Attempts::Undecided { untried } => {
                // The apply may evaluate these arguments. Read their files now, so that it can detect a changed file.
                for arg in untried {
                    if let LazyArg::Unevaluated(expr) = arg {
                        self.eval.read_early(expr, self.frame);
                    }
                }
                Ok(Value::dynamic())
            }
            Attempts::Failed(errors) => Err(try_error(&errors).into()),
        }
    }

    fn type_form(&self, diags: &mut Diags) -> Value {
        self.args
            .first()
            .map_or_else(Value::dynamic, |arg| type_of(&self.evaluate_arg(arg, diags)))
    }

    fn evaluate_can(&self, diags: &mut Diags) -> Result<Value, FormError> {
        Ok(match self.first_success(diags)? {
            Attempts::Succeeded(_) => Value::bool(true),
            Attempts::Undecided { .. } => Value::unknown(Type::Bool),
            Attempts::Failed(_) => Value::bool(false),
        })
    }

    fn convert_form(&self, diags: &mut Diags) -> Result<Value, FormError> {
        let [value, ty] = self.args else {
            return Err(FormError::Reported);
        };
        let value = self.evaluate_arg(value, diags);
        let constraint = match ty {
            LazyArg::Unevaluated(expr) => diags.take(type_constraint(expr)),
            LazyArg::Expanded(_, span) => {
                let detail = "The type must be written directly in the call. It cannot come from an expanded argument.";
                diags.push(Diag::error("Invalid type specification", detail).at(*span));
                None
            }
        };
        let Some((ty, defaults)) = constraint.filter(|_| !diags.has_errors()) else {
            return Err(FormError::Reported);
        };

        // OpenTofu converts the value like that of a variable, so nested marks stay where they are.
        if self.eval.dialect() == Dialect::OpenTofu {
            let _redaction = self.eval.redact(value.marks_deep());
            let completed = defaults.as_ref().map(|defaults| defaults.apply(&value));
            let converted = self.eval.convert(completed.as_ref().unwrap_or(&value), &ty);
            return converted.map_err(|error| FuncError::argument(0, error.message).into());
        }

        // Like an ordinary function, Terraform's `convert` moves the marks at every depth to the result as a whole.
        let (value, marks) = value.unmark_deep();
        if !value.is_known() {
            return Ok(Value::unknown(ty.without_optional()).with_marks(marks));
        }

        let _redaction = self.eval.redact(marks);
        let mut value = self
            .eval
            .convert(&value, &ty)
            .map_err(|error| FuncError::argument(0, error.message))?;
        if let Some(defaults) = &defaults {
            value = defaults.apply(&value);
        }
        Ok(value.with_marks(marks))
    }
}

/// The outcome of evaluating the arguments of `try` or `can`.
enum Attempts<'c> {
    Succeeded(Value),
    /// An argument has unknown parts, so it can still fail during apply.
    Undecided {
        untried: &'c [LazyArg<'c>],
    },
    Failed(Diags),
}

fn try_error(errors: &Diags) -> FuncError {
    if errors.is_empty() {
        return FuncError::call("pass one or more expressions as arguments");
    }

    let bullets: String = errors
        .iter()
        .map(|error| match &*error.detail {
            "" => format!("\n- {}", error.summary),
            detail => format!("\n- {detail} ({})", error.summary),
        })
        .collect();
    FuncError::call(format!(
        "every argument failed, so add a fallback or fix one of these errors:{bullets}"
    ))
}

/// An argument of a special form.
pub(super) enum LazyArg<'c> {
    Unevaluated(&'c Expr),
    /// An element of a final `list...` argument, with the range of that argument.
    Expanded(Value, Span),
}

impl LazyArg<'_> {
    fn start(&self) -> Span {
        match self {
            LazyArg::Unevaluated(expr) => expr.start(),
            LazyArg::Expanded(_, span) => *span,
        }
    }
}
