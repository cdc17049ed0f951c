//! Locates the declarations and version constraints of providers, for error messages.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_addr::Provider;
use ashlar_config::{Module, Tree};
use ashlar_diag::{Diag, Sources, Span};

/// Adds the provider's first declaration to an error about the provider. There is no declaration if only the state uses
/// the provider.
///
/// The span becomes the error's `context`, not its `subject`, for two reasons. Terraform gives these errors no source
/// range. Also, the operator treats an error with a `subject` and no address as an invalid configuration, and does not
/// retry it.
pub(crate) fn with_declaration(tree: &Tree, provider: &Provider, mut diag: Diag) -> Diag {
    let mut members = tree.members.values();
    let declaration = members.find_map(|member| declaration(&member.module, provider));
    diag.context = diag.context.or(declaration);
    diag
}

/// The entry in `required_providers`, or else a block that implies the provider.
fn declaration(module: &Module, provider: &Provider) -> Option<Span> {
    let required = module
        .required_providers
        .iter()
        .map(|(name, entry)| (name, entry.declared));
    let configured = module
        .providers
        .iter()
        .map(|(local, block)| (&local.name, block.header));
    let resources = module
        .resources
        .values()
        .map(|resource| (&resource.local_provider.name, resource.header));
    let actions = module
        .actions
        .values()
        .map(|action| (&action.local_provider.name, action.header));

    let mut uses = required.chain(configured).chain(resources).chain(actions);
    uses.find(|(name, _)| module.source_of(name) == *provider)
        .map(|(_, span)| span)
}

/// Describes each version constraint and where it is declared, for error messages.
pub(crate) fn describe_constraints(tree: &Tree, sources: &Sources) -> BTreeMap<Provider, Vec<String>> {
    let mut descriptions = BTreeMap::<Provider, Vec<String>>::new();
    for (path, member) in &tree.members {
        let module = &member.module;
        let requirer = if path.is_root() {
            "the root module".to_owned()
        } else {
            path.to_string()
        };

        let mut record = |provider: Provider, version: &Option<(Arc<str>, Span)>| {
            let Some((text, span)) = version else { return };
            let location = sources.resolve(*span).map_or(String::new(), |location| {
                format!(" ({} line {})", location.file, location.start.line)
            });
            descriptions
                .entry(provider)
                .or_default()
                .push(format!("{requirer}{location} requires {text}"));
        };

        for entry in module.required_providers.values() {
            record(entry.source.clone(), &entry.version);
        }
        for (local, block) in &module.providers {
            record(module.source_of(&local.name), &block.version);
        }
    }
    descriptions
}
