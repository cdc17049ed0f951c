//! Exchanges a Google service account key for a read-only access token.
//!
//! `reqsign` gets only the caller's key and the checked HTTP client. It has no access to the environment or to files,
//! so it cannot fall back to the operator's own identity.

use std::{
    fmt,
    sync::{Arc, OnceLock},
    time::Instant,
};

use bytes::Bytes;
use reqsign_core::{Context, HttpSend, ProvideCredential};
use reqsign_google::{ServiceAccount, ServiceAccountTokenCredentialProvider};
use serde::Deserialize;
use serde_json::{Map, Value};

use crate::{
    address::Address,
    auth::{CredentialScope, Credentials},
    context::FetchContext,
    error::{FetchError, Result},
    http::{HttpClient, Request},
};

const READ_ONLY_SCOPE: &str = "https://www.googleapis.com/auth/devstorage.read_only";

#[derive(Deserialize)]
struct KeyFile {
    client_email: String,
    private_key: String,
    token_uri: String,
}

pub(super) async fn exchange(context: &FetchContext, key: &str, credentials: &Credentials) -> Result<String> {
    // Parser errors are omitted because they can quote the key.
    let invalid = || {
        FetchError::invalid(
            "The credentials key serviceaccount must contain a Google service account key in JSON.",
        )
    };
    let key: KeyFile = serde_json::from_str(key).map_err(|_| invalid())?;
    let private_key = rewrap_pem(&key.private_key).ok_or_else(invalid)?;
    let address = Address::parse(&key.token_uri)?;
    let provider = ServiceAccountTokenCredentialProvider::new(ServiceAccount {
        private_key,
        client_email: key.client_email,
    })
    .with_scope(READ_ONLY_SCOPE)
    .with_token_uri(key.token_uri)
    .map_err(|_| invalid())?;
    let outcome = Arc::new(OnceLock::new());
    let signing_context = Context::new().with_http_send(TokenEndpoint {
        client: context.http.clone(),
        auth: CredentialScope::for_origin(&address, credentials.ca_only()),
        address: address.clone(),
        deadline: context.deadline,
        outcome: outcome.clone(),
    });
    let credential = provider.provide_credential(&signing_context).await.ok().flatten();
    match (credential.and_then(|credential| credential.token), outcome.get()) {
        (Some(token), _) => Ok(token.access_token),
        (None, Some(Err(error))) => Err(error.clone()),
        (None, Some(Ok(()))) => Err(FetchError::denied(format!(
            "{address} did not return a valid access token."
        ))),
        (None, None) => Err(invalid()),
    }
}

/// `reqsign` requires lines of 64 characters, but templated keys often have other line breaks or none.
fn rewrap_pem(pem: &str) -> Option<String> {
    const BEGIN: &str = "-----BEGIN PRIVATE KEY-----";
    let (body, _) = pem.split_once(BEGIN)?.1.split_once("-----END")?;
    let characters: Vec<char> = body.chars().filter(|c| !c.is_whitespace()).collect();
    let lines: Vec<String> = characters.chunks(64).map(String::from_iter).collect();
    Some(format!(
        "{BEGIN}\n{}\n-----END PRIVATE KEY-----\n",
        lines.join("\n")
    ))
}

struct TokenEndpoint {
    client: HttpClient,
    auth: CredentialScope,
    address: Address,
    deadline: Instant,
    /// The result of the request, if one was sent. `reqsign` does not preserve the kind of error.
    outcome: Arc<OnceLock<Result<()>>>,
}

impl TokenEndpoint {
    async fn post(&self, request: http::Request<Bytes>) -> Result<Bytes> {
        let (parts, body) = request.into_parts();
        let request = Request {
            method: parts.method,
            headers: parts.headers,
            body,
            deadline: self.deadline,
        };
        let mut response = self
            .client
            .send_without_redirects(&self.address, &self.auth, &request)
            .await?
            .error_for_status()?;
        let body = response.read_limited(1 << 20).await?;
        // `reqsign` requires `expires_in`, which is optional in OAuth. The token serves only one download.
        let mut fields: Map<String, Value> = serde_json::from_slice(&body).unwrap_or_default();
        fields.entry("expires_in").or_insert(Value::from(3600));
        Ok(Value::Object(fields).to_string().into())
    }
}

impl HttpSend for TokenEndpoint {
    async fn http_send(&self, request: http::Request<Bytes>) -> reqsign_core::Result<http::Response<Bytes>> {
        let result = self.post(request).await;
        self.outcome.get_or_init(|| result.clone().map(drop));
        result
            .map(http::Response::new)
            .map_err(|error| reqsign_core::Error::unexpected(error.text))
    }
}

impl fmt::Debug for TokenEndpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "TokenEndpoint({})", self.address)
    }
}
