//! Validates `import` blocks.
//!
//! The *target* of an import is the resource instance that its `to` argument names. [`check_import_targets`] runs
//! first, and checks the targets against the declarations without evaluating anything. The walk of the graph then
//! evaluates the arguments of each import, together with its target's `resource` block. An import of the root module
//! whose target has no `resource` block is checked in a graph node of its own.
//!
//! Behavior reference: Terraform `node_resource_validate.go` (`validateImportTargets`), `eval_import.go`.

use ashlar_addr::{InstanceKey, Module as ModuleAddr, Resource};
use ashlar_diag::{Diag, DiagKind, Diags};
use ashlar_eval::{Scope, evaluate_as};
use ashlar_syntax::Expr;
use ashlar_value::{Dialect, Type, Value, schema::IdentitySchema};

use super::{Validator, scope::StaticScope};
use crate::model::{Import, ResourceConfig, Tree};
use crate::parse::{address, static_expr};
use crate::rules::import_target::{import_elements, import_target};
use crate::rules::{dialect::only_in, for_each::INVALID_FOR_EACH, reference::first_reference_to};

/// Reports imports that the dialect does not allow, or whose target is invalid.
pub(super) fn check_import_targets(tree: &Tree) -> Diags {
    let mut diags = Diags::new();
    for (path, member) in &tree.members {
        let imports = &member.module.imports;
        if path.is_root() || member.module.dialect == Dialect::Terraform {
            diags.extend(
                imports
                    .iter()
                    .filter_map(|import| check_target(tree, path, import)),
            );
        } else if let Some(first) = imports.first() {
            let detail = only_in(Dialect::Terraform, "An import block in a child module")
                + " Alternatively, move the block to the root module.";
            diags.push(Diag::error("Invalid import configuration", detail).at(first.header));
        }
    }
    diags
}

/// Reports an undeclared target in a child module, or a `provider` argument that conflicts with the target.
fn check_target(tree: &Tree, module: &ModuleAddr, import: &Import) -> Option<Diag> {
    let target = import.target_from(module);
    let Some(config) = tree.resource(&target) else {
        // If the root module declares the import and the target's module exists, the import has an `Import` node in the
        // graph, and `import_without_target` checks it. Any other undeclared target must be reported here.
        let has_node = module.is_root() && tree.members.contains_key(&target.module);
        return (!has_node).then(|| undeclared_target(module, import));
    };

    // The import can repeat the provider that the resource block names.
    let span = import.provider_span?;
    let explicit = config.is_provider_named.then_some(&config.local_provider);
    if import.provider.as_ref().map(|provider| &provider.local) == explicit {
        return None;
    }

    let detail = "The target resource block determines the provider. Remove the provider argument \
        from the import block.";
    Some(Diag::error("Invalid import provider argument", detail).at(span))
}

fn undeclared_target(module: &ModuleAddr, import: &Import) -> Diag {
    let detail = format!(
        "The import target {} is not declared. Add a resource block for it.",
        import.target_from(module)
    );
    let summary = DiagKind::UndeclaredImportTarget.summary();
    Diag::error(summary, detail).at(import.to.span)
}

impl<'t> Validator<'t> {
    /// Returns the errors of the first invalid import into a resource.
    pub(super) fn imports(&self, path: &ModuleAddr, resource: &Resource) -> Diags {
        self.tree
            .imports_into(&resource.within_config(path.clone()))
            .into_iter()
            .find_map(|(module, import)| self.check_import(module, import).err())
            .unwrap_or_default()
    }

    /// Validates an import whose target has no `resource` block. A plan can generate the missing block, but only if the
    /// target is in the root module and has no instance key. Any other target is an error.
    pub(super) fn import_without_target(&self, import: &Import) -> Diags {
        let has_constant_key = constant_key(&import.to).is_ok_and(|key| key != InstanceKey::None);
        let has_computed_key =
            self.tree.root().dialect == Dialect::OpenTofu && import.computed_keys().next().is_some();
        let (module, _) = &import.resource;
        if has_constant_key || has_computed_key || import.for_each.is_some() || !module.is_root() {
            return undeclared_target(&ModuleAddr::root(), import).into();
        }

        self.check_import(&ModuleAddr::root(), import)
            .err()
            .unwrap_or_default()
    }

