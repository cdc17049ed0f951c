//! Deletes the Leases that runs leave next to moved states.
//!
//! A state that was moved out of a terminating namespace is locked at its new location, for example by the destroy of
//! its Workspace. Releasing a lock does not delete its Lease, so the operator deletes those Leases here.

use ::kube::{Api, Client, api::ListParams};
use ashlar_diag::Diags;
use ashlar_port::StopFlag;
use k8s_openapi::api::coordination::v1::Lease;

use crate::{
    LockInfo,
    kube::{
        api::request::{OrDiags, list_metadata, remove_unchanged},
        lease::{LockAttempt, acquire, is_unlocked, presence::Presence},
        names::Slot,
        states::entry::{STATES, labeled_slot},
    },
};

const SUMMARY: &str = "Failed to delete the Lease of a moved state";

/// Deletes the unused Leases of the states whose suffix starts with `suffix_prefix`. Returns false if a Lease is still
/// in use.
///
/// A Lease holds the *fencing number*, with which the writes of an earlier lock holder are rejected. Deleting the Lease
/// does not lose that number, because the state and its journal record it too.
pub async fn delete_unused_leases(
    client: &Client,
    presence: &Presence,
    namespace: &str,
    suffix_prefix: &str,
) -> Result<bool, Diags> {
    let api: Api<Lease> = Api::namespaced(client.clone(), namespace);
    let params = ListParams::default().labels(STATES);
    let leases = list_metadata(&api, &params).await.or_diags(SUMMARY)?;

    let mut is_complete = true;
    for lease in leases {
        let name = lease.name.clone().unwrap_or_default();
        let Some(slot) = labeled_slot(&lease) else {
            continue;
        };
        if !slot.suffix().starts_with(suffix_prefix) || slot.lease() != name {
            continue;
        }

        if !is_unlocked(client, &slot).await? {
            // The lock may have expired. Try to take it over as a run would, and then delete its Lease.
            match lock(client, presence, &slot, namespace).await? {
                LockAttempt::Held(expired) => expired.delete().await?,
                LockAttempt::Busy(_) => is_complete = false,
            }
            continue;
        }

        // Delete a free Lease without acquiring it first, because holding the lock could make a destroy wait.
        match remove_unchanged(&api, &name, &lease).await {
            Err(error) if error.is_conflict() => is_complete = false,
            Err(error) if !error.is_not_found() => return Err(error.diags(SUMMARY)),
            _ => {}
        }
    }
    Ok(is_complete)
}

/// Tries once to lock a state. `origin` appears in the lock's description.
pub(super) async fn lock(
    client: &Client,
    presence: &Presence,
    slot: &Slot,
    origin: &str,
) -> Result<LockAttempt, Diags> {
    let info = LockInfo::new("OperationTypeMove", &format!("ashlar@{}", presence.id()), origin);
    acquire(client, slot, presence, info, StopFlag::new()).await
}
