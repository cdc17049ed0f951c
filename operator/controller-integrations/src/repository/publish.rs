//! Decides when each pull request is reported on the Git host, and when earlier reports are checked.

use std::{collections::BTreeMap, time::Duration};

use ashlar_api::{GitProvider, MergePhase, PreviewPhase, PreviewResult, PullRequestState, Repository};
use ashlar_clock::Instant;
use ashlar_githost::{CommitStatus, Host, HostError, HostErrorKind};

use super::{
    check_state::is_in_progress,
    connection::{Connection, host_problem},
    extracts::ExtractCache,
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
    /// The entries of GitHub's merge queue, by commit.
    queued: BTreeMap<String, QueueEntry>,
    extracts: ExtractCache,
}

#[derive(Default)]
struct QueueEntry {
    number: i64,
    posted: Vec<CommitStatus>,
    /// The time of the next attempt after a rejected write, and its error.
    rejection: Option<(Instant, String)>,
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
        let (reporter, now) = (
            Reporter::new(task, repository, host, targets, store),
            Instant::now(),
        );
        if let Err(error) = self.publish_queue(&reporter, store).await {
            connection.record_failure(&error);
            return Ok(None);
        }
        for tracked in store.open_mut().filter(|tracked| tracked.progress.is_current) {
            tracked.progress.is_current =
                tracked.status.report.status_hash == Some(reporter.status_hash(tracked));
        }
        self.extracts
            .retain(|number| store.requests.contains_key(&number));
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
        let result = reporter.report(tracked, &mut self.extracts).await;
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
        for (commit, entry) in &mut self.queued {
            let is_due = entry
                .rejection
                .as_ref()
                .is_none_or(|(retry_at, _)| *retry_at <= Instant::now());
            let Some(tracked) = store
                .requests
                .get(&entry.number)
                .filter(|tracked| tracked.is_open() && is_due)
            else {
                continue;
            };
            for wanted in reporter.commit_statuses(tracked) {
                let status = wanted.status;
                if wanted.is_replacement || entry.posted.contains(&status) {
                    continue;
                }
                entry.posted.retain(|earlier| earlier.context != status.context);
                match reporter.host.set_status(commit, &status).await {
                    Ok(_) => {
                        entry.posted.push(status);
                        entry.rejection = None;
                    }
                    Err(error) if error.kind == HostErrorKind::Rejected => {
                        entry.rejection = Some((Instant::now() + REJECTION_RETRY, error.message));
                        break;
                    }
                    Err(error) => return Err(error),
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
        targets: &Targets,
        store: &mut Store,
    ) {
        let is_prompted = std::mem::take(&mut connection.is_prompted);
        let Some(host) = connection.healthy_host() else {
            return;
        };
        let reporter = Reporter::new(task, repository, host, targets, store);
        if repository.spec.provider == GitProvider::GitLab
            && let Err(error) = verify_pipelines(&reporter, store).await
        {
            connection.record_failure(&error);
            return;
        }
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
            let read = self.read_queue(host).await;
            let mut rejections = self.queued.values().flat_map(|entry| &entry.rejection);
            connection.queue_problem = match &read {
                Err(error) if error.kind == HostErrorKind::Rejected => Some(error.message.clone()),
                _ => rejections.next().map(|(_, message)| message.clone()),
            };
            read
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
            (
                commit,
                QueueEntry {
                    number,
                    ..known.unwrap_or_default()
                },
            )
        });
        self.queued = entries.collect();
        Ok(())
    }
}

/// A pull request whose pipeline cannot be read gets its status again, which reports the error.
async fn verify_pipelines(reporter: &Reporter<'_>, store: &mut Store) -> Result<(), HostError> {
    for tracked in store.open_mut() {
        match reporter.verify_pipeline(tracked).await {
            Err(error) if error.retry_after.is_some() => return Err(error),
            Err(_) => tracked.status.report.status_hash = None,
            Ok(()) => {}
        }
    }
    Ok(())
}

/// Whether the host shows a success for another target, or for a plan that is no longer current.
fn has_outdated_success(tracked: &Tracked) -> bool {
    let status = &tracked.status;
    let was_planned = status
        .workspaces
        .iter()
        .any(|entry| entry.plans().next().is_some());
    tracked.is_open()
        && status.result != PreviewResult::Succeeded
        && tracked.successful_head.as_ref() == Some(&status.head_commit)
        && (status.report.status_hash.is_none() || was_planned)
}

fn due_at(tracked: &mut Tracked, now: Instant) -> Instant {
    let mut entries = tracked.status.workspaces.iter();
    let is_working = match tracked.status.state {
        // The first failure is often a commit that the host does not serve yet.
        PullRequestState::Open => {
            entries.any(|entry| is_in_progress(entry) || entry.failures == Some(1) && entry.run.is_none())
        }
        PullRequestState::Merged => entries
            .filter(|entry| entry.phase != PreviewPhase::Unaffected)
            .any(|entry| {
                (entry.outcome.as_ref()).is_none_or(|outcome| outcome.phase == MergePhase::InProgress)
            }),
        PullRequestState::Closed => false,
    };
    let is_urgent = has_outdated_success(tracked);
    let progress = &mut tracked.progress;
    progress.report_at = is_working.then(|| match is_urgent {
        true => now,
        false => progress.report_at.unwrap_or(now + QUIET_PERIOD),
    });
    progress.report_at.max(progress.retry_at).unwrap_or(now)
}
