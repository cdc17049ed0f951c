//! `ProviderConfig` and `ClusterProviderConfig`: credentials that several Workspaces give to one provider.

#![expect(
    clippy::duplicated_attributes,
    reason = "each printer column has its own type and path"
)]

use k8s_openapi::apimachinery::pkg::apis::meta::v1::LabelSelector;
use kube::{CustomResource, KubeSchema};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{
    rules,
    settings::{credentials::CredentialFile, variable::EnvVariable},
    validation::ValidationStatus,
};

/// A provider, with the environment variables and files that are passed only to that provider.
#[derive(CustomResource, KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[kube(
    group = "ashlar.dev",
    version = "v1alpha1",
    kind = "ProviderConfig",
    namespaced,
    shortname = "aspc",
    status = "ValidationStatus",
    doc = "A ProviderConfig holds credentials for one provider, which the Workspaces of its namespace can use.",
    printcolumn(name = "Provider", type_ = "string", json_path = ".spec.provider"),
    printcolumn(
        name = "Ready",
        type_ = "string",
        json_path = ".status.conditions[?(@.type==\"Ready\")].status"
    ),
    printcolumn(name = "Age", type_ = "date", json_path = ".metadata.creationTimestamp")
)]
#[serde(rename_all = "camelCase")]
pub struct ProviderConfigSpec {
    /// Source address of the provider, such as `hashicorp/aws`. The default host is `registry.terraform.io`.
    #[schemars(length(min = 1, max = 255), regex(pattern = r"^[^/\s]+(/[^/\s]+){1,2}$"))]
    pub provider: String,
    /// Environment variables for this provider. They take precedence over the Workspace's. References in a
    /// ClusterProviderConfig name objects in the operator's namespace.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 128))]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["name".into()]))]
    pub env: Vec<EnvVariable>,
    /// Files for this provider. Tokens are those of the Workspace's ServiceAccount.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16))]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["name".into()]))]
    pub credential_files: Vec<CredentialFile>,
}

/// A provider, its environment variables and files, and the namespaces that may use them.
#[derive(CustomResource, KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[kube(
    group = "ashlar.dev",
    version = "v1alpha1",
    kind = "ClusterProviderConfig",
    shortname = "ascpc",
    status = "ValidationStatus",
    doc = "A ClusterProviderConfig holds credentials for one provider, which the Workspaces of selected namespaces can use.",
    printcolumn(name = "Provider", type_ = "string", json_path = ".spec.provider"),
    printcolumn(
        name = "Ready",
        type_ = "string",
        json_path = ".status.conditions[?(@.type==\"Ready\")].status"
    ),
    printcolumn(name = "Age", type_ = "date", json_path = ".metadata.creationTimestamp")
)]
#[serde(rename_all = "camelCase")]
pub struct ClusterProviderConfigSpec {
    /// The fields of a ProviderConfig.
    #[serde(flatten)]
    pub config: ProviderConfigSpec,
    /// Labels of the namespaces that may use this object. Select by name with the label `kubernetes.io/metadata.name`.
    /// `{}` selects all namespaces.
    #[x_kube(validation = rules::label_selector())]
    pub namespace_selector: LabelSelector,
    /// Whether Workspaces that execute as Jobs may use this object. Its values are then stored in their namespace during
    /// each run, where anyone who can read Secrets or create Pods can obtain them. Defaults to false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub allow_jobs: bool,
}

/// Each entry refers to one ProviderConfig or ClusterProviderConfig.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
pub struct ProviderConfigRef {
    /// `ProviderConfig` (the default), in the Workspace's namespace, or `ClusterProviderConfig`.
    #[serde(default)]
    pub kind: ProviderConfigKind,
    /// Name of the object.
    #[schemars(
        length(min = 1, max = 253),
        regex(pattern = r"^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$")
    )]
    pub name: String,
}

/// The kinds of provider configuration.
#[derive(Clone, Copy, Debug, Default, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum ProviderConfigKind {
    /// In the Workspace's namespace.
    #[default]
    ProviderConfig,
    /// Cluster-scoped.
    ClusterProviderConfig,
}

impl ProviderConfigKind {
    /// The value of the `kind` field.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::ProviderConfig => "ProviderConfig",
            Self::ClusterProviderConfig => "ClusterProviderConfig",
        }
    }
}
