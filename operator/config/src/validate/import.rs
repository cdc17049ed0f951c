//! Validates `import` blocks.
//!
//! Behavior reference: Terraform `node_resource_validate.go` (`validateImportTargets`), `eval_import.go`.

use ashlar_addr::{InstanceKey, Module as ModuleAddr, Resource};
use ashlar_diag::{Diag, Diags};
use ashlar_eval::{Scope, Subject, evaluate_as, references};
use ashlar_syntax::Expr;
use ashlar_value::{Dialect, Type, schema::IdentitySchema};

use super::{Validator, scope::StaticScope};
use crate::model::{Import, ResourceConfig, Tree};
use crate::parse::{address, static_expr};
use crate::rules::import_target::{import_elements, import_target};

/// Reports imports into undeclared modules, and `provider` arguments that conflict with the target resource.
pub(super) fn check_import_targets(tree: &Tree) -> Diags {
    let mut diags = Diags::new();
    for import in &tree.root().imports {
        let (path, resource) = &import.resource;
        let Some(member) = tree.members.get(path) else {
            diags.push(undeclared_target(import));
            continue;
        };
        let config = member.module.resources.get(resource);
        // The import can repeat the provider that the resource block names.
        let explicit = config
            .filter(|config| config.is_provider_named)
            .map(|config| &config.local_provider);
        let is_same = import.provider.as_ref().map(|provider| &provider.local) == explicit;
        if let (true, false, Some(span)) = (config.is_some(), is_same, import.provider_span) {
            let detail = "The target resource block determines the provider. Remove the provider argument \
                from the import block.";
            diags.push(Diag::error("Invalid import provider argument", detail).at(span));
        }
    }
    diags
}

fn undeclared_target(import: &Import) -> Diag {
    let detail = format!(
        "The import target {} is not declared. Add a resource block for it.",
        import.resource.1
    );
    let summary = "Configuration for import target does not exist";
    Diag::error(summary, detail).at(import.to.span)
}

impl<'t> Validator<'t> {
    /// Validates the imports into one resource. As in Terraform, it stops at the first import with an error.
    pub(super) fn imports(&self, path: &ModuleAddr, resource: &Resource) -> Diags {
        let Some((root, member)) = self.tree.members.get_key_value(&ModuleAddr::root()) else {
            return Diags::new();
        };
        let is_target = |import: &&Import| import.resource.0 == *path && import.resource.1 == *resource;
        for import in member.module.imports.iter().filter(is_target) {
            let scope = StaticScope::new(self, root, member);
            let diags = self.import(import, scope);
            if diags.has_errors() {
                return diags;
            }
        }
        Diags::new()
    }

    /// Validates an import into an undeclared resource. Configuration can be generated only for a single-instance
    /// resource in the root module.
    pub(super) fn import_without_target(&self, import: &Import) -> Diags {
        let (path, _) = &import.resource;
        let endpoint = import
            .to
            .as_traversal()
            .and_then(|to| address::endpoint(&to).ok());
        let keyed = endpoint
            .and_then(|endpoint| endpoint.resource)
            .is_some_and(|(_, key)| key != InstanceKey::None);
        if !path.is_root() || keyed || import.for_each.is_some() {
            return undeclared_target(import).into();
        }
        let Some((root, member)) = self.tree.members.get_key_value(&ModuleAddr::root()) else {
            return Diags::new();
        };
        self.import(import, StaticScope::new(self, root, member))
    }

