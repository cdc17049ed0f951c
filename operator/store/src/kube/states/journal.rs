//! Stores the journal in a Secret, which is created when the first record is written. It has no owner reference.
//!
//! Each append rewrites the Secret, so it must stay small. Above a size limit, its lines are *rolled*: they move into
//! further Secrets, called *chunks*. Each roll adds a *manifest* to the journal's Secret, with the names and checksums
//! of the new chunks. The lines that remain in the journal's Secret are the *tail*.
//!
//! Records that a saved state includes are dropped at the next write. Unless they are encrypted, the lines are plain text.

use std::collections::BTreeMap;

use ::kube::Client;
use ashlar_diag::Diags;
use ashlar_port::{Intent, Record};
use ashlar_state::Journal;
use k8s_openapi::{ByteString, api::core::v1::Secret};

use crate::{
    kube::{
        api::request::{OrDiags, StoreError, StoreResult},
        encryption::Content,
        lease::LockState,
        names::{Slot, managed_metadata},
        secrets::{
            chunks::{Chunks, Manifest, split},
            guarded::{Claimant, GuardedSecret},
        },
    },
    recovery::Checkpoint,
};

/// The key of the lines in the Secret's data.
const LINES: &str = "journal";
/// The key of the manifests of the rolled lines.
pub(crate) const ROLLED: &str = "rolled";
/// Above this size, the lines are rolled into chunks.
const MAX_TAIL_BYTES: usize = 700 * 1024;
/// How many times the lines can be rolled between two saves of the state. The next run has to read all rolled lines.
const MAX_ROLLED: usize = 64;

const READ_FAILED: &str = "Failed to read the journal";
pub(super) const SUMMARY: &str = "Failed to write the journal";

/// The lock holder's handle to the journal.
pub(super) struct JournalSecret {
    client: Client,
    slot: Slot,
    secret: GuardedSecret,
    journal: Journal,
    /// The chunks of the earlier lines, oldest first.
    rolled: Vec<Manifest>,
    /// The lines that have not been rolled into chunks.
    tail: Vec<u8>,
    /// Whether the Secret has obsolete records or uses an obsolete encryption key.
    is_stale: bool,
}

impl JournalSecret {
    /// Claims the journal's Secret, if there is one, so that earlier lock holders can no longer write it. Then reads
    /// the journal.
    pub(super) async fn claim(client: &Client, slot: &Slot, claimant: Claimant) -> Result<Self, Diags> {
        let secret = GuardedSecret::claim(client, slot.namespace(), template(slot), claimant)
            .await
            .or_diags(SUMMARY)?;
        let (journal, rolled) = read(client, slot, secret.secret()).await?;
        let tail = decrypt(slot, lines(secret.secret())).or_diags(SUMMARY)?;
        let claimed = Self {
            client: client.clone(),
            slot: slot.clone(),
            secret,
            journal,
            rolled,
            tail,
            is_stale: false,
        };

        let keep: Vec<&Manifest> = claimed.rolled.iter().collect();
        if claimed.secret.exists()
            && let Err(error) = claimed.chunks().sweep_fenced(&keep, &claimed.secret).await
        {
            tracing::warn!(%error, "failed to delete journal chunks left by earlier runs");
        }
        Ok(claimed)
    }

    pub(super) fn journal(&self) -> &Journal {
        &self.journal
    }

    pub(super) async fn append(&mut self, lock: &LockState, records: Vec<Record>) -> Result<(), Diags> {
        let new_lines = self.journal.lines(&records)?;
        self.write(lock, &new_lines).await?;
        self.journal.push(records);
        Ok(())
    }

    /// Drops the records that a saved state includes. The Secret changes only at its next write.
    pub(super) fn compact(&mut self, saved: &Checkpoint) -> Result<(), Diags> {
        self.journal.drop_covered(&saved.state, saved.covered);
        self.reset_tail()
    }

    /// Restarts the journal from the state whose digest is `state`. Only the `open` intents are retained, which record
    /// provider calls that have no known outcome. Later records get numbers above `number`. The Secret changes only at
    /// its next write.
    pub(super) fn rebase(&mut self, state: &str, open: &[Intent], number: u64) -> Result<(), Diags> {
        self.journal.rebase(state, open, number);
        self.reset_tail()
    }

    /// Makes the journal in memory the content of the next write, and determines whether the Secret differs from it.
    fn reset_tail(&mut self) -> Result<(), Diags> {
        self.tail = self.journal.bytes()?;
        self.rolled.clear();

        let secret = self.secret.secret();
        let is_stored = decrypt(&self.slot, lines(secret)).is_ok_and(|stored| stored == self.tail);
        let uses_active_key = self.slot.keyring().is_current(lines(secret));
        self.is_stale = lists_chunks(secret) || !is_stored || !uses_active_key;
        Ok(())
    }

    /// Rewrites the Secret if it is stale or has an owner reference. An earlier storage format set that reference, and
    /// every write removes it.
    pub(super) async fn flush(&mut self, lock: &LockState) -> Result<(), Diags> {
        let is_owned = self.secret.secret().metadata.owner_references.is_some();
        if self.secret.exists() && (self.is_stale || is_owned) {
            self.write(lock, &[]).await?;
        }
        Ok(())
    }

