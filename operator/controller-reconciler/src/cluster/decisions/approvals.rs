//! Reads, annotates and prunes the PlanApprovals of a Workspace.

use std::collections::BTreeMap;

use ashlar_api::{
    ApprovalDecision, ChangeSet, PlanApproval, PlanApprovalSpec, REJECTED_CHANGES, REJECTED_STATE,
    WORKSPACE_LABEL,
};
use ashlar_controller_model::{
    kubernetes::{field_manager::patch_params, workspace_ref::WorkspaceRef},
    reporting::message::api_error,
};
use ashlar_ownership::metadata::annotated_metadata;
use ashlar_policy::Review;
use jiff::Timestamp;
use kube::{
    Api, Client, Resource, ResourceExt,
    api::{DeleteParams, ListParams, ObjectMeta, Patch},
};
use serde::Deserialize;
use serde_json::json;

use super::{admission, operations::ORIGINAL_UID};
use crate::cluster::{
    requests::{
        api_errors::{failed_to, ignore_not_found},
        optional_kind::OptionalKind,
    },
    watches::index::ObjectKey,
};

/// Velero adds this label to everything that it restores. It identifies a restored PlanApproval even if the original
/// did not have the annotation [`ORIGINAL_UID`].
const VELERO_RESTORE: &str = "velero.io/restore-name";

/// A PlanApproval with only its annotations and the metadata that the API server validates. Other metadata is skipped,
/// because one malformed value in it would make a whole list undecodable.
#[derive(Clone, Debug, Deserialize, Resource)]
#[resource(inherit = PlanApproval)]
pub struct StoredApproval {
    #[serde(deserialize_with = "annotated_metadata")]
    metadata: ObjectMeta,
    pub spec: PlanApprovalSpec,
}

impl StoredApproval {
    pub fn lacks_original_uid(&self) -> bool {
        !self.annotations().contains_key(ORIGINAL_UID)
    }

    /// Whether it rejects a preview for the state in this Secret.
    fn rejects_preview_of(&self, secret: Option<&String>) -> bool {
        self.spec.decision == ApprovalDecision::Reject
            && self.spec.pull_request.is_some()
            && secret.is_some_and(|secret| self.annotations().get(REJECTED_STATE) == Some(secret))
    }

    /// Whether this PlanApproval was restored from a backup. The admission policy recognizes such copies in the same
    /// way, and does not verify their approvers.
    fn is_copy(&self) -> bool {
        let original = self.annotations().get(ORIGINAL_UID);
        self.labels().contains_key(VELERO_RESTORE)
            || original.is_some_and(|uid| Some(uid) != self.metadata.uid.as_ref())
    }
}

pub struct Approvals {
    admission_policy: String,
    kind: OptionalKind,
}

impl Approvals {
    pub fn new(admission_policy: &str, required: bool) -> Self {
        Self {
            admission_policy: admission_policy.to_owned(),
            kind: OptionalKind::new(required),
        }
    }

    /// The decisions on the plans with these digests, and those on pull requests.
    pub async fn read(
        &self,
        client: &Client,
        workspace: &WorkspaceRef,
        digests: &[&str],
    ) -> Result<Vec<Review>, String> {
        let mut stored = self.list(client, workspace).await?;
        stored.retain(|approval| {
            digests.contains(&&*approval.spec.digest) || approval.spec.pull_request.is_some()
        });
        if stored.is_empty() {
            return Ok(Vec::new());
        }

        let policy = &self.admission_policy;
        let enforcement = admission::check(client, policy, &workspace.namespace, &forged_approval())
            .await
            .map_err(failed_to("check the admission policy for approvals"))?;

        let review = |approval: StoredApproval| {
            let created = approval
                .creation_timestamp()
                .map_or(Timestamp::MIN, |time| time.0);
            let unverified =
                if approval.is_copy() {
                    Some("it is a restored copy; approve again".to_owned())
                } else {
                    enforcement.problem(created).map(|problem| {
format!("the approver is not verified, because ValidatingAdmissionPolicy {policy} {problem}")
})
                };
            Review {
                name: approval.name_any(),
                created,
                spec: approval.spec,
                unverified,
            }
        };
        Ok(stored.into_iter().map(review).collect())
    }

