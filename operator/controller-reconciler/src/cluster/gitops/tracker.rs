//! Reads from an object's metadata which GitOps tools manage the object, and when they wrote it. Pure.
//!
//! A *tracker* is the Application, Kustomization or Helm release that the labels and annotations name. A *sync* is a write by one
//! of these tools.

use std::fmt;

use ashlar_api::{HAS_STATE, SUSPENSION};
use jiff::Timestamp;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ManagedFieldsEntry;
use kube::api::ObjectMeta;
use serde_json::Value;

use crate::cluster::watches::index::ObjectKey;

const TRACKING_ID: &str = "argocd.argoproj.io/tracking-id";
const INSTALLATION_ID: &str = "argocd.argoproj.io/installation-id";
const ARGO_INSTANCE: &str = "argocd.argoproj.io/instance";
const COMMON_INSTANCE: &str = "app.kubernetes.io/instance";
const FLUX_NAME: &str = "kustomize.toolkit.fluxcd.io/name";
const FLUX_NAMESPACE: &str = "kustomize.toolkit.fluxcd.io/namespace";
const HELM_NAME: &str = "meta.helm.sh/release-name";
const HELM_NAMESPACE: &str = "meta.helm.sh/release-namespace";
const HELM_RELEASE_NAME: &str = "helm.toolkit.fluxcd.io/name";
const HELM_RELEASE_NAMESPACE: &str = "helm.toolkit.fluxcd.io/namespace";
const TRACKING_KEYS: [&str; 7] = [
    TRACKING_ID,
    ARGO_INSTANCE,
    COMMON_INSTANCE,
    FLUX_NAME,
    FLUX_NAMESPACE,
    HELM_NAME,
    HELM_NAMESPACE,
];
pub(crate) const LAST_APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";

/// Argo CD's field managers. It uses the first for an apply, and the second to create or replace an object.
const ARGO_MANAGERS: [&str; 2] = ["argocd-controller", "argocd-application-controller"];
const FLUX_MANAGER: &str = "kustomize-controller";
const HELM_MANAGERS: [&str; 2] = ["helm", "helm-controller"];

/// The owner of a Workspace's manifest. A Workspace that has moved to another tool can have several.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Tracker {
    Application(Instance),
    Kustomization(ObjectKey),
    Release(ObjectKey),
}

/// An Argo CD Application, as the objects that it tracks name it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Instance {
    /// `None` means the namespace of Argo CD itself.
    pub(crate) namespace: Option<String>,
    pub(crate) name: String,
    installation: Option<String>,
    /// Whether `name` is certainly that of an Application. For example, `app.kubernetes.io/instance` can also name a
    /// Helm release.
    pub(crate) is_certain: bool,
}

/// The name as the `argocd` command accepts it.
impl fmt::Display for Instance {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.namespace {
            Some(namespace) => write!(f, "{namespace}/{}", self.name),
            None => f.write_str(&self.name),
        }
    }
}

/// The trackers that the labels and annotations name, at most one for each tool.
pub(crate) fn trackers(metadata: &ObjectMeta) -> Vec<Tracker> {
    let owner = |kind, namespace, name| named_object(metadata, kind, namespace, name);
    let all = [
        application(metadata).map(Tracker::Application),
        owner("Kustomization", FLUX_NAMESPACE, FLUX_NAME).map(Tracker::Kustomization),
        owner("Helm release", HELM_NAMESPACE, HELM_NAME).map(Tracker::Release),
    ];
    all.into_iter().flatten().collect()
}

/// The Flux HelmRelease behind the object's Helm release.
pub(super) fn helm_release(metadata: &ObjectMeta) -> Option<ObjectKey> {
    named_object(metadata, "HelmRelease", HELM_RELEASE_NAMESPACE, HELM_RELEASE_NAME)
}

/// The object whose namespace and name are in the annotations or labels with these keys.
fn named_object(metadata: &ObjectMeta, kind: &str, namespace: &str, name: &str) -> Option<ObjectKey> {
    let valid = |key| value(metadata, key).filter(|text| is_name(text));
    Some(ObjectKey::new(kind, valid(namespace)?, valid(name)?))
}

