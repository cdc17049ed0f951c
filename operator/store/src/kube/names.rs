//! The names, labels and annotations of a state's objects. All of them are stored formats.
//!
//! Only the state and its Lease have all four of Terraform's labels, because Terraform treats any Secret with them as a
//! part of the state. Behavior reference: Terraform `internal/backend/remote-state/kubernetes`.

use std::{collections::BTreeMap, sync::Arc};

use ::kube::{Api, Client};
use ashlar_diag::{Diag, Diags};
use k8s_openapi::{
    ByteString,
    api::core::v1::Secret,
    apimachinery::pkg::apis::meta::v1::{ObjectMeta, OwnerReference},
};
use sha2::{Digest, Sha256};

use super::encryption::Keyring;

/// The size limit of a decompressed state.
pub const MAX_STATE_BYTES: u64 = 256 * 1024 * 1024;

/// The fencing number of the object's last writer.
pub(super) const FENCE: &str = "ashlar.dev/fence";
/// The number of the last journal record that the state includes, and that state's digest. Other tools do not update
/// it.
pub(super) const COVERED: &str = "ashlar.dev/journal-covered";
/// The digest of the last plan whose apply began.
pub(super) const STARTED_PLAN: &str = "ashlar.dev/begun-plan";
/// The Workspace that owns the state.
pub(super) const OWNER: &str = "ashlar.dev/workspace";
/// Data that the Workspace needs even if its status is lost. The store does not interpret it.
pub(super) const RECORD: &str = "ashlar.dev/record";
/// Identifies the versions of an external copy of the state that may be overwritten.
pub(super) const REPLICA: &str = "ashlar.dev/replica";
/// The namespace and name of the Secret that a state was moved from.
pub(super) const MOVED_FROM: &str = "ashlar.dev/moved-from";
/// Informational: the changes whose outcome was unknown when the Workspace released the state.
pub(super) const UNCERTAIN: &str = "ashlar.dev/uncertain-changes";
/// The key that encrypts the state.
pub(super) const ENCRYPTION: &str = "ashlar.dev/encryption";
/// Present until the state, the journal and the history all use the same key.
pub(super) const REENCRYPTING: &str = "ashlar.dev/reencrypting";
/// The earlier versions of the state.
pub(super) const HISTORY: &str = "ashlar.dev/history";
/// The last Operations that changed the state.
pub(super) const OPERATIONS: &str = "ashlar.dev/operations";
/// The ID of a lock and the replica that holds it.
pub(super) const LOCKED_BY: &str = "ashlar.dev/lock";
/// The label that identifies a chunk's group.
pub(super) const GROUP: &str = "ashlar.dev/chunks-of";
/// Terraform's description of the lock holder.
pub(super) const LOCK_INFO: &str = "app.terraform.io/lock-info";

/// The location of one state in a cluster, and the settings for reading it.
#[derive(Clone, Debug, PartialEq)]
pub struct Slot {
    namespace: String,
    workspace: String,
    suffix: String,
    labels: BTreeMap<String, String>,
    max_bytes: u64,
    keyring: Option<Arc<Keyring>>,
}

impl Slot {
    /// The location that Terraform's `kubernetes` backend uses with these settings. `labels` are added to Terraform's
    /// own, and are part of the selector with which Terraform finds the state.
    pub fn new(
        namespace: &str,
        workspace: &str,
        suffix: &str,
        labels: BTreeMap<String, String>,
    ) -> Result<Self, Diags> {
        let slot = Self {
            namespace: namespace.into(),
            workspace: workspace.into(),
            suffix: suffix.into(),
            labels,
            max_bytes: MAX_STATE_BYTES,
            keyring: None,
        };
        let invalid = |reason: &str| {
            Diags::from(Diag::error(
                "Invalid state Secret name",
                format!(
                    "Terraform workspace {workspace:?} and suffix {suffix:?} do not form a valid Secret \
                     name: {reason}."
                ),
            ))
        };
        if !is_subdomain(&slot.secret()) {
            return Err(invalid(
                "use lowercase letters, digits, hyphens and dots, and end with a letter or digit",
            ));
        }
        if workspace.len() > 63 || suffix.len() > 63 {
            return Err(invalid(
                "both are used as label values, which are limited to 63 characters",
            ));
        }
        if let Some((_, last)) = slot.secret().rsplit_once("-part-")
            && last.bytes().all(|byte| byte.is_ascii_digit())
        {
            return Err(invalid(
                "Terraform reserves names that end in -part-NUMBER for the parts of a large state",
            ));
        }
        Ok(slot)
    }

