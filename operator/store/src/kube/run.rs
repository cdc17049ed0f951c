//! The store of one run in the cluster: state and journal, written under a lock.

use std::sync::{
    Arc, OnceLock,
    atomic::{AtomicBool, Ordering},
};

use ::kube::{Api, Client};
use ashlar_diag::{Diag, Diags};
use ashlar_port::{Intent, Record, RunStore};
use ashlar_state::State;
use async_trait::async_trait;
use k8s_openapi::api::core::v1::Secret;
use serde::de::DeserializeOwned;
use tokio::sync::Mutex;

use super::{
    call::{Fault, persist},
    guarded::{Claimant, annotation},
    history::{Attempt, History, Purpose, Version},
    journal::{self, JournalSecret},
    lease::{Lock, Shared, lost},
    names::{BEGUN, HISTORY, OPERATIONS, OWNER, RECORD, REENCRYPTING, Slot, UNCERTAIN},
    state::{self, Notes, StateSecret},
    stored_keys::{key_reference, state_metadata, with_stored_keys},
};
use crate::{
    CompletedOperation, Pulled, Recovered, StateOwner,
    recovery::{Saved, digest, list, recover},
};

const SAVING: &str = "Failed to save state";
const READING: &str = "Failed to read state";
/// How often a state that is being written to is read before what was found must do.
const LOOKS: u32 = 5;
/// How much is told of changes with unknown outcome: annotations are small.
const LONGEST_NOTE: usize = 4096;
/// How many completed Operations a state records.
const MAX_OPERATIONS: usize = 100;

/// State and journal, as the holder of the lock has them. They have locks of their own: a save that takes long must not
/// keep a record waiting.
pub struct KubeStore {
    lock: Arc<Shared>,
    owner: Option<StateOwner>,
    state: Mutex<StateSecret>,
    journal: Mutex<JournalSecret>,
    history: History,
    /// Whether the state Secret exists. Reading this does not wait for a save.
    exists: AtomicBool,
    record: OnceLock<String>,
    /// The number of the last record before this run.
    before: u64,
}

impl KubeStore {
    /// Claims state and journal for the holder of the lock, and reads them. What the journal of a broken run adds to the
    /// state is saved. `owner` is the workspace: the state names it once it was applied to.
    pub async fn open(
        client: &Client,
        lock: &Lock,
        owner: Option<StateOwner>,
    ) -> Result<(Self, Recovered), Diags> {
        let shared = lock.shared();
        let unreadable = |fault: Fault| fault.diags(READING);
        let metadata = match lock.slot().has_keyring() {
            true => None,
            false => state_metadata(client, lock.slot()).await.map_err(unreadable)?,
        };
        let slot = &*with_stored_keys(client, lock.slot(), metadata.as_ref())
            .await
            .map_err(unreadable)?;
        let claimant = Claimant {
            fence: shared.fence(),
            is_new: !shared.was_opened.load(Ordering::SeqCst),
        };
        // The journal first: an earlier holder that is still about must not add to it once the state was read.
        let mut journal = JournalSecret::claim(client, slot, claimant).await?;
        let (mut state, mut bytes) = StateSecret::claim(client, slot, claimant)
            .await
            .map_err(unreadable)?;
        shared.was_opened.store(true, Ordering::SeqCst);
        let noted = state::saved(slot, state.secret());
        let mut recovered = recover(bytes.as_deref(), journal.journal(), noted.as_ref())?;
        if state.needs_reencryption {
            // While any part is encrypted, an annotation must name the Secret with its key.
            let mut notes = vec![(REENCRYPTING, Some("true".to_owned()))];
            notes.extend(
                key_reference(&state.secret().metadata)
                    .is_none()
                    .then(|| state::encryption_note(slot)),
            );
            state.note(&shared, &notes).await.map_err(|fault| tell(&fault))?;
        }
        // A journal that was removed counts on from what the state says.
        let number = noted
            .map_or(0, |noted| noted.covered)
            .max(journal.journal().last());
        let mut stored = digest(bytes.as_deref().unwrap_or_default());
        if let Some(unsaved) = recovered.unsaved()? {
            stored = digest(&unsaved);
            let saved = Saved {
                state: stored.clone(),
                covered: number,
            };
            let written = state.write(&shared, &unsaved, &saved, &[]).await;
            written.map_err(|fault| tell(&fault))?;
            // It already uses the active key.
            bytes = None;
        }
        journal.rebase(&stored, &recovered.uncertain, number)?;
        let history = History::new(client, slot);
        if state.needs_reencryption {
            journal.settle(&shared).await?;
            let saved = Saved {
                state: stored,
                covered: journal.journal().last(),
            };
            let rewritten = async {
                if let Some(bytes) = bytes {
                    state.write(&shared, &bytes, &saved, &[]).await?;
                }
                history.reencrypt(state.claimed()).await?;
                state
                    .note(&shared, &[state::encryption_note(slot), (REENCRYPTING, None)])
                    .await
            };
            rewritten.await.map_err(|fault| tell(&fault))?;
        }
        mark(&mut recovered, state.secret());
        let opened = Self {
            history,
            lock: shared,
            owner,
            exists: state.exists().into(),
            record: OnceLock::new(),
            before: journal.journal().last(),
            state: Mutex::new(state),
            journal: Mutex::new(journal),
        };
        Ok((opened, recovered))
    }

