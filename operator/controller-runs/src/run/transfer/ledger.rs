//! Recognizes the versions of external states that Ashlar knows, and decides whether a replica may be overwritten. Pure.
//!
//! The *replica* is a copy of the state that Ashlar maintains in an external backend. The *ledger* lists the hashes of
//! the states that Ashlar has copied from a backend or written to the replica. Any other content may be the work of
//! another tool, and must not be overwritten. Versions are identified by content, because Azure changes an ETag
//! whenever Terraform takes the lock.

use ashlar_state::{State, encryption_error, portable_state, same_content};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

/// The number of versions that are remembered for one location. One is not enough, because an abandoned write can still
/// arrive later.
const MAX_PER_LOCATION: usize = 4;
const MAX_VERSIONS: usize = 16;

/// Identifies the content of an external state. A stored format.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(in crate::run) struct Version {
    pub(in crate::run) location: String,
    pub(in crate::run) hash: String,
}

impl Version {
    pub(super) fn of(location: &str, bytes: &[u8]) -> Self {
        Self {
            location: format!("{location:.500}"),
            hash: hex::encode(Sha256::digest(bytes)),
        }
    }
}

/// The versions that Ashlar has copied or tried to write, newest first. It is stored as the state's replica record.
#[derive(Default, Serialize, Deserialize)]
pub(in crate::run) struct Ledger {
    versions: Vec<Version>,
    /// The hash of the last version in the module's own backend that the Workspace has accepted as known. Only a
    /// different version counts as a new write to that backend. Unlike an entry of `versions`, this hash does not
    /// permit overwriting the version.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    backend: Option<String>,
    /// The location to which the replica was last written.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    replica: Option<String>,
}

impl Ledger {
    pub(in crate::run) fn parse(record: Option<String>) -> Self {
        record
            .and_then(|text| serde_json::from_str(&text).ok())
            .unwrap_or_default()
    }

    pub(in crate::run) fn encode(&self) -> String {
        serde_json::to_string(self).unwrap_or_default()
    }

    /// Makes `version` the newest one, and drops the oldest ones beyond the limits.
    pub(in crate::run) fn add(&mut self, version: Version) {
        self.versions.retain(|other| *other != version);

        // The new version is the first one at its location.
        let mut count = 1;
        self.versions.retain(|other| {
            count += usize::from(other.location == version.location);
            other.location != version.location || count <= MAX_PER_LOCATION
        });

        self.versions.insert(0, version);
        self.versions.truncate(MAX_VERSIONS);
    }

    /// Whether the ledger has a version with this content. The location is ignored, so that a replica can be moved.
    pub(super) fn contains(&self, version: &Version) -> bool {
        self.versions.iter().any(|known| known.hash == version.hash)
    }

    /// Records the backend's version as known. Returns whether this changes the ledger.
    pub(in crate::run) fn accept_backend(&mut self, version: &Version) -> bool {
        let previous = self.backend.replace(version.hash.clone());
        previous.as_ref() != Some(&version.hash)
    }

    /// Whether the Workspace already knows this version of the backend: Ashlar has accepted, copied or written it.
    pub(super) fn accounts_for(&self, version: &Version) -> bool {
        self.backend.as_ref() == Some(&version.hash) || self.contains(version)
    }

    /// Whether any version of the backend at this location is known.
    pub(super) fn knows_backend(&self, version: &Version) -> bool {
        self.backend.is_some()
            || self
                .versions
                .iter()
                .any(|known| known.location == version.location)
    }

    /// Returns the replica's previous location, if it differs from that of `current`. Call this before adding a version.
    ///
    /// The ledger of an earlier release has no `replica` field, so the location of its newest version is used instead.
    ///
    /// There is one exception. A `Cutover` Operation copies the state from the module's backend, and adds that version
    /// to the ledger. If an Operation has written the state (`has_operations`) and the ledger has only one version, its
    /// location may be that backend rather than a replica. It is then not used.
    pub(super) fn former_replica(&mut self, current: &Version, has_operations: bool) -> Option<String> {
        if self.replica.is_none() && (self.versions.len() > 1 || !has_operations) {
            self.replica = self.versions.first().map(|newest| newest.location.clone());
        }
        self.replica
            .clone()
            .filter(|previous| *previous != current.location)
    }

    /// Records a version that is about to be written to the replica.
    pub(super) fn add_written(&mut self, version: Version) {
        self.replica = Some(version.location.clone());
        self.add(version);
    }
}

