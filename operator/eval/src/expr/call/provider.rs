//! Calls provider functions, `provider::NAME::FUNCTION`, where NAME is the provider's local name.
//!
//! The provider receives only arguments that its signature allows. Each argument is converted to its parameter's type,
//! and loses its marks, such as sensitive. A null or unknown value is sent only if the parameter accepts it.
//!
//! Behavior reference: Terraform `providers/functions.go` and `lang/eval.go`, cty `function`, OpenTofu
//! `providers/functions.go`.

use std::sync::Arc;

use ashlar_addr::Provider;
use ashlar_diag::{Diag, DiagKind, Diags};
use ashlar_funcs::{FuncError, FuncErrorKind};
use ashlar_syntax::{Call, Expr};
use ashlar_value::{
    Dialect, Marks, Value, describe,
    schema::{Function, ProviderSchema},
};

use super::arguments::{Parameters, check_each_argument};
use super::errors::{argument_diagnostic, call_diagnostic, null_argument};
use crate::expr::{accounting::untimed, evaluator::Evaluator, resolve::Frame};
use crate::scope::Scope;
use crate::suggest::did_you_mean;

pub(crate) const PROVIDER_PREFIX: &str = "provider::";

struct ProviderFunction<'n> {
    provider: Provider,
    schema: Arc<ProviderSchema>,
    name: &'n str,
}

impl ProviderFunction<'_> {
    fn signature(&self) -> Option<&Function> {
        self.schema.functions.get(self.name)
    }
}

