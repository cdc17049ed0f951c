//! Decides when the PullRequest of a merged or closed pull request is deleted.

use std::cmp::Reverse;

use jiff::{SignedDuration, Timestamp};

use crate::repository::model::{memory::Memory, request::TrackedRequest};

/// How long a pull request remains after everything about it has been reported, or has failed to be.
const RETENTION: SignedDuration = SignedDuration::from_hours(24);
/// How long a merge and its approvals wait for a Workspace, for example during a freeze.
const MAX_WAIT: SignedDuration = SignedDuration::from_hours(90 * 24);

/// The numbers of the pull requests to delete. Of those that have something to show, the latest `limit`
/// remain for [`RETENTION`].
pub(super) fn expired(memory: &Memory, limit: usize, now: Timestamp) -> Vec<i64> {
    let requests = memory.requests.values();
    let mut ended: Vec<_> = requests
        .filter_map(|request| Some((request.status.closed_at.as_ref()?.0, request)))
        .collect();
    ended.sort_by_key(|(closed_at, _)| Reverse(*closed_at));

    let mut expired = Vec::new();
    let mut visible = 0;
    for (closed_at, request) in ended {
        let age = now.duration_since(closed_at);
        let is_expired = if request.awaits_outcome() {
            age > MAX_WAIT
        } else if !request.report.is_current {
            age > RETENTION && request.report.problem.is_some()
        } else if has_record(request) {
            visible += 1;
            age > RETENTION || visible > limit
        } else {
            true
        };

        if is_expired {
            expired.push(request.number());
        }
    }
    expired
}

/// Whether the object has something to show, or a comment that a reopened pull request would reuse.
fn has_record(request: &TrackedRequest) -> bool {
    let has_outcome = request
        .status
        .workspaces
        .iter()
        .any(|entry| entry.outcome.is_some());
    has_outcome || request.status.report.comment_id.is_some()
}
