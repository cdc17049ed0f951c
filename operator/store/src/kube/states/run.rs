//! The store of one run: a state and its journal, written under the state lock.
//!
//! Annotations of the state Secret hold what must survive the loss of a Workspace's status. The store does not
//! interpret two of them: the *record*, which is the Workspace's own data, and the *replica record*, which describes
//! the copy of the state in an external backend. Neither is related to the records of the journal, which are numbered
//! and describe the changes since the last save.
//!
//! When an Operation edits the state, the same write also records that Operation as completed, so that a crash cannot
//! separate the two.

use std::sync::{
    Arc, OnceLock,
    atomic::{AtomicBool, Ordering},
};

use ::kube::Client;
use ashlar_diag::{Diag, Diags};
use ashlar_port::{Intent, Record, RunStore};
use ashlar_state::State;
use async_trait::async_trait;
use tokio::sync::Mutex;

use super::{
    history::{Attempt, History, Purpose, Version},
    journal::{self, JournalSecret},
    read::{READ_FAILED, add_metadata, parse_annotation},
    state::{self, AnnotationEdit, AnnotationEdits, StateSecret},
    stored_keys::{key_reference, state_metadata, with_stored_keys},
};
use crate::{
    CompletedOperation, Recovered, StateOwner,
    kube::{
        api::request::{OrDiags, StoreError, StoreResult},
        lease::{Lock, LockState},
        names::{HISTORY, OPERATIONS, OWNER, RECORD, REENCRYPTING, STARTED_PLAN, Slot, UNCERTAIN},
        secrets::guarded::{Claimant, annotation},
    },
    recovery::{Checkpoint, describe_changes, digest, recover},
};

const SAVE_FAILED: &str = "Failed to save state";
/// The size limit of the annotation that lists uncertain changes.
const MAX_UNCERTAIN_BYTES: usize = 4096;
/// How many completed Operations a state records.
const MAX_OPERATIONS: usize = 100;

/// The lock holder's access to a state and its journal. Each has its own mutex, so a slow save does not delay journal
/// writes.
pub struct KubeStore {
    lock: Arc<LockState>,
    /// The Workspace that [`Self::begin`] and [`Self::claim`] record as the state's owner.
    owner: Option<StateOwner>,
    state: Mutex<StateSecret>,
    journal: Mutex<JournalSecret>,
    history: History,
    /// Whether the state Secret exists. Reading this does not wait for a save.
    exists: AtomicBool,
    /// The text from [`Self::set_record`].
    record: OnceLock<String>,
    /// The number of the last journal record before this run. A save counts the run's records from here.
    base_record: u64,
}

impl KubeStore {
    /// Claims and reads the state and its journal. To *claim* a Secret is to mark it with this lock's fencing number,
    /// so that an earlier lock holder can no longer write it.
    ///
    /// If the journal has changes from an interrupted run, they are saved first. `owner` is the Workspace that
    /// [`Self::begin`] and [`Self::claim`] record.
    pub async fn open(
        client: &Client,
        lock: &Lock,
        owner: Option<StateOwner>,
    ) -> Result<(Self, Recovered), Diags> {
        let shared = lock.shared();
        // If the caller has supplied no encryption keys, the state's metadata says where to find them.
        let metadata = if lock.slot().has_keyring() {
            None
        } else {
            state_metadata(client, lock.slot()).await.or_diags(READ_FAILED)?
        };
        let slot = &*with_stored_keys(client, lock.slot(), metadata.as_ref())
            .await
            .or_diags(READ_FAILED)?;

        let claimant = Claimant {
            fence: shared.fence(),
            is_new: !shared.was_opened.load(Ordering::SeqCst),
        };
        // Claim the journal first, so that an earlier holder cannot append to it after the state has been read.
        let mut journal = JournalSecret::claim(client, slot, claimant).await?;
        let (mut state, mut bytes) = StateSecret::claim(client, slot, claimant)
            .await
            .or_diags(READ_FAILED)?;
        shared.was_opened.store(true, Ordering::SeqCst);

        // The *checkpoint* has the digest of the last saved state, and the last journal record that it includes.
        let checkpoint = state::checkpoint(slot, state.secret());
        let mut recovered = recover(bytes.as_deref(), journal.journal(), checkpoint.as_ref())?;
        if state.needs_reencryption {
            start_reencryption(&shared, slot, &mut state)
                .await
                .map_err(save_error)?;
        }

        // If the journal was deleted, record numbers continue from the last one that the state includes.
        let checkpoint_record = checkpoint.map_or(0, |checkpoint| checkpoint.covered);
        let last_record = checkpoint_record.max(journal.journal().last());
        let mut stored_digest = digest(bytes.as_deref().unwrap_or_default());
        if let Some(unsaved) = recovered.take_unsaved()? {
            stored_digest = digest(&unsaved);
            let saved = Checkpoint {
                state: stored_digest.clone(),
                covered: last_record,
            };
            let written = state.write(&shared, &unsaved, &saved, &[]).await;
            written.map_err(save_error)?;
            // That write used the active key, so the state needs no re-encryption below.
            bytes = None;
        }
        journal.rebase(&stored_digest, &recovered.uncertain, last_record)?;

        // After a change of the key, rewrite the journal, the state and the history with the active one.
        let history = History::new(client, slot);
        if state.needs_reencryption {
            journal.flush(&shared).await?;
            let saved = Checkpoint {
                state: stored_digest,
                covered: journal.journal().last(),
            };
            if let Some(bytes) = bytes {
                let written = state.write(&shared, &bytes, &saved, &[]).await;
                written.map_err(save_error)?;
            }
            history.reencrypt(state.claimed()).await.map_err(save_error)?;
            finish_reencryption(&shared, slot, &mut state)
                .await
                .map_err(save_error)?;
        }

        add_metadata(&mut recovered, state.secret());
        let opened = Self {
            history,
            lock: shared,
            owner,
            exists: state.exists().into(),
            record: OnceLock::new(),
            base_record: journal.journal().last(),
            state: Mutex::new(state),
            journal: Mutex::new(journal),
        };
        Ok((opened, recovered))
    }

