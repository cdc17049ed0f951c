//! Finds the URLs of a host's registries by requesting its discovery document. If the CLI configuration has a `host`
//! block for that host, the block supplies the URLs and no request is sent.
//!
//! Behavior reference: Terraform's documentation of remote service discovery.

use std::{collections::BTreeMap, time::Instant};

use ashlar_net::address::Address;
use http::header;

use crate::{
    auth::{CredentialScope, Credentials, Keyring},
    error::{FetchError, FetchErrorKind, Result},
    http::{HttpClient, Request},
};

const MAX_DOCUMENT_BYTES: usize = 1 << 20;

/// A service in a discovery document.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Service {
    /// The key in the document, such as `modules.v1`.
    pub(crate) id: &'static str,
    /// The name in error messages.
    pub(crate) description: &'static str,
}

/// Returns the base URL of a service and its credentials. The token for `host` is sent to the URL that the host
/// advertises, even if that URL is on another host.
pub(crate) async fn discover(
    http: &HttpClient,
    keyring: &Keyring,
    host: &str,
    service: Service,
    deadline: Instant,
) -> Result<(Address, CredentialScope)> {
    let Service { id, description } = service;
    let url = Address::parse(&format!("https://{host}/.well-known/terraform.json"))?;
    let credentials = keyring.for_registry(&url);
    let missing = || {
        FetchError::absent(format!(
            "{host} is not a {description}: service discovery does not list {id}. Check the host in the source \
             address."
        ))
    };

    let configured = keyring.configured_services(host);
    let (services, document_url) = match configured {
        Some(services) => (services.clone(), url),
        None => {
            let request = Request::get(deadline).with(header::ACCEPT, "application/json");
            let auth = CredentialScope::for_origin(&url, credentials.clone());
            let mut response = http.send(&url, &auth, request).await?;
            if !response.status.is_success() {
                let error = response.failure();
                return Err(match error.kind {
                    FetchErrorKind::Absent => FetchError::absent(format!(
                        "{host} is not a {description}: {url} returned {}. Check the source address.",
                        response.status
                    )),
                    _ => error,
                });
            }
            let body = response.read_limited(MAX_DOCUMENT_BYTES).await?;
            let services = parse_services(&body).ok_or_else(missing)?;
            (services, response.address)
        }
    };

    let service_url = services.get(id).ok_or_else(missing)?;
    let mut base = document_url.join(service_url)?;
    // Only a URL that the user configured may use plain HTTP, and it receives no credentials.
    let is_encrypted = base.scheme == "https";
    let is_configured_http = configured.is_some() && base.scheme == "http";
    if !is_encrypted && !is_configured_http {
        return Err(FetchError::refused(format!(
            "{host} advertises its {description} at {base}, which is not encrypted. The registry must use HTTPS."
        )));
    }

    if !base.path.ends_with('/') {
        base.path.push('/');
    }
    let credentials = if is_encrypted {
        credentials
    } else {
        Credentials::default()
    };
    let auth = CredentialScope::for_origin(&base, credentials);
    Ok((base, auth))
}

/// Returns the services whose value is a URL string, and ignores the others.
fn parse_services(body: &[u8]) -> Option<BTreeMap<String, String>> {
    let body: BTreeMap<String, serde_json::Value> = serde_json::from_slice(body).ok()?;
    let address = |(id, value): (String, serde_json::Value)| Some((id, value.as_str()?.to_owned()));
    Some(body.into_iter().filter_map(address).collect())
}
