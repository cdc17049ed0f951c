//! Finds what the newest revision of a Helm release shows about a deleted Workspace.
//!
//! A release contains the chart's values and Secrets. Neither its content nor a decoding error, which could quote that
//! content, is ever reported.
//!
//! The result is a *finding*, which `intent` combines with those of the other tools; see the [parent module](super). If
//! the release's manifest still lists the Workspace, that is *evidence* that its resources are still wanted.

use std::{collections::BTreeMap, io::Read};

use ashlar_api::{InputKind, WorkspaceKey};
use ashlar_controller_model::reporting::message::api_error;
use base64::{Engine, engine::general_purpose::STANDARD};
use flate2::read::GzDecoder;
use jiff::Timestamp;
use k8s_openapi::api::core::v1::Secret;
use kube::{Api, Client, ResourceExt, api::ListParams};
use serde::Deserialize;

use super::{
    intent::{Deletion, Owner, SuccessorEvidence, ToolFinding},
    lists::is_unreadable,
};
use crate::cluster::{
    dependencies::{key_of, watch_key},
    inputs::objects,
    watches::index::ObjectKey,
};

/// The size limit of a decompressed release. A larger one is unreadable.
const MAX_RELEASE_BYTES: u64 = 32 << 20;

#[derive(Deserialize)]
struct Release {
    #[serde(default)]
    manifest: String,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Document {
    api_version: String,
    kind: String,
    metadata: Metadata,
    /// The objects of a `List`.
    items: Vec<Document>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Metadata {
    name: String,
    namespace: Option<String>,
}

/// Returns the finding for Helm. A release that cannot be read gives no evidence.
pub(super) async fn read(
    client: &Client,
    release: &ObjectKey,
    deletion: &Deletion<'_>,
) -> Result<ToolFinding, String> {
    let workspace = key_of(deletion.workspace);
    // A release in a terminating namespace is about to be deleted too, although the admission policy delays that. Such
    // a release may still list the Workspace, but that does not show that the resources are wanted.
    let is_deleted = deletion.terminating.is_some() && release.namespace == workspace.namespace;

    match read_newest(client, release, &workspace).await {
        Ok(Some(finding)) if is_deleted && finding.evidence.is_some() => Ok(ToolFinding::default()),
        Ok(finding) => Ok(finding.unwrap_or_default()),
        Err(error) if is_unreadable(&error) => Ok(ToolFinding::default()),
        Err(error) => Err(format!("Failed to read {release}: {}.", api_error(&error))),
    }
}

/// Returns `None` if the release is not stored in a Secret of its namespace, or cannot be decoded.
async fn read_newest(
    client: &Client,
    release: &ObjectKey,
    workspace: &WorkspaceKey,
) -> kube::Result<Option<ToolFinding>> {
    let params = ListParams::default().labels(&format!("owner=helm,name={:.63}", release.name));
    let api = Api::<Secret>::namespaced(client.clone(), &release.namespace);
    let secrets = api.list_metadata(&params).await?.items;
    let Some(newest) = secrets.iter().max_by_key(|secret| version(secret.labels())) else {
        return Ok(None);
    };

    let status = newest.labels().get("status").map(String::as_str);
    if matches!(status, Some("uninstalling" | "uninstalled")) {
        return Ok(Some(ToolFinding {
            owner: Owner::Terminating {
                deletes_objects: true,
            },
            ..ToolFinding::default()
        }));
    }

    let data = objects::read(client, InputKind::Secret, &release.namespace, &newest.name_any()).await?;
    let manifest = data.and_then(|data| decode_manifest(data.get("release")?));
    let Some(manifest) = manifest else { return Ok(None) };

    let desired = find_workspaces(&manifest, &release.namespace, workspace);
    let is_listed = desired.contains(&watch_key(workspace));
    Ok(Some(ToolFinding {
        // The time says how recently the owner compared its manifests with the cluster. Helm stores a revision before
        // it applies it, so the newest revision is never out of date.
        owner: Owner::Active(Some(Timestamp::MAX)),
        evidence: is_listed.then(|| SuccessorEvidence::Listed(release.clone())),
        desired,
        ..ToolFinding::default()
    }))
}

fn version(labels: &BTreeMap<String, String>) -> Option<u64> {
    labels.get("version")?.parse().ok()
}

fn decode_manifest(encoded: &[u8]) -> Option<String> {
    let compressed = STANDARD.decode(encoded).ok()?;
    let mut json = Vec::new();
    let mut reader = GzDecoder::new(&compressed[..]).take(MAX_RELEASE_BYTES);
    reader.read_to_end(&mut json).ok()?;

    let release: Release = serde_json::from_slice(&json).ok()?;
    Some(release.manifest)
}

/// The Workspaces in a manifest. A document that cannot be parsed counts as the `deleted` Workspace if it contains that name.
fn find_workspaces(manifest: &str, default_namespace: &str, deleted: &WorkspaceKey) -> Vec<ObjectKey> {
    let key_if_workspace = |object: &Document| {
        let namespace = object.metadata.namespace.as_deref();
        let namespace = namespace
            .filter(|name| !name.is_empty())
            .unwrap_or(default_namespace);
        let is_workspace = object.api_version.starts_with("ashlar.dev/") && object.kind == "Workspace";
        is_workspace.then(|| ObjectKey::new("Workspace", namespace, &object.metadata.name))
    };

    let texts = manifest.split("\n---");
    let mut found = Vec::new();
    for text in texts.filter(|text| text.contains("ashlar.dev/") && text.contains("Workspace")) {
        match serde_saphyr::from_multiple::<Document>(text) {
            Ok(documents) => {
                let items = documents.iter().flat_map(|document| &document.items);
                found.extend(documents.iter().chain(items).filter_map(key_if_workspace));
            }
            Err(_) if text.contains(&deleted.name) => found.push(watch_key(deleted)),
            Err(_) => {}
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_manifest_has_a_workspace_only_under_its_name_and_namespace() {
        let object = |metadata: &str| {
            format!("{{apiVersion: ashlar.dev/v1alpha1, kind: Workspace, metadata: {metadata}}}")
        };
        let own = object("{name: app}");
        for (document, expected) in [
            (own.clone(), true),
            (object("{name: app, namespace: team}"), true),
            (object("{name: app, namespace: other}"), false),
            (object("{name: app2}"), false),
            (format!("# {own}"), false),
            (
                format!("kind: ConfigMap\ndata:\n  a: |\n    ---\n    {own}"),
                false,
            ),
            (format!("kind: List\nitems: [{own}]"), true),
            (object("{name: app"), true),
        ] {
            let manifest =
                format!("---\n# Source: a.yaml\nkind: Secret\n---\n# Source: b.yaml\n{document}\n");
            let key = WorkspaceKey::new("app", None, "team");
            let found = find_workspaces(&manifest, "team", &key);
            assert_eq!(found.contains(&watch_key(&key)), expected, "{document}");
        }
    }
}
