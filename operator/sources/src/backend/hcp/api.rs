//! Sends GET requests to the API of one host. No other origin receives the token, and no message names a signed URL.

use std::time::Instant;

use ashlar_net::address::Address;
use ashlar_port::token_variable;
use http::header;
use serde_json::Value;

use super::locate::HcpState;
use crate::{
    auth::{CredentialScope, Credentials},
    error::{FetchError, Result},
    http::{HttpClient, Request, Response},
};

/// The names under which hosts advertise the API.
const SERVICES: [&str; 3] = ["tfe.v2", "tfe.v2.1", "state.v2"];
/// The size limit of an API response. It is large because a state version lists all resources of its state.
const MAX_DOCUMENT_BYTES: usize = 4 << 20;

pub(super) struct Api<'a> {
    http: &'a HttpClient,
    base: Address,
    auth: CredentialScope,
    deadline: Instant,
}

impl<'a> Api<'a> {
    /// Finds the API through service discovery.
    pub(super) async fn connect(http: &'a HttpClient, state: &HcpState, deadline: Instant) -> Result<Self> {
        let host = &state.host;
        let token = state.token.as_ref().ok_or_else(|| {
            FetchError::invalid(format!(
                "There is no token for {host}. Set the environment variable {} (for a Workspace, in spec.env) to a team or \
                 user token that can read state versions.",
                token_variable(host)
            ))
        })?;

        let base = Address::parse(&format!("https://{host}/.well-known/terraform.json"))?;
        // A value from a Secret often ends with a newline.
        let auth = CredentialScope::for_origin(&base, Credentials::bearer(token.0.trim()));
        let mut api = Self {
            http,
            base,
            auth,
            deadline,
        };

        // `base` is still the URL of the discovery document, so an empty path requests that document.
        let services = api.document("").await?.unwrap_or_default();
        let url = SERVICES
            .into_iter()
            .find_map(|id| services[id].as_str())
            .ok_or_else(|| {
                FetchError::absent(format!(
                    "Service discovery on {host} lists no HCP Terraform API. Check the hostname."
                ))
            })?;

        let base = resolve(&api.base, &format!("{}/", url.trim_end_matches('/')))?;
        if base.origin() != api.base.origin() {
            return Err(FetchError::refused(format!(
                "{host} advertises its API on {}, but a token is sent only to its own host. Use that hostname instead.",
                base.authority()
            )));
        }
        api.base = base;
        Ok(api)
    }

    /// Requests the JSON document at `path`. Returns `None` for status 404, which the API also uses for a missing permission.
    pub(super) async fn document(&self, path: &str) -> Result<Option<Value>> {
        let address = self.base.join(path)?;
        let mut response = self.get(address.clone(), address).await?;
        match response.status.as_u16() {
            200 => {
                let body = response.read_limited(MAX_DOCUMENT_BYTES).await?;
                serde_json::from_slice(&body)
                    .map(Some)
                    .map_err(|_| self.invalid_response())
            }
            404 => Ok(None),
            status @ (401 | 403) => Err(FetchError::denied(format!(
                "{} returned {status}. The token may have expired. Check {}, or the token argument if it is set.",
                response.address,
                token_variable(&self.base.host)
            ))),
            _ => Err(response.failure()),
        }
    }

    /// Downloads a state from a URL that may be signed.
    pub(super) async fn download(&self, url: &str, limit: usize) -> Result<Vec<u8>> {
        let address = resolve(&self.base, url)?;
        let displayed = address.root();
        let mut response = self.get(address, displayed).await?.error_for_status()?;
        let bytes = response.read_limited(limit).await?;
        if bytes.is_empty() {
            return Err(self.invalid_response());
        }
        Ok(bytes)
    }

    pub(super) fn invalid_response(&self) -> FetchError {
        FetchError::refused(format!(
            "{} returned an incomplete or invalid response. Check the hostname and any proxy.",
            self.base.authority()
        ))
    }

    /// Requests `address`, which messages name as `displayed`. Follows redirects itself, because the HTTP client's
    /// messages would include their paths.
    async fn get(&self, mut address: Address, mut displayed: Address) -> Result<Response> {
        // The API limits the requests per second of each user, and concurrent plans often share one token.
        let request = Request {
            waits_for_rate_limit: true,
            ..Request::get(self.deadline).with(header::ACCEPT, "application/vnd.api+json, application/json")
        };
        for _ in 0..=self.http.limits.redirects {
            let sending = self
                .http
                .send_displayed_as(&address, &displayed, &self.auth, &request);
            let response = Box::pin(sending).await?;
            match response.header(header::LOCATION) {
                Some(location) if response.status.is_redirection() => address = resolve(&address, location)?,
                _ => return Ok(response),
            }
            displayed = address.root();
        }
        Err(FetchError::refused(format!(
            "{displayed} redirects too often. Check for a redirect loop."
        )))
    }
}

/// Resolves a URL from a response, which must use HTTPS.
fn resolve(base: &Address, url: &str) -> Result<Address> {
    let is_usable = |address: &Address| address.scheme == "https" && address.http_url().is_ok();
    base.join(url).ok().filter(is_usable).ok_or_else(|| {
        FetchError::refused(format!(
            "{} returned a URL that is invalid or does not use HTTPS. Check the server's external address.",
            base.authority()
        ))
    })
}
