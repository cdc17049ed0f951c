//! The message of a preview that waits because the Repository's `spec.pullRequests.maxOpen` is reached. The current
//! operator records that fact in the preview's basis.

use ashlar_api::WorkspacePreview;

const AT_LIMIT: &str =
    "Waiting for a preview, because other pull requests use the Repository's spec.pullRequests.maxOpen.";

/// Whether a released operator recorded that this preview waits because of that limit.
pub fn is_queued(entry: &WorkspacePreview) -> bool {
    entry.message.as_deref() == Some(AT_LIMIT)
}