/// Describes what would be lost if the Workspace's `own` state overwrote `found`, which is external content that is not
/// in the ledger. Returns `None` if nothing would be lost.
pub(super) fn loss(found: &[u8], own: &State) -> Option<String> {
    let Ok(state) = ashlar_state::read(found) else {
        if encryption_error(found).is_some() {
            return Some("a state that is encrypted by OpenTofu (`tofu state pull` exports it)".to_owned());
        }
        return (!found.is_empty()).then(|| "content that is not a Terraform state".to_owned());
    };

    let is_same_lineage = state.lineage == own.lineage;
    let is_redundant = if is_same_lineage {
        // Terraform writes an empty placeholder state to a new location, which may be overwritten. An empty state of
        // the same lineage is different: it results from `terraform destroy`, so it is compared like any other.
        state.serial <= own.serial && same_content(&portable_state(&state), &portable_state(own))
    } else {
        state.is_empty()
    };
    if is_redundant {
        return None;
    }

    let lineage = if is_same_lineage { "the same" } else { "another" };
    Some(format!(
        "another writer's state (serial {}, {lineage} lineage)",
        state.serial
    ))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn file(lineage: &str, serial: u64, output: Option<&str>) -> Vec<u8> {
        let outputs = output.map(|value| json!({"a": {"type": "string", "value": value}}));
        json!({"version": 4, "terraform_version": "1.15.5", "lineage": lineage, "serial": serial, "outputs": outputs}).to_string().into()
    }

    #[test]
    fn only_placeholders_and_copies_of_the_own_state_are_expendable() {
        let own = ashlar_state::read(&file("own", 5, Some("x"))).unwrap();
        let encrypted =
            json!({"serial": 1, "lineage": "other", "encrypted_data": "AA==", "encryption_version": "v0"});
        for (case, found, is_lost) in [
            ("no content", Vec::new(), false),
            ("terraform init", file("other", 1, None), false),
            ("the source of a state push", file("own", 4, Some("x")), false),
            ("terraform apply", file("own", 6, Some("y")), true),
            (
                "terraform apply on an outdated replica",
                file("own", 3, Some("y")),
                true,
            ),
            ("a higher serial", file("own", 6, Some("x")), true),
            ("terraform destroy", file("own", 6, None), true),
            ("another stack", file("other", 5, Some("x")), true),
            ("another document", b"{}".to_vec(), true),
            ("an encrypted state", encrypted.to_string().into(), true),
        ] {
            assert_eq!(loss(&found, &own).is_some(), is_lost, "{case}");
        }
    }

    #[test]
    fn a_replica_moves_from_where_it_was_written_and_not_from_the_source_of_a_cutover() {
        let [copied, first, second] =
            ["backend", "first", "second"].map(|place| Version::of(place, place.as_bytes()));
        let mut ledger = Ledger::default();
        ledger.accept_backend(&copied);
        ledger.add(copied);
        for (version, former) in [(&first, None), (&first, None), (&second, Some("first"))] {
            assert_eq!(ledger.former_replica(version, true).as_deref(), former);
            ledger.add_written(version.clone());
        }
    }

    #[test]
    fn the_ledger_of_an_earlier_release_shows_only_real_moves() {
        let [copied, first, second] =
            ["backend", "first", "second"].map(|place| Version::of(place, place.as_bytes()));
        for (case, versions, has_operations, expected) in [
            ("a cut-over", vec![&copied], true, None),
            ("a replica", vec![&first], false, Some("first")),
            (
                "a replica after a cut-over",
                vec![&first, &copied],
                true,
                Some("first"),
            ),
            ("the same replica", vec![&second, &copied], true, None),
        ] {
            let mut ledger = Ledger::parse(Some(json!({"versions": versions}).to_string()));
            // A check records what it finds at the new location before the first write.
            for _ in 0..2 {
                assert_eq!(
                    ledger.former_replica(&second, has_operations).as_deref(),
                    expected,
                    "{case}"
                );
                ledger.add(second.clone());
                ledger = Ledger::parse(Some(ledger.encode()));
            }
        }
    }

    #[test]
    fn failed_writes_displace_neither_the_stored_version_nor_another_location() {
        let (copied, stored) = (
            Version::of("backend", b"copied"),
            Version::of("replica", b"stored"),
        );
        let mut ledger = Ledger::default();
        ledger.add(copied.clone());
        for attempt in 0..100 {
            ledger.add(stored.clone());
            ledger.add(Version::of("replica", &[attempt]));
        }
        let ledger = Ledger::parse(Some(ledger.encode()));
        assert!(ledger.contains(&copied) && ledger.contains(&stored));
        assert_eq!(ledger.versions.len(), MAX_PER_LOCATION + 1);
    }

    #[test]
    fn a_replica_is_a_copy_with_or_without_the_newer_check_results() {
        let portable = file("own", 5, Some("x"));
        let mut own = ashlar_state::read(&portable).unwrap();
        own.check_results = Some(json!([{"object_kind": "var", "config_addr": "var.a", "status": "pass"}]));
        let complete = ashlar_state::write(&own, "1.15.5").unwrap();
        assert_eq!([loss(&portable, &own), loss(&complete, &own)], [None, None]);
    }
}
