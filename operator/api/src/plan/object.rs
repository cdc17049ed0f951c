//! The `Plan` kind: the readable diff of a stored plan.

#![expect(
    clippy::duplicated_attributes,
    reason = "each printer column has its own type and path"
)]

use kube::{CustomResource, KubeSchema};
use serde::{Deserialize, Serialize};

/// Content of the Plan. It cannot be changed.
#[derive(CustomResource, KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[kube(
    group = "ashlar.dev",
    version = "v1alpha1",
    kind = "Plan",
    namespaced,
    shortname = "asp",
    doc = "A Plan shows the changes that a Workspace plans, with sensitive values masked. The operator creates it.",
    printcolumn(name = "Workspace", type_ = "string", json_path = ".spec.workspace"),
    printcolumn(name = "Changes", type_ = "string", json_path = ".spec.summary"),
    printcolumn(name = "Age", type_ = "date", json_path = ".metadata.creationTimestamp"),
    printcolumn(name = "Digest", type_ = "string", json_path = ".spec.digest", priority = 1)
)]
#[x_kube(validation = Rule::new("self == oldSelf").message("a Plan cannot be changed"))]
pub struct PlanSpec {
    /// Name of the Workspace.
    pub workspace: String,
    /// Digest of the stored plan. An approval refers to it.
    pub digest: String,
    /// Numbers of resources to create (+), update (~) and destroy (-).
    pub summary: String,
    /// The diff in Terraform's text format. For a diff that is stored in `compressed`, a note on how to read it.
    pub text: String,
    /// The changes as a JSON document. Absent if the diff is stored in `compressed`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub json: Option<String>,
    /// One part of a diff of more than 192 KiB, compressed with gzip and encoded as base64. Read it with
    /// `kubectl ashlar plan`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub compressed: Option<String>,
}

/// Reference to the Plan objects that hold a diff.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
pub struct PlanRef {
    /// Name of the Plan. Any further parts are named `NAME-2`, `NAME-3` and so on.
    pub name: String,
    /// Number of Plan objects.
    pub parts: i32,
    /// SHA-256 checksum of their content. `kubectl ashlar plan` verifies it.
    pub checksum: String,
}

/// Limits on the records that the operator retains for a Workspace.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
#[x_kube(validation = Rule::new("!has(self.appliedPlans) || self.appliedPlans <= self.runs")
    .message("appliedPlans cannot exceed runs, because a diff is found through its Run; raise history.runs"))]
#[serde(rename_all = "camelCase")]
pub struct HistoryLimits {
    /// Number of the latest diffs to retain as Plan objects, from 0 to 20. Defaults to 3. With 0, no diff is published.
    #[serde(default = "default_plans")]
    #[schemars(range(min = 0, max = 20))]
    pub plans: i32,
    /// Number of the latest applies, including failed ones, whose diffs are retained even beyond the limit `plans`. The
    /// range is 0 to `runs`. Defaults to `runs`. With `plans: 0`, no diff is retained.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 0, max = 50))]
    pub applied_plans: Option<i32>,
    /// Number of Run objects to retain, from 1 to 50. Applies and plans are counted separately. Defaults to 10.
    #[serde(default = "default_runs")]
    #[schemars(range(min = 1, max = 50))]
    pub runs: i32,
    /// Number of earlier states to retain, from 0 to 20. The state is archived before each apply. Defaults to 3.
    #[serde(default = "default_states")]
    #[schemars(range(min = 0, max = 20))]
    pub states: i32,
}

impl Default for HistoryLimits {
    fn default() -> Self {
        Self {
            plans: default_plans(),
            applied_plans: None,
            runs: default_runs(),
            states: default_states(),
        }
    }
}

fn default_plans() -> i32 {
    3
}

fn default_states() -> i32 {
    3
}

fn default_runs() -> i32 {
    10
}
