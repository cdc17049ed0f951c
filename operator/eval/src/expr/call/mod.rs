//! Function calls.
//!
//! A call checks the number of arguments, evaluates them, and then runs the function.
//!
//! - `arguments`, `errors`: evaluating the arguments, and turning a function's error into a diagnostic
//! - `special`: the functions that need unevaluated arguments, such as `try`
//! - `templates`, `render`: the arguments of `templatefile` and `templatestring`, and the rendering of their text
//! - `provider`: the functions of providers
//! - `files`: calling filesystem functions, and reporting their results so that an apply can detect a changed file
//! - `file_calls`: the state of those calls during one evaluation
//! - `effects`: the log of file reads and impure calls, which decides what can be cached
//!
//! Behavior reference: HCL `FunctionCallExpr`.

mod arguments;
mod effects;
mod errors;
pub(crate) mod file_calls;
mod files;
mod provider;
mod render;
mod special;
mod templates;

use ashlar_diag::{Diag, DiagKind, Diags};
use ashlar_funcs::{Builtin, Code, FuncError, FuncErrorKind, Purity};
use ashlar_syntax::{Call, Expr};
use ashlar_value::{Dialect, Type, Value};

use self::arguments::{Parameters, check_each_argument};
use self::errors::{argument_diagnostic, call_diagnostic};
use self::provider::PROVIDER_PREFIX;
use super::evaluator::{Evaluator, FunctionSet};
use super::resolve::Frame;
use crate::{scope::Scope, suggest::did_you_mean};

