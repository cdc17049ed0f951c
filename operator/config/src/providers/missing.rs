//! References to provider configurations that do not exist.
//!
//! Terraform reports these when it validates or plans, not when it loads the configuration.

use ashlar_addr::{Constraints, InstanceKey, Provider, ProviderConfig};
use ashlar_diag::{Diag, Diags};

use crate::model::{PassedProvider, Tree};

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
    for (_, resource) in tree.root().undeclared_imports() {
        let resource = resource.within_config(ashlar_addr::Module::root());
        if let Some(config) = tree.provider_of_undeclared_import(&resource) {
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
            let required = ProviderConfig {
                module: parent.clone(),
                provider: member.module.source_of(&passed.child.local.name),
                alias: passed.parent.local.alias.clone(),
                key: InstanceKey::None,
            };
            let name = &passed.parent.local;
            let supplies = |entry: &PassedProvider| {
                let local = &entry.child.local;
                local.alias == required.alias && caller.source_of(&local.name) == required.provider
            };
            let mut declared = caller.required_providers.values();
            let (is_supplied, advice) = match tree.call(&parent) {
                Some((_, outer)) => (
                    outer.providers.iter().any(supplies),
                    format!("Add {name} to the providers argument of the block that calls {parent}"),
                ),
                None if required.alias.is_some() => (false, format!("Add a provider block for {name}")),
                None => (
                    declared.any(|entry| entry.source == required.provider),
                    format!("Add {} to required_providers", required.provider.for_display()),
                ),
            };
            (!is_supplied && caller.provider_block(&required).is_none()).then(|| {
                let detail = format!(
                    "The providers argument of {path} passes {name}, but the calling module has no such \
                     configuration of {}. {advice}, or correct the argument.",
                    required.provider.for_display()
                );
                Diag::error(format!("missing provider {required}"), detail)
            })
        })
    })
}

const INVALID_BUILTIN: &str = "Invalid dependency on built-in provider";

/// Reports requirements that no installation can satisfy.
pub(crate) fn unavailable_providers(tree: &Tree) -> Diags {
    let check = |(provider, constraints): (Provider, Constraints)| {
        let (summary, problem) = if provider.is_legacy() {
            (
                "Invalid legacy provider address",
                format!(
                    "has no namespace. Use its full source address, such as hashicorp/{}",
                    provider.name
                ),
            )
        } else if provider.is_builtin() && provider != Provider::builtin() {
            (
                INVALID_BUILTIN,
                format!(
                    "does not exist. The only built-in provider is {}",
                    Provider::builtin()
                ),
            )
        } else if provider.is_builtin() && !constraints.is_empty() {
            (
                INVALID_BUILTIN,
                "is built in and has no versions. Remove its version constraint".to_owned(),
            )
        } else {
            return None;
        };
        let mut members = tree.members.iter();
        let (path, _) = members.find(|(_, member)| {
            let required = member.module.requirements().remove(&provider);
            required.is_some_and(|required| required.is_empty() == constraints.is_empty())
        })?;
        let module = if path.is_root() {
            "the root module".to_owned()
        } else {
            path.to_string()
        };
        let detail = format!(
            "Provider {}, required by {module}, {problem}.",
            provider.for_display()
        );
        Some(Diag::error(summary, detail))
    };
    tree.requirements().into_iter().filter_map(check).collect()
}
