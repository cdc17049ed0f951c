//! The progress and result of a check.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use kube::KubeSchema;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{
    gate::{check::MaskedAttributes, policy::RuleEffect},
    plan::object::PlanRef,
};

/// The progress or result of one rule's check.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct CheckResult {
    /// The rule, as `POLICY/RULE`.
    pub rule: String,
    /// The schema takes this field's description from its type.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub effect: Option<RuleEffect>,
    /// Digest of the plan.
    pub digest: String,
    /// `Pending` (queued or in its first attempt), `Passed`, `Matched` or `Inconclusive` (until a retry has a result).
    pub phase: CheckPhase,
    /// Describes the phase. It never contains the check's output.
    pub message: String,
    /// Changed attributes that the check could not see.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub masked: Option<MaskedAttributes>,
    /// The Plan object with the check's redacted output. Absent if there is none, or if `spec.history.plans` is 0.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub output: Option<PlanRef>,
    /// Number of attempts that have ended.
    #[serde(default)]
    pub attempts: i32,
    /// Time from which an inconclusive check is tried again. Absent during the retry.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub retry_at: Option<Time>,
    /// Authentication code over the result, the plan, and the rule with its files and variables. For internal use: if it
    /// does not match, the operator checks again.
    pub seal: String,
}

/// The phase of a check.
#[derive(Clone, Copy, Debug, Default, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum CheckPhase {
    /// No attempt has ended.
    #[default]
    Pending,
    /// The container exited with 0.
    Passed,
    /// The container exited with one of `matchExitCodes`.
    Matched,
    /// The last attempt ended in any other way, or could not start.
    Inconclusive,
}
