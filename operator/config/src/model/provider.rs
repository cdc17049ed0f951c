//! Provider requirements and configurations.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_addr::{Constraints, Provider};
use ashlar_diag::Span;
use ashlar_syntax::{Body, Expr};
use ashlar_value::Value;

/// An entry of `required_providers`.
#[derive(Clone, Debug)]
pub struct RequiredProvider {
    /// The source address.
    pub source: Provider,
    /// The version constraint as written, if any.
    pub version: Option<(Arc<str>, Span)>,
    /// The aliases of the configurations that a caller must pass. `None` is the default configuration.
    pub aliases: Vec<Option<Arc<str>>>,
    /// The source range of the entry.
    pub declared: Span,
}

/// A `provider` block.
#[derive(Clone, Debug)]
pub struct ProviderBlock {
    /// The arguments for the provider itself.
    pub body: Body,
    /// The deprecated `version` argument: the constraint as written.
    pub version: Option<(Arc<str>, Span)>,
    /// The `for_each` argument (OpenTofu).
    pub for_each: Option<Expr>,
    /// The evaluated `for_each`, by key. It is `None` until the tree is loaded, and if the value is unknown.
    pub instances: Option<BTreeMap<Arc<str>, Value>>,
    /// The block's header.
    pub header: Span,
}

/// A `provider_meta` block.
#[derive(Clone, Debug)]
pub struct ProviderMeta {
    /// The arguments, which are all constants.
    pub body: Body,
    /// The source range of the provider's name.
    pub provider: Span,
    /// The block's header.
    pub header: Span,
}

/// Combines the version constraints of each provider, in order.
pub(super) fn combine_constraints(
    entries: impl Iterator<Item = (Provider, Constraints)>,
) -> BTreeMap<Provider, Constraints> {
    let mut requirements = BTreeMap::<Provider, Constraints>::new();
    for (provider, constraints) in entries {
        let combined = requirements.entry(provider).or_default();
        *combined = std::mem::take(combined).and(&constraints);
    }
    requirements
}
