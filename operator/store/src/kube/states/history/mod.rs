//! Earlier versions of a state. Each is stored in a Secret of its own, which is called an *entry*. A version that is
//! too large for one Secret is split across further Secrets, its *chunks*. Only the holder of the state lock writes
//! entries and chunks.
//!
//! A holder can be paused and lose its lock to a *successor*. Each function that changes the history therefore takes
//! `claimed`, the state Secret, and fails if a successor has claimed it.

mod retry;
mod write;

use std::{cmp::Reverse, collections::BTreeMap};

use ::kube::{
    Api, Client,
    api::{ListParams, ObjectMeta},
};
use ashlar_diag::Diags;
use ashlar_state::State;
use jiff::Timestamp;
use k8s_openapi::api::core::v1::Secret;

pub use self::retry::Attempt;
pub(super) use self::retry::Purpose;
use self::retry::{Need, has_same_objects, need_of_repeat};
use super::state::decode;
use crate::{
    ArchivedState,
    kube::{
        api::{
            listing::{annotation, label},
            request::{OrDiags, StoreResult, Verb, list_metadata, remove, with_retries},
        },
        names::{GROUP, Slot, short_hash},
        secrets::{
            blob,
            chunks::Chunks,
            guarded::{GuardedSecret, into_entry, remove_version},
        },
    },
};

const READ_FAILED: &str = "Failed to read the state history";
/// The key of the state file in an entry's data.
const KEY: &str = "state";
/// The label that selects the entries of one state, and their chunks.
const LABEL: &str = "ashlar.dev/history-of";
const SUFFIX_LABEL: &str = "ashlar.dev/state-suffix";
/// The annotation with the [`ArchivedState`].
const DESCRIPTION: &str = "ashlar.dev/archived-state";
/// The annotation with the [`Purpose`].
const PURPOSE: &str = "ashlar.dev/archived-for";
/// The annotation that marks an entry whose state is stored in chunks.
const CHUNKED: &str = "ashlar.dev/chunked";

/// The earlier versions of one state.
pub struct History {
    client: Client,
    api: Api<Secret>,
    slot: Slot,
}

/// The metadata of the Secret that holds one version.
struct Entry {
    name: String,
    state: ArchivedState,
    purpose: Option<Purpose>,
    is_chunked: bool,
    /// The Secret's resource version when it was listed, or `None` for a new entry.
    resource_version: Option<String>,
}

/// A state that is about to be replaced.
pub(crate) struct Version<'a> {
    pub(super) state: &'a State,
    pub(super) bytes: &'a [u8],
    pub(super) purpose: Purpose,
    /// Whether the apply follows a failed one, or only repeats changes that always return.
    pub(super) may_repeat: bool,
}

impl History {
    /// Opens the history of the state in `slot`. To read encrypted versions, the slot needs a keyring.
    pub fn new(client: &Client, slot: &Slot) -> Self {
        Self {
            client: client.clone(),
            api: slot.secrets(client),
            slot: slot.clone(),
        }
    }

    /// The available versions, newest first.
    pub async fn list(&self) -> Result<Vec<ArchivedState>, Diags> {
        let (entries, _) = self.entries().await.or_diags(READ_FAILED)?;
        Ok(entries.into_iter().map(|entry| entry.state).collect())
    }

    /// The state file of a version.
    pub async fn load(&self, state: &ArchivedState) -> Result<Vec<u8>, Diags> {
        self.read(&self.name(state)).await.or_diags(READ_FAILED)
    }

    /// Adds the version `added`, unless [`Self::needs_entry`] skips it, and deletes all but the newest `limit` versions.
    /// Returns the versions that remain.
    pub(crate) async fn archive(
        &self,
        added: Option<Version<'_>>,
        limit: usize,
        claimed: &GuardedSecret,
    ) -> StoreResult<Vec<ArchivedState>> {
        let mut entries = self.entries_without_orphans(claimed).await?;

        if let Some(version) = added
            && self.needs_entry(&version, entries.first()).await
        {
            let state = ArchivedState {
                lineage: version.state.lineage.clone(),
                serial: version.state.serial,
                resource_count: version.state.objects().count(),
                archived_at: ashlar_clock::now().to_string(),
            };
            let name = self.name(&state);
            // An entry with the same lineage and serial is overwritten.
            let replaced = entries
                .iter()
                .position(|entry| entry.name == name)
                .map(|index| entries.remove(index));
            let entry = Entry {
                name,
                state,
                purpose: Some(version.purpose),
                is_chunked: replaced.as_ref().is_some_and(|entry| entry.is_chunked),
                resource_version: replaced.and_then(|entry| entry.resource_version),
            };
            self.write(&entry, version.bytes, claimed).await?;
            entries.insert(0, entry);
        }

        for entry in entries.iter().skip(limit) {
            // The entry is deleted after its chunks, so that the next call repeats an interrupted deletion.
            if entry.is_chunked {
                self.chunks(&entry.name).sweep_fenced(&[], claimed).await?;
            }
            claimed.confirm_claim().await?;
            remove_version(&self.api, &entry.name, entry.resource_version.clone()).await?;
        }
        Ok(entries.into_iter().take(limit).map(|entry| entry.state).collect())
    }

