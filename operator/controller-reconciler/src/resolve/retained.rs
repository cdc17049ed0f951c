//! A copy of the objects that a Workspace references. It lets the Workspace be destroyed even after those objects are
//! deleted. This module does no I/O.
//!
//! `workspace::act::retained` stores the copy in each reconcile. When the Workspace is deleted,
//! `workspace::read::inputs` calls `fill`, which puts the copies in place of the objects and keys that are gone.

use std::collections::BTreeMap;

use ashlar_api::{InputKind, ProviderConfigKind, ProviderConfigSpec, WorkspaceSpec};
use serde::{Deserialize, Serialize};
use serde_bytes::ByteBuf;

use super::{
    objects::ReferencedObjects,
    provider_configs::{SharedConfig, SharedConfigs},
};

/// Copies of a Workspace's Secrets, ConfigMaps and ProviderConfigs. A stored format.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct RetainedInputs {
    objects: Objects,
    /// ProviderConfigs by name, each with the objects that it references. ClusterProviderConfigs are not copied,
    /// because deleting one must revoke its credentials.
    configs: BTreeMap<String, (ProviderConfigSpec, Objects)>,
    /// The ServiceAccount that read the objects.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) account: Option<String>,
}

/// The kind, name and data of each object, sorted by kind and name.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
struct Objects(Vec<(InputKind, String, BTreeMap<String, ByteBuf>)>);

impl Objects {
    fn of(objects: &ReferencedObjects) -> Self {
        let mut copies = Vec::new();
        for ((kind, name), data) in &objects.data {
            let data = data
                .iter()
                .map(|(key, value)| (key.clone(), value.clone().into()));
            copies.push((*kind, name.clone(), data.collect()));
        }
        Self(copies)
    }

    /// Adds the objects and keys that only `earlier` has.
    fn add_missing(&mut self, earlier: Self) {
        for (kind, name, mut data) in earlier.0 {
            let own = self
                .0
                .iter_mut()
                .find(|(own_kind, own_name, _)| *own_kind == kind && *own_name == name);
            match own {
                Some((.., current)) => {
                    // The current values overwrite the earlier ones.
                    data.append(current);
                    *current = data;
                }
                None => self.0.push((kind, name, data)),
            }
        }
        self.0.sort_by(|(kind, name, _), (other_kind, other_name, _)| {
            (kind, name).cmp(&(other_kind, other_name))
        });
    }

    /// Adds the copies to `objects`. The copy of a deleted object takes its place. The copy of an existing object goes
    /// to `objects.earlier`, where a destroy looks for keys that were removed.
    fn fill(self, objects: &mut ReferencedObjects) {
        for (kind, name, data) in self.0 {
            let data = data.into_iter().map(|(key, value)| (key, value.into_vec()));
            let key = (kind, name);
            let target = if objects.data.contains_key(&key) {
                &mut objects.earlier
            } else {
                &mut objects.data
            };
            target.insert(key, data.collect());
        }
    }
}

/// One item for each entry of `spec.providers.configRefs`: the name of a ProviderConfig, or `None` for a
/// ClusterProviderConfig.
fn local_names(spec: &WorkspaceSpec) -> impl Iterator<Item = Option<&String>> {
    let references = spec.providers.iter().flat_map(|providers| &providers.config_refs);
    references
        .map(|reference| (reference.kind == ProviderConfigKind::ProviderConfig).then_some(&reference.name))
}

impl RetainedInputs {
    pub(crate) fn of(spec: &WorkspaceSpec, objects: &ReferencedObjects, configs: &SharedConfigs) -> Self {
        let configs = local_names(spec).zip(configs).filter_map(|(name, config)| {
            let config = config.as_ref().ok()?;
            Some((name?.clone(), (config.spec.clone(), Objects::of(&config.objects))))
        });
        Self {
            objects: Objects::of(objects),
            configs: configs.collect(),
            account: spec.service_account_name.clone(),
        }
    }

    /// Returns the copy to store: this one, completed with the objects and keys that only `earlier` has.
    pub(crate) fn or(self, earlier: Self) -> Self {
        let merged = self.clone().merge(earlier.clone());
        // A copy names one ServiceAccount, so it must not mix data that different accounts have read. After a change of
        // account, `earlier` therefore remains in use until the new copy has all of its objects and keys.
        if self.account == earlier.account || merged == self {
            merged
        } else {
            earlier
        }
    }

    fn merge(mut self, earlier: Self) -> Self {
        self.objects.add_missing(earlier.objects);
        for (name, (spec, objects)) in earlier.configs {
            let (_, own) = self.configs.entry(name).or_insert((spec, Objects::default()));
            own.add_missing(objects);
        }
        self
    }

    /// Returns `None` if there is nothing to store.
    pub(crate) fn encode(&self) -> Option<Vec<u8>> {
        if *self == Self::default() {
            return None;
        }
        rmp_serde::to_vec_named(self).ok()
    }

    pub(crate) fn decode(bytes: &[u8]) -> Option<Self> {
        rmp_serde::from_slice(bytes).ok()
    }

    /// Adds the objects and required keys that no longer exist.
    pub(crate) fn fill(
        mut self,
        spec: &WorkspaceSpec,
        objects: &mut ReferencedObjects,
        configs: &mut SharedConfigs,
    ) {
        self.objects.fill(objects);

        for (name, config) in local_names(spec).zip(configs) {
            let Some((name, (spec, retained))) = name.and_then(|name| self.configs.remove_entry(name)) else {
                continue;
            };

            if config.is_err() {
                *config = Ok(SharedConfig::without_objects(&objects.namespace, &name, spec));
            }
            if let Ok(config) = config {
                retained.fill(&mut config.objects);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const VERSION_1: &[u8] = b"\x82\xa7objects\x91\x93\xa6Secret\xa2db\x81\xa1k\xc4\x01v\xa7configs\x81\xa1c\x92\x81\xa8provider\xa3a/b\x90";

    #[test]
    fn the_stored_format_fills_in_only_what_is_missing() {
        let retained = || RetainedInputs::decode(VERSION_1).unwrap();
        assert_eq!(retained().encode().unwrap(), VERSION_1);
        let mut objects = ReferencedObjects::of_manifests("team", &[], &[]);
        retained().fill(&WorkspaceSpec::default(), &mut objects, &mut Vec::new());
        assert_eq!(objects.get(InputKind::Secret, "db").unwrap()["k"], b"v");
        objects.data.values_mut().for_each(BTreeMap::clear);
        retained().fill(&WorkspaceSpec::default(), &mut objects, &mut Vec::new());
        assert!(objects.get(InputKind::Secret, "db").unwrap().is_empty());
        let select = |optional| {
            objects
                .select(InputKind::Secret, "db", Some("k"), optional)
                .unwrap()
                .len()
        };
        assert_eq!((select(false), select(true)), (1, 0));
    }

    #[test]
    fn an_incomplete_copy_does_not_replace_one_without_an_account() {
        let current = RetainedInputs {
            account: Some("infra".to_owned()),
            ..RetainedInputs::default()
        };
        let merged = current.or(RetainedInputs::decode(VERSION_1).unwrap());
        assert_eq!(merged.encode().unwrap(), VERSION_1);
        let complete = RetainedInputs {
            account: Some("infra".to_owned()),
            ..merged.clone()
        };
        assert!(complete.clone().or(merged) == complete);
    }
}