/// Whether any tool manages the object. Argo CD can be configured to track by a label with a custom key. No tracker is
/// found then, so its field manager counts too.
pub(crate) fn is_tracked(metadata: &ObjectMeta) -> bool {
    !trackers(metadata).is_empty() || has_argo_manager(metadata)
}

/// Like [`application`], but only if the object shows that Argo CD manages it.
pub(crate) fn known_application(metadata: &ObjectMeta) -> Option<Instance> {
    application(metadata).filter(|instance| instance.is_certain || has_argo_manager(metadata))
}

fn has_argo_manager(metadata: &ObjectMeta) -> bool {
    let mut entries = metadata.managed_fields.iter().flatten();
    entries.any(|entry| ARGO_MANAGERS.contains(&manager(entry)))
}

/// Whether Argo CD or Flux has written the object more recently than Helm. The Helm release then still exists, but is
/// no longer upgraded.
pub(super) fn is_adopted_from_helm(metadata: &ObjectMeta) -> bool {
    let is_argo_or_flux = |entry: &ManagedFieldsEntry| {
        ARGO_MANAGERS.contains(&manager(entry)) || manager(entry) == FLUX_MANAGER
    };
    // A program that embeds Helm writes under its own name.
    let is_helm = |entry: &ManagedFieldsEntry| {
        HELM_MANAGERS.contains(&manager(entry)) || (!is_argo_or_flux(entry) && owns_key(entry, &[HELM_NAME]))
    };
    last_write(metadata, is_argo_or_flux) > last_write(metadata, is_helm)
}

/// The Application that the metadata names, or may name.
pub(crate) fn application(metadata: &ObjectMeta) -> Option<Instance> {
    let (instance, is_certain) = match (value(metadata, TRACKING_ID), value(metadata, ARGO_INSTANCE)) {
        (Some(id), _) => match id.split_once(':') {
            Some((instance, object)) if is_own_id(metadata, object) => (instance, true),
            // Argo CD does not prune an object whose ID was copied from another one.
            Some(_) => return None,
            None => (id, false),
        },
        (None, Some(instance)) => (instance, true),
        (None, None) => (value(metadata, COMMON_INSTANCE)?, false),
    };

    let (namespace, name) = match instance.split_once('_') {
        Some((namespace, name)) => (Some(namespace), name),
        None => (None, instance),
    };
    if !is_name(name) || !namespace.is_none_or(is_name) {
        return None;
    }

    Some(Instance {
        namespace: namespace.map(str::to_owned),
        name: name.to_owned(),
        installation: value(metadata, INSTALLATION_ID).map(str::to_owned),
        is_certain,
    })
}

/// Whether `object`, the part of a tracking ID after the Application, names this Workspace.
fn is_own_id(metadata: &ObjectMeta, object: &str) -> bool {
    match (&metadata.namespace, &metadata.name) {
        (Some(namespace), Some(name)) => object == format!("ashlar.dev/Workspace:{namespace}/{name}"),
        _ => false,
    }
}

pub(crate) fn has_same_application(one: &ObjectMeta, other: &ObjectMeta) -> bool {
    let identity = |metadata: &ObjectMeta| {
        application(metadata).map(|instance| (instance.namespace, instance.name, instance.installation))
    };
    identity(one).is_some_and(|own| identity(other) == Some(own))
}

/// Whether a sync made the writes of this entry of `metadata.managedFields`. A resource action that a user runs in Argo
/// CD does not count as a sync.
pub(crate) fn is_sync_manager(metadata: &ObjectMeta, entry: &ManagedFieldsEntry) -> bool {
    match manager(entry) {
        // Argo CD 3.2 uses this name when it migrates an object to server-side apply.
        "kubectl-client-side-apply" => value(metadata, LAST_APPLIED).is_some_and(is_argo_manifest),
        name => ARGO_MANAGERS.contains(&name) || name == FLUX_MANAGER || HELM_MANAGERS.contains(&name),
    }
}

/// Whether Argo CD applied this manifest.
///
/// The tracking ID alone does not prove this, because a user can export the object and apply it with kubectl. Such a
/// manifest is recognized by the fields that the operator or the API server wrote.
fn is_argo_manifest(text: &str) -> bool {
    let manifest: Value = serde_json::from_str(text).unwrap_or_default();
    let metadata = &manifest["metadata"];
    let has = |key: &str| metadata["annotations"][key].is_string();
    has(TRACKING_ID) && !has(SUSPENSION) && !has(HAS_STATE) && metadata["uid"].is_null()
}

