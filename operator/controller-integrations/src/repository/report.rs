//! Writes the comment and the commit status of a pull request, and notices if another user has changed them.
//!
//! Neither proves anything: the gate never reads them.

use std::{collections::BTreeMap, time::Duration};

use ashlar_api::{
    CommentMode, MergePhase, Plan, PlanDiff, PreviewPhase, PreviewResult, PullRequestState,
    PullRequestStatus, Repository, WorkspacePreview,
};
use ashlar_controller_model::time::status_time;
use ashlar_githost::{Comment, CommitStatus, Host, HostError, HostErrorKind, StatusState};
use jiff::{SignedDuration, Timestamp};
use serde_json::json;

use super::{
    comment::{Report, render},
    entry::hash,
    store::{Store, Tracked},
    target::Targets,
};
use crate::task::Task;

/// Longer than a request can take, so that a comment whose response was lost exists before it is searched for.
const CLAIM_DURATION: SignedDuration = SignedDuration::from_secs(25);
/// Bounds the memory for the diffs of one comment, in Plan objects.
const MAX_DIFF_PARTS: i32 = 64;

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
    /// The worst result for each head commit. Pull requests with the same head share one commit status.
    results: BTreeMap<String, (PreviewResult, String)>,
}

impl<'a> Reporter<'a> {
    pub(super) fn new(task: &'a Task, repository: &'a Repository, host: &'a Host, store: &Store) -> Self {
        let mut statuses = Vec::from_iter(store.open().map(|tracked| &tracked.status));
        statuses.sort_by_key(|status| match status.result {
            PreviewResult::Succeeded => 0,
            PreviewResult::Pending => 1,
            PreviewResult::Failed => 2,
        });
        let mut results = BTreeMap::new();
        for status in statuses {
            results.insert(
                status.head_commit.clone(),
                (status.result, status.message.clone()),
            );
        }
        Self {
            task,
            repository,
            host,
            results,
        }
    }

    fn context(&self) -> String {
        let configured = self.repository.spec.pull_requests.status_context.clone();
        configured.unwrap_or_else(|| format!("ashlar/{}", self.task.namespace))
    }

    /// The pull request's page in the console.
    fn link(&self, tracked: &Tracked) -> Option<String> {
        let console = self.task.services.console.as_ref()?;
        Some(console.pull_request(&self.task.namespace, &tracked.object.spec.object_name()))
    }

    pub(super) fn commit_status(&self, tracked: &Tracked) -> CommitStatus {
        let status = &tracked.status;
        let own = (status.result, status.message.clone());
        let (result, message) = self.results.get(&status.head_commit).cloned().unwrap_or(own);
        let state = match result {
            PreviewResult::Pending => StatusState::Pending,
            PreviewResult::Succeeded => StatusState::Success,
            PreviewResult::Failed => StatusState::Failure,
        };
        let mut wanted = CommitStatus::new(self.context(), state, message);
        wanted.target_url = self.link(tracked);
        wanted
    }

    /// Attempts both writes, so that a comment that cannot be written does not block the merge.
    pub(super) async fn report(&self, targets: &Targets, tracked: &mut Tracked) -> Result<(), Failure> {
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
        let (wanted, status) = (self.commit_status(tracked), &mut tracked.status);
        let facts = hash(&json!([
            status.head_commit,
            wanted.context,
            wanted.description,
            wanted.target_url,
            status.result,
            status.message,
            digests(status)
        ]));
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
        let posted = self.host.set_status(&tracked.status.head_commit, &wanted).await;
        let time = posted.map_err(Failure::Host)?;
        tracked.status.report.status_hash = Some(facts);
        Ok(Some(time))
    }

    /// Returns the host's time, if it wrote the comment.
    async fn write_comment(
        &self,
        targets: &Targets,
        tracked: &mut Tracked,
    ) -> Result<Option<Timestamp>, Failure> {
        let mode = self.repository.spec.pull_requests.comment;
        let number = tracked.object.spec.number;
        let status = &tracked.status;
        let has_news = status.state != PullRequestState::Closed && status.workspaces.iter().any(is_news);
        let may_exist = status.report.comment_id.is_some() || status.report.comment_claimed_at.is_some();
        if mode == CommentMode::None || !(has_news || may_exist) {
            return Ok(None);
        }
        let id = hash(&json!([self.context(), self.task.name]));
        let marker = format!("<!-- ashlar:{id} -->");
        let (dependents, link) = (self.dependents(targets, status), self.link(tracked));
        let text = |diffs: &BTreeMap<String, PlanDiff>| {
            render(&Report {
                marker: &marker,
                namespace: &self.task.namespace,
                number,
                status,
                is_detailed: mode == CommentMode::Diff,
                diffs,
                forecasts: &tracked.forecasts,
                dependents: &dependents,
                link: link.as_deref(),
            })
        };
        let facts = hash(&json!([text(&BTreeMap::new()), mode, digests(status)]));
        if status.report.comment_hash.as_ref() == Some(&facts) && !has_unpublished_plan(status) {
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
        let (report, now) = (&mut tracked.status.report, Timestamp::now());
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

    /// Includes those with a plan of their own, which used the current outputs.
    fn dependents(&self, targets: &Targets, status: &PullRequestStatus) -> Vec<String> {
        let entries = status.workspaces.iter();
        let changed = entries.filter(|entry| entry.plan.as_ref().is_some_and(|plan| plan.outputs > 0));
        let names = Vec::from_iter(changed.map(|entry| &*entry.name));
        targets
            .dependents(&self.task.namespace, &names)
            .cloned()
            .collect()
    }

    /// Omits a diff that is missing or does not match its checksum.
    async fn read_diffs(&self, status: &PullRequestStatus) -> kube::Result<BTreeMap<String, PlanDiff>> {
        let api = self.task.api::<Plan>();
        let (mut diffs, mut budget) = (BTreeMap::new(), MAX_DIFF_PARTS);
        for entry in &status.workspaces {
            let Some(plan) = &entry.plan else { continue };
            let Some(diff) = &plan.diff else { continue };
            // A diff of several parts can unpack to hundreds of megabytes, of which a comment shows little.
            if diff.parts > 1 || budget == 0 {
                continue;
            }
            budget -= 1;
            let parts = Vec::from_iter(api.get_opt(&diff.name).await?.map(|plan| plan.spec));
            if let Ok(diff) = PlanDiff::unpack(diff, &plan.digest, &parts) {
                diffs.insert(entry.name.clone(), diff);
            }
        }
        Ok(diffs)
    }

    /// Checks one comment or commit status, and marks it as outdated if it is not the one that was written.
    pub(super) async fn verify(&self, store: &mut Store, turn: usize) -> Result<(), HostError> {
        let mut open = Vec::from_iter(store.open_mut().filter(|tracked| tracked.progress.is_current));
        let Some(index) = (turn / 2).checked_rem(open.len()) else {
            return Ok(());
        };
        let tracked = open.swap_remove(index);
        let (wanted, status) = (self.commit_status(tracked), &mut tracked.status);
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

fn digests(status: &PullRequestStatus) -> Vec<&String> {
    let plans = status.workspaces.iter().flat_map(|entry| &entry.plan);
    plans.map(|plan| &plan.digest).collect()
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
