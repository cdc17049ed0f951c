//! Detects changes on the Git host that the list of pull requests does not show: a report that another user has edited,
//! a new GitLab pipeline, and the commits in GitHub's merge queue.
//!
//! A *report* is the comment and the commit statuses that the Repository's task has posted on a pull request. An
//! *audit* reads the comment or the statuses back from the host. If they differ from what was posted, the audit clears
//! their hash in the PullRequest's status, and `decide` then posts them again.

use std::time::Duration;

use ashlar_api::{ConsoleUrl, GitProvider, Repository};
use ashlar_clock::Instant;
use ashlar_githost::{Host, HostError, HostErrorKind, StatusTarget};
use ashlar_report::basis::ShortHash;
use serde_json::json;

use crate::{
    repository::{
        connection::Connection,
        model::{memory::Memory, request::TrackedRequest, statuses::SharedStatuses, target::Targets},
    },
    task::Task,
};

const DEFAULT_BRANCH_INTERVAL: Duration = Duration::from_secs(3600);

#[derive(Default)]
pub(super) struct Auditor {
    /// The number of audits so far. It selects what to look at next.
    turn: usize,
    audited_at: Option<Instant>,
    default_branch_read_at: Option<Instant>,
}

impl Auditor {
    /// Checks one thing on the host after each poll. The merge queue, the default branch, and the comment and commit
    /// statuses of each pull request take turns. On GitLab, it also checks the pipeline of each open pull request.
    pub(super) async fn audit(
        &mut self,
        task: &Task,
        repository: &Repository,
        connection: &mut Connection,
        targets: &Targets,
        memory: &mut Memory,
    ) {
        let is_prompted = std::mem::take(&mut connection.is_prompted);
        let Some(host) = connection.healthy_host() else {
            return;
        };
        let verifier = Verifier {
            host,
            targets,
            console: task.services.console.as_ref(),
            statuses: SharedStatuses::of(repository, targets, memory),
        };

        if repository.spec.provider == GitProvider::GitLab
            && let Err(error) = verifier.verify_pipelines(memory).await
        {
            return connection.record_failure(&error);
        }

        // If a webhook caused the poll, an audit would delay the preview of a push, so only the merge queue is read. To
        // keep webhooks from postponing the audits forever, this applies only within one poll interval of the last
        // audit.
        let is_hurried =
            is_prompted && self.audited_at.get_or_insert_with(Instant::now).elapsed() < connection.interval;
        if !is_hurried {
            self.turn += 1;
            self.audited_at = Some(Instant::now());
        }

        let has_queue = repository.spec.provider == GitProvider::GitHub && memory.open().next().is_some();
        let default_branch_age = self
            .default_branch_read_at
            .get_or_insert_with(Instant::now)
            .elapsed();
        let result = if has_queue && (is_hurried || self.turn.is_multiple_of(2)) {
            let read = read_merge_queue(host, memory).await;
            connection.queue_problem = queue_problem(&read, memory);
            read
        } else if is_hurried {
            Ok(())
        } else if default_branch_age > DEFAULT_BRANCH_INTERVAL {
            self.default_branch_read_at = None;
            host.default_branch()
                .await
                .map(|branch| connection.default_branch = Some(branch))
        } else {
            // The merge queue takes every other turn.
            let turn = if has_queue { self.turn / 2 } else { self.turn };
            verifier.verify_one(memory, turn).await
        };

        match result {
            Ok(()) => {}
            Err(error) if error.kind == HostErrorKind::Rejected => {
                tracing::debug!(%error, "an audit was rejected")
            }
            Err(error) => connection.record_failure(&error),
        }
    }
}

async fn read_merge_queue(host: &Host, memory: &mut Memory) -> Result<(), HostError> {
    let queued = host.queued_commits().await?;

    let mut known = std::mem::take(&mut memory.merge_queue);
    for (number, commit) in queued {
        let mut entry = known.remove(&commit).unwrap_or_default();
        entry.number = number;
        memory.merge_queue.insert(commit, entry);
    }
    Ok(())
}

