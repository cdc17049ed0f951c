//! What distinguishes the run of a preview from a Workspace's own plan.
//!
//! A *preview* plans a proposed change, such as a pull request. It takes no lock, and stores no plan that can be applied.

use ashlar_api::{PULL_REQUEST_LABEL, PullRequest};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::OwnerReference;
use kube::{Resource, api::ObjectMeta};
use serde::{Deserialize, Serialize};

/// How a change was proposed. A run's request stores it as the number of the pull request.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(from = "i64", into = "i64")]
pub enum ChangeKind {
    PullRequest { number: i64 },
}

impl From<i64> for ChangeKind {
    fn from(number: i64) -> Self {
        Self::PullRequest { number }
    }
}

impl From<ChangeKind> for i64 {
    fn from(ChangeKind::PullRequest { number }: ChangeKind) -> Self {
        number
    }
}

impl ChangeKind {
    /// The number that the review of the plan shows.
    pub fn pull_request(self) -> Option<i64> {
        match self {
            Self::PullRequest { number } => Some(number),
        }
    }

    /// The label that selects the Runs, Plans and Jobs of one change.
    pub fn label(self) -> &'static str {
        match self {
            Self::PullRequest { .. } => PULL_REQUEST_LABEL,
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
}

impl PreviewInfo {
    /// Replaces an object's labels and owner with those of the proposed change. The object, such as a Run or a Plan,
    /// then belongs to the change instead of the Workspace.
    pub fn adopt(&self, metadata: &mut ObjectMeta) {
        metadata.labels = Some([(self.kind.label().to_owned(), self.uid.clone())].into());
        metadata.owner_references = Some(vec![self.owner_reference()]);
    }

    pub fn owner_reference(&self) -> OwnerReference {
        let kind = match self.kind {
            ChangeKind::PullRequest { .. } => PullRequest::kind(&()),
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
