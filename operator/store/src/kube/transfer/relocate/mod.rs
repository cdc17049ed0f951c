//! Moves the states out of a terminating namespace, in which no objects can be created. The operator does this before
//! it destroys the Workspaces of that namespace.
//!
//! The chart's admission policy *holds* the Secrets of states, which delays the namespace's deletion until they are gone.
//! Together, [`move_state`], [`StateCopy::move_to`] and [`delete_leftovers`] remove every Secret for which [`is_held`] is true.
//!
//! | Module | Contents |
//! |---|---|
//! | `held` | Which Secrets the policy holds |
//! | `unchanged` | Copies a state that is encrypted or unreadable |
//! | `keys` | Copies the keys of an encrypted state |
//! | `leases` | Locks a state for a move, and deletes the Leases of moved states |

mod held;
mod keys;
mod leases;
mod unchanged;

use ::kube::{Api, Client, api::ObjectMeta};
use ashlar_diag::Diags;
use ashlar_port::{Record, RunStore};
use k8s_openapi::api::core::v1::Secret;

use self::leases::lock;
pub use self::{held::is_held, keys::SpareKeys, leases::delete_unused_leases};
use crate::kube::{
    api::{
        listing,
        request::{OrDiags, StoreResult, get_metadata, remove, remove_unchanged},
    },
    lease::{Lock, LockAttempt, is_unlocked, lock_holder, presence::Presence},
    names::{Slot, short_hash},
    secrets::guarded::{Claimant, GuardedSecret},
    states::{
        entry::{STATES, StateEntry, labeled_slot},
        journal,
        read::pull,
        run::KubeStore,
        state,
        stored_keys::{key_reference, state_metadata},
    },
};

const SUMMARY: &str = "Failed to move the state";

/// The states in a namespace that a Workspace owns or has owned.
pub async fn owned_states(client: &Client, namespace: &str) -> Result<Vec<Slot>, Diags> {
    let secrets = listing::list(client, namespace, STATES).await.or_diags(SUMMARY)?;
    let states = secrets.iter().filter(|secret| held::is_state(secret));
    Ok(states.filter_map(own_slot).collect())
}

/// The state that a Secret stores, if its name matches its labels.
fn own_slot(secret: &ObjectMeta) -> Option<Slot> {
    StateEntry::from_metadata(secret).map(|entry| entry.slot)
}

/// A state Secret whose name does not match its labels, such as a user's backup. Nothing locks or writes it.
pub struct StateCopy {
    name: String,
    /// The state that this Secret's labels name. If that state is large, its data is in further Secrets, called
    /// *chunks*, and this copy may refer to them.
    source: Slot,
    /// A valid state name derived from `name`, which identifies this copy when the caller chooses where to move it.
    alias: Slot,
}

impl StateCopy {
    /// The state Secrets in a namespace that [`owned_states`] omits.
    pub async fn list(client: &Client, namespace: &str) -> Result<Vec<Self>, Diags> {
        let mut copies = Vec::new();
        for secret in listing::list(client, namespace, STATES).await.or_diags(SUMMARY)? {
            if !held::is_state(&secret) || own_slot(&secret).is_some() {
                continue;
            }

            let name = held::name(&secret).to_owned();
            let source = labeled_slot(&secret);
            let workspace = source.as_ref().map_or("default", Slot::workspace);
            let suffix = format!("copy-h{}", short_hash(&[&name]));
            let alias = Slot::new(namespace, workspace, &suffix, Default::default())?;
            copies.push(Self {
                name,
                source: source.unwrap_or_else(|| alias.clone()),
                alias,
            });
        }
        Ok(copies)
    }

    /// A slot named after a hash of this Secret's name. The caller derives the destination slot from it.
    pub fn alias(&self) -> &Slot {
        &self.alias
    }

    /// The state that its labels name.
    pub fn source(&self) -> &Slot {
        &self.source
    }

    /// Like [`move_state_with_keys`]. Returns false if the target is locked.
    pub async fn move_to(
        &self,
        client: &Client,
        presence: &Presence,
        to: &Slot,
        spare: &SpareKeys,
    ) -> Result<bool, Diags> {
        move_secret(client, presence, &self.source, &self.name, to, spare).await
    }
}

/// Copies a state with its *uncertain* changes, whose outcome an interrupted apply did not record, and then deletes the
/// original Secret. Returns false if `from` or `to` is locked. An unreadable state is copied unchanged. The target is
/// left without a Lease.
///
/// The move can be repeated after any interruption, provided that nothing else writes to `to` while the original
/// exists.
pub async fn move_state(client: &Client, presence: &Presence, from: &Slot, to: &Slot) -> Result<bool, Diags> {
    move_state_with_keys(client, presence, from, to, &SpareKeys::new()).await
}

