//! The `PlanPolicy` kind, apply windows, and the results of rules.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::LabelSelector;
use kube::{CustomResource, KubeSchema};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{
    gate::{
        approval::ApprovalRequirement,
        check::{Check, RequiredChecks},
    },
    rules,
    validation::PlanPolicyStatus,
};

/// The namespaces that the policy covers, and what it requires of their plans.
#[derive(CustomResource, KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[kube(
    group = "ashlar.dev",
    version = "v1alpha1",
    kind = "PlanPolicy",
    shortname = "aspp",
    status = "PlanPolicyStatus",
    doc = "A PlanPolicy denies plans, requires approvals or restricts when plans are applied. No Workspace can override it.",
    printcolumn(name = "Freeze", type_ = "boolean", json_path = ".spec.freeze"),
    printcolumn(
        name = "Ready",
        type_ = "string",
        json_path = ".status.conditions[?(@.type==\"Ready\")].status"
    ),
    printcolumn(
        name = "Namespaces",
        type_ = "integer",
        json_path = ".status.coveredNamespaces"
    ),
    printcolumn(name = "Age", type_ = "date", json_path = ".metadata.creationTimestamp")
)]
#[serde(rename_all = "camelCase")]
pub struct PlanPolicySpec {
    /// Labels of the namespaces that the policy covers. Select by name with the label `kubernetes.io/metadata.name`.
    /// If omitted, the policy covers all namespaces.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[x_kube(validation = rules::label_selector())]
    pub namespace_selector: Option<LabelSelector>,
    /// Rules that are evaluated for every plan with changes, including destroy plans.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64))]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["name".into()]))]
    pub rules: Vec<PolicyRule>,
    /// Recurring periods in which applies may or may not start. If empty, they can start at any time.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16))]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["name".into()]))]
    pub apply_windows: Vec<ApplyWindow>,
    /// If true, no apply starts. Planning and applies in progress continue. Defaults to false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub freeze: bool,
}

/// A condition on a plan, and its consequence.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[x_kube(validation = rules::require_only_with_approval_effect())]
#[serde(rename_all = "camelCase")]
pub struct PolicyRule {
    /// Name of the rule, which is unique in the policy.
    #[schemars(
        length(min = 1, max = 63),
        regex(pattern = r"^[a-z0-9]([-a-z0-9]*[a-z0-9])?$")
    )]
    pub name: String,
    /// Consequence of a match. `Deny` blocks the plan. `RequireApproval` holds it until `require` is met. `Warn` only
    /// reports the match.
    pub effect: RuleEffect,
    /// Selects planned changes. The rule matches if `expression` is true for any of them. Use `{}` to select all. If
    /// omitted, `expression` is evaluated once for the whole plan.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub changes: Option<ChangeSelector>,
    /// CEL expression that is true if the rule matches. It can use `plan`, `workspace` and, with `changes`, `change`.
    /// If omitted, it is true.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 4096))]
    pub expression: Option<String>,
    /// Container that examines the plan if `changes` and `expression` match. Its exit code then decides whether the rule
    /// matches. It needs the chart value `checks.namespace`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub check: Option<Check>,
    /// Explanation that users see when the rule matches, in at most 256 characters.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 256))]
    pub message: Option<String>,
    /// PlanApprovals that the effect `RequireApproval` needs. Defaults to one from any approver.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub require: Option<ApprovalRequirement>,
}

/// Effect of the rule: `Deny`, `RequireApproval` or `Warn`.
#[derive(Clone, Copy, Debug, Default, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum RuleEffect {
    /// The plan is not applied.
    #[default]
    Deny,
    /// The plan needs PlanApprovals.
    RequireApproval,
    /// The match is only reported.
    Warn,
}

/// Selects planned changes by resource type and action.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
pub struct ChangeSelector {
    /// Types of resources, data sources or actions, such as `aws_s3_bucket`. A trailing `*` matches any suffix. If
    /// empty, all types are selected.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(
        length(max = 128),
        inner(length(max = 256), regex(pattern = r"^[A-Za-z0-9_-]+[*]?$"))
    )]
    pub types: Vec<String>,
    /// Actions, of which a change must have at least one: `create`, `update`, `delete`, `replace`, `read`, `forget`,
    /// `import`, `move` or `invoke`. A replacement also has `create` and `delete`. If empty, all actions are selected.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 9))]
    pub actions: Vec<ChangeAction>,
}

/// What a planned change does.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum ChangeAction {
    /// Creates an object.
    Create,
    /// Updates an object in place.
    Update,
    /// Destroys an object.
    Delete,
    /// Replaces an object.
    Replace,
    /// Reads a data source during the apply.
    Read,
    /// Removes an object from the state without destroying it.
    Forget,
    /// Imports an existing object.
    Import,
    /// Changes the address of an object.
    Move,
    /// Invokes a provider's action.
    Invoke,
}

/// A recurring period in which applies may or may not start.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct ApplyWindow {
    /// Name of the window, which is unique in the list.
    #[schemars(
        length(min = 1, max = 63),
        regex(pattern = r"^[a-z0-9]([-a-z0-9]*[a-z0-9])?$")
    )]
    pub name: String,
    /// `Allow` or `Deny`. If the list has `Allow` windows, an apply starts only during one of them. No apply starts
    /// during a `Deny` window.
    pub kind: WindowKind,
    /// Start times, as a cron expression with five fields, such as `0 9 * * MON-FRI`.
    #[schemars(length(min = 1, max = 128))]
    pub schedule: String,
    /// Length of the window, such as `8h`.
    #[schemars(length(max = 32))]
    #[x_kube(validation = rules::duration("1s"))]
    pub duration: String,
    /// IANA time zone of the schedule, such as `Europe/Berlin`. Defaults to `UTC`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 64))]
    pub time_zone: Option<String>,
}

/// Whether a window permits or prevents applies.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum WindowKind {
    /// Applies may start.
    Allow,
    /// Applies must not start.
    Deny,
}

/// The results of the rules that were evaluated for a plan.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
pub struct RulesStatus {
    /// Rules that matched or could not be evaluated, and `autoWhen` expressions that were not true.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub results: Vec<RuleResult>,
    /// Checks that the plan needs. Their results are in `status.checks`. Absent if there are none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub checks: Option<RequiredChecks>,
    /// Authentication code over the plan, the rules and the results. For internal use: if it does not match, the
    /// operator plans again.
    pub seal: String,
}

/// A rule that matched or could not be evaluated.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
pub struct RuleResult {
    /// Name of the PlanPolicy. Absent for an expression in `spec.approval.autoWhen`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub policy: Option<String>,
    /// Name of the rule.
    pub rule: String,
    /// Effect of the rule: `Deny`, `RequireApproval` or `Warn`.
    pub effect: RuleEffect,
    /// True if the expression failed or needed an unknown or masked value.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub inconclusive: bool,
    /// Describes the match or the error.
    pub message: String,
}
