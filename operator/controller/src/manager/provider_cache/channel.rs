//! The messages of the provider cache, and their authentication.
//!
//! A Job authenticates with a *ticket*: *claims* that describe its run, and a key that the operator derives from them.
//!
//! A frame is a 32-bit length and that many bytes. The first frame has the claims. Each later frame is followed by a
//! MAC under the ticket's key. That MAC also covers the previous MAC, so a reply is valid only for its request and at
//! its position.

use std::{io, time::Duration};

use ashlar_controller_model::run::{
    job,
    provider_cache::{Claims, Key, Ticket, TicketIssuer},
};
use ashlar_install::{CacheMiss, PackageQuery, ProviderQuery};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};

/// How long either side may be silent.
pub(super) const IDLE_TIMEOUT: Duration = Duration::from_secs(30);
/// The limit for what the operator reads before the sender is authenticated.
pub(super) const MAX_REQUEST_BYTES: u32 = 64 << 10;
/// The limit for a manifest, a list of versions or a schema. The largest providers need about 1 MiB.
pub(super) const MAX_MESSAGE_BYTES: u32 = 8 << 20;

/// What a Job asks for. `Schema` and `StoreSchema` hold the SHA-256 of the provider's executable.
#[derive(Serialize, Deserialize)]
pub(super) enum Request {
    /// The result is a list of strings.
    Versions(ProviderQuery),
    /// The result is a manifest. The package's files follow it on the connection.
    Package(PackageQuery),
    /// The result is a packed schema.
    Schema(String),
    /// After an empty result, the Job sends the packed schema and receives another empty result.
    StoreSchema(String),
}

#[derive(Serialize, Deserialize)]
pub(super) enum Reply<T> {
    /// The request is queued, or the provider is being installed.
    Waiting,
    Done(Result<T, CacheMiss>),
}

pub(super) struct Channel<S> {
    pub(super) stream: S,
    key: Key,
    last_mac: blake3::Hash,
}

impl<S: AsyncRead + AsyncWrite + Unpin> Channel<S> {
    fn new(stream: S, key: Key) -> Self {
        Self {
            stream,
            key,
            last_mac: blake3::hash(b"ashlar provider cache 1"),
        }
    }

    /// Opens the Job's side.
    pub(super) async fn open(mut stream: S, ticket: &Ticket) -> io::Result<Self> {
        within(IDLE_TIMEOUT, stream.write_all(&frame(&ticket.claims)?)).await?;
        Ok(Self::new(stream, ticket.key))
    }

    /// Opens the operator's side. Returns the claims and the request, whose MAC proves that the claims are genuine.
    pub(super) async fn accept(mut stream: S, tickets: &TicketIssuer) -> io::Result<(Self, Claims, Request)> {
        let claims = read_frame(&mut stream, MAX_REQUEST_BYTES).await?;
        let mut channel = Self::new(stream, tickets.key_for(&claims));
        let request = channel.receive(MAX_REQUEST_BYTES).await?;
        Ok((channel, decode(&claims)?, request))
    }

    pub(super) async fn send(&mut self, message: &impl Serialize) -> io::Result<()> {
        let payload = job::encode(message).0;
        let mut bytes = frame(&payload)?;
        bytes.extend(self.next_mac(&payload).as_bytes());
        within(IDLE_TIMEOUT, self.stream.write_all(&bytes)).await
    }

    pub(super) async fn receive<T: DeserializeOwned>(&mut self, max_bytes: u32) -> io::Result<T> {
        let mut mac = [0; blake3::OUT_LEN];
        let read = async {
            let payload = read_frame(&mut self.stream, max_bytes).await?;
            self.stream.read_exact(&mut mac).await?;
            Ok(payload)
        };
        let payload = within(IDLE_TIMEOUT, read).await?;

        // This comparison takes constant time.
        if self.next_mac(&payload) != mac {
            return Err(io::Error::other("a message failed authentication"));
        }
        decode(&payload)
    }

    fn next_mac(&mut self, payload: &[u8]) -> blake3::Hash {
        let mut hasher = blake3::Hasher::new_keyed(&self.key);
        self.last_mac = hasher.update(self.last_mac.as_bytes()).update(payload).finalize();
        self.last_mac
    }
}

fn frame(payload: &[u8]) -> io::Result<Vec<u8>> {
    let length = u32::try_from(payload.len()).map_err(io::Error::other)?;
    Ok([&length.to_be_bytes(), payload].concat())
}

async fn read_frame(stream: &mut (impl AsyncRead + Unpin), max_bytes: u32) -> io::Result<Vec<u8>> {
    let length = stream.read_u32().await?;
    if length > max_bytes {
        return Err(io::Error::other("a message is too large"));
    }
    let mut payload = vec![0; length as usize];
    stream.read_exact(&mut payload).await?;
    Ok(payload)
}

fn decode<T: DeserializeOwned>(payload: &[u8]) -> io::Result<T> {
    rmp_serde::from_slice(payload).map_err(|_| io::Error::other("a message has an unknown format"))
}

/// Fails with `TimedOut` if the work exceeds the limit.
pub(super) async fn within<T>(limit: Duration, work: impl Future<Output = io::Result<T>>) -> io::Result<T> {
    let result = tokio::time::timeout(limit, work).await;
    result.map_err(|_| io::ErrorKind::TimedOut)?
}
