//! The `s3` backend: resolves the settings, obtains credentials from STS if necessary, and accesses one object.
//!
//! | Module | Contents |
//! |---|---|
//! | `profiles` | The shared configuration and credentials files |
//! | `credentials` | Selects the initial credentials and the roles to assume |
//! | `sts` | Assumes those roles |
//! | `endpoints` | The URLs of the object, STS and DynamoDB |
//! | `headers` | Encryption, ACL and tag headers |
//! | `dynamodb` | The lock and the state's digest |

mod credentials;
mod dynamodb;
mod endpoints;
mod headers;
mod profiles;
mod sts;

use ashlar_net::address::Address;
use ashlar_port::{AccessKey, S3Backend, S3Storage};
use bytes::Bytes;
use http::{HeaderMap, Method};

use self::{dynamodb::Table, endpoints::Endpoints, profiles::Profiles, sts::Sts};
use super::{
    BackendClient, BackendEnvironment,
    connection::{Connection, Download, is_identifier, service_error, set_precondition},
    lock::BackendLock,
    read_required,
};
use crate::{
    auth::Credentials,
    error::{FetchError, Result, quoted},
    http::{Request, Response, sigv4::sign},
};

/// Size limit for STS responses and error documents.
const MAX_XML_BYTES: usize = 64 << 10;
const READ_PERMISSIONS: &str = "s3:GetObject and s3:ListBucket";
const LOCK_PERMISSIONS: &str = "s3:GetObject and s3:ListBucket for the lock file. S3 denies the read of a missing \
    object unless the caller may list it, so an s3:prefix condition must cover KEY.tflock in addition to KEY";
const WRITE_PERMISSIONS: &str = "for s3:PutObject and for any ACL, tags or KMS key";

impl BackendClient {
    /// Downloads the state of a workspace from an `s3` backend. A missing or empty state is `None`.
    pub async fn read_s3(
        &self,
        backend: &S3Backend,
        workspace: &str,
        environment: &dyn BackendEnvironment,
    ) -> Result<Option<Vec<u8>>> {
        let object = S3Object::open(self, &backend.clone().into(), workspace, environment).await?;
        let bytes = object.read().await?.map(|state| state.bytes);
        Ok(bytes.filter(|bytes| !bytes.is_empty()))
    }
}

/// One state in S3, with the credentials to access it.
pub(super) struct S3Object {
    connection: Connection,
    endpoints: Endpoints,
    key: AccessKey,
    /// The headers for encryption with a customer-provided key, if there is one.
    customer_key: HeaderMap,
    storage: S3Storage,
    /// `BUCKET/KEY`, which identifies the state in DynamoDB.
    path: String,
}

impl S3Object {
    pub(super) async fn open(
        client: &BackendClient,
        storage: &S3Storage,
        workspace: &str,
        environment: &dyn BackendEnvironment,
    ) -> Result<Self> {
        let backend = &storage.backend;
        let profiles = Profiles::load(backend, environment)?;
        let endpoints = Endpoints::resolve(storage, workspace, environment, profiles.selected())?;
        let chain = credentials::resolve(storage, environment, &profiles)?;
        let customer_key = headers::customer_key(backend, environment)?;

        let trust = Credentials {
            authorities: ca_bundle(backend, environment, &profiles)?.map(String::into_bytes),
            ..Credentials::default()
        };
        client.check_authorities(&trust, "The CA bundle of the s3 backend")?;
        let connection = Connection {
            client: client.with_retries(backend.retries),
            trust,
            deadline: client.deadline(),
        };

        let sts = Sts {
            connection: &connection,
            address: &endpoints.sts,
            region: &endpoints.sts_region,
        };
        let key = sts.obtain(chain).await?;
        if !backend.allowed_account_ids.is_empty() || !backend.forbidden_account_ids.is_empty() {
            check_account(backend, &sts.account_id(&key).await?)?;
        }

        let path = format!("{}/{}", backend.bucket, storage.object_name(workspace));
        Ok(Self {
            connection,
            endpoints,
            key,
            customer_key,
            storage: storage.clone(),
            path,
        })
    }

    pub(super) async fn read(&self) -> Result<Option<Download>> {
        self.get(&self.endpoints.object, READ_PERMISSIONS).await
    }

    /// Reads the lock from the lock file or from DynamoDB, whichever the backend uses.
    pub(super) async fn lock(&self) -> Result<Option<BackendLock>> {
        if self.storage.use_lockfile {
            let mut address = self.endpoints.object.clone();
            address.path.push_str(".tflock");
            if let Some(lock) = self.get(&address, LOCK_PERMISSIONS).await? {
                return Ok(Some(BackendLock::parse(&lock.bytes)));
            }
        }
        match self.table() {
            Some(table) => table.lock().await,
            None => Ok(None),
        }
    }

    /// Uploads `bytes` and updates their digest in DynamoDB. Returns false if the object has changed since it was read
    /// as `current`, where `None` means absent.
    pub(super) async fn replace(&self, bytes: &Bytes, current: Option<&Download>) -> Result<bool> {
        let mut request = self.connection.request(Method::PUT, bytes.clone());
        request
            .headers
            .extend(headers::for_upload(&self.storage, &self.customer_key, bytes)?);
        set_precondition(&mut request.headers, current)?;

        let Some(table) = self.table() else {
            return self.put(request).await;
        };
        // Terraform rejects a state whose digest differs, but accepts a state without a digest. Deleting the digest
        // first thus keeps the state readable if this process stops after the upload.
        table.delete_digest().await?;
        let result = self.put(request).await;
        match &result {
            Ok(true) => table.add_digest(bytes).await?,
            // The upload may still complete, so any digest could become wrong. Leave the state without one.
            Err(error) if error.is_transient() => {}
            Ok(false) | Err(_) => {
                // Ignore a failure to restore the digest: the state is readable without one, and the error would hide
                // the result of the upload.
                let _ = table.restore_digest().await;
            }
        }
        result
    }

