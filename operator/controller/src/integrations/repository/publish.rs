//! Writes the comment and the commit status of each pull request, and restores them if another user has changed them.
//!
//! Neither proves anything: the gate never reads them.

use std::{collections::BTreeMap, time::Duration};

use ashlar_api::{
    CommentMode, GitProvider, MergePhase, Plan, PlanDiff, PreviewPhase, PreviewPlan, PreviewResult,
    PullRequestState, PullRequestStatus, Repository, WorkspacePreview,
};
use ashlar_githost::{CommitStatus, Host, HostError, HostErrorKind, StatusState};
use jiff::{SignedDuration, Timestamp};
use kube::Api;
use serde_json::json;
use tokio::time::Instant;

use super::{
    comment::{Report, render},
    connection::Connection,
    entry::hash,
    store::{Store, Tracked},
    target::Targets,
};
use crate::{
    integrations::{condition::Problem, task::Task},
    model::time::status_time,
};

/// Work that ends within this time is reported only by its result.
const QUIET_PERIOD: Duration = Duration::from_secs(5);
/// Hosts limit the rate of writes, so progress is reported no more often than this.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(60);
const REJECTION_RETRY: Duration = Duration::from_secs(60);
/// Longer than a request can take, so that a comment whose response was lost exists before it is searched for.
const CLAIM_DURATION: SignedDuration = SignedDuration::from_secs(25);
const DEFAULT_BRANCH_INTERVAL: Duration = Duration::from_secs(3600);
/// Bounds the memory for the diffs of one comment, in Plan objects.
const MAX_DIFF_PARTS: i32 = 64;

/// How far the report on one pull request is. Only the hashes in its status survive a restart.
#[derive(Default)]
pub(super) struct Progress {
    /// Whether the host shows the stored status.
    pub(super) is_current: bool,
    /// When to report work that is still in progress.
    report_at: Option<Instant>,
    retry_at: Option<Instant>,
    pub(super) problem: Option<Problem>,
}

#[derive(Default)]
pub(super) struct Publisher {
    /// The number of audits so far.
    turn: usize,
    audited_at: Option<Instant>,
    default_branch_read: Option<Instant>,
    /// The commits in GitHub's merge queue, with their pull request and the status that they have.
    queued: BTreeMap<String, (i64, Option<CommitStatus>)>,
}

enum Failure {
    Host(HostError),
    Api(kube::Error),
    /// Another attempt may be creating the comment.
    Claimed(Duration),
}

