//! Determines the provider configuration of each resource, following inheritance and `providers` arguments.
//!
//! - `resolve`: finds the configuration that each resource and action uses, by following module calls toward the root
//! - `bindings`: checks where each configuration name in a module, such as `aws.west`, comes from
//! - `names`: warns about a provider that has more than one local name
//! - `missing`: reports references to configurations and providers that do not exist

mod bindings;
pub(crate) mod missing;
mod names;
pub(crate) mod resolve;

use ashlar_addr::LocalProvider;
use ashlar_diag::{Diag, Diags, Span};
use ashlar_syntax::{Expr, Step};
use ashlar_value::Dialect;

use crate::model::{Module, ModuleCall, ProviderBlock, Tree};

/// Checks how provider configurations are declared and passed between modules.
pub(crate) fn check(tree: &Tree) -> Diags {
    let mut diags = Diags::new();
    for (path, member) in &tree.members {
        let module = &member.module;
        diags.extend(names::check(module));
        diags.extend(check_instance_keys(module));

        if !module.providers.values().all(is_proxy)
            && let Some(span) = tree.enclosing_calls(path).find_map(repetition_span)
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
            diags.push(Diag::error(summary, detail).at(span));
        }

        diags.extend(bindings::check(tree, path, module));
    }
    diags
}

/// Whether the block is empty. Before `configuration_aliases` existed, a module used such a *proxy* block to declare
/// that its caller passes the configuration.
fn is_proxy(block: &ProviderBlock) -> bool {
    block.body.is_empty() && block.version.is_none() && block.for_each.is_none()
}

/// A reference to a provider configuration in a `module` or `resource` block.
struct ProviderUse<'m> {
    block_type: &'static str,
    /// The `for_each` argument of the block that contains the reference.
    block_for_each: Option<&'m Expr>,
    local: &'m LocalProvider,
    key: Option<&'m Expr>,
    span: Span,
}

fn check_instance_keys(module: &Module) -> Diags {
    let mut diags = Diags::new();
    for call in module.calls.values() {
        for passed in &call.providers {
            let reference = ProviderUse {
                block_type: "module",
                block_for_each: call.for_each.as_ref(),
                local: &passed.parent.local,
                key: passed.parent.key.as_ref(),
                span: passed.parent.span,
            };
            diags.extend(reference.check_key(module));
        }
    }

    for config in module.resources.values() {
        let Some(span) = config.provider_span else {
            continue;
        };
        let reference = ProviderUse {
            block_type: "resource",
            block_for_each: config.for_each.as_ref(),
            local: &config.local_provider,
            key: config.provider_key.as_ref(),
            span,
        };
        diags.extend(reference.check_key(module));
    }
    diags
}

impl ProviderUse<'_> {
    /// Checks that the reference has an instance key exactly if its configuration uses `for_each`.
    fn check_key(&self, module: &Module) -> Option<Diag> {
        let local = self.local;
        let block = module.providers.get(local);
        let provider_for_each = block.and_then(|block| block.for_each.as_ref());

        let (detail, span) = match (self.key, provider_for_each) {
            (None, None) => return None,
            (Some(_), Some(provider_for_each)) => return self.check_distinct_for_each(provider_for_each),
            (Some(_), None) if block.is_none_or(is_proxy) => (
                format!(
                    "An instance key requires a provider block with for_each, but this module has no \
                     provider block for {local}."
                ),
                self.span,
            ),
            (Some(key), None) => (
                format!("The provider block for {local} does not use for_each. Remove the instance key."),
                key.span,
            ),
            (None, Some(_)) => (
                format!(
                    "The provider block for {local} uses for_each. Select an instance with {local}[KEY]."
                ),
                self.span,
            ),
        };
        let summary = format!("Invalid {} provider configuration", self.block_type);
        Some(Diag::error(summary, detail).at(span))
    }

    /// Warns if the `module` or `resource` block has the same `for_each` reference as its `provider` block.
    fn check_distinct_for_each(&self, provider_for_each: &Expr) -> Option<Diag> {
        let for_each = self.block_for_each?;
        if !same_reference(for_each, provider_for_each) {
            return None;
        }

        let detail = "This block and its provider use the same for_each value. Removing an \
                      element would also remove the provider instance that is needed to destroy its \
                      resources. Use a separate collection for the provider.";
        let summary = format!("Provider configuration for_each matches {}", self.block_type);
        Some(Diag::warning(summary, detail).at(for_each.span))
    }
}

/// Whether both expressions are the same reference, without any index.
fn same_reference(left: &Expr, right: &Expr) -> bool {
    let names = |expr: &Expr| {
        let traversal = expr.as_traversal()?;
        let steps = traversal.steps.iter().map(|step| match step {
            Step::Attr { name, .. } => Some(name.clone()),
            Step::Index { .. } => None,
        });
        std::iter::once(Some(traversal.root.name.clone()))
            .chain(steps)
            .collect::<Option<Vec<_>>>()
    };
    names(left).is_some_and(|left| names(right) == Some(left))
}

/// The range of a call's `count`, `for_each`, `enabled` or `depends_on`.
fn repetition_span(call: &ModuleCall) -> Option<Span> {
    let enabled = call.enabled.as_ref().map(|attribute| &attribute.expr);
    if let Some(expr) = call.count.as_ref().or(call.for_each.as_ref()).or(enabled) {
        return Some(expr.span);
    }

    let dependency = call.depends_on.as_ref()?.first();
    Some(dependency.map_or(call.header, |first| first.traversal.span()))
}
