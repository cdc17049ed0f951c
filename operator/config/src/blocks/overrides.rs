//! Merges each block of an override file into the matching block of the regular files.
//!
//! An argument is replaced only if the override sets it. Nested blocks replace all blocks of the same type.
//! The [`Overlay`] implementation of a field's type defines how it merges, so a block only lists its fields.

use std::{collections::BTreeSet, sync::Arc};

use ashlar_addr::{LocalProvider, Mode, Resource};
use ashlar_diag::{Diag, Span};
use ashlar_eval::Variable;
use ashlar_syntax::{Block, Expr, ExprKind};
use ashlar_value::convert;

use super::ModuleBuilder;
use crate::model::{
    ActionConfig, DependsOn, IgnoreChanges, Local, ModuleCall, Output, ProviderBlock, ResourceConfig,
};

/// Names of the arguments that a block sets.
pub(crate) type ArgumentNames = BTreeSet<Arc<str>>;

/// The error for a block type that an override file cannot contain.
pub(crate) fn override_not_allowed(block: &Block) -> Diag {
    let kind = &block.kind.name;
    let detail = format!("An override file cannot contain {kind} blocks. Edit the original block instead.");
    Diag::error(format!("Can't override {kind} blocks"), detail).at(block.header())
}

/// Merges one field of an override, the `patch`, into the same field of the original block.
///
/// It is implemented for the types that have a value for "not set": `None`, an empty list, or a `Broken` expression. A
/// patch with that value changes nothing.
trait Overlay {
    fn overlay(&mut self, patch: Self);
}

impl<T> Overlay for Option<T> {
    fn overlay(&mut self, patch: Self) {
        *self = patch.or(self.take());
    }
}

impl<T> Overlay for Vec<T> {
    fn overlay(&mut self, patch: Self) {
        if !patch.is_empty() {
            *self = patch;
        }
    }
}

impl Overlay for Expr {
    fn overlay(&mut self, patch: Self) {
        if !matches!(patch.kind, ExprKind::Broken) {
            *self = patch;
        }
    }
}

/// Merges the listed fields of `patch` into `base`.
///
/// In `merge!(base, patch; a, b; condition => [c, d])`, the fields `a` and `b` are merged by [`Overlay`]. The fields
/// `c` and `d` are replaced together, and only if the condition holds.
macro_rules! merge {
    ($base:expr, $patch:expr; $($field:ident),* $(; $when:expr => [$($member:ident),+])*) => {
        $($base.$field.overlay($patch.$field);)*
        $(if $when { $($base.$member = $patch.$member;)+ })*
    };
}

/// Converts the default of a merged variable to its type, and describes any conflicts.
fn reconcile_default(variable: &mut Variable) -> Vec<String> {
    let mut conflicts = Vec::new();
    let Some(default) = &mut variable.default else {
        return conflicts;
    };

    let is_forbidden_null = !variable.nullable && default.is_null();
    match convert(default, &variable.ty) {
        Ok(converted) => *default = converted,
        Err(error) => conflicts.push(format!(
            "After the override is applied, the default value does not match the variable's type: {}.",
            error.message
        )),
    }
    if is_forbidden_null {
        conflicts.push("The default value cannot be null when nullable = false.".to_owned());
    }
    conflicts
}

impl ModuleBuilder {
    fn missing_base(&mut self, summary: &'static str, object: &str, span: Span) {
        let detail = format!(
            "Cannot override {object} because no regular configuration file declares it. Check the name, or \
             move the declaration out of the override file."
        );
        self.error(summary, detail, span);
    }

    fn reject_depends_on(&mut self, dependencies: &[DependsOn]) {
        if let Some(first) = dependencies.first() {
            let detail = "An override file cannot set depends_on. Edit the original block instead.";
            self.error("Unsupported override", detail, first.traversal.span());
        }
    }

    pub(crate) fn override_variable(&mut self, patch: Variable, set: &ArgumentNames) {
        let Some(base) = self.module.variables.get_mut(&patch.name) else {
            let object = format!("variable {:?}", &*patch.name);
            let summary = "Missing base variable declaration to override";
            return self.missing_base(summary, &object, patch.declared);
        };

        // As in Terraform, the defaults of optional attributes are not overridden.
        merge!(base, patch; default;
            set.contains("const") => [constant, never_constant];
            set.contains("description") => [description];
            set.contains("ephemeral") => [ephemeral];
            set.contains("nullable") => [nullable];
            set.contains("sensitive") => [sensitive];
            set.contains("type") => [ty, parse]);

        for detail in reconcile_default(base) {
            self.error("Invalid default value for variable", detail, patch.declared);
        }
    }

