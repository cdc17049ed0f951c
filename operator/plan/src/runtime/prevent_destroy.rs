//! Enforces `prevent_destroy`.
//!
//! OpenTofu allows an expression. It has one value for all instances of a resource, because it also applies to
//! instances that are no longer configured.

use ashlar_addr::ResourceInstance;
use ashlar_config::ResourceConfig;
use ashlar_diag::{Diag, Diags};
use ashlar_eval::{Subject, references};
use ashlar_syntax::Expr;
use ashlar_value::{Dialect, Type};

use crate::runtime::{
    argument::{Argument, Defect, Rule},
    engine::Engine,
};

const INVALID: &str = "Invalid value for prevent_destroy";

/// Rules that apply whatever is planned.
const ALWAYS: &[Rule] = &[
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
const ON_DESTROY: &[Rule] = &[
    (
        Defect::Unknown,
        "is unknown until apply. Use a value that is known during planning",
    ),
    (Defect::Null, "is null. Set it to false to allow destruction"),
];

/// What is planned for an object.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fate {
    /// It goes, or is replaced.
    Destroyed,
    /// It stays. Then only what could never be a value of `prevent_destroy` is a fault.
    Kept,
}

impl Engine<'_> {
    /// Reports a forbidden destruction. If `is_destroyed` is false, it only reports invalid `prevent_destroy`
    /// expressions.
    pub(crate) fn prevented(&self, address: &ResourceInstance, config: &ResourceConfig, fate: Fate) -> Diags {
        let prevents = match (&config.lifecycle.prevent_destroy_when, fate) {
            (None, Fate::Kept) => return Diags::new(),
            (None, Fate::Destroyed) => config.lifecycle.prevent_destroy == Some(true),
            (Some(expr), fate) => match self.prevention(address, expr, fate) {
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

    fn prevention(&self, address: &ResourceInstance, expr: &Expr, fate: Fate) -> Result<bool, Diags> {
        let (found, _) = references(expr);
        let of_instances = found
            .iter()
            .filter(|found| matches!(found.subject, Subject::Each(_) | Subject::Count(_)));
        let faults: Diags = of_instances
            .map(|found| {
                let detail = "prevent_destroy cannot refer to each or count, because it also applies to \
                    instances that are no longer in the configuration.";
                Diag::error("Invalid reference in prevent_destroy", detail).at(found.span)
            })
            .collect();
        if faults.has_errors() {
            return Err(faults);
        }
        let invalid = |what: &str| -> Diags {
            let detail = format!("The prevent_destroy value of {address} {what}.");
            Diag::error(INVALID, detail).at(expr.span).into()
        };
        let Some(module) = self.values.instance(&address.resource.module) else {
            return Err(invalid(
                "cannot be evaluated because its module instance no longer exists. Use a constant until \
                 the object is destroyed",
            ));
        };
        let argument = Argument::evaluate(expr, &module.scope(), Some(&Type::Bool))?;
        let destroyed = fate == Fate::Destroyed;
        let undecided = || argument.violation(ON_DESTROY).filter(|_| destroyed);
        match argument.violation(ALWAYS).or_else(undecided) {
            Some((_, problem)) => Err(invalid(&problem)),
            None => Ok(destroyed && argument.is_true()),
        }
    }
}
