//! Reads and conditionally writes the states of the `s3`, `gcs` and `azurerm` backends.

use std::fmt;

use ashlar_port::ObjectBackend;
use bytes::Bytes;
use sha2::{Digest, Sha256};

use super::{
    BackendClient, BackendEnvironment, aws::S3Object, azure::AzureBlob, connection::Download,
    google::GcsObject, lock::BackendLock,
};
use crate::{
    error::{FetchError, Result},
    limits::format_bytes,
};

/// The maximum number of attempts for one write. A service can reject the precondition of a write although the object's
/// content is unchanged, for example because only its ETag has changed. The write is then repeated.
const MAX_WRITES: usize = 3;

/// A state as it is stored. `Debug` omits the content.
#[derive(Clone, PartialEq, Eq)]
pub struct StateObject {
    /// The content, which may be empty.
    pub bytes: Vec<u8>,
    /// The version to pass to [`BackendClient::write_object`].
    pub version: ObjectVersion,
}

/// Identifies the content of an object by its SHA-256. An ETag is unsuitable, because on Azure every Terraform plan
/// changes it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ObjectVersion([u8; 32]);

/// The result of a conditional write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WriteOutcome {
    /// The object has the new content.
    Written,
    /// Another writer created, changed or deleted the object.
    Conflict,
}

impl fmt::Debug for StateObject {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "StateObject({} bytes)", self.bytes.len())
    }
}

impl ObjectVersion {
    fn of(download: &Download) -> Self {
        Self(Sha256::digest(&download.bytes).into())
    }
}

/// One state, with the credentials to access it.
enum Object {
    S3(Box<S3Object>),
    Gcs(Box<GcsObject>),
    Azure(Box<AzureBlob>),
}

impl Object {
    async fn read(&self) -> Result<Option<Download>> {
        match self {
            Self::S3(object) => Box::pin(object.read()).await,
            Self::Gcs(object) => Box::pin(object.read()).await,
            Self::Azure(object) => Box::pin(object.read()).await,
        }
    }

    /// Uploads `bytes`. Returns false if the object has changed since it was read as `current`, where `None` means absent.
    async fn replace(&self, bytes: &Bytes, current: Option<&Download>) -> Result<bool> {
        match self {
            Self::S3(object) => Box::pin(object.replace(bytes, current)).await,
            Self::Gcs(object) => Box::pin(object.replace(bytes, current)).await,
            Self::Azure(object) => Box::pin(object.replace(bytes, current)).await,
        }
    }
}

impl BackendClient {
    /// Downloads the state of a workspace. A missing object is `None`, but a missing bucket or container is an error.
    pub async fn read_object(
        &self,
        backend: &ObjectBackend,
        workspace: &str,
        environment: &dyn BackendEnvironment,
    ) -> Result<Option<StateObject>> {
        let download = self.open(backend, workspace, environment).await?.read().await?;
        Ok(download.map(|download| StateObject {
            version: ObjectVersion::of(&download),
            bytes: download.bytes,
        }))
    }

    /// Returns the holder of the state's lock, without taking it. A lock that cannot be read is an error.
    pub async fn read_lock(
        &self,
        backend: &ObjectBackend,
        workspace: &str,
        environment: &dyn BackendEnvironment,
    ) -> Result<Option<BackendLock>> {
        match self.open(backend, workspace, environment).await? {
            Object::S3(object) => Box::pin(object.lock()).await,
            Object::Gcs(object) => Box::pin(object.lock()).await,
            Object::Azure(object) => Box::pin(object.lock()).await,
        }
    }

    /// Writes a state if the object has the `expected` version or, for `None`, is absent. The caller checks the lock.
    ///
    /// Repeating a call is safe. If the object already has these bytes, only its DynamoDB digest is repaired.
    pub async fn write_object(
        &self,
        backend: &ObjectBackend,
        workspace: &str,
        environment: &dyn BackendEnvironment,
        bytes: &[u8],
        expected: Option<&ObjectVersion>,
    ) -> Result<WriteOutcome> {
        let location = backend.describe(workspace);
        // A larger object could not be read again, and therefore never be replaced.
        if bytes.len() > self.max_state_bytes() {
            return Err(FetchError::refused(format!(
                "The state for {location} exceeds the limit of {}. Split the configuration.",
                format_bytes(self.http.limits.package_bytes)
            )));
        }

        let object = self.open(backend, workspace, environment).await?;
        let body = Bytes::copy_from_slice(bytes);
        // The S3 ETag that the previous attempt sent as its precondition, without success.
        let mut rejected_etag = None;
        for _ in 0..MAX_WRITES {
            let mut current = object.read().await?;
            if current.as_ref().is_some_and(|current| current.bytes == bytes) {
                if let Object::S3(object) = &object {
                    Box::pin(object.repair_digest(bytes)).await?;
                }
                return Ok(WriteOutcome::Written);
            }
            if current.as_ref().map(ObjectVersion::of).as_ref() != expected {
                return Ok(WriteOutcome::Conflict);
            }

            if let (Object::S3(_), Some(current)) = (&object, &mut current) {
                // Ceph and DigitalOcean Spaces reject even the current ETag unless its quotes are removed.
                if rejected_etag.as_deref() == Some(current.version("etag")?) {
                    current.unquote_etag()?;
                }
                rejected_etag = Some(current.version("etag")?.to_owned());
            }
            if object.replace(&body, current.as_ref()).await? {
                return Ok(WriteOutcome::Written);
            }
        }
        Err(FetchError::unreachable(format!(
            "{location} rejected {MAX_WRITES} conditional writes. If this persists, check that the service supports \
             them, and that the bucket's policies allow the write."
        )))
    }

    async fn open(
        &self,
        backend: &ObjectBackend,
        workspace: &str,
        environment: &dyn BackendEnvironment,
    ) -> Result<Object> {
        match backend {
            ObjectBackend::S3(s3) => {
                let object = Box::pin(S3Object::open(self, s3, workspace, environment));
                Ok(Object::S3(object.await?.into()))
            }
            ObjectBackend::Gcs(gcs) => {
                let object = Box::pin(GcsObject::open(self.connection(), gcs, workspace, environment));
                Ok(Object::Gcs(object.await?.into()))
            }
            ObjectBackend::Azure(azure) => {
                let blob = Box::pin(AzureBlob::open(
                    self.connection(),
                    self.azure_responses.clone(),
                    azure,
                    workspace,
                    environment,
                ));
                Ok(Object::Azure(blob.await?.into()))
            }
            other => Err(FetchError::invalid(format!(
                "The {} backend is not supported.",
                other.kind()
            ))),
        }
    }
}
