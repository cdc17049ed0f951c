//! Moves a *retained* state, which has outlived its Workspace, to the Secret that another Workspace uses. The old Secret is
//! the *source*, and the new one is the *target*.
//!
//! 1. The source is marked with its target. From then on, no other target can adopt it.
//! 2. The uncertain changes are journaled at the target.
//! 3. One write stores the state, its annotations, and a receipt that identifies this version of the source.
//! 4. The source is deleted, its state Secret last.
//!
//! If the command is repeated after an interruption, it continues at step 4 if the target has the receipt. Otherwise it
//! starts again.
//!
//! The locks of an interrupted command expire, so another client can take them. If the command was only paused and then
//! resumes, fencing prevents it from deleting anything that the other client has written.

use std::time::{Duration, Instant};

use ::kube::{Client, api::ListParams};
use ashlar_addr::Mode;
use ashlar_diag::{Diag, Diags};
use ashlar_port::{Record, RunStore, StopFlag};
use k8s_openapi::api::core::v1::Secret;

use crate::{
    LockInfo, PulledState, Recovered, StateOwner,
    kube::{
        api::request::{OrDiags, StoreResult, list_names, remove},
        lease::{Lock, LockAttempt, acquire_for_cli},
        names::{OPERATIONS, OWNER, RECORD, REPLICA, STARTED_PLAN, Slot, short_hash},
        secrets::guarded::{Claimant, GuardedSecret, annotate, annotation},
        states::{
            entry::StateEntry,
            history::History,
            journal,
            read::pull,
            run::KubeStore,
            state,
            stored_keys::{key_reference, state_metadata, with_stored_keys},
        },
    },
    recovery::digest,
};

const SUMMARY: &str = "Failed to adopt the state";
/// On the source: the namespace and name of the target.
const ADOPTED_BY: &str = "ashlar.dev/adopted-by";
/// On the target: the namespace and name of the source, a space, and a hash of its version.
const RECEIPT: &str = "ashlar.dev/adopted-from";
const LOCK_INTERVAL: Duration = Duration::from_millis(500);

/// Merges the source's record with the target's, which are passed in that order, and returns the record to store. A
/// *record* is the data that a Workspace stores with its state, in case its status is lost.
pub type MergeRecords<'a> = &'a (dyn Fn(Option<&str>, Option<&str>) -> Option<String> + Sync);

/// Moves `source` to `target` for the Workspace named `workspace`. The caller has checked that no Workspace uses `source`.
///
/// `target` has that Workspace's keyring. Each lock is awaited for `lock_timeout`, or until `stop` is set. The history of the source
/// is deleted with it.
pub async fn adopt_state(
    client: &Client,
    source: &StateEntry,
    target: &Slot,
    workspace: &str,
    lock_timeout: Duration,
    stop: &StopFlag,
    merge_records: MergeRecords<'_>,
) -> Result<(), Diags> {
    if path(&source.slot) == path(target) {
        return Err(rejected(format!(
            "Secret {} is both the source and the target.",
            path(target)
        )));
    }
    if source.is_encrypted && target.keyring().reference().is_none() {
        return Err(rejected(format!(
            "The state in Secret {} is encrypted, and is not stored without encryption. Create Workspace {workspace:?} with \
             spec.state.encryption and an activeKey first. The key can be a new one.",
            path(&source.slot)
        )));
    }

    let adoption = Adoption {
        client,
        source,
        target,
        workspace,
        lock_timeout,
        stop,
        merge_records,
    };
    let lock = adoption.lock(&source.slot).await?;
    let adopted = adoption.run(&lock).await;
    // A retained state needs no Lease, because its Secret records the fencing number.
    let released = lock.delete().await;
    adopted.and(released)
}

/// Whether `target` was adopted from the Secret with this namespace and name.
pub async fn is_adopted_from(
    client: &Client,
    target: &Slot,
    namespace: &str,
    secret: &str,
) -> Result<bool, Diags> {
    let receipt = read_adopted_from(client, target).await?;
    Ok(receipt.is_some_and(|receipt| receipt.starts_with(&format!("{namespace}/{secret} "))))
}

/// The arguments of [`adopt_state`].
struct Adoption<'a> {
    client: &'a Client,
    source: &'a StateEntry,
    target: &'a Slot,
    workspace: &'a str,
    lock_timeout: Duration,
    stop: &'a StopFlag,
    merge_records: MergeRecords<'a>,
}

