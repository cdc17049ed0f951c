//! The `templatefile` and `templatestring` functions.
//!
//! A call evaluates its two arguments, obtains the text of the template, and passes it to `render`. If an argument is
//! unknown, so is the result. If only the variables are unknown, `templatefile` still reads its file, so that the apply
//! can detect that the file has changed since the plan. This is an *early* read: see `files`.
//!
//! Behavior reference: Terraform `lang/funcs`.

use std::{iter::successors, sync::Arc};

use ashlar_diag::Diags;
use ashlar_funcs::FuncError;
use ashlar_syntax::ExprKind;
use ashlar_value::{Data, Dialect, Type, Value, convert, ops};

use super::errors::null_argument;
use super::render::{STRING_TEMPLATE_NAME, Template};
use super::special::{FormCall, FormError, LazyArg};
use crate::expr::evaluator::FunctionSet;

/// The meaning of the first argument.
#[derive(Clone, Copy, PartialEq)]
enum Source {
    /// The path of a file, in `templatefile`.
    File,
    /// A reference to the text, in Terraform's `templatestring`.
    Reference,
    /// The text itself, in OpenTofu's `templatestring`.
    Text,
}

/// The evaluated arguments of a call.
enum Inputs {
    Known {
        /// The path or the text of the template.
        first: Value,
        vars: Value,
    },
    /// An argument is unknown, so the call has this unknown result.
    Unknown(Value),
}

