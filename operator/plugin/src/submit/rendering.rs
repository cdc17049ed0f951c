//! Reads what Kustomize or Helm has printed: the Workspaces, and the objects that a Workspace can refer to.

use std::{collections::BTreeMap, path::PathBuf};

use anyhow::ensure;
use ashlar_api::{ProposedConfigMap, SourceKind, Workspace};
use ashlar_command::manifest::{self, bullets, schema};
use serde_json::Value as Json;

/// A namespace, and a name.
pub(super) type Key = (String, String);

#[derive(Default)]
pub(super) struct Rendering {
    /// `None` for an invalid manifest. A base can have one, if the change corrects it.
    pub(super) workspaces: BTreeMap<Key, Option<Workspace>>,
    /// The other objects without their metadata. Each name has the form `KIND/NAME`.
    objects: BTreeMap<Key, Json>,
    errors: Vec<String>,
}

fn is_relevant(version: &str, kind: &str) -> bool {
    match kind {
        "Workspace" | "ProviderConfig" | "ClusterProviderConfig" => version.starts_with("ashlar.dev/"),
        "ConfigMap" | "ServiceAccount" => version == "v1",
        _ => kind.ends_with("Secret") || SourceKind::ALL.iter().any(|source| source.as_str() == kind),
    }
}

impl Rendering {
    /// `namespace` applies to the objects that have none.
    pub(super) fn read(paths: &[PathBuf], namespace: &str) -> anyhow::Result<Self> {
        let schema = schema::custom::<Workspace>();
        let mut rendering = Self::default();

        for document in manifest::read(paths, is_relevant)? {
            let namespace = document.namespace().unwrap_or(namespace).to_owned();
            if document.kind == "Workspace" {
                let workspace = document.decode(&schema, &mut rendering.errors);
                let key = (namespace, document.name.clone());
                if rendering.workspaces.insert(key, workspace).is_some() {
                    rendering
                        .errors
                        .push(format!("Workspace {:?} occurs twice", document.name));
                }
                continue;
            }

            // A SealedSecret or an ExternalSecret normally produces the Secret with its own name.
            let kind = if document.kind.ends_with("Secret") {
                "Secret"
            } else {
                &document.kind
            };
            let mut object = document.node.to_json();
            let mut metadata = object["metadata"].take();
            if kind == "ServiceAccount" {
                // They select its role in the cloud.
                object["annotations"] = metadata["annotations"].take();
            }
            rendering
                .objects
                .insert((namespace, format!("{kind}/{}", document.name)), object);
        }
        Ok(rendering)
    }

    pub(super) fn ensure_valid(&self) -> anyhow::Result<()> {
        ensure!(
            self.errors.is_empty(),
            "The manifests are invalid:{}",
            bullets(&self.errors)
        );
        Ok(())
    }

    pub(super) fn workspace(&self, namespace: &str, name: &str) -> Option<&Workspace> {
        self.workspaces
            .get(&(namespace.to_owned(), name.to_owned()))?
            .as_ref()
    }

    /// The names of the Workspaces in one namespace.
    pub(super) fn names<'a>(&'a self, namespace: &'a str) -> impl Iterator<Item = &'a str> {
        let keys = self.workspaces.keys().filter(move |(own, _)| own == namespace);
        keys.map(|(_, name)| name.as_str())
    }

    /// The objects that a reference from this namespace can mean. A Flux source can be in any namespace.
    pub(super) fn objects(&self, namespace: &str, reference: &str) -> Vec<&Json> {
        let is_local = ["Secret/", "ConfigMap/", "ProviderConfig/", "ServiceAccount/"]
            .iter()
            .any(|kind| reference.starts_with(kind));
        let found = self
            .objects
            .iter()
            .filter(|((own, name), _)| name == reference && (!is_local || own == namespace));
        found.map(|(_, object)| object).collect()
    }

    pub(super) fn config_map(&self, namespace: &str, reference: &str) -> Option<ProposedConfigMap> {
        let name = reference.strip_prefix("ConfigMap/")?;
        let object = *self.objects(namespace, reference).first()?;
        to_config_map(name, object)
    }
}

/// Returns `None` if a value is not a string.
pub(super) fn to_config_map(name: &str, object: &Json) -> Option<ProposedConfigMap> {
    let entries = |field: &str| serde_json::from_value::<Option<_>>(object[field].clone()).ok();
    Some(ProposedConfigMap {
        name: name.to_owned(),
        data: entries("data")?.unwrap_or_default(),
        binary_data: entries("binaryData")?.unwrap_or_default(),
    })
}
