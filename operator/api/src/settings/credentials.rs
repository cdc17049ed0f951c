//! Credentials that providers receive as files.

use kube::KubeSchema;
use serde::{Deserialize, Serialize};

use crate::{rules, settings::variable::ValueSource};

/// Each entry sets exactly one of `serviceAccountToken` and `valueFrom`.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
#[x_kube(validation = rules::exactly_one_of(&["serviceAccountToken", "valueFrom"]), validation = rules::no_output_ref())]
#[serde(rename_all = "camelCase")]
pub struct CredentialFile {
    /// Name of the file. In another file of the same list that comes from a ConfigMap, `@CREDENTIALS_DIR@/NAME` is replaced
    /// with its path. For a Workspace's own files, that is `credentials/NAMESPACE/WORKSPACE/NAME` below the work directory.
    #[schemars(length(min = 1, max = 63), regex(pattern = r"^[A-Za-z0-9][A-Za-z0-9._-]*$"))]
    pub name: String,
    /// Environment variable to set to the file's path, such as `AWS_WEB_IDENTITY_TOKEN_FILE`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 253), regex(pattern = r"^[A-Za-z_][A-Za-z0-9_]*$"))]
    pub env: Option<String>,
    /// Short-lived token of `spec.serviceAccountName`. It is renewed during a run, and is not an input of the plan.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub service_account_token: Option<ServiceAccountToken>,
    /// Secret or ConfigMap key with the content. Set exactly one of `secretKeyRef` and `configMapKeyRef`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub value_from: Option<ValueSource>,
}

/// Settings of a ServiceAccount token.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct ServiceAccountToken {
    /// Audience of the token, such as `sts.amazonaws.com`. Defaults to the Kubernetes API server.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 1024))]
    pub audience: Option<String>,
    /// Requested lifetime in seconds, from 600 to 86400. Defaults to 3600. The token is renewed after half of it.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 600, max = 86400))]
    pub expiration_seconds: Option<i32>,
    /// Environment variable to set to the token itself, for a provider that cannot read it from the file. An example is
    /// `TERRAFORM_VAULT_AUTH_JWT`. Each run gets a new token, but the variable is not renewed during a run.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 253), regex(pattern = r"^[A-Za-z_][A-Za-z0-9_]*$"))]
    pub env: Option<String>,
}
