//! Checks where each provider configuration of a module comes from.
//!
//! A module can get a configuration from its own `provider` block, or *receive* it through the `providers` argument of
//! the `module` block that calls it. It *forwards* a configuration by naming it in a `providers` argument of its own.
//!
//! All facts about a name such as `aws.west` are collected in one [`Binding`], which is then checked in isolation.

use std::collections::BTreeMap;

use ashlar_addr::{LocalProvider, Module as ModuleAddr, Provider};
use ashlar_diag::{Diag, Diags, Span};
use ashlar_value::Dialect;

use super::is_proxy;
use crate::model::{Module, PassedProvider, Tree};

const UNDEFINED: &str = "Reference to undefined provider";
const MISSING: &str = "Missing required provider configuration";

/// The facts about one name of a provider configuration in one module.
#[derive(Default)]
struct Binding<'t> {
    /// `required_providers` declares the name.
    declared: bool,
    /// `configuration_aliases` lists the name.
    mandatory: bool,
    /// The module has a provider block that is not empty.
    configured: bool,
    /// The header of the module's provider block, if that block is empty.
    empty_block: Option<Span>,
    /// The caller's `providers` entry, and the provider that it supplies.
    received: Option<(&'t PassedProvider, Provider)>,
    /// The references that forward this configuration to child modules. They are collected only for a name without an
    /// alias.
    forwarded: Vec<Span>,
}

/// Checks every configuration name of `module`, which is at `path`.
pub(super) fn check(tree: &Tree, path: &ModuleAddr, module: &Module) -> Diags {
    let caller = tree.call(path).map(|(_, call)| call.header);
    let bindings: Vec<_> = collect(tree, path, module).into_iter().collect();

    let mut diags = Diags::new();
    // Each group has the configurations of one local provider name, such as `aws` and `aws.west`.
    for group in bindings.chunk_by(|(a, _), (b, _)| a.name == b.name) {
        for (local, binding) in group {
            let provider = module.source_of(&local.name);
            for span in &binding.forwarded {
                diags.extend(binding.check_forward(path, local, caller, *span));
            }
            diags.extend(binding.check_supply(path, local, caller, &provider));
            diags.extend(binding.check_received(path, module, &provider));
        }

        // A child module gets one warning for each provider, at its first empty block.
        let empty = group
            .iter()
            .filter_map(|(local, binding)| Some((binding.empty_block?, &local.name)));
        if caller.is_some()
            && let Some((span, name)) = empty.min()
        {
            let detail = format!(
                "The empty provider block for {name} has no effect. Remove it and declare the provider in \
                 required_providers, with any aliases in configuration_aliases."
            );
            diags.push(Diag::warning("Redundant empty provider block", detail).at(span));
        }
    }
    diags
}

fn collect<'t>(tree: &'t Tree, path: &ModuleAddr, module: &Module) -> BTreeMap<LocalProvider, Binding<'t>> {
    let mut table: BTreeMap<LocalProvider, Binding<'t>> = BTreeMap::new();
    for (name, required) in &module.required_providers {
        for alias in required.aliases.iter().cloned().chain([None]) {
            let mandatory = required.aliases.contains(&alias);
            let name = name.clone();
            let binding = table.entry(LocalProvider { name, alias }).or_default();
            binding.declared = true;
            binding.mandatory = mandatory;
        }
    }

    for (local, block) in &module.providers {
        let binding = table.entry(local.clone()).or_default();
        binding.empty_block = is_proxy(block).then_some(block.header);
        binding.configured = binding.empty_block.is_none();
    }

    for PassedProvider { parent, .. } in module.calls.values().flat_map(|call| &call.providers) {
        if parent.local.alias.is_none() {
            let binding = table.entry(parent.local.clone()).or_default();
            binding.forwarded.push(parent.span);
        }
    }

    if let Some((parent, call)) = tree.call(path)
        && let Some(parent) = tree.members.get(&parent)
    {
        for passed in &call.providers {
            // For `providers = { aws = other }`, the supplied provider is normally the caller's `other`. If the caller
            // also has `aws` in its `required_providers`, Terraform takes the provider from that entry instead.
            let child = &passed.child.local;
            let is_shadowed = module.dialect == Dialect::Terraform
                && child.alias.is_none()
                && parent.module.required_providers.contains_key(&child.name);
            let local = if is_shadowed { child } else { &passed.parent.local };
            let provider = parent.module.source_of(&local.name);
            table.entry(passed.child.local.clone()).or_default().received = Some((passed, provider));
        }
    }
    table
}

