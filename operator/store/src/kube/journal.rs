//! The journal in a Secret.
//!
//! Each append replaces the Secret, so what it holds is kept small: beyond a limit it rolls into chunks, and what the
//! saved state covers is left out the next time something is written. Lines stay readable to people. The first record
//! creates it. Like the chunks of a state, it has no owner reference.

use std::collections::BTreeMap;

use ::kube::Client;
use ashlar_diag::Diags;
use ashlar_port::{Intent, Record};
use ashlar_state::Journal;
use k8s_openapi::{ByteString, api::core::v1::Secret};

use super::{
    call::Fault,
    chunks::{Chunks, Manifest, split},
    encryption::Content,
    guarded::{Claimant, Guarded},
    lease::Shared,
    names::{Slot, ours},
};
use crate::recovery::Saved;

const LINES: &str = "journal";
pub(super) const ROLLED: &str = "rolled";
/// How much the Secret itself may hold.
const ROLL: usize = 700 * 1024;
/// How often it may roll before the state must be saved: what is rolled is read in whole at the next start.
const MAX_ROLLED: usize = 64;

pub(super) const SUMMARY: &str = "Failed to write the journal";

/// The journal as its one writer has it.
pub(super) struct JournalSecret {
    client: Client,
    slot: Slot,
    secret: Guarded,
    journal: Journal,
    rolled: Vec<Manifest>,
    /// The lines that are, or are to be, in the Secret itself.
    tail: Vec<u8>,
    /// Does the Secret hold what may be left out?
    behind: bool,
}

impl JournalSecret {
    /// Claims the journal, if there is one, and reads it.
    pub(super) async fn claim(client: &Client, slot: &Slot, claimant: Claimant) -> Result<Self, Diags> {
        let fault = |fault: Fault| fault.diags(SUMMARY);
        let secret = Guarded::claim(client, slot.namespace(), template(slot), claimant)
            .await
            .map_err(fault)?;
        let (journal, rolled) = read(client, slot, secret.secret()).await?;
        let tail = decrypt(slot, lines(secret.secret())).map_err(fault)?;
        let claimed = Self {
            client: client.clone(),
            slot: slot.clone(),
            secret,
            journal,
            rolled,
            tail,
            behind: false,
        };
        let keep: Vec<&Manifest> = claimed.rolled.iter().collect();
        if claimed.secret.exists()
            && let Err(error) = claimed.chunks().sweep_fenced(&keep, &claimed.secret).await
        {
            tracing::warn!(%error, "failed to delete journal chunks left by earlier runs");
        }
        Ok(claimed)
    }

    /// What it says.
    pub(super) fn journal(&self) -> &Journal {
        &self.journal
    }

    /// Adds records.
    pub(super) async fn append(&mut self, lock: &Shared, records: Vec<Record>) -> Result<(), Diags> {
        let more = self.journal.lines(&records)?;
        self.write(lock, &more).await?;
        self.journal.push(records);
        Ok(())
    }

    /// Notes that a saved state contains these records; the Secret follows when it is written next.
    pub(super) fn saved(&mut self, saved: &Saved) -> Result<(), Diags> {
        self.journal.drop_covered(&saved.state, saved.covered);
        self.begin_anew()
    }

    /// Notes that the state with this digest contains all there is to know but for these intents; the Secret follows when
    /// it is written next. Numbers go on from `number` at least.
    pub(super) fn rebase(&mut self, state: &str, open: &[Intent], number: u64) -> Result<(), Diags> {
        self.journal.rebase(state, open, number);
        self.begin_anew()
    }

    fn begin_anew(&mut self) -> Result<(), Diags> {
        self.tail = self.journal.bytes()?;
        self.rolled.clear();
        let secret = self.secret.secret();
        let is_stored = decrypt(&self.slot, lines(secret)).is_ok_and(|stored| stored == self.tail);
        self.behind = lists_chunks(secret) || !is_stored || !self.slot.keyring().is_current(lines(secret));
        Ok(())
    }

    /// Brings the Secret, if there is one, up to what was noted. This also removes the owner reference of format 1.
    pub(super) async fn settle(&mut self, lock: &Shared) -> Result<(), Diags> {
        let is_owned = self.secret.secret().metadata.owner_references.is_some();
        if self.secret.exists() && (self.behind || is_owned) {
            self.write(lock, &[]).await?;
        }
        Ok(())
    }

