//! The arguments of the backends that store a state as one object.
//!
//! These types hold the arguments as configured. The code that uses them adds the defaults from environment variables.

use std::collections::BTreeMap;

use crate::backends::{AssumeRole, S3Backend, SecretString, WebIdentityToken};

/// A backend whose states Ashlar can read and write.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ObjectBackend {
    /// Backend `s3`.
    S3(Box<S3Storage>),
    /// Backend `gcs`.
    Gcs(Box<GcsBackend>),
    /// Backend `azurerm`.
    Azure(Box<AzureBackend>),
}

/// All arguments of the `s3` backend, including those for writing and locking.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct S3Storage {
    /// The location and credentials.
    pub backend: S3Backend,
    /// The role and token from `assume_role_with_web_identity` in an OpenTofu configuration. The role's ARN may be
    /// empty and the token may be missing. Environment variables, such as `AWS_ROLE_ARN`, then supply them.
    pub partial_web_identity: Option<(AssumeRole, Option<WebIdentityToken>)>,
    /// Canned ACL of the state.
    pub acl: Option<String>,
    /// KMS key for the state. It has no effect without `encrypt`.
    pub kms_key_id: Option<String>,
    /// Tags of the state.
    pub tags: BTreeMap<String, String>,
    /// Whether uploads omit the checksum header.
    pub skip_checksum: bool,
    /// Whether an object next to the state is its lock.
    pub use_lockfile: bool,
    /// Table with the lock and the state's digest.
    pub dynamodb_table: Option<String>,
    /// Custom URL of DynamoDB.
    pub dynamodb_endpoint: Option<SecretString>,
}

/// The `gcs` backend.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct GcsBackend {
    /// Name of the bucket.
    pub bucket: String,
    /// Directory of the states in the bucket. May be empty.
    pub prefix: String,
    /// The service accounts between the caller and the impersonated account.
    pub delegates: Vec<String>,
    /// The arguments that default to a `GOOGLE_*` variable, by argument name.
    pub settings: BTreeMap<String, SecretString>,
}

/// The `azurerm` backend.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct AzureBackend {
    /// Name of the storage account.
    pub account: String,
    /// Name of the container.
    pub container: String,
    /// Blob name of the default workspace's state.
    pub key: String,
    /// Resource group of the storage account.
    pub resource_group: Option<String>,
    /// The arguments that default to an `ARM_*` variable, by argument name. Bools are `true` or `false`.
    pub settings: BTreeMap<String, SecretString>,
}

impl ObjectBackend {
    /// The backend's type, as in a `backend` block.
    pub fn kind(&self) -> &'static str {
        match self {
            Self::S3(_) => "s3",
            Self::Gcs(_) => "gcs",
            Self::Azure(_) => "azurerm",
        }
    }

    /// The location of a workspace's state, such as `s3://bucket/key`. It contains no credentials.
    pub fn describe(&self, workspace: &str) -> String {
        let location = match self {
            Self::S3(s3) => format!("s3://{}/{}", s3.backend.bucket, s3.object_name(workspace)),
            Self::Gcs(gcs) => format!("gs://{}/{}", gcs.bucket, gcs.object_name(workspace, "tfstate")),
            Self::Azure(azure) => {
                format!(
                    "azurerm://{}/{}/{}",
                    azure.account,
                    azure.container,
                    azure.object_name(workspace)
                )
            }
        };
        location.escape_debug().to_string()
    }
}

impl From<S3Backend> for S3Storage {
    fn from(backend: S3Backend) -> Self {
        Self {
            backend,
            ..Self::default()
        }
    }
}

impl S3Storage {
    /// The key of a workspace's state. As in Terraform, the `default` workspace uses the configured key unchanged. For
    /// any other workspace, the key is `PREFIX/WORKSPACE/KEY`, normalized like a relative path.
    pub fn object_name(&self, workspace: &str) -> String {
        let key = &self.backend.key;
        match (workspace, &*self.backend.workspace_key_prefix) {
            ("default", _) => key.clone(),
            (_, prefix) => normalize(&format!("{prefix}/{workspace}/{key}")),
        }
    }
}

impl GcsBackend {
    /// The name of a workspace's state (`tfstate`) or lock (`tflock`). It is normalized like a relative path.
    pub fn object_name(&self, workspace: &str, extension: &str) -> String {
        normalize(&format!("{}/{workspace}.{extension}", self.prefix))
    }
}

impl AzureBackend {
    /// The blob name of a workspace's state.
    pub fn object_name(&self, workspace: &str) -> String {
        match workspace {
            "default" => self.key.clone(),
            _ => format!("{}env:{workspace}", self.key),
        }
    }
}

/// Removes empty and `.` segments, and resolves `..`.
fn normalize(path: &str) -> String {
    let mut segments = Vec::new();
    for segment in path.split('/') {
        match segment {
            "" | "." => {}
            ".." if segments.last().is_some_and(|last| *last != "..") => {
                segments.pop();
            }
            _ => segments.push(segment),
        }
    }
    segments.join("/")
}
