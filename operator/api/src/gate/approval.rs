//! Approval: the settings in a Workspace, the `PlanApproval` kind, and their status.

#![expect(
    clippy::duplicated_attributes,
    reason = "each printer column has its own type and path"
)]

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use kube::{CustomResource, KubeSchema};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{
    gate::hold::Safeguards, integrations::preview::ReviewRequirement, rules, validation::ValidationStatus,
};

/// Approval settings of a Workspace.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[x_kube(validation = rules::auto_when_needs_expressions(), validation = rules::no_requirement_with_auto())]
#[serde(rename_all = "camelCase")]
pub struct Approval {
    /// Approval policy. `Manual` (the default) applies a plan only after it is approved, with `approvedPlan` or a
    /// PlanApproval. `Auto` applies every plan, including plans that destroy resources. `AutoWhen` applies a plan that
    /// satisfies `autoWhen`, and treats any other as `Manual` does. PlanPolicies and `status.holds` take precedence
    /// over all three.
    #[serde(default)]
    pub policy: ApprovalPolicy,
    /// Digest of the plan to apply. Copy all of `status.plan.digest`, including `sha256:`. The approval is valid for
    /// one apply of that plan. Ignored if the plan is applied automatically, or if `require` or a PlanPolicy asks for
    /// PlanApprovals.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 71), regex(pattern = r"^sha256:[0-9a-f]{64}$"))]
    pub approved_plan: Option<String>,
    /// CEL expressions that must all be true for `AutoWhen` to apply a plan, such as `plan.deletes == 0`. Ignored with
    /// other policies.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 8), inner(length(min = 1, max = 4096)))]
    pub auto_when: Vec<String>,
    /// PlanApprovals that a plan needs whenever it is not applied automatically, for any reason. Not allowed with `Auto`. If
    /// omitted, one PlanApproval or `approvedPlan` is enough.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub require: Option<ApprovalRequirement>,
    /// Lets the reviews of a merged pull request approve a plan, if the plan has the same digest as the pull request's
    /// preview. Like `approvedPlan`, reviews satisfy neither `require` nor a PlanPolicy. By default, they do not count.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pull_request_reviews: Option<ReviewRequirement>,
    /// The schema takes this field's description from its type.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub safeguards: Option<Safeguards>,
}

/// How plans are approved.
#[derive(Clone, Copy, Debug, Default, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum ApprovalPolicy {
    /// A user approves each plan by its digest.
    #[default]
    Manual,
    /// Every plan is applied without approval.
    Auto,
    /// A plan is applied without approval if it satisfies CEL expressions.
    AutoWhen,
}

/// The PlanApprovals that a plan needs.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct ApprovalRequirement {
    /// Number of distinct users who must approve, from 1 to 10. Defaults to 1.
    #[serde(default = "one")]
    #[schemars(range(min = 1, max = 10))]
    pub count: i32,
    /// Kubernetes groups whose members may approve. If empty, anyone who can create a PlanApproval may approve.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 32), inner(length(min = 1, max = 256)))]
    pub groups: Vec<String>,
    /// Time after its creation at which an approval stops counting, such as `8h`. By default, approvals do not expire.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 32))]
    #[x_kube(validation = rules::duration("1s"))]
    pub expire_after: Option<String>,
    /// If true, approvals from the authors of the change do not count. Authors identify themselves in the Workspace's
    /// `ashlar.dev/author` annotation. If an author is unknown, one more approval is needed, which a known
    /// author may give. Defaults to false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub exclude_author: bool,
}

impl Default for ApprovalRequirement {
    fn default() -> Self {
        Self {
            count: one(),
            groups: Vec::new(),
            expire_after: None,
            exclude_author: false,
        }
    }
}

fn one() -> i32 {
    1
}

