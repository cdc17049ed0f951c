//! Creates an Operation in the name of the authenticated user.

use anyhow::Context;
use ashlar_api::{Operation, OperationSpec, OperationType, Workspace};
use ashlar_status::released_text::preview_role;
use kube::{Api, Client, Resource, ResourceExt, api::PostParams};

use crate::{
    error::{is_namespace_terminating, needs_role},
    user::current_user,
    workspace::{FIELD_MANAGER, metadata_for},
};

/// Creates the Operation, and fills in the `workspace`, `requester` and `run` of `spec`. Returns `None` if the namespace is
/// terminating.
pub async fn create(
    client: &Client,
    workspace: &Workspace,
    spec: OperationSpec,
) -> anyhow::Result<Option<Operation>> {
    let run = workspace
        .status
        .as_ref()
        .and_then(|status| status.run.as_ref()?.name.clone());
    let mut metadata = metadata_for(workspace);
    // During a foreground deletion, the garbage collector would immediately delete an owned Operation.
    if workspace.metadata.deletion_timestamp.is_none() {
        metadata.owner_references = workspace.owner_ref(&()).map(|owner| vec![owner]);
    }

    let spec = OperationSpec {
        workspace: workspace.name_any(),
        requester: current_user(client).await?.username.unwrap_or_default(),
        // Only a cancellation refers to the run in progress.
        run: if spec.ty == OperationType::Cancel {
            run
        } else {
            None
        },
        ..spec
    };

    // The role that the error message recommends if the request is denied.
    let role = match spec.ty {
        OperationType::ForceUnlock | OperationType::RestoreState | OperationType::Recover => "state-admin",
        OperationType::Preview => "approver",
        _ => "editor",
    };

    let params = PostParams {
        dry_run: false,
        field_manager: Some(FIELD_MANAGER.to_owned()),
    };
    let object = Operation {
        metadata,
        spec,
        status: None,
    };
    let created = Api::default_namespaced(client.clone())
        .create(&params, &object)
        .await;

    if created.as_ref().is_err_and(is_namespace_terminating) {
        return Ok(None);
    }
    created
        .map(Some)
        .map_err(correct_preview_role)
        .map_err(needs_role(role))
        .context("Failed to create the Operation")
}

/// Corrects the message with which the admission policy denies a `Preview` Operation. The policy names the role
/// `state-admin`, but only `approver` grants that permission.
fn correct_preview_role(mut error: kube::Error) -> kube::Error {
    if let kube::Error::Api(status) = &mut error
        && let Some(corrected) = preview_role::correct(&status.message)
    {
        status.message = corrected;
    }
    error
}
