//! Validates module calls and the values that they pass to variables.
//!
//! Behavior reference: Terraform `node_module_expand.go` (`nodeValidateModule`), `node_module_variable.go`.

use std::sync::Arc;

use ashlar_addr::Module as ModuleAddr;
use ashlar_diag::{Diag, Diags};
use ashlar_eval::{VariableInput, evaluate, module_call_arguments};
use ashlar_syntax::Expr;
use ashlar_value::Dialect;

use super::repetition::check_repetition;
use super::scope::{Repetition, StaticScope};
use super::{NodeOutcome, Validator};
use crate::model::{LoadedModule, ModuleCall};

impl<'t> Validator<'t> {
    pub(super) fn call(&self, call: &ModuleCall, scope: &StaticScope<'_, 't>) -> Diags {
        let mut diags = check_repetition(call.count.as_ref(), call.for_each.as_ref(), scope);
        let dependencies = call.depends_on.as_deref().unwrap_or_default();
        diags.extend(scope.depends_on(dependencies, &call.depends_on_faults));
        diags
    }

    /// Returns the calling module, and the expression that it passes to a variable of the scope's module.
    pub(super) fn argument_expr(
        &self,
        name: &Arc<str>,
        scope: &StaticScope<'_, 't>,
    ) -> Option<(&'t ModuleAddr, &'t LoadedModule, &'t Expr)> {
        let (parent, call) = self.tree.call(scope.path)?;
        let (parent, caller) = self.tree.members.get_key_value(&parent)?;
        let variables = scope.member.module.variables.values();
        let (arguments, _) = module_call_arguments(&call.body, call.open, variables);
        Some((parent, caller, arguments.get(name).copied()?))
    }

    /// Evaluates the argument of a variable. Returns `None` in the root module, whose inputs are checked separately.
    pub(super) fn variable(&self, name: &Arc<str>, scope: &StaticScope<'_, 't>) -> Option<NodeOutcome<'t>> {
        if scope.path.is_root() {
            return None;
        }
        let module = &scope.member.module;
        let variable = module.variables.get(name)?;

        let mut diags = Diags::new();
        let input = self.argument_expr(name, scope).map(|(parent, caller, expr)| {
            let scope = StaticScope::new(self, parent, caller).with_repetition(Repetition::Unknown);
            let (value, errors) = evaluate(expr, &scope);
            diags.extend(errors);
            VariableInput {
                value: scope.warn_deprecated(value, expr, &mut diags),
                place: Some(expr.span),
            }
        });
        if diags.has_errors() {
            return Some(diags.into());
        }

        if let (Some(message), Some(input)) = (&variable.deprecated, &input)
            && !input.value.is_null()
        {
            let summary = match module.dialect {
                Dialect::Terraform => "Deprecated variable got a value",
                Dialect::OpenTofu => "Variable marked as deprecated by the module author",
            };
            diags.push(Diag {
                subject: input.place,
                ..Diag::warning(summary, message)
            });
        }

        let (value, errors) = variable.value(input.as_ref());
        diags.extend(errors);
        Some(NodeOutcome {
            value: Some(variable.marked(value)),
            ..diags.into()
        })
    }
}
