//! States outside the cluster: the module's own backend, and the *replica*, a copy of the state that Ashlar writes to
//! object storage.

use std::collections::BTreeMap;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use kube::KubeSchema;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The warning for a *cut-over* from HCP Terraform, which copies the state from there into the cluster. The operator
/// and the kubectl plugin both show it.
pub const HCP_CUTOVER_ADVICE: &str = "HCP Terraform's own runs must stop: lock its workspace after the cut-over, and remove its \
    VCS connection and run triggers. Ashlar does not update the state there, so tfe_outputs and terraform_remote_state read \
    stale outputs.";

/// Completes the `backend` or `cloud` block of the root module, or describes a backend that the module lacks.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct BackendSettings {
    /// The CRD shows the description of this field's type instead of this comment.
    #[serde(rename = "type", skip_serializing_if = "Option::is_none")]
    pub ty: Option<BackendType>,
    /// Files with backend arguments, relative to the root module, like `-backend-config=FILE`. Later entries take
    /// precedence.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16), inner(length(min = 1, max = 1024)))]
    #[x_kube(merge_strategy = ListMerge::Atomic)]
    pub config_files: Vec<String>,
    /// Backend arguments, like `-backend-config=NAME=VALUE`. They take precedence over `configFiles`. Credentials belong
    /// in `spec.env`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub config: BTreeMap<String, String>,
}

/// Backend type, for a root module without a `backend` block: `s3`, `gcs`, `azurerm`, `http`, `kubernetes` or `remote`.
/// If the module has a block, the types must be equal.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum BackendType {
    /// Amazon S3, or a compatible service.
    S3,
    /// Google Cloud Storage.
    Gcs,
    /// Azure Blob Storage.
    Azurerm,
    /// A REST endpoint.
    Http,
    /// A Secret in the Workspace's namespace.
    Kubernetes,
    /// HCP Terraform or Terraform Enterprise.
    Remote,
}

impl BackendType {
    /// The label of the corresponding `backend` block.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::S3 => "s3",
            Self::Gcs => "gcs",
            Self::Azurerm => "azurerm",
            Self::Http => "http",
            Self::Kubernetes => "kubernetes",
            Self::Remote => "remote",
        }
    }
}

/// Location of the state's replica.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct ReplicaSettings {
    /// The CRD shows the description of this field's type instead of this comment.
    #[serde(rename = "type", skip_serializing_if = "Option::is_none")]
    pub ty: Option<ReplicaType>,
    /// Backend arguments of the replica, like `-backend-config=NAME=VALUE`. Without `type`, they override the arguments of
    /// the module's backend. Credentials belong in `spec.env`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub config: BTreeMap<String, String>,
    /// If true, the replica is written even if the state is encrypted with `spec.state.encryption` or OpenTofu's state
    /// encryption. The replica itself is not encrypted by either. Defaults to false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub allow_plaintext: bool,
}

/// Backend type of the replica: `s3`, `gcs` or `azurerm`. If set, only `config` describes the location. If omitted,
/// the module's backend is used.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum ReplicaType {
    /// Amazon S3, or a compatible service.
    S3,
    /// Google Cloud Storage.
    Gcs,
    /// Azure Blob Storage.
    Azurerm,
}

impl ReplicaType {
    /// The label of the corresponding `backend` block.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::S3 => "s3",
            Self::Gcs => "gcs",
            Self::Azurerm => "azurerm",
        }
    }
}

/// Summary of the state in the module's backend.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct BackendStatus {
    /// Location of the state, such as `s3://bucket/key`.
    pub location: String,
    /// Unique ID that was assigned when the state was created.
    pub lineage: String,
    /// Version number of the state.
    pub serial: i64,
    /// Number of resource instances in the state.
    pub resource_count: i64,
}

/// Result of the last attempt to check or write the replica.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct ReplicaStatus {
    /// `Current`, `Pending` (about to be written), `Unreachable`, `Locked` (by another tool), `Conflict` (has another
    /// writer's state) or `Invalid` (wrong settings). Applies wait while it is `Locked` or `Conflict`.
    pub phase: ReplicaPhase,
    /// Location of the replica, such as `s3://bucket/key`. Absent until it is known.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub location: String,
    /// Location from which the replica has moved. The state there is no longer updated or checked.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub former_location: Option<String>,
    /// Lineage of the last state that was replicated.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lineage: Option<String>,
    /// Serial number of the last state that was replicated.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub serial: Option<i64>,
    /// The problem and its remedy. Absent if there is none.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub message: String,
    /// Time of the next attempt. If absent, the replica is checked with the next drift check or apply.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub next_check_at: Option<Time>,
    /// Hashes of the settings, inputs and requests for which the replica was last checked. For internal use.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub checked_for: String,
}

/// How the replica relates to the state.
#[derive(Clone, Copy, Debug, Default, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum ReplicaPhase {
    /// The replica has the latest state.
    Current,
    /// The latest state is about to be written.
    #[default]
    Pending,
    /// The replica could not be read or written.
    Unreachable,
    /// Another tool holds the backend's lock.
    Locked,
    /// The replica has another writer's state.
    Conflict,
    /// The settings do not describe a usable replica.
    Invalid,
}

impl ReplicaPhase {
    /// Whether applies wait, because another tool may be changing the same resources.
    pub fn holds_applies(self) -> bool {
        matches!(self, Self::Locked | Self::Conflict)
    }
}