impl Binding<'_> {
    /// Reports a configuration that the module both defines and receives, or a mandatory one that has no origin.
    /// `caller` is the header of the calling `module` block, or `None` in the root module.
    fn check_supply(
        &self,
        path: &ModuleAddr,
        local: &LocalProvider,
        caller: Option<Span>,
        provider: &Provider,
    ) -> Option<Diag> {
        match (self.configured, &self.received) {
            (true, Some((passed, _))) => {
                let detail = format!(
                    "{path} has its own provider block for {local}. Remove that block, or remove {local} \
                     from the providers argument."
                );
                Some(Diag::error("Cannot override provider configuration", detail).at(passed.child.span))
            }
            (false, None) if self.mandatory => {
                let detail = format!(
                    "{path} requires a configuration of provider {} named {local}. Add {local} to the \
                     providers argument of this block.",
                    provider.for_display()
                );
                Some(Diag::error(MISSING, detail).at(caller?))
            }
            _ => None,
        }
    }

    /// Warns if the module forwards a default configuration, which is one without an alias, that it does not declare.
    /// Also warns if the module inherits that configuration implicitly instead of receiving it. `span` is the reference
    /// that forwards it.
    fn check_forward(
        &self,
        path: &ModuleAddr,
        local: &LocalProvider,
        caller: Option<Span>,
        span: Span,
    ) -> Option<Diag> {
        if self.configured {
            return None;
        }

        match (self.declared, &self.received) {
            (true, Some(_)) => None,
            (true, None) => {
                let detail = format!(
                    "{path} passes provider {local} to a child module but does not receive it explicitly. \
                     Add {local} to the providers argument of this block."
                );
                Some(Diag::warning(MISSING, detail).at(caller?))
            }
            (false, _) => {
                let detail = format!(
                    "This module does not declare provider {local}, so Ashlar assumes hashicorp/{local}. Add \
                     it to required_providers."
                );
                Some(Diag::warning(UNDEFINED, detail).at(span))
            }
        }
    }

    /// Reports a received configuration that the module does not declare, or that belongs to a provider other than
    /// `expected`.
    fn check_received(&self, path: &ModuleAddr, module: &Module, expected: &Provider) -> Diags {
        let Some((PassedProvider { child, parent }, actual)) = &self.received else {
            return Diags::new();
        };
        let local = &child.local;
        let mut diags = Diags::new();

        if !self.declared && self.empty_block.is_none() {
            let detail = format!(
                "{path} does not declare provider {local}. Add it to required_providers in that module."
            );
            let is_official =
                &*expected.host == Provider::DEFAULT_HOST && &*expected.namespace == "hashicorp";
            if is_official || !module.required_providers.contains_key(&local.name) {
                diags.push(Diag::warning(UNDEFINED, detail).at(child.span));
            } else {
                diags.push(Diag::error(UNDEFINED, detail).at(child.span));
            }
        }

        if actual != expected {
            let mut entries = module.required_providers.iter();
            let (span, advice) = match entries.find(|(_, entry)| entry.source == *actual) {
                Some((name, _)) => (
                    child.span,
                    format!("Use {name} in the key, because {path} declares that provider as {name}"),
                ),
                None => (
                    parent.span,
                    "Pass a matching configuration, or give both modules the same source in \
                     required_providers"
                        .to_owned(),
                ),
            };
            let detail = format!(
                "{path} needs {} for {local}, but receives {}. {advice}.",
                expected.for_display(),
                actual.for_display()
            );
            diags.push(Diag::error("Provider type mismatch", detail).at(span));
        }
        diags
    }
}