    /// Sets a text that [`Self::begin`] and [`Self::claim`] store with the state. Only the first call has an effect.
    pub fn set_record(&self, record: String) {
        self.record.get_or_init(|| record);
    }

    /// Records that the apply of this plan begins, which consumes its approval, and that the Workspace owns the state.
    pub async fn begin(&self, digest: &str) -> Result<(), Diags> {
        let mut notes = self.ownership();
        notes.push((BEGUN, Some(digest.to_owned())));
        self.note(&notes).await
    }

    /// Adds the stored state, which `current` describes, to its history. Only the newest `limit` versions are retained.
    pub async fn archive(&self, current: &State, limit: usize) -> Result<(), Diags> {
        self.update_history(None, current, limit).await
    }

    /// Like [`Self::archive`], but adds nothing if the attempt continues a failed change whose prior state is the newest version.
    pub async fn archive_before(
        &self,
        attempt: &Attempt,
        current: &State,
        limit: usize,
    ) -> Result<(), Diags> {
        self.update_history(Some(attempt), current, limit).await
    }

    async fn update_history(
        &self,
        attempt: Option<&Attempt>,
        current: &State,
        limit: usize,
    ) -> Result<(), Diags> {
        let failed = |fault: Fault| fault.diags("Failed to update the state history");
        let mut state = self.state.lock().await;
        let bytes = match limit {
            0 => None,
            _ => state.read().await.map_err(failed)?,
        };
        if bytes.is_none() && annotation(state.secret(), HISTORY).is_none() {
            return Ok(());
        }
        self.lock.check().map_err(failed)?;
        let added = bytes.as_deref().map(|bytes| Version {
            state: current,
            bytes,
            purpose: Purpose {
                workspace: self.owner.as_ref().map(|owner| owner.uid.clone()),
                change: attempt.map(|attempt| attempt.change.clone()),
            },
            follows_failure: attempt.is_some_and(|attempt| attempt.follows_failure),
        });
        let retained = self
            .history
            .archive(added, limit, state.claimed())
            .await
            .map_err(failed)?;
        let index = (!retained.is_empty()).then(|| serde_json::json!(retained).to_string());
        state.note(&self.lock, &[(HISTORY, index)]).await.map_err(failed)
    }

    /// Like [`RunStore::save`], but records in the same write that this Operation produced the state.
    pub async fn save_operation(
        &self,
        state: &[u8],
        covered: usize,
        operation: CompletedOperation,
    ) -> Result<(), Diags> {
        let mut completed: Vec<CompletedOperation> =
            parse(self.state.lock().await.secret(), OPERATIONS).unwrap_or_default();
        completed.insert(0, operation);
        completed.truncate(MAX_OPERATIONS);
        self.save_with(
            state,
            covered,
            &[(OPERATIONS, Some(serde_json::json!(completed).to_string()))],
        )
        .await
    }

    /// Like [`RunStore::save`], but replaces the record in the same write.
    pub async fn save_with_record(&self, state: &[u8], covered: usize, record: String) -> Result<(), Diags> {
        self.save_with(state, covered, &[(RECORD, Some(record))]).await
    }

