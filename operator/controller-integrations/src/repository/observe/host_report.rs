//! Records the Git host's report of one pull request, after making the API calls that must come first.
//!
//! A *report* here is the host's description of the pull request, which `poll` passes to [`Recorder::record`]. In this
//! file, `request` is the pull request as the operator tracks it.
//!
//! Most of the calls enforce one rule: an approval or a review from before a pull request was closed must not count
//! after it is reopened and merged. To *withdraw* an approval is to delete its PlanApproval.

use ashlar_api::{CHECK_SOURCE, GitProvider, PullRequestState, RepositorySpec, WorkspaceKey};
use ashlar_clock::Instant;
use ashlar_controller_reconciler::workspace::annotate;
use ashlar_githost::{Host, HostError, HostErrorKind, Request};
use jiff::Timestamp;

use crate::{
    repository::{
        model::{failure::HostFailure, request::TrackedRequest, target::Targets, transition::Transition},
        store,
    },
    task::Task,
};

pub(super) enum PollError {
    Host(HostError),
    Api(kube::Error),
}

impl From<HostError> for PollError {
    fn from(error: HostError) -> Self {
        Self::Host(error)
    }
}

impl From<kube::Error> for PollError {
    fn from(error: kube::Error) -> Self {
        Self::Api(error)
    }
}

pub(super) struct Recorder<'a> {
    pub(super) task: &'a Task,
    pub(super) spec: &'a RepositorySpec,
    pub(super) host: &'a Host,
    pub(super) targets: &'a Targets,
}

impl Recorder<'_> {
    pub(super) async fn record(
        &self,
        request: &mut TrackedRequest,
        mut report: Request,
    ) -> Result<(), PollError> {
        let transition = Transition::between(&request.status, &report);

        // Delete the approvals first. If that fails, the status is unchanged, so the next poll finds the same transition.
        if transition.withdraws_approvals {
            self.withdraw_all(request).await?;
        }

        if report.state == PullRequestState::Open {
            self.check_reopening(request, &report).await?;
            report.merge_base = self.compare(request, &report).await?;
        }

        // Once a merge is recorded, the gate counts its approvals. The merge is therefore recorded only after the
        // approvals that must not count have been withdrawn.
        if transition.is_merged
            && let Err(error) = self.prepare_merge(request, &mut report).await
        {
            request.host.is_state_current = false;
            return match error {
                PollError::Host(error) => Ok(HostFailure::record(
                    &mut request.host.failure,
                    error,
                    Instant::now(),
                )?),
                PollError::Api(error) => Err(error.into()),
            };
        }

        request.record_report(report, self.spec, self.targets, ashlar_clock::now());
        if transition.is_merged {
            self.request_fetch(request).await;
        }
        Ok(())
    }

    /// Returns the merge base of the pull request's head and its target branch. Asks the host only if a new comparison
    /// is due.
    async fn compare(
        &self,
        request: &mut TrackedRequest,
        report: &Request,
    ) -> Result<Option<String>, HostError> {
        let comparison = request.begin_comparison(report, self.targets, Instant::now());
        if comparison.due_for.is_none() {
            return Ok(comparison.merge_base);
        }

        let answer = self.host.find_merge_base(report).await;
        request.end_comparison(comparison, answer, Instant::now())
    }

    /// Detects a pull request that was closed and reopened between two polls, and withdraws the approvals from before
    /// the reopening. Otherwise, the preview's forecast of the gate would count them.
    ///
    /// An error from the host is ignored, because [`Self::prepare_merge`] reads the events again.
    async fn check_reopening(&self, request: &mut TrackedRequest, report: &Request) -> kube::Result<()> {
        if !request.has_any_plan() || request.host.events_read_for == report.updated_at {
            return Ok(());
        }

        match self.host.reopened_at(report.number).await {
            Ok(time) => self.withdraw_until(request, time).await?,
            Err(error) => tracing::debug!(%error, "failed to read the events of a pull request"),
        }
        request.host.events_read_for = report.updated_at;
        Ok(())
    }

    /// Withdraws the approvals that must not count after the merge, and corrects the merge commit that GitLab reports.
    ///
    /// If the host does not reveal whether the pull request was ever reopened, all approvals are withdrawn.
    async fn prepare_merge(
        &self,
        request: &mut TrackedRequest,
        report: &mut Request,
    ) -> Result<(), PollError> {
        // An error is *final* if a retry is unlikely to help. Either the host rejected the call, or calls have failed
        // until the backoff reached its maximum and the host names no time for a retry.
        let has_lasting_failure = request.host.failure.as_ref().is_some_and(HostFailure::is_lasting);
        let is_final = |error: &HostError| {
            error.kind == HostErrorKind::Rejected || (has_lasting_failure && error.retry_after.is_none())
        };
        match self.host.reopened_at(report.number).await {
            Ok(time) => self.withdraw_until(request, time).await?,
            Err(error) if is_final(&error) => {
                tracing::warn!(%error, "withdrawing the approvals of a pull request that may have been closed before");
                self.withdraw_all(request).await?;
            }
            Err(error) => return Err(error.into()),
        }

        // GitLab's fast-forward merge train merges a rebased copy of the pull request, but does not report that commit.
        // If the branch lacks the reported commit, the branch's latest commit is used as the merge commit.
        if self.spec.provider == GitProvider::GitLab
            && let Some(reported) = report.merge_commit.clone()
            && let Some(latest) = self.host.branch_commit(&report.target_branch).await?
            && latest != reported
            && !self.host.contains(&latest, &reported).await?
        {
            report.merge_commit = Some(latest);
        }
        Ok(())
    }

    async fn withdraw_all(&self, request: &mut TrackedRequest) -> kube::Result<()> {
        store::withdraw_approvals(self.task, request, Timestamp::MAX).await?;
        request.withdraw_reviews();
        Ok(())
    }

    /// Withdraws the approvals and reviews from before `reopened_at`. That time comes from the pull request's events,
    /// because no listing shows a close and a reopening between two polls.
    async fn withdraw_until(
        &self,
        request: &mut TrackedRequest,
        reopened_at: Option<Timestamp>,
    ) -> kube::Result<()> {
        if let Some(time) = reopened_at
            && request.host.reopened_at != Some(time)
        {
            store::withdraw_approvals(self.task, request, time).await?;
            request.record_reopening(time);
        }
        Ok(())
    }

    /// Asks the Workspaces that a merge affects to fetch it now. If that fails, they find it with their next poll.
    async fn request_fetch(&self, request: &TrackedRequest) {
        let Some(commit) = request.status.merge_commit.as_deref() else {
            return;
        };

        for entry in request.followed() {
            let target = self.targets.by_name.get(&entry.name);
            if target.is_some_and(|target| target.flux.is_none() && target.commit() != Some(commit)) {
                let key = WorkspaceKey::new(&entry.name, None, &self.task.namespace);
                if let Err(error) = annotate(self.task.context(), &key, CHECK_SOURCE, Some(commit)).await {
                    tracing::warn!(%error, "failed to request a fetch after a merge");
                }
            }
        }
    }
}
