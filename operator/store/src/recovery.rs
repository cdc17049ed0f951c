//! Combines a saved state with the journal of an interrupted run.
//!
//! The journal has an *intent* before each change and an *outcome* after it. Replaying the outcomes recovers the
//! changes that were not saved. An intent without an outcome is an *uncertain change*.

use ashlar_diag::{Diag, Diags};
use ashlar_port::{Intent, Record, Subject};
use ashlar_state::{Journal, State, replay, uncertain_changes};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::lock_info::TERRAFORM_VERSION;

/// The Workspace that owns a state. A stored format.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StateOwner {
    /// The Workspace's name.
    pub name: String,
    /// The Workspace's UID, which distinguishes it from a recreated one with the same name.
    pub uid: String,
}

/// Describes an earlier version of a state. A stored format.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ArchivedState {
    /// The lineage of the state.
    pub lineage: String,
    /// Its serial.
    pub serial: u64,
    /// The number of its resource instances.
    pub resource_count: usize,
    /// When it was archived, in RFC 3339 format.
    pub archived_at: String,
}

/// Identifies an Operation whose change has been saved in the state. A stored format.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CompletedOperation {
    /// The Operation's name. Unlike the UID, it stays the same if the object is restored from a backup.
    pub name: String,
    /// Its UID.
    pub uid: String,
}

/// A state after its journal has been replayed, with its stored metadata.
#[derive(Clone, Debug, Default)]
pub struct Recovered {
    /// The saved state plus all later outcomes. Replaying does not change the serial.
    pub state: State,
    /// Whether the journal added unsaved changes. Always false after opening a store, which saves them.
    pub changed: bool,
    /// Changes that started but have no recorded outcome. Each run receives them until a refresh, an import or a user
    /// resolves them.
    pub uncertain: Vec<Intent>,
    /// The digest of the last plan whose apply started. Its approval is consumed.
    pub begun: Option<String>,
    /// The owning Workspace. While it exists, no other Workspace may use the state.
    pub owner: Option<StateOwner>,
    /// The Workspace's own data, which it stored with `KubeStore::set_record`. The store does not interpret this text.
    pub record: Option<String>,
    /// The last Operations that changed the state, newest first.
    pub operations: Vec<CompletedOperation>,
    /// The earlier versions of the state, newest first. The list was recorded when the history was last updated.
    pub history: Vec<ArchivedState>,
    /// The name of the key that encrypts the state, its journal and its history.
    pub encryption_key: Option<String>,
    /// Whether some stored data does not use the active key. Opening the store rewrites it.
    pub needs_reencryption: bool,
    /// Warnings about recovered and uncertain changes.
    pub warnings: Diags,
}

/// A state that was read without a lock, for export.
pub struct PulledState {
    /// The decoded state and its metadata.
    pub recovered: Recovered,
    /// The state file, including recovered changes. `None` if there is no state.
    pub bytes: Option<Vec<u8>>,
}

impl PulledState {
    /// `stored` is the state file as it was read. It is encoded again only if the journal has added changes.
    pub(crate) fn new(mut recovered: Recovered, stored: Option<Vec<u8>>) -> Result<Self, Diags> {
        let bytes = recovered.take_unsaved()?.or(stored);
        Ok(Self { recovered, bytes })
    }
}

/// Records how much of the journal a saved state includes.
pub(crate) struct Checkpoint {
    /// The state's digest.
    pub(crate) state: String,
    /// The number of the last journal record that the state includes, or *covers*.
    pub(crate) covered: u64,
}

/// The digest by which a journal identifies a state file.
pub(crate) fn digest(bytes: &[u8]) -> String {
    hex::encode(Sha256::digest(bytes))
}

/// Like [`digest`], for a state file that is passed on to `sink` in pieces.
#[cfg(unix)]
pub(crate) fn digest_streamed(
    encode: ashlar_port::StateEncoder,
    mut sink: impl FnMut(&[u8]),
) -> Result<String, Diags> {
    let mut hasher = Sha256::new();
    encode(&mut |piece: &[u8]| {
        hasher.update(piece);
        sink(piece);
    })?;
    Ok(hex::encode(hasher.finalize()))
}