    fn chunks(&self) -> Chunks {
        chunks(&self.client, &self.slot)
    }

    /// Writes the Secret with more lines, and waits out an outage of the API server. On failure nothing is changed here, so that it
    /// can be tried again.
    async fn write(&mut self, lock: &Shared, more: &[u8]) -> Result<(), Diags> {
        let mut patience = lock.retries();
        loop {
            match self.try_write(lock, more).await {
                Ok(()) => return Ok(()),
                Err(fault) => patience
                    .again(fault)
                    .await
                    .map_err(|fault| fault.diags(SUMMARY))?,
            }
        }
    }

    async fn try_write(&mut self, lock: &Shared, more: &[u8]) -> Result<(), Fault> {
        let mut tail = [&self.tail, more].concat();
        let (mut rolled, keyring) = (self.rolled.clone(), self.slot.keyring());
        if tail.len() > ROLL {
            if rolled.len() >= MAX_ROLLED {
                let what = self.slot.tell("Secret", &self.slot.journal());
                return Err(Fault::damaged(
                    what,
                    "the journal has reached its size limit and cannot grow until the state is saved",
                ));
            }
            lock.check()?;
            let stored = keyring.encrypt(Content::Journal, std::mem::take(&mut tail))?;
            rolled.push(self.chunks().put(&split(&stored)).await?);
        }
        let list = serde_json::to_vec(&rolled)
            .map_err(|_| Fault::damaged("the manifest", "JSON encoding failed"))?;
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
        let had = lists_chunks(self.secret.secret());
        self.secret.update(|| lock.check(), change).await?;
        if had
            && rolled.is_empty()
            && let Err(error) = self.chunks().sweep_fenced(&[], &self.secret).await
        {
            tracing::warn!(%error, "failed to delete obsolete journal chunks");
        }
        self.tail = tail;
        self.rolled = rolled;
        self.behind = false;
        Ok(())
    }

    /// Removes the journal for good.
    pub(super) async fn delete(mut self) -> Result<(), Fault> {
        self.secret.delete().await?;
        self.chunks().sweep_fenced(&[], &self.secret).await
    }
}

/// The Secret before its first write.
pub(super) fn template(slot: &Slot) -> Secret {
    Secret {
        metadata: ours(&slot.journal(), None),
        type_: Some("Opaque".to_owned()),
        ..Secret::default()
    }
}

pub(super) fn chunks(client: &Client, slot: &Slot) -> Chunks {
    Chunks::new(client, slot.namespace(), slot.chunks("journal"), None)
}

fn decrypt(slot: &Slot, stored: &[u8]) -> Result<Vec<u8>, Fault> {
    let what = slot.tell("Secret", &slot.journal());
    Ok(slot.keyring().decrypt(Content::Journal, &what, stored)?.into())
}

/// The chunks with the earlier lines of a journal.
pub(super) fn rolled(slot: &Slot, secret: &Secret) -> Result<Vec<Manifest>, Fault> {
    let Some(list) = secret.data.as_ref().and_then(|data| data.get(ROLLED)) else {
        return Ok(Vec::new());
    };
    let list: Option<Vec<Manifest>> = serde_json::from_slice(&list.0).ok();
    list.filter(|list| list.len() <= MAX_ROLLED).ok_or_else(|| {
        Fault::damaged(
            slot.tell("Secret", &slot.journal()),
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

/// Reads the journal that this Secret holds.
pub(super) async fn read(
    client: &Client,
    slot: &Slot,
    secret: &Secret,
) -> Result<(Journal, Vec<Manifest>), Diags> {
    let fault = |fault: Fault| fault.diags("Failed to read the journal");
    let mut bytes = Vec::new();
    let rolled = rolled(slot, secret).map_err(fault)?;
    for manifest in &rolled {
        let stored = chunks(client, slot).get(manifest).await.map_err(fault)?.concat();
        bytes.extend(decrypt(slot, &stored).map_err(fault)?);
    }
    bytes.extend(decrypt(slot, lines(secret)).map_err(fault)?);
    Ok((Journal::read(&bytes)?.0, rolled))
}
