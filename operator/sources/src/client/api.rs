//! The public client for REST APIs. It uses the same address checks, proxies and CA certificates as the `http` module.
//!
//! It never repeats a request or follows a redirect, because a request may have side effects and carry a token.

use std::{
    collections::VecDeque,
    sync::Arc,
    time::{Duration, Instant, SystemTime},
};

use ashlar_net::address::Address;
use http::{HeaderMap, HeaderName, HeaderValue, Method, Uri, header};
use parking_lot::Mutex;
use url::Url;

use crate::{
    auth::{CredentialScope, Credentials},
    egress::EgressPolicy,
    error::{FetchError, Result},
    http::{HttpClient, Request, parse_delay},
    limits::Limits,
};

const TIMEOUT: Duration = Duration::from_secs(20);
const DEFAULT_RESPONSE_BYTES: usize = 16 << 20;
/// How many clients for private CAs are cached. Each has a copy of the system's CA certificates, and few installations use
/// many private CAs.
const MAX_PRIVATE_CLIENTS: usize = 16;

/// The cached clients, oldest first. Each is paired with the PEM certificates of the private CAs that it trusts.
type PrivateClients = VecDeque<(Vec<u8>, HttpClient)>;

/// A client for REST APIs. Clones share their connections. It needs a Tokio runtime with I/O and timers.
#[derive(Clone)]
pub struct ApiClient {
    http: HttpClient,
    private_clients: Arc<Mutex<PrivateClients>>,
}

/// A request for an [`ApiClient`]. It can contain credentials, and therefore does not implement `Debug`.
#[must_use]
pub struct ApiRequest {
    method: Method,
    url: String,
    headers: Vec<(&'static str, String)>,
    body: Vec<u8>,
    authorities: Option<Vec<u8>>,
    response_limit: usize,
    has_secret_url: bool,
}

/// A complete response with any status. It can contain credentials, and therefore does not implement `Debug`.
#[non_exhaustive]
pub struct ApiResponse {
    /// The HTTP status code.
    pub status: u16,
    /// The response headers.
    pub headers: HeaderMap,
    /// The response body.
    pub body: Vec<u8>,
}

impl ApiClient {
    /// Creates a client with the proxy and CA settings of the process environment.
    pub fn new(egress: EgressPolicy) -> Result<Self> {
        let mut http = HttpClient::new(egress, Limits::default())?;
        http.retries = 0;
        Ok(Self {
            http,
            private_clients: Arc::default(),
        })
    }

    /// Sends a request once. An error status or a redirect is returned as a response.
    pub async fn send(&self, request: ApiRequest) -> Result<ApiResponse> {
        let address = parse_url(&request.url)?;
        let displayed = if request.has_secret_url {
            address.root()
        } else {
            address.clone()
        };
        let http = self.client_for(request.authorities.as_deref())?;
        let auth = CredentialScope::for_origin(&address, Credentials::default());
        let limit = request.response_limit;
        let request = Request {
            headers: header_map(&request.headers)?,
            method: request.method,
            body: request.body.into(),
            // The error for a missed deadline would wrongly describe the request as a download. The deadline is
            // therefore set so late that the timeout below always expires first.
            ..Request::get(Instant::now() + 2 * TIMEOUT)
        };

        let exchange = async {
            let mut response = http
                .send_displayed_as(&address, &displayed, &auth, &request)
                .await?;
            let body = response.read_limited(limit).await?;
            Ok(ApiResponse::new(response.status.as_u16(), response.headers, body))
        };
        tokio::time::timeout(TIMEOUT, exchange).await.unwrap_or_else(|_| {
            Err(FetchError::unreachable(format!(
                "The request to {displayed} timed out after {} seconds.",
                TIMEOUT.as_secs()
            )))
        })
    }

    /// The client that also trusts `authorities`. It is cached, so that its connections are reused.
    fn client_for(&self, authorities: Option<&[u8]>) -> Result<HttpClient> {
        let Some(pem) = authorities else {
            return Ok(self.http.clone());
        };
        let mut clients = self.private_clients.lock();
        if let Some((_, client)) = clients.iter().find(|(trusted, _)| trusted.as_slice() == pem) {
            return Ok(client.clone());
        }

        let client = self.http.with_authorities(pem)?;
        if clients.len() == MAX_PRIVATE_CLIENTS {
            clients.pop_front();
        }
        clients.push_back((pem.to_vec(), client.clone()));
        Ok(client)
    }
}

impl ApiRequest {
    /// Creates a request. It has 20 seconds to complete, and its response is limited to 16 MiB.
    pub fn new(method: Method, url: &str) -> Self {
        Self {
            method,
            url: url.to_owned(),
            headers: Vec::new(),
            body: Vec::new(),
            authorities: None,
            response_limit: DEFAULT_RESPONSE_BYTES,
            has_secret_url: false,
        }
    }

