//! Writes the comment and the commit status of a pull request, and notices if another user has changed them.
//!
//! Neither can approve a plan, because users with write access can forge them.

use std::time::Duration;

use ashlar_api::{
    CommentMode, MergePhase, Plan, PreviewPhase, PreviewResult, PullRequestState, PullRequestStatus,
    Repository, WorkspacePreview,
};
use ashlar_controller_model::{pull_request::status_context, time::status_time};
use ashlar_githost::{Comment, Host, HostError, StatusTarget};
use jiff::{SignedDuration, Timestamp};
use serde_json::json;

use super::{
    basis::hash,
    comment::{CheckOutputs, Extracts, Report, render},
    extracts::{ExtractCache, read_check_outputs},
    statuses::{Statuses, Wanted},
    store::{Store, Tracked},
    target::Targets,
};
use crate::task::Task;

/// Longer than a request can take, so that a comment whose response was lost exists before it is searched for.
const CLAIM_DURATION: SignedDuration = SignedDuration::from_secs(25);

pub(super) enum Failure {
    Host(HostError),
    Api(kube::Error),
    /// Another attempt may be creating the comment.
    Claimed(Duration),
}

pub(super) struct Reporter<'a> {
    task: &'a Task,
    repository: &'a Repository,
    pub(super) host: &'a Host,
    targets: &'a Targets,
    statuses: Statuses,
}

impl<'a> Reporter<'a> {
    pub(super) fn new(
        task: &'a Task,
        repository: &'a Repository,
        host: &'a Host,
        targets: &'a Targets,
        store: &Store,
    ) -> Self {
        let open = store.open().map(|tracked| &tracked.status);
        let open = Vec::from_iter(open.map(|status| (status, targets.following(&status.target_branch))));
        let context = status_context(&repository.spec, &task.namespace);
        Self {
            task,
            repository,
            host,
            targets,
            statuses: Statuses::new(context, repository.spec.provider, open),
        }
    }

    /// The pull request's page in the console.
    fn link(&self, tracked: &Tracked) -> Option<String> {
        let console = self.task.services.console.as_ref()?;
        Some(console.pull_request(&self.task.namespace, &tracked.object.spec.object_name()))
    }

    pub(super) fn commit_statuses(&self, tracked: &Tracked) -> Vec<Wanted> {
        let status = &tracked.status;
        let mut all = self
            .statuses
            .wanted(status, self.targets.following(&status.target_branch));
        for wanted in &mut all {
            wanted.status.target_url = self.link(tracked);
        }
        all
    }

    /// The value of `statusHash` once the commit statuses are current. They also depend on other pull requests and Workspaces.
    pub(super) fn status_hash(&self, tracked: &Tracked) -> String {
        let status = &tracked.status;
        let mut facts = vec![json!(status.head_commit)];
        for Wanted { status: wanted, .. } in self.commit_statuses(tracked) {
            facts.extend([
                json!(wanted.context),
                json!(wanted.description),
                json!(wanted.target_url),
            ]);
        }
        facts.extend([
            json!(status.result),
            json!(status.message),
            json!(digests(status)),
        ]);
        hash(&json!(facts))
    }

    /// Attempts both writes, so that a comment that cannot be written neither blocks the merge nor leaves an earlier success.
    pub(super) async fn report(
        &self,
        tracked: &mut Tracked,
        cache: &mut ExtractCache,
    ) -> Result<(), Failure> {
        let commented = self.write_comment(tracked, cache).await;
        let posted = self.write_status(tracked).await?;
        let shown_at = match self.repository.spec.pull_requests.comment {
            CommentMode::None => posted,
            _ => commented?,
        };
        mark_published(&mut tracked.status, shown_at);
        Ok(())
    }

    /// Returns the host's time, if it posted the status.
    async fn write_status(&self, tracked: &mut Tracked) -> Result<Option<Timestamp>, Failure> {
        let facts = self.status_hash(tracked);
        let status = &mut tracked.status;
        let must_publish =
            self.repository.spec.pull_requests.comment == CommentMode::None && has_unpublished_plan(status);
        let is_current = status.report.status_hash.as_ref() == Some(&facts) && !must_publish;
        if status.state != PullRequestState::Open || is_current {
            return Ok(None);
        }
        // The host may store a status whose response is lost.
        if status.report.status_hash.take().is_some() {
            tracked.save(self.task).await.map_err(Failure::Api)?;
        }
        let time = self.post_statuses(tracked).await.map_err(Failure::Host)?;
        tracked.status.report.status_hash = Some(facts);
        Ok(time)
    }

