//! The operator's side of the provider cache: admits the requests of running Jobs, within limits, and answers them.
//!
//! A Job authenticates with a *ticket* from its Secret. The ticket's *claims* describe the run, for example its
//! namespace. A connection carries one request, which is served once it has a *slot* both in its namespace's limit and
//! in the overall limit.

use std::{
    collections::{BTreeMap, VecDeque},
    io,
    pin::pin,
    sync::{Arc, Weak},
    time::Duration,
};

use ashlar_addr::Provider;
use ashlar_controller_model::{
    reporting::message::api_error,
    run::provider_cache::{Claims, TicketIssuer},
};
use ashlar_install::{CacheMiss, ExportedPackage, Installer};
use ashlar_provider::SchemaCache;
use ashlar_runner::AllowedProviders;
use k8s_openapi::api::core::v1::Secret;
use kube::{Api, Client};
use parking_lot::Mutex;
use serde::Serialize;
use serde_bytes::ByteBuf;
use tokio::{
    net::{TcpListener, TcpStream},
    sync::{Semaphore, SemaphorePermit},
    task::{AbortHandle, JoinSet, spawn_blocking},
    time::{sleep, timeout},
};

use super::{
    channel::{Channel, MAX_MESSAGE_BYTES, Reply, Request, within},
    transfer::send_files,
};

/// The limit on connections that are not authenticated yet. At the limit, a new connection displaces the oldest, so
/// that idle connections cannot block Jobs.
pub(super) const MAX_HANDSHAKES: usize = 128;
/// No connection is accepted while this many are authenticated, including those that wait for a slot.
const MAX_CONNECTIONS: usize = 512;
const MAX_CONNECTIONS_PER_NAMESPACE: usize = 128;
/// The limit on requests that are being served. Each can use a thread.
const MAX_ACTIVE: usize = 32;
pub(super) const MAX_ACTIVE_PER_NAMESPACE: usize = 4;

const AUTHENTICATION_TIMEOUT: Duration = Duration::from_secs(5);
/// How often a Job learns that its request is still in progress.
const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(5);

type Connection = Channel<TcpStream>;

pub(super) struct CacheServer {
    pub(super) tickets: TicketIssuer,
    pub(super) client: Client,
    pub(super) installer: Installer,
    pub(super) allowed: AllowedProviders,
    pub(super) schemas: Arc<SchemaCache>,
    pub(super) slots: Slots,
}

/// Limits the active requests.
pub(super) struct Slots {
    all: Semaphore,
    /// The slots of each namespace. Each connection holds one reference, so the reference count is the number of connections.
    namespaces: Mutex<BTreeMap<String, Weak<Semaphore>>>,
}

impl Default for Slots {
    fn default() -> Self {
        Self {
            all: Semaphore::new(MAX_ACTIVE),
            namespaces: Mutex::default(),
        }
    }
}

impl Slots {
    /// Returns the slots of a namespace, unless it has too many connections.
    fn of_namespace(&self, namespace: &str) -> Option<Arc<Semaphore>> {
        let mut namespaces = self.namespaces.lock();
        namespaces.retain(|_, slots| slots.strong_count() > 0);

        let slots = namespaces.get(namespace).and_then(Weak::upgrade);
        let slots = slots.unwrap_or_else(|| Arc::new(Semaphore::new(MAX_ACTIVE_PER_NAMESPACE)));
        namespaces.insert(namespace.to_owned(), Arc::downgrade(&slots));
        (Arc::strong_count(&slots) <= MAX_CONNECTIONS_PER_NAMESPACE).then_some(slots)
    }
}

impl CacheServer {
    pub(super) async fn serve(self: Arc<Self>, listener: TcpListener) {
        let mut handshakes = JoinSet::<io::Result<(Connection, Claims, Request)>>::new();
        let mut oldest_first = VecDeque::<AbortHandle>::new();
        let mut connections = JoinSet::<()>::new();

        loop {
            // Only a new connection leaves this `select!`. The other branches collect finished tasks.
            let accepted = tokio::select! {
                Some(_) = connections.join_next() => continue,
                Some(handshake) = handshakes.join_next() => {
                    if let Ok(Ok((channel, claims, request))) = handshake {
                        let server = self.clone();
                        connections.spawn(async move {
                            if let Err(error) = server.handle(channel, claims, request).await {
                                tracing::debug!(%error, "a request to the provider cache failed");
                            }
                        });
                    }
                    continue;
                }
                accepted = listener.accept(), if connections.len() < MAX_CONNECTIONS => accepted,
            };

            match accepted {
                Ok((stream, peer)) => {
                    oldest_first.retain(|handshake| !handshake.is_finished());
                    if oldest_first.len() >= MAX_HANDSHAKES
                        && let Some(oldest) = oldest_first.pop_front()
                    {
                        oldest.abort();
                    }

                    let server = self.clone();
                    oldest_first.push_back(handshakes.spawn(async move {
                        server.authenticate(stream).await.inspect_err(|error| {
                            tracing::debug!(%peer, %error, "a connection to the provider cache failed");
                        })
                    }));
                }
                Err(error) => {
                    tracing::warn!(%error, "failed to accept a connection to the provider cache");
                    sleep(Duration::from_secs(1)).await;
                }
            }
        }
    }

