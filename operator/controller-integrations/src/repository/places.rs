//! Applies `maxOpen`. The files of every pull request are compared, but only one that has a place is planned. Pure.

use ashlar_api::{PreviewPhase, WorkspacePreview};

use super::{
    merged::is_followed,
    store::{Store, Tracked},
};

/// The message of an entry, and of the commit status, while a pull request has no place.
pub(super) const AT_LIMIT: &str =
    "Waiting for a preview, because other pull requests use the Repository's spec.pullRequests.maxOpen.";

/// A pull request that affects no Workspace only needs its status. A fork always counts, because anyone can open one.
pub(super) fn needs_place(tracked: &Tracked) -> bool {
    tracked.status.fork || tracked.status.workspaces.iter().any(is_followed)
}

pub(super) fn is_at_limit(entry: &WorkspacePreview) -> bool {
    entry.phase == PreviewPhase::Waiting && entry.message.as_deref() == Some(AT_LIMIT)
}

/// Gives the free places to the newest pull requests. One that has been planned keeps its place, also after a restart.
pub(super) fn assign(store: &mut Store, limit: usize) {
    let was_planned = |entry: &WorkspacePreview| {
        entry.phase == PreviewPhase::NoChanges || entry.run.is_some() || entry.plans().next().is_some()
    };
    let mut open = Vec::from_iter(store.open_mut());
    for tracked in &mut open {
        let had_place =
            tracked.has_place || tracked.status.fork || tracked.status.workspaces.iter().any(was_planned);
        tracked.has_place = had_place && needs_place(tracked);
    }
    let mut free = limit.saturating_sub(open.iter().filter(|tracked| tracked.has_place).count());
    for tracked in open.into_iter().rev() {
        if !tracked.has_place && free > 0 && needs_place(tracked) {
            (tracked.has_place, free) = (true, free - 1);
        }
        for entry in &mut tracked.status.workspaces {
            if tracked.has_place && is_at_limit(entry) {
                (entry.phase, entry.message) = (PreviewPhase::Pending, None);
            }
        }
    }
}
