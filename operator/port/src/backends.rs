//! The arguments of the `s3` and `http` backends that affect reading a state.
//!
//! These types hold the arguments as configured. The code that uses them adds the defaults from environment variables.

use std::{collections::BTreeMap, fmt};

/// A string that `Debug` hides.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct SecretString(pub String);

impl fmt::Debug for SecretString {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("(sensitive value)")
    }
}

/// The `http` backend.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HttpBackend {
    /// URL of the state, which may contain credentials.
    pub address: Option<SecretString>,
    /// User for basic authentication.
    pub username: Option<String>,
    /// Password for basic authentication.
    pub password: Option<SecretString>,
    /// Additional request headers, as in OpenTofu.
    pub headers: BTreeMap<String, SecretString>,
    /// Additional CA certificates, in PEM format.
    pub ca_certificates: Option<String>,
    /// Number of retries after a transient failure.
    pub retries: Option<u32>,
}

/// The `s3` backend.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct S3Backend {
    /// Name of the bucket.
    pub bucket: String,
    /// Object key of the default workspace's state.
    pub key: String,
    /// Key prefix of the other workspaces' states. May be empty.
    pub workspace_key_prefix: String,
    /// Region of the bucket.
    pub region: Option<String>,
    /// Region for STS requests, if it differs.
    pub sts_region: Option<String>,
    /// Custom URL of S3.
    pub s3_endpoint: Option<SecretString>,
    /// Custom URL of STS.
    pub sts_endpoint: Option<SecretString>,
    /// Whether the bucket is part of the path instead of the host name.
    pub use_path_style: bool,
    /// Whether to use AWS's FIPS endpoints.
    pub use_fips_endpoint: Option<bool>,
    /// Whether to use AWS's endpoints for both IPv4 and IPv6.
    pub use_dualstack_endpoint: Option<bool>,
    /// Static credentials.
    pub access_key: Option<AccessKey>,
    /// Name of a profile in the shared files.
    pub profile: Option<String>,
    /// Paths of the shared configuration files.
    pub shared_config_files: Vec<String>,
    /// Paths of the shared credentials files.
    pub shared_credentials_files: Vec<String>,
    /// A role to assume with a web identity token, in place of other credentials.
    pub web_identity: Option<(AssumeRole, WebIdentityToken)>,
    /// A role to assume with the credentials from any other source.
    pub assume_role: Option<AssumeRole>,
    /// If not empty, the credentials must belong to one of these accounts.
    pub allowed_account_ids: Vec<String>,
    /// The credentials must not belong to these accounts.
    pub forbidden_account_ids: Vec<String>,
    /// Whether the state uses server-side encryption. `sse_customer_key` has no effect without it.
    pub encrypt: bool,
    /// Base64-encoded key for SSE-C.
    pub sse_customer_key: Option<SecretString>,
    /// Path of a file with additional CA certificates.
    pub custom_ca_bundle: Option<String>,
    /// Number of retries after a transient failure.
    pub retries: Option<u32>,
}

/// An AWS access key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AccessKey {
    /// The access key ID.
    pub id: SecretString,
    /// The secret access key.
    pub secret: SecretString,
    /// The session token of temporary credentials.
    pub token: Option<SecretString>,
}

/// The parameters for assuming an IAM role.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AssumeRole {
    /// ARN of the role.
    pub role_arn: String,
    /// Name of the session.
    pub session_name: Option<String>,
    /// Lifetime of the session, such as `1h30m`.
    pub duration: Option<String>,
    /// External ID that the role's trust policy requires.
    pub external_id: Option<SecretString>,
    /// Session policy, in JSON.
    pub policy: Option<String>,
    /// ARNs of managed session policies.
    pub policy_arns: Vec<String>,
    /// Source identity of the session.
    pub source_identity: Option<String>,
    /// Session tags.
    pub tags: BTreeMap<String, String>,
    /// Session tags that later sessions in a role chain inherit.
    pub transitive_tag_keys: Vec<String>,
}

/// The source of a web identity token.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum WebIdentityToken {
    /// The token itself.
    Value(SecretString),
    /// The path of a file that contains the token.
    File(String),
}
