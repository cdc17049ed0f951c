//! Reads the ConfigMaps and Secrets that a check refers to, which are its *sources*.
//!
//! The result is a *snapshot*: the files and environment variables that the check's Job receives.

use ashlar_api::{Check, CheckSource};
use ashlar_controller_model::reporting::message::api_error;
use k8s_openapi::api::core::v1::{ConfigMap, Secret};
use kube::{Api, Client};

use crate::{
    mirror::{Mirror, Read},
    snapshot::{Entries, Snapshot},
};

/// The size limit of a snapshot. A Secret holds 1 MiB, and the snapshot shares one with the *ticket*, which permits the
/// Job to fetch the plan.
const MAX_BYTES: usize = 1_000_000;

pub(crate) struct Sources {
    namespace: String,
    pub(crate) config_maps: Mirror<ConfigMap>,
    pub(crate) secrets: Mirror<Secret>,
}

/// Why a check has no snapshot.
pub(crate) struct SourceError {
    pub(crate) cause: String,
    /// Whether a request failed and a retry may succeed. The ConfigMaps and Secrets themselves may then be unchanged.
    pub(crate) is_temporary: bool,
}

impl SourceError {
    /// An error that lasts until a user changes the rule or its sources.
    pub(crate) fn permanent(cause: String) -> Self {
        Self {
            cause,
            is_temporary: false,
        }
    }
}

/// The data of a ConfigMap or Secret.
struct Content {
    data: Entries,
    /// Only a ConfigMap has these.
    binary_data: Entries,
}

pub(crate) fn name_of(source: &CheckSource) -> &str {
    let reference = source.secret_ref.as_ref().or(source.config_map_ref.as_ref());
    reference.map_or("", |reference| reference.name.as_str())
}

/// Whether repeating a request cannot help until an administrator acts.
pub(crate) fn is_denied(error: &kube::Error) -> bool {
    matches!(error, kube::Error::Api(status) if matches!(status.code, 403 | 404))
}

/// Describes a failed API request in `namespace`, the namespace for checks. The text explains why the check's result is
/// inconclusive.
pub(crate) fn request_failure(action: &str, namespace: &str, error: &kube::Error) -> String {
    let cause = format!("the operator failed to {action} ({:.500})", api_error(error));
    if !is_denied(error) {
        return cause;
    }
    format!(
        "{cause}. Check that the namespace {namespace} exists, and that its RBAC rules, quota and admission rules allow this"
    )
}

impl Sources {
    pub(crate) fn new(client: &Client, namespace: &str) -> Self {
        Self {
            namespace: namespace.to_owned(),
            config_maps: Mirror::new(Api::namespaced(client.clone(), namespace), None),
            secrets: Mirror::new(Api::namespaced(client.clone(), namespace), None),
        }
    }

    /// Reads the files and variables of a check.
    ///
    /// As in a Pod, the last source of a variable wins, and a ConfigMap's `binaryData` defines no variables.
    pub(crate) async fn snapshot(&self, check: &Check, read: Read) -> Result<Snapshot, SourceError> {
        let mut snapshot = Snapshot::default();
        for source in &check.files_from {
            let content = self.read(source, read).await?;
            snapshot.add_secrets(source, &content.data);
            for (key, value) in content.data.into_iter().chain(content.binary_data) {
                snapshot.files.insert(format!("{}/{key}", name_of(source)), value);
            }
        }
        for source in &check.env_from {
            let content = self.read(source, read).await?;
            snapshot.add_secrets(source, &content.data);
            snapshot.variables.extend(content.data);
        }

        if snapshot.size() > MAX_BYTES {
            let cause = "its files and variables exceed 1 MB. Put large files in the image";
            return Err(SourceError::permanent(cause.to_owned()));
        }
        Ok(snapshot)
    }

    async fn read(&self, source: &CheckSource, read: Read) -> Result<Content, SourceError> {
        let namespace = &self.namespace;
        let name = name_of(source);
        let (kind, content) = if source.secret_ref.is_some() {
            let secret = self.secrets.get(name, read).await;
            (
                "Secret",
                secret.map(|secret| secret.as_deref().map(secret_content)),
            )
        } else {
            let map = self.config_maps.get(name, read).await;
            ("ConfigMap", map.map(|map| map.as_deref().map(config_map_content)))
        };

        let object = format!("{kind} \"{namespace}/{name}\"");
        match content {
            Ok(Some(content)) => Ok(content),
            Ok(None) => Err(SourceError::permanent(format!(
                "{object} not found. The check starts when it is created"
            ))),
            Err(error) => Err(SourceError {
                cause: request_failure(&format!("read {object}"), namespace, &error),
                is_temporary: !is_denied(&error),
            }),
        }
    }
}

fn secret_content(secret: &Secret) -> Content {
    let data = secret.data.iter().flatten();
    Content {
        data: data.map(|(key, bytes)| (key.clone(), bytes.0.clone())).collect(),
        binary_data: Entries::new(),
    }
}

fn config_map_content(map: &ConfigMap) -> Content {
    let data = map.data.iter().flatten();
    let binary_data = map.binary_data.iter().flatten();
    Content {
        data: data
            .map(|(key, text)| (key.clone(), text.clone().into_bytes()))
            .collect(),
        binary_data: binary_data
            .map(|(key, bytes)| (key.clone(), bytes.0.clone()))
            .collect(),
    }
}