impl Adoption<'_> {
    /// Locks a state, and waits up to `lock_timeout` while another client holds it.
    async fn lock(&self, slot: &Slot) -> Result<Lock, Diags> {
        let start = Instant::now();
        loop {
            let info = LockInfo::here("OperationTypeAdopt").expiring();
            match acquire_for_cli(self.client, slot, info, self.stop.clone()).await? {
                LockAttempt::Held(lock) => return Ok(lock),
                LockAttempt::Busy(holder) if self.stop.is_set() || start.elapsed() >= self.lock_timeout => {
                    return Err(rejected(format!(
                        "Failed to lock Secret {}. {}",
                        path(slot),
                        holder.describe_state(slot)
                    )));
                }
                LockAttempt::Busy(_) => tokio::time::sleep(LOCK_INTERVAL).await,
            }
        }
    }

    /// Copies the source unless the target already has its receipt, and then deletes the source.
    ///
    /// An interrupted deletion leaves the source unreadable, so it is not opened as a store. Its Secrets are only
    /// *claimed*: they get this lock's fencing number, which shuts out earlier lock holders.
    async fn run(&self, source_lock: &Lock) -> Result<(), Diags> {
        let client = self.client;
        let slot = &self.source.slot;
        let claimant = Claimant {
            fence: source_lock.shared().fence(),
            is_new: true,
        };
        let claim = |template| GuardedSecret::claim(client, slot.namespace(), template, claimant);
        let journal = claim(journal::template(slot)).await.or_diags(SUMMARY)?;
        let mut secret = claim(state::template(slot)).await.or_diags(SUMMARY)?;

        if StateEntry::from_metadata(&secret.secret().metadata).as_ref() != Some(self.source) {
            return Err(rejected(format!(
                "Secret {} was deleted or has changed. Run the command again.",
                path(slot)
            )));
        }

        let is_copied = read_adopted_from(client, self.target).await? == Some(receipt(slot, secret.secret()));
        if !is_copied {
            self.reject_other_target(secret.secret())?;
            let pulled = self.read_source().await?;
            let target_lock = self.lock(self.target).await?;
            let copied = self.copy(pulled, &mut secret, source_lock, &target_lock).await;
            let released = target_lock.release().await;
            copied.and(released)?;
        }

        source_lock.shared().check().or_diags(SUMMARY)?;
        delete_source(client, self.source, journal, secret)
            .await
            .or_diags("The state was adopted, but its source was not deleted; run the command again")
    }

    /// Fails if an interrupted adoption has marked the source with another target.
    fn reject_other_target(&self, source: &Secret) -> Result<(), Diags> {
        match annotation(source, ADOPTED_BY) {
            Some(other) if other != path(self.target) => Err(rejected(format!(
                "An adoption of Secret {} into Secret {other} was interrupted. Repeat that command. If that Secret \
                 has no copy of the state, you can instead remove the annotation {ADOPTED_BY} from the source.",
                path(&self.source.slot)
            ))),
            _ => Ok(()),
        }
    }

    /// Reads the source with the encryption keys that it names. If that fails, tries the target's keys, because the
    /// source's key Secret may be gone while the target's key Secret has the same key.
    async fn read_source(&self) -> Result<PulledState, Diags> {
        let slot = &self.source.slot;
        let keyring = self.target.keyring();
        match pull(self.client, slot).await {
            Err(error) if self.source.is_encrypted => {
                let keyed = slot.clone().with_keyring((*keyring).clone());
                pull(self.client, &keyed).await.map_err(|_| error)
            }
            result => result,
        }
    }

    /// Decrypts the source's replica record, if it has one. That annotation identifies the versions of an external copy
    /// of the state that may be overwritten. Tries the same keys as [`Self::read_source`].
    async fn replica_record(&self, source: &GuardedSecret) -> Option<String> {
        let secret = source.secret();
        annotation(secret, REPLICA)?;
        let keyed = with_stored_keys(self.client, &self.source.slot, Some(&secret.metadata)).await;
        state::decrypt_annotation(keyed.as_deref().unwrap_or(self.target), secret, REPLICA)
    }

    /// Steps 1 to 3: marks the source, and writes its uncertain changes and its state to the target.
    async fn copy(
        &self,
        pulled: PulledState,
        source: &mut GuardedSecret,
        source_lock: &Lock,
        target_lock: &Lock,
    ) -> Result<(), Diags> {
        let (store, existing) = KubeStore::open(self.client, target_lock, None).await?;
        let PulledState { recovered, bytes } = pulled;

        if !is_replaceable(&existing, &recovered) {
            return Err(rejected(format!(
                "The state in Secret {} has resources or uncertain changes, and is never overwritten. Adopt the retained \
                 state into another Workspace, or import its resources.",
                path(self.target)
            )));
        }

        let shared = source_lock.shared();
        let target = path(self.target);
        source
            .update(|| shared.check(), |secret| annotate(secret, ADOPTED_BY, &target))
            .await
            .or_diags(SUMMARY)?;

        let missing: Vec<Record> = recovered
            .uncertain
            .iter()
            .filter(|intent| !existing.uncertain.contains(intent))
            .cloned()
            .map(Record::Intent)
            .collect();
        if !missing.is_empty() {
            store.journal(missing).await?;
        }

        // The new owner annotation has the adopting Workspace's name, so that no other Workspace can use the state. The
        // annotation keeps the previous owner's UID. The adopting Workspace therefore takes over the state in the same
        // way as a Workspace that was deleted and recreated.
        let owner = recovered.owner.as_ref().map(|owner| StateOwner {
            name: self.workspace.to_owned(),
            uid: owner.uid.clone(),
        });
        let record = (self.merge_records)(recovered.record.as_deref(), existing.record.as_deref());
        let replica = self.replica_record(source).await;
        let mut annotations = vec![
            (OWNER, owner.map(|owner| serde_json::json!(owner).to_string())),
            (RECORD, record),
            store.replica_annotation(replica).await?,
            (RECEIPT, Some(receipt(&self.source.slot, source.secret()))),
        ];
        for key in [STARTED_PLAN, OPERATIONS] {
            annotations.extend(annotation(source.secret(), key).map(|value| (key, Some(value.to_owned()))));
        }

        match bytes {
            Some(bytes) => store.save_with(&bytes, 0, &annotations).await?,
            None => store.set_annotations(&annotations).await?,
        }
        store.close_retained(&recovered.uncertain).await
    }
}

