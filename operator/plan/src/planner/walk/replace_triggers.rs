//! Evaluates `replace_triggered_by`.
//!
//! Each entry of the list is a *trigger*, and *fires* if it requires the replacement of the instance that declares it.
//! A trigger is looked up in the changes planned so far (`Upstream`), which yields a [`SubjectChange`].
//!
//! Behavior reference: Terraform and OpenTofu `eval_context_builtin.go`, OpenTofu `internal/plans/action.go`.

use ashlar_addr::{AbsResource, InstanceKey, ResourceInstance};
use ashlar_diag::{Diag, Diags};
use ashlar_eval::{Reference, Subject, reference_errors, references};
use ashlar_syntax::{Expr, Literal, Step};
use ashlar_value::{Dialect, Number, Type, Value, ops};

use super::{static_traversal::static_traversal, upstream::Upstream};
use crate::{
    model::{Action, Mode},
    runtime::{Expansion, Instance, into_result},
};

const INVALID_SUMMARY: &str = "Invalid replace_triggered_by expression";

/// Whether this action fires the triggers that name its object. A creation does so only in OpenTofu, since version 1.12.
pub(super) fn is_triggering(action: Action, dialect: Dialect) -> bool {
    action == Action::Update
        || action.is_replace()
        || (action == Action::Create && dialect == Dialect::OpenTofu)
}

/// Whether any trigger of the instance fires.
pub(super) fn is_triggered(upstream: &Upstream, instance: &Instance<'_, '_>) -> Result<bool, Diags> {
    if instance.engine.mode == Mode::RefreshOnly {
        return Ok(false);
    }

    let mut diags = Diags::new();
    let mut triggers = instance.config.lifecycle.replace_triggered_by.iter();
    let fired = triggers.any(|expr| diags.take(fires(upstream, instance, expr)) == Some(true));
    if diags.has_errors() { Err(diags) } else { Ok(fired) }
}

/// Whether a trigger may fire for a *placeholder*, which represents the instances of a resource whose keys are not
/// known yet. Without a key, the triggers cannot be evaluated exactly, so a triggering change of any instance of a
/// referenced resource counts.
pub(super) fn may_be_triggered(upstream: &Upstream, instance: &Instance<'_, '_>) -> bool {
    let triggers = instance.config.lifecycle.replace_triggered_by.iter();
    let mut referenced = triggers.flat_map(|expr| {
        let (references, _) = references(expr);
        references
    });
    referenced.any(|reference| {
        let Subject::Resource(named) = &reference.subject else {
            return false;
        };
        let planned = upstream.changes(&named.within(instance.module.address.clone()));
        planned.is_some_and(|planned| planned.is_altered)
    })
}

/// Warns that a replacement may be missed, because a trigger fires only in the plan that contains the triggering
/// change.
pub(crate) fn deferral_warning(address: &ResourceInstance) -> Diag {
    let detail = format!(
        "{address} is deferred, but an object in its replace_triggered_by list changes in this plan. \
         Later plans will not detect that change. Request the replacement with --replace or \
         spec.plan.replace."
    );
    Diag::warning("Triggered replacement is deferred", detail)
}

/// The planned outcome for the subject of a trigger, which is the resource, instance or attribute that it names.
enum SubjectChange {
    Unaltered,
    /// The subject has a triggering change.
    Altered,
    /// The referenced instance has a triggering change, but the trigger names only a part of it. `differs` is whether
    /// the value or the marks of that part change.
    Part {
        differs: bool,
    },
}

