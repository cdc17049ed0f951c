//! Reads and updates the Operations of a Workspace.

use ashlar_api::{Operation, OperationPhase, OperationSpec, OperationStatus};
use ashlar_controller_model::{
    kubernetes::{field_manager::patch_params, workspace_ref::WorkspaceRef},
    reporting::time::status_time,
};
use ashlar_ownership::metadata::annotated_metadata;
use jiff::Timestamp;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::OwnerReference;
use kube::{
    Api, Client, Resource, ResourceExt,
    api::{DeleteParams, ObjectMeta, Patch},
};
use serde::{Deserialize, Deserializer};
use serde_json::json;

use super::admission;
use crate::cluster::{requests::optional_kind::OptionalKind, watches::index::ObjectKey};

/// Holds the UID that an Operation or a PlanApproval had when the operator first saw it. A restored copy has another UID.
pub const ORIGINAL_UID: &str = "ashlar.dev/original-uid";
/// Holds the UID of the Workspace that accepted an Operation. A later Workspace with the same name has another UID.
pub const ACCEPTED_BY: &str = "ashlar.dev/accepted-by-uid";

/// An Operation without the metadata that could make a whole list undecodable.
#[derive(Clone, Debug, Deserialize, Resource)]
#[resource(inherit = Operation)]
pub struct StoredOperation {
    #[serde(deserialize_with = "annotated_metadata")]
    metadata: ObjectMeta,
    pub spec: OperationSpec,
    #[serde(default, deserialize_with = "status")]
    pub status: Option<OperationStatus>,
}

/// Decodes the status. One that cannot be decoded comes from a newer version, and is treated as final.
fn status<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<OperationStatus>, D::Error> {
    let unknown = || OperationStatus {
        phase: OperationPhase::Skipped,
        ..OperationStatus::default()
    };
    let value = serde_json::Value::deserialize(deserializer)?;
    Ok(serde_json::from_value(value).unwrap_or_else(|_| Some(unknown())))
}

impl From<StoredOperation> for Operation {
    fn from(stored: StoredOperation) -> Self {
        Self {
            metadata: stored.metadata,
            spec: stored.spec,
            status: stored.status,
        }
    }
}

pub struct Operations {
    admission_policy: String,
    kind: OptionalKind,
}

impl Operations {
    /// `identity_policy` is the name of the admission policy for approvals.
    pub fn new(identity_policy: &str) -> Self {
        Self {
            admission_policy: format!("{identity_policy}-operations"),
            kind: OptionalKind::new(false),
        }
    }

    /// The Operations of a Workspace, oldest first.
    pub async fn list(&self, client: &Client, workspace: &WorkspaceRef) -> Result<Vec<Operation>, String> {
        let mut stored = self.kind.list(&api(client, &workspace.namespace)).await?;
        stored.retain(|operation| operation.spec.workspace == workspace.name);
        stored.sort_by_key(|operation| operation.creation_timestamp().map(|time| time.0));
        Ok(stored.into_iter().map(Operation::from).collect())
    }

    /// Completes a `Preview` Operation for a Workspace that does not exist, and returns whether it has succeeded. The
    /// Operation is deleted with `owner`.
    ///
    /// The Operation is `Pending` if the operator has already reported that its Workspace is missing.
    pub async fn verify_without_workspace(
        &self,
        client: &Client,
        operation: &Operation,
        owner: Option<OwnerReference>,
    ) -> kube::Result<bool> {
        let original_uid = operation.annotations().get(ORIGINAL_UID);
        if original_uid.is_some() && original_uid != operation.metadata.uid.as_ref() {
            return Ok(false);
        }

        let is_accepted = operation.annotations().contains_key(ACCEPTED_BY);
        let auth_error = match operation.status.as_ref().map(|status| status.phase) {
            None => self.auth_error(client, operation).await?,
            // A status proves verification. An Operation that a deleted Workspace has accepted is about to fail.
            Some(OperationPhase::Pending) if original_uid.is_some() && !is_accepted => None,
            Some(phase) => return Ok(original_uid.is_some() && phase == OperationPhase::Succeeded),
        };

        let (phase, message) = match auth_error {
            Some(message) => (OperationPhase::Failed, message),
            None => (
                OperationPhase::Succeeded,
                "The commit is allowed for the new Workspace.".to_owned(),
            ),
        };
        let status = OperationStatus {
            phase,
            message,
            finished_at: Some(status_time(ashlar_clock::now())),
            ..OperationStatus::default()
        };

        let metadata =
            json!({"annotations": {ORIGINAL_UID: operation.uid()}, "ownerReferences": Vec::from_iter(owner)});
        let owned = update_metadata(client, operation, metadata).await?;
        set_status(client, &owned, &status).await?;
        Ok(phase == OperationPhase::Succeeded)
    }

    /// Returns an error message unless the API server is known to have verified the requester and their permission.
    pub(crate) async fn auth_error(
        &self,
        client: &Client,
        operation: &Operation,
    ) -> kube::Result<Option<String>> {
        // A test object with a false requester. The admission policy is enforced only if it denies this object.
        let forged = OperationSpec {
            workspace: "identity-check".to_owned(),
            requester: "ashlar:identity-check".to_owned(),
            ..OperationSpec::default()
        };
        let forged = Operation::new("identity-check", forged);

        let policy = &self.admission_policy;
        let namespace = operation.namespace().unwrap_or_default();
        let enforcement = admission::check(client, policy, &namespace, &forged).await?;

        let created = operation
            .creation_timestamp()
            .map_or(Timestamp::MIN, |time| time.0);
        Ok(enforcement.problem(created).map(|problem| {
            format!("The requester is not verified, because ValidatingAdmissionPolicy {policy} {problem}.")
        }))
    }
}

fn api(client: &Client, namespace: &str) -> Api<StoredOperation> {
    Api::namespaced(client.clone(), namespace)
}

/// Sets an annotation. This write and [`set_status`] are conditional on the resource version, so that two replicas
/// cannot both carry out an Operation.
pub(crate) async fn annotate(
    client: &Client,
    operation: &Operation,
    key: &str,
    value: &str,
) -> kube::Result<Operation> {
    update_metadata(client, operation, json!({"annotations": {key: value}})).await
}

async fn update_metadata(
    client: &Client,
    operation: &Operation,
    mut metadata: serde_json::Value,
) -> kube::Result<Operation> {
    metadata["resourceVersion"] = json!(operation.resource_version());
    let api = api(client, &operation.namespace().unwrap_or_default());
    let patch = Patch::Merge(json!({"metadata": metadata}));
    let updated = api.patch(&operation.name_any(), &patch_params(), &patch).await?;
    Ok(updated.into())
}

pub(crate) async fn set_status(
    client: &Client,
    operation: &Operation,
    status: &OperationStatus,
) -> kube::Result<Operation> {
    let patch = json!({"metadata": {"resourceVersion": operation.resource_version()}, "status": status});
    let api = api(client, &operation.namespace().unwrap_or_default());
    let updated = api
        .patch_status(&operation.name_any(), &patch_params(), &Patch::Merge(patch))
        .await?;
    Ok(updated.into())
}

pub(crate) async fn delete(client: &Client, operation: &Operation) -> kube::Result<()> {
    let api = api(client, &operation.namespace().unwrap_or_default());
    api.delete(&operation.name_any(), &DeleteParams::default())
        .await
        .map(drop)
}

/// The index key that represents all Operations of a Workspace.
pub fn watch_key(namespace: &str, workspace: &str) -> ObjectKey {
    ObjectKey::new("Operation", namespace, workspace)
}
