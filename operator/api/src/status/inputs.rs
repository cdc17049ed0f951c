//! What a Workspace plans from: its fetched source, pinned modules and providers, and the hashes of its inputs.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use kube::KubeSchema;
use serde::{Deserialize, Serialize};

use crate::plan::commit::Commit;

/// Status of a fetched source.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct SourceStatus {
    /// Last revision that was fetched successfully: a Git commit, an OCI manifest digest or a Flux artifact revision.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub revision: Option<String>,
    /// Commit at which the files that a plan can read last changed. Later commits that leave them alone do not replace it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub commit: Option<Commit>,
    /// Digest of the fetched content.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub digest: Option<String>,
    /// Keyed hash of the files that a plan can read: the modules, and other paths that they name. A new
    /// revision triggers a plan only if this hash changes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub config_digest: Option<String>,
    /// Authentication code over this source status and the spec that produced it. For internal use: if it does not
    /// match, the operator fetches the source again.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub seal: Option<String>,
    /// Pinned packages of child modules. A pin is reused while a module call has the same source and allows its
    /// version. Set the `ashlar.dev/upgradeModules` annotation to a new value to update the pins.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 256))]
    pub modules: Vec<ModulePin>,
    /// Hashes of the `prevent_destroy` arguments, `destroy = false` arguments and destroy events in this revision. For
    /// internal use: a destroy that uses the last applied configuration fails if that configuration lacks one of them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub destroy_settings: Vec<String>,
    /// Error of the last fetch. Absent if it succeeded.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub failure: Option<SourceFailure>,
    /// Hash of the spec generation, variables and Operation for which the branch or tag was last checked. For internal
    /// use: if it does not match, the operator checks again before it plans.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub checked_for: Option<String>,
    /// Last value of the `ashlar.dev/requestedAt` or `reconcile.fluxcd.io/requestedAt` annotation that a fetch handled.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_handled_reconcile_at: Option<String>,
    /// Last value of the `ashlar.dev/upgradeModules` annotation that a fetch handled.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_handled_upgrade: Option<String>,
}

/// The selected version of a provider.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
pub struct ProviderVersion {
    /// Source address of the provider.
    pub source: String,
    /// Selected version.
    pub version: String,
}

/// The pinned package of one child module.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct ModulePin {
    /// Source address of the module, without its subdirectory.
    pub source: String,
    /// Selected version. Absent for sources without versions.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub version: Option<String>,
    /// Git commit, OCI manifest digest or archive digest.
    pub revision: String,
    /// Digest of the package's files.
    pub digest: String,
    /// Subdirectory of the package that contains the module, if the registry specified one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub package_folder: Option<String>,
}

/// A failed fetch.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct SourceFailure {
    /// Error message.
    pub message: String,
    /// Revision that was found but could not be fetched, if any. If it is newer than `source.revision`, plans and
    /// applies wait until it is fetched.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub revision: Option<String>,
    /// Keyed hash of the request, including its credentials. If the request changes, the fetch is retried immediately.
    pub attempt: String,
    /// Number of consecutive failed fetches.
    pub count: i32,
    /// Time of the next attempt.
    pub retry_at: Time,
    /// Like `source.checkedFor`, but for the failed fetch. For internal use.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub checked_for: Option<String>,
}

/// Hashes of a Workspace's inputs.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
pub struct InputsStatus {
    /// Keyed hash of the files, variables, environment and plan settings. It reveals nothing without the operator's
    /// key.
    pub digest: String,
    /// First 100 objects that were read: Secrets, ConfigMaps, and Workspaces with the same source whose outputs are used.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 100))]
    pub observed: Vec<ObservedInput>,
}

/// An object that the Workspace refers to.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
pub struct ObservedInput {
    /// Kind of the object: `Secret`, `ConfigMap` or `Workspace`.
    pub kind: String,
    /// Name of the object. For a Workspace, `NAMESPACE/NAME`.
    pub name: String,
    /// Keyed hash of the object's data. For a Workspace, the serial of the state that was read.
    pub hash: String,
}