impl FormCall<'_> {
    pub(super) fn template_form(&self, diags: &mut Diags) -> Result<Value, FormError> {
        let (source, functions) = match (self.builtin.name, self.eval.dialect()) {
            ("templatefile", Dialect::Terraform) => (Source::File, FunctionSet::TemplateFile),
            ("templatefile", Dialect::OpenTofu) => (Source::File, FunctionSet::All),
            (_, Dialect::Terraform) => (Source::Reference, FunctionSet::TemplateString),
            (_, Dialect::OpenTofu) => (Source::Text, FunctionSet::All),
        };

        let inputs = match (source, self.args) {
            (Source::Reference, [first, vars]) => self.reference_inputs(first, vars, diags),
            (_, [first, vars]) => self.value_inputs(source, first, vars, diags),
            _ => Err(FormError::Reported),
        };
        let (first, vars) = match inputs? {
            Inputs::Known { first, vars } => (first, vars),
            Inputs::Unknown(result) => return Ok(result),
        };

        let text = match source {
            Source::File if vars.is_wholly_known() => self.eval.read_template(&first)?,
            Source::File => self.eval.with_early_reads(|| self.eval.read_template(&first))?,
            Source::Reference | Source::Text => first.clone(),
        };

        let marks = text.marks().union(vars.marks_deep());
        let result = match text.as_str() {
            Some(text) => self
                .parse(source, &first, text)?
                .render(self.eval, vars, functions)?,
            None => Value::dynamic(),
        };
        Ok(source.convert_result(result)?.with_marks(marks))
    }

    /// Evaluates the arguments of `templatefile`, or of OpenTofu's `templatestring`. In both, the first argument can be
    /// any expression that yields a string.
    fn value_inputs(
        &self,
        source: Source,
        first: &LazyArg<'_>,
        vars: &LazyArg<'_>,
        diags: &mut Diags,
    ) -> Result<Inputs, FormError> {
        let first = convert(&self.evaluate_arg(first, diags), &Type::String)
            .map_err(|error| FuncError::argument(0, error.message))?;
        let vars = self.evaluate_arg(vars, diags);

        let is_file = source == Source::File;
        let unknown = match (first.data(), vars.data()) {
            _ if diags.has_errors() => return Err(FormError::Reported),
            (Data::Null(_), _) => return Err(null_argument(0).into()),
            (_, Data::Null(_)) => return Err(null_argument(1).into()),
            (_, Data::Unknown(Type::Dynamic, _)) if is_file => Value::dynamic(),
            _ if is_file && let Some(error) = self.eval.template_restriction(self.builtin) => {
                return Err(error.into());
            }
            (Data::Unknown(..), _) | (_, Data::Unknown(..)) => {
                Value::dynamic().with_marks(first.marks().union(vars.marks_deep()))
            }
            _ => return Ok(Inputs::Known { first, vars }),
        };

        if is_file {
            self.eval.read_template_early(&first);
        }
        Ok(Inputs::Unknown(unknown))
    }

    /// Evaluates the arguments of Terraform's `templatestring`, which checks the variables before the reference.
    fn reference_inputs(
        &self,
        first: &LazyArg<'_>,
        vars: &LazyArg<'_>,
        diags: &mut Diags,
    ) -> Result<Inputs, FormError> {
        let vars = self.evaluate_arg(vars, diags);

        let unknown_type = match (vars.data(), self.eval.template_restriction(self.builtin)) {
            _ if diags.has_errors() => return Err(FormError::Reported),
            (Data::Null(_), _) => return Err(null_argument(1).into()),
            (_, Some(error)) => return Err(error.into()),
            (Data::Unknown(Type::Dynamic, _), _) => Type::Dynamic,
            (Data::Unknown(..), _) => Type::String,
            _ => match self.dereference(first) {
                Ok(Some(first)) => return Ok(Inputs::Known { first, vars }),
                Ok(None) => Type::String,
                Err(message) => return Err(FuncError::argument(0, message).into()),
            },
        };

        let unknown = ops::refine_not_null(Value::unknown(unknown_type));
        Ok(Inputs::Unknown(unknown.with_marks(vars.marks_deep())))
    }

    /// Returns the string that an argument refers to, or `None` if it is unknown.
    fn dereference(&self, arg: &LazyArg<'_>) -> Result<Option<Value>, String> {
        if let Some(hint) = reference_hint(arg) {
            return Err(format!("expected a reference, such as local.template; {hint}"));
        }

        let mut diags = Diags::new();
        let value = self.evaluate_arg(arg, &mut diags);
        match (diags.iter().find(|diag| diag.is_error()), value.data()) {
            (Some(error), _) => Err(format!("cannot evaluate the template reference: {error}")),
            (None, Data::String(_)) => Ok(Some(value)),
            (None, Data::Unknown(..)) => Ok(None),
            (None, _) => Err("the template must be a string".to_owned()),
        }
    }

    fn parse(&self, source: Source, first: &Value, text: &Arc<str>) -> Result<Arc<Template>, FuncError> {
        let marks = first.marks().union(self.eval.inherited.get());
        let name = match (source, first.as_str()) {
            (Source::File, Some(path)) if marks.is_empty() => path,
            (Source::File, _) => "(sensitive path)",
            _ => STRING_TEMPLATE_NAME,
        };
        self.eval
            .parse_template(name, text, marks)
            .map_err(|reason| match source {
                Source::File => FuncError::call(format!("invalid template {name}: {reason}")),
                Source::Reference => FuncError::argument(0, format!("invalid template: {reason}")),
                Source::Text => FuncError::call(format!("invalid template: {reason}")),
            })
    }
}

impl Source {
    fn convert_result(self, result: Value) -> Result<Value, FuncError> {
        match self {
            Self::File | Self::Text => Ok(result),
            Self::Reference => convert(&result, &Type::String)
                .map(ops::refine_not_null)
                .map_err(|error| {
                    FuncError::call(format!("the template result must be a string: {}", error.message))
                }),
        }
    }
}

/// Explains how to turn an argument into a reference, unless it already is one.
fn reference_hint(arg: &LazyArg<'_>) -> Option<&'static str> {
    let outermost = match arg {
        LazyArg::Unevaluated(expr) => Some(&expr.kind),
        LazyArg::Expanded(..) => None,
    };
    let operands = successors(outermost, |kind| match kind {
        ExprKind::Relative { source, .. } | ExprKind::Splat { source, .. } => Some(&source.kind),
        ExprKind::Index { collection, .. } => Some(&collection.kind),
        _ => None,
    });

    match (outermost, operands.last()) {
        (_, Some(ExprKind::Traversal(_))) => None,
        (Some(ExprKind::Wrap(_)), _) => Some("remove the quotes and ${ } around the reference"),
        (Some(ExprKind::Template(_)), _) => {
            Some("an inline template is rendered without calling templatestring")
        }
        _ => Some("assign the expression to a local value and refer to that"),
    }
}
