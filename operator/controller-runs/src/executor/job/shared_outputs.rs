//! Responds to a Job that requests the shared outputs or the status of another Workspace.

use ashlar_controller_model::{
    field_manager::patch_params,
    job::{self, key},
    message::format_errors,
    sharing::{OutputsQuery, OutputsResponse, ProducerStatus},
};
use ashlar_store::kube::Payload;
use k8s_openapi::api::core::v1::Secret;
use kube::{Api, Client, Resource, ResourceExt, api::Patch};

use crate::run::remote_states::shared;

/// The query is untrusted. Access depends only on the namespace of the Job's Secret.
pub(super) async fn respond(client: &Client, secret: &Secret) -> kube::Result<()> {
    let Some(OutputsQuery {
        id,
        state,
        only_status,
    }) = job::decode(secret, key::OUTPUTS_QUERY)
    else {
        return Ok(());
    };
    if job::decode::<OutputsResponse>(secret, key::OUTPUTS_RESPONSE).is_some_and(|response| response.id == id)
    {
        return Ok(());
    }
    let namespace = secret.namespace().unwrap_or_default();
    let outputs = Box::pin(async {
        let Some(outputs) = shared::read(client, &namespace, &state).await? else {
            return Ok(None);
        };
        let owner = secret.owner_ref(&()).unwrap_or_default();
        let payload = Payload::write(client, &namespace, owner, &job::encode(&outputs).0).await;
        payload.map(Some).map_err(|diags| format_errors(&diags))
    });
    let (outputs, producer) = if !only_status {
        (outputs.await, ProducerStatus::default())
    } else if state.namespace != namespace {
        (Ok(None), ProducerStatus::default())
    } else {
        match shared::producer(client, &state).await {
            Ok(producer) => (Ok(None), producer),
            Err(error) => (Err(error), ProducerStatus::default()),
        }
    };
    let response = OutputsResponse {
        id,
        outputs,
        producer,
    };
    let patch = Patch::Merge(job::patch(secret, key::OUTPUTS_RESPONSE, &response));
    Api::<Secret>::namespaced(client.clone(), &namespace)
        .patch(&secret.name_any(), &patch_params(), &patch)
        .await
        .map(drop)
}