impl Evaluator<'_> {
    pub(crate) fn call(&self, expr: &Expr, call: &Call, frame: &Frame<'_>, diags: &mut Diags) -> Value {
        if self.functions == FunctionSet::None {
            let detail = "This value must be a constant, so it cannot call functions.";
            diags.push(Diag::error("Function calls not allowed", detail).at(expr.span));
            return Value::dynamic();
        }

        let mut errors = Diags::new();
        let name = &*call.name.name;
        let builtin = ashlar_funcs::find(name, self.dialect()).filter(|builtin| self.is_available(builtin));
        let result = if let Some(builtin) = builtin {
            let is_outermost = self.file_calls.enter(builtin, expr.span);
            let result = if matches!(builtin.code, Code::Form) {
                self.special_form(builtin, expr, call, frame, &mut errors)
            } else {
                self.evaluate_builtin(builtin, expr, call, frame, &mut errors)
            };
            self.file_calls.leave(is_outermost);
            result
        } else if name.starts_with(PROVIDER_PREFIX) {
            self.file_calls.effects.add_unrepeatable();
            self.provider_function(expr, call, frame, &mut errors)
        } else {
            if let Some(error) = self.unknown_function(call) {
                errors.push(error.with_context(expr.span));
            }
            None
        };

        if result.is_none() && call.expand_last {
            // If the list before `...` is unknown, the other arguments were not evaluated. Apply will evaluate them,
            // and compare the files that they read with those from planning, so read those files now.
            self.read_early(expr, frame);
        }
        diags.extend(errors);
        result.unwrap_or_else(Value::dynamic)
    }

    fn evaluate_builtin(
        &self,
        builtin: &'static Builtin,
        expr: &Expr,
        call: &Call,
        frame: &Frame<'_>,
        diags: &mut Diags,
    ) -> Option<Value> {
        let names = Parameters::of(builtin);
        let args = self.evaluate_arguments(expr, call, &names, frame, diags)?;
        if diags.has_errors() {
            // The function is not called, but arguments of the wrong type are still reported.
            check_each_argument(&args, diags, |index, arg| {
                let ty = builtin
                    .param(index)
                    .map_or(Type::Dynamic, |param| param.ty.to_type());
                let reason = self.convert(&arg.value, &ty).err()?.message;
                let name = names.name_at(index);
                Some(argument_diagnostic(expr, call, name, &reason, arg.start))
            });
            return None;
        }

        if let Some(error) = self.template_restriction(builtin) {
            diags.push(call_diagnostic(&error, expr, call, &names, &args));
            return None;
        }

        let values: Vec<Value> = args.iter().map(|arg| arg.value.clone()).collect();
        match self.call_builtin(builtin, &values) {
            Ok(value) => Some(value),
            Err(errors) => {
                for error in &errors {
                    let diag = call_diagnostic(error, expr, call, &names, &args);
                    self.report(error.fault, diag, diags);
                }
                None
            }
        }
    }

    /// Calls a built-in function with evaluated arguments.
    fn call_builtin(&self, builtin: &Builtin, args: &[Value]) -> Result<Value, Vec<FuncError>> {
        let call = || ashlar_funcs::call_redacted(builtin, args, self.caps(), self.inherited.get());
        match (builtin.purity, args) {
            (Purity::Files, _) => self.call_file_function(builtin, args),
            (Purity::Impure, _) => {
                self.file_calls.effects.add_unrepeatable();
                call()
            }
            // If the argument is the cached content of a file, `derive` caches the result too. `yamldecode(file(path))`
            // thus decodes the file only once, even if the expression for the path differs between instances. For any
            // other string, `derive` just makes the call.
            (Purity::Pure, [arg]) if let Some(text) = arg.as_str() => {
                let derivation = (builtin.name, arg.marks());
                self.file_cache()
                    .derive(self.budget(), text, derivation, call, |_| 0)
            }
            (Purity::Pure | Purity::PlanTime, _) => call(),
        }
    }

    /// Reports a failed call, unless it only failed because a limit had already stopped the evaluation.
    pub(crate) fn report(&self, kind: FuncErrorKind, diag: Diag, diags: &mut Diags) {
        if kind == FuncErrorKind::Memory {
            self.stop_at_limit(diag, diags);
        } else if !self.is_exhausted() {
            diags.push(diag);
        }
    }

    /// Whether the function exists in this scope. `type` exists only in an expression console, as in `terraform
    /// console`, and `plantimestamp` only outside one.
    fn is_available(&self, builtin: &Builtin) -> bool {
        let console = self.scope().is_some_and(|scope| scope.is_console());
        match builtin.name {
            "type" => console,
            "plantimestamp" => !console,
            _ => true,
        }
    }

    /// Returns the error for a function that the current template must not call. OpenTofu has no such restriction.
    pub(crate) fn template_restriction(&self, builtin: &Builtin) -> Option<FuncError> {
        let template = matches!(builtin.name, "templatefile" | "templatestring");
        let reason = match self.functions {
            FunctionSet::TemplateFile | FunctionSet::TemplateString if template => "templates do not nest",
            FunctionSet::TemplateString if builtin.purity == Purity::Files => {
                "a templatestring template has no file access"
            }
            _ => return None,
        };

        let message = format!(
            "call {} outside the template and pass the result in as a variable, because {reason}",
            builtin.name
        );
        Some(FuncError::call(message))
    }

    /// Returns the error for a name that is neither a built-in nor a provider function, unless the scope tolerates it.
    fn unknown_function(&self, call: &Call) -> Option<Diag> {
        let name = &*call.name.name;
        let dialect = self.dialect();
        let (namespace, function) = match name.rsplit_once("::") {
            Some((namespace, function)) => (Some(namespace), function),
            None => (None, name),
        };

        let summary = match (namespace, dialect) {
            (None, _) | (Some("core"), Dialect::OpenTofu) => DiagKind::UnknownFunction.summary(),
            (Some(_), Dialect::OpenTofu) => "Unknown function namespace",
            (Some(_), Dialect::Terraform) => DiagKind::UnknownProviderFunction.summary(),
        };

        let exists_in = |dialect| ashlar_funcs::find(function, dialect).is_some();
        let builtins = ashlar_funcs::all().filter(|builtin| builtin.is_in(dialect));
        let detail = match namespace {
            None | Some("core") if !exists_in(dialect) && exists_in(dialect.other()) => {
                let other = dialect.other();
                let flag_value = other.name().to_lowercase();
                format!(
                    "The function {function:?} is available only in {other}, but this module uses the \
                     {dialect} dialect. To switch, set spec.dialect: {other} (or --dialect {flag_value} on the \
                     command line)."
                )
            }
            None => {
                let available = builtins.filter(|builtin| self.is_available(builtin));
                let hint = did_you_mean(name, available.map(|builtin| builtin.name));
                format!("{name:?} is not a known function.{hint}")
            }
            Some("core") => {
                let hint = did_you_mean(function, builtins.map(|builtin| builtin.name));
                format!("{function:?} is not a built-in function.{hint}")
            }
            Some(_) if self.scope().is_some_and(Scope::tolerates_unknown_functions) => return None,
            Some(namespace) => format!(
                "Unknown function namespace {namespace:?}. Provider function names start with \"{PROVIDER_PREFIX}\"."
            ),
        };
        Some(Diag::error(summary, detail).at(call.name.span))
    }
}