/// Why the host rejected reading the merge queue, or writing a status for it.
fn queue_problem(read: &Result<(), HostError>, memory: &Memory) -> Option<String> {
    if let Err(error) = read
        && error.kind == HostErrorKind::Rejected
    {
        return Some(error.message.clone());
    }

    let mut rejections = memory.merge_queue.values().flat_map(|entry| &entry.rejection);
    rejections.next().map(|rejection| rejection.message.clone())
}

/// Compares the reports on the host with those that were posted, and clears the hash of a report that differs.
struct Verifier<'a> {
    host: &'a Host,
    targets: &'a Targets,
    console: Option<&'a ConsoleUrl>,
    statuses: SharedStatuses,
}

impl Verifier<'_> {
    /// Verifies the comment or the commit statuses of the pull request that `turn` selects. Each pull request has two
    /// consecutive turns: one for its comment, and one for its commit statuses.
    async fn verify_one(&self, memory: &mut Memory, turn: usize) -> Result<(), HostError> {
        let mut reported: Vec<_> = memory
            .open_mut()
            .filter(|request| request.report.is_current)
            .collect();
        let Some(index) = (turn / 2).checked_rem(reported.len()) else {
            return Ok(());
        };
        let request = reported.swap_remove(index);

        match request.status.report.comment_id {
            Some(id) if turn.is_multiple_of(2) => self.verify_comment(request, id).await,
            _ => {
                let target = self.status_target(request).await?;
                self.verify_statuses(request, target).await
            }
        }
    }

    async fn verify_comment(&self, request: &mut TrackedRequest, id: i64) -> Result<(), HostError> {
        let comment = self.host.comment(request.number(), id).await?;
        let text_hash = comment.map(|comment| ShortHash::of(&json!(comment.text)).to_string());
        if text_hash != request.status.report.text_hash {
            request.status.report.comment_hash = None;
        }
        Ok(())
    }

    /// Verifies the GitLab pipeline of each open pull request. If a pipeline cannot be read, the commit status is
    /// posted again, and that attempt reports the error.
    async fn verify_pipelines(&self, memory: &mut Memory) -> Result<(), HostError> {
        for request in memory.open_mut() {
            match self.verify_pipeline(request).await {
                Ok(()) => {}
                Err(error) if error.retry_after.is_some() => return Err(error),
                Err(_) => request.status.report.status_hash = None,
            }
        }
        Ok(())
    }

    /// Verifies the commit statuses if the pull request has a new pipeline. On GitLab, a commit status belongs to one
    /// pipeline. A new pipeline therefore lacks the status that reports the preview's result and can block the merge.
    async fn verify_pipeline(&self, request: &mut TrackedRequest) -> Result<(), HostError> {
        if request.status.report.status_hash.is_none() {
            return Ok(());
        }

        let target = self.status_target(request).await?;
        if request.report.status_target.as_ref() != Some(&target) {
            self.verify_statuses(request, target).await?;
        }
        Ok(())
    }

    async fn verify_statuses(
        &self,
        request: &mut TrackedRequest,
        target: StatusTarget,
    ) -> Result<(), HostError> {
        let wanted = self.statuses.for_request(request, self.targets, self.console);
        let states = self.host.statuses(&target, &wanted.context).await?;
        let are_shown = wanted.statuses.iter().all(|status| status.is_shown(&states));

        // An older GitLab does not report to which pipeline a status belongs, so `are_shown` can be true
        // for a new pipeline.
        let earlier_pipeline = request
            .report
            .status_target
            .as_ref()
            .and_then(|earlier| earlier.pipeline);
        let is_new_pipeline = earlier_pipeline.is_some() && earlier_pipeline != target.pipeline;

        if is_new_pipeline || !are_shown {
            request.status.report.status_hash = None;
        }
        request.report.status_target = Some(target);
        Ok(())
    }

    async fn status_target(&self, request: &TrackedRequest) -> Result<StatusTarget, HostError> {
        self.host
            .status_target(request.number(), &request.status.head_commit)
            .await
    }
}