    fn import(&self, import: &Import, scope: StaticScope<'_, 't>) -> Diags {
        let (_, resource) = &import.resource;
        let self_reference = |expr: &Expr, summary: &'static str| {
            let is_target =
                |subject: &Subject| matches!(subject, Subject::Resource(other) if other == resource);
            let (references, _) = references(expr);
            let reference = references
                .iter()
                .find(|reference| is_target(&reference.subject))?;
            let detail = format!("An import block cannot refer to its own target, {resource}.");
            Some(Diag::error(summary, detail).at(reference.span))
        };
        let id_error = import
            .id
            .as_ref()
            .and_then(|id| self_reference(id, "Invalid import id argument"));
        if let Some(diag) = id_error {
            return diag.into();
        }
        match &import.for_each {
            None => {
                // Without `for_each`, the target must have constant keys.
                let parsed = static_expr::traversal(&import.to).and_then(|to| address::endpoint(&to));
                let endpoint = match parsed {
                    Ok(endpoint) => endpoint,
                    Err(diag) => return diag.into(),
                };
                let key = endpoint.resource.map(|(_, key)| key).unwrap_or_default();
                let diags = self.check_instance_key(import, &key);
                if diags.has_errors() {
                    return diags;
                }
                self.check_identifier(import, &scope)
            }
            Some(for_each) => {
                if let Some(diag) = self_reference(for_each, "Invalid for_each argument") {
                    return diag.into();
                }
                // Planning reports an unknown collection.
                let elements = match import_elements(for_each, &scope) {
                    Ok(elements) => elements.unwrap_or_default(),
                    Err(diags) => return diags,
                };
                let mut results = elements.into_iter().map(|each| {
                    let scope = scope.clone().with_each(each.clone());
                    // OpenTofu's keys can refer to values that only a plan knows.
                    let diags = match scope.dialect() {
                        Dialect::Terraform => match import_target(&import.to, Some(&each), &scope) {
                            Ok(target) => self.check_instance_key(import, &target.key),
                            Err(diags) => diags,
                        },
                        Dialect::OpenTofu => Diags::new(),
                    };
                    if diags.has_errors() {
                        diags
                    } else {
                        self.check_identifier(import, &scope)
                    }
                });
                results.find(Diags::has_errors).unwrap_or_default()
            }
        }
    }

    fn target_config(&self, import: &Import) -> Option<&ResourceConfig> {
        let (path, resource) = &import.resource;
        self.tree.members.get(path)?.module.resources.get(resource)
    }

    /// Validates the `id` or `identity` argument.
    fn check_identifier(&self, import: &Import, scope: &StaticScope<'_, 't>) -> Diags {
        if let Some(id) = &import.id {
            return check_id(id, scope);
        }
        let (Some(identity), Some(config)) = (&import.identity, self.target_config(import)) else {
            return Diags::new();
        };
        let schema = self
            .schema(&import.resource.1, config)
            .and_then(|schema| schema.identity.as_ref());
        let ty = schema.map_or(Type::Dynamic, IdentitySchema::import_type);
        let (value, mut diags) = evaluate_as(identity, &ty, scope);
        if !diags.has_errors() && value.is_null() {
            let detail = "The import identity is null. Set it to the identity of an existing object.";
            diags.push(Diag::error("Invalid import identity argument", detail).at(identity.span));
        }
        diags
    }

    /// Checks that the target's key matches the resource's use of `count` or `for_each`.
    fn check_instance_key(&self, import: &Import, key: &InstanceKey) -> Diags {
        let Some(config) = self.target_config(import) else {
            return Diags::new();
        };
        let (_, resource) = &import.resource;
        let detail = match key {
            InstanceKey::String(_) if config.for_each.is_none() => {
                "does not use for_each. Remove the string key from the import target"
            }
            InstanceKey::Int(_) if config.count.is_none() => {
                "does not use count. Remove the index from the import target"
            }
            InstanceKey::None if config.for_each.is_some() => {
                "uses for_each. Add an instance key to the import target"
            }
            InstanceKey::None if config.count.is_some() => "uses count. Add an index to the import target",
            _ => return Diags::new(),
        };
        Diag::error("Invalid import 'to' expression", format!("{resource} {detail}."))
            .at(import.to.span)
            .into()
    }
}

fn check_id(id: &Expr, scope: &StaticScope<'_, '_>) -> Diags {
    let (value, mut diags) = evaluate_as(id, &Type::String, scope);
    if diags.has_errors() {
        return diags;
    }
    let detail = if value.is_null() {
        "The import id is null. Set it to the ID of an existing object."
    } else if value.as_str().is_some_and(|text| text.is_empty()) {
        "The import id is empty. Set it to the ID of an existing object."
    } else {
        return diags;
    };
    diags.push(Diag::error("Invalid import id argument", detail).at(id.span));
    diags
}
