//! `removed` blocks, which determine whether orphaned objects are destroyed or forgotten.
//!
//! Behavior reference: Terraform `internal/refactoring/remove_statement.go`.

use std::collections::BTreeMap;

use ashlar_addr::{AbsResource, Module as ModuleAddr, Resource};
use ashlar_config::Tree;
use ashlar_diag::{Diag, Diags};

use crate::model::{Action, Change};

/// The `destroy` setting for each address in a `removed` block. An address without a resource names the whole module.
#[derive(Debug, Default)]
pub(crate) struct RemovedBlocks(BTreeMap<(ModuleAddr, Option<Resource>), bool>);

impl RemovedBlocks {
    pub(crate) fn of(tree: &Tree) -> Self {
        let mut settings = BTreeMap::new();
        for (path, member) in &tree.members {
            for block in &member.module.removed {
                let module = ModuleAddr([&*path.0, &*block.module.0].concat().into());
                settings
                    .entry((module, block.resource.clone()))
                    .or_insert(block.destroy);
            }
        }
        Self(settings)
    }

    /// Reports removed resources and modules that are still declared.
    pub(crate) fn validate(&self, tree: &Tree) -> Diags {
        let errors = self.0.keys().filter_map(|(module, resource)| {
    let resource = resource.as_ref().map(|name| name.within_config(module.clone()));
    let (kind, header, subject) = match resource {
        Some(resource) => ("resource", tree.resource(&resource)?.header, resource.to_string()),
None => {
let (_, call) = tree.call(module)?;
("module", call.header, module.to_string())
}
    };
    let detail = format!(
                "A removed block refers to {subject}, which is still declared. Delete either the {kind} block \
                 or the removed block."
    );
    Some(Diag::error(format!("Removed {kind} still exists"), detail).at(header))
});
        errors.collect()
    }

    /// Whether to destroy the objects of an orphaned resource, or `None` if no block applies to it.
    ///
    /// A `removed` block applies if it names the resource or an enclosing module. If any of them sets `destroy = false`,
    /// the objects are not destroyed.
    pub(crate) fn destroys(&self, resource: &AbsResource) -> Option<bool> {
        let module = resource.module.config();
        std::iter::successors(Some(module.clone()), ModuleAddr::parent)
            .map(|enclosing| (enclosing, None))
            .chain([(module, Some(resource.resource.clone()))])
            .filter_map(|subject| self.0.get(&subject).copied())
            .reduce(|a, b| a && b)
    }
}

/// The warning about objects that are removed from the state without being destroyed.
pub(super) fn forget_warning(changes: &[Change]) -> Option<Diag> {
    let lines: Vec<String> = changes
        .iter()
        .filter(|change| matches!(change.action, Action::Forget | Action::ForgetThenCreate))
        .map(|change| format!("\n - {}", change.address))
        .collect();
    if lines.is_empty() {
        return None;
    }

    let detail = format!(
        "These objects will continue to exist, but with no entry in the state. Only an import brings them \
         back under management:{}",
        lines.concat()
    );
    Some(Diag::warning(
        "Some objects will no longer be managed by Terraform",
        detail,
    ))
}
