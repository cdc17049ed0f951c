//! Decides when a pull request is reported on the Git host, and with which comment and commit statuses.
//!
//! Users with write access can forge a comment or a commit status, so neither can approve a plan.
//!
//! A *report* is the comment together with the commit statuses. The PullRequest's status stores a hash of each of these
//! two parts as it was last posted. A part is posted again if its hash has changed. Each step of the Repository's task
//! posts at most one report.

use std::time::Duration;

use ashlar_api::{CommentMode, MergePhase, PreviewPhase, PreviewResult, PullRequestState, WorkspacePreview};
use ashlar_clock::Instant;
use ashlar_report::{
    basis::ShortHash,
    check_state::is_in_progress,
    comment::{CheckOutputs, Extracts},
};
use kube::ResourceExt;
use serde_json::json;

use crate::repository::model::{
    decision::{QueueStatus, Report, Reporting, RepositoryDecision, StatusUpdate},
    memory::Memory,
    observation::RepositoryObservation,
    request::{CommentDraft, TrackedRequest},
    statuses::SharedStatuses,
};

/// How long work must be in progress before that is reported. Work that ends sooner is reported only by its result.
const QUIET_PERIOD: Duration = Duration::from_secs(5);

/// Adds two things to the decision: the report that has been due the longest, and the commit statuses that the commits
/// in GitHub's merge queue lack.
pub(super) fn schedule(
    memory: &mut Memory,
    observed: &RepositoryObservation<'_>,
    decision: &mut RepositoryDecision,
) {
    if !observed.is_host_available {
        return;
    }
    let reporter = Reporter {
        observed,
        statuses: SharedStatuses::of(observed.expected.repository, observed.expected.targets, memory),
    };
    decision.queue_statuses = reporter.queue_statuses(memory);

    // Pull requests with the same head commit share their commit statuses, so a report can become outdated although its own
    // pull request is unchanged.
    for request in memory.open_mut().filter(|request| request.report.is_current) {
        request.report.is_current = request.status.report.status_hash == Some(reporter.wanted(request).hash);
    }

    let outdated = memory
        .requests
        .values_mut()
        .filter(|request| request.is_known() && !request.report.is_current);
    let scheduled = outdated.map(|request| (schedule_one(request, observed.instant), request));
    let Some((due_at, request)) = scheduled.min_by_key(|(due_at, _)| *due_at) else {
        decision.reporting = Reporting::Complete;
        return;
    };

    // After a report, the next step follows immediately, because another one may be due.
    decision.wake_by(due_at);
    if due_at <= observed.instant {
        decision.reporting = Reporting::Due(Report {
            number: request.number(),
            comment: reporter.comment(request),
            statuses: reporter.status_update(request),
        });
    }
}

/// Returns when to post the report of a pull request whose last report is outdated.
///
/// A result is reported immediately. Work in progress is reported after `QUIET_PERIOD`, unless the host still shows an
/// outdated success. In every case, a pending retry delay must pass first.
fn schedule_one(request: &mut TrackedRequest, now: Instant) -> Instant {
    request.report.progress_at = if !is_working(request) {
        None
    } else if has_outdated_success(request) {
        Some(now)
    } else {
        Some(request.report.progress_at.unwrap_or(now + QUIET_PERIOD))
    };
    request
        .report
        .progress_at
        .max(request.report.retry_at)
        .unwrap_or(now)
}

/// Whether the status is likely to change again soon.
fn is_working(request: &TrackedRequest) -> bool {
    // A first failure without a run counts as in progress. Its cause is often a commit that the host does not serve yet.
    let is_previewing = |entry: &WorkspacePreview| {
        is_in_progress(entry) || (entry.failures == Some(1) && entry.run.is_none())
    };
    let is_applying = |entry: &WorkspacePreview| {
        let outcome = entry.outcome.as_ref();
        entry.phase != PreviewPhase::Unaffected
            && outcome.is_none_or(|outcome| outcome.phase == MergePhase::InProgress)
    };

    let mut entries = request.status.workspaces.iter();
    match request.status.state {
        PullRequestState::Open => request.manifest_work.running.is_some() || entries.any(is_previewing),
        PullRequestState::Merged => entries.any(is_applying),
        PullRequestState::Closed => false,
    }
}

/// Whether the host shows a success for another target branch, or for a plan that is no longer current.
fn has_outdated_success(request: &TrackedRequest) -> bool {
    let status = &request.status;
    let shows_success =
        request.is_open() && request.report.successful_head.as_ref() == Some(&status.head_commit);
    // The hash is cleared when the posted statuses become invalid, for example because the target branch changed.
    let is_withdrawn = status.report.status_hash.is_none() || request.has_any_plan();
    shows_success && is_withdrawn && status.result != PreviewResult::Succeeded
}

