//! Downloads a plan from the operator, in the init container of a check's Pod.
//!
//! The Pod has a *ticket*, which permits it to fetch one plan; the parent module describes the protocol. The client
//! connects directly, never through a proxy, and writes only a plan that is authentic and complete.

use std::{
    fs::{self, File},
    path::Path,
    time::Duration,
};

use anyhow::{Context as _, anyhow};
use jiff::Timestamp;
use reqwest::{Client, StatusCode, redirect::Policy};
use tokio::time::{Instant, sleep};

use super::{
    rejection::Rejection,
    ticket::{Claims, PATH, RESPONSE, Ticket},
};

/// Allows for one lost DNS query.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(8);
const READ_TIMEOUT: Duration = Duration::from_secs(60);
/// Allows for a restart of the operator.
const MAX_RETRY_PERIOD: Duration = Duration::from_secs(120);
const FIRST_DELAY: Duration = Duration::from_millis(100);
const MAX_DELAY: Duration = Duration::from_secs(2);
/// The store does not load a larger plan.
const MAX_RESPONSE_BYTES: usize = 512 << 20;

#[derive(Debug, thiserror::Error)]
enum FetchError {
    #[error(
        "{0}. Check that the operator is ready, that cluster DNS works, and that NetworkPolicies allow the connection"
    )]
    Connection(String),
    #[error(transparent)]
    Rejected(Rejection),
    #[error("the response has the unexpected status {0}. Check the operator's --checks-url")]
    Status(StatusCode),
    #[error("the response failed authentication. Check the operator's --checks-url")]
    NotAuthentic,
}

impl FetchError {
    fn connection(error: reqwest::Error) -> Self {
        Self::Connection(anyhow::Error::new(error).root_cause().to_string())
    }

    fn is_transient(&self) -> bool {
        match self {
            Self::Connection(_) => true,
            Self::Rejected(rejection) => *rejection == Rejection::Unavailable,
            // A service mesh reports a failed connection as a server error.
            Self::Status(status) => status.is_server_error(),
            Self::NotAuthentic => false,
        }
    }
}

/// Downloads the plan that the ticket in the file `ticket` names, and writes it to `output`. An error contains neither
/// the ticket's key nor any part of the plan.
pub async fn fetch_plan(ticket: &Path, output: &Path) -> anyhow::Result<()> {
    let bytes =
        fs::read(ticket).with_context(|| format!("failed to read the ticket {}", ticket.display()))?;
    let invalid = || anyhow!("{} is not a ticket for this version of Ashlar", ticket.display());
    let ticket: Ticket = serde_json::from_slice(&bytes).map_err(|_| invalid())?;
    let claims: Claims = serde_json::from_str(&ticket.claims).map_err(|_| invalid())?;

    let compressed = download(&ticket, retry_period(claims.expires_at, ashlar_clock::now()))
        .await
        .with_context(|| format!("failed to fetch the plan from {}", ticket.url))?;
    File::create(output)
        .and_then(|file| zstd::stream::copy_decode(compressed.as_slice(), file))
        .with_context(|| format!("failed to write the plan to {}", output.display()))
}

/// How long to retry a failed download. `expires_at` is the deadline of the check's Job. The retries end before that
/// deadline, so that the check reports the download's error instead of a timeout.
fn retry_period(expires_at: Timestamp, now: Timestamp) -> Duration {
    let remaining = Duration::try_from(expires_at.duration_since(now)).unwrap_or_default();
    (remaining * 3 / 4).min(MAX_RETRY_PERIOD)
}

async fn download(ticket: &Ticket, retry_period: Duration) -> anyhow::Result<Vec<u8>> {
    // This fails only if a cryptography provider is already installed.
    ashlar_net::tls::install_crypto_provider();
    let client = Client::builder()
        .no_proxy()
        .redirect(Policy::none())
        // The connection has no TLS, so the system's certificates are not loaded.
        .tls_certs_only([])
        .connect_timeout(CONNECT_TIMEOUT)
        .read_timeout(READ_TIMEOUT)
        .build()?;

    let request = ticket
        .request(rand::random())
        .context("the request could not be encrypted")?;

    let started = Instant::now();
    let mut delay = FIRST_DELAY;
    loop {
        match send(&client, ticket, request.clone()).await {
            Err(error) if error.is_transient() && started.elapsed() + delay < retry_period => {}
            result => return Ok(result?),
        }
        sleep(delay).await;
        delay = (delay * 2).min(MAX_DELAY);
    }
}

async fn send(client: &Client, ticket: &Ticket, request: Vec<u8>) -> Result<Vec<u8>, FetchError> {
    let request = client.post(format!("{}{PATH}", ticket.url)).body(request);
    let mut response = request.send().await.map_err(FetchError::connection)?;
    let status = response.status();
    if status != StatusCode::OK {
        return Err(Rejection::from_status(status).map_or(FetchError::Status(status), FetchError::Rejected));
    }

    let mut body = Vec::new();
    while let Some(chunk) = response.chunk().await.map_err(FetchError::connection)? {
        if body.len() + chunk.len() > MAX_RESPONSE_BYTES {
            return Err(FetchError::NotAuthentic);
        }
        body.extend_from_slice(&chunk);
    }

    ticket
        .keys
        .decrypt(RESPONSE, &body)
        .ok_or(FetchError::NotAuthentic)
}
