//! The in-memory data that a Repository's task carries from one step to the next. A restart loses this data, except for
//! the statuses that are stored in the cluster.

use std::collections::BTreeMap;

use ashlar_api::PreviewPhase;
use ashlar_clock::Instant;
use ashlar_controller_model::{gate::check::CheckScope, kubernetes::workspace_ref::WorkspaceRef};
use ashlar_githost::CommitStatus;
use jiff::Timestamp;

use super::{request::TrackedRequest, target::Targets};
use crate::preview::{entry, evaluation::Evaluation, tracker::PreviewTracker};

#[derive(Default)]
pub(crate) struct Memory {
    /// The tracked pull requests, by number.
    pub(crate) requests: BTreeMap<i64, TrackedRequest>,
    /// Whether `requests` has every stored PullRequest of the Repository.
    pub(crate) is_loaded: bool,
    /// The previews and checks in progress, by the number of their pull request. A tracker outlasts its pull request
    /// until its work has ended.
    pub(crate) trackers: BTreeMap<i64, PreviewTracker>,
    /// The entries of GitHub's merge queue, by their commits.
    pub(crate) merge_queue: BTreeMap<String, QueueEntry>,
}

/// Identifies the preview of one pull request for one Workspace.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct PreviewKey {
    pub(crate) number: i64,
    pub(crate) workspace: String,
}

#[derive(Default)]
pub(crate) struct QueueEntry {
    pub(crate) number: i64,
    pub(crate) posted: Vec<CommitStatus>,
    pub(crate) rejection: Option<QueueRejection>,
}

/// The host has rejected a commit status for an entry of the merge queue.
pub(crate) struct QueueRejection {
    pub(crate) message: String,
    pub(crate) retry_at: Instant,
}

impl Memory {
    pub(crate) fn open(&self) -> impl Iterator<Item = &TrackedRequest> {
        self.requests.values().filter(|request| request.is_open())
    }

    pub(crate) fn open_mut(&mut self) -> impl Iterator<Item = &mut TrackedRequest> {
        self.requests.values_mut().filter(|request| request.is_open())
    }

    /// Each open pull request with the tracker of its previews.
    pub(crate) fn for_each_open(&mut self, mut visit: impl FnMut(&mut TrackedRequest, &mut PreviewTracker)) {
        for request in self.requests.values_mut().filter(|request| request.is_open()) {
            let tracker = self.trackers.entry(request.number()).or_default();
            visit(request, tracker);
        }
    }

    /// Records how a preview ended. Returns the preview's phase, unless a check can still change it or the result is no
    /// longer wanted.
    pub(crate) fn record_result(
        &mut self,
        key: &PreviewKey,
        evaluation: Evaluation,
        targets: &Targets,
        now: Timestamp,
    ) -> Option<PreviewPhase> {
        let tracker = self.trackers.get_mut(&key.number)?;
        let Some(request) = self.requests.get_mut(&key.number) else {
            return tracker.record_result(&mut [], &key.workspace, evaluation, None, now);
        };

        request.needs_pruning |= evaluation.has_records();
        let scope = check_scope(request, targets, &key.workspace);
        let entries = if request.is_open() {
            &mut request.status.workspaces[..]
        } else {
            &mut []
        };
        tracker.record_result(entries, &key.workspace, evaluation, scope, now)
    }

    /// Starts tracking the checks that are listed in the stored statuses, but that this process does not know. Another
    /// process, such as this replica before a restart, recorded them.
    pub(crate) fn adopt_checks(&mut self, targets: &Targets) {
        self.for_each_open(|request, tracker| {
            tracker.adopt_checks(&request.status.workspaces, |workspace| {
                check_scope(request, targets, workspace)
            });
        });
    }

    /// See [`entry::retry_rejected`].
    pub(crate) fn retry_rejected_previews(&mut self, now: Timestamp) {
        for entry in self.open_mut().flat_map(|request| &mut request.status.workspaces) {
            entry::retry_rejected(entry, now);
        }
    }

    /// Ends the backoff of the reports that the host has rejected.
    pub(crate) fn retry_reports(&mut self) {
        for request in self.requests.values_mut() {
            request.report.retry_at = None;
            request.report.problem = None;
        }
    }

    /// Drops the pull requests, so that they are read again. The caller cancels their previews.
    pub(crate) fn forget_requests(&mut self) {
        self.requests.clear();
        self.is_loaded = false;
        self.trackers
            .values_mut()
            .for_each(PreviewTracker::record_cancellation);
    }

    /// Makes the open pull requests with this head commit post their commit statuses again.
    ///
    /// Call this when another pull request with the same head commit is closed or gets a new head. Commit statuses
    /// belong to the commit, so the host may still show the result of that other pull request.
    pub(crate) fn outdate_statuses_of(&mut self, head: &str) {
        for request in self
            .open_mut()
            .filter(|request| request.status.head_commit == head)
        {
            request.status.report.status_hash = None;
        }
    }
}

fn check_scope(request: &TrackedRequest, targets: &Targets, workspace: &str) -> Option<CheckScope> {
    Some(CheckScope {
        workspace: WorkspaceRef::of(&targets.of(request.number(), workspace)?.workspace),
        pull_request: Some(request.object.spec.object_name()),
    })
}