    /// The namespace of the state's objects.
    pub fn namespace(&self) -> &str {
        &self.namespace
    }

    /// The name of the Terraform workspace.
    pub fn workspace(&self) -> &str {
        &self.workspace
    }

    /// The backend's `secret_suffix`.
    pub fn suffix(&self) -> &str {
        &self.suffix
    }

    pub(super) fn secrets(&self, client: &Client) -> Api<Secret> {
        Api::namespaced(client.clone(), &self.namespace)
    }

    /// The name of the state Secret.
    pub fn secret(&self) -> String {
        format!("tfstate-{}-{}", self.workspace, self.suffix)
    }

    /// The name of the Lease that locks the state.
    pub fn lease(&self) -> String {
        format!("lock-{}", self.secret())
    }

    /// The name of the journal Secret.
    pub fn journal(&self) -> String {
        format!("ashlar-journal-{}-{}", self.workspace, self.suffix)
    }

    /// If `name` is an additional part of a state that Terraform split, returns its number.
    pub(super) fn part(&self, name: &str) -> Option<u32> {
        let number = name.strip_prefix(&self.secret())?.strip_prefix("-part-")?;
        number
            .parse()
            .ok()
            .filter(|parsed: &u32| *parsed > 0 && parsed.to_string() == number)
    }

    /// The name prefix of the chunks for `kind`. It is a hash, because the state's name may already have the maximum
    /// length.
    pub(super) fn chunk_group(&self, kind: &str) -> String {
        let hash = short_hash(&[kind, &self.workspace, &self.suffix]);
        format!("ashlar-chunk-{hash}")
    }

    /// The labels Terraform sets.
    pub(super) fn labels(&self) -> BTreeMap<String, String> {
        let own = [
            ("tfstate", "true"),
            ("tfstateSecretSuffix", &self.suffix),
            ("tfstateWorkspace", &self.workspace),
            ("app.kubernetes.io/managed-by", "terraform"),
        ];
        let own = own.map(|(key, value)| (key.to_owned(), value.to_owned()));
        own.into_iter().chain(self.labels.clone()).collect()
    }

    /// The labels as a selector.
    pub(super) fn selector(&self) -> String {
        let labels = self.labels();
        let pairs: Vec<String> = labels
            .iter()
            .map(|(key, value)| format!("{key}={value}"))
            .collect();
        pairs.join(",")
    }

    /// Rejects a state whose decompressed size exceeds `bytes`.
    #[must_use]
    pub fn with_max_bytes(mut self, bytes: u64) -> Self {
        self.max_bytes = bytes.min(MAX_STATE_BYTES);
        self
    }

    /// Restricts encryption and decryption to these keys. By default, the store uses the key named in the encrypted
    /// state.
    #[must_use]
    pub fn with_keyring(mut self, keyring: Keyring) -> Self {
        self.keyring = Some(Arc::new(keyring));
        self
    }

    pub(super) fn has_keyring(&self) -> bool {
        self.keyring.is_some()
    }

    pub(super) fn keyring(&self) -> Arc<Keyring> {
        self.keyring.clone().unwrap_or_default()
    }

    /// The Secret that receives a copy of the keys when an encrypted state is moved here.
    pub fn moved_keys(&self) -> String {
        format!("ashlar-keys-{}", self.suffix)
    }

    /// The Secret with the operator's copy of the keys. The prefix makes a terminating namespace hold it as it holds chunks.
    pub(super) fn key_copy(&self) -> String {
        format!("ashlar-chunk-keys-{}-{}", self.workspace, self.suffix)
    }

    pub(super) fn max_bytes(&self) -> u64 {
        self.max_bytes
    }

