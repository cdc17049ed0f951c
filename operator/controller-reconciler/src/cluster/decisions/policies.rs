//! Reads PlanPolicies and the namespace labels that they select.

use ashlar_api::{PlanPolicy, PlanPolicySpec};
use ashlar_controller_model::gate::policies::Policies;
use ashlar_ownership::metadata::validated_metadata;
use k8s_openapi::api::core::v1::Namespace;
use kube::{Api, Client, Resource, ResourceExt, api::ObjectMeta};
use serde::Deserialize;

use crate::cluster::{
    requests::{api_errors::failed_to, optional_kind::OptionalKind},
    watches::index::ObjectKey,
};

/// A PlanPolicy with only the metadata that the API server validates. Other metadata could fail to decode, and one such
/// policy would make the whole list unreadable.
#[derive(Clone, Debug, Deserialize, Resource)]
#[resource(inherit = PlanPolicy)]
struct StoredPolicy {
    #[serde(deserialize_with = "validated_metadata")]
    metadata: ObjectMeta,
    spec: PlanPolicySpec,
}

pub struct PolicyReader {
    kind: OptionalKind,
}

impl PolicyReader {
    /// With `required`, a missing permission to list PlanPolicies is an error. Without it, a missing permission counts
    /// as an empty list, unless an earlier list has succeeded.
    pub fn new(required: bool) -> Self {
        Self {
            kind: OptionalKind::new(required),
        }
    }

    /// Reads all PlanPolicies, and the labels of the namespace if a policy selects by them.
    pub async fn read(&self, client: &Client, namespace: &str) -> Result<Policies, String> {
        let stored: Vec<StoredPolicy> = self.kind.list(&Api::all(client.clone())).await?;

        let mut policies = Policies::default();
        let has_selector = stored
            .iter()
            .any(|policy| policy.spec.namespace_selector.is_some());
        if has_selector {
            let object = Api::<Namespace>::all(client.clone())
                .get_metadata(namespace)
                .await
                .map_err(failed_to("read the labels of the namespace"))?;
            policies.namespace_labels = object.metadata.labels.unwrap_or_default();
        }

        policies.by_name = stored
            .into_iter()
            .map(|policy| (policy.name_any(), policy.spec))
            .collect();
        Ok(policies)
    }
}

/// The key that stands for all PlanPolicies in the index of watched objects. A change to any policy triggers the
/// Workspaces that are indexed under it.
pub fn policy_key() -> ObjectKey {
    ObjectKey::new("PlanPolicy", "", "")
}

pub(crate) fn namespace_key(namespace: &str) -> ObjectKey {
    ObjectKey::new("Namespace", "", namespace)
}
