//! Which provider configuration each resource uses, through calls of modules that hand configurations over.
//!
//! `bindings` checks each configuration name, `names` checks local provider names, `resolve` follows the calls, and
//! `missing` reports the configurations that it did not find.

mod bindings;
mod missing;
mod names;
mod resolve;

use ashlar_addr::{LocalProvider, Module as ModuleAddr};
use ashlar_diag::{Diag, Diags, Span};
use ashlar_syntax::{Expr, Step};
use ashlar_value::Dialect;

pub use self::missing::{missing_configurations, missing_provider};
pub(crate) use self::resolve::resolve;
use crate::{Module, model::ProviderBlock, tree::Tree};

/// Faults of how configurations are declared and handed over.
pub(crate) fn check(tree: &Tree) -> Diags {
    let mut diags = Diags::new();
    for (path, member) in &tree.members {
        let module = &member.module;
        diags.extend(names::check(module));
        diags.extend(key_faults(module));
        if !module.providers.values().all(is_proxy)
            && let Some(place) = repeated(tree, path)
        {
            let detail = format!(
                "{path} contains provider blocks, so it and its parent modules cannot use count, for_each \
                 or depends_on. Move the provider blocks to the root module and pass them with the \
                 providers argument."
            );
            let summary = match module.dialect {
                Dialect::Terraform => "Module is incompatible with count, for_each, and depends_on",
                Dialect::OpenTofu => "Module is incompatible with count, for_each, enabled and depends_on",
            };
            diags.push(Diag::error(summary, detail).at(place));
        }
        diags.extend(bindings::check(tree, path, module));
    }
    diags
}

/// An empty block in a called module once meant that a configuration is to be handed over.
fn is_proxy(block: &ProviderBlock) -> bool {
    block.body.is_empty() && block.version.is_none() && block.for_each.is_none()
}

/// Faults of keys that name one of several configurations.
fn key_faults(module: &Module) -> Diags {
    let mut diags = Diags::new();
    let mut judge =
        |what: &str, local: &LocalProvider, place: Span, key: Option<&Expr>, repeated: Option<&Expr>| {
            let block = module.providers.get(local);
            let several = block.and_then(|block| block.for_each.as_ref());
            let (detail, place) = match (key, several) {
                (Some(key), Some(several)) => {
                    if repeated.is_some_and(|own| same_reference(own, several)) {
                        let detail = "This block and its provider use the same for_each value. Removing an \
                        element would also remove the provider instance that is needed to destroy its \
                        resources. Use a separate collection for the provider.";
                        let summary = format!("Provider configuration for_each matches {what}");
                        diags.push(
                            Diag::warning(summary, detail).at(repeated.map_or(key.span, |own| own.span)),
                        );
                    }
                    return;
                }
                (None, None) => return,
                (Some(_), None) if block.is_none_or(is_proxy) => (
                    format!(
                        "An instance key requires a provider block with for_each, but this module has no \
                     provider block for {local}."
                    ),
                    place,
                ),
                (Some(key), None) => (
                    format!("The provider block for {local} does not use for_each. Remove the instance key."),
                    key.span,
                ),
                (None, Some(_)) => (
                    format!(
                        "The provider block for {local} uses for_each. Select an instance with {local}[KEY]."
                    ),
                    place,
                ),
            };
            diags.push(Diag::error(format!("Invalid {what} provider configuration"), detail).at(place));
        };
    for call in module.calls.values() {
        for passed in &call.providers {
            let given = &passed.parent;
            judge(
                "module",
                &given.local,
                given.span,
                given.key.as_ref(),
                call.for_each.as_ref(),
            );
        }
    }
    for config in module.resources.values() {
        if let Some(place) = config.provider_span {
            let key = config.provider_key.as_ref();
            judge(
                "resource",
                &config.local_provider,
                place,
                key,
                config.for_each.as_ref(),
            );
        }
    }
    diags
}

/// Are both the same reference?
fn same_reference(one: &Expr, other: &Expr) -> bool {
    let words = |expr: &Expr| {
        let traversal = expr.as_traversal()?;
        let steps = traversal.steps.iter().map(|step| match step {
            Step::Attr { name, .. } => Some(name.clone()),
            Step::Index { .. } => None,
        });
        std::iter::once(Some(traversal.root.name.clone()))
            .chain(steps)
            .collect::<Option<Vec<_>>>()
    };
    words(one).is_some_and(|one| words(other) == Some(one))
}

/// The place of the count, for_each or depends_on nearest around a module.
fn repeated(tree: &Tree, path: &ModuleAddr) -> Option<Span> {
    let mut path = path.clone();
    while let Some((parent, call)) = tree.call(&path) {
        let place = call
            .count
            .as_ref()
            .or(call.for_each.as_ref())
            .or(call.enabled.as_ref().map(|attribute| &attribute.expr))
            .map(|expr| expr.span)
            .or(call
                .depends_on
                .as_ref()
                .map(|waits| waits.first().map_or(call.header, |first| first.traversal.span())));
        if place.is_some() {
            return place;
        }
        path = parent;
    }
    None
}
