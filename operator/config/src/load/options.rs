//! The settings and the result of loading a module tree.

use ashlar_addr::Module as ModuleAddr;
use ashlar_diag::Diags;
use ashlar_syntax::Expr;
use ashlar_value::Dialect;

use super::core_version::VersionCheck;
use crate::{model::Tree, module::Files};

/// The settings of [`load_with`](crate::load_with).
#[derive(Clone)]
#[non_exhaustive]
pub struct LoadOptions {
    /// The language dialect.
    pub dialect: Dialect,
    /// The effect of an unmet version constraint in any module.
    pub version_check: VersionCheck,
    /// The query files of the root module.
    pub queries: Files,
}

impl LoadOptions {
    /// Settings without query files.
    pub fn new(dialect: Dialect, version_check: VersionCheck) -> Self {
        Self {
            dialect,
            version_check,
            queries: Files::new(),
        }
    }
}

/// The result of [`load_with`](crate::load_with).
#[non_exhaustive]
pub struct LoadOutcome {
    /// The loaded modules. After an error, the tree is incomplete and must not be planned.
    pub tree: Tree,
    /// Errors and warnings.
    pub diags: Diags,
    /// The provider sources and versions that are not literals, with their modules. The tree has only their values.
    pub provider_expressions: Vec<(ModuleAddr, Expr)>,
}