    fn chunks(&self) -> Chunks {
        chunks(&self.client, &self.slot)
    }

    /// Writes the Secret with additional lines, retrying during an API server outage. After a failure the journal in
    /// memory is unchanged, so the call can be repeated.
    async fn write(&mut self, lock: &LockState, new_lines: &[u8]) -> Result<(), Diags> {
        let mut retries = lock.retries();
        while let Err(error) = self.try_write(lock, new_lines).await {
            retries.wait_or_fail(error).await.or_diags(SUMMARY)?;
        }
        Ok(())
    }

    /// Makes one attempt to append `new_lines`. If the tail becomes too large, all of it is rolled into chunks first.
    async fn try_write(&mut self, lock: &LockState, new_lines: &[u8]) -> StoreResult<()> {
        let keyring = self.slot.keyring();
        let mut tail = [&self.tail, new_lines].concat();
        let mut rolled = self.rolled.clone();
        if tail.len() > MAX_TAIL_BYTES {
            if rolled.len() >= MAX_ROLLED {
                let object = self.slot.describe("Secret", &self.slot.journal());
                return Err(StoreError::unusable(
                    object,
                    "the journal has reached its size limit and cannot grow until the state is saved",
                ));
            }
            lock.check()?;
            let stored = keyring.encrypt(Content::Journal, std::mem::take(&mut tail))?;
            rolled.push(self.chunks().put(&split(&stored)).await?);
        }

        let list = serde_json::to_vec(&rolled)
            .map_err(|_| StoreError::unusable("the manifest", "JSON encoding failed"))?;
        let stored = keyring.encrypt(Content::Journal, tail.clone())?;
        let change = |secret: &mut Secret| {
            secret.metadata.owner_references = None;
            let data = secret.data.get_or_insert_with(BTreeMap::new);
            data.insert(LINES.to_owned(), ByteString(stored.clone()));
            if rolled.is_empty() {
                data.remove(ROLLED);
            } else {
                data.insert(ROLLED.to_owned(), ByteString(list.clone()));
            }
        };
        let had_chunks = lists_chunks(self.secret.secret());
        self.secret.update(|| lock.check(), change).await?;

        if had_chunks
            && rolled.is_empty()
            && let Err(error) = self.chunks().sweep_fenced(&[], &self.secret).await
        {
            tracing::warn!(%error, "failed to delete obsolete journal chunks");
        }

        self.tail = tail;
        self.rolled = rolled;
        self.is_stale = false;
        Ok(())
    }

    pub(super) async fn delete(mut self) -> StoreResult<()> {
        self.secret.delete().await?;
        self.chunks().sweep_fenced(&[], &self.secret).await
    }
}

/// The Secret before its first write.
pub(crate) fn template(slot: &Slot) -> Secret {
    Secret {
        metadata: managed_metadata(&slot.journal(), None),
        type_: Some("Opaque".to_owned()),
        ..Secret::default()
    }
}

pub(crate) fn chunks(client: &Client, slot: &Slot) -> Chunks {
    Chunks::new(client, slot.namespace(), slot.chunk_group("journal"), None)
}

fn decrypt(slot: &Slot, stored: &[u8]) -> StoreResult<Vec<u8>> {
    let object = slot.describe("Secret", &slot.journal());
    Ok(slot.keyring().decrypt(Content::Journal, &object, stored)?.into())
}

/// The chunks with the earlier lines of a journal.
pub(crate) fn rolled(slot: &Slot, secret: &Secret) -> StoreResult<Vec<Manifest>> {
    let Some(list) = secret.data.as_ref().and_then(|data| data.get(ROLLED)) else {
        return Ok(Vec::new());
    };
    let list: Option<Vec<Manifest>> = serde_json::from_slice(&list.0).ok();
    list.filter(|list| list.len() <= MAX_ROLLED).ok_or_else(|| {
        StoreError::unusable(
            slot.describe("Secret", &slot.journal()),
            "its list of chunks is corrupt",
        )
    })
}

fn lines(secret: &Secret) -> &[u8] {
    secret
        .data
        .as_ref()
        .and_then(|data| data.get(LINES))
        .map_or(&[], |lines| &lines.0)
}

fn lists_chunks(secret: &Secret) -> bool {
    secret.data.as_ref().is_some_and(|data| data.contains_key(ROLLED))
}

/// Reads the journal that this Secret holds, and the manifests of its rolled lines.
pub(super) async fn read(
    client: &Client,
    slot: &Slot,
    secret: &Secret,
) -> Result<(Journal, Vec<Manifest>), Diags> {
    let mut bytes = Vec::new();
    let rolled = rolled(slot, secret).or_diags(READ_FAILED)?;
    for manifest in &rolled {
        let stored = chunks(client, slot)
            .get(manifest)
            .await
            .or_diags(READ_FAILED)?
            .concat();
        bytes.extend(decrypt(slot, &stored).or_diags(READ_FAILED)?);
    }
    bytes.extend(decrypt(slot, lines(secret)).or_diags(READ_FAILED)?);

    let (journal, _) = Journal::read(&bytes)?;
    Ok((journal, rolled))
}