    /// Sets the Workspace's record, which [`Self::begin`] and [`Self::claim`] store with the state. Only the first call
    /// has an effect.
    pub fn set_record(&self, record: String) {
        self.record.get_or_init(|| record);
    }

    /// Records that the apply of this plan begins, which consumes its approval, and that the Workspace owns the state.
    pub async fn begin(&self, digest: &str) -> Result<(), Diags> {
        let mut annotations = self.ownership();
        annotations.push((STARTED_PLAN, Some(digest.to_owned())));
        self.set_annotations(&annotations).await
    }

    /// Adds the stored state, which `current` describes, to its history. Only the newest `limit` versions are retained.
    pub async fn archive(&self, current: &State, limit: usize) -> Result<(), Diags> {
        self.update_history(None, current, limit).await
    }

    /// Adds the stored state to its history before an apply, like [`Self::archive`].
    ///
    /// Adds nothing if `attempt` retries a failed apply, and the newest version is the state from before the first
    /// attempt. Otherwise, each retry would add a version, and eventually push that one out of the history.
    pub async fn archive_before(
        &self,
        attempt: &Attempt,
        current: &State,
        limit: usize,
    ) -> Result<(), Diags> {
        self.update_history(Some(attempt), current, limit).await
    }

    /// Adds the stored state to the history, deletes the versions beyond `limit`, and lists the others in an annotation.
    async fn update_history(
        &self,
        attempt: Option<&Attempt>,
        current: &State,
        limit: usize,
    ) -> Result<(), Diags> {
        let failed = |error: StoreError| error.diags("Failed to update the state history");
        let mut state = self.state.lock().await;
        let bytes = match limit {
            0 => None,
            _ => state.read().await.map_err(failed)?,
        };
        // There is no version to add, and none to delete.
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
            may_repeat: attempt.is_some_and(|attempt| attempt.may_repeat),
        });
        let retained = self
            .history
            .archive(added, limit, state.claimed())
            .await
            .map_err(failed)?;

        let index = (!retained.is_empty()).then(|| serde_json::json!(retained).to_string());
        state
            .set_annotations(&self.lock, &[(HISTORY, index)])
            .await
            .map_err(failed)
    }

    /// Like [`RunStore::save`], but records in the same write that this Operation produced the state.
    pub async fn save_operation(
        &self,
        state: &[u8],
        covered: usize,
        operation: CompletedOperation,
    ) -> Result<(), Diags> {
        let completed = self.operations_annotation(operation).await;
        self.save_with(state, covered, &[completed]).await
    }

    /// Saves a state that an Operation has copied from an external backend. Like [`Self::save_operation`], but also
    /// replaces the replica record in the same write.
    pub async fn save_copy(
        &self,
        state: &[u8],
        covered: usize,
        operation: CompletedOperation,
        replica_record: String,
    ) -> Result<(), Diags> {
        let completed = self.operations_annotation(operation).await;
        let replica = self.replica_annotation(Some(replica_record)).await?;
        self.save_with(state, covered, &[completed, replica]).await
    }

    /// The edit that adds `operation` to the front of the completed Operations, and drops the oldest beyond the limit.
    async fn operations_annotation(&self, operation: CompletedOperation) -> AnnotationEdit {
        let mut completed: Vec<CompletedOperation> =
            parse_annotation(self.state.lock().await.secret(), OPERATIONS).unwrap_or_default();
        completed.insert(0, operation);
        completed.truncate(MAX_OPERATIONS);
        (OPERATIONS, Some(serde_json::json!(completed).to_string()))
    }

    /// Whether an Operation has written this state.
    pub async fn has_operations(&self) -> bool {
        let completed: Option<Vec<CompletedOperation>> =
            parse_annotation(self.state.lock().await.secret(), OPERATIONS);
        completed.is_some_and(|completed| !completed.is_empty())
    }

    /// The state file that was saved last, if there is one.
    pub async fn state_file(&self) -> Result<Option<Vec<u8>>, Diags> {
        self.state.lock().await.read().await.or_diags(READ_FAILED)
    }

    /// The text that was stored with [`Self::save_replica_record`] or [`Self::save_copy`].
    pub async fn replica_record(&self) -> Option<String> {
        self.state.lock().await.replica_record()
    }

    /// Stores a JSON object that describes external copies of the state. It is encrypted like the state, and saves retain it.
    pub async fn save_replica_record(&self, record: String) -> Result<(), Diags> {
        let replica = self.replica_annotation(Some(record)).await?;
        self.set_annotations(&[replica]).await
    }

    pub(crate) async fn replica_annotation(&self, record: Option<String>) -> Result<AnnotationEdit, Diags> {
        self.state
            .lock()
            .await
            .replica_annotation(record)
            .map_err(save_error)
    }

    /// Like [`RunStore::save`], but replaces the record in the same write.
    pub async fn save_with_record(&self, state: &[u8], covered: usize, record: String) -> Result<(), Diags> {
        self.save_with(state, covered, &[(RECORD, Some(record))]).await
    }

    /// The record that is stored now.
    pub async fn stored_record(&self) -> Option<String> {
        annotation(self.state.lock().await.secret(), RECORD).map(str::to_owned)
    }

    /// Replaces the stored record, and changes neither the state nor its owner.
    pub async fn replace_record(&self, record: String) -> Result<(), Diags> {
        self.set_annotations(&[(RECORD, Some(record))]).await
    }

    /// Records that the Workspace owns the state, unless the state Secret does not exist or already says so.
    pub async fn claim(&self) -> Result<(), Diags> {
        let annotations = self.ownership();
        let state = self.state.lock().await;
        let is_outdated = state.exists()
            && annotations
                .iter()
                .any(|(key, value)| annotation(state.secret(), key) != value.as_deref());
        drop(state);

        if is_outdated {
            self.set_annotations(&annotations).await
        } else {
            Ok(())
        }
    }

    /// Stores the record and the owner now. Without a state, this creates a Secret that holds only them.
    pub async fn save_record(&self) -> Result<(), Diags> {
        self.set_annotations(&self.ownership()).await
    }

    /// The edits that store the owner and the record. If this store lacks either, the stored annotation is left unchanged.
    fn ownership(&self) -> Vec<AnnotationEdit> {
        let owner = self
            .owner
            .as_ref()
            .and_then(|owner| serde_json::to_string(owner).ok());
        let annotations = [(OWNER, owner), (RECORD, self.record.get().cloned())];
        annotations
            .into_iter()
            .filter(|(_, value)| value.is_some())
            .collect()
    }

    pub(crate) async fn set_annotations(&self, annotations: &AnnotationEdits) -> Result<(), Diags> {
        let mut state = self.state.lock().await;
        let result = state.set_annotations(&self.lock, annotations).await;
        self.update_exists(&state);
        result.map_err(save_error)
    }

    /// Removes the saved records from the journal. Dropping the store without this call loses no data.
    pub async fn close(self) -> Result<(), Diags> {
        self.flush().await
    }

    /// Writes the journal without its saved records. If no uncertain change remains, also removes their annotation.
    async fn flush(&self) -> Result<(), Diags> {
        if !self.exists.load(Ordering::SeqCst) {
            return Ok(());
        }

        let mut journal = self.journal.lock().await;
        journal.flush(&self.lock).await?;
        let is_resolved = journal.journal().is_empty();
        drop(journal);

        let lists_uncertain = annotation(self.state.lock().await.secret(), UNCERTAIN).is_some();
        if is_resolved && lists_uncertain {
            self.set_annotations(&[(UNCERTAIN, None)]).await?;
        }
        Ok(())
    }

    /// Closes the store of a state that is *retained*, and so outlives its Workspace. Lists the uncertain changes in an
    /// annotation for users. The next run on this state still reads them from the journal.
    pub async fn close_retained(self, uncertain: &[Intent]) -> Result<(), Diags> {
        if !uncertain.is_empty() {
            let mut text = describe_changes(uncertain);
            if text.len() > MAX_UNCERTAIN_BYTES {
                text.truncate(text.floor_char_boundary(MAX_UNCERTAIN_BYTES));
                text.push('…');
            }
            self.set_annotations(&[(UNCERTAIN, Some(text))]).await?;
        }
        self.flush().await
    }

    /// Deletes the state, its journal and its history.
    pub async fn delete(self) -> Result<(), Diags> {
        let failed = |error: StoreError| error.diags("Failed to remove state");
        self.lock.check().map_err(failed)?;
        let state = self.state.into_inner();
        // A limit of 0 deletes every version.
        self.history
            .archive(None, 0, state.claimed())
            .await
            .map_err(failed)?;
        state.delete(&self.lock).await.map_err(failed)?;
        self.journal.into_inner().delete().await.map_err(failed)
    }

    /// Saves a state that includes the first `covered` records of this run, and edits annotations in the same write.
    pub(crate) async fn save_with(
        &self,
        state: &[u8],
        covered: usize,
        annotations: &AnnotationEdits,
    ) -> Result<(), Diags> {
        let saved = Checkpoint {
            state: digest(state),
            covered: self.base_record + covered as u64,
        };
        let mut secret = self.state.lock().await;
        if saved.covered > self.journal.lock().await.journal().last() {
            let detail = "The state refers to journal entries that do not exist. This is a bug in Ashlar; \
                please report it.";
            return Err(Diag::error(SAVE_FAILED, detail).into());
        }

        let mut retries = self.lock.retries();
        while let Err(error) = secret.write(&self.lock, state, &saved, annotations).await {
            retries.wait_or_fail(error).await.map_err(save_error)?;
        }
        self.update_exists(&secret);
        self.journal.lock().await.compact(&saved)
    }

    fn update_exists(&self, state: &StateSecret) {
        self.exists.store(state.exists(), Ordering::SeqCst);
    }

    /// Creates the state Secret if it is missing. It must exist before the journal does, because a journal is found only
    /// through its state Secret.
    async fn ensure_state_secret(&self) -> Result<(), Diags> {
        if self.exists.load(Ordering::SeqCst) {
            return Ok(());
        }
        let mut state = self.state.lock().await;
        let ensured = state.ensure_exists(&self.lock).await;
        self.update_exists(&state);
        ensured.or_diags(journal::SUMMARY)
    }
}

/// Marks the state Secret as being re-encrypted, so that the next run repeats a re-encryption that is interrupted.
async fn start_reencryption(lock: &LockState, slot: &Slot, state: &mut StateSecret) -> StoreResult<()> {
    let mut annotations = vec![(REENCRYPTING, Some("true".to_owned()))];
    // While any part is encrypted, an annotation must name the Secret with its key.
    if key_reference(&state.secret().metadata).is_none() {
        annotations.push(state::encryption_annotation(slot));
    }
    state.set_annotations(lock, &annotations).await
}

/// In one write, removes the mark, names the active key, and encrypts the replica record with that key.
async fn finish_reencryption(lock: &LockState, slot: &Slot, state: &mut StateSecret) -> StoreResult<()> {
    let replica = state.replica_annotation(state.replica_record())?;
    let annotations = [state::encryption_annotation(slot), (REENCRYPTING, None), replica];
    state.set_annotations(lock, &annotations).await
}

fn save_error(error: StoreError) -> Diags {
    match error {
        StoreError::LockLost { .. } | StoreError::LockUnconfirmed { .. } | StoreError::Fenced { .. } => {
            error.diags("State lock lost")
        }
        _ => error.diags(SAVE_FAILED),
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
