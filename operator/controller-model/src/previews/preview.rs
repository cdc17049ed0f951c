//! What distinguishes the run of a preview from a Workspace's own plan.
//!
//! A *preview* plans a proposed change, such as a pull request. It takes no lock, and stores no plan that can be applied.

use ashlar_api::{PULL_REQUEST_LABEL, PlanRequest, PullRequest};
use jiff::Timestamp;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::OwnerReference;
use kube::{Resource, api::ObjectMeta};
use serde::{Deserialize, Serialize};

/// How a change was proposed. A run's request stores it as the number of the pull request, or as 0.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(from = "i64", into = "i64")]
pub enum ChangeKind {
    PullRequest {
        number: i64,
    },
    /// A PlanRequest that reports to no pull request.
    PlanRequest,
}

impl From<i64> for ChangeKind {
    fn from(number: i64) -> Self {
        match number {
            0 => Self::PlanRequest,
            number => Self::PullRequest { number },
        }
    }
}

impl From<ChangeKind> for i64 {
    fn from(kind: ChangeKind) -> Self {
        kind.pull_request().unwrap_or(0)
    }
}

impl ChangeKind {
    /// The number that the review of the plan shows.
    pub fn pull_request(self) -> Option<i64> {
        match self {
            Self::PullRequest { number } => Some(number),
            Self::PlanRequest => None,
        }
    }
}

/// Identifies the proposed change that a run previews.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct PreviewInfo {
    /// The name and UID of the object that represents the proposed change.
    pub name: String,
    pub uid: String,
    #[serde(rename = "number")]
    pub kind: ChangeKind,
    /// The Workspace's own ServiceAccount. The preview may run as another account, but its plan digest covers this one,
    /// so that the digest can equal that of the Workspace's plan after the merge.
    pub workspace_account: Option<String>,
    /// Whether the proposed code is untrusted. The run then gets only the access that was given to previews explicitly.
    pub is_untrusted: bool,
    /// Set if the files or the manifest come from a PlanRequest. The plan then gets no digest that can be approved, and
    /// Kubernetes ends its Job by this time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub submission_expires_at: Option<Timestamp>,
}

impl PreviewInfo {
    /// Replaces an object's labels and owner with those of the proposed change. The object, such as a Run or a Plan,
    /// then belongs to the change instead of the Workspace.
    pub fn adopt(&self, metadata: &mut ObjectMeta) {
        metadata.labels = Some([(PULL_REQUEST_LABEL.to_owned(), self.uid.clone())].into());
        metadata.owner_references = Some(vec![self.owner_reference()]);
    }

    pub fn owner_reference(&self) -> OwnerReference {
        let kind = match self.kind {
            ChangeKind::PullRequest { .. } => PullRequest::kind(&()),
            ChangeKind::PlanRequest => PlanRequest::kind(&()),
        };
        OwnerReference {
            api_version: PullRequest::api_version(&()).into_owned(),
            kind: kind.into_owned(),
            name: self.name.clone(),
            uid: self.uid.clone(),
            ..OwnerReference::default()
        }
    }

    /// The name of the run's private directories. It starts with a dot, so it cannot collide with the directories that
    /// are named after a namespace or a Workspace.
    pub fn directory(&self, workspace_uid: &str) -> String {
        format!(".preview-{}-{workspace_uid}", self.uid)
    }
}