    async fn post_statuses(&self, tracked: &mut Tracked) -> Result<Option<Timestamp>, HostError> {
        let head = tracked.status.head_commit.clone();
        let target = self.host.status_target(tracked.object.spec.number, &head).await?;
        let (all, mut time) = (self.commit_statuses(tracked), None);
        for wanted in &all {
            let is_due = !wanted.is_replacement || {
                let states = self.host.statuses(&target, &self.statuses.context).await?;
                states
                    .get(&wanted.status.context)
                    .is_some_and(|earlier| wanted.replaces(*earlier))
            };
            if is_due {
                time = Some(self.host.set_status_at(&target, &wanted.status).await?);
            }
        }
        let is_success = tracked.status.result == PreviewResult::Succeeded;
        (tracked.status_target, tracked.successful_head) = (Some(target), is_success.then_some(head));
        Ok(time)
    }

    /// Returns the host's time, if it wrote the comment.
    async fn write_comment(
        &self,
        tracked: &mut Tracked,
        cache: &mut ExtractCache,
    ) -> Result<Option<Timestamp>, Failure> {
        let mode = self.repository.spec.pull_requests.comment;
        let number = tracked.object.spec.number;
        let status = &tracked.status;
        let has_news = (status.state != PullRequestState::Closed && status.workspaces.iter().any(is_news))
            || (tracked.is_open() && tracked.omissions.justify_comment());
        let may_exist = status.report.comment_id.is_some() || status.report.comment_claimed_at.is_some();
        if mode == CommentMode::None || !(has_news || may_exist) {
            return Ok(None);
        }
        let id = hash(&json!([self.statuses.context, self.task.name]));
        let marker = format!("<!-- ashlar:{id} -->");
        let link = self.link(tracked);
        let text = |extracts: &Extracts, check_outputs: &CheckOutputs| {
            render(&Report {
                marker: &marker,
                namespace: &self.task.namespace,
                number,
                status,
                is_detailed: mode == CommentMode::Diff,
                extracts,
                check_outputs,
                forecasts: &tracked.forecasts,
                omissions: &tracked.omissions,
                link: link.as_deref(),
            })
        };
        let (mut extracts, mut outputs) = (Extracts::new(), CheckOutputs::new());
        let facts = hash(&json!([
            text(&extracts, &outputs),
            mode,
            content_ids(status, mode)
        ]));
        if status.report.comment_hash.as_ref() == Some(&facts) && !has_unpublished_plan(status) {
            return Ok(None);
        }
        if status.state != PullRequestState::Closed {
            let api = self.task.api::<Plan>();
            let read = cache.read(&api, number, status, mode == CommentMode::Diff).await;
            extracts = read.map_err(Failure::Api)?;
            if mode == CommentMode::Diff {
                outputs = read_check_outputs(&api, status).await.map_err(Failure::Api)?;
            }
        }
        let text = text(&extracts, &outputs);
        let mut comment = None;
        if let Some(id) = status.report.comment_id {
            // The host may store an edit whose response is lost.
            tracked.status.report.comment_hash = None;
            let edited = self.host.edit_comment(number, id, &text).await;
            comment = edited.map_err(Failure::Host)?;
        }
        let comment = match comment {
            Some(comment) => comment,
            None => {
                self.claim(tracked).await?;
                let created = self.create_comment(number, &marker, &text).await;
                created.map_err(Failure::Host)?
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
        let (report, now) = (&mut tracked.status.report, ashlar_clock::now());
        let claimed_at = report.comment_claimed_at.as_ref();
        let age = claimed_at.map(|time| now.duration_since(time.0));
        if let Some(age) = age.filter(|age| age.abs() < CLAIM_DURATION) {
            return Err(Failure::Claimed((CLAIM_DURATION - age).unsigned_abs()));
        }
        (report.comment_id, report.comment_claimed_at) = (None, Some(status_time(now)));
        tracked.save(self.task).await.map_err(Failure::Api)
    }

    /// Reuses a comment whose ID was lost.
    async fn create_comment(&self, number: i64, marker: &str, text: &str) -> Result<Comment, HostError> {
        if let Some(found) = self.host.find_comment(number, marker).await?
            && let Some(edited) = self.host.edit_comment(number, found.id, text).await?
        {
            return Ok(edited);
        }
        self.host.create_comment(number, text).await
    }

    /// Checks one comment or commit status, and marks it as outdated if it is not the one that was written.
    pub(super) async fn verify(&self, store: &mut Store, turn: usize) -> Result<(), HostError> {
        let mut open = Vec::from_iter(store.open_mut().filter(|tracked| tracked.progress.is_current));
        let Some(index) = (turn / 2).checked_rem(open.len()) else {
            return Ok(());
        };
        let tracked = open.swap_remove(index);
        let status = &mut tracked.status;
        match status.report.comment_id.filter(|_| turn.is_multiple_of(2)) {
            Some(id) => {
                let comment = self.host.comment(tracked.object.spec.number, id).await?;
                if comment.map(|comment| hash(&json!(comment.text))) != status.report.text_hash {
                    status.report.comment_hash = None;
                }
            }
            None => {
                let target = self
                    .host
                    .status_target(tracked.object.spec.number, &status.head_commit)
                    .await?;
                self.verify_statuses(tracked, target).await?;
            }
        }
        Ok(())
    }

    /// Notices a new pipeline on GitLab, which lacks the status that blocks the merge or proves its preview. No listing shows one.
    pub(super) async fn verify_pipeline(&self, tracked: &mut Tracked) -> Result<(), HostError> {
        let status = &tracked.status;
        if status.report.status_hash.is_none() {
            return Ok(());
        }
        let target = self
            .host
            .status_target(tracked.object.spec.number, &status.head_commit)
            .await?;
        if tracked.status_target.as_ref() != Some(&target) {
            self.verify_statuses(tracked, target).await?;
        }
        Ok(())
    }

    async fn verify_statuses(&self, tracked: &mut Tracked, target: StatusTarget) -> Result<(), HostError> {
        let states = self.host.statuses(&target, &self.statuses.context).await?;
        // An older GitLab does not report to which pipeline a status belongs.
        let earlier = tracked
            .status_target
            .as_ref()
            .and_then(|earlier| earlier.pipeline);
        let is_new_pipeline = earlier.is_some() && earlier != target.pipeline;
        if is_new_pipeline
            || !self
                .commit_statuses(tracked)
                .iter()
                .all(|wanted| wanted.is_shown(&states))
        {
            tracked.status.report.status_hash = None;
        }
        tracked.status_target = Some(target);
        Ok(())
    }
}

fn digests(status: &PullRequestStatus) -> Vec<&String> {
    let plans = status.workspaces.iter().flat_map(|entry| &entry.plan);
    plans.map(|plan| &plan.digest).collect()
}

/// Identifies the content that a comment takes from Plan objects.
fn content_ids(status: &PullRequestStatus, mode: CommentMode) -> Vec<&String> {
    let mut ids = digests(status);
    if mode == CommentMode::Diff {
        let checks = status.workspaces.iter().flat_map(|entry| &entry.checks);
        ids.extend(
            checks
                .flat_map(|check| &check.output)
                .map(|output| &output.checksum),
        );
    }
    ids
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

/// A plan can return after another result that was never reported. Its report is unchanged, but reviews need a new time.
fn has_unpublished_plan(status: &PullRequestStatus) -> bool {
    let mut plans = status.workspaces.iter().flat_map(|entry| &entry.plan);
    status.state == PullRequestState::Open && plans.any(|plan| plan.published_at.is_none())
}

/// Records when reviewers could first see each plan.
fn mark_published(status: &mut PullRequestStatus, time: Option<Timestamp>) {
    let Some(time) = time.filter(|_| status.state == PullRequestState::Open) else {
        return;
    };
    for plan in status.workspaces.iter_mut().flat_map(|entry| &mut entry.plan) {
        plan.published_at.get_or_insert(status_time(time));
    }
}
