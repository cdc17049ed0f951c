//! The summary of a Workspace's state, its lock and its outputs.

use kube::KubeSchema;
use serde::{Deserialize, Serialize};

/// Summary of the Terraform state.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct StateStatus {
    /// Name of the Secret that stores the state.
    pub secret: String,
    /// Unique ID that was assigned when the state was created.
    pub lineage: String,
    /// Version number of the state, which increases with each change.
    pub serial: i64,
    /// Number of resource instances in the state.
    pub resource_count: i64,
    /// Size of the uncompressed state file, in bytes.
    pub bytes: i64,
    /// Addresses of the managed resource instances. The list is truncated at 16 KiB.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub addresses: Vec<String>,
    /// Number of managed resource instances that `addresses` omits. Absent if zero.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub omitted_addresses: Option<i64>,
}

/// Holder of the state lock.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct LockStatus {
    /// Lock ID, as used by `kubectl ashlar force-unlock` and `terraform force-unlock`.
    pub id: String,
    /// Operator replica or CLI user that holds the lock.
    pub holder: String,
    /// Operation that acquired the lock, such as `OperationTypeApply`.
    pub operation: String,
    /// Time at which the lock was acquired.
    pub acquired_at: String,
}

/// An output of the root module.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
pub struct OutputStatus {
    /// Name of the output.
    pub name: String,
    /// Terraform type of the value. If the value is sensitive or withheld, the names of its attributes are omitted.
    #[serde(rename = "type")]
    pub ty: String,
    /// True if the output is sensitive. To read its value, set `spec.outputs.secretRef`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub sensitive: bool,
    /// True if the output is not declared sensitive but contains a copy of a sensitive value. Its value is then written
    /// only to the outputs Secret.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub withheld: bool,
    /// Value as JSON. Omitted if it is sensitive or withheld, exceeds 1,000 bytes, or would take the total of all values above
    /// 8,000 bytes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub value: Option<String>,
}
