//! The `Run` kind: the record of one plan or apply.

#![expect(
    clippy::duplicated_attributes,
    reason = "each printer column has its own type and path"
)]

use k8s_openapi::apimachinery::pkg::apis::meta::v1::{MicroTime, Time};
use kube::{CustomResource, KubeSchema};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{
    gate::{
        approval::Approver,
        check::MaskedAttributes,
        check_result::{CheckPhase, CheckResult},
        policy::RuleEffect,
    },
    integrations::preview::RunReviews,
    plan::{attribution::Attribution, object::PlanRef},
    status::PlanKind,
};

/// What was run, and why. It cannot be changed.
#[derive(CustomResource, KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
#[kube(
    group = "ashlar.dev",
    version = "v1alpha1",
    kind = "Run",
    namespaced,
    shortname = "asr",
    status = "RunReport",
    derive = "PartialEq",
    doc = "A Run records an apply, or a plan that found changes or failed. The operator creates it.",
    printcolumn(name = "Workspace", type_ = "string", json_path = ".spec.workspace"),
    printcolumn(name = "Type", type_ = "string", json_path = ".spec.type"),
    printcolumn(name = "Outcome", type_ = "string", json_path = ".status.outcome"),
    printcolumn(name = "Changes", type_ = "string", json_path = ".spec.summary"),
    printcolumn(name = "Cause", type_ = "string", json_path = ".spec.cause"),
    printcolumn(name = "Age", type_ = "date", json_path = ".metadata.creationTimestamp"),
    printcolumn(name = "Digest", type_ = "string", json_path = ".spec.digest", priority = 1)
)]
#[x_kube(validation = Rule::new("self == oldSelf").message("the spec of a Run cannot be changed"))]
#[serde(rename_all = "camelCase")]
pub struct RunSpec {
    /// Name of the Workspace.
    pub workspace: String,
    /// `Plan` or `Apply`.
    #[serde(rename = "type")]
    pub ty: RunType,
    /// Kind of plan: `Apply`, `Destroy`, `Refresh` or `Operation`.
    pub plan_kind: PlanKind,
    /// Why the plan was created: `PullRequest` for a preview, or a value of the Workspace's `status.plan.cause`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cause: Option<String>,
    /// Git commit, OCI manifest digest or Flux artifact revision of the source. Absent for other sources.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub revision: Option<String>,
    /// Authors, commit and changed inputs, as far as they are known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub attribution: Option<Attribution>,
    /// Digest of the plan. Absent if planning failed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub digest: Option<String>,
    /// Name of the Plan object with the diff, which may have been pruned.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub plan: Option<String>,
    /// Numbers of resources to create (+), update (~) and destroy (-).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub summary: Option<String>,
    /// How the plan was approved. Present only for an apply.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub approval: Option<RunApproval>,
    /// Time at which the run was queued, with microseconds.
    pub requested_at: MicroTime,
}

/// The work that a run does.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum RunType {
    /// Creates a plan.
    Plan,
    /// Applies a plan.
    Apply,
}

/// How a plan passed the approval gate.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
pub struct RunApproval {
    /// `PlanApproval` (by the users in `approvers`), `ApprovedPlan` (by `spec.approval.approvedPlan`, which names no
    /// user), `PullRequestReviews` (by the users in `reviews`), `Auto` or `AutoWhen`.
    pub method: ApprovalMethod,
    /// Approvals that counted when the apply started.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub approvers: Vec<Approver>,
    /// Reviews on the Git host that counted when the apply started.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reviews: Option<RunReviews>,
    /// Digest of the interrupted plan whose approval was used.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub continues: Option<String>,
}

/// The way in which a plan passed the approval gate.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum ApprovalMethod {
    /// Users created PlanApprovals.
    PlanApproval,
    /// The spec named the plan's digest.
    ApprovedPlan,
    /// The approval policy is `Auto`.
    Auto,
    /// The plan satisfied the `autoWhen` expressions.
    AutoWhen,
    /// Users approved the pull request on the Git host.
    PullRequestReviews,
}

