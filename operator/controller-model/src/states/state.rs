//! Summaries of a stored state for the status. They contain no attribute values.

use ashlar_api::{Basis, StateStatus, UncertainChange};
use ashlar_store::{Recovered, kube::Slot};
use ashlar_value::Dialect;

/// The size limit of `status.run.uncertain`.
const MAX_UNCERTAIN_CHANGES: usize = 50;
/// The size limit of `status.state.addresses`.
const MAX_ADDRESSES_BYTES: usize = 16 << 10;
/// The quotes and the comma that JSON adds to an address.
const ADDRESS_OVERHEAD_BYTES: usize = 3;

/// Converts a count or serial to the integer type of the API.
pub fn api_int(number: impl TryInto<i64>) -> i64 {
    number.try_into().unwrap_or(i64::MAX)
}

/// The changes whose outcome is unknown, up to `MAX_UNCERTAIN_CHANGES`.
pub fn uncertain_changes(stored: &Recovered) -> Vec<UncertainChange> {
    stored
        .uncertain
        .iter()
        .take(MAX_UNCERTAIN_CHANGES)
        .map(|intent| UncertainChange {
            address: intent.subject.to_string(),
            action: intent.action.clone(),
        })
        .collect()
}

/// The number of resource instances and outputs.
pub fn entry_count(stored: &Recovered) -> usize {
    stored.state.objects().count() + stored.state.outputs.len()
}

/// Whether there is no state, or only the empty placeholder that `terraform init` writes.
///
/// A state that an apply has emptied is not absent. Unlike the placeholder, it records in `begun` that an apply has
/// started.
pub fn is_absent(stored: &Recovered) -> bool {
    entry_count(stored) == 0 && (stored.state.lineage.is_empty() || stored.begun.is_none())
}

pub fn has_managed_resources(stored: &Recovered) -> bool {
    stored
        .state
        .objects()
        .any(|(address, ..)| address.resource.resource.mode == ashlar_addr::Mode::Managed)
}

/// Whether the state tracks real infrastructure. `terraform_data` objects exist only in the state.
pub fn has_provider_objects(stored: &Recovered) -> bool {
    stored.state.resources.iter().any(|(address, resource)| {
        address.resource.mode == ashlar_addr::Mode::Managed
            && !resource.provider.provider.is_builtin()
            && !resource.instances.is_empty()
    })
}

/// The value of `status.state`, or `None` if there is no state.
pub fn state_status(slot: &Slot, stored: &Recovered) -> Option<StateStatus> {
    if stored.state.lineage.is_empty() {
        return None;
    }

    let bytes =
        ashlar_state::write(&stored.state, Dialect::default().version()).map_or(0, |bytes| bytes.len());
    let (addresses, omitted_addresses) = managed_addresses(stored);
    Some(StateStatus {
        addresses,
        omitted_addresses,
        secret: slot.secret(),
        serial: api_int(stored.state.serial),
        bytes: api_int(bytes),
        ..state_identity(stored)
    })
}

/// The addresses of the managed instances that fit into the status, and the number of omitted addresses. The number is
/// `None` if all fit.
pub fn managed_addresses(stored: &Recovered) -> (Vec<String>, Option<i64>) {
    let mut managed = ashlar_state::instances(&stored.state)
        .filter(|address| address.resource.resource.mode == ashlar_addr::Mode::Managed);

    let mut addresses = Vec::new();
    let mut bytes = 0;
    while let Some(address) = managed.next().map(|address| address.to_string()) {
        bytes += address.len() + ADDRESS_OVERHEAD_BYTES;
        if bytes > MAX_ADDRESSES_BYTES {
            return (addresses, Some(api_int(managed.count() + 1)));
        }
        addresses.push(address);
    }
    (addresses, None)
}

/// The lineage, serial and resource count, without the cost of encoding the state. If the journal has unsaved changes,
/// the serial is the one that the state gets when they are saved.
pub fn state_identity(stored: &Recovered) -> StateStatus {
    StateStatus {
        lineage: stored.state.lineage.clone(),
        serial: api_int(stored.state.serial.saturating_add(stored.changed.into())),
        resource_count: api_int(stored.state.objects().count()),
        ..StateStatus::default()
    }
}

/// The inputs and state for which a plan is valid.
pub fn plan_basis(inputs_digest: &str, stored: &Recovered) -> Basis {
    Basis {
        inputs: inputs_digest.to_owned(),
        references: None,
        lineage: stored.state.lineage.clone(),
        serial: api_int(stored.state.serial),
        begun_plan: stored.begun.clone(),
    }
}

/// The advice for adopting the state with this suffix in the same namespace.
pub fn adoption(suffix: &str) -> String {
    format!(
        "To adopt that state, delete this Workspace and create it again with spec.state.secretSuffix: {suffix:?}"
    )
}
