//! One pull request: its PullRequest object, the status to store, and what this process has learned about it.
//!
//! The *host* is the Git host, such as GitHub. An *entry* is the preview for one Workspace in `status.workspaces`.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use ashlar_api::{
    ConsoleUrl, PreviewResult, PullRequest, PullRequestState, PullRequestStatus, WorkspacePreview,
};
use ashlar_clock::Instant;
use ashlar_controller_model::reporting::time::status_time;
use ashlar_controller_reconciler::policy::Problem;
use ashlar_githost::StatusTarget;
use ashlar_report::{
    comment::{self, CheckOutputs, Extracts, Report},
    forecast::Forecast,
    omissions::Omissions,
};
use jiff::Timestamp;

use super::{failure::HostFailure, manifest_work::ManifestWork, merged::is_followed};
use crate::preview::entry;

/// Hosts limit the rate of writes, so progress is reported no more often than this.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(60);

pub(crate) struct TrackedRequest {
    /// The object as it was last read or written. If the operator did not write its status, this copy has no status.
    pub(crate) object: PullRequest,
    /// The status to store. Its head commit is empty until the host has reported the pull request.
    pub(crate) status: PullRequestStatus,
    pub(crate) host: HostKnowledge,
    pub(crate) report: ReportProgress,
    pub(crate) manifest_work: ManifestWork,
    /// What a merge would do in each Workspace, by name. The obstacles have been moved from each forecast to its entry
    /// in `status`.
    pub(crate) forecasts: BTreeMap<String, Forecast>,
    /// The Workspaces and namespaces that the merge may affect, but that the previews do not cover.
    pub(crate) omissions: Omissions,
    /// Whether this process has computed `omissions` for the current target branch.
    pub(crate) has_omissions: bool,
    /// Whether the pull request may be planned. The Repository's `maxOpen` limits how many pull requests have a place.
    pub(crate) has_place: bool,
    /// Whether Plans or Runs may have become obsolete.
    pub(crate) needs_pruning: bool,
}

/// What this process has asked the host about a pull request. After a restart, it asks again.
#[derive(Default)]
pub(crate) struct HostKnowledge {
    /// Whether the host has reported the pull request since a Workspace last fetched a new commit.
    pub(crate) is_state_current: bool,
    /// The commits of the target branch that were known when the host last reported the merge base.
    pub(crate) compared_with: Option<BTreeSet<String>>,
    pub(crate) failure: Option<HostFailure>,
    /// The "last updated" time that the pull request had when its events were last read.
    pub(crate) events_read_for: Option<Timestamp>,
    /// The latest reopening whose earlier approvals have been withdrawn.
    pub(crate) reopened_at: Option<Timestamp>,
    /// When the reviews were last read.
    pub(crate) reviews_read_at: Option<Timestamp>,
    /// The host's answers to whether a Workspace's commit contains the pull request's merge, by commit.
    pub(crate) contains_merge: BTreeMap<String, bool>,
}

/// The progress of posting the comment and the commit statuses. It is lost in a restart, unlike the
/// hashes in `status.report`.
#[derive(Default)]
pub(crate) struct ReportProgress {
    /// Whether the host shows the stored status.
    pub(crate) is_current: bool,
    /// When to report work that is still in progress.
    pub(crate) progress_at: Option<Instant>,
    pub(crate) retry_at: Option<Instant>,
    /// Why the host rejected the last report.
    pub(crate) problem: Option<Problem>,
    /// Where the commit statuses were last written or found.
    pub(crate) status_target: Option<StatusTarget>,
    /// The head commit for which the host shows a success.
    pub(crate) successful_head: Option<String>,
}

/// A comment without the diffs and the output of checks, which are read only when it is posted.
pub(crate) struct CommentDraft {
    /// The HTML comment by which the task recognizes its comment.
    pub(crate) marker: String,
    /// The pull request's page in the console.
    pub(crate) link: Option<String>,
    /// Whether the comment shows attributes, diffs, error messages and the output of checks.
    pub(crate) is_detailed: bool,
    /// The value of `commentHash` once it is posted.
    pub(crate) hash: String,
}

impl TrackedRequest {
    /// The status of `object` must be one that the operator wrote.
    pub(crate) fn of_verified(object: PullRequest) -> Self {
        let status = object.status.clone().unwrap_or_default();
        let shows_success = status.result == PreviewResult::Succeeded && status.report.status_hash.is_some();

        Self {
            report: ReportProgress {
                successful_head: shows_success.then(|| status.head_commit.clone()),
                ..ReportProgress::default()
            },
            object,
            status,
            host: HostKnowledge::default(),
            manifest_work: ManifestWork::default(),
            forecasts: BTreeMap::new(),
            omissions: Omissions::default(),
            has_omissions: false,
            has_place: false,
            needs_pruning: true,
        }
    }