    /// Checks the `to`, `id` and `identity` arguments of an import that `module` declares, for each element of its
    /// `for_each`. Stops at the first failure.
    fn check_import(&self, module: &ModuleAddr, import: &Import) -> Result<(), Diags> {
        let Some((module, member)) = self.tree.members.get_key_value(module) else {
            return Ok(());
        };
        let scope = StaticScope::new(self, module, member);
        let (_, resource) = &import.resource;

        for (expr, summary) in [
            (&import.id, "Invalid import id argument"),
            (&import.for_each, INVALID_FOR_EACH),
        ] {
            if let Some(span) = expr.as_ref().and_then(|expr| first_reference_to(resource, expr)) {
                let detail = format!("An import block cannot refer to its own target, {resource}.");
                return Err(Diag::error(summary, detail).at(span).into());
            }
        }

        let Some(for_each) = &import.for_each else {
            let key = match scope.dialect() {
                Dialect::Terraform => Some(constant_key(&import.to).map_err(|error| Diag {
                    detail: "Use literal keys, or add for_each and refer to each. ".to_owned()
                        + &only_in(Dialect::OpenTofu, "Any other computed key"),
                    ..error
                })?),
                Dialect::OpenTofu => constant_key(&import.to).ok(),
            };
            return check_instance(import, key, &scope);
        };

        for each in import_elements(for_each, &scope)?.iter().flatten() {
            let scope = scope.clone().with_each(each.clone());
            let key = match scope.dialect() {
                Dialect::Terraform => Some(import_target(&import.to, Some(each), &scope)?.key),
                Dialect::OpenTofu => None,
            };
            check_instance(import, key, &scope)?;
        }
        Ok(())
    }
}

/// Returns the resource's instance key in a `to` argument. Fails if the address is invalid or has a computed key.
fn constant_key(to: &Expr) -> Result<InstanceKey, Diag> {
    let target = address::parse_endpoint(&static_expr::traversal(to)?)?;
    Ok(target.resource.map_or(InstanceKey::None, |(_, key)| key))
}

/// Checks one instance of an import. `key` is the instance key of its target, or `None` if the key is not evaluated
/// until planning.
fn check_instance(
    import: &Import,
    key: Option<InstanceKey>,
    scope: &StaticScope<'_, '_>,
) -> Result<(), Diags> {
    let (_, resource) = &import.resource;
    let validator = scope.validator;
    let target = validator.tree.resource(&import.target_from(scope.path));
    if let (Some(key), Some(target)) = (&key, target)
        && let Some((form, argument)) = key_mismatch(key, target)
    {
        let detail = format!("Write this address {form}, because {resource} has {argument} argument.");
        let error = Diag::error("Invalid import 'to' expression", detail);
        return Err(error.at(import.to.span).into());
    }

    match (&import.id, &import.identity, target) {
        (Some(id), ..) => {
            let value = evaluate_argument(id, &Type::String, scope)?;
            if value.is_null() {
                return Err(invalid_argument("id", "ID", "null", id));
            }
            if value.as_str().is_some_and(|id| id.is_empty()) {
                return Err(invalid_argument("id", "ID", "empty", id));
            }
        }
        (None, Some(identity), Some(config)) => {
            let schema = validator
                .schema(resource, config)
                .and_then(|schema| schema.identity.as_ref());
            let ty = schema.map_or(Type::Dynamic, IdentitySchema::import_type);
            if evaluate_argument(identity, &ty, scope)?.is_null() {
                return Err(invalid_argument("identity", "identity", "null", identity));
            }
        }
        _ => {}
    }
    Ok(())
}

fn evaluate_argument(expr: &Expr, ty: &Type, scope: &StaticScope<'_, '_>) -> Result<Value, Diags> {
    let (value, diags) = evaluate_as(expr, ty, scope);
    if diags.has_errors() { Err(diags) } else { Ok(value) }
}

/// The error for an `id` or `identity` that names no object. `noun` is the name as it is spelled in a sentence.
fn invalid_argument(name: &str, noun: &str, problem: &str, expr: &Expr) -> Diags {
    let detail = format!("The import {name} is {problem}. Set it to the {noun} of an existing object.");
    Diag::error(format!("Invalid import {name} argument"), detail)
        .at(expr.span)
        .into()
}

/// Checks that the kind of key suits the target's `count` or `for_each`. If it does not, returns two phrases for the
/// message: how to write the address, and what the target has.
fn key_mismatch(key: &InstanceKey, target: &ResourceConfig) -> Option<(&'static str, &'static str)> {
    Some(match (key, &target.count, &target.for_each) {
        (InstanceKey::Int(_), None, _) => ("without [INDEX]", "no count"),
        (InstanceKey::String(_), _, None) => ("without [\"KEY\"]", "no for_each"),
        (InstanceKey::None, Some(_), _) => ("with a final [INDEX]", "a count"),
        (InstanceKey::None, _, Some(_)) => ("with a final [\"KEY\"]", "a for_each"),
        _ => return None,
    })
}
