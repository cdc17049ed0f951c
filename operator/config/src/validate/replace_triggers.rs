//! Validates the entries of `replace_triggered_by` against the declarations and schemas of the resources that they name.
//!
//! Only OpenTofu does this during validation. Terraform reports the same mistakes when a plan evaluates the entry, and
//! an unknown attribute only if its resource changes.
//!
//! Behavior reference: OpenTofu `internal/tofu/node_resource_validate.go`.

use ashlar_diag::{Diag, Diags};
use ashlar_eval::{Reference, Subject, evaluate, reference_errors};
use ashlar_syntax::Expr;
use ashlar_value::{Dialect, Type, Value};

use super::{Validator, scope::StaticScope};
use crate::{
    blocks::lifecycle::NOT_ONE_RESOURCE,
    model::ResourceConfig,
    rules::{import_target::resolve_traversal, reference::schema_of},
};

impl Validator<'_> {
    /// Checks the triggers of a resource. `scope` is the scope of its instances.
    pub(super) fn replace_triggers(&self, config: &ResourceConfig, scope: &StaticScope<'_, '_>) -> Diags {
        if scope.member.module.dialect != Dialect::OpenTofu {
            return Diags::new();
        }
        let triggers = config.lifecycle.replace_triggered_by.iter();
        triggers
            .filter_map(|expr| self.check_replace_trigger(expr, scope).err())
            .flatten()
            .collect()
    }

    fn check_replace_trigger(&self, expr: &Expr, scope: &StaticScope<'_, '_>) -> Result<(), Diags> {
        let traversal = resolve_traversal(expr, not_a_reference, |key| sample_key(key, scope))?;
        let reference = Reference::parse(&traversal)?.ok_or_else(|| not_a_reference(expr))?;
        let Subject::Resource(named) = &reference.subject else {
            return Err(not_a_reference(expr));
        };

        let Some(config) = scope.member.module.resources.get(named) else {
            let detail =
                format!("This module does not declare {named}. Correct the name, or remove the entry.");
            let error = Diag::error("Undeclared resource in replace_triggered_by", detail);
            return Err(error.at(expr.span).into());
        };

        // If the schema is missing, the error is reported for the referenced resource.
        let schemas = self.schemas.get(&config.provider_config.provider);
        let errors = schemas
            .and_then(|schemas| schema_of(schemas, named))
            .map(|schema| reference_errors::steps(reference.remaining, &schema.block));
        errors.filter(Diags::has_errors).map_or(Ok(()), Err)
    }
}

/// Evaluates a key. `count.index` and `each.key` are unknown during validation, so any value of their type is used.
fn sample_key(key: &Expr, scope: &StaticScope<'_, '_>) -> Result<Value, Diags> {
    let (value, diags) = evaluate(key, scope);
    if diags.has_errors() {
        Err(diags)
    } else if value.is_known() {
        Ok(value)
    } else if value.ty() == Type::Number {
        Ok(Value::number(0_i64))
    } else {
        Ok(Value::string(""))
    }
}

fn not_a_reference(expr: &Expr) -> Diags {
    let (summary, detail) = NOT_ONE_RESOURCE;
    Diag::error(summary, detail).at(expr.span).into()
}