struct Reporter<'a> {
    observed: &'a RepositoryObservation<'a>,
    statuses: SharedStatuses,
}

impl Reporter<'_> {
    fn comment_mode(&self) -> CommentMode {
        self.observed.expected.repository.spec.pull_requests.comment
    }

    fn wanted(&self, request: &TrackedRequest) -> StatusUpdate {
        self.statuses
            .for_request(request, self.observed.expected.targets, self.observed.console)
    }

    /// The commit statuses to post, or `None` if the host already shows them.
    fn status_update(&self, request: &TrackedRequest) -> Option<StatusUpdate> {
        let wanted = self.wanted(request);
        let is_posted = request.status.report.status_hash.as_ref() == Some(&wanted.hash);

        // Without a comment, only the commit status shows a plan to its reviewers, so posting it publishes the plan.
        let must_publish = self.comment_mode() == CommentMode::None && has_unpublished_plan(request);
        (request.is_open() && (must_publish || !is_posted)).then_some(wanted)
    }

    /// The comment to post, or `None` if it is current or not needed.
    fn comment(&self, request: &TrackedRequest) -> Option<CommentDraft> {
        let mode = self.comment_mode();
        if mode == CommentMode::None || !needs_comment(request) {
            return None;
        }

        let repository = self.observed.expected.repository.name_any();
        let id = ShortHash::of(&json!([self.statuses.context(), repository]));
        let mut draft = CommentDraft {
            marker: format!("<!-- ashlar:{id} -->"),
            link: request.link(self.observed.console),
            is_detailed: mode == CommentMode::Diff,
            hash: String::new(),
        };

        let outline = request.render(&draft, &Extracts::new(), &CheckOutputs::new());
        draft.hash = ShortHash::of(&json!([outline, mode, content_ids(request, mode)])).to_string();

        let is_posted = request.status.report.comment_hash.as_ref() == Some(&draft.hash);
        (!is_posted || has_unpublished_plan(request)).then_some(draft)
    }

    /// The statuses that the commits in the merge queue lack.
    fn queue_statuses(&self, memory: &Memory) -> Vec<QueueStatus> {
        let mut due = Vec::new();
        for (commit, entry) in &memory.merge_queue {
            let is_delayed = entry
                .rejection
                .as_ref()
                .is_some_and(|rejection| rejection.retry_at > self.observed.instant);
            let request = memory
                .requests
                .get(&entry.number)
                .filter(|request| request.is_open());
            if is_delayed {
                continue;
            }
            let Some(request) = request else {
                continue;
            };

            for wanted in self.wanted(request).statuses {
                if !wanted.is_replacement && !entry.posted.contains(&wanted.status) {
                    due.push(QueueStatus {
                        commit: commit.clone(),
                        status: wanted.status,
                    });
                }
            }
        }
        due
    }
}

/// Whether the pull request needs a comment. One is created only if there is something to report. If a comment exists,
/// or an attempt to create one has started, it is always kept current.
fn needs_comment(request: &TrackedRequest) -> bool {
    let status = &request.status;
    let may_exist = status.report.comment_id.is_some() || status.report.comment_claimed_at.is_some();
    let has_news = status.state != PullRequestState::Closed && status.workspaces.iter().any(is_news);
    may_exist || has_news || (request.is_open() && request.omissions.justify_comment())
}

/// Whether an entry justifies a comment. A pull request can be merged before its preview has finished.
fn is_news(entry: &WorkspacePreview) -> bool {
    let has_result = !matches!(entry.phase, PreviewPhase::Unaffected | PreviewPhase::Pending);
    let outcome = entry.outcome.as_ref();
    has_result
        || outcome
            .is_some_and(|outcome| !matches!(outcome.phase, MergePhase::InProgress | MergePhase::UpToDate))
}

/// The digests and checksums of the content that a comment takes from Plan objects. They represent that content in the
/// comment's hash, so the objects need not be read to detect a change.
fn content_ids(request: &TrackedRequest, mode: CommentMode) -> Vec<&String> {
    let mut ids = request.digests();
    if mode == CommentMode::Diff {
        let checks = request.status.workspaces.iter().flat_map(|entry| &entry.checks);
        ids.extend(
            checks
                .flat_map(|check| &check.output)
                .map(|output| &output.checksum),
        );
    }
    ids
}

/// Whether an open pull request has a plan without a time of publication.
///
/// A review counts only if it is later than that time. Suppose that plan A is replaced by a result that is never
/// reported, and then A returns. The text of the report is unchanged, but A has lost its time of publication. The
/// report must be posted again to give A a new one.
fn has_unpublished_plan(request: &TrackedRequest) -> bool {
    let mut plans = request.status.workspaces.iter().flat_map(|entry| &entry.plan);
    request.is_open() && plans.any(|plan| plan.published_at.is_none())
}