    pub(super) fn pull_command(&self) -> String {
        format!(
            "ashlar state pull --namespace {} --workspace {} --suffix {}",
            self.namespace, self.workspace, self.suffix
        )
    }

    /// Formats `KIND namespace/name` for a message.
    pub(super) fn describe(&self, kind: &str, name: &str) -> String {
        format!("{kind} {}/{name}", self.namespace)
    }
}

/// The metadata of a new object that Ashlar manages.
pub(super) fn managed_metadata(name: &str, owner: Option<&OwnerReference>) -> ObjectMeta {
    ObjectMeta {
        name: Some(name.to_owned()),
        labels: Some(BTreeMap::from([(
            "app.kubernetes.io/managed-by".to_owned(),
            "ashlar".to_owned(),
        )])),
        owner_references: owner.map(|owner| vec![owner.clone()]),
        ..ObjectMeta::default()
    }
}

/// A new Secret with one data entry.
pub(super) fn new_secret(name: &str, owner: Option<&OwnerReference>, key: &str, value: Vec<u8>) -> Secret {
    Secret {
        metadata: managed_metadata(name, owner),
        data: Some(BTreeMap::from([(key.to_owned(), ByteString(value))])),
        ..Secret::default()
    }
}

/// Hashes strings of any length to 24 hexadecimal digits, for use in an object's name.
pub(super) fn short_hash(parts: &[&str]) -> String {
    hex::encode(&hash_parts(parts)[..12])
}

/// SHA-256 with length prefixes, so that moving bytes between parts changes the result.
pub(super) fn hash_parts(parts: impl IntoIterator<Item = impl AsRef<[u8]>>) -> [u8; 32] {
    let mut hash = Sha256::new();
    for part in parts {
        hash.update((part.as_ref().len() as u64).to_be_bytes());
        hash.update(part);
    }
    hash.finalize().into()
}

pub(super) fn is_subdomain(name: &str) -> bool {
    let is_allowed = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-';
    let is_label = |part: &str| {
        !part.is_empty() && !part.starts_with('-') && !part.ends_with('-') && part.bytes().all(is_allowed)
    };
    // Leave space for the prefixes of the Lease and journal names.
    name.len() <= 253 - "ashlar-journal-".len() && name.split('.').all(is_label)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn slot(workspace: &str, suffix: &str) -> Result<Slot, Diags> {
        Slot::new(
            "ns",
            workspace,
            suffix,
            BTreeMap::from([("team".to_owned(), "demo".to_owned())]),
        )
    }

    #[test]
    fn names_and_labels_are_those_of_terraform() {
        let slot = slot("default", "sample").unwrap();
        assert_eq!(slot.secret(), "tfstate-default-sample");
        assert_eq!(slot.lease(), "lock-tfstate-default-sample");
        assert_eq!(
            slot.selector(),
            "app.kubernetes.io/managed-by=terraform,team=demo,tfstate=true,tfstateSecretSuffix=sample,\
             tfstateWorkspace=default"
        );
    }

    #[test]
    fn only_parts_of_this_state_count() {
        let slot = slot("default", "a").unwrap();
        let actual = |name: &str| slot.part(name);
        assert_eq!(actual("tfstate-default-a-part-12"), Some(12));
        for other in [
            "tfstate-default-a",
            "tfstate-default-a-part-0",
            "tfstate-default-a-part-01",
            "tfstate-default-a-b-part-1",
        ] {
            assert_eq!(actual(other), None, "{other}");
        }
    }

    #[test]
    fn invalid_and_reserved_names_are_rejected() {
        for (workspace, suffix) in [
            ("a", "b-part-1"),
            ("a", "part-7"),
            ("A", "b"),
            ("a", "b_c"),
            ("a", ""),
            ("a", "b."),
        ] {
            assert!(slot(workspace, suffix).is_err(), "{workspace} {suffix}");
        }
        assert!(slot(&"a".repeat(64), "b").is_err());
        assert!(slot("a", "b-1x").is_ok());
        assert!(slot("a", "us-east-1").is_ok(), "OpenTofu writes such states");
    }
}
