//! The operator's side of a transfer: redeems a ticket and sends its plan. A request without a genuine ticket causes no API request.
//!
//! The init container of a check's Pod calls this endpoint; [`super`] describes the protocol. An *attempt* is one Job
//! of a check, and has a Secret with the same name. A *ticket* permits one Pod to fetch one plan. To *redeem* a ticket
//! is to record that Pod's random ID on the attempt's Secret.

use std::{sync::Arc, time::Duration};

use ashlar_controller_model::{
    gate::check::CheckScope,
    kubernetes::field_manager::post_params,
    reporting::message::{api_error, format_errors},
};
use ashlar_store::kube::OperatorKey;
use axum::{Router, body::Bytes, extract::State, http::StatusCode, routing::post};
use k8s_openapi::api::core::v1::Secret;
use kube::{Api, Client, ResourceExt};
use tokio::{
    sync::{OwnedSemaphorePermit, Semaphore},
    task::spawn_blocking,
    time::timeout,
};

use super::{
    rejection::Rejection,
    ticket::{Claims, PATH, RESPONSE, Redemption, TICKET_KEY},
};
use crate::exports;

/// The size limit of a request, which contains a few object names.
pub const MAX_REQUEST_BYTES: usize = 16 << 10;
/// The limit on concurrent transfers, each of which holds one compressed plan in memory. Only the Pod
/// decompresses the plan.
pub(super) const MAX_TRANSFERS: usize = 2;
/// How long a request waits for another transfer to end. It holds one of the listener's connections meanwhile.
const MAX_WAIT: Duration = Duration::from_secs(10);
/// On an attempt's Secret: the ID of the client that redeemed its ticket.
const REDEEMED_BY: &str = "ashlar.dev/redeemed-by";

/// Serves the plans of the checks in `namespace`. `client` must not use a cache.
pub fn router(client: Client, key: OperatorKey, namespace: &str) -> Router {
    let endpoint = Arc::new(Endpoint::new(client, key, namespace));
    Router::new().route(PATH, post(handle)).with_state(endpoint)
}

async fn handle(State(endpoint): State<Arc<Endpoint>>, body: Bytes) -> Result<Bytes, StatusCode> {
    endpoint.respond(&body).await.map_err(Rejection::status)
}

pub(super) struct Endpoint {
    client: Client,
    key: OperatorKey,
    attempts: Api<Secret>,
    transfers: Arc<Semaphore>,
}

impl Endpoint {
    pub(super) fn new(client: Client, key: OperatorKey, namespace: &str) -> Self {
        Self {
            attempts: Api::namespaced(client.clone(), namespace),
            client,
            key,
            transfers: Arc::new(Semaphore::new(MAX_TRANSFERS)),
        }
    }

    pub(super) async fn respond(&self, body: &[u8]) -> Result<Bytes, Rejection> {
        let redemption = Redemption::authenticate(&self.key, body).ok_or(Rejection::NotAuthentic)?;
        if redemption.claims.expires_at <= ashlar_clock::now() {
            return Err(Rejection::Expired);
        }

        let Ok(Ok(permit)) = timeout(MAX_WAIT, self.transfers.clone().acquire_owned()).await else {
            return Err(unavailable(&redemption.claims, "other transfers are in progress"));
        };
        self.redeem(&redemption).await?;
        let Redemption { claims, keys, .. } = redemption;
        let compressed = self.load(&claims).await?;

        let body = spawn_blocking(move || {
            Some(Bytes::from_owner(Transfer {
                bytes: keys.encrypt(RESPONSE, &compressed)?,
                _permit: permit,
            }))
        });
        let body = body.await.ok().flatten();
        body.ok_or_else(|| unavailable(&claims, "the plan could not be encrypted"))
    }

    /// Records on the attempt's Secret that this client has used the ticket. Fails if another client has.
    ///
    /// The write is conditional, so at most one client succeeds, whichever replicas they reach.
    async fn redeem(&self, redemption: &Redemption) -> Result<(), Rejection> {
        let name = &redemption.claims.job;
        let failed = |error: kube::Error| unavailable(&redemption.claims, &api_error(&error));
        let secret = self.attempts.get_opt(name).await.map_err(failed)?;

        // The Secret must contain this very ticket, because a later attempt can have the same name.
        let secret = secret.filter(|secret| {
            let ticket = secret.data.as_ref().and_then(|data| data.get(TICKET_KEY));
            secret.metadata.deletion_timestamp.is_none()
                && ticket.is_some_and(|ticket| redemption.is_for(&ticket.0))
        });
        let mut secret = secret.ok_or(Rejection::Expired)?;

        let id = &redemption.client_id;
        match secret
            .annotations_mut()
            .insert(REDEEMED_BY.to_owned(), id.clone())
        {
            Some(earlier) if earlier == *id => Ok(()),
            Some(_) => Err(Rejection::Redeemed),
            None => {
                let written = self.attempts.replace(name, &post_params(), &secret).await;
                written.map(drop).map_err(failed)
            }
        }
    }

    async fn load(&self, claims: &Claims) -> Result<Vec<u8>, Rejection> {
        let scope = CheckScope {
            workspace: claims.workspace.clone(),
            pull_request: claims.pull_request.clone(),
        };
        let store = exports::store(&self.client, &self.key, &scope);
        let failed = |diags| unavailable(claims, &format_errors(&diags));

        // Read twice if necessary, because a new plan with the same digest can replace the chunks during the first read.
        for _ in 0..2 {
            if let Some(plan) = store
                .load_compressed_if_intact(&claims.digest)
                .await
                .map_err(failed)?
            {
                return Ok(plan);
            }
        }

        // The stored plan is missing or corrupt. The reconciler plans again only if it is missing, so delete a corrupt
        // one.
        if store.contains(&claims.digest).await.map_err(failed)? {
            store.remove(&claims.digest).await.map_err(failed)?;
        }
        Err(Rejection::NoPlan)
    }
}

fn unavailable(claims: &Claims, error: &str) -> Rejection {
    tracing::warn!(job = claims.job, error, "failed to send a plan to its check");
    Rejection::Unavailable
}

/// A response body. It holds its permit, so the transfer counts against `MAX_TRANSFERS` until the body has been sent.
struct Transfer {
    bytes: Vec<u8>,
    _permit: OwnedSemaphorePermit,
}

impl AsRef<[u8]> for Transfer {
    fn as_ref(&self) -> &[u8] {
        &self.bytes
    }
}
