//! References to provider configurations that do not exist.
//!
//! Terraform reports these when it validates or plans, not when it loads the configuration.

use ashlar_addr::{Constraints, InstanceKey, Module as ModuleAddr, Provider, ProviderConfig};
use ashlar_diag::{Diag, Diags};

use crate::model::{Module, PassedProvider, Tree};

/// Reports references to provider configurations that do not exist.
///
/// If a `providers` argument passes such a configuration, only the first such entry is reported. Otherwise, there is an
/// error for each resource, action and import that uses one.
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
        let resource = resource.within_config(ModuleAddr::root());
        if let Some(config) = tree.provider_of_undeclared_import(&resource) {
            check(&resource, &config);
        }
    }
    diags
}

/// Reports the first entry of a `providers` argument that passes a configuration that the calling module does not have.
/// A configuration that the calling module only inherits implicitly does not count.
pub fn missing_provider(tree: &Tree) -> Option<Diag> {
    tree.members.iter().find_map(|(path, member)| {
        let (parent, call) = tree.call(path)?;
        let mut entries = call.providers.iter();
        entries.find_map(|passed| check_passed(tree, &parent, path, &member.module, passed))
    })
}

/// Checks that the module at `parent` has the configuration that it passes in the entry `passed`. The receiver is
/// `child`, the module at `path`.
fn check_passed(
    tree: &Tree,
    parent: &ModuleAddr,
    path: &ModuleAddr,
    child: &Module,
    passed: &PassedProvider,
) -> Option<Diag> {
    let caller = &tree.members.get(parent)?.module;
    let name = &passed.parent.local;
    let required = ProviderConfig {
        module: parent.clone(),
        provider: child.source_of(&passed.child.local.name),
        alias: name.alias.clone(),
        key: InstanceKey::None,
    };
    if caller.provider_block(&required).is_some() {
        return None;
    }

    let advice = match tree.call(parent) {
        // A child module can pass on a configuration that it receives.
        Some((_, outer)) => {
            let is_received = outer.providers.iter().any(|entry| {
                let local = &entry.child.local;
                local.alias == required.alias && caller.source_of(&local.name) == required.provider
            });
            if is_received {
                return None;
            }
            format!("Add {name} to the providers argument of the block that calls {parent}")
        }
        None if required.alias.is_some() => format!("Add a provider block for {name}"),
        // The root module has an implied default configuration of each provider that it requires.
        None => {
            let mut declared = caller.required_providers.values();
            if declared.any(|entry| entry.source == required.provider) {
                return None;
            }
            format!("Add {} to required_providers", required.provider.for_display())
        }
    };

    let detail = format!(
        "The providers argument of {path} passes {name}, but the calling module has no such \
         configuration of {}. {advice}, or correct the argument.",
        required.provider.for_display()
    );
    Some(Diag::error(format!("missing provider {required}"), detail))
}

const INVALID_BUILTIN: &str = "Invalid dependency on built-in provider";

/// Reports requirements that no installation can satisfy.
pub(crate) fn unavailable_providers(tree: &Tree) -> Diags {
    let requirements = tree.requirements();
    requirements
        .iter()
        .filter_map(|(provider, constraints)| check_available(tree, provider, constraints))
        .collect()
}

fn check_available(tree: &Tree, provider: &Provider, constraints: &Constraints) -> Option<Diag> {
    let (summary, problem) = if provider.is_legacy() {
        let problem = format!(
            "has no namespace. Use its full source address, such as hashicorp/{}",
            provider.name
        );
        ("Invalid legacy provider address", problem)
    } else if provider.is_builtin() && *provider != Provider::builtin() {
        let problem = format!(
            "does not exist. The only built-in provider is {}",
            Provider::builtin()
        );
        (INVALID_BUILTIN, problem)
    } else if provider.is_builtin() && !constraints.is_empty() {
        let problem = "is built in and has no versions. Remove its version constraint".to_owned();
        (INVALID_BUILTIN, problem)
    } else {
        return None;
    };

    // If the provider has a version constraint, the message names a module that sets one.
    let (path, _) = tree.members.iter().find(|(_, member)| {
        let required = member.module.requirements().remove(provider);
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
}
