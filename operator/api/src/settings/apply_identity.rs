//! The identity with which a Workspace applies its approved plans.

use kube::KubeSchema;
use serde::{Deserialize, Serialize};

use crate::{
    rules,
    settings::{credentials::CredentialFile, variable::EnvVariable},
};

/// Credentials that only the apply of an approved plan receives.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct ApplyIdentity {
    /// ServiceAccount in the Workspace's namespace as which the apply's Pod runs. It reads the objects that `env` and
    /// `credentialFiles` refer to. It needs the annotation `ashlar.dev/allow-applies: "true"`, and must not have
    /// `ashlar.dev/allow-workspaces`.
    #[schemars(length(min = 1, max = 253))]
    #[x_kube(validation = rules::object_name())]
    pub service_account_name: String,
    /// Environment variables for the apply's providers. They replace those of the same name in `spec.env` and in
    /// provider configurations. The apply inherits the others. Names cannot start with `TF_VAR_`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 32))]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["name".into()]))]
    pub env: Vec<EnvVariable>,
    /// Files for the apply's providers. They replace those of the same name in `spec.credentialFiles` and in provider
    /// configurations. The apply inherits the others, and all of its tokens are those of `serviceAccountName`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16))]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["name".into()]))]
    pub credential_files: Vec<CredentialFile>,
}
