//! Lists and reads the objects that a Workspace references.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_api::{InputKind, KeyRef, ObservedInput, StateEncryption, ValueSource, WorkspaceSpec};
use ashlar_controller_model::{
    reporting::message::api_error,
    settings::inputs::{InputError, ObjectData, object_bytes},
    sources::source::Artifact,
};
use ashlar_store::kube::WorkspaceKeys;
use k8s_openapi::api::core::v1::{ConfigMap, Secret};
use kube::{Client, ResourceExt};

use super::outputs::DependencyOutputs;
use crate::cluster::{
    inputs::{flux::FluxSources, objects, service_accounts::ServiceAccounts},
    watches::index::ObjectKey,
};

/// The size limit of `status.inputs.observed`.
const MAX_OBSERVED: usize = 100;

/// A reference to a Secret or ConfigMap in the Workspace's namespace.
pub struct Reference<'a> {
    /// The path of the field that holds the reference.
    pub field: String,
    pub kind: InputKind,
    pub name: &'a str,
    /// `None` refers to the whole object.
    pub key: Option<&'a str>,
    pub optional: bool,
}

/// The references for files, variables and the environment.
pub fn input_references(spec: &WorkspaceSpec) -> Vec<Reference<'_>> {
    let source = spec.source.config_map_ref.iter().map(|map| Reference {
        field: "spec.source.configMapRef".to_owned(),
        kind: InputKind::ConfigMap,
        name: &map.name,
        key: None,
        optional: false,
    });

    let bulk = spec
        .variables_from
        .iter()
        .enumerate()
        .map(|(index, from)| Reference {
            field: format!("spec.variablesFrom[{index}]"),
            kind: from.kind,
            name: &from.name,
            key: from.key.as_deref(),
            optional: from.optional,
        });

    let variables = spec
        .variables
        .iter()
        .map(|variable| ("variables", &variable.name, &variable.value_from));
    let env = spec
        .env
        .iter()
        .map(|variable| ("env", &variable.name, &variable.value_from));
    let single = variables.chain(env).filter_map(|(list, name, from)| {
        let (kind, key) = key_reference(from.as_ref()?)?;
        Some(Reference {
            field: format!("spec.{list}[{name}].valueFrom"),
            kind,
            name: &key.name,
            key: Some(&key.key),
            optional: key.optional,
        })
    });

    source.chain(bulk).chain(single).collect()
}

pub(super) fn key_reference(source: &ValueSource) -> Option<(InputKind, &KeyRef)> {
    match &source.secret_key_ref {
        Some(key) => Some((InputKind::Secret, key)),
        None => Some((InputKind::ConfigMap, source.config_map_key_ref.as_ref()?)),
    }
}

/// The name of the Secret with the credentials for a Git or OCI source.
pub(super) fn source_secret(spec: &WorkspaceSpec) -> Option<&str> {
    let git = spec.source.git.as_ref().and_then(|git| git.secret_ref.as_ref());
    let oci = spec.source.oci.as_ref().and_then(|oci| oci.secret_ref.as_ref());
    git.or(oci).map(|secret| &*secret.name)
}

pub(crate) fn state_encryption(spec: &WorkspaceSpec) -> Option<&StateEncryption> {
    spec.state.as_ref()?.encryption.as_ref()
}

fn secrets_and_config_maps(spec: &WorkspaceSpec) -> BTreeSet<(InputKind, &str)> {
    let mut objects = BTreeSet::new();
    for reference in input_references(spec) {
        objects.insert((reference.kind, reference.name));
    }
    for file in &spec.credential_files {
        if let Some((kind, key)) = file.value_from.as_ref().and_then(key_reference) {
            objects.insert((kind, &*key.name));
        }
    }

    let secrets = spec
        .module_credentials
        .iter()
        .map(|entry| &*entry.secret_ref.name)
        .chain(source_secret(spec))
        .chain(state_encryption(spec).map(|encryption| &*encryption.secret_ref.name));
    objects.extend(secrets.map(|name| (InputKind::Secret, name)));
    objects
}

/// Every referenced object, whether it exists or not.
pub(crate) fn referenced_keys(namespace: &str, spec: &WorkspaceSpec) -> BTreeSet<ObjectKey> {
    let key = |(kind, name): (InputKind, &str)| ObjectKey::new(kind.as_str(), namespace, name);
    let mut keys: BTreeSet<_> = secrets_and_config_maps(spec).into_iter().map(key).collect();
    keys.extend(flux_source_key(namespace, spec));
    if let Some(name) = &spec.service_account_name {
        keys.insert(ObjectKey::new("ServiceAccount", namespace, name));
    }
    keys
}

