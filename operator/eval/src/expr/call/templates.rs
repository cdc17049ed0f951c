//! The `templatefile` and `templatestring` functions.
//!
//! Behavior reference: Terraform `lang/funcs`.

use ashlar_diag::Diags;
use ashlar_funcs::FuncError;
use ashlar_syntax::ExprKind;
use ashlar_value::{Dialect, Marks, Type, Value, convert, ops};

use super::errors::{arg_error, call_error, null_argument};
use super::render::Template;
use super::special::{FormCall, FormError, LazyArg};
use crate::access::is_dynamic_unknown;
use crate::expr::evaluator::FunctionSet;

impl FormCall<'_> {
    /// Evaluates the two arguments of a template function, and converts the first to a string.
    fn string_and_variables(&self, diags: &mut Diags) -> Result<(Value, Value), FormError> {
        let [text, vars] = self.args else {
            return Err(FormError::Reported);
        };
        let text = self.evaluate_arg(text, diags);
        let text = convert(&text, &Type::String).map_err(|error| arg_error(0, error.message))?;
        let vars = self.evaluate_arg(vars, diags);
        if diags.has_errors() {
            return Err(FormError::Reported);
        }
        Ok((text, vars))
    }

    pub(super) fn templatefile(&self, diags: &mut Diags) -> Result<Value, FormError> {
        let (path, vars) = self.string_and_variables(diags)?;
        for (index, value) in [&path, &vars].into_iter().enumerate() {
            if value.is_null() {
                return Err(null_argument(index).into());
            }
            if is_dynamic_unknown(value) {
                self.eval.read_template_early(&path);
                return Ok(Value::dynamic());
            }
        }
        if let Some(error) = self.eval.template_restriction(self.builtin) {
            return Err(error.into());
        }
        let path_marks = path.marks();
        let (vars, vars_marks) = vars.unmark_deep();
        if !path.is_known() || !vars.is_known() {
            self.eval.read_template_early(&path);
            return Ok(Value::dynamic().with_marks(path_marks.union(vars_marks)));
        }
        let text = self.eval.read_template(&path, !vars.is_wholly_known())?;
        let (text, text_marks) = text.unmark();
        let source_marks = path_marks.union(self.eval.inherited.get());
        let name = path.as_str().map_or("", |path| &**path);
        let name = if source_marks.is_empty() {
            name
        } else {
            "(sensitive path)"
        };
        let source = text.as_str().map_or("", |text| &**text);
        let template = Template::parse(name, source, source_marks)
            .map_err(|reason| call_error(format!("invalid template {name}: {reason}")))?;
        let functions = match self.eval.dialect() {
            Dialect::Terraform => FunctionSet::TemplateFile,
            Dialect::OpenTofu => FunctionSet::All,
        };
        let value = template.render(&vars, vars_marks, self.eval, functions)?;
        Ok(value.with_marks(text_marks.union(vars_marks)))
    }

    /// In OpenTofu, the template can be any string expression, call any function, and return a value of any type.
    pub(super) fn opentofu_templatestring(&self, diags: &mut Diags) -> Result<Value, FormError> {
        let (text, vars) = self.string_and_variables(diags)?;
        for (index, value) in [&text, &vars].into_iter().enumerate() {
            if value.is_null() {
                return Err(null_argument(index).into());
            }
        }
        let (text, text_marks) = text.unmark();
        let (vars, vars_marks) = vars.unmark_deep();
        let marks: Marks = text_marks.union(vars_marks);
        let Some(text) = text.as_str().filter(|_| vars.is_known()) else {
            return Ok(Value::dynamic().with_marks(marks));
        };
        let source_marks = text_marks.union(self.eval.inherited.get());
        let template = Template::parse("<template>", text, source_marks)
            .map_err(|reason| call_error(format!("invalid template: {reason}")))?;
        let value = template.render(&vars, vars_marks, self.eval, FunctionSet::All)?;
        Ok(value.with_marks(marks))
    }

    pub(super) fn templatestring(&self, diags: &mut Diags) -> Result<Value, FormError> {
        let [reference, vars] = self.args else {
            return Err(FormError::Reported);
        };
        let vars = self.evaluate_arg(vars, diags);
        if diags.has_errors() {
            return Err(FormError::Reported);
        }
        if vars.is_null() {
            return Err(null_argument(1).into());
        }
        if let Some(error) = self.eval.template_restriction(self.builtin) {
            return Err(error.into());
        }
        let (vars, vars_marks) = vars.unmark_deep();
        if is_dynamic_unknown(&vars) {
            return Ok(Value::dynamic().with_marks(vars_marks));
        }
        let unknown = || ops::refine_not_null(Value::unknown(Type::String));
        if !vars.is_known() {
            return Ok(unknown().with_marks(vars_marks));
        }
        check_template_reference(reference)?;
        let mut errors = Diags::new();
        let template = self.evaluate_arg(reference, &mut errors);
        if let Some(error) = errors.iter().find(|error| error.is_error()) {
            return Err(arg_error(0, format!("cannot evaluate the template reference: {error}")).into());
        }
        let (template, template_marks) = template.unmark();
        if !template.is_known() {
            return Ok(unknown().with_marks(vars_marks));
        }
        let Some(text) = template.as_str() else {
            return Err(arg_error(0, "the template must be a string").into());
        };
        let source_marks = template_marks.union(self.eval.inherited.get());
        let template = Template::parse("<template>", text, source_marks)
            .map_err(|reason| arg_error(0, format!("invalid template: {reason}")))?;
        let value = template.render(&vars, vars_marks, self.eval, FunctionSet::TemplateString)?;
        let value = convert(&value, &Type::String).map_err(|error| {
            call_error(format!("the template result must be a string: {}", error.message))
        })?;
        Ok(ops::refine_not_null(value).with_marks(template_marks.union(vars_marks)))
    }
}

/// Requires the first argument of `templatestring` to be a reference. An inline template is almost always a mistake.
fn check_template_reference(arg: &LazyArg<'_>) -> Result<(), FuncError> {
    let mut inner = match arg {
        LazyArg::Unevaluated(expr) => Some(*expr),
        LazyArg::Expanded(..) => None,
    };
    let hint = match inner.map(|expr| &expr.kind) {
        Some(ExprKind::Wrap(_)) => "remove the quotes and ${ } around the reference",
        Some(ExprKind::Template(_)) => "an inline template is rendered without calling templatestring",
        _ => "assign the expression to a local value and refer to that",
    };
    while let Some(expr) = inner {
        inner = match &expr.kind {
            ExprKind::Traversal(_) => return Ok(()),
            ExprKind::Relative { source, .. } | ExprKind::Splat { source, .. } => Some(source),
            ExprKind::Index { collection, .. } => Some(collection),
            _ => None,
        };
    }
    Err(arg_error(
        0,
        format!("expected a reference, such as local.template; {hint}"),
    ))
}
