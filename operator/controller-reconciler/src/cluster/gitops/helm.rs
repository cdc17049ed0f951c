//! Finds what the newest revision of a Helm release shows about a deleted Workspace.
//!
//! A release contains the chart's values and Secrets. Neither its content nor a decoding error, which could quote that
//! content, is ever reported.
//!
//! The result is a *finding*, which `intent` combines with those of the other tools; see the [parent module](super). If
//! the release's manifest still lists the Workspace, that is *evidence* that its resources are still wanted. So is a Flux
//! HelmRelease that still exists, while its release is uninstalled, rolled back or unreadable.

use std::{collections::BTreeMap, io::Read};

use ashlar_api::{InputKind, WorkspaceKey};
use ashlar_controller_model::reporting::message::api_error;
use base64::{Engine, engine::general_purpose::STANDARD};
use flate2::read::GzDecoder;
use jiff::Timestamp;
use k8s_openapi::api::core::v1::Secret;
use kube::{
    Api, Client, ResourceExt,
    api::{ListParams, PartialObjectMeta},
};
use serde::Deserialize;

use super::{
    helm_release::HelmRelease,
    intent::{Deletion, Owner, SuccessorEvidence, ToolFinding},
    lists::{Lists, is_unreadable},
    tracker,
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

/// The newest revision of a release.
enum Revision {
    /// The release is not stored in a Secret where it was sought, the operator may not read it, or it cannot be decoded.
    Unknown,
    Uninstalled,
    Installed {
        manifest: String,
        is_rolling_back: bool,
    },
}

/// Returns the finding for Helm. `release` has the name and the target namespace from Helm's annotations.
pub(super) async fn read(
    lists: &Lists<HelmRelease>,
    client: &Client,
    release: &ObjectKey,
    deletion: &Deletion<'_>,
) -> Result<ToolFinding, String> {
    let tracker = tracker::helm_release(&deletion.workspace.metadata);
    let named = match &tracker {
        Some(tracker) => Some(lists.named(client, &tracker.name, deletion.now).await?),
        None => None,
    };
    let mut candidates = named.as_deref().unwrap_or_default().iter();
    let flux = candidates.find(|found| Some(&found.key) == tracker.as_ref());

    // If the HelmRelease is gone or unreadable, its own namespace is the likely place of the release.
    let namespaces = match (flux, &tracker) {
        (Some(flux), _) => vec![&flux.storage_namespace],
        (None, Some(tracker)) if tracker.namespace != release.namespace => {
            vec![&release.namespace, &tracker.namespace]
        }
        (None, _) => vec![&release.namespace],
    };
    let (mut revision, mut storage) = (Revision::Unknown, &release.namespace);
    for namespace in namespaces {
        revision = read_newest(client, namespace, &release.name)
            .await
            .map_err(|error| format!("Failed to read {release}: {}.", api_error(&error)))?;
        if !matches!(revision, Revision::Unknown) {
            storage = namespace;
            break;
        }
    }

    // An object in a terminating namespace is about to be deleted too, although the admission policy delays that. It
    // may still list the Workspace, but that does not show that the resources are wanted.
    let workspace = key_of(deletion.workspace);
    let is_doomed = |namespace: &str| deletion.terminating.is_some() && namespace == workspace.namespace;
    let finding = examine(&revision, release, &workspace);
    Ok(match flux {
        Some(flux) if !flux.is_deleted && !is_doomed(&flux.key.namespace) => ToolFinding {
            evidence: finding.evidence.or_else(|| find_pending_release(flux, &revision)),
            ..finding
        },
        _ if finding.evidence.is_some() && is_doomed(storage) => ToolFinding::default(),
        _ => finding,
    })
}

/// The finding that the release alone gives.
fn examine(revision: &Revision, release: &ObjectKey, workspace: &WorkspaceKey) -> ToolFinding {
    match revision {
        Revision::Unknown => ToolFinding::default(),
        Revision::Uninstalled => ToolFinding {
            owner: Owner::Terminating {
                deletes_objects: true,
            },
            ..ToolFinding::default()
        },
        Revision::Installed { manifest, .. } => {
            let desired = find_workspaces(manifest, &release.namespace, workspace);
            let is_listed = desired.contains(&watch_key(workspace));
            ToolFinding {
                // The time says how recently the owner compared its manifests with the cluster. Helm stores a revision
                // before it applies it, so the newest revision is never out of date.
                owner: Owner::Active(Some(Timestamp::MAX)),
                evidence: is_listed.then(|| SuccessorEvidence::Listed(release.clone())),
                desired,
                ..ToolFinding::default()
            }
        }
    }
}

/// An active HelmRelease is evidence unless `revision` shows its current chart.
fn find_pending_release(flux: &HelmRelease, revision: &Revision) -> Option<SuccessorEvidence> {
    match revision {
        Revision::Unknown | Revision::Uninstalled => Some(SuccessorEvidence::MayReinstall(flux.key.clone())),
        Revision::Installed { is_rolling_back, .. } => {
            (*is_rolling_back || flux.has_failed).then(|| SuccessorEvidence::NotCompared(flux.key.clone()))
        }
    }
}

/// Whether the operator can find the release in its target namespace. Returns `None` if the request failed.
pub(super) async fn is_stored(client: &Client, release: &ObjectKey) -> Option<bool> {
    let revisions = list_revisions(client, &release.namespace, &release.name).await;
    revisions.ok().map(|revisions| !revisions.is_empty())
}

/// The metadata of a release's Secrets. There are none if the operator may not list them.
async fn list_revisions(
    client: &Client,
    namespace: &str,
    name: &str,
) -> kube::Result<Vec<PartialObjectMeta<Secret>>> {
    // A tenant can write the namespace in a HelmRelease, and it becomes part of the request.
    if !tracker::is_name(namespace) {
        return Ok(Vec::new());
    }

    let params = ListParams::default().labels(&format!("owner=helm,name={name:.63}"));
    let api = Api::<Secret>::namespaced(client.clone(), namespace);
    match api.list_metadata(&params).await {
        Err(error) if is_unreadable(&error) => Ok(Vec::new()),
        result => Ok(result?.items),
    }
}

async fn read_newest(client: &Client, namespace: &str, name: &str) -> kube::Result<Revision> {
    let secrets = list_revisions(client, namespace, name).await?;
    let Some(newest) = secrets.iter().max_by_key(|secret| version(secret.labels())) else {
        return Ok(Revision::Unknown);
    };

    let status = newest.labels().get("status").map(String::as_str);
    if matches!(status, Some("uninstalling" | "uninstalled")) {
        return Ok(Revision::Uninstalled);
    }

    let data = match objects::read(client, InputKind::Secret, namespace, &newest.name_any()).await {
        Err(error) if is_unreadable(&error) => None,
        result => result?,
    };
    let manifest = data.and_then(|data| decode_manifest(data.get("release")?));
    Ok(
        manifest.map_or(Revision::Unknown, |manifest| Revision::Installed {
            manifest,
            is_rolling_back: status == Some("pending-rollback"),
        }),
    )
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
