//! Evaluates the `for_each` and `to` arguments of `import` blocks, for both validation and planning.
//!
//! The `to` argument is an address whose keys can be expressions, as in `module.a[each.key].aws_vpc.b`. The parser
//! stores the constant start, `module.a`, as a *traversal*, and wraps it in one node for each later *suffix*: here
//! `[each.key]` and `.aws_vpc.b`. [`resolve_traversal`] evaluates the keys and joins the parts into one traversal
//! again.

use std::iter::successors;

use ashlar_addr::{ConfigResource, Module as ModuleAddr, ModuleInstance, ResourceInstance};
use ashlar_diag::{Diag, Diags};
use ashlar_eval::{ErrorCause, Scope, describe_references, evaluate, evaluate_with_only};
use ashlar_syntax::{Expr, ExprKind, Literal, Step, Traversal};
use ashlar_value::{Data, Dialect, Mark, Value, ops};

use super::for_each::{EPHEMERAL_REPETITION, INVALID_FOR_EACH};
use crate::model::{Import, Tree};
use crate::parse::address::import_address;

/// Returns `each.key` and `each.value` for every element, or `None` if the collection is not known yet.
///
/// Unlike a resource, an import block accepts any collection, because its keys do not become instance keys.
pub fn import_elements(for_each: &Expr, scope: &dyn Scope) -> Result<Option<Vec<(Value, Value)>>, Diags> {
    let (collection, diags) = evaluate(for_each, scope);
    if diags.has_errors() {
        return Err(diags);
    }

    // OpenTofu also accepts a map or an object whose values are not known yet.
    let keys_suffice = scope.dialect() == Dialect::OpenTofu && collection.as_entries().is_some();
    if !collection.is_wholly_known() && !keys_suffice {
        return Ok(None);
    }

    let reject = |cause, detail| {
        let error = Diag::error(INVALID_FOR_EACH, detail).at(for_each.span);
        Err(error
            .with_values(describe_references(for_each, scope, cause))
            .into())
    };
    let marks = collection.marks();
    if marks.contains(Mark::Ephemeral) {
        return reject(ErrorCause::Ephemeral, EPHEMERAL_REPETITION);
    }

    match collection.data() {
        Data::Bool(_) | Data::Number(_) | Data::String(_) => reject(
            ErrorCause::Content,
            "The value must be a collection: a list, a set, a map or an object.",
        ),
        _ => {
            let elements = ops::elements(&collection).map(|(key, value)| (key, value.with_marks(marks)));
            Ok(Some(elements.collect()))
        }
    }
}

/// Returns the instance that `to` names. In Terraform its keys can refer only to `each`; in OpenTofu, to all of
/// `scope`.
pub fn import_target(
    to: &Expr,
    each: Option<&(Value, Value)>,
    scope: &dyn Scope,
) -> Result<ResourceInstance, Diags> {
    let unexpected = |expr: &Expr| {
        let detail = "Expected the address of a resource instance.";
        Diag::error("Invalid import 'to' expression", detail)
            .at(expr.span)
            .into()
    };
    let traversal = resolve_traversal(to, unexpected, |expr| evaluate_key(expr, each, scope))?;

    let (calls, resource, key) = import_address(&traversal)?;
    Ok(resource.within(ModuleInstance(calls.into())).instance(key))
}

/// Evaluates an instance key in `to`. The key becomes part of an address, so it must be known and safe to store.
fn evaluate_key(expr: &Expr, each: Option<&(Value, Value)>, scope: &dyn Scope) -> Result<Value, Diags> {
    let (key, diags) = match (each.cloned(), scope.dialect()) {
        (Some((key, value)), Dialect::Terraform) => {
            let each = Value::object([("key", key), ("value", value)]);
            evaluate_with_only(expr, &[("each".into(), each)].into())
        }
        _ => evaluate(expr, scope),
    };
    if diags.has_errors() {
        return Err(diags);
    }

    let detail = if key.marks().contains(Mark::Sensitive) {
        "The instance key is sensitive, and the resource address would reveal it. Use a non-sensitive key."
    } else if key.marks().contains(Mark::Ephemeral) {
        "The instance key is ephemeral, but the resource address is stored in the plan and state."
    } else if !key.is_known() {
        "The instance key must be known during planning."
    } else {
        return Ok(key);
    };
    Err(Diag::error("Invalid index expression", detail)
        .at(expr.span)
        .into())
}

impl Tree {
    /// The `import` blocks that target a resource, each with the module that declares it. Outer modules come first.
    pub fn imports_into(&self, resource: &ConfigResource) -> Vec<(&ModuleAddr, &Import)> {
        let mut imports = Vec::new();
        for depth in 0..=resource.module.0.len() {
            let (outer, inner) = resource.module.0.split_at(depth);
            let Some((path, member)) = self.members.get_key_value(&ModuleAddr(outer.into())) else {
                continue;
            };

            for import in &member.module.imports {
                let (calls, target) = &import.resource;
                if *target == resource.resource && *calls.0 == *inner {
                    imports.push((path, import));
                }
            }
        }
        imports
    }
}

impl Import {
    /// The absolute address of the target, for a block in `module`.
    pub(crate) fn target_from(&self, module: &ModuleAddr) -> ConfigResource {
        let (calls, resource) = &self.resource;
        resource.within_config(ModuleAddr(module.0.iter().chain(&*calls.0).cloned().collect()))
    }

    /// The instance keys in `to` that are not literals. In OpenTofu, they can refer to other objects.
    pub fn computed_keys(&self) -> impl Iterator<Item = &Expr> {
        successors(Some(&self.to), |&expr| operand(expr)).filter_map(|expr| match &expr.kind {
            ExprKind::Index { key, .. } => Some(&**key),
            _ => None,
        })
    }
}

/// Resolves `expr` to a traversal with constant keys. `unexpected` reports an expression that is not a reference.
pub fn resolve_traversal(
    expr: &Expr,
    unexpected: fn(&Expr) -> Diags,
    key_value: impl Fn(&Expr) -> Result<Value, Diags>,
) -> Result<Traversal, Diags> {
    // The suffixes are listed from right to left, and the last item is the expression that they follow.
    let mut suffixes: Vec<&Expr> = successors(Some(expr), |&expr| operand(expr)).collect();
    let head = suffixes.pop().unwrap_or(expr);
    let ExprKind::Traversal(mut path) = head.kind.clone() else {
        return Err(unexpected(head));
    };

    for suffix in suffixes.into_iter().rev() {
        if let ExprKind::Index { key, .. } = &suffix.kind {
            let value = key_value(key)?;
            let span = key.span;
            let number = value.as_number().map(|n| Literal::Number(n.to_string().into()));
            let string = value.as_str().cloned().map(Literal::String);
            let key = number.or(string).unwrap_or(Literal::Null);
            path.steps.push(Step::Index { key, span });
        } else if let ExprKind::Relative { steps, .. } = &suffix.kind {
            path.steps.extend_from_slice(steps);
        }
    }
    Ok(path)
}

/// Returns the expression to the left of the last suffix, such as `a.b` for `a.b[each.key]`. Returns `None` for a plain
/// traversal, because it stores its attributes and literal keys as steps and not as suffixes.
pub(crate) fn operand(expr: &Expr) -> Option<&Expr> {
    match &expr.kind {
        ExprKind::Relative { source, .. } => Some(source),
        ExprKind::Index { collection, .. } => Some(collection),
        _ => None,
    }
}
