//! Enforces `prevent_destroy`.
//!
//! Terraform allows only a constant, but OpenTofu also allows an expression. The expression cannot use `each` or
//! `count`, because it also applies to instances that are no longer configured and have no such values.

use ashlar_addr::ResourceInstance;
use ashlar_config::ResourceConfig;
use ashlar_diag::{Diag, Diags};
use ashlar_eval::{Subject, references};
use ashlar_syntax::Expr;
use ashlar_value::{Dialect, Type};

use super::Engine;
use crate::runtime::{Argument, Defect, Rule};

const INVALID_SUMMARY: &str = "Invalid value for prevent_destroy";

/// The rules that the expression must always satisfy, even if nothing is destroyed.
const GENERAL_RULES: &[Rule] = &[
    (Defect::Inconvertible, "must be true or false: {}"),
    (
        Defect::Sensitive,
        "is sensitive, and the plan would reveal it. Use a non-sensitive value",
    ),
    (
        Defect::Ephemeral,
        "is ephemeral and could change between plan and apply. Use a non-ephemeral value",
    ),
];

/// Additional rules for an object that would be destroyed.
const DESTROY_RULES: &[Rule] = &[
    (
        Defect::Unknown,
        "is unknown until apply. Use a value that is known during planning",
    ),
    (Defect::Null, "is null. Set it to false to allow destruction"),
];

impl Engine<'_> {
    /// Returns an error if the plan destroys the instance (`is_destroyed`) although `prevent_destroy` forbids that. An
    /// invalid `prevent_destroy` expression is reported even if the instance is not destroyed.
    pub(crate) fn check_prevent_destroy(
        &self,
        address: &ResourceInstance,
        config: &ResourceConfig,
        is_destroyed: bool,
    ) -> Diags {
        let prevents = match &config.lifecycle.prevent_destroy_when {
            None => is_destroyed && config.lifecycle.prevent_destroy == Some(true),
            Some(expr) => match self.evaluate_prevent_destroy(address, expr, is_destroyed) {
                Ok(prevents) => prevents,
                Err(diags) => return diags,
            },
        };
        if !prevents || self.hooks.ignores_prevent_destroy() {
            return Diags::new();
        }

        let summary = match self.tree.root().dialect {
            Dialect::Terraform => "Instance cannot be destroyed",
            Dialect::OpenTofu => "Resource instance cannot be destroyed",
        };
        let detail = format!(
            "This plan would destroy {address}, which sets lifecycle.prevent_destroy. Revert the change \
             that causes the destruction, or remove prevent_destroy."
        );
        Diag::error(summary, detail).at(config.header).into()
    }

    /// Evaluates the expression, and returns whether it forbids a destruction that is planned.
    fn evaluate_prevent_destroy(
        &self,
        address: &ResourceInstance,
        expr: &Expr,
        is_destroyed: bool,
    ) -> Result<bool, Diags> {
        let (used, _) = references(expr);
        let per_instance = used
            .iter()
            .filter(|used| matches!(used.subject, Subject::Each(_) | Subject::Count(_)));
        let errors: Diags = per_instance
            .map(|used| {
                let detail = "All instances share one prevent_destroy value, including removed instances. \
                    Remove this use of each or count.";
                Diag::error("Invalid reference in prevent_destroy", detail).at(used.span)
            })
            .collect();
        if errors.has_errors() {
            return Err(errors);
        }

        let invalid = |what: &str| -> Diags {
            let detail = format!("The prevent_destroy value of {address} {what}.");
            Diag::error(INVALID_SUMMARY, detail).at(expr.span).into()
        };
        let Some(module) = self.values.instance(&address.resource.module) else {
            return Err(invalid(
                "cannot be evaluated because its module instance no longer exists. Use a constant until \
                 the object is destroyed",
            ));
        };
        let argument = Argument::evaluate(expr, &module.scope(), Some(&Type::Bool))?;

        let mut violation = argument.violation(GENERAL_RULES);
        if violation.is_none() && is_destroyed {
            violation = argument.violation(DESTROY_RULES);
        }
        match violation {
            Some((_, problem)) => Err(invalid(&problem)),
            None => Ok(is_destroyed && argument.is_true()),
        }
    }
}
