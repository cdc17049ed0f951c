//! The `azurerm` backend. The state is a block blob, and its lock is a lease on that blob.
//!
//! | Module | Contents |
//! |---|---|
//! | `settings` | Combines the backend's arguments with variables and files |
//! | `account` | Finds the storage account's endpoint and credentials |
//! | `cache` | Reuses the responses of Entra ID and Resource Manager |
//! | `shared_key` | Signs requests with an account key |

mod account;
mod cache;
mod settings;
mod shared_key;

use ashlar_net::address::Address;
use ashlar_port::AzureBackend;
use base64::{Engine, engine::general_purpose::STANDARD};
use bytes::Bytes;
use http::{HeaderMap, Method};
use md5::{Digest, Md5};

pub(super) use self::cache::ResponseCache;
use self::{account::Authorization, cache::CachedConnection, settings::Settings};
use super::{
    BackendEnvironment,
    connection::{Connection, Download, service_error, set_header, set_precondition, with_bearer},
    lock::BackendLock,
};
use crate::{
    error::{FetchError, Result},
    http::{Request, Response},
};

const API_VERSION: &str = "2023-11-03";
const ERROR_CODE: &str = "x-ms-error-code";

/// One state in Azure Storage, with the credentials to access it.
pub(super) struct AzureBlob {
    connection: Connection,
    cache: ResponseCache,
    address: Address,
    authorization: Authorization,
    /// Whether a snapshot precedes each write.
    snapshot: bool,
}

impl AzureBlob {
    pub(super) async fn open(
        connection: Connection,
        cache: ResponseCache,
        backend: &AzureBackend,
        workspace: &str,
        environment: &dyn BackendEnvironment,
    ) -> Result<Self> {
        let settings = Settings { backend, environment };
        let path = settings.blob_path(workspace)?;
        let snapshot = settings.flag("snapshot")?;

        let api = CachedConnection {
            connection: &connection,
            cache: &cache,
        };
        let resolved = account::resolve(&api, &settings).await;
        let (endpoint, authorization) = resolved.inspect_err(|_| cache.clear())?;
        Ok(Self {
            connection,
            cache,
            address: account::below(&endpoint, &path)?,
            authorization,
            snapshot,
        })
    }

    pub(super) async fn read(&self) -> Result<Option<Download>> {
        match self.get(Method::GET).await? {
            Some(response) => self.connection.download(response).await.map(Some),
            None => Ok(None),
        }
    }

    pub(super) async fn lock(&self) -> Result<Option<BackendLock>> {
        let response = self.get(Method::HEAD).await?;
        Ok(response.and_then(|response| lease_holder(&response.headers)))
    }

    /// Uploads `bytes`. `current` is the blob as it was last read, or `None` if it did not exist. Returns false if the
    /// blob has changed since.
    pub(super) async fn replace(&self, bytes: &Bytes, current: Option<&Download>) -> Result<bool> {
        let mut request = self.connection.request(Method::PUT, bytes.clone());
        set_header(&mut request.headers, "x-ms-blob-type", "BlockBlob")?;
        set_header(&mut request.headers, "x-ms-blob-content-type", "application/json")?;
        let digest = STANDARD.encode(Md5::digest(bytes));
        set_header(&mut request.headers, "content-md5", &digest)?;

        if let Some(Download { headers, .. }) = current {
            if let Some(holder) = lease_holder(headers) {
                return Err(FetchError::unreachable(format!(
                    "{} cannot be written while it is locked by {holder}.",
                    self.address
                )));
            }
            // An upload erases the metadata that it omits, so the existing metadata is sent again.
            for (name, value) in headers {
                if name.as_str().starts_with("x-ms-meta-") {
                    request.headers.insert(name, value.clone());
                }
            }

            let snapshot = self.connection.request(Method::PUT, "");
            if self.snapshot && !self.put(Some("comp=snapshot"), snapshot, current).await? {
                return Ok(false);
            }
        }
        self.put(None, request, current).await
    }

    async fn get(&self, method: Method) -> Result<Option<Response>> {
        let request = Request {
            method,
            ..self.connection.get()
        };
        let response = self.send(None, request).await?;
        match (response.status.as_u16(), response.header(ERROR_CODE)) {
            (200, _) => Ok(Some(response)),
            (404, Some("BlobNotFound")) => Ok(None),
            _ => Err(blob_error(&response, "Reader")),
        }
    }

    /// Sends a write that is conditional on `current`. Returns false if that condition failed.
    async fn put(
        &self,
        query: Option<&str>,
        mut request: Request,
        current: Option<&Download>,
    ) -> Result<bool> {
        set_precondition(&mut request.headers, current)?;
        let response = self.send(query, request).await?;
        match (response.status.as_u16(), response.header(ERROR_CODE)) {
            (201, _) => Ok(true),
            (412, _) | (_, Some("BlobAlreadyExists" | "BlobNotFound")) => Ok(false),
            _ => Err(blob_error(&response, "Contributor")),
        }
    }

    async fn send(&self, query: Option<&str>, mut request: Request) -> Result<Response> {
        let mut address = Address {
            query: query.map(str::to_owned),
            ..self.address.clone()
        };
        let date = jiff::Timestamp::now()
            .strftime("%a, %d %b %Y %H:%M:%S GMT")
            .to_string();
        set_header(&mut request.headers, "x-ms-date", &date)?;
        set_header(&mut request.headers, "x-ms-version", API_VERSION)?;

        match &self.authorization {
            Authorization::Key(key) => {
                let value = key.authorization(&request.method, &address.http_url()?, &request.headers);
                set_header(&mut request.headers, "authorization", &value)?;
            }
            Authorization::Sas(token) => {
                address.query = Some(match query {
                    Some(query) => format!("{query}&{token}"),
                    None => token.clone(),
                });
            }
            Authorization::Bearer(token) => request = with_bearer(request, token)?,
        }

        let response = self.connection.send(&address, request).await?;
        // The key may have been rotated, or the token revoked, so the next attempt must request new ones.
        if matches!(response.status.as_u16(), 401 | 403) {
            self.cache.clear();
        }
        Ok(response)
    }
}

/// Returns the lock if the blob is leased. Terraform's lock metadata only describes the holder: it can be missing from
/// a leased blob, and it remains after a lease is broken.
fn lease_holder(headers: &HeaderMap) -> Option<BackendLock> {
    if headers.get("x-ms-lease-status")? != "locked" {
        return None;
    }
    let record = headers
        .get("x-ms-meta-terraformlockid")
        .and_then(|record| STANDARD.decode(record).ok());
    Some(BackendLock::parse(&record.unwrap_or_default()))
}

/// The error for a failed request. `role` completes the name of the role that it needs, `Storage Blob Data ROLE`.
fn blob_error(response: &Response, role: &str) -> FetchError {
    let advice = match response.status.as_u16() {
        401 | 403 => format!(
            "Check the credentials, the account's network rules, and the role Storage Blob Data {role}."
        ),
        _ => "Check storage_account_name, container_name and key.".to_owned(),
    };
    service_error(response, response.header(ERROR_CODE), &advice)
}