    async fn authenticate(&self, stream: TcpStream) -> io::Result<(Connection, Claims, Request)> {
        stream.set_nodelay(true)?;
        within(AUTHENTICATION_TIMEOUT, Channel::accept(stream, &self.tickets)).await
    }

    async fn handle(&self, mut channel: Connection, claims: Claims, request: Request) -> io::Result<()> {
        let Some(slots) = self.slots.of_namespace(&claims.namespace) else {
            let miss = CacheMiss::Unreachable("this namespace has too many requests in progress".to_owned());
            return reply::<()>(&mut channel, Err(miss)).await;
        };

        match with_heartbeat(&mut channel, self.admit(&claims, &slots)).await? {
            Ok(_permits) => self.answer(channel, claims, request).await,
            Err(miss) => reply::<()>(&mut channel, Err(miss)).await,
        }
    }

    /// Waits for a slot, and checks that the ticket's run has not ended.
    async fn admit<'a>(
        &'a self,
        claims: &Claims,
        slots: &'a Semaphore,
    ) -> Result<[SemaphorePermit<'a>; 2], CacheMiss> {
        let closed = |_| CacheMiss::Declined;
        let permits = [
            slots.acquire().await.map_err(closed)?,
            self.slots.all.acquire().await.map_err(closed)?,
        ];

        let api = Api::<Secret>::namespaced(self.client.clone(), &claims.namespace);
        let secret = api.get_opt(&claims.secret_name).await.map_err(|error| {
            CacheMiss::Unreachable(format!(
                "the operator failed to read the Job's Secret: {}",
                api_error(&error)
            ))
        })?;
        let uid = secret.and_then(|secret| secret.metadata.uid);
        if uid.as_ref() != Some(&claims.secret_uid) || claims.expires_at < ashlar_clock::now() {
            return Err(CacheMiss::Failed("the Job's run has ended".to_owned()));
        }
        Ok(permits)
    }

    async fn answer(&self, mut channel: Connection, claims: Claims, request: Request) -> io::Result<()> {
        let is_allowed = |provider: &Provider| self.allowed.allows(provider);
        let schemas = self.schemas.clone();
        let scope = claims.schema_scope;

        match request {
            Request::Versions(query) => {
                let versions = self.installer.export_versions(&query, is_allowed);
                let versions = with_heartbeat(&mut channel, versions).await?;
                reply(&mut channel, versions).await
            }
            Request::Package(query) => {
                let installer = self.installer.clone().with_tenant(&claims.namespace);
                let package = installer.export_package(&query, is_allowed);
                let package = with_heartbeat(&mut channel, package).await?;
                let manifest = package.as_ref().map(ExportedPackage::manifest);
                reply(&mut channel, manifest.map_err(CacheMiss::clone)).await?;

                let Ok(package) = package else { return Ok(()) };
                send_files(channel.stream, package.files()).await?;
                tracing::debug!(namespace = claims.namespace, "sent a provider to a Job");
                Ok(())
            }
            Request::Schema(digest) => {
                let packed = spawn_blocking(move || schemas.read_scoped(&scope, &digest)).await?;
                let packed = packed.map(ByteBuf::from).ok_or(CacheMiss::NotFound);
                tracing::debug!(
                    namespace = claims.namespace,
                    found = packed.is_ok(),
                    "a Job requested a schema"
                );
                reply(&mut channel, packed).await
            }
            Request::StoreSchema(_) if !claims.may_store_schemas => {
                reply::<()>(&mut channel, Err(CacheMiss::Declined)).await
            }
            Request::StoreSchema(digest) => {
                reply(&mut channel, Ok(())).await?;
                let packed: ByteBuf = channel.receive(MAX_MESSAGE_BYTES).await?;
                let written = spawn_blocking(move || schemas.write_scoped(&scope, &digest, &packed)).await?;
                reply(
                    &mut channel,
                    written.map_err(|error| CacheMiss::Failed(error.to_string())),
                )
                .await
            }
        }
    }
}

async fn reply<T: Serialize>(channel: &mut Connection, result: Result<T, CacheMiss>) -> io::Result<()> {
    channel.send(&Reply::Done(result)).await
}

/// Completes `work`, and meanwhile sends heartbeats to the Job. Fails and cancels `work` if the Job has disconnected.
async fn with_heartbeat<T>(channel: &mut Connection, work: impl Future<Output = T>) -> io::Result<T> {
    let mut work = pin!(work);
    loop {
        match timeout(HEARTBEAT_INTERVAL, &mut work).await {
            Ok(result) => return Ok(result),
            Err(_) => channel.send(&Reply::<()>::Waiting).await?,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_namespace_with_too_many_connections_does_not_block_another() {
        let slots = Slots::default();
        let mut held = Vec::from_iter(std::iter::from_fn(|| slots.of_namespace("a")).take(1000));
        assert_eq!(held.len(), MAX_CONNECTIONS_PER_NAMESPACE);
        assert!(slots.of_namespace("b").is_some());
        held.pop();
        assert!(slots.of_namespace("a").is_some());
    }
}