impl ApprovalMethod {
    /// Whether a user approved this particular plan.
    pub fn is_reviewed(self) -> bool {
        matches!(
            self,
            Self::PlanApproval | Self::ApprovedPlan | Self::PullRequestReviews
        )
    }
}

/// Progress and result of the run. It contains no sensitive values.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct RunReport {
    /// `Running`, `Succeeded`, `Failed` or `Interrupted` (stopped, or lost with its operator replica).
    pub outcome: RunOutcome,
    /// Condition reason of a failure or interruption, such as `ApplyFailed`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// Summary of the result.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub message: Option<String>,
    /// Time at which the run held the state lock and began its work.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub started_at: Option<Time>,
    /// Time at which the run ended. Absent while it is running, and if its replica was lost.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub finished_at: Option<Time>,
    /// First 20 errors and warnings.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub diagnostics: Vec<RunDiagnostic>,
    /// Last 64 KiB of the log, one line per entry.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub log: Vec<String>,
    /// Number of earlier lines that `log` omits.
    #[serde(default)]
    pub omitted_lines: i64,
    /// Up to 200 operations, in the order in which they started. The shortest successful ones are omitted first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub steps: Vec<RunStep>,
    /// Number of operations that `steps` omits. Absent if zero.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub omitted_steps: Option<i64>,
    /// Results of the plan's checks. An apply has those with which it passed the gate, and a plan has the latest ones.
    /// Absent if no rule needs a check.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub checks: Vec<RunCheck>,
}

/// The result of one rule's check.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
pub struct RunCheck {
    /// The rule, as `POLICY/RULE`.
    pub rule: String,
    /// The schema takes this field's description from its type.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub effect: Option<RuleEffect>,
    /// `Passed`, `Matched`, `Inconclusive` or `Pending`. It remains `Pending` if the plan is replaced before the check ends.
    pub phase: CheckPhase,
    /// Describes the phase. It never contains the check's output.
    pub message: String,
    /// Changed attributes that the check could not see.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub masked: Option<MaskedAttributes>,
    /// The Plan object with the check's redacted output, which may have been pruned. Absent if there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub output: Option<PlanRef>,
}

impl From<&CheckResult> for RunCheck {
    fn from(result: &CheckResult) -> Self {
        Self {
            rule: result.rule.clone(),
            effect: result.effect,
            phase: result.phase,
            message: result.message.clone(),
            masked: result.masked.clone(),
            output: result.output.clone(),
        }
    }
}

/// An operation on a resource instance, or the invocation of an action.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct RunStep {
    /// Address of the resource instance or action.
    pub address: String,
    /// `create`, `update`, `delete`, `refresh`, `read`, `import`, `open`, `renew`, `close` or `invoke`.
    pub action: String,
    /// `Running`, `Succeeded` or `Failed`. If the run is `Interrupted` during the operation, this remains `Running`.
    pub outcome: RunOutcome,
    /// Milliseconds between the start of the run and that of the operation.
    pub start_millis: i64,
    /// Duration in milliseconds. Absent until the operation ends.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub duration_millis: Option<i64>,
}

/// The state of a run.
#[derive(Clone, Copy, Debug, Default, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum RunOutcome {
    /// The run has not ended.
    #[default]
    Running,
    /// The run succeeded.
    Succeeded,
    /// The run failed.
    Failed,
    /// The run was stopped, or its process ended.
    Interrupted,
}

/// An error or warning of a run.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
pub struct RunDiagnostic {
    /// `Error` or `Warning`.
    pub severity: String,
    /// Summary, location and detail, in at most 2,000 bytes.
    pub message: String,
    /// Path of the file that it refers to, relative to the root module.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub file: Option<String>,
    /// Number of the line in that file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub line: Option<i64>,
    /// The lines that an error refers to. Absent for warnings, variable files, JSON, and files with a syntax error.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub source: Option<SourceExcerpt>,
}

/// Lines of a configuration file.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct SourceExcerpt {
    /// Path of the file, relative to the root module.
    pub file: String,
    /// Number of the first line.
    pub first_line: i64,
    /// Up to 5 lines, without comments. Literal strings and long numbers are masked, unless `message` quotes them.
    pub lines: Vec<String>,
}
