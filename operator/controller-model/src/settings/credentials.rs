//! The files that a run gives to its providers.

use ashlar_api::ServiceAccountToken;
use serde::{Deserialize, Serialize};

/// A file that a run creates for its providers. It contains secrets, so it does not implement `Debug`.
#[derive(Clone, Serialize, Deserialize)]
pub struct FileRequest {
    pub name: String,
    /// The environment variable that receives the path.
    pub env: Option<String>,
    pub content: FileContent,
}

#[derive(Clone, Serialize, Deserialize)]
pub enum FileContent {
    /// A text from a Secret, which is redacted from messages.
    Secret(String),
    Public(String),
    /// A token of this ServiceAccount, which the run obtains and renews.
    Token {
        account: String,
        settings: ServiceAccountToken,
    },
    /// A kubeconfig for this cluster, which refers to the token file of this name.
    Kubeconfig {
        token_file: String,
    },
}