/// The object that `spec.source.sourceRef` names.
pub(crate) fn flux_source_key(namespace: &str, spec: &WorkspaceSpec) -> Option<ObjectKey> {
    let source = spec.source.source_ref.as_ref()?;
    let namespace = source.namespace.as_deref().unwrap_or(namespace);
    Some(ObjectKey::new(source.kind.as_str(), namespace, &source.name))
}

/// An API request failed, so it is unknown whether the object exists.
#[derive(Debug, thiserror::Error)]
#[error("Failed to read {object}: {}.", api_error(.cause))]
pub struct ReadError {
    object: ObjectKey,
    cause: Box<kube::Error>,
}

impl ReadError {
    pub(super) fn of(object: &ObjectKey) -> impl FnOnce(kube::Error) -> Self + use<> {
        let object = object.clone();
        move |error| Self {
            object,
            cause: Box::new(error),
        }
    }

    pub fn into_cause(self) -> kube::Error {
        *self.cause
    }

    /// Treats the object as missing, for a Workspace that can continue without access to it.
    pub(crate) fn to_missing_input(&self) -> InputError {
        InputError::missing_from(self.object.clone(), self.to_string())
    }

    pub fn is_forbidden(&self) -> bool {
        matches!(&*self.cause, kube::Error::Api(status) if status.code == 403)
    }
}

/// The referenced objects that exist.
#[derive(Default)]
pub struct ReferencedObjects {
    pub namespace: String,
    pub data: BTreeMap<(InputKind, String), ObjectData>,
    /// Earlier copies of existing objects. A destroy reads a required key from here if the key was removed.
    pub earlier: BTreeMap<(InputKind, String), ObjectData>,
    /// Whether a destroy continues without permission to read the objects, so that absent ones may still exist.
    pub is_forbidden: bool,
    /// The artifact of `spec.source.sourceRef`, if that field is set.
    pub(crate) artifact: Option<Result<Artifact, InputError>>,
    /// Set if nothing was read, because the Workspace lacks a usable ServiceAccount.
    pub(crate) identity_error: Option<InputError>,
    /// Set if a destroy continues without its ServiceAccount. It is the error for anything that needs the account.
    pub(crate) missing_account: Option<InputError>,
    pub outputs: DependencyOutputs,
    /// The secret strings in the withheld outputs of dependencies.
    pub(crate) withheld: Vec<ashlar_controller_model::states::withheld::NamedSecret>,
    /// The states that supplied the outputs of dependencies with the same source.
    pub(crate) peer_states: Vec<ObservedInput>,
    /// Whether the namespace is terminating, so that neither Jobs nor tokens can be created.
    pub(crate) is_namespace_terminating: bool,
}

impl ReferencedObjects {
    /// Reads the Secrets, ConfigMaps and Flux source of a spec, as its ServiceAccount if it names one.
    pub async fn read(
        client: &Client,
        accounts: &ServiceAccounts,
        flux: &FluxSources,
        allow_cross_namespace: bool,
        namespace: &str,
        spec: &WorkspaceSpec,
    ) -> Result<Self, ReadError> {
        let account = spec.service_account_name.as_deref();
        let account_key = ObjectKey::new("ServiceAccount", namespace, account.unwrap_or_default());
        let tenant = accounts.client(client, namespace, account).await;
        let tenant = match tenant.map_err(ReadError::of(&account_key))? {
            Ok(tenant) => tenant,
            Err(error) => {
                return Ok(Self {
                    identity_error: Some(error),
                    ..Self::empty(namespace)
                });
            }
        };

        let mut objects = Self::read_data(&tenant, namespace, secrets_and_config_maps(spec)).await?;
        let Some(source) = &spec.source.source_ref else {
            return Ok(objects);
        };

        let target = source.namespace.as_deref().unwrap_or(namespace);
        let artifact = if target == namespace || allow_cross_namespace {
            let key = ObjectKey::new(source.kind.as_str(), target, &source.name);
            flux.artifact(&tenant, source, target)
                .await
                .map_err(ReadError::of(&key))?
        } else {
            Err(InputError::Invalid(format!(
                "spec.source.sourceRef.namespace is {target:?}, but cross-namespace references are disabled. Use a \
                 source in namespace {namespace:?}, or ask an administrator to set --allow-cross-namespace-refs."
            )))
        };
        objects.artifact = Some(artifact);
        Ok(objects)
    }