/// The decision. It cannot be changed; a later PlanApproval from the same user replaces it.
#[derive(CustomResource, KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[kube(
    group = "ashlar.dev",
    version = "v1alpha1",
    kind = "PlanApproval",
    namespaced,
    shortname = "aspa",
    status = "ValidationStatus",
    doc = "A PlanApproval records that one user approves or rejects one plan. `kubectl ashlar approve` creates it.",
    printcolumn(name = "Workspace", type_ = "string", json_path = ".spec.workspace"),
    printcolumn(name = "Decision", type_ = "string", json_path = ".spec.decision"),
    printcolumn(name = "Approver", type_ = "string", json_path = ".spec.approver"),
    printcolumn(name = "Age", type_ = "date", json_path = ".metadata.creationTimestamp"),
    printcolumn(name = "Digest", type_ = "string", json_path = ".spec.digest", priority = 1)
)]
#[x_kube(validation = Rule::new("self == oldSelf").message("a PlanApproval cannot be changed; create another one"))]
pub struct PlanApprovalSpec {
    /// Name of the Workspace, in the same namespace.
    #[schemars(length(min = 1, max = 253))]
    pub workspace: String,
    /// Digest of the plan, from the Workspace's `status.plan.digest`. To end the hold of a rejected preview,
    /// `kubectl ashlar dismiss` sets this to the digest of the hold.
    #[schemars(length(max = 71), regex(pattern = r"^sha256:[0-9a-f]{64}$"))]
    pub digest: String,
    /// Copy of the Workspace's `status.plan.basis.inputs`. Used only if `status.plan.basis.references` is absent. A
    /// change to any input then invalidates this approval.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 128))]
    pub inputs: Option<String>,
    /// Name of the PullRequest whose preview has this digest. An approval then counts only after the merge, and is deleted
    /// if the pull request is closed unmerged.
    #[serde(rename = "pullRequest", skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 253))]
    pub pull_request: Option<String>,
    /// `Approve` (the default) or `Reject`. One rejection blocks the plan. Later plans with the rejected changes then
    /// need approval too.
    #[serde(default)]
    pub decision: ApprovalDecision,
    /// Your username, as `kubectl auth whoami` shows it. An admission policy rejects any other value.
    #[schemars(length(min = 1, max = 512))]
    pub approver: String,
    /// Groups in whose name you approve. An admission policy rejects a group that you do not belong to.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 512), inner(length(max = 512)))]
    pub groups: Vec<String>,
    /// Reason for the decision, in at most 1,000 characters.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 1000))]
    pub comment: Option<String>,
}

/// What an approver decided.
#[derive(Clone, Copy, Debug, Default, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum ApprovalDecision {
    /// The plan may be applied.
    #[default]
    Approve,
    /// The plan must not be applied.
    Reject,
}

/// Approval status of the latest plan.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct ApprovalStatus {
    /// Approval state: `NotRequired` (the plan has no changes, the mode is `PlanOnly`, or the plan is applied
    /// automatically), `Pending` (waiting for approval), `Approved` (this remains after the apply, until the next
    /// plan), `Rejected` (by an approver), `Denied` (by a PlanPolicy), `Refused` (`approvedPlan` does not match the
    /// plan's digest) or `Superseded` (the plan is out of date and is being replaced).
    pub state: ApprovalState,
    /// Value of `spec.approval.approvedPlan` that did not match the plan's digest.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub refused: Option<String>,
    /// First 20 approvals that count.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 20))]
    pub approvers: Vec<Approver>,
    /// First 20 rejections that block the plan.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 20))]
    pub rejected_by: Vec<Approver>,
    /// First 20 approvals of this plan that do not count.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 20))]
    pub ignored: Vec<IgnoredApproval>,
}

impl From<ApprovalState> for ApprovalStatus {
    fn from(state: ApprovalState) -> Self {
        Self {
            state,
            refused: None,
            approvers: Vec::new(),
            rejected_by: Vec::new(),
            ignored: Vec::new(),
        }
    }
}

/// The approval state of a plan.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum ApprovalState {
    /// There is nothing to apply, or the plan is applied automatically.
    NotRequired,
    /// The plan awaits approval.
    Pending,
    /// The plan is approved.
    Approved,
    /// The approved digest does not match the plan.
    Refused,
    /// The plan is out of date and is being replaced.
    Superseded,
    /// An approver rejected the plan.
    Rejected,
    /// A PlanPolicy denies the plan.
    Denied,
}

/// A user's decision on a plan.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct Approver {
    /// Username that the API server authenticated.
    pub username: String,
    /// Name of the PlanApproval.
    pub plan_approval: String,
    /// Time of the decision.
    pub time: Time,
    /// First 200 characters of the user's comments on this decision.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub comment: Option<String>,
    /// Why the approval counts towards only some of the plan's requirements, if that is so.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub message: Option<String>,
}

/// An approval that does not count.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct IgnoredApproval {
    /// Username in the PlanApproval.
    pub username: String,
    /// Name of the PlanApproval.
    pub plan_approval: String,
    /// Why the approval does not count.
    pub message: String,
}

/// The authors of the changes that are not applied yet.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct AuthorshipStatus {
    /// Values that the `ashlar.dev/author` annotation had since the infrastructure was last up to date.
    #[schemars(length(max = 32))]
    pub authors: Vec<String>,
    /// True if there is also an unknown author. For example, a source, Secret or ConfigMap changed, the annotation was
    /// added after a change, or the operator missed a spec edit.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub incomplete: bool,
    /// Digest of the last pending plan whose authors were all known. For internal use.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub attributed_plan: Option<String>,
    /// Keyed hash of the spec that the last author wrote. For internal use.
    pub spec_hash: String,
    /// Digest of the inputs when they were first read after the last spec edit. For internal use.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub inputs: Option<String>,
}
