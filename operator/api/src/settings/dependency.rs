//! References from one Workspace to another, and the selection of its outputs.

use kube::KubeSchema;
use serde::{Deserialize, Serialize};

use crate::rules;

/// Reference to another Workspace.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq, Eq, PartialOrd, Ord)]
pub struct Dependency {
    /// Name of the Workspace.
    #[schemars(
        length(min = 1, max = 253),
        regex(pattern = r"^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$")
    )]
    pub name: String,
    /// Namespace of the dependency, if it is not your own. Its `spec.outputs.shareWith` must list your namespace.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(
        length(min = 1, max = 63),
        regex(pattern = r"^[a-z0-9]([-a-z0-9]*[a-z0-9])?$")
    )]
    pub namespace: Option<String>,
}

/// Reference to an output of another Workspace.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
pub struct OutputRef {
    /// Name of the Workspace, which becomes a dependency.
    #[schemars(
        length(min = 1, max = 253),
        regex(pattern = r"^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$")
    )]
    pub name: String,
    /// Namespace of the dependency, if it is not your own. Its `spec.outputs.shareWith` must list your namespace.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(
        length(min = 1, max = 63),
        regex(pattern = r"^[a-z0-9]([-a-z0-9]*[a-z0-9])?$")
    )]
    pub namespace: Option<String>,
    /// Name of the root module's output.
    #[schemars(length(min = 1, max = 253))]
    pub output: String,
    /// If true, the entry is skipped when the output does not exist or is null. By default, the Workspace waits for it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub optional: bool,
}

/// An output to publish.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[x_kube(validation = rules::output_key())]
pub struct PublishedOutput {
    /// Name of the root module's output.
    #[schemars(length(min = 1, max = 253))]
    pub name: String,
    /// Key in the Secret or ConfigMap. Defaults to the output's name.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 253))]
    pub key: Option<String>,
}

/// The namespace and name of a Workspace.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct WorkspaceKey {
    /// Namespace of the Workspace.
    pub namespace: String,
    /// Name of the Workspace.
    pub name: String,
}

impl WorkspaceKey {
    /// The key of the Workspace that a reference names. A reference without a namespace means `default_namespace`.
    pub fn new(name: &str, namespace: Option<&str>, default_namespace: &str) -> Self {
        Self {
            namespace: namespace.unwrap_or(default_namespace).to_owned(),
            name: name.to_owned(),
        }
    }
}

impl std::fmt::Display for WorkspaceKey {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}/{}", self.namespace, self.name)
    }
}