    pub(super) async fn read_data(
        client: &Client,
        namespace: &str,
        names: BTreeSet<(InputKind, &str)>,
    ) -> Result<Self, ReadError> {
        let mut read = Self::empty(namespace);
        for (kind, name) in names {
            let object = objects::read(client, kind, namespace, name)
                .await
                .map_err(ReadError::of(&read.describe(kind, name)))?;
            if let Some(object) = object {
                read.data.insert((kind, name.to_owned()), object);
            }
        }
        Ok(read)
    }

    pub(crate) fn empty(namespace: &str) -> Self {
        Self {
            namespace: namespace.to_owned(),
            ..Self::default()
        }
    }

    /// Uses objects from local manifests instead of the cluster's.
    pub fn of_manifests(namespace: &str, config_maps: &[ConfigMap], secrets: &[Secret]) -> Self {
        let mut found = Self::empty(namespace);
        for map in config_maps {
            let data = objects::config_map_data(map.clone());
            found.data.insert((InputKind::ConfigMap, map.name_any()), data);
        }
        for secret in secrets {
            let data = objects::secret_data(secret.clone());
            found.data.insert((InputKind::Secret, secret.name_any()), data);
        }
        found
    }

    /// Names an object in a message.
    pub fn describe(&self, kind: InputKind, name: &str) -> ObjectKey {
        ObjectKey::new(kind.as_str(), &self.namespace, name)
    }

    pub fn get(&self, kind: InputKind, name: &str) -> Result<&ObjectData, InputError> {
        self.data
            .get(&(kind, name.to_owned()))
            .ok_or_else(|| self.missing(kind, name, "does not exist"))
    }

    fn missing(&self, kind: InputKind, name: &str, problem: &str) -> InputError {
        let object = self.describe(kind, name);
        let message = format!("{object} {problem}.");
        InputError::missing_from(object, message)
    }

    /// The entry `key` of an object, or all its entries. An optional reference to something missing selects nothing.
    pub fn select(
        &self,
        kind: InputKind,
        name: &str,
        key: Option<&str>,
        optional: bool,
    ) -> Result<Vec<(&String, &Vec<u8>)>, InputError> {
        let data = match self.get(kind, name) {
            Err(_) if optional => return Ok(Vec::new()),
            data => data?,
        };

        let Some(key) = key else {
            return Ok(data.iter().collect());
        };
        if let Some(entry) = data.get_key_value(key) {
            return Ok(vec![entry]);
        }
        if optional {
            return Ok(Vec::new());
        }

        let earlier = self.earlier.get(&(kind, name.to_owned()));
        match earlier.and_then(|earlier| earlier.get_key_value(key)) {
            Some(entry) => Ok(vec![entry]),
            None => Err(self.missing(kind, name, &format!("has no key {key:?}"))),
        }
    }

    /// The text of one key. Returns `None` if an optional reference is missing.
    pub(super) fn text(&self, kind: InputKind, key: &KeyRef) -> Result<Option<String>, InputError> {
        let entry = self.select(kind, &key.name, Some(&key.key), key.optional)?.pop();
        entry
            .map(|(_, bytes)| self.utf8(kind, &key.name, &key.key, bytes))
            .transpose()
    }

    pub(super) fn utf8(
        &self,
        kind: InputKind,
        name: &str,
        key: &str,
        bytes: &[u8],
    ) -> Result<String, InputError> {
        String::from_utf8(bytes.to_vec()).map_err(|_| {
            InputError::Invalid(format!(
                "Key {key:?} of {} is not valid UTF-8.",
                self.describe(kind, name)
            ))
        })
    }

    /// The value of `status.inputs.observed`.
    pub(super) fn hashes(&self, keys: &WorkspaceKeys) -> Vec<ObservedInput> {
        self.data
            .iter()
            .map(|((kind, name), data)| ObservedInput {
                kind: kind.as_str().to_owned(),
                name: name.clone(),
                hash: keys.keyed_hash(&object_bytes(data)),
            })
            .chain(self.peer_states.iter().cloned())
            .take(MAX_OBSERVED)
            .collect()
    }
}