struct Target<'a> {
    task: &'a Task,
    repository: &'a Repository,
    host: &'a Host,
    /// The worst result for each head commit. Pull requests with the same head share one commit status.
    results: BTreeMap<String, (PreviewResult, String)>,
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
        let (target, now) = (Target::new(task, repository, host, store), Instant::now());
        if let Err(error) = self.publish_queue(&target, store).await {
            connection.record_failure(&error);
            return Ok(None);
        }
        let outdated = store
            .requests
            .values_mut()
            .filter(|tracked| tracked.is_known() && !tracked.progress.is_current);
        let Some((due, tracked)) = outdated
            .map(|tracked| (due_at(tracked, now), tracked))
            .min_by_key(|(due, _)| *due)
        else {
            connection.record_success();
            return Ok(None);
        };
        if due > now {
            return Ok(Some(due));
        }
        let result = target.report(targets, tracked).await;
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
                (progress.problem, progress.retry_at) = (Some((&error).into()), Some(now + REJECTION_RETRY));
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
    async fn publish_queue(&mut self, target: &Target<'_>, store: &Store) -> Result<(), HostError> {
        for (commit, (number, posted)) in &mut self.queued {
            let wanted = store.requests.get(number).filter(|tracked| tracked.is_open());
            let wanted = wanted.map(|tracked| target.commit_status(&tracked.status));
            if let Some(status) = wanted.filter(|status| Some(status) != posted.as_ref()) {
                match target.host.set_status(commit, &status).await {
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
        let target = Target::new(task, repository, host, store);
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
            // A push is waiting for its preview.
            Ok(())
        } else if read_at.elapsed() > DEFAULT_BRANCH_INTERVAL {
            self.default_branch_read = None;
            host.default_branch()
                .await
                .map(|branch| connection.default_branch = Some(branch))
        } else {
            target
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

impl<'a> Target<'a> {
    fn new(task: &'a Task, repository: &'a Repository, host: &'a Host, store: &Store) -> Self {
        let open = store.requests.values().filter(|tracked| tracked.is_open());
        let mut statuses = Vec::from_iter(open.map(|tracked| &tracked.status));
        statuses.sort_by_key(|status| {
            (
                status.result == PreviewResult::Failed,
                status.result == PreviewResult::Pending,
            )
        });
        let results = statuses.into_iter().map(|status| {
            (
                status.head_commit.clone(),
                (status.result, status.message.clone()),
            )
        });
        Self {
            task,
            repository,
            host,
            results: results.collect(),
        }
    }

    fn context(&self) -> String {
        let configured = self.repository.spec.pull_requests.status_context.clone();
        configured.unwrap_or_else(|| format!("ashlar/{}", self.task.namespace))
    }

    fn commit_status(&self, status: &PullRequestStatus) -> CommitStatus {
        let own = (status.result, status.message.clone());
        let (result, message) = self.results.get(&status.head_commit).cloned().unwrap_or(own);
        let state = match result {
            PreviewResult::Pending => StatusState::Pending,
            PreviewResult::Succeeded => StatusState::Success,
            PreviewResult::Failed => StatusState::Failure,
        };
        CommitStatus::new(self.context(), state, message)
    }

    /// Attempts both writes, so that a comment that cannot be written does not block the merge.
    async fn report(&self, targets: &Targets, tracked: &mut Tracked) -> Result<(), Failure> {
        let commented = self.write_comment(targets, tracked).await;
        let posted = match &commented {
            Err(Failure::Host(error)) if error.kind != HostErrorKind::Rejected => None,
            _ => self.write_status(tracked).await?,
        };
        let shown_at = match self.repository.spec.pull_requests.comment {
            CommentMode::None => posted,
            _ => commented?,
        };
        mark_published(&mut tracked.status, shown_at);
        Ok(())
    }

    /// Returns the host's time, if it posted the status.
    async fn write_status(&self, tracked: &mut Tracked) -> Result<Option<Timestamp>, Failure> {
        let status = &mut tracked.status;
        let wanted = self.commit_status(status);
        let digests = Vec::from_iter(
            status
                .workspaces
                .iter()
                .flat_map(|entry| &entry.plan)
                .map(|plan| &plan.digest),
        );
        let facts = hash(&json!([
            status.head_commit,
            wanted.context,
            wanted.description,
            status.result,
            status.message,
            digests
        ]));
        if status.state != PullRequestState::Open || status.report.status_hash.as_ref() == Some(&facts) {
            return Ok(None);
        }
        // The host may store a status whose response is lost.
        if status.report.status_hash.take().is_some() {
            tracked.save(self.task).await.map_err(Failure::Api)?;
        }
        let time = self
            .host
            .set_status(&tracked.status.head_commit, &wanted)
            .await
            .map_err(Failure::Host)?;
        tracked.status.report.status_hash = Some(facts);
        Ok(Some(time))
    }

    /// Returns the host's time, if it wrote the comment.
    async fn write_comment(
        &self,
        targets: &Targets,
        tracked: &mut Tracked,
    ) -> Result<Option<Timestamp>, Failure> {
        let (mode, number) = (
            self.repository.spec.pull_requests.comment,
            tracked.object.spec.number,
        );
        let status = &tracked.status;
        let has_news = status.state != PullRequestState::Closed && status.workspaces.iter().any(is_news);
        let may_exist = status.report.comment_id.is_some() || status.report.comment_claimed_at.is_some();
        if mode == CommentMode::None || !(has_news || may_exist) {
            return Ok(None);
        }
        let marker = format!(
            "<!-- ashlar:{} -->",
            hash(&json!([self.context(), self.task.name]))
        );
        let dependents = self.dependents(targets, status);
        let text = |diffs: &BTreeMap<String, PlanDiff>| {
            render(&Report {
                marker: &marker,
                namespace: &self.task.namespace,
                number,
                status,
                is_detailed: mode == CommentMode::Diff,
                diffs,
                dependents: &dependents,
            })
        };
        let plans = Vec::from_iter(
            status
                .workspaces
                .iter()
                .flat_map(|entry| &entry.plan)
                .map(|plan| &plan.digest),
        );
        let facts = hash(&json!([text(&BTreeMap::new()), mode, plans]));
        if status.report.comment_hash.as_ref() == Some(&facts) {
            return Ok(None);
        }
        let text = match mode {
            CommentMode::Diff => text(&self.read_diffs(status).await.map_err(Failure::Api)?),
            _ => text(&BTreeMap::new()),
        };
        let mut comment = None;
        if let Some(id) = status.report.comment_id {
            // The host may store an edit whose response is lost.
            tracked.status.report.comment_hash = None;
            comment = self
                .host
                .edit_comment(number, id, &text)
                .await
                .map_err(Failure::Host)?;
        }
        let comment = match comment {
            Some(comment) => comment,
            None => {
                self.claim(tracked).await?;
                self.create_comment(number, &marker, &text)
                    .await
                    .map_err(Failure::Host)?
            }
        };
        let report = &mut tracked.status.report;
        (report.comment_id, report.comment_claimed_at) = (Some(comment.id), None);
        (report.comment_hash, report.text_hash) = (Some(facts), Some(hash(&json!(comment.text))));
        mark_published(&mut tracked.status, Some(comment.updated_at));
        Ok(Some(comment.updated_at))
    }

    /// Records the intent with a conditional write, so that no two replicas or attempts create a comment at the same time.
    async fn claim(&self, tracked: &mut Tracked) -> Result<(), Failure> {
        let (report, now) = (&mut tracked.status.report, Timestamp::now());
        let age = report
            .comment_claimed_at
            .as_ref()
            .map(|time| now.duration_since(time.0));
        if let Some(age) = age.filter(|age| age.abs() < CLAIM_DURATION) {
            return Err(Failure::Claimed((CLAIM_DURATION - age).unsigned_abs()));
        }
        (report.comment_id, report.comment_claimed_at) = (None, Some(status_time(now)));
        tracked.save(self.task).await.map_err(Failure::Api)
    }

    /// Reuses a comment whose ID was lost.
    async fn create_comment(
        &self,
        number: i64,
        marker: &str,
        text: &str,
    ) -> Result<ashlar_githost::Comment, HostError> {
        if let Some(found) = self.host.find_comment(number, marker).await?
            && let Some(edited) = self.host.edit_comment(number, found.id, text).await?
        {
            return Ok(edited);
        }
        self.host.create_comment(number, text).await
    }

    fn dependents(&self, targets: &Targets, status: &PullRequestStatus) -> Vec<String> {
        let planned = status
            .workspaces
            .iter()
            .filter_map(|entry| Some((&*entry.name, entry.plan.as_ref()?)));
        let with_outputs = Vec::from_iter(
            planned
                .clone()
                .filter(|(_, plan)| plan.outputs > 0)
                .map(|(name, _)| name),
        );
        let dependents = targets.dependents(&self.task.namespace, &with_outputs);
        Vec::from_iter(
            dependents
                .filter(|name| planned.clone().all(|(planned, _)| planned != *name))
                .cloned(),
        )
    }

    /// Omits a diff that is missing or does not match its checksum.
    async fn read_diffs(&self, status: &PullRequestStatus) -> kube::Result<BTreeMap<String, PlanDiff>> {
        let api = Api::<Plan>::namespaced(self.task.context().client.clone(), &self.task.namespace);
        let (mut diffs, mut budget) = (BTreeMap::new(), MAX_DIFF_PARTS);
        for entry in &status.workspaces {
            let Some(PreviewPlan {
                digest,
                diff: Some(diff),
                ..
            }) = &entry.plan
            else {
                continue;
            };
            // A diff of several parts can unpack to hundreds of megabytes, of which a comment shows little.
            if diff.parts > 1 || budget == 0 {
                continue;
            }
            budget -= 1;
            let parts = Vec::from_iter(api.get_opt(&diff.name).await?.map(|plan| plan.spec));
            diffs.extend(
                PlanDiff::unpack(diff, digest, &parts)
                    .ok()
                    .map(|diff| (entry.name.clone(), diff)),
            );
        }
        Ok(diffs)
    }

    /// Checks one comment or commit status, and marks it as outdated if it is not the one that was written.
    async fn verify(&self, store: &mut Store, turn: usize) -> Result<(), HostError> {
        let mut open = Vec::from_iter(
            store
                .requests
                .values_mut()
                .filter(|tracked| tracked.is_open() && tracked.progress.is_current),
        );
        let Some(index) = (turn / 2).checked_rem(open.len()) else {
            return Ok(());
        };
        let tracked = open.swap_remove(index);
        let (wanted, status) = (self.commit_status(&tracked.status), &mut tracked.status);
        match status.report.comment_id.filter(|_| turn.is_multiple_of(2)) {
            Some(id) => {
                let comment = self.host.comment(tracked.object.spec.number, id).await?;
                if comment.map(|comment| hash(&json!(comment.text))) != status.report.text_hash {
                    status.report.comment_hash = None;
                }
            }
            None => {
                if self.host.status(&status.head_commit, &wanted.context).await? != Some(wanted.state) {
                    status.report.status_hash = None;
                }
            }
        }
        Ok(())
    }
}

/// Whether an entry justifies a comment. A pull request can be merged before its preview has finished.
fn is_news(entry: &WorkspacePreview) -> bool {
    let outcome = entry.outcome.as_ref().map(|outcome| outcome.phase);
    !matches!(entry.phase, PreviewPhase::Unaffected | PreviewPhase::Pending)
        || !matches!(
            outcome,
            None | Some(MergePhase::InProgress | MergePhase::UpToDate)
        )
}

/// Records when reviewers could first see each plan.
fn mark_published(status: &mut PullRequestStatus, time: Option<Timestamp>) {
    let is_open = status.state == PullRequestState::Open;
    for plan in status.workspaces.iter_mut().flat_map(|entry| &mut entry.plan) {
        plan.published_at = plan
            .published_at
            .take()
            .or(time.filter(|_| is_open).map(status_time));
    }
}