impl Evaluator<'_> {
    pub(crate) fn provider_function(
        &self,
        expr: &Expr,
        call: &Call,
        frame: &Frame<'_>,
        diags: &mut Diags,
    ) -> Option<Value> {
        let callee = match self.find_provider_function(&call.name.name) {
            Ok(Some(callee)) => callee,
            Ok(None) => return None,
            Err(error) => {
                self.report_missing_function(error.at(call.name.span).with_context(expr.span), diags);
                return None;
            }
        };

        let signature = callee.signature()?;
        let names = Parameters {
            names: signature.params.iter().map(|param| &*param.name).collect(),
            variadic: signature.variadic.as_ref().map(|param| &*param.name),
        };
        let args = self.evaluate_arguments(expr, call, &names, frame, diags)?;

        let mut values = Vec::with_capacity(args.len());
        check_each_argument(&args, diags, |index, arg| {
            let param = signature.param(index)?;
            match self.convert(&arg.value, &param.ty) {
                Ok(value) => {
                    values.push(value);
                    None
                }
                Err(error) => Some(argument_diagnostic(
                    expr,
                    call,
                    &param.name,
                    &error.message,
                    arg.start,
                )),
            }
        });
        if diags.has_errors() {
            return None;
        }

        match self.invoke_provider(&callee, signature, values) {
            Ok(value) => {
                let size = usize::try_from(value.own_size()).unwrap_or(usize::MAX);
                self.charge(size, expr.span, diags).then_some(value)
            }
            Err(error) => {
                let error = self.assign_to_argument(error, &callee.provider);
                let error = check_argument_index(signature, error);
                diags.push(call_diagnostic(&error, expr, call, &names, &args));
                None
            }
        }
    }

    fn report_missing_function(&self, error: Diag, diags: &mut Diags) {
        if self.scope().is_some_and(Scope::tolerates_unknown_functions) {
            return;
        }
        match self.dialect() {
            Dialect::Terraform => diags.push(error),
            // OpenTofu treats this as an invalid reference, which `try` cannot catch.
            Dialect::OpenTofu => self.report_uncatchable(error),
        }
    }

    /// Calls the provider with arguments that are already converted.
    fn invoke_provider(
        &self,
        callee: &ProviderFunction<'_>,
        signature: &Function,
        values: Vec<Value>,
    ) -> Result<Value, FuncError> {
        let mut has_unaccepted_unknown = false;
        for (index, value) in values.iter().enumerate() {
            let Some(param) = signature.param(index) else {
                break;
            };
            if value.is_null() && !param.null {
                return Err(null_argument(index));
            }
            has_unaccepted_unknown |= !param.unknown && !value.is_wholly_known();
        }

        let mut marks = Marks::NONE;
        let unmarked: Vec<Value> = values
            .into_iter()
            .map(|value| {
                let (value, value_marks) = value.unmark_deep();
                marks = marks.union(value_marks);
                value
            })
            .collect();
        if has_unaccepted_unknown {
            return Ok(Value::unknown(signature.result.clone()).with_marks(marks));
        }

        let call = || {
            self.caps()
                .call_provider(&callee.provider, callee.name, &unmarked)
        };
        match untimed(self.caps(), call) {
            Ok(result) => Ok(result.with_marks(marks)),
            Err(mut error) => {
                // The provider's message can quote any part of the arguments, so it is hidden if they may be secret.
                if let Some(placeholder) = describe::placeholder(marks.union(self.inherited.get())) {
                    error.message = format!("the provider's message is hidden {placeholder}");
                }
                Err(error)
            }
        }
    }

    /// OpenTofu attributes a plugin's error to the first argument if the error names none.
    fn assign_to_argument(&self, error: FuncError, provider: &Provider) -> FuncError {
        match error.fault {
            FuncErrorKind::Call if self.dialect() == Dialect::OpenTofu && !provider.is_builtin() => {
                FuncError::argument(0, error.message)
            }
            _ => error,
        }
    }

    /// Looks up the function. Returns `None` if the function is missing during validation, but may become available
    /// once the provider is configured.
    fn find_provider_function<'n>(&self, name: &'n str) -> Result<Option<ProviderFunction<'n>>, Diag> {
        let dialect = self.dialect();
        let rest = name.strip_prefix(PROVIDER_PREFIX).unwrap_or(name);
        let parts: Vec<&str> = rest.split("::").collect();
        let (local, function) = match (&*parts, dialect) {
            ([local, function], _) => (*local, *function),
            // The alias is ignored, because all configurations of a provider have the same functions.
            ([local, _, function], Dialect::OpenTofu) => (*local, *function),
            (_, Dialect::OpenTofu) => {
                let detail = format!(
                    "{name:?} is not of the form provider::NAME::FUNCTION or provider::NAME::ALIAS::FUNCTION."
                );
                return Err(Diag::error("Unable to parse provider function", detail));
            }
            (_, Dialect::Terraform) => {
                let detail = format!("{name:?} is not of the form provider::NAME::FUNCTION.");
                return Err(Diag::error(DiagKind::UnknownProviderFunction, detail));
            }
        };

        let Some((provider, schema)) = self.scope().and_then(|scope| scope.provider(local)) else {
            let summary = match dialect {
                Dialect::Terraform => DiagKind::UnknownProviderFunction.summary(),
                Dialect::OpenTofu => "Unknown function provider",
            };
            let detail = format!(
                "Provider {local:?} is not declared in this module. Add it to required_providers with \
                 its source address."
            );
            return Err(Diag::error(summary, detail));
        };

        let callee = ProviderFunction {
            provider,
            schema,
            name: function,
        };
        if callee.signature().is_none() {
            // In OpenTofu, a provider can offer more functions once it is configured.
            if dialect == Dialect::OpenTofu && self.scope().is_some_and(|scope| scope.is_early()) {
                return Ok(None);
            }
            let summary = match dialect {
                Dialect::Terraform => DiagKind::UnknownProviderFunction.summary(),
                Dialect::OpenTofu => "Function not found in provider",
            };
            let known = callee.schema.functions.keys().map(|known| &**known);
            let detail = format!(
                "The provider {local:?} ({}) has no function {function:?}.{}",
                callee.provider.for_display(),
                did_you_mean(function, known)
            );
            return Err(Diag::error(summary, detail));
        }
        Ok(Some(callee))
    }
}

/// Attributes an error to the whole call if the provider names a parameter that does not exist.
fn check_argument_index(signature: &Function, error: FuncError) -> FuncError {
    match error.arg {
        Some(index) if signature.param(index).is_none() => FuncError::call(error.message),
        _ => error,
    }
}
