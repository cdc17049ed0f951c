//! Drift detection: its settings and its findings.

use kube::KubeSchema;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::rules;

/// How the Workspace responds to changes that were made outside Ashlar.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
pub struct DriftDetection {
    /// `Correct` (the default) plans at each `interval`, and applies corrections subject to `spec.approval`. `Report` also
    /// plans, but a plan that only corrects drift or repeats recurring changes always needs a user's approval, and the
    /// Workspace stays ready.
    /// `Disabled` creates no periodic plans.
    #[serde(default)]
    pub mode: DriftMode,
    /// Drift and recurring changes that are not reported, and that a plan without an edit leaves alone.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64))]
    pub ignore: Vec<DriftIgnore>,
}

/// The response to drift.
#[derive(Clone, Copy, Debug, Default, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum DriftMode {
    /// Drift is corrected like any other change.
    #[default]
    Correct,
    /// Drift is reported, and corrected only with approval.
    Report,
    /// There are no periodic plans.
    Disabled,
}

/// Selects drift to ignore.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
pub struct DriftIgnore {
    /// Address of a resource instance, a resource or a module. A final `*` matches any text, as in `aws_instance.*`.
    #[schemars(length(min = 1, max = 1024))]
    #[x_kube(validation = rules::address_pattern())]
    pub address: String,
    /// Attributes to ignore, named as in `status.plan.drift`. Nested attributes are ignored too. An empty list ignores
    /// all drift, even a deletion.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64), inner(length(min = 1, max = 256)))]
    #[x_kube(validation = rules::attribute_paths())]
    pub attributes: Vec<String>,
    /// If true, no plan updates these attributes, as with `lifecycle.ignore_changes`. By default, a plan that applies
    /// an edit reverts their drift, with a warning.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub preserve: bool,
}

/// Changes made outside Ashlar that a plan would revert. In `Observe` mode, the plan would record them instead.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct DriftStatus {
    /// Number of resource instances with drift that is not ignored. It is 0 if all drift is ignored.
    pub count: i64,
    /// First 50 resource instances with drift that is not ignored.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 50))]
    pub resources: Vec<DriftedResource>,
    /// True if the plan does nothing but revert the drift, and update what depends on it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub explains_plan: bool,
    /// True if the plan also has a change that a user made or requested. A change caused by a data source does not
    /// count.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub accompanies_edit: bool,
    /// True if the plan reverts drift that `spec.driftDetection.ignore` selects.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub reverts_ignored: bool,
    /// Hash of `spec.driftDetection.ignore`. For internal use: if it does not match, the operator plans again.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ignore_hash: Option<String>,
}

/// A resource instance that changed outside Ashlar.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
pub struct DriftedResource {
    /// Address of the resource instance.
    pub address: String,
    /// Resource type.
    #[serde(rename = "type")]
    pub ty: String,
    /// True if the object no longer exists.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub deleted: bool,
    /// True if nobody has changed the object, but its provider asks for a replacement, as for a certificate that expires.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub renewal: bool,
    /// Paths of the first 8 attributes that changed, without keys or indexes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 8))]
    pub attributes: Vec<String>,
}

/// Changes that return after every apply although the inputs are the same, for example because of `timestamp()`.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct RecurringStatus {
    /// Number of resource instances and outputs with such a change, other than drift.
    pub count: i64,
    /// Number of resource instances whose drift returns after each correction. `status.plan.drift` counts them too.
    #[serde(default)]
    pub drifted: i64,
    /// True if every change in the plan returns, reverts drift, or follows from a change that does.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub explains_plan: bool,
    /// Hash of `spec.driftDetection.ignore`. For internal use: if it does not match, the operator plans again.
    pub ignore_hash: String,
}

impl RecurringStatus {
    /// Whether all changes of a plan with this `drift` return after every apply, or follow from changes that do.
    pub fn covers(&self, drift: Option<&DriftStatus>) -> bool {
        self.explains_plan && drift.is_none_or(|drift| drift.count <= self.drifted && !drift.reverts_ignored)
    }
}