/// Like [`move_state`]. `spare` has earlier encryption keys. If the state is encrypted, those that its key Secret no
/// longer has are copied too.
pub async fn move_state_with_keys(
    client: &Client,
    presence: &Presence,
    from: &Slot,
    to: &Slot,
    spare: &SpareKeys,
) -> Result<bool, Diags> {
    if lock_holder(client, from).await?.is_some() {
        return Ok(false);
    }
    // The state has already been moved. Return without locking the target, because that could delay a destroy that uses it.
    if state_metadata(client, from).await.or_diags(SUMMARY)?.is_none() {
        return Ok(true);
    }

    // The lock has no live holder, but it may still name one that has expired. In that case, take the lock over, and
    // claim the Secrets so that they reject late writes by that holder.
    if !is_unlocked(client, from).await? {
        let LockAttempt::Held(expired) = lock(client, presence, from, from.namespace()).await? else {
            return Ok(false);
        };
        let claimed = claim_secrets(client, &expired).await;
        expired.release().await?;
        claimed.or_diags(SUMMARY)?;
    }

    move_secret(client, presence, from, &from.secret(), to, spare).await
}

/// Deletes all journals, chunks and copies of keys in a namespace whose states have been moved.
pub async fn delete_leftovers(client: &Client, namespace: &str) -> Result<(), Diags> {
    let api: Api<Secret> = Api::namespaced(client.clone(), namespace);
    let secrets = listing::list(client, namespace, held::PARTS).await;
    for secret in secrets.or_diags(SUMMARY)? {
        if held::is_part(&secret) {
            remove(&api, held::name(&secret)).await.or_diags(SUMMARY)?;
        }
    }
    Ok(())
}

/// Claims the journal and the state, so that an earlier holder of the lock can no longer write them.
async fn claim_secrets(client: &Client, lock: &Lock) -> StoreResult<()> {
    let slot = lock.slot();
    let claimant = Claimant {
        fence: lock.shared().fence(),
        is_new: true,
    };
    for template in [journal::template(slot), state::template(slot)] {
        GuardedSecret::claim(client, slot.namespace(), template, claimant).await?;
    }
    Ok(())
}

/// Locks `to`, and moves the Secret `name` there. That is the Secret of the state `from`, or a copy of it. Returns
/// false if either state is in use.
async fn move_secret(
    client: &Client,
    presence: &Presence,
    from: &Slot,
    name: &str,
    to: &Slot,
    spare: &SpareKeys,
) -> Result<bool, Diags> {
    let LockAttempt::Held(target) = lock(client, presence, to, from.namespace()).await? else {
        return Ok(false);
    };
    let moved = move_locked(client, from, name, &target, spare).await;
    target.delete().await?;
    moved
}

/// Copies the Secret `name` to the target that `lock` protects, and deletes the original. Returns false if the original is
/// locked or has changed.
///
/// The original is not locked here, because its Lease may not exist and cannot be created in a terminating namespace. A run
/// that opens it meanwhile changes its resource version, which makes the deletion fail.
async fn move_locked(
    client: &Client,
    from: &Slot,
    name: &str,
    lock: &Lock,
    spare: &SpareKeys,
) -> Result<bool, Diags> {
    let api = from.secrets(client);
    let Some(original) = get_metadata(&api, name).await.or_diags(SUMMARY)? else {
        return Ok(true);
    };
    let is_copy = name != from.secret();
    if !is_copy && !is_unlocked(client, from).await? {
        return Ok(false);
    }

    // If possible, the journal is merged into the copied state. That is not done for a `StateCopy`, which has no
    // journal of its own, or for an encrypted state. If the merge is skipped or fails, the data is copied unchanged,
    // which loses nothing.
    let can_merge = !is_copy && key_reference(&original).is_none();
    let is_merged = can_merge && copy_merged(client, from, lock, &original).await.is_ok();
    if !is_merged {
        unchanged::copy(client, from, name, lock, spare)
            .await
            .or_diags(SUMMARY)?;
    }

    match remove_unchanged(&api, name, &original).await {
        Err(error) if error.is_conflict() => Ok(false),
        result => result.map(|_| true).or_diags(SUMMARY),
    }
}

/// Merges the journal into the copied state, so that Terraform can read all of it.
async fn copy_merged(client: &Client, from: &Slot, lock: &Lock, original: &ObjectMeta) -> Result<(), Diags> {
    let pulled = pull(client, from).await?;
    let (store, _) = KubeStore::open(client, lock, None).await?;

    if let Some(bytes) = pulled.bytes {
        store.save(bytes, 0).await?;
    }
    let uncertain = pulled.recovered.uncertain;
    if !uncertain.is_empty() {
        store
            .journal(uncertain.iter().cloned().map(Record::Intent).collect())
            .await?;
    }

    store
        .set_annotations(&unchanged::moved_annotations(original))
        .await?;
    store.close_retained(&uncertain).await
}
