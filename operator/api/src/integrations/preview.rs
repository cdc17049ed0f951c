//! A Workspace's settings for pull requests: previews, and reviews on the Git host.

use kube::KubeSchema;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{
    integrations::repository::HostUser,
    rules,
    settings::{execution::ExecutionMode, provider_config::ProviderConfigRef, variable::Variable},
};

/// Preview settings of a Workspace.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct PreviewSettings {
    /// Repository whose pull requests are previewed.
    pub repository_ref: RepositoryRef,
    /// ServiceAccount for previews. It reads the Secrets and ConfigMaps of variables, and is the identity of providers.
    /// If this field or `configRefs` is set, previews do not get the Workspace's `credentialFiles`, provider
    /// configurations or ServiceAccount. From its `env`, they get only the `TF_VAR_` entries.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 253))]
    #[x_kube(validation = rules::object_name())]
    pub service_account_name: Option<String>,
    /// ProviderConfigs and ClusterProviderConfigs for previews, at most one per provider. If the Workspace has a
    /// ServiceAccount, also set `serviceAccountName`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16))]
    #[x_kube(merge_strategy = ListMerge::Atomic)]
    pub config_refs: Vec<ProviderConfigRef>,
    /// Values that replace those of `spec.variables` in previews, for variables that hold credentials. Unless such a
    /// variable is ephemeral, the plan after the merge has a different digest, so an approval of the preview does not
    /// count for it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 32))]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["name".into()]))]
    pub variables: Vec<Variable>,
    /// `Job` executes previews in Jobs, and `InProcess` in the operator's Pod. By default, they execute where the
    /// Workspace's plans do.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub execution_mode: Option<ExecutionMode>,
    /// The outputs of its dependencies with which a Workspace is previewed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub upstream_outputs: Option<UpstreamOutputs>,
}

/// Values of `outputRef` variables in previews. `Current` (default) reads them from the state. `Planned` takes them from
/// the dependency's preview of the same pull request, so a branch chooses the values that this Workspace's providers
/// receive. It applies to dependencies with the same namespace and Repository.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum UpstreamOutputs {
    /// The outputs in their states.
    Current,
    /// The outputs in their previews of the same pull request.
    Planned,
}

impl PreviewSettings {
    /// Whether previews use the planned outputs of dependencies.
    pub fn uses_planned_outputs(&self) -> bool {
        self.upstream_outputs == Some(UpstreamOutputs::Planned)
    }

    /// Whether previews have their own credentials instead of the Workspace's.
    pub fn has_own_identity(&self) -> bool {
        self.service_account_name.is_some() || !self.config_refs.is_empty()
    }
}

/// The identity with which a submitted manifest is planned, if its Workspace is new or has no identity for previews.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct PreviewIdentity {
    /// ServiceAccount that reads the objects that the manifest refers to, and is the identity of providers.
    #[schemars(length(min = 1, max = 253))]
    #[x_kube(validation = rules::object_name())]
    pub service_account_name: String,
    /// ProviderConfigs and ClusterProviderConfigs with the providers' credentials, at most one per provider.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16))]
    #[x_kube(merge_strategy = ListMerge::Atomic)]
    pub config_refs: Vec<ProviderConfigRef>,
}

/// Reference to a Repository.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
pub struct RepositoryRef {
    /// Name of the Repository, in the Workspace's namespace.
    #[schemars(length(min = 1, max = 253))]
    #[x_kube(validation = rules::object_name())]
    pub name: String,
}

/// The reviews on a Git host that approve a plan.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[x_kube(validation = Rule::new("self.count <= size(self.users)").message("count must not exceed the number of users"))]
pub struct ReviewRequirement {
    /// The `spec.url` of the Repository whose reviews count. It prevents an editor from substituting another host.
    #[schemars(length(min = 1, max = 512))]
    #[x_kube(validation = rules::http_url())]
    pub url: String,
    /// Numeric IDs of the users whose reviews count. The author of the pull request never counts.
    #[schemars(length(min = 1, max = 64))]
    #[x_kube(merge_strategy = ListMerge::Set)]
    pub users: Vec<i64>,
    /// Number of distinct users who must approve, from 1 to 10. Defaults to 1.
    #[serde(default = "one")]
    #[schemars(range(min = 1, max = 10))]
    pub count: i32,
}

fn one() -> i32 {
    1
}

/// The reviews on a Git host with which a plan passed the gate.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct RunReviews {
    /// Name of the PullRequest.
    pub pull_request: String,
    /// Address of the pull request's page.
    pub url: String,
    /// Users whose approvals counted. The Git host identified them, not the API server.
    pub reviewers: Vec<HostUser>,
}
