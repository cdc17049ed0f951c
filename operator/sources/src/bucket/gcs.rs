//! The JSON API of Google Cloud Storage. Requests use a token or a service account, or are anonymous.

use ashlar_net::address::{Address, encode, encode_pairs};
use serde::Deserialize;
use serde_json::Value;

use super::{KeyPage, path_segments};
use crate::{
    auth::{CredentialScope, Credentials, google},
    context::FetchContext,
    error::{FetchError, Result},
    http::{Request, Response},
};

/// The host that replaces any `googleapis.com` host in a source URL.
const API_HOST: &str = "storage.googleapis.com";
const READ_ONLY_SCOPE: &str = "https://www.googleapis.com/auth/devstorage.read_only";
const MAX_TOKEN_RESPONSE_BYTES: usize = 1 << 20;

/// A bucket, with the key or prefix to download.
pub(crate) struct GcsBucket {
    context: FetchContext,
    endpoint: Address,
    pub(crate) name: String,
    pub(crate) key: String,
    auth: CredentialScope,
}

impl GcsBucket {
    /// Parses `https://www.googleapis.com/storage/v1/BUCKET/KEY` and obtains a token if necessary.
    pub(crate) async fn open(
        context: &FetchContext,
        address: Address,
        credentials: Credentials,
    ) -> Result<Self> {
        let parts = path_segments(&address.path, 4);
        let (name, key) = match &*parts {
            [service, version, name, key] if service == "storage" && version == "v1" && !name.is_empty() => {
                (name, key)
            }
            _ => return Err(malformed(&address)),
        };

        let mut endpoint = address.root();
        if endpoint.host.ends_with(".googleapis.com") {
            endpoint.host = API_HOST.to_owned();
        }
        let token = match (&credentials.bearer_token, &credentials.service_account) {
            (Some(token), _) => Some(token.clone()),
            (None, Some(account)) => Some(access_token(context, account, &credentials).await?),
            (None, None) => None,
        };
        Ok(Self {
            context: context.clone(),
            auth: CredentialScope::bearer(&endpoint, token, &credentials),
            endpoint,
            name: name.clone(),
            key: key.clone(),
        })
    }

    pub(crate) async fn get(&self, key: &str) -> Result<Response> {
        let path = format!("/storage/v1/b/{}/o/{}", encode(&self.name), encode(key));
        self.send(path, "alt=media".to_owned()).await
    }

    pub(crate) async fn list_page(&self, prefix: &str, page_token: Option<&str>) -> Result<Response> {
        let mut query = format!("prefix={}", encode(prefix));
        if let Some(page_token) = page_token {
            query.push_str(&format!("&pageToken={}", encode(page_token)));
        }
        let path = format!("/storage/v1/b/{}/o", encode(&self.name));
        self.send(path, query).await
    }

    async fn send(&self, path: String, query: String) -> Result<Response> {
        let address = Address {
            path,
            query: Some(query),
            ..self.endpoint.clone()
        };
        let request = Request::get(self.context.deadline);
        self.context.http.send(&address, &self.auth, request).await
    }
}

/// Exchanges a service account key for a read-only token.
async fn access_token(context: &FetchContext, key: &str, credentials: &Credentials) -> Result<String> {
    // The parser's error is omitted because it can quote the key.
    let key: Value = serde_json::from_str(key).map_err(|_| {
        FetchError::invalid(
            "The credentials key serviceaccount must contain a Google service account key in JSON.",
        )
    })?;

    let url = google::required(&key, "token_uri")?;
    let address = Address::parse(url)?;
    let fields = google::token_form(&key, READ_ONLY_SCOPE, url)?;
    let body = encode_pairs(fields.iter().map(|(name, value)| (*name, &**value)));
    let request = Request::get(context.deadline).into_post("application/x-www-form-urlencoded", body);

    let auth = CredentialScope::for_origin(&address, credentials.ca_only());
    let http = &context.http;
    let response = http.send_without_redirects(&address, &auth, &request).await?;
    let body = response
        .error_for_status()?
        .read_limited(MAX_TOKEN_RESPONSE_BYTES)
        .await?;

    let document: Value = serde_json::from_slice(&body).unwrap_or_default();
    let token = google::optional(&document, "access_token").map(str::to_owned);
    token.ok_or_else(|| FetchError::denied(format!("{address} did not return a valid access token.")))
}

fn malformed(address: &Address) -> FetchError {
    FetchError::invalid(format!(
        "{address} is not a Google Cloud Storage URL. Use https://www.googleapis.com/storage/v1/BUCKET/KEY."
    ))
}

/// Parses an object listing.
pub(crate) fn parse_page(body: &[u8]) -> Result<KeyPage> {
    #[derive(Deserialize)]
    #[serde(rename_all = "camelCase")]
    struct Page {
        #[serde(default)]
        items: Vec<Item>,
        next_page_token: Option<String>,
    }
    #[derive(Deserialize)]
    struct Item {
        name: String,
    }

    let page: Page = serde_json::from_slice(body)
        .map_err(|_| FetchError::refused("Google Cloud Storage returned an invalid object listing."))?;
    Ok(KeyPage {
        keys: page.items.into_iter().map(|item| item.name).collect(),
        next_token: page.next_page_token,
    })
}