    /// Whether the admission policy, which also verifies the author annotation, is known to be enforced.
    pub(crate) async fn verifies_users(&self, client: &Client, namespace: &str) -> bool {
        let checked = admission::check(client, &self.admission_policy, namespace, &forged_approval()).await;
        matches!(checked, Ok(admission::Enforcement::Since(_)))
    }

    /// The changes that each rejection of a preview lists in its annotation, by the name of the PlanApproval. The
    /// annotation is needed if the preview is already gone.
    pub(crate) async fn rejected_changes(
        &self,
        client: &Client,
        workspace: &WorkspaceRef,
    ) -> Result<BTreeMap<String, ChangeSet>, String> {
        let listed = |approval: StoredApproval| {
            let changes = serde_json::from_str(approval.annotations().get(REJECTED_CHANGES)?).ok()?;
            Some((approval.name_any(), changes))
        };
        let stored = self.list(client, workspace).await?;
        Ok(stored.into_iter().filter_map(listed).collect())
    }

    pub async fn exist(&self, client: &Client, workspace: &WorkspaceRef) -> bool {
        self.list(client, workspace)
            .await
            .is_ok_and(|stored| !stored.is_empty())
    }

    /// Deletes the PlanApprovals that have the Workspace's label, unless their digest is in `retained`. A PlanApproval
    /// without the label may belong to another tool.
    ///
    /// Decisions on a pull request are not deleted here. An approval is deleted with its PullRequest. A rejection
    /// leaves a *hold*, which makes later plans with the same changes need approval, and is deleted when that hold
    /// ends.
    pub async fn prune(
        &self,
        client: &Client,
        workspace: &WorkspaceRef,
        retained: &[&str],
    ) -> Result<(), String> {
        for approval in self.list(client, workspace).await? {
            let is_owned = approval.labels().get(WORKSPACE_LABEL) == Some(&workspace.uid);
            let is_retained =
                approval.spec.pull_request.is_some() || retained.contains(&&*approval.spec.digest);
            if is_owned && !is_retained {
                let deleted = delete(client, workspace, &approval.name_any()).await;
                deleted.map_err(|error| api_error(&error))?;
            }
        }
        Ok(())
    }

    /// The PlanApprovals that name the Workspace, and the rejections of previews for its state.
    async fn list(&self, client: &Client, workspace: &WorkspaceRef) -> Result<Vec<StoredApproval>, String> {
        let mut stored = self.kind.list(&api(client, workspace)).await?;
        let secret = workspace.slot().ok().map(|slot| slot.secret());
        stored.retain(|approval| {
            approval.spec.workspace == workspace.name || approval.rejects_preview_of(secret.as_ref())
        });
        Ok(stored)
    }
}

/// Deletes a PlanApproval, unless it is already gone.
pub(crate) async fn delete(client: &Client, workspace: &WorkspaceRef, name: &str) -> kube::Result<()> {
    let api = api(client, workspace);
    ignore_not_found(api.delete(name, &DeleteParams::default()).await)
}

/// Annotates the PlanApprovals of a Workspace with their UIDs, so that a restored copy can be recognized.
pub async fn record_uids(client: &Client, namespace: &str, workspace: &str) -> kube::Result<()> {
    let api = Api::<StoredApproval>::namespaced(client.clone(), namespace);
    for approval in api.list(&ListParams::default()).await? {
        if approval.spec.workspace != workspace || !approval.lacks_original_uid() {
            continue;
        }

        let metadata = json!({"resourceVersion": approval.resource_version(), "annotations": {ORIGINAL_UID: approval.uid()}});
        let patch = Patch::Merge(json!({"metadata": metadata}));
        ignore_not_found(api.patch(&approval.name_any(), &patch_params(), &patch).await)?;
    }
    Ok(())
}

/// A test object that the admission policy must deny, because its approver is not the requesting user.
fn forged_approval() -> PlanApproval {
    let spec = PlanApprovalSpec {
        workspace: "identity-check".to_owned(),
        digest: format!("sha256:{:064}", 0),
        approver: "ashlar:identity-check".to_owned(),
        ..PlanApprovalSpec::default()
    };
    PlanApproval::new("identity-check", spec)
}

fn api(client: &Client, workspace: &WorkspaceRef) -> Api<StoredApproval> {
    Api::namespaced(client.clone(), &workspace.namespace)
}

/// The index key that represents all PlanApprovals of a Workspace.
pub fn watch_key(namespace: &str, workspace: &str) -> ObjectKey {
    ObjectKey::new("PlanApproval", namespace, workspace)
}
