//! Caches the addresses that a state file repeats. Each address is parsed once, and all objects that use it share the
//! result.

use std::{collections::HashMap, sync::Arc};

use ashlar_addr::{ConfigResource, InstanceKey, ProviderConfig, ResourceInstance};
use foldhash::fast::RandomState;

use super::wire::Dependencies;

/// Parsed addresses by their text.
#[derive(Default)]
pub(crate) struct AddressCache<'a> {
    pub(crate) providers: HashMap<String, ProviderConfig, RandomState>,
    kinds: HashMap<String, Arc<str>, RandomState>,
    resources: HashMap<String, ConfigResource, RandomState>,
    dependency_lists: HashMap<&'a str, Arc<[ConfigResource]>, RandomState>,
}

/// Why a list of dependencies cannot be read.
pub(crate) enum DependencyError {
    NotStrings,
    InvalidAddress,
}

impl<'a> AddressCache<'a> {
    /// Returns the shared copy of a resource type's name.
    pub(crate) fn kind(&mut self, text: &str) -> Arc<str> {
        if let Some(kind) = self.kinds.get(text) {
            return kind.clone();
        }
        self.kinds.entry(text.to_owned()).or_insert(text.into()).clone()
    }

    pub(crate) fn dependencies(
        &mut self,
        list: &Dependencies<'a>,
    ) -> Result<Arc<[ConfigResource]>, DependencyError> {
        let json = match *list {
            Dependencies::Unparsed(json) => json.get(),
            Dependencies::Parsed(addresses) => return Ok(addresses.into()),
        };
        if let Some(known) = self.dependency_lists.get(json) {
            return Ok(known.clone());
        }

        let texts: Vec<String> = serde_json::from_str(json).map_err(|_| DependencyError::NotStrings)?;
        let addresses = texts.into_iter().map(|text| self.resource(text));
        let addresses: Arc<[_]> = addresses
            .collect::<Option<_>>()
            .ok_or(DependencyError::InvalidAddress)?;
        self.dependency_lists.insert(json, addresses.clone());
        Ok(addresses)
    }

    /// Parses the address of a dependency. Old releases wrote instance keys in the module path, so such keys are
    /// accepted and dropped. An instance key on the resource itself is invalid.
    fn resource(&mut self, text: String) -> Option<ConfigResource> {
        if let Some(known) = self.resources.get(&text) {
            return Some(known.clone());
        }

        let instance: ResourceInstance = text.parse().ok()?;
        if instance.key != InstanceKey::None {
            return None;
        }

        let mut address = instance.resource.config();
        address.resource.kind = self.kind(&address.resource.kind);
        self.resources.insert(text, address.clone());
        Some(address)
    }
}
