//! `removed` blocks, which determine whether orphaned objects are destroyed or forgotten.
//!
//! Behavior reference: Terraform `internal/refactoring/remove_statement.go`.

use std::collections::BTreeMap;

use ashlar_addr::{AbsResource, ConfigResource, Module as ModuleAddr};
use ashlar_config::Tree;
use ashlar_diag::{Diag, Diags};

/// The `destroy` setting for each address in a `removed` block.
#[derive(Debug, Default)]
pub(crate) struct RemovedBlocks {}

impl RemovedBlocks {
    pub(crate) fn of(tree: &Tree) -> Self {
        todo!()
    }

    /// Reports removed resources and modules that are still declared.
    pub(crate) fn validate(&self, tree: &Tree) -> Diags {
        todo!()
    }

    /// Whether to destroy the objects of an orphaned resource, or `None` if no block applies to it.
    pub(crate) fn destroys(&self, resource: &AbsResource) -> Option<bool> {
        todo!()
    }
}
