//! The HTTP client for all downloads, built on `reqwest`.
//!
//! Redirects are followed here, so that each hop gets its own address check, proxy decision and credentials.
//!
//! | Module | Contents |
//! |---|---|
//! | `transport` | The `reqwest` clients, with the address checks of the egress policy |
//! | `tls` | Trusted certificates |
//! | `retry` | Repeats a request after transient failures |
//! | `response` | Reads bodies within limits |
//! | `turns` | Limits the memory of large responses that are read concurrently |
//! | `sigv4` | Signs requests to AWS |

mod response;
mod retry;
pub(crate) mod sigv4;
mod tls;
mod transport;
mod turns;

use std::{
    sync::Arc,
    time::{Duration, Instant},
};

use ashlar_net::address::Address;
use ashlar_net::proxy::Proxies;
use bytes::Bytes;
use http::{HeaderMap, HeaderName, HeaderValue, Method, header};

pub(crate) use self::{response::Response, retry::parse_delay, turns::Turns};
use self::{retry::Attempts, tls::TrustStore, transport::Transport};
use crate::{
    auth::CredentialScope,
    egress::EgressPolicy,
    error::{FetchError, Result},
    limits::{Limits, timeout_error},
};

/// Time allowed for discarding the body of a redirect.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(1);
const MAX_DRAIN_BYTES: usize = 64 << 10;

/// An HTTP client with an egress policy, limits and retries. Clones share their connection pools.
#[derive(Clone)]
pub(crate) struct HttpClient {
    pub(crate) egress: EgressPolicy,
    pub(crate) limits: Limits,
    /// How many times a request is repeated after transient failures.
    pub(crate) retries: u32,
    /// If set, a large response waits for memory capacity before it is read. See [`turns`].
    pub(crate) turns: Option<Turns>,
    proxies: Arc<Proxies>,
    trust: Arc<TrustStore>,
    transport: Transport,
}

/// A request without its URL. If the client has retries, it must be safe to repeat, even if it is a POST.
#[derive(Clone)]
pub(crate) struct Request {
    pub(crate) method: Method,
    pub(crate) headers: HeaderMap,
    pub(crate) body: Bytes,
    /// Covers redirects, retries and the response body.
    pub(crate) deadline: Instant,
    /// Whether status 429 is retried until the deadline, without consuming the client's retries.
    pub(crate) waits_for_rate_limit: bool,
}

impl Request {
    pub(crate) fn get(deadline: Instant) -> Self {
        Self {
            method: Method::GET,
            headers: HeaderMap::new(),
            body: Bytes::new(),
            deadline,
            waits_for_rate_limit: false,
        }
    }

    pub(crate) fn with(mut self, name: HeaderName, value: &'static str) -> Self {
        self.headers.insert(name, HeaderValue::from_static(value));
        self
    }

    pub(crate) fn into_post(self, content_type: &'static str, body: impl Into<Bytes>) -> Self {
        Self {
            method: Method::POST,
            body: body.into(),
            ..self.with(header::CONTENT_TYPE, content_type)
        }
    }
}

impl HttpClient {
    /// Reads the proxy and CA settings from the process environment.
    pub(crate) fn new(egress: EgressPolicy, limits: Limits) -> Result<Self> {
        let proxies = Arc::new(Proxies::from_env());
        let trust = Arc::new(TrustStore::from_env());
        Ok(Self {
            transport: Transport::new(&egress, &proxies, trust.clone())?,
            egress,
            limits,
            retries: retry::DEFAULT_RETRIES,
            turns: None,
            proxies,
            trust,
        })
    }

    /// Returns a client that always connects directly.
    pub(crate) fn without_proxy(&self) -> Self {
        Self {
            proxies: Arc::default(),
            ..self.clone()
        }
    }

    /// Returns a client with its own connections that also trusts the certificates in `pem`.
    pub(crate) fn with_authorities(&self, pem: &[u8]) -> Result<Self> {
        let trust = Arc::new(self.trust.with_pem(pem)?);
        Ok(Self {
            transport: Transport::new(&self.egress, &self.proxies, trust.clone())?,
            trust,
            ..self.clone()
        })
    }

    /// Whether `pem` contains certificates that can be trusted as CAs.
    pub(crate) fn accepts_authorities(&self, pem: &[u8]) -> bool {
        self.trust.with_pem(pem).is_ok()
    }

    /// Sends a request and follows redirects. An error status is returned as a response.
    pub(crate) async fn send(
        &self,
        address: &Address,
        auth: &CredentialScope,
        request: Request,
    ) -> Result<Response> {
        let mut address = address.clone();
        let limit = self.limits.redirects;
        for _ in 0..=limit {
            let mut response = self.send_without_redirects(&address, auth, &request).await?;
            let is_redirect =
                request.method == Method::GET && matches!(response.status.as_u16(), 301..=303 | 307 | 308);
            if !is_redirect {
                return Ok(response);
            }
            let Some(location) = response.header(header::LOCATION) else {
                return Ok(response);
            };

            let next = address.join(location)?;
            if address.scheme == "https" && next.scheme != "https" {
                return Err(FetchError::refused(format!(
                    "{address} redirects to {next}, which is not encrypted. The redirect must use HTTPS."
                )));
            }
            // Reading the body lets the connection be reused.
            let _ = tokio::time::timeout(DRAIN_TIMEOUT, response.read_body(MAX_DRAIN_BYTES)).await;
            address = next;
        }
        Err(FetchError::refused(format!(
            "{address} redirects more than {limit} times. Check for a redirect loop."
        )))
    }

    /// Sends a request to exactly this address, retrying transient failures.
    pub(crate) async fn send_without_redirects(
        &self,
        address: &Address,
        auth: &CredentialScope,
        request: &Request,
    ) -> Result<Response> {
        self.send_displayed_as(address, address, auth, request).await
    }

    /// Sends a request to exactly `address`, which must be a valid HTTP URL. Messages and the response name `displayed`
    /// instead, because a path can be a secret.
    pub(crate) async fn send_displayed_as(
        &self,
        address: &Address,
        displayed: &Address,
        auth: &CredentialScope,
        request: &Request,
    ) -> Result<Response> {
        let url = address.http_url()?;
        let credentials = auth.for_address(address).with_url_userinfo(address);
        let mut request = request.clone();
        if !request.headers.contains_key(header::AUTHORIZATION)
            && let Some(value) = credentials.authorization()
        {
            let mut value = HeaderValue::from_str(&value).map_err(|_| {
                FetchError::invalid(format!(
                    "The credentials for {displayed} contain an invalid character, such as a newline."
                ))
            })?;
            value.set_sensitive(true);
            request.headers.insert(header::AUTHORIZATION, value);
        }

        let transport = match &credentials.authorities {
            Some(pem) => self.with_authorities(pem)?.transport,
            None => self.transport.clone(),
        };
        let proxy = self.proxies.select(&url)?;
        let client_future = transport.client_for(&url, proxy.is_some());
        let client = tokio::time::timeout_at(request.deadline.into(), client_future).await;
        let client = client.map_err(|_| timeout_error(&self.limits))??;

        let attempts = Attempts {
            client,
            url,
            request,
            target: match proxy {
                Some(proxy) => format!("{displayed} (through the proxy {})", proxy.authority()),
                None => displayed.to_string(),
            },
            limits: self.limits.clone(),
            retries: 0..self.retries,
            turns: self.turns.clone(),
        };
        Response::receive(displayed.clone(), Box::new(attempts)).await
    }
}