/// Whether `target` has no managed objects, and no uncertain changes of its own. The source's uncertain changes do not
/// count, because an interrupted adoption may have copied them to the target.
fn is_replaceable(target: &Recovered, source: &Recovered) -> bool {
    let has_managed_objects = target
        .state
        .objects()
        .any(|(address, ..)| address.resource.resource.mode == Mode::Managed);
    let is_from_source = |intent| source.uncertain.contains(intent);
    !has_managed_objects && target.uncertain.iter().all(is_from_source)
}

/// Identifies a version of the source. The receipt changes if a Workspace uses the source. It depends only on the state
/// Secret, so it stays the same while step 4 deletes the source's other Secrets.
fn receipt(slot: &Slot, source: &Secret) -> String {
    let stored = source.data.as_ref().and_then(|data| data.get(state::KEY));
    let stored = digest(stored.map_or(&[][..], |value| &value.0[..]));
    let version = short_hash(&[
        source.metadata.uid.as_deref().unwrap_or_default(),
        stored.as_str(),
        annotation(source, OWNER).unwrap_or_default(),
        annotation(source, STARTED_PLAN).unwrap_or_default(),
    ]);
    format!("{} {version}", path(slot))
}

/// The receipt on the target, if it has one.
async fn read_adopted_from(client: &Client, target: &Slot) -> Result<Option<String>, Diags> {
    let metadata = state_metadata(client, target).await.or_diags(SUMMARY)?;
    Ok(metadata.and_then(|metadata| metadata.annotations?.remove(RECEIPT)))
}

/// Step 4: deletes the source's history, chunks, parts, copies of keys, journal and state Secret.
///
/// The state Secret is deleted last, because a repeated command finds everything else through it.
async fn delete_source(
    client: &Client,
    source: &StateEntry,
    mut journal_secret: GuardedSecret,
    mut state_secret: GuardedSecret,
) -> StoreResult<()> {
    let slot = &source.slot;
    let api = slot.secrets(client);
    History::new(client, slot).archive(None, 0, &state_secret).await?;
    state::chunks(client, slot)
        .sweep_fenced(&[], &state_secret)
        .await?;

    let mut names = list_names(&api, &ListParams::default().labels(&slot.selector())).await?;
    names.retain(|name| slot.part(name).is_some());
    // If the source was moved out of a deleted namespace, that move created its key Secret, which is deleted too. A key
    // Secret with any other name belongs to a user, and is kept.
    if let Some(reference) = key_reference(&state_secret.secret().metadata)
        && source.moved_from.is_some()
        && reference.secret == slot.moved_keys()
    {
        names.push(reference.secret);
    }
    names.push(slot.key_copy());
    for name in names {
        state_secret.confirm_claim().await?;
        remove(&api, &name).await?;
    }

    journal_secret.delete().await?;
    journal::chunks(client, slot)
        .sweep_fenced(&[], &state_secret)
        .await?;
    state_secret.delete().await
}

/// The namespace and name of the state Secret, as `namespace/name`.
fn path(slot: &Slot) -> String {
    format!("{}/{}", slot.namespace(), slot.secret())
}

fn rejected(detail: String) -> Diags {
    Diag::error(SUMMARY, detail).into()
}
