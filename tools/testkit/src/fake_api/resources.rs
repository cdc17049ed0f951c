//! The properties of resources that the real server knows from its code and from the CRDs.
//!
//! A resource that no list names is a namespaced custom resource with a status subresource.

const CLUSTER_SCOPED: [&str; 8] = [
    "clusterproviderconfigs",
    "customresourcedefinitions",
    "namespaces",
    "nodes",
    "planpolicies",
    "priorityclasses",
    "validatingadmissionpolicies",
    "validatingadmissionpolicybindings",
];
/// Built-in resources that have neither a status subresource nor a generation.
const PLAIN: [&str; 5] = ["configmaps", "events", "leases", "secrets", "serviceaccounts"];
const CUSTOM_WITHOUT_STATUS: [&str; 2] = ["plans", "runs"];
/// Built-in resources that accept an update without a resource version.
const UNCONDITIONAL: [&str; 7] = [
    "configmaps",
    "events",
    "jobs",
    "namespaces",
    "pods",
    "secrets",
    "serviceaccounts",
];

pub(super) fn is_namespaced(resource: &str) -> bool {
    !CLUSTER_SCOPED.contains(&resource)
}

pub(super) fn has_status_subresource(resource: &str) -> bool {
    !PLAIN.contains(&resource) && !CUSTOM_WITHOUT_STATUS.contains(&resource)
}

pub(super) fn has_generation(resource: &str) -> bool {
    !PLAIN.contains(&resource) && resource != "namespaces"
}

pub(super) fn allows_unconditional_update(resource: &str) -> bool {
    UNCONDITIONAL.contains(&resource)
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;
    use crate::layout;

    #[test]
    fn the_lists_agree_with_the_crds() {
        for entry in fs::read_dir(layout::root().join("crds")).unwrap() {
            let entry = entry.unwrap();
            let name = entry.file_name().into_string().unwrap();
            let Some(resource) = name.strip_suffix(".ashlar.dev.yaml") else {
                continue;
            };

            let crd = fs::read_to_string(entry.path()).unwrap();
            let is_cluster_scoped = crd.contains("\n  scope: Cluster\n");
            let has_status = crd.contains("\n    subresources:\n      status:");
            assert_eq!(is_namespaced(resource), !is_cluster_scoped, "{resource}");
            assert_eq!(has_status_subresource(resource), has_status, "{resource}");
        }
    }
}
