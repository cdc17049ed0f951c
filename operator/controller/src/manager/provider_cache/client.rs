//! The client with which a Job gets providers and schemas from the operator's cache. It connects directly, never
//! through a proxy.

use std::{
    io::{self, Read},
    time::Duration,
};

use ashlar_controller_model::run::provider_cache::Ticket;
use ashlar_install::{CacheMiss, PackageManifest, PackageQuery, ProviderQuery, UpstreamCache};
use ashlar_provider::UpstreamSchemas;
use async_trait::async_trait;
use serde::de::DeserializeOwned;
use serde_bytes::{ByteBuf, Bytes};
use tokio::net::TcpStream;

use super::channel::{Channel, IDLE_TIMEOUT, MAX_MESSAGE_BYTES, Reply, Request, within};

/// Long enough for the resolver to repeat one lost DNS query.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(8);

pub(in crate::manager) struct CacheClient(pub(in crate::manager) Ticket);

impl CacheClient {
    /// Sends `request` on a new connection, and returns the result. It also returns the channel, because some requests
    /// continue: the files of a package follow the result, and so does the upload of a schema.
    async fn request<T: DeserializeOwned>(
        &self,
        request: Request,
    ) -> Result<(T, Channel<TcpStream>), CacheMiss> {
        let send = async {
            let Ticket { host, port, .. } = &self.0;
            let stream = within(CONNECT_TIMEOUT, TcpStream::connect((host.as_str(), *port))).await?;
            stream.set_nodelay(true)?;
            let mut channel = Channel::open(stream, &self.0).await?;
            channel.send(&request).await?;
            Ok(channel)
        };
        let mut channel = send.await.map_err(|error| self.unreachable(error))?;

        let result = self.result(&mut channel).await?;
        Ok((result, channel))
    }

    /// Skips heartbeats until the result arrives.
    async fn result<T: DeserializeOwned>(&self, channel: &mut Channel<TcpStream>) -> Result<T, CacheMiss> {
        loop {
            let reply = channel.receive(MAX_MESSAGE_BYTES).await;
            if let Reply::Done(result) = reply.map_err(|error| self.unreachable(error))? {
                return result;
            }
        }
    }

    async fn store_schema(&self, digest: &str, packed: &[u8]) -> Result<(), CacheMiss> {
        let ((), mut channel) = self.request(Request::StoreSchema(digest.to_owned())).await?;
        let sent = channel.send(&Bytes::new(packed)).await;
        sent.map_err(|error| self.unreachable(error))?;
        self.result(&mut channel).await
    }

    fn unreachable(&self, error: io::Error) -> CacheMiss {
        let Ticket { host, port, .. } = &self.0;
        CacheMiss::Unreachable(format!(
            "the connection to {host}:{port} failed: {error}. Check that the operator is ready, that cluster DNS \
             works, and that NetworkPolicies allow the connection"
        ))
    }
}

#[async_trait]
impl UpstreamCache for CacheClient {
    async fn versions(&self, query: &ProviderQuery) -> Result<Vec<String>, CacheMiss> {
        let (versions, _) = self.request(Request::Versions(query.clone())).await?;
        Ok(versions)
    }

    async fn package(
        &self,
        query: &PackageQuery,
    ) -> Result<(PackageManifest, Box<dyn Read + Send>), CacheMiss> {
        let (manifest, channel) = self.request(Request::Package(query.clone())).await?;

        // The installer reads the files with blocking calls.
        let content = channel.stream.into_std().and_then(|stream| {
            stream.set_nonblocking(false)?;
            stream.set_read_timeout(Some(IDLE_TIMEOUT))?;
            Ok(stream)
        });
        let content = content.map_err(|error| self.unreachable(error))?;
        Ok((manifest, Box::new(content)))
    }
}

#[async_trait]
impl UpstreamSchemas for CacheClient {
    async fn get(&self, digest: &str) -> Option<Vec<u8>> {
        match self.request::<ByteBuf>(Request::Schema(digest.to_owned())).await {
            Ok((packed, _)) => Some(packed.into_vec()),
            Err(miss) => {
                tracing::info!(?miss, "the provider cache supplied no schema");
                None
            }
        }
    }

    async fn put(&self, digest: &str, packed: &[u8]) {
        if let Err(miss) = self.store_schema(digest, packed).await {
            tracing::info!(?miss, "the provider cache did not store a schema");
        }
    }
}