    pub(crate) fn override_local(&mut self, name: &Arc<str>, patch: Local, span: Span) {
        match self.module.locals.get_mut(name) {
            Some(base) => *base = patch,
            None => {
                let object = format!("local value {name:?}");
                self.missing_base("Missing base local value definition to override", &object, span);
            }
        }
    }

    pub(crate) fn override_output(&mut self, name: &Arc<str>, patch: Output, set: &ArgumentNames) {
        let Some(base) = self.module.outputs.get_mut(name) else {
            let object = format!("output {name:?}");
            return self.missing_base(
                "Missing base output definition to override",
                &object,
                patch.header,
            );
        };

        merge!(base, patch; description, value;
            set.contains("ephemeral") => [ephemeral];
            set.contains("sensitive") => [sensitive];
            set.contains("type") => [ty, defaults]);
        self.reject_depends_on(&patch.depends_on);
    }

    pub(crate) fn override_call(&mut self, name: Arc<str>, patch: ModuleCall) {
        let Some(base) = self.module.calls.get_mut(&name) else {
            let object = format!("module {:?}", &*name);
            return self.missing_base("Missing module call to override", &object, patch.header);
        };

        merge!(base, patch; body, count, enabled, for_each, providers, source, version);
        self.reject_depends_on(patch.depends_on.as_deref().unwrap_or_default());
    }

    pub(crate) fn override_provider(&mut self, local: LocalProvider, patch: ProviderBlock) {
        match self.module.providers.get_mut(&local) {
            Some(base) => {
                merge!(base, patch; body, for_each, version);
            }
            // An empty default configuration always exists implicitly.
            None if local.alias.is_none() => {
                self.module.providers.insert(local, patch);
            }
            None => {
                let object = format!("provider configuration {local}");
                let summary = "Missing base provider configuration for override";
                self.missing_base(summary, &object, patch.header);
            }
        }
    }

    pub(crate) fn override_resource(&mut self, resource: Resource, patch: ResourceConfig) {
        let summary = match resource.mode {
            Mode::Managed => "Missing resource to override",
            Mode::Data => "Missing data resource to override",
            // Terraform ignores overrides of these modes.
            Mode::Ephemeral | Mode::List => return,
        };
        let Some(base) = self.module.resources.get_mut(&resource) else {
            return self.missing_base(summary, &resource.to_string(), patch.header);
        };

        merge!(base, patch; body, count, for_each;
            patch.is_provider_named => [is_provider_named, local_provider, provider_key, provider_span]);

        let lifecycle = &mut base.lifecycle;
        let lifecycle_patch = patch.lifecycle;
        merge!(lifecycle, lifecycle_patch; enabled);
        if resource.mode == Mode::Managed {
            let sets_prevent_destroy =
                lifecycle_patch.prevent_destroy.is_some() || lifecycle_patch.prevent_destroy_when.is_some();
            // An override cannot narrow `ignore_changes = all`.
            let sets_ignore_changes = !matches!(
                (&lifecycle.ignore_changes, &lifecycle_patch.ignore_changes),
                (IgnoreChanges::All, _) | (_, IgnoreChanges::None)
            );
            merge!(lifecycle, lifecycle_patch; action_triggers, create_before_destroy, destroy;
                sets_prevent_destroy => [prevent_destroy, prevent_destroy_when];
                sets_ignore_changes => [ignore_changes, ignored]);
            merge!(base, patch; connection, provisioners);
        }

        self.reject_depends_on(&patch.depends_on);
    }

    pub(crate) fn override_action(&mut self, key: (Arc<str>, Arc<str>), patch: ActionConfig) {
        let Some(base) = self.module.actions.get_mut(&key) else {
            let object = format!("action.{}.{}", key.0, key.1);
            return self.missing_base("Missing resource to override", &object, patch.header);
        };

        merge!(base, patch; body, count, for_each;
            patch.is_provider_named => [is_provider_named, local_provider]);
    }
}
