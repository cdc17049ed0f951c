//! Decides when each pull request is reported on the Git host, and when earlier reports are checked.

use std::{collections::BTreeMap, time::Duration};

use ashlar_api::{GitProvider, MergePhase, PreviewPhase, PullRequestState, Repository};
use ashlar_githost::{CommitStatus, Host, HostError, HostErrorKind};
use tokio::time::Instant;

use super::{
    connection::{Connection, host_problem},
    report::{Failure, Reporter},
    store::{Progress, Store, Tracked},
    target::Targets,
};
use crate::task::Task;

/// Work that ends within this time is reported only by its result.
const QUIET_PERIOD: Duration = Duration::from_secs(5);
/// Hosts limit the rate of writes, so progress is reported no more often than this.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(60);
const REJECTION_RETRY: Duration = Duration::from_secs(60);
const DEFAULT_BRANCH_INTERVAL: Duration = Duration::from_secs(3600);

#[derive(Default)]
pub(super) struct Publisher {
    /// The number of audits so far.
    turn: usize,
    audited_at: Option<Instant>,
    default_branch_read: Option<Instant>,
    /// The commits in GitHub's merge queue, with their pull request and the status that they have.
    queued: BTreeMap<String, (i64, Option<CommitStatus>)>,
}

impl Publisher {
    /// Reports on at most one pull request, so that a long queue delays nothing else. Returns when to continue.
    pub(super) async fn publish(
        &mut self,
        task: &Task,
        repository: &Repository,
        connection: &mut Connection,
        targets: &Targets,
        store: &mut Store,
    ) -> kube::Result<Option<Instant>> {
        let Some(host) = connection.healthy_host() else {
            return Ok(None);
        };
        let (reporter, now) = (Reporter::new(task, repository, host, store), Instant::now());
        if let Err(error) = self.publish_queue(&reporter, store).await {
            connection.record_failure(&error);
            return Ok(None);
        }
        let requests = store.requests.values_mut();
        let outdated = requests.filter(|tracked| tracked.is_known() && !tracked.progress.is_current);
        let scheduled = outdated.map(|tracked| (due_at(tracked, now), tracked));
        let Some((due, tracked)) = scheduled.min_by_key(|(due, _)| *due) else {
            connection.record_success();
            return Ok(None);
        };
        if due > now {
            return Ok(Some(due));
        }
        let result = reporter.report(targets, tracked).await;
        // The ID of a new comment is stored even if a later request failed.
        tracked.save(task).await?;
        let progress = &mut tracked.progress;
        match result {
            Ok(()) => {
                *progress = Progress {
                    is_current: true,
                    report_at: progress.report_at.map(|_| now + PROGRESS_INTERVAL),
                    ..Progress::default()
                };
            }
            Err(Failure::Api(error)) => return Err(error),
            Err(Failure::Claimed(delay)) => progress.retry_at = Some(now + delay),
            // One pull request, such as a locked one, must not hold up the others.
            Err(Failure::Host(error)) if error.kind == HostErrorKind::Rejected => {
                progress.problem = Some(host_problem(&error));
                progress.retry_at = Some(now + REJECTION_RETRY);
            }
            Err(Failure::Host(error)) => {
                // After the next poll, the other pull requests go first.
                connection.record_failure(&error);
                progress.retry_at = Some(connection.poll_at() + QUIET_PERIOD / 5);
            }
        }
        Ok(Some(now))
    }

    /// A merge queue waits for the required status on a commit of its own, which gets that of the pull request.
    async fn publish_queue(&mut self, reporter: &Reporter<'_>, store: &Store) -> Result<(), HostError> {
        for (commit, (number, posted)) in &mut self.queued {
            let wanted = store.requests.get(number).filter(|tracked| tracked.is_open());
            let wanted = wanted.map(|tracked| reporter.commit_status(tracked));
            if let Some(status) = wanted.filter(|status| Some(status) != posted.as_ref()) {
                match reporter.host.set_status(commit, &status).await {
                    Err(error) if error.kind != HostErrorKind::Rejected => return Err(error),
                    _ => *posted = Some(status),
                }
            }
        }
        Ok(())
    }

    /// Spends one request after each poll on the next thing that no listing shows.
    pub(super) async fn audit(
        &mut self,
        task: &Task,
        repository: &Repository,
        connection: &mut Connection,
        store: &mut Store,
    ) {
        let is_prompted = std::mem::take(&mut connection.is_prompted);
        let Some(host) = connection.healthy_host() else {
            return;
        };
        let reporter = Reporter::new(task, repository, host, store);
        let read_at = *self.default_branch_read.get_or_insert_with(Instant::now);
        let has_queue =
            repository.spec.provider == GitProvider::GitHub && store.requests.values().any(Tracked::is_open);
        // Events must not postpone the audits forever.
        let is_prompted =
            is_prompted && self.audited_at.get_or_insert_with(Instant::now).elapsed() < connection.interval;
        if !is_prompted {
            (self.turn, self.audited_at) = (self.turn + 1, Some(Instant::now()));
        }
        let result = if has_queue && (is_prompted || self.turn.is_multiple_of(2)) {
            self.read_queue(host).await
        } else if is_prompted {
            // Skip the audit: an event caused this poll, and the request would delay the preview of a push.
            Ok(())
        } else if read_at.elapsed() > DEFAULT_BRANCH_INTERVAL {
            self.default_branch_read = None;
            host.default_branch()
                .await
                .map(|branch| connection.default_branch = Some(branch))
        } else {
            reporter
                .verify(store, self.turn / (1 + usize::from(has_queue)))
                .await
        };
        match result {
            Err(error) if error.kind == HostErrorKind::Rejected => {
                tracing::debug!(%error, "an audit was rejected")
            }
            Err(error) => connection.record_failure(&error),
            Ok(()) => {}
        }
    }

    async fn read_queue(&mut self, host: &Host) -> Result<(), HostError> {
        let commits = host.queued_commits().await?.into_iter();
        let entries = commits.map(|(number, commit)| {
            let known = self.queued.remove(&commit);
            (commit, known.unwrap_or((number, None)))
        });
        self.queued = entries.collect();
        Ok(())
    }
}

fn due_at(tracked: &mut Tracked, now: Instant) -> Instant {
    let mut entries = tracked.status.workspaces.iter();
    let is_working = match tracked.status.state {
        // The first failure is often a commit that the host does not serve yet.
        PullRequestState::Open => entries.any(|entry| {
            entry.phase == PreviewPhase::Pending || entry.failures == Some(1) && entry.run.is_none()
        }),
        PullRequestState::Merged => entries
            .filter(|entry| entry.phase != PreviewPhase::Unaffected)
            .any(|entry| {
                (entry.outcome.as_ref()).is_none_or(|outcome| outcome.phase == MergePhase::InProgress)
            }),
        PullRequestState::Closed => false,
    };
    let progress = &mut tracked.progress;
    progress.report_at = is_working.then(|| progress.report_at.unwrap_or(now + QUIET_PERIOD));
    progress.report_at.max(progress.retry_at).unwrap_or(now)
}
