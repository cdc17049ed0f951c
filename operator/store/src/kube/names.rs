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
use crate::workspace_name::is_workspace_name;

/// The size limit of a decompressed state.
pub const MAX_STATE_BYTES: u64 = 256 * 1024 * 1024;

/// Kubernetes limits a label value to this many characters.
const MAX_LABEL_LENGTH: usize = 63;

/// The fencing number of the object's last writer. That number increases each time the lock is acquired, so that the
/// writes of an earlier holder can be rejected. See [`super::lease`].
pub(super) const FENCE: &str = "ashlar.dev/fence";
/// The *checkpoint* of Ashlar's last save: the number of the last journal record that the state includes, and that state's
/// digest. Other tools do not update it when they replace the state.
pub(super) const COVERED: &str = "ashlar.dev/journal-covered";
/// The digest of the last plan whose apply began.
pub(super) const STARTED_PLAN: &str = "ashlar.dev/begun-plan";
/// The Workspace that owns the state.
pub(super) const OWNER: &str = "ashlar.dev/workspace";
/// The real name of the Terraform workspace. It is set only if the label `tfstateWorkspace` has a substitute for that
/// name; see `workspace_label`.
pub(super) const TERRAFORM_WORKSPACE: &str = "ashlar.dev/terraform-workspace";
/// The *record*: data that the Workspace needs even if its status is lost. The store does not interpret it.
pub(super) const RECORD: &str = "ashlar.dev/record";
/// The *replica record*, which identifies the versions of an external copy of the state that may be overwritten. It is
/// unrelated to the operator's replicas.
pub(super) const REPLICA: &str = "ashlar.dev/replica";
/// The namespace and name of the Secret that a state was moved from.
pub(super) const MOVED_FROM: &str = "ashlar.dev/moved-from";
/// Informational: the changes whose outcome was unknown when the Workspace released the state.
pub(super) const UNCERTAIN: &str = "ashlar.dev/uncertain-changes";
/// Names the key that encrypts the state, and the Secret that holds that key.
pub(super) const ENCRYPTION: &str = "ashlar.dev/encryption";
/// Marks a change of the key as unfinished. It is removed when the state, the journal and the history all use the same key.
pub(super) const REENCRYPTING: &str = "ashlar.dev/reencrypting";
/// Describes the earlier versions of the state, which are stored in Secrets of their own.
pub(super) const HISTORY: &str = "ashlar.dev/history";
/// The last Operations that changed the state.
pub(super) const OPERATIONS: &str = "ashlar.dev/operations";
/// The ID of a lock and the replica that holds it.
pub(super) const LOCKED_BY: &str = "ashlar.dev/lock";
/// The label that identifies a chunk's group. A *chunk* is a Secret with one piece of larger data, such as a state or a
/// journal. The chunks of a *group* share a name prefix.
pub(super) const GROUP: &str = "ashlar.dev/chunks-of";
/// Terraform's description of the lock holder.
pub(super) const LOCK_INFO: &str = "app.terraform.io/lock-info";

/// The location of one state in a cluster, and the settings for reading it.
#[derive(Clone, Debug, PartialEq)]
pub struct Slot {
    namespace: String,
    /// The name of the Terraform workspace.
    workspace: String,
    /// The form of `workspace` in names and labels.
    workspace_label: String,
    /// The backend's `secret_suffix`.
    suffix: String,
    /// The labels that the backend adds to Terraform's own.
    labels: BTreeMap<String, String>,
    /// The size limit of the decompressed state.
    max_bytes: u64,
    /// The keys from [`Self::with_keyring`].
    keyring: Option<Arc<Keyring>>,
}

