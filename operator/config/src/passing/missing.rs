//! References to provider configurations that do not exist.
//!
//! Terraform reports these when it validates or plans, not when it loads the configuration.

use ashlar_addr::{InstanceKey, ProviderConfig};
use ashlar_diag::{Diag, Diags};

use crate::tree::Tree;

/// Reports the first configuration that is passed to a module without existing, or else every use of a missing one.
pub fn missing_configurations(tree: &Tree) -> Diags {
    if let Some(error) = missing_provider(tree) {
        return error.into();
    }
    let mut diags = Diags::new();
    let mut check = |user: &dyn std::fmt::Display, config: &ProviderConfig| {
        let is_implied = config.module.is_root() && config.alias.is_none();
        if !is_implied && tree.provider_block(config).is_none() {
            let detail = format!(
                "{user} uses the provider configuration {config}, which no provider block declares. Add the \
                 block, or change the provider argument."
            );
            diags.push(Diag::error("Provider configuration not present", detail));
        }
    };
    for (path, member) in &tree.members {
        for (resource, config) in &member.module.resources {
            check(&resource.within_config(path.clone()), &config.provider_config);
        }
        for ((kind, name), action) in &member.module.actions {
            let dot = if path.is_root() { "" } else { "." };
            check(
                &format_args!("{path}{dot}action.{kind}.{name}"),
                &action.provider_config,
            );
        }
    }
    for (_, resource) in tree.root().made_up() {
        let resource = resource.within_config(ashlar_addr::Module::root());
        if let Some(config) = tree.provider_of_made_up(&resource) {
            check(&resource, &config);
        }
    }
    diags
}

/// Reports the first entry of a `providers` argument that the calling module cannot supply. An inherited configuration
/// cannot be passed explicitly.
pub fn missing_provider(tree: &Tree) -> Option<Diag> {
    tree.members.iter().find_map(|(path, member)| {
        let (parent, call) = tree.call(path)?;
        let caller = &tree.members.get(&parent)?.module;
        call.providers.iter().find_map(|passed| {
            let wanted = ProviderConfig {
                module: parent.clone(),
                provider: member.module.source_of(&passed.child.local.name),
                alias: passed.parent.local.alias.clone(),
                key: InstanceKey::None,
            };
            let name = &passed.parent.local;
            let (is_supplied, advice) = match tree.call(&parent) {
                Some((_, outer)) => (
                    outer
                        .providers
                        .iter()
                        .map(|entry| &entry.child.local)
                        .any(|local| {
                            local.alias == wanted.alias && caller.source_of(&local.name) == wanted.provider
                        }),
                    format!("Add {name} to the providers argument of the block that calls {parent}"),
                ),
                None if wanted.alias.is_some() => (false, format!("Add a provider block for {name}")),
                None => (
                    caller
                        .required_providers
                        .values()
                        .any(|entry| entry.source == wanted.provider),
                    format!("Add {} to required_providers", wanted.provider.for_display()),
                ),
            };
            (!is_supplied && caller.own_block(&wanted).is_none()).then(|| {
                let detail = format!(
                    "The providers argument of {path} passes {name}, but the calling module has no such \
                     configuration of {}. {advice}, or correct the argument.",
                    wanted.provider.for_display()
                );
                Diag::error(format!("missing provider {wanted}"), detail)
            })
        })
    })
}