    /// Records that the Workspace owns the state, if there is one.
    pub async fn claim(&self) -> Result<(), Diags> {
        let notes = self.ownership();
        let state = self.state.lock().await;
        let is_due = state.exists()
            && notes
                .iter()
                .any(|(key, value)| annotation(state.secret(), key) != value.as_deref());
        drop(state);
        if is_due { self.note(&notes).await } else { Ok(()) }
    }

    /// Stores the record and the owner now. Without a state, this creates a Secret that holds only them.
    pub async fn save_record(&self) -> Result<(), Diags> {
        self.note(&self.ownership()).await
    }

    fn ownership(&self) -> Vec<(&'static str, Option<String>)> {
        let owner = self
            .owner
            .as_ref()
            .and_then(|owner| serde_json::to_string(owner).ok());
        let notes = [(OWNER, owner), (RECORD, self.record.get().cloned())];
        notes.into_iter().filter(|(_, value)| value.is_some()).collect()
    }

    pub(super) async fn note(&self, notes: &Notes<'_>) -> Result<(), Diags> {
        let mut state = self.state.lock().await;
        let noted = state.note(&self.lock, notes).await;
        self.remember(&state);
        noted.map_err(|fault| tell(&fault))
    }

    /// Ends the run: leaves out of the journal what is saved. A store that is dropped instead loses nothing.
    pub async fn close(self) -> Result<(), Diags> {
        self.settle().await
    }

    async fn settle(&self) -> Result<(), Diags> {
        if !self.exists.load(Ordering::SeqCst) {
            return Ok(());
        }
        let mut journal = self.journal.lock().await;
        journal.settle(&self.lock).await?;
        let settled = journal.journal().is_empty();
        drop(journal);
        let noted = annotation(self.state.lock().await.secret(), UNCERTAIN).is_some();
        if settled && noted {
            self.note(&[(UNCERTAIN, None)]).await?;
        }
        Ok(())
    }

    /// Ends the last run of a workspace that leaves the state to others. Which changes have no known outcome is noted on
    /// the state for people; the next run on it, of whatever workspace, gets them from the journal.
    pub async fn leave(self, uncertain: &[Intent]) -> Result<(), Diags> {
        if !uncertain.is_empty() {
            let mut told = list(uncertain);
            if told.len() > LONGEST_NOTE {
                told.truncate(told.floor_char_boundary(LONGEST_NOTE));
                told.push('…');
            }
            self.note(&[(UNCERTAIN, Some(told))]).await?;
        }
        self.settle().await
    }

    /// Deletes the state, its journal and its history.
    pub async fn delete(self) -> Result<(), Diags> {
        let failed = |fault: Fault| fault.diags("Failed to remove state");
        self.lock.check().map_err(failed)?;
        let state = self.state.into_inner();
        self.history
            .archive(None, 0, state.claimed())
            .await
            .map_err(failed)?;
        let removed = state.delete(&self.lock).await;
        let removed = match removed {
            Ok(()) => self.journal.into_inner().delete().await,
            Err(fault) => Err(fault),
        };
        removed.map_err(failed)
    }

    pub(super) async fn save_with(
        &self,
        state: &[u8],
        covered: usize,
        notes: &Notes<'_>,
    ) -> Result<(), Diags> {
        let saved = Saved {
            state: digest(state),
            covered: self.before + covered as u64,
        };
        let mut secret = self.state.lock().await;
        if saved.covered > self.journal.lock().await.journal().last() {
            let detail = "The state refers to journal entries that do not exist. This is a bug in Ashlar; \
                please report it.";
            return Err(Diag::error(SAVING, detail).into());
        }
        let mut patience = self.lock.retries();
        while let Err(fault) = secret.write(&self.lock, state, &saved, notes).await {
            patience.again(fault).await.map_err(|fault| tell(&fault))?;
        }
        self.remember(&secret);
        self.journal.lock().await.saved(&saved)
    }

    fn remember(&self, state: &StateSecret) {
        self.exists.store(state.exists(), Ordering::SeqCst);
    }

    /// A journal is found through its state Secret, so that comes first.
    async fn ensure_state_secret(&self) -> Result<(), Diags> {
        if self.exists.load(Ordering::SeqCst) {
            return Ok(());
        }
        let mut state = self.state.lock().await;
        let ensured = state.ensure(&self.lock).await;
        self.remember(&state);
        ensured.map_err(|fault| fault.diags(journal::SUMMARY))
    }
}