    pub(crate) fn number(&self) -> i64 {
        self.object.spec.number
    }

    /// The pull request's page in the console.
    pub(crate) fn link(&self, console: Option<&ConsoleUrl>) -> Option<String> {
        let namespace = self.object.metadata.namespace.as_deref().unwrap_or_default();
        Some(console?.pull_request(namespace, &self.object.spec.object_name()))
    }

    /// The comment. Without the `extracts` and `check_outputs`, it shows no diffs and no output of checks.
    pub(crate) fn render(
        &self,
        draft: &CommentDraft,
        extracts: &Extracts,
        check_outputs: &CheckOutputs,
    ) -> String {
        comment::render(&Report {
            marker: &draft.marker,
            namespace: self.object.metadata.namespace.as_deref().unwrap_or_default(),
            number: Some(self.number()),
            status: &self.status,
            is_detailed: draft.is_detailed,
            extracts,
            check_outputs,
            forecasts: &self.forecasts,
            omissions: &self.omissions,
            link: draft.link.as_deref(),
        })
    }

    /// The digests of the current plans.
    pub(crate) fn digests(&self) -> Vec<&String> {
        let plans = self.status.workspaces.iter().flat_map(|entry| &entry.plan);
        plans.map(|plan| &plan.digest).collect()
    }

    /// Whether the host has ever reported the pull request.
    pub(crate) fn is_known(&self) -> bool {
        !self.status.head_commit.is_empty()
    }

    pub(crate) fn is_open(&self) -> bool {
        self.is_known() && self.status.state == PullRequestState::Open
    }

    pub(crate) fn is_merged(&self) -> bool {
        self.status.state == PullRequestState::Merged
    }

    /// Whether `mergeBase` is the host's current answer. If not, the field may be outdated, or absent although the
    /// branches have a common commit.
    pub(crate) fn is_compared(&self) -> bool {
        self.host.failure.is_none() && (self.status.merge_base.is_some() || self.host.compared_with.is_some())
    }

    pub(crate) fn has_unsaved_status(&self) -> bool {
        self.is_known() && self.object.status.as_ref() != Some(&self.status)
    }

    pub(crate) fn has_any_plan(&self) -> bool {
        self.status.workspaces.iter().any(entry::has_any_plan)
    }

    pub(crate) fn has_checks(&self) -> bool {
        self.status
            .workspaces
            .iter()
            .any(|entry| !entry.checks.is_empty())
    }

    /// The entries of the Workspaces that may still act on the merge.
    pub(crate) fn followed(&self) -> impl Iterator<Item = &WorkspacePreview> {
        self.status.workspaces.iter().filter(|entry| is_followed(entry))
    }

    /// Whether a Workspace has yet to act on the merge.
    pub(crate) fn awaits_outcome(&self) -> bool {
        self.is_merged() && self.followed().next().is_some()
    }

    /// Whether the omissions must be computed. They are held only in memory, so a merged pull request needs them
    /// computed once after a restart. Otherwise, its comment would no longer list them.
    pub(crate) fn needs_omissions(&self) -> bool {
        self.is_open() || (self.is_merged() && !self.has_omissions)
    }

    /// Notes that the host has accepted the commit statuses with this hash.
    pub(crate) fn record_statuses(&mut self, hash: String) {
        let is_success = self.status.result == PreviewResult::Succeeded;
        self.report.successful_head = is_success.then(|| self.status.head_commit.clone());
        self.status.report.status_hash = Some(hash);
    }

    /// Notes when reviewers could first see each plan, by the host's clock.
    pub(crate) fn record_publication(&mut self, time: Timestamp) {
        if self.is_open() {
            for plan in self
                .status
                .workspaces
                .iter_mut()
                .flat_map(|entry| &mut entry.plan)
            {
                plan.published_at.get_or_insert(status_time(time));
            }
        }
    }
}

impl ReportProgress {
    /// Notes that the host shows the stored status.
    pub(crate) fn complete(&mut self, now: Instant) {
        self.is_current = true;
        // If this report showed work in progress, delay the next such report.
        self.progress_at = self.progress_at.map(|_| now + PROGRESS_INTERVAL);
        self.retry_at = None;
        self.problem = None;
    }
}
