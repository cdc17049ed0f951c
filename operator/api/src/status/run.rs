//! The progress of a Workspace's run, its uncertain changes and its failure.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use kube::KubeSchema;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Status of a fetch, plan or apply.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct RunStatus {
    /// Phase of the run: `Fetching`, `Planning`, `Applying`, `Stopping` (waiting for operations in progress) or `Ended`
    /// (finished with uncertain changes).
    pub phase: RunPhase,
    /// Name of the Run object of an apply in progress.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// Time at which the run started.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub started_at: Option<Time>,
    /// Progress of the run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub progress: Option<ProgressStatus>,
    /// First 50 changes whose outcome is unknown because a run was interrupted. A refresh resolves changes to resources
    /// that are in the state. For each other entry, check whether the resource was created or the action ran. Then run
    /// `kubectl ashlar resolve`, or list the address in the `ashlar.dev/settled` annotation.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 50))]
    pub uncertain: Vec<UncertainChange>,
}

/// The phase of a run.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum RunPhase {
    /// The source is being fetched.
    Fetching,
    /// A plan is being created.
    Planning,
    /// A plan is being applied.
    Applying,
    /// The run starts no new operations and waits for those in progress.
    Stopping,
    /// The run has finished.
    Ended,
}

/// Progress of a run.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
pub struct ProgressStatus {
    /// Number of finished operations, including failed ones. A replacement counts as two.
    pub done: i64,
    /// Total number of operations, or 0 if it is not known yet. During a plan, it is an estimate.
    pub total: i64,
    /// Addresses of up to 10 resource instances in progress.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 10))]
    pub current: Vec<String>,
}

/// A change whose outcome is unknown.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
pub struct UncertainChange {
    /// Address of the resource instance, or of the action and the instance that triggered it.
    pub address: String,
    /// Interrupted operation: `create`, `update`, `delete` or `invoke`.
    pub action: String,
}

/// A failed run.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
pub struct FailureStatus {
    /// Condition reason of the failure, such as `InvalidConfiguration`, `PlanFailed`, `ApplyFailed` or `Interrupted`.
    pub reason: String,
    /// Error message.
    pub message: String,
    /// Digest of the inputs of the failed run. If the inputs change, the operator retries immediately.
    pub inputs: String,
}
