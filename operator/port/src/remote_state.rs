//! Outputs of other states, for `terraform_remote_state`.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_value::Value;
use async_trait::async_trait;

use crate::{
    backends::{HttpBackend, S3Backend, SecretString},
    hcp::HcpBackend,
    object_backend::ObjectBackend,
};

/// The decoded arguments of any supported backend.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum BackendLocation {
    /// Backend `local`, `http` or `kubernetes`.
    Basic(RemoteStateLocation),
    /// Backend `s3`, `gcs` or `azurerm`.
    Object(Box<ObjectBackend>),
    /// Backend `remote`, or a `cloud` block.
    Hcp(Box<HcpBackend>),
}

/// The location of another state, from the arguments of `terraform_remote_state`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RemoteStateLocation {
    /// Backend `local`.
    Local {
        /// The state file of the workspace `default`.
        path: Option<String>,
        /// The directory that has a subdirectory for each other workspace.
        workspace_folder: Option<String>,
    },
    /// Backend `kubernetes`: a Secret.
    Kubernetes {
        /// The Secret's namespace.
        namespace: Option<String>,
        /// The suffix of the Secret's name.
        suffix: String,
        /// How to connect to the cluster.
        access: ClusterAccess,
    },
    /// Backend `s3`: an object in a bucket.
    S3(Box<S3Backend>),
    /// Backend `http`: a URL.
    Http(Box<HttpBackend>),
}

/// The connection arguments of the `kubernetes` backend.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClusterAccess {
    /// Path of a kubeconfig file.
    pub config_path: Option<String>,
    /// Paths of kubeconfig files, used if `config_path` is not set.
    pub config_paths: Vec<String>,
    /// Name of the kubeconfig context.
    pub context: Option<String>,
    /// Whether to use the Pod's ServiceAccount.
    pub in_cluster: Option<bool>,
}

/// Reads the states of other workspaces.
#[async_trait]
pub trait RemoteStateReader: Send + Sync {
    /// Returns the root outputs with their sensitive marks, or `None` if the state does not exist. An error is one
    /// sentence, which must not quote the state.
    async fn outputs(
        &self,
        location: &RemoteStateLocation,
        workspace: &str,
    ) -> Result<Option<BTreeMap<Arc<str>, Value>>, String>;

    /// Like [`Self::outputs`], for a state in object storage. The default implementation passes an `s3` backend to
    /// [`Self::outputs`]. It rejects other backends, and OpenTofu's partial web identity, which
    /// `RemoteStateLocation` cannot represent.
    async fn object_outputs(
        &self,
        backend: &ObjectBackend,
        workspace: &str,
    ) -> Result<Option<BTreeMap<Arc<str>, Value>>, String> {
        match backend {
            ObjectBackend::S3(s3) if s3.partial_web_identity.is_none() => {
                self.outputs(&RemoteStateLocation::S3(s3.backend.clone().into()), workspace)
                    .await
            }
            _ => Err(format!(
                "This run cannot read the {} backend with these arguments.",
                backend.kind()
            )),
        }
    }

    /// Like [`Self::outputs`], for a state in HCP Terraform.
    async fn hcp_outputs(
        &self,
        _backend: &HcpBackend,
        _workspace: &str,
    ) -> Result<Option<BTreeMap<Arc<str>, Value>>, String> {
        Err("This run cannot read the remote backend.".to_owned())
    }

    /// The token for `HOST[:PORT]` that a local user has stored, as with `terraform login`.
    fn login_token(&self, _host: &str) -> Option<SecretString> {
        None
    }

    /// The strings in the outputs read so far that must be redacted, although they are not marked as sensitive.
    fn unmarked_secrets(&self) -> Vec<String> {
        Vec::new()
    }
}
