//! Describes the drift in the status.

use ashlar_api::{DriftStatus, Standing, WorkspaceStatus};
use ashlar_controller_model::reporting::message::truncate_to;

/// Leaves room for the sentence that follows the list.
const MAX_LIST_BYTES: usize = 700;

/// The drift that has been neither corrected nor ignored.
pub(crate) fn reported(status: &WorkspaceStatus) -> Option<&DriftStatus> {
    let plan = status
        .plan
        .as_ref()
        .filter(|plan| plan.standing == Standing::Pending)?;
    plan.drift.as_ref().filter(|drift| drift.count > 0)
}

pub(crate) fn message(drift: &DriftStatus) -> String {
    let mut resources = Vec::new();
    for resource in &drift.resources {
        resources.push(if resource.deleted {
            format!("{} (deleted)", resource.address)
        } else {
            format!("{} ({})", resource.address, resource.attributes.join(", "))
        });
    }

    let list = truncate_to(&resources.join("; "), MAX_LIST_BYTES);
    let noun = if drift.count == 1 { "resource" } else { "resources" };
    format!("{} {noun} changed outside Ashlar: {list}.", drift.count)
}
