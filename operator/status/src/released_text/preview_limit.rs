//! A preview that waits for a place within `maxOpen`. Its basis now records that.

use ashlar_api::WorkspacePreview;

const AT_LIMIT: &str =
    "Waiting for a preview, because other pull requests use the Repository's spec.pullRequests.maxOpen.";

/// Whether a released operator left this waiting entry without a place.
pub fn is_queued(entry: &WorkspacePreview) -> bool {
    entry.message.as_deref() == Some(AT_LIMIT)
}
