//! Resolves each local provider name to a configuration, by following module calls toward the root.
//!
//! The loader calls this once the tree is built. For example, take a resource that uses `aws` in a child module. If the
//! call sets `providers = { aws = aws.west }`, the search continues with `aws.west` in the calling module. Otherwise
//! the child's own `provider "aws"` block applies. Without one, the search continues with the caller's `aws`.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_addr::{InstanceKey, LocalProvider, Module as ModuleAddr, Provider, ProviderConfig};
use ashlar_syntax::Expr;

use crate::model::Tree;

/// Finds the configuration that each resource and action uses, or the address of the missing one.
pub(crate) fn resolve(tree: &mut Tree) {
    let paths: Vec<ModuleAddr> = tree.members.keys().cloned().collect();
    for path in paths {
        // Resolving reads the whole tree, so the results are collected before the module is changed.
        let Some(member) = tree.members.get(&path) else {
            continue;
        };
        let module = &member.module;
        let resources = module.resources.values().map(|config| &config.local_provider);
        let actions = module.actions.values().map(|action| &action.local_provider);
        let locals: BTreeSet<_> = resources.chain(actions).collect();
        let resolved: BTreeMap<_, _> = locals
            .into_iter()
            .map(|local| (local.clone(), find(tree, &path, local)))
            .collect();

        let Some(member) = tree.members.get_mut(&path) else {
            continue;
        };
        for config in member.module.resources.values_mut() {
            if let Some(resolved) = resolved.get(&config.local_provider) {
                config.provider_config = resolved.config.clone();
                config.passed_key.clone_from(&resolved.key);
            }
        }
        for action in member.module.actions.values_mut() {
            if let Some(resolved) = resolved.get(&action.local_provider) {
                action.provider_config = resolved.config.clone();
            }
        }
    }
}

struct ResolvedProvider {
    config: ProviderConfig,
    /// The instance key, if a module call selects one, with the path of the called module. Only the module that
    /// contains the `provider` block can select a key.
    key: Option<(ModuleAddr, Expr)>,
}

/// Resolves a local name in the module at `path`. A missing configuration resolves to its address, without a key.
fn find(tree: &Tree, path: &ModuleAddr, local: &LocalProvider) -> ResolvedProvider {
    let module = |path: &ModuleAddr| tree.members.get(path).map(|member| &member.module);
    let provider = module(path).map_or_else(
        || Provider::implied(&local.name),
        |module| module.source_of(&local.name),
    );
    let mut config = ProviderConfig {
        module: path.clone(),
        provider,
        alias: local.alias.clone(),
        key: InstanceKey::None,
    };

    let mut key = None;
    // Each iteration moves `config` to the calling module.
    while let Some(current) = module(&config.module) {
        if config.module.is_root() {
            if config.alias.is_none() || current.provider_block(&config).is_some() {
                return ResolvedProvider { config, key };
            }
            break;
        }
        let Some((parent, call)) = tree.call(&config.module) else {
            break;
        };

        let passed = call.providers.iter().find(|passed| {
            let child = &passed.child.local;
            child.alias == config.alias && current.source_of(&child.name) == config.provider
        });
        if let Some(passed) = passed {
            let parent_name = &passed.parent.local;
            if let Some(expr) = &passed.parent.key {
                key = Some((config.module.clone(), expr.clone()));
            }
            // Only the alias selects the caller's configuration. The provider remains the one that the child expects.
            config.module = parent;
            config.alias.clone_from(&parent_name.alias);
            continue;
        }

        if current.provider_block(&config).is_some() {
            return ResolvedProvider { config, key };
        }
        // Only default configurations are inherited.
        if config.alias.is_some() {
            break;
        }
        config.module = parent;
    }
    ResolvedProvider { config, key: None }
}
