//! Writes the comment and the commit statuses of one pull request.
//!
//! `decide::report` has already determined what to post. The PullRequest's status stores a hash of the posted comment
//! and one of the posted statuses, so that unchanged content is not posted again. This module updates those hashes.

use std::time::Duration;

use ashlar_api::{CommentMode, Plan, PullRequestState};
use ashlar_controller_model::reporting::time::status_time;
use ashlar_githost::{Comment, Host, HostError};
use ashlar_report::{
    basis::ShortHash,
    comment::{CheckOutputs, Extracts},
};
use jiff::{SignedDuration, Timestamp};
use serde_json::json;

use super::extracts::{ExtractCache, read_check_outputs};
use crate::{
    repository::{
        model::{
            decision::{Report, StatusUpdate},
            request::{CommentDraft, TrackedRequest},
        },
        store,
    },
    task::Task,
};

/// How long an attempt to create the comment blocks other attempts; see [`Reporter::claim`].
///
/// It is longer than a request can take. If a response is lost, the next attempt therefore finds the comment instead of
/// creating a second one.
const CLAIM_DURATION: SignedDuration = SignedDuration::from_secs(25);

pub(super) enum ReportError {
    Host(HostError),
    Api(kube::Error),
    /// Another attempt may be creating the comment. Holds the time until its claim ends.
    Claimed(Duration),
}

impl From<HostError> for ReportError {
    fn from(error: HostError) -> Self {
        Self::Host(error)
    }
}

impl From<kube::Error> for ReportError {
    fn from(error: kube::Error) -> Self {
        Self::Api(error)
    }
}

pub(super) struct Reporter<'a> {
    pub(super) task: &'a Task,
    pub(super) host: &'a Host,
    pub(super) comment_mode: CommentMode,
}

impl Reporter<'_> {
    /// Writes the comment, and then the commit statuses.
    ///
    /// The statuses are written even if the comment fails. A missing status would block the merge, and an outdated success
    /// would allow it.
    pub(super) async fn post(
        &self,
        report: Report,
        request: &mut TrackedRequest,
        cache: &mut ExtractCache,
    ) -> Result<(), ReportError> {
        let commented = match report.comment {
            Some(draft) => self.write_comment(draft, request, cache).await,
            None => Ok(()),
        };
        if let Some(update) = report.statuses {
            self.write_statuses(update, request).await?;
        }
        commented
    }

    async fn write_statuses(
        &self,
        update: StatusUpdate,
        request: &mut TrackedRequest,
    ) -> Result<(), ReportError> {
        // Clear the stored hash first. If a response is lost, the host may show the new status, and the
        // old hash would be wrong.
        if request.status.report.status_hash.take().is_some() {
            store::save(self.task, request).await?;
        }

        let target = self
            .host
            .status_target(request.number(), &request.status.head_commit)
            .await?;
        let mut posted_at: Option<Timestamp> = None;
        for wanted in &update.statuses {
            // A *replacement* only serves to overwrite a status that was posted before the target branch changed. It is
            // skipped if the host shows no status with the same name, or if the shown status must remain.
            if wanted.is_replacement {
                let shown = self.host.statuses(&target, &update.context).await?;
                if !shown
                    .get(&wanted.status.context)
                    .is_some_and(|earlier| wanted.replaces(*earlier))
                {
                    continue;
                }
            }
            posted_at = Some(self.host.set_status_at(&target, &wanted.status).await?);
        }

        request.report.status_target = Some(target);
        request.record_statuses(update.hash);
        // Record when reviewers could first see the plans. If comments are enabled, `write_comment` does that instead.
        if let (Some(time), CommentMode::None) = (posted_at, self.comment_mode) {
            request.record_publication(time);
        }
        Ok(())
    }

    async fn write_comment(
        &self,
        draft: CommentDraft,
        request: &mut TrackedRequest,
        cache: &mut ExtractCache,
    ) -> Result<(), ReportError> {
        let number = request.number();
        let text = self.render(&draft, request, cache).await?;

        let mut edited = None;
        if let Some(id) = request.status.report.comment_id {
            // If the response is lost, the host may still have stored the edit, so the old hash is no longer reliable.
            request.status.report.comment_hash = None;
            edited = self.host.edit_comment(number, id, &text).await?;
        }
        let comment = match edited {
            Some(comment) => comment,
            None => {
                self.claim(request).await?;
                self.create_comment(number, &draft.marker, &text).await?
            }
        };

        let report = &mut request.status.report;
        report.comment_id = Some(comment.id);
        report.comment_claimed_at = None;
        report.comment_hash = Some(draft.hash);
        report.text_hash = Some(ShortHash::of(&json!(comment.text)).to_string());
        request.record_publication(comment.updated_at);
        Ok(())
    }

    /// Completes the draft with the diffs and the output of checks.
    async fn render(
        &self,
        draft: &CommentDraft,
        request: &TrackedRequest,
        cache: &mut ExtractCache,
    ) -> kube::Result<String> {
        let mut extracts = Extracts::new();
        let mut check_outputs = CheckOutputs::new();

        if request.status.state != PullRequestState::Closed {
            let api = self.task.api::<Plan>();
            extracts = cache
                .read(&api, request.number(), &request.status, draft.is_detailed)
                .await?;
            if draft.is_detailed {
                check_outputs = read_check_outputs(&api, &request.status).await?;
            }
        }
        Ok(request.render(draft, &extracts, &check_outputs))
    }

    /// Claims the right to create the comment, by storing the current time in the status.
    ///
    /// The write is conditional, so no two replicas or attempts create a comment at the same time.
    async fn claim(&self, request: &mut TrackedRequest) -> Result<(), ReportError> {
        let now = ashlar_clock::now();
        let report = &mut request.status.report;

        let age = report
            .comment_claimed_at
            .as_ref()
            .map(|time| now.duration_since(time.0));
        if let Some(age) = age.filter(|age| age.abs() < CLAIM_DURATION) {
            return Err(ReportError::Claimed((CLAIM_DURATION - age).unsigned_abs()));
        }

        report.comment_id = None;
        report.comment_claimed_at = Some(status_time(now));
        Ok(store::save(self.task, request).await?)
    }

    /// Creates the comment. If a comment with the `marker` exists, because its ID was lost, edits that one instead.
    async fn create_comment(&self, number: i64, marker: &str, text: &str) -> Result<Comment, HostError> {
        if let Some(found) = self.host.find_comment(number, marker).await?
            && let Some(edited) = self.host.edit_comment(number, found.id, text).await?
        {
            return Ok(edited);
        }
        self.host.create_comment(number, text).await
    }
}
