//! Responds to a Job that requests the shared outputs or the status of another Workspace.

use ashlar_controller_model::{
    kubernetes::field_manager::patch_params,
    reporting::message::format_errors,
    run::job::{self, key},
    states::sharing::{OutputsQuery, OutputsResponse, ProducerStatus, StateName},
};
use ashlar_store::kube::Payload;
use k8s_openapi::api::core::v1::Secret;
use kube::{Api, Client, Resource, ResourceExt, api::Patch};

use crate::run::inputs::remote_states::shared;

/// Answers the query that a Job has written to its Secret. Does nothing if there is no query, or if the Secret already
/// has the response.
///
/// The query is untrusted. Access depends only on the namespace of the Secret.
pub(super) async fn respond(client: &Client, secret: &Secret) -> kube::Result<()> {
    let Some(query) = job::decode::<OutputsQuery>(secret, key::OUTPUTS_QUERY) else {
        return Ok(());
    };
    let previous = job::decode::<OutputsResponse>(secret, key::OUTPUTS_RESPONSE);
    if previous.is_some_and(|response| response.id == query.id) {
        return Ok(());
    }

    let namespace = secret.namespace().unwrap_or_default();
    let mut response = OutputsResponse {
        id: query.id,
        outputs: Ok(None),
        producer: ProducerStatus::default(),
    };
    if !query.only_status {
        response.outputs = Box::pin(store_outputs(client, secret, &namespace, &query.state)).await;
    } else if query.state.namespace == namespace {
        match shared::producer(client, &query.state).await {
            Ok(producer) => response.producer = producer,
            Err(error) => response.outputs = Err(error),
        }
    }

    let patch = Patch::Merge(job::patch(secret, key::OUTPUTS_RESPONSE, &response));
    Api::<Secret>::namespaced(client.clone(), &namespace)
        .patch(&secret.name_any(), &patch_params(), &patch)
        .await
        .map(drop)
}

/// If the outputs of `state` are shared with `namespace`, copies them to new Secrets that `secret` owns. The returned
/// `Payload` tells the Job where to read them.
async fn store_outputs(
    client: &Client,
    secret: &Secret,
    namespace: &str,
    state: &StateName,
) -> Result<Option<Payload>, String> {
    let Some(outputs) = shared::read(client, namespace, state).await? else {
        return Ok(None);
    };

    let owner = secret.owner_ref(&()).unwrap_or_default();
    let payload = Payload::write(client, namespace, owner, &job::encode(&outputs).0).await;
    payload.map(Some).map_err(|diags| format_errors(&diags))
}
