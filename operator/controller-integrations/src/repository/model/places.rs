//! Applies `maxOpen`, which limits the number of open pull requests that are planned.
//!
//! A *place* is one of these `maxOpen` slots. Every pull request is compared with the Workspaces' files, but only a
//! pull request that has a place is planned. An *entry* is the preview of one pull request for one Workspace.

use ashlar_api::{PreviewPhase, WorkspacePreview};
use ashlar_report::basis::Caveat;
use ashlar_status::released_text;

use super::{memory::Memory, request::TrackedRequest};
use crate::preview::entry;

/// The message of an entry, and of the commit status, while a pull request has no place.
pub(crate) const AT_LIMIT: &str =
    "Waiting for a preview, because other pull requests use the Repository's spec.pullRequests.maxOpen.";

/// Whether the pull request counts towards `maxOpen`. A pull request that affects no Workspace does not count, because
/// it needs only a commit status. A pull request from a fork always counts, because anyone can open one.
pub(crate) fn needs_place(request: &TrackedRequest) -> bool {
    request.status.fork || request.followed().next().is_some()
}

pub(crate) fn awaits_place(request: &TrackedRequest) -> bool {
    request.status.workspaces.iter().any(is_queued)
}

fn is_queued(entry: &WorkspacePreview) -> bool {
    entry.phase == PreviewPhase::Waiting
        && (Caveat::Queued.applies_to(entry) || released_text::preview_limit::is_queued(entry))
}

/// Gives the free places to the newest pull requests. A pull request that has been planned keeps its place, also after
/// a restart.
pub(crate) fn assign(memory: &mut Memory, limit: usize) {
    let mut open: Vec<&mut TrackedRequest> = memory.open_mut().collect();
    for request in &mut open {
        let had_place =
            request.has_place || request.status.fork || request.status.workspaces.iter().any(was_planned);
        request.has_place = had_place && needs_place(request);
    }

    let taken = open.iter().filter(|request| request.has_place).count();
    let mut free = limit.saturating_sub(taken);
    for request in open.into_iter().rev() {
        if !request.has_place && free > 0 && needs_place(request) {
            request.has_place = true;
            free -= 1;
        }

        if request.has_place {
            for queued in request
                .status
                .workspaces
                .iter_mut()
                .filter(|entry| is_queued(entry))
            {
                entry::resume(queued);
                Caveat::Queued.remove_from(queued);
            }
        }
    }
}

fn was_planned(entry: &WorkspacePreview) -> bool {
    entry.phase == PreviewPhase::NoChanges || entry.run.is_some() || entry::has_any_plan(entry)
}
