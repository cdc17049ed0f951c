//! `module` blocks, and references to provider configurations.

use ashlar_addr::LocalProvider;
use ashlar_diag::{Diags, Span};
use ashlar_syntax::{Attribute, Body, Expr};

use super::DependsOn;

/// A `module` block.
#[derive(Clone, Debug)]
pub struct ModuleCall {
    /// The `source` argument. It is missing only in an invalid block.
    pub source: Option<Expr>,
    /// The version constraint for a registry module.
    pub version: Option<Expr>,
    /// The `count` argument.
    pub count: Option<Expr>,
    /// The `for_each` argument.
    pub for_each: Option<Expr>,
    /// The `enabled` lifecycle argument (OpenTofu).
    pub enabled: Option<Attribute>,
    /// The provider configurations that are passed to the module.
    pub providers: Vec<PassedProvider>,
    /// The explicit dependencies of the whole module, or `None` if the argument is not set.
    pub depends_on: Option<Vec<DependsOn>>,
    /// The errors for malformed `depends_on` entries. They are reported during validation.
    pub depends_on_faults: Diags,
    /// Whether deprecation warnings inside the module are suppressed.
    pub ignore_nested_deprecations: bool,
    /// The values of the module's variables.
    pub body: Body,
    /// The opening brace, where a missing argument is reported.
    pub open: Span,
    /// The block's header.
    pub header: Span,
}

impl ModuleCall {
    /// The instance keys of the provider configurations that are passed to the module (OpenTofu).
    pub fn provider_keys(&self) -> impl Iterator<Item = &Expr> {
        self.providers
            .iter()
            .filter_map(|passed| passed.parent.key.as_ref())
    }
}

/// An entry of `providers` in a `module` block.
#[derive(Clone, Debug)]
pub struct PassedProvider {
    /// The name in the child module.
    pub child: ProviderRef,
    /// The name in the calling module.
    pub parent: ProviderRef,
}

/// A reference to a provider configuration.
#[derive(Clone, Debug)]
pub struct ProviderRef {
    /// The local name and alias.
    pub local: LocalProvider,
    /// The instance key, if the configuration uses `for_each` (OpenTofu).
    pub key: Option<Expr>,
    /// The source range of the local name.
    pub span: Span,
}