    /// Whether `version` must be archived. It always must, unless the apply may repeat the previous one. If every retry of a
    /// failing change added an entry, the history would soon lose the state from before that change.
    async fn needs_entry(&self, version: &Version<'_>, newest: Option<&Entry>) -> bool {
        let Some(newest) = newest else {
            return true;
        };
        let continues_newest =
            newest.state.lineage == version.state.lineage && newest.state.serial <= version.state.serial;
        if !version.may_repeat || !continues_newest {
            return true;
        }

        match need_of_repeat(newest.purpose.as_ref(), &version.purpose) {
            Need::Always => true,
            Need::Never => false,
            Need::IfObjectsDiffer => {
                let bytes = self.load(&newest.state).await;
                match bytes.and_then(|bytes| ashlar_state::read(&bytes)) {
                    Ok(archived) => !has_same_objects(&archived, version.state),
                    // An unreadable entry cannot serve as a backup, so a new one is needed.
                    Err(_) => true,
                }
            }
        }
    }

    /// Rewrites each readable version with the active key.
    ///
    /// Versions that already use that key are rewritten too, which changes their resource versions. A delayed write by
    /// an earlier lock holder, which may use another key, then fails with a conflict.
    pub(super) async fn reencrypt(&self, claimed: &GuardedSecret) -> StoreResult<()> {
        for entry in self.entries_without_orphans(claimed).await? {
            match self.read(&entry.name).await {
                Ok(bytes) => self.write(&entry, &bytes, claimed).await?,
                Err(error) if error.is_unreadable() => {
                    tracing::warn!(%error, "skipping an earlier state that cannot be read");
                }
                Err(error) => return Err(error),
            }
        }
        Ok(())
    }

    /// The name prefix of the entries, and the value of their label.
    fn group(&self) -> String {
        let hash = short_hash(&[self.slot.workspace_label(), self.slot.suffix()]);
        format!("ashlar-history-{hash}")
    }

    fn name(&self, state: &ArchivedState) -> String {
        let lineage = short_hash(&[&state.lineage]);
        format!("{}-{lineage:.8}-{}", self.group(), state.serial)
    }

    fn chunks(&self, name: &str) -> Chunks {
        let group = self.slot.chunk_group(name);
        Chunks::new(&self.client, self.slot.namespace(), group, None).with_labels(self.labels())
    }

    /// The labels of the versions and of their chunks.
    fn labels(&self) -> BTreeMap<String, String> {
        BTreeMap::from([
            (LABEL.to_owned(), self.group()),
            (SUFFIX_LABEL.to_owned(), self.slot.suffix().to_owned()),
        ])
    }

    /// Lists the entries, and deletes the chunks that belong to none of them (the *orphans*).
    async fn entries_without_orphans(&self, claimed: &GuardedSecret) -> StoreResult<Vec<Entry>> {
        let (entries, orphans) = self.entries().await?;
        // The chunks of a successor's unfinished write look like orphans.
        if !orphans.is_empty() {
            claimed.confirm_claim().await?;
        }
        for name in orphans {
            remove(&self.api, &name).await?;
        }
        Ok(entries)
    }

    /// Lists the entries, newest first. Also returns the names of the *orphans*: chunks that an interrupted write has
    /// left without an entry.
    async fn entries(&self) -> StoreResult<(Vec<Entry>, Vec<String>)> {
        let params = ListParams::default().labels(&format!("{LABEL}={}", self.group()));
        let secrets = list_metadata(&self.api, &params).await?;

        let mut entries: Vec<Entry> = secrets
            .iter()
            .filter_map(|secret| self.parse_entry(secret))
            .collect();
        entries.sort_by_cached_key(|entry| {
            let archived_at = entry.state.archived_at.parse::<Timestamp>().ok();
            Reverse((archived_at, entry.state.serial))
        });

        let used_groups: Vec<String> = entries
            .iter()
            .filter(|entry| entry.is_chunked)
            .map(|entry| self.slot.chunk_group(&entry.name))
            .collect();
        let is_unused = |group: &str| !used_groups.iter().any(|used| used == group);
        let orphans = secrets
            .iter()
            .filter(|secret| label(secret, GROUP).is_some_and(is_unused))
            .filter_map(|secret| secret.name.clone())
            .collect();
        Ok((entries, orphans))
    }

    /// Returns `None` for a chunk, and for a Secret whose name does not match its description.
    fn parse_entry(&self, secret: &ObjectMeta) -> Option<Entry> {
        let state = serde_json::from_str(annotation(secret, DESCRIPTION)?).ok()?;
        Some(Entry {
            name: secret.name.clone().filter(|name| *name == self.name(&state))?,
            purpose: annotation(secret, PURPOSE).and_then(|text| serde_json::from_str(text).ok()),
            is_chunked: annotation(secret, CHUNKED).is_some(),
            resource_version: secret.resource_version.clone(),
            state,
        })
    }

    /// The state file in an entry.
    async fn read(&self, name: &str) -> StoreResult<Vec<u8>> {
        let object = self.slot.describe("Secret", name);
        let secret = with_retries(Verb::Read, &object, || self.api.get(name)).await?;
        let value = into_entry(secret, KEY);
        let (stored, _) = blob::load(&self.chunks(name), &object, &value).await?;
        decode(&self.slot, &object, &stored)
    }
}
