//! Copies the name, labels and annotations, except those that tie an object to the tool that manages it.

use serde_json::{Map, Value as Json, json};

use super::{fields::Fields, report::Report};
use crate::generated::compact;

/// Prefixes of label and annotation keys. With these, a GitOps tool could prune the Workspace as one of its own
/// objects, or an operator could ignore it or act on it.
const NOT_COPIED: [&str; 14] = [
    "app.kubernetes.io/instance",
    "app.kubernetes.io/managed-by",
    "applyset.kubernetes.io/",
    "argocd.argoproj.io/instance",
    "argocd.argoproj.io/tracking-id",
    "ashlar.dev/",
    "break-the-glass.tf-controller/",
    "config.kubernetes.io/origin",
    "helm.toolkit.fluxcd.io/",
    "kubectl.kubernetes.io/",
    "kustomize.toolkit.fluxcd.io/name",
    "meta.helm.sh/",
    "reconcile.fluxcd.io/",
    "sharding.fluxcd.io/",
];

/// Whether tofu-controller's branch planner created the object. It is then a temporary copy of another object, and
/// shares its state.
pub(super) fn is_branch_plan(object: &Json) -> bool {
    object["metadata"]["labels"]["infra.weave.works/branch-planner"] == "true"
}

/// Returns the Workspace's metadata. Other fields, such as those that the API server maintains, are dropped without a note.
pub(super) fn map(mut metadata: Fields, report: &mut Report) -> Json {
    if metadata.raw("deletionTimestamp").is_some() {
        report.error(
            "metadata.deletionTimestamp",
            "the object is being deleted, so tofu-controller may be destroying its resources. Convert its manifest \
             with --filename after the deletion.",
        );
    }
    if metadata.raw("ownerReferences").is_some() {
        report.note(
            "metadata.ownerReferences",
            "not mapped: another object owns this one, and may create it again. Change the owner's template instead.",
        );
    }

    compact([
        ("name", json!(metadata.required("name", report))),
        ("namespace", json!(metadata.string("namespace", report))),
        ("labels", copy(&mut metadata, "labels", report)),
        ("annotations", copy(&mut metadata, "annotations", report)),
    ])
}

fn copy(metadata: &mut Fields, name: &str, report: &mut Report) -> Json {
    let entries = metadata.object(name, report).map(Fields::into_remaining);
    let (dropped, copied): (Map<_, _>, Map<_, _>) = entries
        .into_iter()
        .flatten()
        .partition(|(key, _)| NOT_COPIED.iter().any(|prefix| key.starts_with(prefix)));

    if !dropped.is_empty() {
        let keys: Vec<_> = dropped.keys().map(String::as_str).collect();
        let keys = keys.join(", ");
        report.note(
            &metadata.path_of(name),
            format!(
                "not mapped: {keys}. They control other tools, so add only those that the Workspace needs."
            ),
        );
    }
    copied.into()
}