/// Replays the journal over the state file `bytes`, if the journal or the checkpoint names that file's digest. If
/// neither does, another tool has replaced the state, and the unsaved changes are reported as uncertain instead.
pub(crate) fn recover(
    bytes: Option<&[u8]>,
    journal: &Journal,
    checkpoint: Option<&Checkpoint>,
) -> Result<Recovered, Diags> {
    let saved = match bytes {
        Some(bytes) if !bytes.is_empty() => ashlar_state::read(bytes)?,
        _ => State::default(),
    };
    if journal.is_empty() {
        return Ok(Recovered {
            state: saved,
            ..Recovered::default()
        });
    }

    let digest = digest(bytes.unwrap_or_default());
    let covered = journal.covered_by(&digest).or_else(|| {
        let checkpoint = checkpoint.filter(|checkpoint| checkpoint.state == digest)?;
        Some(checkpoint.covered)
    });
    match covered {
        Some(covered) => recover_by_replay(saved, &journal.since(covered)),
        // Neither names this state file. Skip the records that an earlier save is known to have included.
        None => {
            let known = checkpoint.map_or(0, |checkpoint| checkpoint.covered);
            let covered = known.max(journal.covered());
            recover_replaced(saved, &journal.since(covered))
        }
    }
}

/// Handles a state that another tool wrote after the interrupted run. That tool may have imported, reverted or repeated
/// the unsaved changes, so they are reported as uncertain instead of replayed.
fn recover_replaced(saved: State, records: &[Record]) -> Result<Recovered, Diags> {
    let uncertain = uncertain_changes(&saved, records)?;
    let mut warnings = Diags::new();
    if !uncertain.is_empty() {
        warnings.push(Diag::warning(
            "State modified after an interrupted run",
            format!(
                "An earlier run stopped before saving the state, and another client has written the state \
                 since. These changes may be out of date and were not recovered: {}. A refresh updates the \
                 resources that are in the state. Check the other remote objects manually.",
                describe_changes(&uncertain)
            ),
        ));
    }

    Ok(Recovered {
        state: saved,
        uncertain,
        warnings,
        ..Recovered::default()
    })
}

/// Lists the changes for a message.
pub(crate) fn describe_changes(intents: &[Intent]) -> String {
    let changes: Vec<String> = intents
        .iter()
        .map(|Intent { subject, action }| match subject {
            Subject::Object(address, Some(key)) => format!("{address} (deposed {key}, {action})"),
            Subject::Object(address, None) => format!("{address} ({action})"),
            Subject::Action(invoked) => invoked.to_string(),
        })
        .collect();
    changes.join(", ")
}

/// Applies the outcomes in `records` to `saved`, and adds warnings about recovered and uncertain changes.
fn recover_by_replay(saved: State, records: &[Record]) -> Result<Recovered, Diags> {
    let (state, uncertain) = replay(saved.clone(), records)?;

    let mut warnings = Diags::new();
    let changed = !ashlar_state::same_content(&saved, &state);
    if changed {
        warnings.push(Diag::warning(
            "State recovered from the journal",
            "An earlier run stopped before saving the state. Its completed changes were recovered from the \
             journal.",
        ));
    }
    if !uncertain.is_empty() {
        warnings.push(Diag::warning(
            "Changes with unknown outcome",
            format!(
                "An earlier run stopped during these changes, so their outcome is unknown: {}. A refresh \
                 updates the resources that are in the state. Check other remote objects and the effects \
                 of actions manually. Interrupted actions are not retried automatically.",
                describe_changes(&uncertain)
            ),
        ));
    }

    Ok(Recovered {
        state,
        changed,
        uncertain,
        warnings,
        ..Recovered::default()
    })
}

impl Recovered {
    /// If the journal added changes, clears `changed`, increments the serial and returns the new state file.
    ///
    /// Terraform does not read the journal, so it sees those changes only after the caller has saved that file.
    pub(crate) fn take_unsaved(&mut self) -> Result<Option<Vec<u8>>, Diags> {
        if !std::mem::take(&mut self.changed) {
            return Ok(None);
        }

        if self.state.lineage.is_empty() {
            // The run was interrupted before its first save, so its plan's lineage was never stored.
            self.state.lineage = uuid::Uuid::new_v4().to_string();
        }
        self.state.serial += 1;
        ashlar_state::write(&self.state, TERRAFORM_VERSION).map(Some)
    }
}
