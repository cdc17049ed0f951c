//! The decoded configuration. Its structure has been checked, and its expressions are still unevaluated.
//!
//! This file defines [`Module`], the declarations in one directory. The submodules define the other types:
//!
//! - `tree`: all modules of a configuration, and lookups across them
//! - `resource`: resources of every mode, with their `lifecycle` and `provisioner` blocks
//! - `provisioner`: the schemas of the built-in provisioners and of `connection`
//! - `call`: `module` blocks
//! - `provider`: `provider` and `provider_meta` blocks, and the entries of `required_providers`
//! - `values`: `locals`, `output` and `check` blocks
//! - `action`: `action` and `action_trigger` blocks
//! - `refactor`: `moved`, `removed` and `import` blocks

mod action;
mod call;
mod provider;
pub(crate) mod provisioner;
mod refactor;
pub(crate) mod resource;
mod tree;
mod values;

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use ashlar_addr::{Constraints, LocalProvider, Provider, ProviderConfig, Resource};
use ashlar_diag::{Diags, Span};
use ashlar_eval::Variable;
use ashlar_syntax::Attribute;
use ashlar_value::{Dialect, schema::ProviderSchema};

pub use self::{
    action::{ActionConfig, ActionTrigger, LifecycleEvent, OnFailure, TriggerEvent},
    call::{ModuleCall, PassedProvider, ProviderRef},
    provider::{ProviderBlock, ProviderMeta, RequiredProvider},
    refactor::{Endpoint, Import, Moved, Removed},
    resource::{DependsOn, IgnoreChanges, Lifecycle, ListArguments, Provisioner, ResourceConfig},
    tree::{LoadedModule, Tree},
    values::{Check, Local, Output},
};

/// The declarations in one module's files.
#[derive(Clone, Debug, Default)]
pub struct Module {
    /// The language dialect.
    pub dialect: Dialect,
    /// The provider requirements, by local name.
    pub required_providers: BTreeMap<Arc<str>, RequiredProvider>,
    /// The input variables, by name.
    pub variables: BTreeMap<Arc<str>, Variable>,
    /// The local values, by name.
    pub locals: BTreeMap<Arc<str>, Local>,
    /// The outputs, by name.
    pub outputs: BTreeMap<Arc<str>, Output>,
    /// The `provider` blocks, by local name and alias.
    pub providers: BTreeMap<LocalProvider, ProviderBlock>,
    /// The resources of every mode, including data sources in `check` blocks.
    pub resources: BTreeMap<Resource, ResourceConfig>,
    /// Calls of other modules, by name.
    pub calls: BTreeMap<Arc<str>, ModuleCall>,
    /// The `check` blocks, by name.
    pub checks: BTreeMap<Arc<str>, Check>,
    /// The actions, by type and name.
    pub actions: BTreeMap<(Arc<str>, Arc<str>), ActionConfig>,
    /// The `moved` blocks, in source order.
    pub moved: Vec<Moved>,
    /// The `removed` blocks, in source order.
    pub removed: Vec<Removed>,
    /// The `import` blocks, in source order.
    pub imports: Vec<Import>,
    /// The `provider_meta` blocks, by the provider's local name.
    pub provider_metas: BTreeMap<Arc<str>, ProviderMeta>,
    /// The constraints on the Terraform or OpenTofu version.
    pub core_versions: Vec<(Constraints, Span)>,
    /// The header of the `backend` block.
    pub backend: Option<Span>,
    /// The settings of a `backend "local"` block.
    pub local_backend: Option<LocalBackend>,
    /// The errors in the `backend` block. They are reported only for a root module.
    pub backend_faults: Diags,
    /// The arguments of the `backend` block in OpenTofu, where they can refer to variables and locals.
    pub backend_arguments: Vec<Attribute>,
    /// The header of the `cloud` block.
    pub cloud: Option<Span>,
    /// The header of an `encryption` block.
    pub encryption: Option<Span>,
}

