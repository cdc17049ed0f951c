//! Imports into a resource.
//!
//! Rules: Terraform `node_resource_validate.go` (`validateImportTargets`), `eval_import.go`.

use ashlar_addr::{InstanceKey, Module as ModuleAddr, Resource};
use ashlar_diag::{Diag, Diags};
use ashlar_eval::{Scope, Subject, evaluate_as, references};
use ashlar_syntax::Expr;
use ashlar_value::{Dialect, Type, schema::IdentitySchema};

use super::{Check, scope::StaticScope};
use crate::{
    address, import_elements, import_target, model::Import, reference::schema_of, static_expr, tree::Tree,
};

/// What is told of imports before anything is evaluated: modules that are not called, and providers that are not for them
/// to say.
pub(super) fn early_faults(tree: &Tree) -> Diags {
    let mut diags = Diags::new();
    for import in &tree.root().imports {
        let (path, resource) = &import.resource;
        let Some(member) = tree.members.get(path) else {
            diags.push(no_target(import));
            continue;
        };
        let config = member.module.resources.get(resource);
        // It may say once more what the resource's block says.
        let named = config
            .filter(|config| config.is_provider_named)
            .map(|config| &config.local_provider);
        let says_same = import.provider.as_ref().map(|provider| &provider.local) == named;
        if let (true, false, Some(place)) = (config.is_some(), says_same, import.provider_span) {
            let detail = "The target resource block determines the provider. Remove the provider argument \
                from the import block.";
            diags.push(Diag::error("Invalid import provider argument", detail).at(place));
        }
    }
    diags
}

fn no_target(import: &Import) -> Diag {
    let detail = format!(
        "The import target {} is not declared. Add a resource block for it.",
        import.resource.1
    );
    let summary = "Configuration for import target does not exist";
    Diag::error(summary, detail).at(import.to.span)
}

impl<'t> Check<'t> {
    /// The imports into one resource; the first fault ends them, as in Terraform.
    pub(super) fn imports(&self, path: &ModuleAddr, resource: &Resource) -> Diags {
        let Some((root, member)) = self.tree.members.get_key_value(&ModuleAddr::root()) else {
            return Diags::new();
        };
        let here = |import: &&Import| import.resource.0 == *path && import.resource.1 == *resource;
        for import in member.module.imports.iter().filter(here) {
            let scope = StaticScope::new(self, root, member);
            let diags = self.import(import, resource, path, scope);
            if diags.has_errors() {
                return diags;
            }
        }
        Diags::new()
    }

    /// An import into a resource that its module does not declare: its configuration would have to be made up, which can be
    /// done for a resource of the root module that is not repeated.
    pub(super) fn import_without_target(&self, import: &Import) -> Diags {
        let (path, resource) = &import.resource;
        let end = import
            .to
            .as_traversal()
            .and_then(|to| address::endpoint(&to).ok());
        let keyed = end
            .and_then(|end| end.resource)
            .is_some_and(|(_, key)| key != InstanceKey::None);
        if !path.is_root() || keyed || import.for_each.is_some() {
            return no_target(import).into();
        }
        let Some((root, member)) = self.tree.members.get_key_value(&ModuleAddr::root()) else {
            return Diags::new();
        };
        self.import(import, resource, path, StaticScope::new(self, root, member))
    }

    fn import(
        &self,
        import: &Import,
        resource: &Resource,
        path: &ModuleAddr,
        scope: StaticScope<'_, 't>,
    ) -> Diags {
        let own = |expr: &Expr, summary: &'static str| {
            let is_own = |subject: &Subject| matches!(subject, Subject::Resource(named) if named == resource);
            let found = references(expr)
                .0
                .into_iter()
                .find(|reference| is_own(&reference.subject));
            let detail = format!("An import block cannot refer to its own target, {resource}.");
            found.map(|reference| Diag::error(summary, detail).at(reference.span))
        };
        let of_id = import
            .id
            .as_ref()
            .and_then(|id| own(id, "Invalid import id argument"));
        if let Some(diag) = of_id {
            return diag.into();
        }
        match &import.for_each {
            None => {
                // Without for_each the target is named by constants.
                let found = static_expr::traversal(&import.to).and_then(|to| address::endpoint(&to));
                let end = match found {
                    Ok(end) => end,
                    Err(diag) => return diag.into(),
                };
                let key = end.resource.map(|(_, key)| key).unwrap_or_default();
                let diags = self.expansion(import, resource, path, &key);
                if diags.has_errors() {
                    return diags;
                }
                self.remote_object(import, resource, path, &scope)
            }
            Some(for_each) => {
                if let Some(diag) = own(for_each, "Invalid for_each argument") {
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
                            Ok(target) => self.expansion(import, resource, path, &target.key),
                            Err(diags) => diags,
                        },
                        Dialect::OpenTofu => Diags::new(),
                    };
                    if diags.has_errors() {
                        diags
                    } else {
                        self.remote_object(import, resource, path, &scope)
                    }
                });
                results.find(Diags::has_errors).unwrap_or_default()
            }
        }
    }

    /// Validates the `id` or `identity` argument.
    fn remote_object(
        &self,
        import: &Import,
        resource: &Resource,
        path: &ModuleAddr,
        scope: &StaticScope<'_, 't>,
    ) -> Diags {
        if let Some(id) = &import.id {
            return id_faults(id, scope);
        }
        let (Some(identity), Some(config)) = (
            &import.identity,
            self.tree
                .members
                .get(path)
                .and_then(|member| member.module.resources.get(resource)),
        ) else {
            return Diags::new();
        };
        let schema = self
            .schemas
            .get(&config.provider_config.provider)
            .and_then(|schemas| schema_of(schemas, resource))
            .and_then(|schema| schema.identity.as_ref());
        let ty = schema.map_or(Type::Dynamic, IdentitySchema::import_type);
        let (value, mut diags) = evaluate_as(identity, &ty, scope);
        if !diags.has_errors() && value.is_null() {
            let detail = "The import identity is null. Set it to the identity of an existing object.";
            diags.push(Diag::error("Invalid import identity argument", detail).at(identity.span));
        }
        diags
    }

    /// Has the target a key just when the resource is repeated?
    fn expansion(&self, import: &Import, resource: &Resource, path: &ModuleAddr, key: &InstanceKey) -> Diags {
        let config = self
            .tree
            .members
            .get(path)
            .and_then(|member| member.module.resources.get(resource));
        let Some(config) = config else { return Diags::new() };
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

fn id_faults(id: &Expr, scope: &StaticScope<'_, '_>) -> Diags {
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