/// When a sync last changed the object.
pub(super) fn synced_at(metadata: &ObjectMeta) -> Option<Timestamp> {
    last_write(metadata, |entry| {
        is_sync_manager(metadata, entry) || owns_key(entry, &TRACKING_KEYS)
    })
}

fn last_write(metadata: &ObjectMeta, is_wanted: impl Fn(&ManagedFieldsEntry) -> bool) -> Option<Timestamp> {
    let entries = metadata.managed_fields.iter().flatten();
    let wanted = entries.filter(|entry| is_wanted(entry));
    wanted.filter_map(|entry| Some(entry.time.as_ref()?.0)).max()
}

/// When a sync last *claimed* the object, which means that it applied the object after its deletion. `earlier` has the
/// object's trackers from before the deletion, and is empty if they are unknown.
///
/// An apply that changes nothing is not detected, because it leaves no trace in the metadata.
pub(super) fn claimed_at(metadata: &ObjectMeta, earlier: &[Tracker]) -> Option<Timestamp> {
    let deleted = metadata.deletion_timestamp.as_ref()?.0;
    if let Some(written) = synced_at(metadata)
        && written != deleted
    {
        return (written > deleted).then_some(written);
    }

    // The last sync is unknown, or in the same second as the deletion. Only a tracker that the object did not have
    // before its deletion then shows that the sync came later.
    let has_moved = trackers(metadata)
        .iter()
        .any(|tracker| !earlier.contains(tracker));
    (has_moved && !earlier.is_empty()).then_some(deleted)
}

/// Whether the entry owns one of these annotations or labels.
fn owns_key(entry: &ManagedFieldsEntry, wanted: &[&str]) -> bool {
    let maps = entry.fields_v1.iter().flat_map(|fields| {
        let metadata = &fields.0["f:metadata"];
        [&metadata["f:annotations"], &metadata["f:labels"]]
    });
    let mut keys = maps.filter_map(|map| map.as_object()).flat_map(|map| map.keys());
    keys.any(|key| wanted.contains(&key.trim_start_matches("f:")))
}

fn manager(entry: &ManagedFieldsEntry) -> &str {
    entry.manager.as_deref().unwrap_or_default()
}

/// The annotation with this key, or else the label.
fn value<'a>(metadata: &'a ObjectMeta, key: &str) -> Option<&'a str> {
    let mut maps = metadata.annotations.iter().chain(&metadata.labels);
    maps.find_map(|map| map.get(key)).map(String::as_str)
}