/// The state locations that a `backend "local"` block configures.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LocalBackend {
    /// The state file of the default workspace.
    pub path: Option<Arc<str>>,
    /// The directory for the states of other workspaces.
    pub workspace_dir: Option<Arc<str>>,
    /// Whether every argument is a constant string or null, so that the locations are known.
    pub is_clear: bool,
}

impl Module {
    /// The `provider` block in this module that has the provider and alias of `config`.
    pub(crate) fn provider_block(&self, config: &ProviderConfig) -> Option<&ProviderBlock> {
        let (_, block) = self.providers.iter().find(|(local, _)| {
            local.alias == config.alias && self.source_of(&local.name) == config.provider
        })?;
        Some(block)
    }

    /// All provisioners, including those in `removed` blocks.
    pub fn provisioners(&self) -> impl Iterator<Item = &Provisioner> {
        let in_removed = self.removed.iter().flat_map(|removed| &removed.provisioners);
        let in_resources = self.resources.values().flat_map(|config| &config.provisioners);
        in_resources.chain(in_removed)
    }

    /// The source address for a provider's local name.
    pub fn source_of(&self, local: &str) -> Provider {
        self.required_providers
            .get(local)
            .map_or_else(|| Provider::implied(local), |required| required.source.clone())
    }

    /// Every provider that the module needs, with its combined version constraints.
    pub fn requirements(&self) -> BTreeMap<Provider, Constraints> {
        let parse = |version: &Option<(Arc<str>, Span)>| {
            // Invalid constraints were rejected during decoding.
            version
                .as_ref()
                .and_then(|(text, _)| text.parse().ok())
                .unwrap_or_default()
        };

        let required = self
            .required_providers
            .values()
            .map(|entry| (entry.source.clone(), parse(&entry.version)));
        let configured = self
            .providers
            .iter()
            .map(|(local, block)| (self.source_of(&local.name), parse(&block.version)));

        let resources = self.resources.values().map(|config| &config.local_provider);
        let actions = self.actions.values().map(|action| &action.local_provider);
        let names: BTreeSet<_> = resources.chain(actions).map(|local| &local.name).collect();
        let used = names.into_iter().map(|name| self.source_of(name));
        let imports = self.undeclared_imports();
        let imported = imports.map(|(local, _)| self.source_of(&local.name));
        let unconstrained = used
            .chain(imported)
            .map(|provider| (provider, Constraints::default()));

        provider::combine_constraints(required.chain(configured).chain(unconstrained))
    }

    /// The import targets in this module that have no `resource` block, each with its provider configuration.
    pub(crate) fn undeclared_imports(&self) -> impl Iterator<Item = (LocalProvider, &Resource)> {
        let imports = self.imports.iter().filter(|import| {
            let (path, resource) = &import.resource;
            path.is_root() && !self.resources.contains_key(resource)
        });
        imports.map(|import| {
            let (_, resource) = &import.resource;
            let implied = || resource::implied_provider(resource);
            let explicit = import.provider.as_ref().map(|explicit| explicit.local.clone());
            (explicit.unwrap_or_else(implied), resource)
        })
    }

    /// The module's `provider_meta` block for a provider.
    pub fn provider_meta(&self, provider: &Provider) -> Option<&ProviderMeta> {
        let (_, meta) = self
            .provider_metas
            .iter()
            .find(|(local, _)| self.source_of(local) == *provider)?;
        Some(meta)
    }

    /// The provider and schema for `provider::LOCAL::…` functions. The provider must be in `required_providers`.
    pub fn function_provider(
        &self,
        local: &str,
        schemas: &BTreeMap<Provider, Arc<ProviderSchema>>,
    ) -> Option<(Provider, Arc<ProviderSchema>)> {
        let provider = &self.required_providers.get(local)?.source;
        Some((provider.clone(), schemas.get(provider)?.clone()))
    }
}
