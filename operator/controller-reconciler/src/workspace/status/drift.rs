//! Describes the drift in the status.

use ashlar_api::{DriftStatus, DriftedResource, Standing, WorkspaceStatus, truncate_to};
use ashlar_controller_model::states::state::api_int;

/// Together, these leave room for the sentence that follows the lists.
const MAX_LIST_BYTES: usize = 550;
const MAX_RENEWAL_BYTES: usize = 150;

/// The drift that has been neither corrected nor ignored.
pub(crate) fn reported(status: &WorkspaceStatus) -> Option<&DriftStatus> {
    let plan = status
        .plan
        .as_ref()
        .filter(|plan| plan.standing == Standing::Pending)?;
    plan.drift.as_ref().filter(|drift| drift.count > 0)
}

pub(crate) fn message(drift: &DriftStatus) -> String {
    let (renewals, changed): (Vec<_>, Vec<_>) = drift.resources.iter().partition(|resource| resource.renewal);
    let count = drift.count - api_int(renewals.len());
    let mut sentences = Vec::new();

    if count > 0 {
        let list = list(changed.into_iter().map(describe), MAX_LIST_BYTES);
        let noun = if count == 1 { "resource" } else { "resources" };
        sentences.push(format!("{count} {noun} changed outside Ashlar: {list}."));
    }
    if !renewals.is_empty() {
        let addresses = renewals.into_iter().map(|resource| resource.address.clone());
        let list = list(addresses, MAX_RENEWAL_BYTES);
        sentences.push(format!(
            "A renewal is due, so the provider asks to replace {list}."
        ));
    }
    sentences.join(" ")
}

fn describe(resource: &DriftedResource) -> String {
    if resource.deleted {
        format!("{} (deleted)", resource.address)
    } else {
        format!("{} ({})", resource.address, resource.attributes.join(", "))
    }
}

fn list(names: impl Iterator<Item = String>, max_bytes: usize) -> String {
    truncate_to(&names.collect::<Vec<_>>().join("; "), max_bytes)
}
