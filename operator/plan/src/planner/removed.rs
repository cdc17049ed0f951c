//! `removed` blocks, which determine whether orphaned objects are destroyed or forgotten.
//!
//! Behavior reference: Terraform `internal/refactoring/remove_statement.go`.

use std::collections::BTreeMap;

use ashlar_addr::{AbsResource, ConfigResource, Module as ModuleAddr};
use ashlar_config::Tree;
use ashlar_diag::{Diag, Diags};

/// The `destroy` setting for each address in a `removed` block.
#[derive(Debug, Default)]
pub(crate) struct RemovedBlocks {
    resources: BTreeMap<ConfigResource, bool>,
    modules: BTreeMap<ModuleAddr, bool>,
}

impl RemovedBlocks {
    pub(crate) fn of(tree: &Tree) -> Self {
        let mut blocks = Self::default();
        // Parent modules come first, so their blocks take precedence.
        for (path, member) in &tree.members {
            for removed in &member.module.removed {
                let module = ModuleAddr(path.0.iter().chain(&*removed.module.0).cloned().collect());
                match &removed.resource {
                    Some(resource) => {
                        let resource = resource.within_config(module);
                        blocks.resources.entry(resource).or_insert(removed.destroy);
                    }
                    None => {
                        blocks.modules.entry(module).or_insert(removed.destroy);
                    }
                }
            }
        }
        blocks
    }

    /// Reports removed resources and modules that are still declared.
    pub(crate) fn validate(&self, tree: &Tree) -> Diags {
        let resources = self.resources.keys().filter_map(|resource| {
            let config = tree.resource(resource)?;
            let detail = format!(
                "A removed block refers to {resource}, which is still declared. Delete either the \
                 resource block or the removed block."
            );
            Some(Diag::error("Removed resource still exists", detail).at(config.header))
        });
        let modules = self.modules.keys().filter_map(|module| {
            let (_, call) = tree.call(module)?;
            let detail = format!(
                "A removed block refers to {module}, which is still declared. Delete either the \
                    module block or the removed block."
            );
            Some(Diag::error("Removed module still exists", detail).at(call.header))
        });
        resources.chain(modules).collect()
    }

    /// Whether to destroy the objects of an orphaned resource, or `None` if no block applies to it.
    pub(crate) fn destroys(&self, resource: &AbsResource) -> Option<bool> {
        let config = resource.config();
        let enclosing = self
            .modules
            .iter()
            .filter(|(module, _)| config.module.0.starts_with(&module.0));
        let settings = enclosing.map(|(_, destroy)| *destroy);
        settings
            .chain(self.resources.get(&config).copied())
            .reduce(|one, other| one && other)
    }
}
