//! What distinguishes the run of a preview from a Workspace's own plan.

use ashlar_api::{PULL_REQUEST_LABEL, PullRequest};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::OwnerReference;
use kube::{Resource, api::ObjectMeta};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct PreviewInfo {
    /// The name and UID of the PullRequest.
    pub name: String,
    pub uid: String,
    pub number: i64,
    /// The Workspace's own ServiceAccount, which the digest covers. The run may use another.
    pub workspace_account: Option<String>,
    /// Whether the code must get only what was given to previews explicitly.
    pub is_untrusted: bool,
}

impl PreviewInfo {
    /// Makes the PullRequest the owner of an object, so that it does not count as one of the Workspace's.
    pub fn adopt(&self, metadata: &mut ObjectMeta) {
        metadata.labels = Some([(PULL_REQUEST_LABEL.to_owned(), self.uid.clone())].into());
        metadata.owner_references = Some(vec![self.owner_reference()]);
    }

    pub fn owner_reference(&self) -> OwnerReference {
        OwnerReference {
            api_version: PullRequest::api_version(&()).into_owned(),
            kind: PullRequest::kind(&()).into_owned(),
            name: self.name.clone(),
            uid: self.uid.clone(),
            ..OwnerReference::default()
        }
    }

    /// Names the private directories of the run. No namespace or Workspace starts with a dot.
    pub fn directory(&self, workspace_uid: &str) -> String {
        format!(".preview-{}-{workspace_uid}", self.uid)
    }
}