fn tell(fault: &Fault) -> Diags {
    match fault {
        Fault::LockLost { .. } | Fault::LockUnsure { .. } | Fault::Fenced { .. } => lost(fault),
        _ => fault.diags(SAVING),
    }
}

#[async_trait]
impl RunStore for KubeStore {
    async fn journal(&self, records: Vec<Record>) -> Result<(), Diags> {
        self.ensure_state_secret().await?;
        let mut journal = self.journal.lock().await;
        journal.append(&self.lock, records).await
    }

    async fn save(&self, state: Vec<u8>, covered: usize) -> Result<(), Diags> {
        self.save_with(&state, covered, &[]).await
    }
}

/// Adds the facts in the annotations of the state Secret.
fn mark(recovered: &mut Recovered, secret: &Secret) {
    recovered.begun = annotation(secret, BEGUN).map(str::to_owned);
    recovered.record = annotation(secret, RECORD).map(str::to_owned);
    recovered.owner = parse(secret, OWNER);
    recovered.operations = parse(secret, OPERATIONS).unwrap_or_default();
    recovered.history = parse(secret, HISTORY).unwrap_or_default();
    recovered.encryption_key = key_reference(&secret.metadata).map(|reference| reference.key);
}

fn parse<T: DeserializeOwned>(secret: &Secret, key: &str) -> Option<T> {
    serde_json::from_str(annotation(secret, key)?).ok()
}

/// The Workspace that owns a state. The state itself need not be readable.
pub async fn owner_of(client: &Client, slot: &Slot) -> Result<Option<StateOwner>, Diags> {
    let metadata = state_metadata(client, slot)
        .await
        .map_err(|fault| fault.diags(READING))?;
    Ok(metadata.and_then(|metadata| serde_json::from_str(metadata.annotations?.get(OWNER)?).ok()))
}

/// Reads what is there without a lock: it may change the moment after.
pub async fn peek(client: &Client, slot: &Slot) -> Result<Recovered, Diags> {
    Ok(look(client, slot).await?.0)
}

/// Reads the state file without a lock.
pub async fn pull(client: &Client, slot: &Slot) -> Result<Pulled, Diags> {
    let (recovered, stored) = look(client, slot).await?;
    Pulled::new(recovered, stored)
}

async fn look(client: &Client, slot: &Slot) -> Result<(Recovered, Option<Vec<u8>>), Diags> {
    let api: Api<Secret> = Api::namespaced(client.clone(), slot.namespace());
    let fault = |fault: Fault| fault.diags(READING);
    let (name, journal) = (slot.secret(), slot.journal());
    let what = slot.tell("Secret", &journal);
    let mut looks = 0;
    loop {
        let lines = persist("read", &what, || api.get_opt(&journal))
            .await
            .map_err(fault)?;
        let read = async {
            let found = persist("read", &slot.tell("Secret", &name), || api.get_opt(&name))
                .await
                .map_err(fault)?;
            let metadata = found.as_ref().map(|secret| &secret.metadata);
            let slot = &*with_stored_keys(client, slot, metadata).await.map_err(fault)?;
            let (bytes, needs_reencryption) = match &found {
                Some(secret) => {
                    let found = state::find(client, slot, secret).await.map_err(fault)?;
                    (found.bytes, found.needs_reencryption)
                }
                None => (None, false),
            };
            let journal = journal::read(client, slot, &lines.clone().unwrap_or_default())
                .await?
                .0;
            let noted = found.as_ref().and_then(|secret| state::saved(slot, secret));
            let mut recovered = recover(bytes.as_deref(), &journal, noted.as_ref())?;
            recovered.needs_reencryption = needs_reencryption;
            if let Some(secret) = &found {
                mark(&mut recovered, secret);
            }
            Ok::<_, Diags>((recovered, bytes))
        };
        let read = read.await;
        looks += 1;
        if looks >= LOOKS {
            return read;
        }
        // A writer that moved on between the two would make them say what never was; it may also have swept up the
        // chunks that we were about to read.
        let now = persist("read", &what, || api.get_metadata_opt(&journal))
            .await
            .map_err(fault)?;
        let before = lines.and_then(|secret| secret.metadata.resource_version);
        if read.is_ok() && now.and_then(|secret| secret.metadata.resource_version) == before {
            return read;
        }
    }
}
