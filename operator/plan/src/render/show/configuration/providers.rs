//! The `provider_config` object of a JSON plan, keyed by `[MODULE:]NAME[.ALIAS]`.
//!
//! A *binding* associates a local name in a module, such as `aws` or `aws.west`, with a provider. A binding either
//! inherits a configuration from the parent module, or has its own *entry* in `provider_config`. Behavior reference:
//! Terraform `command/jsonconfig/config.go`.

use std::collections::BTreeMap;

use ashlar_addr::{Constraints, LocalProvider, Module as ModuleAddr, Provider};
use ashlar_config::{Module, ModuleCall, ProviderBlock, Tree};
use serde_json::Value as Json;

use super::{expression::arguments, object};
use crate::Schemas;

/// The provider configurations of all modules.
#[derive(Default)]
pub(super) struct Providers {
    /// For the key of each binding: its provider, and the key of the entry that it uses.
    resolved: BTreeMap<String, (Provider, String)>,
    entries: BTreeMap<String, Json>,
}

/// The declaration that introduces a local name.
enum Binding<'t> {
    /// The module uses the provider without declaring it.
    Implied,
    /// An entry of `required_providers`.
    Required,
    /// One of the `configuration_aliases` of the provider with this name.
    Alias(&'t str),
    /// The `providers` argument of the module call. Holds the name in the parent module.
    Passed(&'t LocalProvider),
    /// A `provider` block.
    Block(&'t LocalProvider, &'t ProviderBlock),
}

/// The key for a provider's local name in a module.
pub(super) fn key_of(name: &str, module: &ModuleAddr) -> String {
    if module.is_root() {
        name.to_owned()
    } else {
        format!("{module}:{name}")
    }
}

/// Returns a module's bindings by local name. Later declarations take precedence.
fn bindings<'t>(
    module: &'t Module,
    call: Option<&'t ModuleCall>,
) -> BTreeMap<String, (Provider, Binding<'t>)> {
    let mut bindings = BTreeMap::new();
    for source in module.requirements().into_keys().rev() {
        bindings.insert(source.name.to_string(), (source, Binding::Implied));
    }

    for (name, entry) in &module.required_providers {
        for alias in entry.aliases.iter().flatten() {
            bindings.insert(
                format!("{name}.{alias}"),
                (entry.source.clone(), Binding::Alias(name)),
            );
        }
        bindings.insert(name.to_string(), (entry.source.clone(), Binding::Required));
    }

    let mut bind = |local: &LocalProvider, binding| {
        bindings.insert(local.to_string(), (module.source_of(&local.name), binding));
    };
    for passed in call.into_iter().flat_map(|call| &call.providers) {
        bind(&passed.child.local, Binding::Passed(&passed.parent.local));
    }
    for (local, block) in &module.providers {
        bind(local, Binding::Block(local, block));
    }
    bindings
}

impl Providers {
    pub(super) fn of(tree: &Tree, schemas: &Schemas) -> Self {
        let mut result = Self::default();
        let mut members: Vec<_> = tree.members.iter().collect();
        // Parents are resolved first, so one lookup finds the final entry.
        members.sort_by_key(|(path, _)| path.0.len());

        for (path, member) in members {
            let versions = member.module.requirements();
            let call = tree.call(path).map(|(_, call)| call);
            for (local, (provider, binding)) in bindings(&member.module, call) {
                let key = key_of(&local, path);
                let inherited = result.inherited(path, &local, &provider, &binding);
                let target = inherited.unwrap_or_else(|| {
                    let entry = binding.entry(path, &local, &provider, versions.get(&provider), schemas);
                    result.entries.insert(key.clone(), entry);
                    key.clone()
                });
                result.resolved.insert(key, (provider, target));
            }
        }
        result
    }

    /// The key of the parent module's entry that a binding refers to, or `None` if it needs an entry of its own.
    fn inherited(
        &self,
        path: &ModuleAddr,
        local: &str,
        provider: &Provider,
        binding: &Binding<'_>,
    ) -> Option<String> {
        let in_parent = match binding {
            Binding::Implied | Binding::Required => local.to_owned(),
            Binding::Passed(name) => name.to_string(),
            Binding::Alias(_) | Binding::Block(..) => return None,
        };
        let (source, target) = self.resolved.get(&key_of(&in_parent, &path.parent()?))?;
        (source == provider).then(|| target.clone())
    }

    /// Returns the key of the entry that a module's local name resolves to.
    pub(super) fn key(&self, name: &str, module: &ModuleAddr) -> String {
        let key = key_of(name, module);
        self.resolved.get(&key).map_or(key, |(_, target)| target.clone())
    }

    pub(super) fn into_json(self) -> Json {
        Json::Object(self.entries.into_iter().collect())
    }
}

impl Binding<'_> {
    /// The element of `provider_config` for a binding that is not inherited.
    fn entry(
        &self,
        path: &ModuleAddr,
        local: &str,
        provider: &Provider,
        versions: Option<&Constraints>,
        schemas: &Schemas,
    ) -> Json {
        let (name, alias, versions) = match self {
            Self::Implied | Self::Passed(_) => (local, None, None),
            Self::Required => (local, None, versions),
            Self::Alias(name) => (*name, None, versions),
            Self::Block(local, _) => (&*local.name, local.alias.as_deref(), versions),
        };
        let expressions = match (self, schemas.get(provider)) {
            (Self::Block(_, block), Some(schema)) => arguments(&block.body, &schema.provider.block),
            _ => Json::Null,
        };

        let members = [
            ("name", name.into()),
            ("full_name", provider.to_string().into()),
            ("alias", alias.into()),
            ("version_constraint", versions.map(Constraints::canonical).into()),
            ("module_address", path.to_string().into()),
            ("expressions", expressions),
        ];
        object([], members)
    }
}
