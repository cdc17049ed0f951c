//! The module tree, and lookups across its modules.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_addr::{
    ConfigAction, ConfigResource, Constraints, InstanceKey, Module as ModuleAddr, Provider, ProviderConfig,
};
use ashlar_eval::module_call_arguments;
use ashlar_syntax::Expr;

use super::provider::combine_constraints;
use super::{ActionConfig, Module, ModuleCall, ProviderBlock, Removed, ResourceConfig};

/// A module in a [`Tree`], with its location.
#[derive(Clone, Debug, Default)]
pub struct LoadedModule {
    /// The declarations, with provider configurations resolved.
    pub module: Module,
    /// The module's directory, which is the value of `path.module`.
    pub folder: Arc<str>,
    /// The evaluated source address. It is empty for the root module.
    pub source: Arc<str>,
}

/// A complete configuration: the root module and its descendants.
#[derive(Clone, Debug, Default)]
pub struct Tree {
    /// The modules by address. A loaded tree always contains the root.
    pub members: BTreeMap<ModuleAddr, LoadedModule>,
}

impl Tree {
    /// The root module.
    pub fn root(&self) -> &Module {
        &self.root_member().module
    }

    /// The root module, with its location.
    pub fn root_member(&self) -> &LoadedModule {
        static EMPTY: std::sync::LazyLock<LoadedModule> = std::sync::LazyLock::new(LoadedModule::default);
        self.members.get(&ModuleAddr::root()).unwrap_or(&EMPTY)
    }

    /// The declaration of a resource.
    pub fn resource(&self, resource: &ConfigResource) -> Option<&ResourceConfig> {
        let member = self.members.get(&resource.module)?;
        member.module.resources.get(&resource.resource)
    }

    /// The declaration of an action.
    pub fn action(&self, action: &ConfigAction) -> Option<&ActionConfig> {
        let member = self.members.get(&action.module)?;
        let key = (action.kind.clone(), action.name.clone());
        member.module.actions.get(&key)
    }

    /// The `removed` block that names this resource, and its module. The outermost module takes precedence.
    pub fn removed(&self, resource: &ConfigResource) -> Option<(&LoadedModule, &Removed)> {
        self.members.iter().find_map(|(path, member)| {
            let matches = |removed: &&Removed| {
                let inside = resource.module.0.strip_prefix(&*path.0);
                removed.resource.as_ref() == Some(&resource.resource) && inside == Some(&*removed.module.0)
            };
            let removed = member.module.removed.iter().find(matches)?;
            Some((member, removed))
        })
    }

    /// The block that declares a provider configuration, if there is one.
    pub fn provider_block(&self, config: &ProviderConfig) -> Option<&ProviderBlock> {
        self.members.get(&config.module)?.module.provider_block(config)
    }

    /// The arguments that are passed to the module at `path`, by variable name.
    pub fn arguments(&self, path: &ModuleAddr) -> BTreeMap<Arc<str>, &Expr> {
        let (Some((_, call)), Some(member)) = (self.call(path), self.members.get(path)) else {
            return BTreeMap::new();
        };
        module_call_arguments(&call.body, call.open, member.module.variables.values()).0
    }

    /// Every provider that any module needs, with its combined version constraints.
    pub fn requirements(&self) -> BTreeMap<Provider, Constraints> {
        let members = self.members.values();
        combine_constraints(members.flat_map(|member| member.module.requirements()))
    }

    /// The provider configuration for an import target that has no `resource` block.
    pub fn provider_of_undeclared_import(&self, resource: &ConfigResource) -> Option<ProviderConfig> {
        let root = self.root();
        let (local, _) = root
            .undeclared_imports()
            .find(|(_, target)| resource.module.is_root() && **target == resource.resource)?;

        Some(ProviderConfig {
            module: ModuleAddr::root(),
            provider: root.source_of(&local.name),
            alias: local.alias,
            key: InstanceKey::None,
        })
    }

    /// The address of the parent module, and its `module` block that calls `path`.
    pub fn call(&self, path: &ModuleAddr) -> Option<(ModuleAddr, &ModuleCall)> {
        let (name, parent) = path.0.split_last()?;
        let parent = ModuleAddr(parent.into());
        let call = self.members.get(&parent)?.module.calls.get(name)?;
        Some((parent, call))
    }

    /// The `module` blocks that enclose the module at `path`, nearest first.
    pub(crate) fn enclosing_calls(&self, path: &ModuleAddr) -> impl Iterator<Item = &ModuleCall> {
        std::iter::successors(self.call(path), |(parent, _)| self.call(parent)).map(|(_, call)| call)
    }
}
