//! Moves a state out of a namespace in which no objects can be created.

mod encrypted;

use ::kube::{
    Api, Client, ResourceExt,
    api::{DeleteParams, ListParams, ObjectMeta, Preconditions},
};
use ashlar_diag::Diags;
use ashlar_port::{Record, RunStore, StopFlag};
use k8s_openapi::api::core::v1::Secret;

use super::{
    call::{Fault, call, persist},
    guarded::Guarded,
    journal,
    lease::{Asked, Lock, acquire, is_unlocked, lock_holder},
    names::{OWNER, Slot},
    presence::Presence,
    run::{KubeStore, pull},
    state::{self, remove},
    stored_keys::key_reference,
};
use crate::LockInfo;

const SUMMARY: &str = "Failed to move the state";

/// The states in a namespace that a Workspace owns or has owned.
pub async fn owned_states(client: &Client, namespace: &str) -> Result<Vec<Slot>, Diags> {
    let api: Api<Secret> = Api::namespaced(client.clone(), namespace);
    let params = ListParams::default().labels("tfstate=true");
    let secrets = persist("list", &format!("Secrets in {namespace}"), || {
        api.list_metadata(&params)
    })
    .await;
    let slots = secrets
        .map_err(|fault| fault.diags(SUMMARY))?
        .into_iter()
        .filter_map(|secret| {
            let labels = secret.labels();
            let slot = Slot::new(
                namespace,
                labels.get("tfstateWorkspace")?,
                labels.get("tfstateSecretSuffix")?,
                Default::default(),
            )
            .ok()?;
            (secret.annotations().contains_key(OWNER) && secret.name_any() == slot.secret()).then_some(slot)
        });
    Ok(slots.collect())
}

/// Copies a state with its uncertain changes, and then deletes the original Secret. Returns false if either is locked.
///
/// It can be repeated after any interruption, provided that nothing else writes to `to` while the original exists.
pub async fn move_state(client: &Client, presence: &Presence, from: &Slot, to: &Slot) -> Result<bool, Diags> {
    if lock_holder(client, from).await?.is_some() {
        return Ok(false);
    }
    let lock = async |slot| {
        let info = LockInfo::new(
            "OperationTypeMove",
            &format!("ashlar@{}", presence.id()),
            from.namespace(),
        );
        acquire(client, slot, presence, info, StopFlag::new()).await
    };
    // An expired lock is taken over by the usual rules, and the claim rejects the writes of its holder.
    if !is_unlocked(client, from).await? {
        let Asked::Held(expired) = lock(from).await? else {
            return Ok(false);
        };
        let claimed = async {
            for template in [journal::template(from), state::template(from)] {
                Guarded::claim(client, from.namespace(), template, encrypted::claimant(&expired)).await?;
            }
            Ok(())
        };
        let claimed = claimed.await.map_err(|fault: Fault| fault.diags(SUMMARY));
        expired.release().await?;
        claimed?;
    }
    let Asked::Held(target) = lock(to).await? else {
        return Ok(false);
    };
    let moved = move_locked(client, from, &target).await;
    target.release().await?;
    moved
}

/// Deletes all journals and chunks in a namespace whose states have been moved.
pub async fn delete_remains(client: &Client, namespace: &str) -> Result<(), Diags> {
    let api: Api<Secret> = Api::namespaced(client.clone(), namespace);
    let params = ListParams::default().labels("app.kubernetes.io/managed-by=ashlar");
    let secrets = persist("list", &format!("Secrets in {namespace}"), || {
        api.list_metadata(&params)
    })
    .await;
    for name in secrets
        .map_err(|fault| fault.diags(SUMMARY))?
        .iter()
        .map(ResourceExt::name_any)
    {
        if name.starts_with("ashlar-journal-") || name.starts_with("ashlar-chunk-") {
            remove(&api, &name).await.map_err(|fault| fault.diags(SUMMARY))?;
        }
    }
    Ok(())
}

/// The original is not locked, because its Lease may not exist. A run that locks it changes its version instead.
async fn move_locked(client: &Client, from: &Slot, lock: &Lock) -> Result<bool, Diags> {
    let api: Api<Secret> = Api::namespaced(client.clone(), from.namespace());
    let (name, failed) = (from.secret(), |fault: Fault| fault.diags(SUMMARY));
    let what = from.tell("Secret", &name);
    let Some(original) = persist("read", &what, || api.get_metadata_opt(&name))
        .await
        .map_err(failed)?
    else {
        return Ok(true);
    };
    if !is_unlocked(client, from).await? {
        return Ok(false);
    }
    match key_reference(&original.metadata) {
        Some(reference) => encrypted::copy(client, from, lock, reference)
            .await
            .map_err(failed)?,
        None => copy(client, from, lock, &original.metadata).await?,
    }

    let unchanged = DeleteParams::default().preconditions(Preconditions {
        uid: original.uid(),
        resource_version: original.resource_version(),
    });
    match call("delete", &what, api.delete(&name, &unchanged)).await {
        Err(fault) if fault.is_conflict() => Ok(false),
        result => result.map(|_| true).map_err(failed),
    }
}

/// Folds the journal into the copy, so that Terraform can read all of it.
async fn copy(client: &Client, from: &Slot, lock: &Lock, original: &ObjectMeta) -> Result<(), Diags> {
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
    store.note(&encrypted::moved_notes(from, original)).await?;
    store.leave(&uncertain).await
}
