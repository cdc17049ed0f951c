//! The `gcs` backend, through the JSON API of Cloud Storage.

mod credentials;
mod settings;

use ashlar_net::address::{Address, encode, encode_pairs};
use ashlar_port::GcsBackend;
use base64::{Engine, engine::general_purpose::STANDARD};
use http::{HeaderMap, Method};
use md5::{Digest, Md5};
use serde_json::json;
use sha2::Sha256;

use self::{credentials::Authorization, settings::Settings};
use super::{
    BackendEnvironment,
    connection::{Connection, Download, json_error, set_header, with_bearer},
    lock::{BackendLock, printable},
};
use crate::{
    error::Result,
    http::{Request, Response},
};

/// The response header with an object's *generation*: a number that changes whenever the object is replaced.
const GENERATION: &str = "x-goog-generation";

/// One state in Cloud Storage, with the credentials to access it.
pub(super) struct GcsObject {
    connection: Connection,
    authorization: Authorization,
    /// The bucket's collection of objects.
    objects: Address,
    uploads: Address,
    name: String,
    lock_name: String,
    customer_key: HeaderMap,
    kms_key: Option<String>,
}

impl GcsObject {
    pub(super) async fn open(
        connection: Connection,
        backend: &GcsBackend,
        workspace: &str,
        environment: &dyn BackendEnvironment,
    ) -> Result<Self> {
        let settings = Settings { backend, environment };
        let endpoint = settings.endpoint()?;
        let bucket = encode(&backend.bucket);
        Ok(Self {
            objects: endpoint.join(&format!("b/{bucket}/o"))?,
            uploads: endpoint.join(&format!("/upload/storage/v1/b/{bucket}/o"))?,
            name: backend.object_name(workspace, "tfstate"),
            lock_name: backend.object_name(workspace, "tflock"),
            customer_key: settings.customer_key()?,
            kms_key: settings.text("kms_encryption_key"),
            authorization: credentials::authorize(&connection, &settings).await?,
            connection,
        })
    }

    pub(super) async fn read(&self) -> Result<Option<Download>> {
        if let Some(state) = self.get(&self.name, self.customer_key.clone()).await? {
            return Ok(Some(state));
        }

        // A missing bucket has the same status as a missing object, so a listing is needed to distinguish them. The bucket
        // exists if the listing succeeds, and also if it is denied.
        let query = [("prefix", &*self.name), ("maxResults", "1")];
        let response = self.send(&self.objects, &query, self.connection.get()).await?;
        match response.status.as_u16() {
            200 | 403 => Ok(None),
            _ => Err(json_error(response, "Check the bucket argument and the endpoint.").await),
        }
    }

    pub(super) async fn lock(&self) -> Result<Option<BackendLock>> {
        let lock = self.get(&self.lock_name, HeaderMap::new()).await?;
        Ok(lock.map(|lock| BackendLock {
            // For this backend, `terraform force-unlock` takes the lock object's generation, not the ID in its content.
            id: printable(lock.version(GENERATION).unwrap_or_default()),
            ..BackendLock::parse(&lock.bytes)
        }))
    }

    /// Uploads `bytes`. Returns false if the object is no longer `current`.
    pub(super) async fn replace(&self, bytes: &[u8], current: Option<&Download>) -> Result<bool> {
        let generation = match current {
            Some(current) => current.version(GENERATION)?,
            // Generation 0 matches only an absent object.
            None => "0",
        };
        let mut query = vec![
            ("uploadType", "multipart"),
            ("name", &*self.name),
            ("ifGenerationMatch", generation),
        ];
        if let Some(key) = &self.kms_key {
            query.push(("kmsKeyName", key));
        }

        let response = self.send(&self.uploads, &query, self.upload(bytes)?).await?;
        let advice = "Check the encryption key, and the permissions storage.objects.create and storage.objects.delete.";
        match response.status.as_u16() {
            200 => Ok(true),
            412 => Ok(false),
            _ => Err(json_error(response, advice).await),
        }
    }

    /// A multipart request with the object's attributes and its content.
    fn upload(&self, bytes: &[u8]) -> Result<Request> {
        // The boundary must not occur in the content. The content's hash is safe, because no text contains its own hash.
        let boundary = hex::encode(Sha256::digest(bytes));
        let attributes = json!({"name": self.name, "md5Hash": STANDARD.encode(Md5::digest(bytes))});
        let part = format!("--{boundary}\r\nContent-Type: application/json\r\n\r\n");
        let start = format!("{part}{attributes}\r\n{part}");
        let end = format!("\r\n--{boundary}--\r\n");
        let body = [start.as_bytes(), bytes, end.as_bytes()].concat();

        let mut request = self.connection.request(Method::POST, body);
        request.headers.extend(self.customer_key.clone());
        let content_type = format!("multipart/related; boundary={boundary}");
        set_header(&mut request.headers, "content-type", &content_type)?;
        Ok(request)
    }

    async fn get(&self, name: &str, headers: HeaderMap) -> Result<Option<Download>> {
        let mut address = self.objects.clone();
        address.path = format!("{}/{}", address.path, encode(name));
        let request = Request {
            headers,
            ..self.connection.get()
        };

        let response = self.send(&address, &[("alt", "media")], request).await?;
        let advice = "Check the credentials, the encryption key, and the permissions storage.objects.get and \
                      storage.objects.list.";
        match response.status.as_u16() {
            200 => self.connection.download(response).await.map(Some),
            404 => Ok(None),
            _ => Err(json_error(response, advice).await),
        }
    }

    async fn send(
        &self,
        address: &Address,
        query: &[(&str, &str)],
        mut request: Request,
    ) -> Result<Response> {
        if let Some(token) = &self.authorization.token {
            request = with_bearer(request, token)?;
        }
        if let Some(project) = &self.authorization.quota_project {
            set_header(&mut request.headers, "x-goog-user-project", project)?;
        }
        let address = Address {
            query: Some(encode_pairs(query.iter().copied())),
            ..address.clone()
        };
        self.connection.send(&address, request).await
    }
}
