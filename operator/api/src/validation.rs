//! The status of the kinds that the operator validates but does not reconcile.

use std::collections::BTreeMap;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition;
use kube::KubeSchema;
use serde::{Deserialize, Serialize};

/// Result of the operator's validation. It is informational, and does not change the effect of the object.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct ValidationStatus {
    /// The `metadata.generation` that this status describes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub observed_generation: Option<i64>,
    /// Current conditions. `Ready` is false if the object is invalid, or needs an object that does not exist.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 8))]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["type".into()]))]
    pub conditions: Vec<Condition>,
    /// First 16 probable mistakes in the spec. They do not affect `Ready`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16))]
    pub warnings: Vec<String>,
}

/// Result of the operator's validation, and the numbers of namespaces and plans that the policy has matched. The
/// policy is enforced regardless of its status.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct PlanPolicyStatus {
    /// The fields that other validated kinds also have.
    #[serde(flatten)]
    pub validation: ValidationStatus,
    /// Number of namespaces that `spec.namespaceSelector` selects.
    #[serde(default)]
    pub covered_namespaces: i64,
    /// Number of plans that each rule has matched, by the name of the rule. A plan counts once, and inconclusive
    /// results do not count.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub matches: BTreeMap<String, i64>,
}
