//! Checks: containers that examine a plan for a PlanPolicy rule.

use kube::KubeSchema;
use serde::{Deserialize, Serialize};

use crate::rules;

/// A container that examines the plan, which it finds in `/ashlar/plan.json`.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct Check {
    /// Container image. Use a digest, because a tag that moves does not invalidate a result.
    #[schemars(length(min = 1, max = 512), regex(pattern = r"^\S+$"))]
    pub image: String,
    /// Program and its arguments. It replaces the image's entrypoint, and does not run in a shell.
    #[schemars(length(min = 1, max = 64), inner(length(max = 4096)))]
    pub command: Vec<String>,
    /// ConfigMaps and Secrets in the namespace where checks run. Each key becomes the file `/ashlar/files/NAME/KEY`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16))]
    pub files_from: Vec<CheckSource>,
    /// ConfigMaps and Secrets in the namespace where checks run. Each key becomes an environment variable.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16))]
    pub env_from: Vec<CheckSource>,
    /// Exit codes with which the rule matches. The code 0 passes, and any other is inconclusive. Defaults to `[1]`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16), inner(range(min = 1, max = 125)))]
    pub match_exit_codes: Vec<i32>,
    /// Time limit for one attempt, including the image pull. Defaults to `5m`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 32))]
    #[x_kube(validation = rules::duration("1s"))]
    pub timeout: Option<String>,
    /// If a plan hides changed values from the check, as `sensitive()` does, it needs approval even if the check
    /// passes. Set to true to waive that approval. It has no effect with `effect: Warn`. Defaults to false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub accept_masked_values: bool,
}

/// Exactly one ConfigMap or Secret.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[x_kube(validation = rules::exactly_one_of(&["configMapRef", "secretRef"]))]
#[serde(rename_all = "camelCase")]
pub struct CheckSource {
    /// A ConfigMap.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub config_map_ref: Option<CheckSourceRef>,
    /// A Secret. Its values are redacted from the check's output.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub secret_ref: Option<CheckSourceRef>,
}

/// An object in the namespace where checks run.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
pub struct CheckSourceRef {
    /// Name of the object.
    #[schemars(
        length(min = 1, max = 253),
        regex(pattern = r"^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$")
    )]
    pub name: String,
}

/// The checks that a plan needs.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct RequiredChecks {
    /// Rules whose selector and expression matched, as `POLICY/RULE`.
    pub rules: Vec<String>,
    /// Changed attributes that the checks cannot see.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub masked: Option<MaskedAttributes>,
}

/// Changed attributes that are masked although the provider's schema does not declare them sensitive.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
pub struct MaskedAttributes {
    /// Number of attributes.
    pub count: i64,
    /// The first 10 attributes, such as `aws_s3_bucket_acl.logs.acl`.
    pub attributes: Vec<String>,
}
