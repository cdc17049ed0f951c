//! Lists and reads the objects that a Workspace references, and looks up their entries.
//!
//! [`input_references`] and `referenced_keys` list the references in a spec. [`ReferencedObjects::read`] reads the
//! Secrets, the ConfigMaps and the Flux source once, and the rest of `resolve` then finds their entries without I/O.
//!
//! There are two kinds of error. A [`ReadError`] is a failed API request, so nothing is known about the object. An
//! `InputError` is a problem with the spec or with an object, such as a missing key. A missing object is not an error
//! until a lookup needs it, because a reference can be optional.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_api::{
    ApplyIdentity, InputKind, KeyRef, ObservedInput, StateEncryption, ValueSource, WorkspaceSpec,
};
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

/// The maximum number of entries in `status.inputs.observed`.
const MAX_OBSERVED: usize = 100;

/// A reference to a Secret or ConfigMap in the Workspace's namespace.
pub struct Reference<'a> {
    /// The path of the field that holds the reference, such as `spec.variablesFrom[0]`.
    pub field: String,
    pub kind: InputKind,
    pub name: &'a str,
    /// The referenced entry. `None` refers to the whole object.
    pub key: Option<&'a str>,
    /// Whether the object or the entry may be missing.
    pub optional: bool,
}

/// The references in `spec.source.configMapRef`, `spec.variablesFrom`, `spec.variables` and `spec.env`. The Secrets of
/// credential files, sources, modules and state encryption are not included.
pub fn input_references(spec: &WorkspaceSpec) -> Vec<Reference<'_>> {
    let source = spec.source.config_map_ref.iter().map(|map| Reference {
        field: "spec.source.configMapRef".to_owned(),
        kind: InputKind::ConfigMap,
        name: &map.name,
        key: None,
        optional: false,
    });

    let variables_from = spec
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
    let value_from = variables.chain(env).filter_map(|(list, name, from)| {
        let (kind, key) = key_reference(from.as_ref()?)?;
        Some(Reference {
            field: format!("spec.{list}[{name}].valueFrom"),
            kind,
            name: &key.name,
            key: Some(&key.key),
            optional: key.optional,
        })
    });

    source.chain(variables_from).chain(value_from).collect()
}

/// The Secret or ConfigMap entry that a `valueFrom` selects. Returns `None` for any other source, such as an
/// `outputRef`.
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

/// The kind and name of each Secret and ConfigMap that `spec.applyIdentity` references.
pub(super) fn of_apply_identity(block: &ApplyIdentity) -> BTreeSet<(InputKind, &str)> {
    let of_env = block.env.iter().map(|variable| &variable.value_from);
    let sources = of_env.chain(block.credential_files.iter().map(|file| &file.value_from));
    let keys = sources.flatten().filter_map(key_reference);
    keys.map(|(kind, key)| (kind, &*key.name)).collect()
}

/// The kind and name of every Secret and ConfigMap that the spec references, except in `spec.applyIdentity`.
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

