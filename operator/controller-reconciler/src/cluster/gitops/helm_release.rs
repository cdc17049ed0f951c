//! The few fields of a Flux HelmRelease that the operator uses. Pure.
//!
//! A HelmRelease makes helm-controller run Helm. It also uninstalls and rolls back on its own, for example to retry an
//! installation, so its Helm release does not always show what the chart contains. `helm` combines the two.

use serde_json::Value;

use super::json::{self, items, text};
use crate::cluster::watches::index::ObjectKey;

pub(super) struct HelmRelease {
    pub(super) key: ObjectKey,
    pub(super) is_deleted: bool,
    /// The namespace with the Secrets of its Helm release. Helm's annotations name the target namespace instead.
    pub(super) storage_namespace: String,
    /// Whether its last installation or upgrade has failed, or was undone.
    pub(super) has_failed: bool,
}

impl HelmRelease {
    pub(super) fn decode(object: &Value) -> Self {
        let key = json::key("HelmRelease", &object["metadata"], "");
        let status = &object["status"];
        // The status has no namespace between an uninstallation and the next installation.
        let storage_namespace = text(&status["storageNamespace"])
            .or(text(&object["spec"]["storageNamespace"]))
            .unwrap_or(&key.namespace);
        let is_failure = |condition: &Value| {
            condition["type"] == "Remediated"
                || (condition["type"] == "Released" && condition["status"] == "False")
        };

        Self {
            is_deleted: object["metadata"]["deletionTimestamp"].is_string(),
            storage_namespace: storage_namespace.to_owned(),
            has_failed: items(&status["conditions"]).iter().any(is_failure),
            key,
        }
    }
}
