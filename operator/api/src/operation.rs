//! The `Operation` kind: a one-time request to repair a Workspace's state, lock or run.

#![expect(
    clippy::duplicated_attributes,
    reason = "each printer column has its own type and path"
)]

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use kube::{CustomResource, KubeSchema};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::rules;

/// The request. It cannot be changed.
#[derive(CustomResource, KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[kube(
    group = "ashlar.dev",
    version = "v1alpha1",
    kind = "Operation",
    namespaced,
    shortname = "asop",
    status = "OperationStatus",
    doc = "An Operation edits a Workspace's state, releases its lock, cancels its run or allows a preview, once. `kubectl ashlar` creates it.",
    printcolumn(name = "Workspace", type_ = "string", json_path = ".spec.workspace"),
    printcolumn(name = "Type", type_ = "string", json_path = ".spec.type"),
    printcolumn(name = "Phase", type_ = "string", json_path = ".status.phase"),
    printcolumn(name = "Requester", type_ = "string", json_path = ".spec.requester"),
    printcolumn(name = "Age", type_ = "date", json_path = ".metadata.creationTimestamp"),
    printcolumn(
        name = "Message",
        type_ = "string",
        json_path = ".status.message",
        priority = 1
    )
)]
#[x_kube(
    validation = Rule::new("self == oldSelf").message("an Operation cannot be changed; create another one"),
    validation = rules::operation_field("address", &["StateMove", "StateRemove", "Import", "Taint", "Untaint", "Resolve"], &[]),
    validation = rules::operation_field("destination", &["StateMove"], &[]),
    validation = rules::operation_field("importID", &["Import"], &["Resolve"]),
    validation = rules::operation_field("absent", &[], &["Resolve"]),
    validation = rules::operation_field("lockID", &["ForceUnlock"], &[]),
    validation = rules::operation_field("serial", &["RestoreState"], &[]),
    validation = rules::operation_field("run", &[], &["Cancel"]),
    validation = rules::operation_field("pullRequest", &["Preview"], &[]),
    validation = rules::operation_field("commit", &["Preview"], &[]),
    validation = rules::resolution_is_explicit()
)]
pub struct OperationSpec {
    /// Name of the Workspace, in the same namespace.
    #[schemars(length(min = 1, max = 253))]
    pub workspace: String,
    /// `ForceUnlock` releases the state lock, `Cancel` stops the run in progress, and `Preview` allows the preview of a
    /// fork's commit. The other types edit the state with a
    /// plan that is subject to approval: `StateMove`, `StateRemove`, `Import`, `Taint`, `Untaint`, `RestoreState` (from the
    /// history), `Resolve` (an uncertain change), `Cutover` (from the module's backend) and `Recover` (from the replica).
    #[serde(rename = "type")]
    pub ty: OperationType,
    /// Your username, as `kubectl auth whoami` shows it. An admission policy rejects any other value.
    #[schemars(length(min = 1, max = 512))]
    pub requester: String,
    /// Address of a resource instance. `StateMove` and `StateRemove` also accept a resource or module, and `Resolve` any
    /// address in the Workspace's `status.run.uncertain`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 1024))]
    pub address: Option<String>,
    /// New address, for `StateMove`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 1024))]
    pub destination: Option<String>,
    /// Provider-specific ID of the existing object, for `Import` and `Resolve`. Anyone who can read Operations can see it.
    #[serde(rename = "importID", skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 4096))]
    pub import_id: Option<String>,
    /// If true, confirms for `Resolve` that the uncertain change left no object that is missing from the state.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub absent: bool,
    /// ID of the lock to release, from the Workspace's `status.lock.id`, for `ForceUnlock`.
    #[serde(rename = "lockID", skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 256))]
    pub lock_id: Option<String>,
    /// Serial of the state to restore, from the Workspace's `status.stateHistory`, for `RestoreState`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 0))]
    pub serial: Option<i64>,
    /// Name of the Run to stop, for `Cancel`. If omitted, any plan or apply in progress is stopped.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 253))]
    pub run: Option<String>,
    /// Name of the PullRequest, for `Preview`.
    #[serde(rename = "pullRequest", skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 253))]
    pub pull_request: Option<String>,
    /// Full ID of the head commit that you reviewed, for `Preview`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 40), regex(pattern = r"^[0-9a-f]{40}$"))]
    pub commit: Option<String>,
    /// Reason for the Operation, in at most 1,000 characters.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 1000))]
    pub comment: Option<String>,
}

/// What an Operation does.
#[derive(Clone, Copy, Debug, Default, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum OperationType {
    /// Releases the state lock.
    ForceUnlock,
    /// Stops the run in progress.
    #[default]
    Cancel,
    /// Changes an address in the state.
    StateMove,
    /// Removes resources from the state without destroying them.
    StateRemove,
    /// Adds an existing object to the state.
    Import,
    /// Marks a resource instance for replacement.
    Taint,
    /// Removes the replacement mark from a resource instance, or records its unconfirmed update as done.
    Untaint,
    /// Replaces the state with an earlier version.
    RestoreState,
    /// Records the outcome of an uncertain change.
    Resolve,
    /// Copies the state from the module's backend to a Workspace that has none.
    Cutover,
    /// Replaces the state with its replica.
    Recover,
    /// Allows the preview of one commit of a pull request from a fork.
    Preview,
}

impl OperationType {
    /// Whether the Operation copies a state from a backend or replica. These types also work in `PlanOnly` mode.
    pub fn copies_state(self) -> bool {
        matches!(self, Self::Cutover | Self::Recover)
    }

    /// Whether the Operation can replace a state that is lost or is not the expected one.
    pub fn restores_state(self) -> bool {
        matches!(self, Self::RestoreState | Self::Recover)
    }

    /// Whether the Operation changes the state, and therefore needs a plan.
    pub fn edits_state(self) -> bool {
        !matches!(self, Self::ForceUnlock | Self::Cancel | Self::Preview)
    }
}

/// Progress and result of the Operation.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct OperationStatus {
    /// `Pending` (waiting for the reason in `message`), `AwaitingApproval`, `Running`, `Succeeded`, `Failed` or `Skipped`
    /// (restored from a backup, or already run under this name). The last three are final.
    pub phase: OperationPhase,
    /// The result, or what the Operation is waiting for.
    pub message: String,
    /// Digest of the Operation's plan, once there is one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub digest: Option<String>,
    /// Time at which the Operation reached its final phase.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub finished_at: Option<Time>,
}

/// The phase of an Operation.
#[derive(Clone, Copy, Debug, Default, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum OperationPhase {
    /// The Operation is waiting.
    #[default]
    Pending,
    /// Its plan needs approval.
    AwaitingApproval,
    /// The Operation is being planned or carried out.
    Running,
    /// The Operation was carried out.
    Succeeded,
    /// The Operation changed nothing, and is not retried.
    Failed,
    /// The Operation is a copy of an earlier Operation.
    Skipped,
}

impl OperationPhase {
    /// Whether the phase no longer changes.
    pub fn is_final(self) -> bool {
        matches!(self, Self::Succeeded | Self::Failed | Self::Skipped)
    }
}

/// Reference to an Operation.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
pub struct OperationRef {
    /// Name of the Operation.
    pub name: String,
    /// User who requested it, and who counts as the author of its plan.
    pub requester: String,
}
