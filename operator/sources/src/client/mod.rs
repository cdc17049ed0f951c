//! The HTTP client that this crate exports for provider downloads. It has the address checks, limits and retries of the
//! `http` module.

pub(crate) mod api;
pub(crate) mod oci;

use std::{
    fmt,
    time::{Duration, Instant},
};

use ashlar_net::address::Address;
use http::header;

use crate::{
    auth::{CredentialScope, Keyring},
    egress::EgressPolicy,
    error::{FetchError, Result},
    http::{HttpClient, Request, Response},
    limits::Limits,
    registry::{
        discovery::{Service, discover},
        public::PublicRegistry,
    },
};

const PROVIDERS: Service = Service {
    id: "providers.v1",
    description: "provider registry",
};

/// An HTTP client with credentials by host. It is cheap to clone, and needs a Tokio runtime with I/O and timers.
#[derive(Clone)]
pub struct Client {
    http: HttpClient,
    keyring: Keyring,
}

/// A URL with the credentials to use for it.
#[derive(Clone)]
pub struct Endpoint {
    address: Address,
    auth: CredentialScope,
}

/// Omits credentials and the query.
impl fmt::Display for Endpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.address.fmt(f)
    }
}

impl fmt::Debug for Endpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Endpoint({})", self.address)
    }
}

/// An HTTP response whose body has not been read yet.
pub struct Reply {
    response: Response,
    auth: CredentialScope,
    keyring: Keyring,
}

impl Client {
    /// Creates a client. The size limits apply to each package.
    pub fn new(limits: Limits, egress: EgressPolicy, keyring: Keyring) -> Result<Self> {
        Ok(Self {
            http: HttpClient::new(egress, limits)?,
            keyring,
        })
    }

    /// Sets how many times a request is repeated after transient failures. The default is 2.
    #[must_use]
    pub fn with_retries(mut self, retries: u32) -> Self {
        self.http.retries = retries;
        self
    }

    /// Returns a copy with a shorter time limit. The limit is never extended.
    #[must_use]
    pub fn with_timeout(&self, time: Duration) -> Self {
        let mut client = self.clone();
        client.http.limits.time = time.min(client.http.limits.time);
        client
    }

    /// The deadline for an operation that starts now.
    pub fn deadline(&self) -> Instant {
        Instant::now() + self.http.limits.time
    }

    /// The host to contact for the providers whose addresses name `host`. `public` selects whether Terraform's or
    /// OpenTofu's registry serves the default host, `registry.terraform.io`.
    pub fn registry_host<'a>(&self, host: &'a str, public: PublicRegistry) -> &'a str {
        public.resolve(host, &self.keyring)
    }

    /// Finds the provider registry of a host through service discovery.
    pub async fn provider_registry(&self, host: &str, deadline: Instant) -> Result<Endpoint> {
        let (address, auth) = discover(&self.http, &self.keyring, host, PROVIDERS, deadline).await?;
        Ok(Endpoint { address, auth })
    }

    /// Parses a URL and attaches the credentials or registry token of its host.
    pub fn endpoint(&self, url: &str) -> Result<Endpoint> {
        let address = Address::parse(url)?;
        let auth = CredentialScope::for_origin(&address, self.keyring.for_registry(&address));
        Ok(Endpoint { address, auth })
    }

    /// Sends a GET request. An error status is returned as a reply.
    pub async fn get(&self, endpoint: &Endpoint, accept: &'static str, deadline: Instant) -> Result<Reply> {
        let request = Request::get(deadline).with(header::ACCEPT, accept);
        Ok(Reply {
            response: self.http.send(&endpoint.address, &endpoint.auth, request).await?,
            auth: endpoint.auth.clone(),
            keyring: self.keyring.clone(),
        })
    }
}

impl Endpoint {
    /// Resolves a path relative to this endpoint, with the same credentials.
    pub fn join(&self, path: &str) -> Result<Self> {
        Ok(Self {
            address: self.address.join(path)?,
            auth: self.auth.clone(),
        })
    }

    /// Whether the URL uses HTTPS.
    pub fn is_encrypted(&self) -> bool {
        self.address.scheme == "https"
    }
}

impl Reply {
    /// The HTTP status code.
    pub fn status(&self) -> u16 {
        self.response.status.as_u16()
    }

    /// Whether the status is 2xx.
    pub fn is_success(&self) -> bool {
        self.response.status.is_success()
    }

    /// The URL after redirects, without credentials or query.
    pub fn address(&self) -> String {
        self.response.address.to_string()
    }

    /// The `Content-Type` header without its parameters.
    pub fn content_type(&self) -> Option<&str> {
        let value = self.response.header(header::CONTENT_TYPE)?;
        value.split(';').next().map(str::trim)
    }

    /// Resolves a URL that the response refers to. The same origin receives the credentials of this request. Another
    /// origin receives its own keyring entry, but never a registry token.
    pub fn resolve_url(&self, text: &str) -> Result<Endpoint> {
        let address = self.response.address.join(text)?;
        if !matches!(&*address.scheme, "http" | "https") {
            return Err(FetchError::refused(format!(
                "{} refers to {address}, which is not an HTTP or HTTPS URL.",
                self.response.address
            )));
        }

        let auth = if address.origin() == self.response.address.origin() {
            self.auth.clone()
        } else {
            CredentialScope::Keyring(self.keyring.clone())
        };
        Ok(Endpoint { address, auth })
    }

    /// Reads a body of at most `limit` bytes into memory.
    pub async fn read_limited(&mut self, limit: usize) -> Result<Vec<u8>> {
        self.response.read_limited(limit).await
    }

    /// Writes a package to a file. A truncated body is an error.
    pub async fn save(&mut self, file: &mut std::fs::File) -> Result<()> {
        self.response.save(file).await
    }

    /// Converts an unsuccessful status to an error.
    pub fn failure(&self) -> FetchError {
        self.response.failure()
    }
}
