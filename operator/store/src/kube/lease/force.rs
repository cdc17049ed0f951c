//! Releases another client's lock at a user's request.

use ::kube::{Api, Client};
use ashlar_diag::Diags;
use k8s_openapi::api::coordination::v1::Lease;

use super::{
    claim::{LeaseStatus, classify, released},
    holder::Holder,
};
use crate::kube::{
    api::request::{OrDiags, Verb, get_optional, with_retries, write_params},
    names::Slot,
};

const SUMMARY: &str = "Failed to unlock the state";

/// The result of [`force_unlock`].
#[derive(Debug, PartialEq)]
pub enum UnlockOutcome {
    /// The lock of this holder was released.
    Released(Holder),
    /// The state was not locked.
    AlreadyFree,
    /// The lock has another ID.
    OtherLock(Holder),
    /// An operator replica or a Job is still renewing the lock.
    Active(Holder),
}

/// Releases the lock with this ID, unless a run of the operator is still renewing it.
pub async fn force_unlock(client: &Client, slot: &Slot, id: &str) -> Result<UnlockOutcome, Diags> {
    let api: Api<Lease> = Api::namespaced(client.clone(), slot.namespace());
    let name = slot.lease();
    let params = write_params();
    let object = slot.describe("Lease", &name);
    let lease = get_optional(&api, &name).await.or_diags(SUMMARY)?;

    Ok(match classify(lease.as_ref(), "", ashlar_clock::now()) {
        LeaseStatus::Free | LeaseStatus::HeldBySelf => UnlockOutcome::AlreadyFree,
        LeaseStatus::Held(holder) | LeaseStatus::Expired(holder) if holder.info.id != id => {
            UnlockOutcome::OtherLock(holder)
        }
        LeaseStatus::Held(holder) if holder.replica.is_some() => UnlockOutcome::Active(holder),
        LeaseStatus::Held(holder) | LeaseStatus::Expired(holder) => {
            let lease = released(lease.unwrap_or_default());
            with_retries(Verb::Release, &object, || api.replace(&name, &params, &lease))
                .await
                .or_diags(SUMMARY)?;
            UnlockOutcome::Released(holder)
        }
    })
}