/// Looks up the change of a trigger's subject, which `key` and the attribute path `steps` select within `resource`.
/// Returns `None` if the plan has no entry for the subject.
fn subject_change(
    upstream: &Upstream,
    resource: &AbsResource,
    key: &InstanceKey,
    steps: &[Step],
    dialect: Dialect,
) -> Option<SubjectChange> {
    if let Some(Expansion::Unknown) = upstream.expansion(resource) {
        // The referenced resource is deferred, because its instances are unknown. The instance that declares the
        // trigger is therefore deferred too, and a later plan checks again.
        return Some(SubjectChange::Unaltered);
    }

    let planned = upstream.changes(resource)?;
    let change = match (key, steps) {
        (InstanceKey::None, []) if planned.is_altered => return Some(SubjectChange::Altered),
        (InstanceKey::None, []) => return Some(SubjectChange::Unaltered),
        (InstanceKey::None, _) => planned.current.values().next()?,
        _ => planned.current.get(key)?,
    };

    if !is_triggering(change.action, dialect) {
        return Some(SubjectChange::Unaltered);
    }
    if steps.is_empty() {
        return Some(SubjectChange::Altered);
    }
    let differs = value_at(&change.before, steps) != value_at(&change.after, steps);
    Some(SubjectChange::Part { differs })
}

/// Whether one entry of `replace_triggered_by` requires the replacement of `instance`.
fn fires(upstream: &Upstream, instance: &Instance<'_, '_>, expr: &Expr) -> Result<bool, Diags> {
    let traversal = static_traversal(expr, &instance.repetition, syntax_error)?;
    let reference = Reference::parse(&traversal)?.ok_or_else(|| syntax_error(expr))?;
    let Subject::Resource(named) = &reference.subject else {
        return Err(syntax_error(expr));
    };

    let Some(config) = instance.module.module().resources.get(named) else {
        let detail = format!("replace_triggered_by refers to {named}, which is not declared in this module.");
        let error = Diag::error("Reference to undeclared resource", detail);
        return Err(error.at(expr.span).into());
    };

    let resource = named.within(instance.module.address.clone());
    let dialect = instance.module.module().dialect;
    match subject_change(upstream, &resource, &reference.key, reference.remaining, dialect) {
        Some(SubjectChange::Unaltered) => Ok(false),
        Some(SubjectChange::Altered) => Ok(true),
        Some(SubjectChange::Part { differs }) => {
            let provider = &config.provider_config.provider;
            let schema = instance.engine.resource_schema(provider, named)?;
            into_result(reference_errors::steps(reference.remaining, &schema.block))?;
            Ok(differs)
        }
        None => Err(no_change_error(&resource, &reference.key)),
    }
}

/// The value at a path, or `None` if there is none. An attribute step never selects a map element, and neither
/// null nor a value of unknown type can be traversed.
fn value_at(value: &Value, steps: &[Step]) -> Option<Value> {
    steps
        .iter()
        .try_fold(value.clone(), |value, step| match (step, value.ty()) {
            (Step::Attr { name, .. }, Type::Object(_)) => ops::get_attr(&value, name).ok(),
            (Step::Index { key, .. }, ty) => match (key, ty) {
                (Literal::Number(text), Type::List(_) | Type::Tuple(_)) => {
                    ops::index(&value, &Value::number(Number::parse(text)?)).ok()
                }
                (Literal::String(name), Type::Map(_)) => ops::index(&value, &Value::string(name)).ok(),
                _ => None,
            },
            _ => None,
        })
}

fn syntax_error(expr: &Expr) -> Diags {
    let detail = "Expected a reference to a resource, an instance or an attribute. An instance key must \
        be a constant, count.index or each.key.";
    Diag::error(INVALID_SUMMARY, detail).at(expr.span).into()
}

fn no_change_error(address: &AbsResource, key: &InstanceKey) -> Diags {
    let module = if address.module.is_root() {
        "the root module".to_owned()
    } else {
        address.module.to_string()
    };
    let detail = "replace_triggered_by must refer to a managed resource instance in this plan. Check that \
        the resource has instances and that the instance key exists.";
    let summary = format!("no change found for {}{key} in {module}", address.resource);
    Diag::error(summary, detail).into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_missing_change_names_its_module() {
        for (address, module) in [
            ("a.b[7]", "the root module"),
            ("module.m[0].a.b[7]", "module.m[0]"),
        ] {
            let address: ResourceInstance = address.parse().unwrap();
            let diags = no_change_error(&address.resource, &address.key);
            let summaries = Vec::from_iter(diags.iter().map(|diag| diag.summary.to_string()));
            assert_eq!(summaries, [format!("no change found for a.b[7] in {module}")]);
        }
    }
}
