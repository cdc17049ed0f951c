//! The `PlanRequest` kind: a request to plan files or a manifest that the cluster does not have yet.
//!
//! [`upload`] is the format of the files, and [`fields`] says which edits of a manifest can be planned.

#![expect(
    clippy::duplicated_attributes,
    reason = "each printer column has its own type and path"
)]

pub(crate) mod fields;
pub(crate) mod upload;

use std::{collections::BTreeMap, fmt, time::Duration};

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use kube::{CustomResource, KubeSchema};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use self::upload::Upload;
use crate::{
    pull_request::{PullRequestStatus, WorkspacePreview},
    rules,
    run::RunDiagnostic,
    status::ProgressStatus,
    workspace::WorkspaceSpec,
};

const LIFETIME: Duration = Duration::from_secs(3600);
/// A pull request is previewed again whenever its Workspaces change, so its requests last longer.
const REPORT_LIFETIME: Duration = Duration::from_secs(7 * 24 * 3600);

/// The request. It cannot be changed.
#[derive(CustomResource, KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[kube(
    group = "ashlar.dev",
    version = "v1alpha1",
    kind = "PlanRequest",
    namespaced,
    status = "PlanRequestStatus",
    doc = "A PlanRequest plans local files or a manifest against a Workspace's state. The plan cannot be applied. `kubectl ashlar plan` creates it.",
    printcolumn(name = "Workspace", type_ = "string", json_path = ".spec.workspace"),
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
    validation = Rule::new("self == oldSelf").message("a PlanRequest cannot be changed; create another one"),
    validation = Rule::new("has(self.workspace) ? has(self.upload) || has(self.manifest) : has(self.report) && !has(self.manifest)")
        .message("set workspace with upload or manifest; only a report without changed Workspaces omits all three"),
    validation = Rule::new("!(has(self.report) && has(self.upload))")
        .message("a report is planned with the files of its pull request; remove upload")
)]
#[serde(rename_all = "camelCase")]
pub struct PlanRequestSpec {
    /// Name of the Workspace whose state and settings are used, in the same namespace. If it does not exist, the manifest
    /// is planned with an empty state. You need the verb `submit` on this Workspace.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 253))]
    #[x_kube(validation = rules::object_name())]
    pub workspace: Option<String>,
    /// Your username, as `kubectl auth whoami` shows it. An admission policy rejects any other value.
    #[schemars(length(min = 1, max = 512))]
    pub requester: String,
    /// True if you may patch the Workspace. An admission policy verifies that. Otherwise, the plan needs a Job and the
    /// identity for previews.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub can_edit: bool,
    /// Like `canEdit`, for a Workspace that does not exist: true if you may create Workspaces.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub can_create: bool,
    /// Files to plan instead of those of the source.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub upload: Option<Upload>,
    /// Proposed manifest of the Workspace.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub manifest: Option<ProposedManifest>,
    /// Pull request whose comment and commit status get the result. You need the verb `report` on its Repository.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub report: Option<ManifestReport>,
}

impl PlanRequestSpec {
    /// How long after its creation the operator deletes the request.
    pub fn lifetime(&self) -> Duration {
        if self.report.is_some() {
            REPORT_LIFETIME
        } else {
            LIFETIME
        }
    }
}

/// A Workspace's manifest, and the objects that were rendered with it.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct ProposedManifest {
    /// The manifest's `metadata.name`. If it differs from `workspace`, the manifest renames that Workspace.
    #[schemars(length(min = 1, max = 253))]
    #[x_kube(validation = rules::object_name())]
    pub name: String,
    /// The manifest's `spec`. It has the fields, defaults and validation of a Workspace's spec.
    pub spec: WorkspaceSpec,
    /// Fields of `spec` that the manifest changes, such as `variables` or `source.git.ref`. An existing Workspace keeps
    /// the values of its other fields.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64), inner(length(max = 64)))]
    pub changed_fields: Vec<String>,
    /// Changed ConfigMaps that `spec` refers to. They replace the cluster's for variables and source files.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64))]
    pub config_maps: Vec<ProposedConfigMap>,
    /// Other changes that can affect the plan, such as `Secret/token` or an annotation. They are reported as not previewed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64), inner(length(max = 320)))]
    pub other_changes: Vec<String>,
}

/// The content of a ConfigMap.
#[derive(KubeSchema, Clone, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct ProposedConfigMap {
    /// Name of the ConfigMap.
    #[schemars(length(min = 1, max = 253))]
    pub name: String,
    /// Its `data`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub data: BTreeMap<String, String>,
    /// Its `binaryData`, encoded as base64.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub binary_data: BTreeMap<String, String>,
}

impl fmt::Debug for ProposedConfigMap {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ProposedConfigMap")
            .field("name", &self.name)
            .finish_non_exhaustive()
    }
}

/// The manifests that one commit of a pull request changes in this namespace. Each of its requests has the same report.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[x_kube(
    validation = Rule::new("self.unchanged > 0 || has(self.submitted) && size(self.submitted) > 0 || has(self.removed) && size(self.removed) > 0")
        .message("the rendered manifests have no Workspace; check the command that renders them")
)]
#[serde(rename_all = "camelCase")]
pub struct ManifestReport {
    /// Name of the Repository, in the same namespace.
    #[schemars(length(min = 1, max = 253))]
    #[x_kube(validation = rules::object_name())]
    pub repository: String,
    /// Number of the pull request on the Git host.
    pub pull_request: i64,
    /// Head commit from which the manifests were rendered. The report counts for no other commit.
    #[schemars(regex(pattern = r"^([0-9a-f]{40}|[0-9a-f]{64})$"))]
    pub commit: String,
    /// Target branch from which the base was rendered. The report no longer counts if the pull request gets another one.
    #[schemars(length(min = 1, max = 255))]
    pub target_branch: String,
    /// The `workspace` of each request for this commit. The commit status is pending while one of them is missing.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 500), inner(length(min = 1, max = 253)))]
    pub submitted: Vec<String>,
    /// Workspaces whose manifests the commit removes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 500), inner(length(min = 1, max = 253)))]
    pub removed: Vec<String>,
    /// Number of rendered Workspaces that the commit does not change.
    #[serde(default)]
    pub unchanged: i64,
}

impl ManifestReport {
    /// Whether the pull request still has the commit and the target branch that were rendered.
    pub fn is_for(&self, status: &PullRequestStatus) -> bool {
        self.commit == status.head_commit && self.target_branch == status.target_branch
    }
}

/// Progress and result of the request. It contains no sensitive values.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct PlanRequestStatus {
    /// `Rejected`, `Accepted`, or `Finished` once `preview` is final. A request with a `report` remains `Accepted`, and its
    /// result is in the status of the PullRequest.
    pub phase: PlanRequestPhase,
    /// Why the request was rejected.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub message: Option<String>,
    /// Time at which the operator deletes the request, with its Job and its diff.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub expires_at: Option<Time>,
    /// Label selector of the operator that has accepted the request, if the installation is sharded.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub shard: Option<String>,
    /// Progress of the plan. Absent until it has started.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub progress: Option<ProgressStatus>,
    /// The result, as for a pull request.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub preview: Option<WorkspacePreview>,
    /// First 20 errors and warnings of the plan.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub diagnostics: Vec<RunDiagnostic>,
}

/// The phase of a PlanRequest.
#[derive(Clone, Copy, Debug, Default, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum PlanRequestPhase {
    /// The requester is not verified, or the namespace has too many requests.
    #[default]
    Rejected,
    /// The request is verified, and is planned or reported.
    Accepted,
    /// The result is final.
    Finished,
}