impl Slot {
    /// The location that Terraform's `kubernetes` backend uses with these settings. `labels` are added to Terraform's
    /// own, and are part of the selector with which Terraform finds the state.
    ///
    /// That backend cannot store a workspace whose name is invalid in a Secret's name, such as `prod_eu`. Ashlar gives the
    /// objects of such a workspace names that contain a hash.
    pub fn new(
        namespace: &str,
        workspace: &str,
        suffix: &str,
        labels: BTreeMap<String, String>,
    ) -> Result<Self, Diags> {
        let slot = Self {
            namespace: namespace.into(),
            workspace: workspace.into(),
            workspace_label: workspace_label(workspace),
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
        if !is_workspace_name(workspace) {
            return Err(invalid(
                "the workspace can have only letters, digits and the characters -_.~$&+=:@",
            ));
        }
        if !is_subdomain(&slot.secret()) {
            return Err(invalid(
                "in the suffix, use lowercase letters, digits, hyphens and dots, and end with a letter or digit",
            ));
        }
        if suffix.len() > MAX_LABEL_LENGTH {
            return Err(invalid(
                "the suffix is used as a label value, which is limited to 63 characters",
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

    /// The location that an object's labels name. `label` is the value of `tfstateWorkspace`, and `workspace` is that of the
    /// annotation [`TERRAFORM_WORKSPACE`].
    ///
    /// `workspace` is ignored unless `label` is derived from it, so a lost or edited annotation never selects other objects.
    pub(super) fn from_labels(
        namespace: &str,
        label: &str,
        workspace: Option<&str>,
        suffix: &str,
    ) -> Option<Self> {
        let workspace = workspace.filter(|name| workspace_label(name) == label);
        let slot = Self::new(namespace, workspace.unwrap_or(label), suffix, BTreeMap::new()).ok()?;
        if !is_subdomain(label) {
            return None;
        }
        Some(Self {
            workspace_label: label.to_owned(),
            ..slot
        })
    }

    /// The part of a state Secret's name that precedes the suffix.
    pub fn secret_prefix(workspace: &str) -> String {
        format!("tfstate-{}-", workspace_label(workspace))
    }

    /// The namespace of the state's objects.
    pub fn namespace(&self) -> &str {
        &self.namespace
    }

    /// The name of the Terraform workspace.
    pub fn workspace(&self) -> &str {
        &self.workspace
    }

    pub(super) fn workspace_label(&self) -> &str {
        &self.workspace_label
    }

    /// The `--workspace` option of an `ashlar` command, quoted for a shell.
    pub fn workspace_option(&self) -> String {
        let name = &self.workspace;
        let needs_quotes = name.starts_with('-') || name.contains(['~', '$', '&', '=']);
        if needs_quotes {
            format!("--workspace='{name}'")
        } else {
            format!("--workspace {name}")
        }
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
        format!("tfstate-{}-{}", self.workspace_label, self.suffix)
    }

    /// The name of the Lease that locks the state.
    pub fn lease(&self) -> String {
        format!("lock-{}", self.secret())
    }

    /// The name of the journal Secret.
    pub fn journal(&self) -> String {
        format!("ashlar-journal-{}-{}", self.workspace_label, self.suffix)
    }

    /// If `name` is an additional part of this state, returns its number. Terraform splits a large state into the state
    /// Secret and further Secrets named `SECRET-part-1`, `SECRET-part-2` and so on.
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
        let hash = short_hash(&[kind, &self.workspace_label, &self.suffix]);
        format!("ashlar-chunk-{hash}")
    }

    /// The labels Terraform sets.
    pub(super) fn labels(&self) -> BTreeMap<String, String> {
        let own = [
            ("tfstate", "true"),
            ("tfstateSecretSuffix", &self.suffix),
            ("tfstateWorkspace", &self.workspace_label),
            ("app.kubernetes.io/managed-by", "terraform"),
        ];
        let own = own.map(|(key, value)| (key.to_owned(), value.to_owned()));
        own.into_iter().chain(self.labels.clone()).collect()
    }

    /// The annotation that records the workspace's real name on the state Secret. It has no value if the label already has
    /// that name.
    pub(super) fn workspace_annotation(&self) -> (&'static str, Option<String>) {
        let is_derived = self.workspace != self.workspace_label;
        (TERRAFORM_WORKSPACE, is_derived.then(|| self.workspace.clone()))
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

    /// The name of the Secret with the operator's copy of the keys. It starts like the name of a chunk, so that the chart's
    /// admission policy also protects it in a terminating namespace.
    pub(super) fn key_copy(&self) -> String {
        format!("ashlar-chunk-keys-{}-{}", self.workspace_label, self.suffix)
    }

    pub(super) fn max_bytes(&self) -> u64 {
        self.max_bytes
    }

    pub(super) fn pull_command(&self) -> String {
        format!(
            "ashlar state pull --namespace {} {} --suffix {}",
            self.namespace,
            self.workspace_option(),
            self.suffix
        )
    }

    /// Formats `KIND namespace/name` for a message.
    pub(super) fn describe(&self, kind: &str, name: &str) -> String {
        format!("{kind} {}/{name}", self.namespace)
    }
}

/// The form of a Terraform workspace's name in object names and labels. That is the name itself if it is valid there, and
/// otherwise a *derived* form: `prod_eu` becomes `prod.eu.hHASH`.
///
/// The Secret is named `tfstate-WORKSPACE-SUFFIX`. Both parts can contain hyphens, so the workspace `a-b` with the
/// suffix `c` collides with the workspace `a` with the suffix `b-c`. Two rules prevent such a collision with a derived
/// form. First, a derived form has no hyphen. Second, a valid name also gets a derived form if its part before the
/// first hyphen looks like one.
fn workspace_label(name: &str) -> String {
    let hash = short_hash(&[name]);
    let first_part = name.split('-').next().unwrap_or_default();
    let looks_derived = first_part
        .rsplit_once(".h")
        .is_some_and(|(_, end)| end.len() == hash.len() && end.bytes().all(|byte| byte.is_ascii_hexdigit()));
    if name.len() <= MAX_LABEL_LENGTH && is_subdomain(name) && !looks_derived {
        return name.to_owned();
    }

    // With `.h` and the 24 digits of the hash, 37 characters fill a label value.
    let start = format!("{name:.37}").to_ascii_lowercase();
    let words: Vec<&str> = start
        .split(|character: char| !character.is_ascii_alphanumeric())
        .filter(|word| !word.is_empty())
        .collect();
    if words.is_empty() {
        format!("workspace.h{hash}")
    } else {
        format!("{}.h{hash}", words.join("."))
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

/// Whether `name` is a DNS subdomain that is short enough for the names of a state's objects.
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
            ("a/b", "b"),
            ("..", "b"),
            ("", "b"),
            ("a", "b_c"),
            ("a", ""),
            ("a", "b."),
        ] {
            assert!(slot(workspace, suffix).is_err(), "{workspace} {suffix}");
        }
        assert!(slot("a", &"b".repeat(64)).is_err());
        assert!(slot("a", "b-1x").is_ok());
        assert!(slot("a", "us-east-1").is_ok(), "OpenTofu writes such states");
    }

    #[test]
    fn every_workspace_name_has_its_own_objects() {
        let derived = "prod.eu.had47a8adc89045b778cf839b";
        for (workspace, label) in [("prod-eu", "prod-eu"), ("v1.2", "v1.2"), ("prod_eu", derived)] {
            assert_eq!(
                slot(workspace, "app").unwrap().secret(),
                format!("tfstate-{label}-app")
            );
        }
        let (long, longer) = ("a".repeat(64), "a".repeat(255));
        let names = [
            "prod-eu", "prod_eu", "PROD-EU", "prod.eu", "_", "-a", "a-", "a..b", derived, &long, &longer,
        ];
        let slots = names.map(|name| slot(name, "a-b").unwrap());
        let shifted = slot(&format!("{derived}-a"), "b").unwrap();
        let mut seen = std::collections::BTreeSet::new();
        for slot in slots.into_iter().chain([shifted]) {
            assert!(slot.workspace_label().len() <= 63 && is_subdomain(slot.workspace_label()));
            assert_eq!(
                slot.secret(),
                Slot::secret_prefix(slot.workspace()) + slot.suffix()
            );
            for name in [
                slot.secret(),
                slot.lease(),
                slot.journal(),
                slot.key_copy(),
                slot.chunk_group("state"),
            ] {
                assert!(is_subdomain(&name) && seen.insert(name), "{slot:?}");
            }
        }
    }

    #[test]
    fn only_a_matching_annotation_names_the_workspace() {
        let own = slot("prod_eu", "app").unwrap();
        let label = own.workspace_label();
        for (annotation, expected) in [
            (Some("prod_eu"), "prod_eu"),
            (Some("PROD-EU"), label),
            (None, label),
        ] {
            let found = Slot::from_labels("ns", label, annotation, "app").unwrap();
            assert_eq!((found.workspace(), found.secret()), (expected, own.secret()));
        }
    }

    #[test]
    fn commands_quote_the_workspace() {
        for (name, expected) in [("A_b", " A_b"), ("a&$b", "='a&$b'"), ("-a", "='-a'")] {
            assert_eq!(
                slot(name, "app").unwrap().workspace_option(),
                format!("--workspace{expected}")
            );
        }
    }
}