    /// Corrects the digest if it does not match `bytes`, which were just read from the object.
    pub(super) async fn repair_digest(&self, bytes: &[u8]) -> Result<()> {
        if let Some(table) = self.table()
            && !table.has_digest_of(bytes).await?
        {
            table.delete_digest().await?;
            table.restore_digest().await?;
        }
        Ok(())
    }

    fn table(&self) -> Option<Table<'_>> {
        Some(Table {
            object: self,
            name: self.storage.dynamodb_table.as_deref()?,
        })
    }

    /// Downloads an object, if it exists. If access is denied, the error advises the user to check `permissions`.
    async fn get(&self, address: &Address, permissions: &str) -> Result<Option<Download>> {
        let request = Request {
            headers: self.customer_key.clone(),
            ..self.connection.get()
        };
        let mut response = self.send(address, request).await?;
        if response.status == 200 {
            return self.connection.download(response).await.map(Some);
        }
        match error_code(&mut response).await.as_deref() {
            Some("NoSuchKey") => Ok(None),
            code => Err(self.error(&response, code, permissions)),
        }
    }

    /// Returns false if the request's precondition failed.
    async fn put(&self, request: Request) -> Result<bool> {
        let mut response = self.send(&self.endpoints.object, request).await?;
        let code = error_code(&mut response).await;
        match (response.status.as_u16(), code.as_deref()) {
            (200, None) => Ok(true),
            (412, _) | (_, Some("NoSuchKey" | "ConditionalRequestConflict")) => Ok(false),
            (_, code) => Err(self.error(&response, code, WRITE_PERMISSIONS)),
        }
    }

    async fn send(&self, address: &Address, request: Request) -> Result<Response> {
        let region = &self.endpoints.region;
        send_signed(&self.connection, address, request, "s3", region, Some(&self.key)).await
    }

    fn error(&self, response: &Response, code: Option<&str>, permissions: &str) -> FetchError {
        let other_region = response
            .header("x-amz-bucket-region")
            .filter(|actual| *actual != self.endpoints.region && is_identifier(actual));
        let advice = match other_region {
            Some(actual) => format!("The bucket is in the region {actual}. Set the region argument."),
            None if code == Some("NoSuchBucket") => "Check the bucket argument.".to_owned(),
            None if response.status == 403 => {
                format!("Check the credentials, the key, and the permissions {permissions}.")
            }
            None if response.status == 501 => {
                "The service must support conditional writes. If it lacks checksums, set skip_s3_checksum."
                    .to_owned()
            }
            None => "Check the region, the endpoint and the encryption settings.".to_owned(),
        };
        service_error(response, code, &advice)
    }
}

/// Sends a request to an AWS service. Without `key`, the request is not signed.
async fn send_signed(
    connection: &Connection,
    address: &Address,
    mut request: Request,
    service: &str,
    region: &str,
    key: Option<&AccessKey>,
) -> Result<Response> {
    if let Some(AccessKey { id, secret, token }) = key.cloned() {
        let key = (id.0, secret.0, token.map(|token| token.0));
        sign(&mut request, address, service, region, key).await?;
    }
    connection.send(address, request).await
}

fn ca_bundle(
    backend: &S3Backend,
    environment: &dyn BackendEnvironment,
    profiles: &Profiles,
) -> Result<Option<String>> {
    const VARIABLE: &str = "AWS_CA_BUNDLE";
    if let Some(path) = &backend.custom_ca_bundle {
        return read_required(environment, path, None).map(Some);
    }
    if let Some(path) = environment.variable(VARIABLE) {
        return read_required(environment, &path, Some(VARIABLE)).map(Some);
    }
    match profiles.selected().and_then(|profile| profile.get("ca_bundle")) {
        Some(path) => read_required(environment, path, None).map(Some),
        None => Ok(None),
    }
}

fn check_account(backend: &S3Backend, account: &String) -> Result<()> {
    let is_allowed = backend.allowed_account_ids.is_empty() || backend.allowed_account_ids.contains(account);
    if is_allowed && !backend.forbidden_account_ids.contains(account) {
        return Ok(());
    }
    Err(FetchError::denied(format!(
        "The credentials belong to the AWS account {}, which allowed_account_ids or forbidden_account_ids excludes.",
        quoted(account)
    )))
}

/// The `Code` of an S3 or STS error document. The rest of the document is discarded, because it can repeat credentials
/// from the request.
async fn error_code(response: &mut Response) -> Option<String> {
    #[derive(serde::Deserialize)]
    #[serde(rename_all = "PascalCase")]
    struct Details {
        code: String,
    }
    #[derive(serde::Deserialize)]
    #[serde(rename_all = "PascalCase")]
    struct Document {
        code: Option<String>,
        error: Option<Details>,
    }

    let body = response.read_limited(MAX_XML_BYTES).await.ok()?;
    let document: Document = quick_xml::de::from_reader(&*body).ok()?;
    let code = document.code.or(document.error.map(|error| error.code))?;
    is_identifier(&code).then_some(code)
}
