//! Decides when the PullRequest of a merged or closed pull request is deleted.

use std::cmp::Reverse;

use jiff::{SignedDuration, Timestamp};

use crate::repository::model::{memory::Memory, request::TrackedRequest};

/// How long a PullRequest remains after the merge or closing, once reporting to the Git host has succeeded or failed.
const RETENTION: SignedDuration = SignedDuration::from_hours(24);
/// How long a merged PullRequest, with its approvals, waits for a Workspace to act on the merge. A change freeze, for
/// example, can delay that.
const MAX_WAIT: SignedDuration = SignedDuration::from_hours(90 * 24);

/// The numbers of the pull requests to delete. A fully reported one remains for [`RETENTION`] if it has an outcome or a
/// comment, and is among the latest `limit` such pull requests.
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
            // The Git host does not show the final status yet. Give up only if the host has rejected the report.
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

/// Whether the PullRequest records the outcome of the merge for a Workspace, or the ID of a comment that a reopened
/// pull request would reuse.
fn has_record(request: &TrackedRequest) -> bool {
    let has_outcome = request
        .status
        .workspaces
        .iter()
        .any(|entry| entry.outcome.is_some());
    has_outcome || request.status.report.comment_id.is_some()
}
