//! Replaces the `import` blocks of a configuration with the import that the caller requests.
//!
//! `ashlar import` and an Import Operation pass their address and ID as an `import` block in a generated file, whose
//! name has angle brackets, such as `<operation>.tf`. They import only that object, so the configuration's own blocks
//! must neither conflict with the request nor be evaluated.
//!
//! Behavior reference: Terraform `internal/terraform/context_import.go`.

use std::{collections::BTreeMap, slice, sync::Arc};

use ashlar_config::{Files, Tree};
use ashlar_plan::Hooks;

use crate::{
    context::RunContext,
    modules::{Modules, RootModule},
};

/// The name and text of the generated file.
pub(super) struct RequestedImport((Arc<str>, Arc<str>));

impl RequestedImport {
    /// Removes the generated file from `files`, if the plan is read-only and has one.
    pub(super) fn take(files: &mut Files, hooks: &dyn Hooks) -> Option<Self> {
        let is_generated = |name: &str| name.starts_with('<') && name.ends_with(">.tf");
        let file = files.pop_if(|(name, _)| hooks.only_reads() && is_generated(name))?;
        Some(Self(file))
    }

    /// Makes the request the only import of `tree`.
    pub(super) fn replace_imports(self, tree: &mut Tree, context: &mut RunContext<'_>) {
        let inputs = BTreeMap::new();
        let root = RootModule::new(slice::from_ref(&self.0), tree.root().dialect, &inputs);
        let (request, _) = context.load(root, &Modules::Beside);

        for (path, member) in &mut tree.members {
            if path.is_root() {
                member.module.imports.clone_from(&request.root().imports);
            } else {
                member.module.imports.clear();
            }
        }
    }
}
