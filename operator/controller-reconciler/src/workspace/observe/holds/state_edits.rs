//! The [holds](super) after an Operation or another tool has edited the state.
//!
//! An edit can leave the state and the configuration in disagreement. For example, after an object is removed from the
//! state, the next plan creates it again unless its block is removed too. So the creations and deletions of the edited
//! addresses need approval, until the configuration agrees with the edit.

use ashlar_api::{OperationSpec, OperationType, Reason, WorkspaceStatus};
use ashlar_controller_model::{
    changes::change_set::{self, CREATE, DELETE, EDIT},
    states::state::state_identity,
};
use ashlar_state::object_id;
use ashlar_store::{Recovered, kube::WorkspaceKeys};
use jiff::Timestamp;
use serde_json::json;

use super::{begin, limit};

/// Adds the hold of the Operation whose plan has this digest. The Operation's run stores the updated holds before
/// it edits the state.
pub(crate) fn hold_operation(
    status: &mut WorkspaceStatus,
    digest: &str,
    operation: &OperationSpec,
    now: Timestamp,
) {
    // With these Operations, the user asks for the change that the next plan makes, so that change needs no hold.
    if matches!(operation.ty, OperationType::Taint | OperationType::Resolve) {
        return;
    }

    let user = Some(&*operation.requester);
    let hold = match operation.ty {
        OperationType::Cutover => {
            // A cutover copies the state from another backend. The tool that used that backend can still create objects
            // after the copy.
            let changes = change_set::all(&[CREATE, DELETE]);
            begin::new(Reason::StateAdopted, user, &changes, now)
        }
        OperationType::Recover => begin::of_everything(Reason::StateRecovered, user, now),
        _ => {
            let edited = begin::changes_of(status, digest).and_then(|changes| changes.get(EDIT));
            let changes = edited
                .map(|addresses| change_set::product(&[CREATE, DELETE], addresses))
                .unwrap_or_default();
            begin::new(Reason::StateEdited, user, &changes, now)
        }
    };

    let before = status.holds.clone();
    begin::add(status, hold);
    limit::conclude(status, &before);
}

/// Adds the hold after another tool has edited the state. The affected addresses are unknown, so the hold
/// applies to all of them until a plan narrows it.
pub(super) fn hold_external(status: &mut WorkspaceStatus, now: Timestamp) {
    let changes = change_set::all(&[CREATE, DELETE]);
    begin::add(status, begin::new(Reason::StateEdited, None, &changes, now));
}

/// Updates `status.stateFingerprint`, and returns whether another tool has edited the state. That is assumed if the
/// objects' addresses or IDs have changed, unless the apply of the current plan has begun since the last fingerprint.
///
/// The fingerprint has the form `VERSION.BEGUN.OBJECTS`, with the hashes of the state's version, of the last plan whose
/// apply began, and of the addresses and IDs of the objects.
pub(crate) fn track(status: &mut WorkspaceStatus, stored: &Recovered, keys: &WorkspaceKeys) -> bool {
    let identity = state_identity(stored);
    if status.state_fingerprint.is_none() && identity.resource_count == 0 {
        return false;
    }

    let hash = |value: serde_json::Value| format!("{:.16}", keys.keyed_hash(value.to_string().as_bytes()));
    let version = hash(json!([
        identity.lineage,
        identity.serial,
        identity.resource_count,
        stored.begun
    ]));
    let earlier = status.state_fingerprint.clone().unwrap_or_default();
    let earlier: Vec<_> = earlier.split('.').collect();
    if earlier.first().copied() == Some(version.as_str()) {
        return false;
    }

    let begun = hash(json!(stored.begun));
    let objects = hash(managed_objects(stored));
    status.state_fingerprint = Some(format!("{version}.{begun}.{objects}"));

    let [_, earlier_begun, earlier_objects] = earlier[..] else {
        return false;
    };
    let is_current_plan = status
        .plan
        .as_ref()
        .is_some_and(|plan| Some(&plan.digest) == stored.begun.as_ref());
    let has_own_apply_begun = is_current_plan && begun != earlier_begun;
    objects != earlier_objects && !has_own_apply_begun
}

/// The address and ID of each managed object.
fn managed_objects(stored: &Recovered) -> serde_json::Value {
    stored
        .state
        .objects()
        .filter(|(address, ..)| address.resource.resource.mode == ashlar_addr::Mode::Managed)
        .map(|(address, _, object)| json!([address.to_string(), object_id(object)]))
        .collect()
}
