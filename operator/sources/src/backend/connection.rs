//! Sends the requests for one state to a cloud's services. Errors quote only a service's error code, because the rest of
//! a response can repeat credentials.

use std::time::Instant;

use ashlar_net::address::{Address, encode_pairs};
use bytes::Bytes;
use http::{HeaderMap, HeaderValue, Method, header};
use serde_json::Value;

use crate::{
    auth::{CredentialScope, Credentials},
    error::{FetchError, Result},
    http::{HttpClient, Request, Response},
};

/// Size limit for responses other than states.
pub(super) const MAX_DOCUMENT_BYTES: usize = 1 << 20;

/// The HTTP client, trusted CAs and deadline for all requests that concern one state.
pub(super) struct Connection {
    pub(super) client: HttpClient,
    /// Contains only CA certificates.
    pub(super) trust: Credentials,
    pub(super) deadline: Instant,
}

/// An object, with the response headers that identify its version.
pub(super) struct Download {
    pub(super) bytes: Vec<u8>,
    pub(super) headers: HeaderMap,
}

impl Connection {
    pub(super) fn get(&self) -> Request {
        Request::get(self.deadline)
    }

    pub(super) fn request(&self, method: Method, body: impl Into<Bytes>) -> Request {
        let mut request = Request {
            method,
            body: body.into(),
            ..self.get()
        };
        // Azure signs this header, and requires it even without a body.
        request
            .headers
            .insert(header::CONTENT_LENGTH, request.body.len().into());
        request
    }

    pub(super) fn form(&self, fields: &[(&str, &str)]) -> Request {
        self.request(Method::POST, encode_pairs(fields.iter().copied()))
            .with(header::CONTENT_TYPE, "application/x-www-form-urlencoded")
    }

    /// Sends a request. It never follows a redirect, which would pass tokens and encryption keys to another URL.
    pub(super) async fn send(&self, address: &Address, request: Request) -> Result<Response> {
        let auth = CredentialScope::for_origin(address, self.trust.clone());
        self.client.send_without_redirects(address, &auth, &request).await
    }

    /// Calls a JSON API. `advice` ends the message of an error.
    pub(super) async fn json(&self, address: &Address, request: Request, advice: &str) -> Result<Value> {
        let mut response = self.send(address, request).await?;
        if response.status != 200 {
            return Err(json_error(response, advice).await);
        }
        let body = response.read_limited(MAX_DOCUMENT_BYTES).await?;
        serde_json::from_slice(&body).map_err(|_| invalid_response(address, advice))
    }

    /// Calls a token endpoint, and returns the access token.
    pub(super) async fn token(&self, address: &Address, request: Request, advice: &str) -> Result<String> {
        let document = self.json(address, request, advice).await?;
        let field = |name: &str| document[name].as_str().map(str::to_owned);
        let token = field("access_token").or_else(|| field("accessToken"));
        token.ok_or_else(|| invalid_response(address, advice))
    }

    pub(super) async fn download(&self, mut response: Response) -> Result<Download> {
        let limit = usize::try_from(self.client.limits.package_bytes).unwrap_or(usize::MAX);
        // If reading the body is interrupted, the download restarts and the response gets new headers. Take the headers
        // only afterwards, so that they describe the same version as the body.
        let bytes = response.read_limited(limit).await?;
        Ok(Download {
            bytes,
            headers: response.headers,
        })
    }
}

impl Download {
    /// Removes the quotes from the stored ETag, for services that reject a quoted one in a precondition.
    pub(super) fn unquote_etag(&mut self) -> Result<()> {
        let etag = self.version("etag")?.trim_matches('"').to_owned();
        set_header(&mut self.headers, "etag", &etag)
    }

    /// The value of the header `name`, which identifies the object's version. A conditional write needs that value, so
    /// a missing header is an error.
    pub(super) fn version(&self, name: &str) -> Result<&str> {
        let value = self.headers.get(name).and_then(|value| value.to_str().ok());
        value.ok_or_else(|| {
            FetchError::refused(format!(
                "The backend returned the state without the {name} header, so it cannot be replaced safely. Check \
                 the endpoint and any proxy."
            ))
        })
    }
}

/// Makes a write conditional on the ETag of `current`, or on the object's absence.
pub(super) fn set_precondition(headers: &mut HeaderMap, current: Option<&Download>) -> Result<()> {
    match current {
        Some(current) => set_header(headers, "if-match", current.version("etag")?),
        None => set_header(headers, "if-none-match", "*"),
    }
}

/// Sets a header, and marks it as sensitive so that `Debug` output omits it. `name` must be lowercase.
pub(super) fn set_header(headers: &mut HeaderMap, name: &'static str, value: &str) -> Result<()> {
    let mut value = HeaderValue::from_str(value).map_err(|_| {
        FetchError::invalid(format!(
            "The backend's setting for the {name} header contains an invalid character, such as a newline."
        ))
    })?;
    value.set_sensitive(true);
    headers.insert(name, value);
    Ok(())
}

pub(super) fn with_bearer(mut request: Request, token: &str) -> Result<Request> {
    set_header(&mut request.headers, "authorization", &format!("Bearer {token}"))?;
    Ok(request)
}

/// Whether `text` has the form of a region or an error code, and is therefore safe in a host name or a message.
pub(super) fn is_identifier(text: &str) -> bool {
    let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"-_".contains(&byte);
    (1..=63).contains(&text.len()) && text.bytes().all(is_allowed)
}

/// The error for an unsuccessful response. `code` is the service's error code, and `advice` ends the message.
pub(super) fn service_error(response: &Response, code: Option<&str>, advice: &str) -> FetchError {
    let code = code.filter(|code| is_identifier(code));
    let code = code.map(|code| format!(" ({code})")).unwrap_or_default();
    let address = &response.address;
    let status = response.status;
    let text = format!("{address} returned {status}{code}. {advice}");
    FetchError::new(response.failure().kind, text)
}

/// Converts an error document of OAuth, Google or Azure.
pub(super) async fn json_error(mut response: Response, advice: &str) -> FetchError {
    let body = response
        .read_limited(MAX_DOCUMENT_BYTES)
        .await
        .unwrap_or_default();
    let document: Value = serde_json::from_slice(&body).unwrap_or_default();

    let entra_code = document["error_codes"][0]
        .as_u64()
        .map(|code| format!("AADSTS{code}"));
    let code = ["/error", "/error/code", "/error/status", "/error/errors/0/reason"]
        .into_iter()
        .find_map(|path| document.pointer(path)?.as_str());
    service_error(&response, entra_code.as_deref().or(code), advice)
}

pub(super) fn invalid_response(address: &Address, advice: &str) -> FetchError {
    FetchError::refused(format!("{address} returned an invalid response. {advice}"))
}
