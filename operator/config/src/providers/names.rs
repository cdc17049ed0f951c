//! Detects providers that a module refers to by more than one local name.
//!
//! A module can name a provider in `required_providers`, or use its *implied name* without declaring it: both `provider
//! "aws"` and the type `aws_instance` imply `hashicorp/aws`. With `amazon = { source = "hashicorp/aws" }`, that
//! provider then has two names, and loading warns about it.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_addr::{Mode, Provider, Resource};
use ashlar_diag::{Diag, Diags, Span};

use crate::{model::Module, parse::provider_name};

/// The references to one provider.
#[derive(Default)]
struct Mentions<'m> {
    /// Entries in `required_providers`.
    entries: Vec<(&'m Arc<str>, Span)>,
    /// A provider block uses the implied name.
    has_block: bool,
    /// Resources that use the implied name, which has no entry.
    resources: Vec<(&'m Resource, Span)>,
}

/// Groups the module's local names by provider, and warns about each provider that has several. Also rejects a resource
/// type that implies an invalid name.
pub(super) fn check(module: &Module) -> Diags {
    let mut diags = Diags::new();
    let mut index: BTreeMap<Provider, Mentions<'_>> = BTreeMap::new();
    for (name, entry) in &module.required_providers {
        let mentions = index.entry(entry.source.clone()).or_default();
        mentions.entries.push((name, entry.declared));
    }

    for local in module.providers.keys() {
        let provider = Provider::implied(&local.name);
        let is_exact = provider.name == local.name;
        index.entry(provider).or_default().has_block |= is_exact;
    }

    for (resource, config) in &module.resources {
        let name = &config.local_provider.name;
        let implied = !config.is_provider_named && resource.mode != Mode::Ephemeral;
        match provider_name::invalid_name_reason(name) {
            Some(reason) if implied => {
                let detail = format!(
                    "The resource type implies the provider name {name:?}, which is invalid: {reason}."
                );
                diags.push(Diag::error("Invalid provider local name", detail).at(config.header));
            }
            None if implied && !module.required_providers.contains_key(name) => {
                let mentions = index.entry(Provider::implied(name)).or_default();
                mentions.resources.push((resource, config.header));
            }
            _ => {}
        }
    }

    for (provider, mentions) in &index {
        mentions.report(provider, &mut diags);
    }
    diags
}

impl Mentions<'_> {
    fn report(&self, provider: &Provider, diags: &mut Diags) {
        let [(first, span), duplicates @ ..] = self.entries.as_slice() else {
            return;
        };

        let source = provider.for_display();
        let implied = &provider.name;
        let mut warn = |span: Span, detail: String| {
            diags.push(Diag::warning("Duplicate required provider", detail).at(span));
        };

        if self.has_block && *first != implied {
            let detail = format!(
                "The provider {source} is required as {first:?} and configured as {implied:?}. Use the same name."
            );
            warn(*span, detail);
        }

        for (_, span) in duplicates {
            let detail = format!(
                "Provider {source} appears in required_providers under two local names. Remove one of the entries."
            );
            warn(*span, detail);
        }

        for (resource, span) in &self.resources {
            for (name, _) in &self.entries {
                let detail = format!(
                    "{resource} uses the provider {source} by its implied name, but required_providers names \
                     it {name:?}. Use the same name, or set provider = {name} in the resource."
                );
                warn(*span, detail);
            }
        }
    }
}