/// Whether `text` is safe as a name. A tenant writes these names, and they become part of requests, messages and commands.
pub(super) fn is_name(text: &str) -> bool {
    let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"-._".contains(&byte);
    text.len() <= 253
        && text.starts_with(|first: char| first.is_ascii_alphanumeric())
        && text.bytes().all(is_allowed)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn metadata(mut fields: Value) -> ObjectMeta {
        (fields["namespace"], fields["name"]) = (json!("team"), json!("app"));
        serde_json::from_value(fields).unwrap()
    }

    fn id(instance: &str) -> String {
        format!("{instance}:ashlar.dev/Workspace:team/app")
    }

    #[test]
    fn trackers_are_read_from_valid_annotations_and_labels() {
        let describe = |tracker: Tracker| match tracker {
            Tracker::Application(instance) => format!("{instance} {}", instance.is_certain),
            Tracker::Kustomization(key) | Tracker::Release(key) => key.to_string(),
        };
        let copied = "infra:ashlar.dev/Workspace:team/other";
        for (annotations, labels, expected) in [
            (json!({TRACKING_ID: id("infra")}), json!({}), "infra true"),
            (json!({TRACKING_ID: id("ci_infra")}), json!({}), "ci/infra true"),
            (json!({TRACKING_ID: "infra"}), json!({}), "infra false"),
            (json!({TRACKING_ID: copied}), json!({COMMON_INSTANCE: "a"}), ""),
            (json!({TRACKING_ID: id("a,b=c")}), json!({}), ""),
            (json!({}), json!({ARGO_INSTANCE: "infra"}), "infra true"),
            (json!({}), json!({FLUX_NAME: "infra"}), ""),
            (
                json!({}),
                json!({FLUX_NAME: "infra", FLUX_NAMESPACE: "flux"}),
                r#"Kustomization "flux/infra""#,
            ),
            (
                json!({HELM_NAME: "web", HELM_NAMESPACE: "team"}),
                json!({COMMON_INSTANCE: "web"}),
                r#"web false, Helm release "team/web""#,
            ),
            (json!({HELM_NAME: "web", HELM_NAMESPACE: ".."}), json!({}), ""),
        ] {
            let fields = json!({"annotations": annotations, "labels": labels});
            let found = trackers(&metadata(fields.clone())).into_iter().map(describe);
            assert_eq!(Vec::from_iter(found).join(", "), expected, "{fields}");
        }
    }

    #[test]
    fn argo_cd_is_recognized_by_its_field_manager_but_an_action_is_not() {
        for (manager, expected) in [("argocd-controller", true), ("argocd-server", false)] {
            let object = metadata(json!({"managedFields": [{"manager": manager}]}));
            assert_eq!(is_tracked(&object), expected);
        }
    }

    #[test]
    fn a_client_side_apply_of_an_exported_manifest_is_no_sync() {
        for (applied, expected) in [
            (json!({"annotations": {TRACKING_ID: "a"}}), true),
            (json!({}), false),
            (
                json!({"annotations": {TRACKING_ID: "a", SUSPENSION: "by alice"}}),
                false,
            ),
            (json!({"annotations": {TRACKING_ID: "a", HAS_STATE: "b"}}), false),
            (json!({"annotations": {TRACKING_ID: "a"}, "uid": "c"}), false),
        ] {
            let manifest = json!({"metadata": applied}).to_string();
            let object = metadata(json!({"annotations": {LAST_APPLIED: manifest}}));
            let entry = ManagedFieldsEntry {
                manager: Some("kubectl-client-side-apply".to_owned()),
                ..ManagedFieldsEntry::default()
            };
            assert_eq!(is_sync_manager(&object, &entry), expected, "{manifest}");
        }
    }

    #[test]
    fn applications_of_different_installations_differ() {
        let of = |installation: &str| {
            metadata(json!({"annotations": {TRACKING_ID: id("infra"), INSTALLATION_ID: installation}}))
        };
        assert!(has_same_application(&of("a"), &of("a")));
        assert!(!has_same_application(&of("a"), &of("b")));
        assert!(!has_same_application(&metadata(json!({})), &metadata(json!({}))));
    }

    #[test]
    fn only_a_sync_after_the_deletion_is_a_claim() {
        let time = |second: i64| Timestamp::from_second(second).unwrap();
        let of = |instance: &str| trackers(&metadata(json!({"annotations": {TRACKING_ID: id(instance)}})));
        for (manager, key, second, earlier, expected) in [
            ("argocd-controller", "other", 11, of("new"), Some(11)),
            ("kubectl-annotate", TRACKING_ID, 11, of("new"), Some(11)),
            ("kubectl-annotate", "other", 11, of("new"), None),
            ("argocd-server", "other", 11, of("new"), None),
            ("argocd-controller", TRACKING_ID, 10, of("new"), None),
            ("argocd-controller", TRACKING_ID, 10, of("old"), Some(10)),
            ("argocd-controller", TRACKING_ID, 10, Vec::new(), None),
            ("argocd-controller", TRACKING_ID, 9, of("old"), None),
        ] {
            let field = format!("f:{key}");
            let fields = json!({"f:metadata": {"f:annotations": {field: {}}}});
            let object = metadata(json!({
                "annotations": {TRACKING_ID: id("new")}, "deletionTimestamp": time(10),
                "managedFields": [{"manager": manager, "time": time(second), "fieldsV1": fields}],
            }));
            let claimed = claimed_at(&object, &earlier);
            assert_eq!(
                claimed,
                expected.map(time),
                "{manager} {key} {second} {earlier:?}"
            );
        }
    }
}