    /// Sets a header, replacing an earlier value. [`ApiClient::send`] reports an invalid value without quoting it.
    pub fn header(mut self, name: &'static str, value: &str) -> Self {
        self.headers.push((name, value.to_owned()));
        self
    }

    /// Sets a JSON body and its content type.
    pub fn json(mut self, body: Vec<u8>) -> Self {
        self.body = body;
        self.header("content-type", "application/json")
    }

    /// Sets additional CA certificates to trust, in PEM format.
    pub fn authorities(mut self, pem: Option<Vec<u8>>) -> Self {
        self.authorities = pem;
        self
    }

    /// Sets the maximum size of the response body. A larger response is an error that is not transient.
    pub fn response_limit(mut self, bytes: usize) -> Self {
        self.response_limit = bytes;
        self
    }

    /// Omits the URL's path from errors. Errors never contain the URL's query, user or password, even without this
    /// option.
    pub fn with_secret_url(mut self) -> Self {
        self.has_secret_url = true;
        self
    }
}

impl ApiResponse {
    /// Creates a response, for example to test the code that interprets it.
    pub fn new(status: u16, headers: HeaderMap, body: Vec<u8>) -> Self {
        Self {
            status,
            headers,
            body,
        }
    }

    /// The value of a header, if it is present and is ASCII text.
    pub fn header(&self, name: &str) -> Option<&str> {
        self.headers.get(name)?.to_str().ok()
    }

    /// The delay that the `Retry-After` header requests, as a number of seconds or a date.
    pub fn retry_after(&self) -> Option<Duration> {
        parse_delay(self.headers.get(header::RETRY_AFTER)?, SystemTime::now())
    }
}

/// Parses a URL, and already rejects any URL that sending the request would reject. An error from sending can quote the
/// URL's path, which may be a secret, whereas this function's error quotes nothing.
fn parse_url(text: &str) -> Result<Address> {
    let is_uri = |url: Url| url.as_str().parse::<Uri>().is_ok();
    let is_valid = |address: &Address| address.http_url().is_ok_and(is_uri);
    Address::parse(text).ok().filter(is_valid).ok_or_else(|| {
        FetchError::invalid(
            "The URL is invalid. It must start with https:// or http://, have a valid host and port, and \
             contain no whitespace.",
        )
    })
}

fn header_map(headers: &[(&'static str, String)]) -> Result<HeaderMap> {
    let mut map = HeaderMap::new();
    for (name, value) in headers {
        let (Ok(key), Ok(mut value)) = (name.parse::<HeaderName>(), HeaderValue::from_str(value)) else {
            return Err(FetchError::invalid(format!(
                "The HTTP header {name} contains an invalid character, such as a newline."
            )));
        };
        value.set_sensitive(key == header::AUTHORIZATION);
        map.insert(key, value);
    }
    Ok(map)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_invalid_url_is_permanent_and_not_quoted() {
        let too_long = format!("https://host.test/{}", "s3cret".repeat(20_000));
        for url in [
            "s3cret",
            "ftp://host.test/s3cret",
            "https://host.test/s3cret\n",
            "https://user:s3cret/@host.test/",
            "https://1.2.3.4.5/s3cret",
            too_long.as_str(),
        ] {
            let error = parse_url(url).unwrap_err();
            assert!(!error.is_transient() && !error.text.contains("s3cret"), "{error}");
        }
    }

    #[test]
    fn headers_are_replaced_and_invalid_values_are_not_quoted() {
        let headers = header_map(&[("Accept", "a".to_owned()), ("accept", "b".to_owned())]).unwrap();
        assert!(headers.len() == 1 && headers["accept"] == "b");
        let error = header_map(&[("authorization", "s3cret\n".to_owned())]).unwrap_err();
        assert!(!error.is_transient() && !error.text.contains("s3cret"), "{error}");
    }
}
