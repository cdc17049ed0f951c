//! Values for the root module's variables and for the environment of its providers.

use kube::KubeSchema;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Serialize};

use crate::{rules, settings::dependency::OutputRef};

/// Each entry sets exactly one of `value`, `hcl` and `valueFrom`. To pass null, use `hcl: "null"`.
#[derive(KubeSchema, Clone, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct Variable {
    /// Name of an input variable that the root module declares.
    #[schemars(length(min = 1, max = 253), regex(pattern = r"^[\p{L}_][\p{L}\p{N}_-]*$"))]
    pub name: String,
    /// Literal value: a string, number, boolean, list or map. Kubernetes treats `value: null` as a missing field, so
    /// use `hcl: "null"` to pass null. To use the variable's default, remove the entry.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "any_json")]
    pub value: Option<serde_json::Value>,
    /// Value as a constant HCL expression, as in a `.tfvars` file. It cannot contain references or function calls.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 65536))]
    pub hcl: Option<String>,
    /// Source of the value. Set exactly one of `secretKeyRef`, `configMapKeyRef` and `outputRef`. The text of a
    /// key is parsed like a `-var` argument: literally for primitive types, and as HCL for collections. A value from a
    /// Secret is always sensitive.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub value_from: Option<ValueSource>,
    /// If true, the value is sensitive even if the variable is not declared `sensitive`. A literal value remains
    /// visible in the spec, so store secrets in a Secret. Defaults to false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub sensitive: bool,
}

/// Omits the value, which may be sensitive.
impl std::fmt::Debug for Variable {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Variable")
            .field("name", &self.name)
            .finish_non_exhaustive()
    }
}

pub(crate) fn any_json(_: &mut SchemaGenerator) -> Schema {
    json_schema!({ "x-kubernetes-preserve-unknown-fields": true })
}

/// A Secret or ConfigMap key, or an output. Exactly one field is set.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
#[x_kube(validation = rules::exactly_one_of(&["secretKeyRef", "configMapKeyRef", "outputRef"]))]
pub struct ValueSource {
    /// Key of a Secret in the same namespace.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub secret_key_ref: Option<KeyRef>,
    /// Key of a ConfigMap in the same namespace.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub config_map_key_ref: Option<KeyRef>,
    /// Output of another Workspace, with its type and sensitivity. Allowed only in `spec.variables`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub output_ref: Option<OutputRef>,
}

/// Reference to one key of a Secret or ConfigMap.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[x_kube(validation = rules::reference_name())]
pub struct KeyRef {
    /// Name of the Secret or ConfigMap.
    #[schemars(length(min = 1, max = 253))]
    pub name: String,
    /// Key to read. Its value must be UTF-8 text.
    #[schemars(length(min = 1, max = 253))]
    pub key: String,
    /// If true, the entry is skipped when the object or key does not exist. By default, the Workspace waits for it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub optional: bool,
}

/// Each entry refers to one Secret or ConfigMap.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
#[x_kube(validation = rules::file_format_needs_key())]
pub struct VariablesFrom {
    /// Kind of the object: `Secret` or `ConfigMap`. Values from a Secret are always sensitive.
    pub kind: InputKind,
    /// Name of the object, in the Workspace's namespace.
    #[schemars(length(min = 1, max = 253))]
    pub name: String,
    /// Key to read. Required if `format` is `TFVars` or `JSON`. If omitted, all keys are read.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 253))]
    pub key: Option<String>,
    /// Format of the data. With `Keys` (the default), each key is a variable name. With `TFVars`, `key` selects a
    /// `.tfvars` file. With `JSON`, `key` selects a JSON object with one property per variable. The format is not
    /// inferred from the key's extension.
    #[serde(default)]
    pub format: Format,
    /// If true, the entry is skipped when the object or key does not exist. By default, the Workspace waits for it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub optional: bool,
}

/// Kinds of object that supply values.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, PartialEq, Eq, PartialOrd, Ord, Hash, JsonSchema)]
pub enum InputKind {
    /// A Secret: its values are sensitive.
    Secret,
    /// A ConfigMap.
    ConfigMap,
}

impl InputKind {
    /// The value of the `kind` field.
    pub fn as_str(self) -> &'static str {
        match self {
            InputKind::Secret => "Secret",
            InputKind::ConfigMap => "ConfigMap",
        }
    }
}

/// Format of the variable values in a Secret or ConfigMap.
#[derive(Clone, Copy, Debug, Default, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum Format {
    /// Each key is the name of a variable.
    #[default]
    Keys,
    /// One key contains a `.tfvars` file.
    TFVars,
    /// One key contains a JSON object with one property per variable.
    JSON,
}

/// Each entry sets exactly one of `value` and `valueFrom`.
#[derive(KubeSchema, Clone, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
#[x_kube(validation = rules::exactly_one_of(&["value", "valueFrom"]), validation = rules::no_output_ref())]
pub struct EnvVariable {
    /// Name of the environment variable.
    #[schemars(length(min = 1, max = 253), regex(pattern = r"^[A-Za-z_][A-Za-z0-9_]*$"))]
    pub name: String,
    /// Literal value. Use a Secret for credentials, so that they are always redacted from messages.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 32768))]
    pub value: Option<String>,
    /// Secret or ConfigMap key that contains the value. Set exactly one of `secretKeyRef` and `configMapKeyRef`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub value_from: Option<ValueSource>,
}

/// Omits the value, which may be a credential.
impl std::fmt::Debug for EnvVariable {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("EnvVariable")
            .field("name", &self.name)
            .finish_non_exhaustive()
    }
}