/// The keys of the referenced Secrets, ConfigMaps, Flux source and ServiceAccounts, whether they exist or not. A change
/// to any of them triggers a reconcile.
pub(crate) fn referenced_keys(namespace: &str, spec: &WorkspaceSpec) -> BTreeSet<ObjectKey> {
    let key = |(kind, name): (InputKind, &str)| ObjectKey::new(kind.as_str(), namespace, name);
    let mut keys: BTreeSet<_> = secrets_and_config_maps(spec).into_iter().map(key).collect();
    keys.extend(flux_source_key(namespace, spec));
    if let Some(name) = &spec.service_account_name {
        keys.insert(ObjectKey::new("ServiceAccount", namespace, name));
    }
    if let Some(block) = &spec.apply_identity {
        keys.extend(of_apply_identity(block).into_iter().map(key));
        keys.insert(ObjectKey::new(
            "ServiceAccount",
            namespace,
            &block.service_account_name,
        ));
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
    /// Returns a function for `map_err`, which wraps the error of a request for `object`.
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

/// What was read for a Workspace's references.
///
/// [`Self::read`] sets `data` and `artifact`, or else `identity_error`. `workspace::read` sets the other fields
/// afterwards. Several of them exist for the destroy of a deleted Workspace, whose inputs and ServiceAccount are often
/// deleted with it. Such a destroy uses the operator's stored copy of the objects; see `resolve::retained`.
#[derive(Default)]
pub struct ReferencedObjects {
    /// The namespace of the Secrets and ConfigMaps.
    pub namespace: String,
    /// The entries of each Secret and ConfigMap, by kind and name. An object that does not exist is absent, unless the
    /// stored copy has taken its place.
    pub data: BTreeMap<(InputKind, String), ObjectData>,
    /// For a deleted Workspace, the stored copies of the objects that still exist. If a required key has been removed
    /// from an object, the destroy reads it from here.
    pub earlier: BTreeMap<(InputKind, String), ObjectData>,
    /// Whether the objects of a deleted Workspace could not be read, because its ServiceAccount or that account's
    /// permissions are gone. An object that is absent from `data` may then still exist.
    pub is_forbidden: bool,
    /// The artifact of `spec.source.sourceRef`, if that field is set.
    pub(crate) artifact: Option<Result<Artifact, InputError>>,
    /// Why the Workspace cannot use its ServiceAccount, or must name one. If this is set, nothing was read.
    pub(crate) identity_error: Option<InputError>,
    /// Set if the ServiceAccount of a deleted Workspace is gone, and the destroy continues with the stored copy. It is
    /// the error to report if the run needs the account itself, for example for a token.
    pub(crate) missing_account: Option<InputError>,
    /// The objects that `spec.applyIdentity` references, which its own ServiceAccount has read.
    pub(crate) of_apply_identity: Option<Box<Self>>,
    /// The outputs of the Workspaces that an `outputRef` names.
    pub outputs: DependencyOutputs,
    /// The secret strings in those outputs that are *withheld*: not declared sensitive, but known to contain a secret.
    /// The run receives the strings, so that it treats them as secrets too.
    pub(crate) withheld: Vec<ashlar_controller_model::states::withheld::NamedSecret>,
    /// For each *peer*, identifies the state from which its outputs were read. A peer is a dependency that has the same
    /// source as this Workspace. The status lists these entries, so that dependents can see whether this Workspace has
    /// read the latest outputs of its peers.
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
        let tenant_client = accounts.client(client, namespace, account).await;
        let tenant_client = match tenant_client.map_err(ReadError::of(&account_key))? {
            Ok(tenant_client) => tenant_client,
            Err(error) => {
                return Ok(Self {
                    identity_error: Some(error),
                    ..Self::empty(namespace)
                });
            }
        };

        let mut objects = Self::read_data(&tenant_client, namespace, secrets_and_config_maps(spec)).await?;
        let Some(source) = &spec.source.source_ref else {
            return Ok(objects);
        };

        let target = source.namespace.as_deref().unwrap_or(namespace);
        let artifact = if target == namespace || allow_cross_namespace {
            let key = ObjectKey::new(source.kind.as_str(), target, &source.name);
            flux.artifact(&tenant_client, source, target)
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

    /// Reads these Secrets and ConfigMaps. Those that do not exist are skipped.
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

    /// The key of an object in this namespace. Its `Display` form names the object in a message.
    pub fn describe(&self, kind: InputKind, name: &str) -> ObjectKey {
        ObjectKey::new(kind.as_str(), &self.namespace, name)
    }

    /// The entries of a Secret or ConfigMap. Fails if the object does not exist.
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

    /// Returns the entry `key` of an object, or all its entries if `key` is `None`.
    ///
    /// A missing object or key is an error, unless the reference is `optional`. The result is then empty.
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

        // A required key is missing. For a deleted Workspace, the stored copy of the object may still have it.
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

    /// Decodes `bytes` as text. The other arguments name the entry in the error.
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

    /// The value of `status.inputs.observed`: a keyed hash of each Secret and ConfigMap, followed by `peer_states`.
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
