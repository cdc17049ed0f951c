//! The encryption and history of a Workspace's state, and the continuation of an interrupted apply.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use kube::KubeSchema;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::{rules, settings::source::SecretRef};

/// The length limit of the suffix of a state Secret's name. Terraform's backend also stores the suffix as a label
/// value.
const MAX_SUFFIX_BYTES: usize = 63;
/// How much of a name precedes the hash in a generated suffix.
const MAX_SUFFIX_PREFIX_CHARS: usize = 50;

/// Keys that encrypt the state, its journal and its history.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[x_kube(validation = rules::active_key_or_decrypt())]
#[serde(rename_all = "camelCase")]
pub struct StateEncryption {
    /// Secret in which each entry is a key of at least 32 random bytes. Any entry can decrypt.
    pub secret_ref: SecretRef,
    /// Entry of the Secret that encrypts. Change it to rotate the key.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 253), regex(pattern = r"^[-._a-zA-Z0-9]+$"))]
    pub active_key: Option<String>,
    /// If true, the state is decrypted and stored unencrypted. Set it instead of `activeKey`. Defaults to false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub decrypt: bool,
}

/// An earlier version of the state.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct StateVersion {
    /// Serial number, by which a `RestoreState` Operation selects the version.
    pub serial: i64,
    /// Number of resource instances in this version.
    pub resource_count: i64,
    /// Start time of the apply that replaced this version.
    pub archived_at: Time,
}

/// An interrupted apply whose approval also covers the remaining changes.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct ContinuationStatus {
    /// Digests of the interrupted plan, and of the earlier plans that it continued.
    #[schemars(length(max = 5))]
    pub plans: Vec<String>,
    /// Input digest of the plans in `plans`. Empty if their own digests already cover the provider inputs.
    pub inputs: String,
    /// Serial number of the state after the interruption.
    pub serial: i64,
    /// Digest of the pending plan, if all of its changes were approved with the interrupted one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub remainder: Option<String>,
    /// Authentication code over these fields. For internal use.
    pub mac: String,
}

/// The suffix of a Workspace's state Secret, which is normally its name. Terraform's backend cannot use a suffix that is
/// too long or ends in a number, so such a name gets a hash: `app-1` becomes `app-1-h` and eight hexadecimal digits.
pub fn default_state_suffix(name: &str) -> String {
    let last_part = name.rsplit('-').next().unwrap_or_default();
    let ends_in_number = last_part.bytes().all(|byte| byte.is_ascii_digit());
    if name.len() <= MAX_SUFFIX_BYTES && !ends_in_number {
        return name.to_owned();
    }

    let hash = hex::encode(Sha256::digest(name));
    let head: String = name.chars().take(MAX_SUFFIX_PREFIX_CHARS).collect();
    format!("{}-h{hash:.8}", head.trim_end_matches(['-', '.']))
}
