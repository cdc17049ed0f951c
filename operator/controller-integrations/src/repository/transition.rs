//! Records what the host reports about one pull request: a push, another target, a close, a reopening or the merge.

use std::collections::BTreeSet;

use ashlar_api::{
    CHECK_SOURCE, GitProvider, PullRequestState, PullRequestStatus, RepositorySpec, WorkspaceKey, escape_line,
};
use ashlar_controller_model::time::status_time;
use ashlar_controller_reconciler::workspace::annotate;
use ashlar_githost::{Host, HostError, HostErrorKind, Request};
use jiff::Timestamp;

use super::{
    failure::HostFailure,
    merged::{align_after_merge, restore_after_merge},
    store::Tracked,
    target::Targets,
};
use crate::task::Task;

const MAX_TITLE_CHARS: usize = 200;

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

/// How the host's report differs from the stored status.
struct Change {
    is_retargeted: bool,
    /// Whether the head or the target is new.
    has_moved: bool,
    is_merged: bool,
    /// An approval can also be created while the pull request is closed.
    withdraws_approvals: bool,
    /// Another pull request with the same head may have replaced the commit status meanwhile.
    outdates_status: bool,
}

impl Change {
    fn between(status: &PullRequestStatus, request: &Request) -> Self {
        let (before, after) = (status.state, request.state);
        let is_retargeted = status.target_branch != request.target_branch;
        Self {
            is_retargeted,
            has_moved: is_retargeted || status.head_commit != request.head_commit,
            is_merged: after == PullRequestState::Merged && before != after,
            withdraws_approvals: (before == PullRequestState::Closed) != (after == PullRequestState::Closed),
            outdates_status: is_retargeted || before != after,
        }
    }
}

impl Recorder<'_> {
    pub(super) async fn update(&self, tracked: &mut Tracked, mut request: Request) -> Result<(), PollError> {
        let change = Change::between(&tracked.status, &request);
        // The approvals are gone before the status says so.
        if change.withdraws_approvals {
            tracked.withdraw_approvals(self.task, Timestamp::MAX).await?;
            withdraw_reviews(&mut tracked.status);
        }
        let mut merge_base = tracked.status.merge_base.clone();
        if request.state == PullRequestState::Open {
            self.check_open_events(tracked, &request).await?;
            merge_base = self.compare(tracked, &request, change.has_moved).await?;
        } else {
            // The gate acts on the merge, so it is not recorded until the approvals that must not count are gone.
            if change.is_merged
                && let Err(error) = self.prepare_merge(tracked, &mut request).await
            {
                tracked.is_state_current = false;
                return match error {
                    PollError::Host(error) => Ok(HostFailure::record(&mut tracked.failure, error)?),
                    PollError::Api(error) => Err(error.into()),
                };
            }
            (tracked.failure, tracked.compared_with) = (None, None);
        }
        tracked.is_state_current = true;
        // A merged pull request would otherwise keep the omissions of its earlier target.
        tracked.has_omissions &= !change.is_retargeted;
        let status = &mut tracked.status;
        if status.head_commit != request.head_commit {
            for entry in &mut status.workspaces {
                entry.allowed_by = None;
            }
        }
        if change.outdates_status {
            status.report.status_hash = None;
        }
        status.closed_at =
            (request.state != PullRequestState::Open).then(|| status_time(ashlar_clock::now()));
        status.title = format!("{:.MAX_TITLE_CHARS$}", escape_line(&request.title));
        status.url = format!("{:.1000}", escape_line(&request.url));
        (status.repository_url, status.api_url) = (self.spec.url.clone(), self.spec.api_url.clone());
        (status.state, status.draft, status.fork) = (request.state, request.draft, request.fork);
        (status.author, status.target_branch) = (request.author, request.target_branch);
        (status.head_commit, status.merge_base) = (request.head_commit, merge_base);
        status.merge_commit = request.merge_commit;
        if change.is_merged {
            restore_after_merge(status, change.has_moved);
            let (mut followers, mut others) = (Vec::new(), Vec::new());
            for (name, target) in &self.targets.by_name {
                if target.follows(&status.target_branch) {
                    followers.push(name.clone());
                } else if change.is_retargeted {
                    others.push(name.clone());
                }
            }
            align_after_merge(status, &followers, &others);
            request_fetch(self.task, self.targets, tracked).await;
        }
        Ok(())
    }

    /// Returns the merge base. It also changes when the target branch gets some of the pull request's commits.
    async fn compare(
        &self,
        tracked: &mut Tracked,
        request: &Request,
        has_moved: bool,
    ) -> Result<Option<String>, HostError> {
        let mut base = tracked.status.merge_base.clone();
        if has_moved {
            (base, tracked.failure, tracked.compared_with) = (None, None, None);
        }
        let (followers, mut commits) = (self.targets.followers(&request.target_branch), BTreeSet::new());
        // No Workspace needs the comparison, and the target may be a deleted branch.
        if followers.is_empty() && self.targets.are_resolved() {
            (tracked.failure, tracked.compared_with) = (None, None);
            return Ok(request.merge_base.clone());
        }
        for target in followers {
            commits.extend(target.unfetched.as_deref().or(target.commit()).map(str::to_owned));
        }
        let is_due = match &tracked.failure {
            Some(failure) => failure.is_due(),
            None => {
                base.is_none()
                    || tracked
                        .compared_with
                        .as_ref()
                        .is_none_or(|known| !commits.is_subset(known))
            }
        };
        if is_due || request.merge_base.is_some() {
            match self.host.find_merge_base(request).await {
                Ok(found) => (base, tracked.failure, tracked.compared_with) = (found, None, Some(commits)),
                Err(error) => HostFailure::record(&mut tracked.failure, error)?,
            }
        }
        Ok(base)
    }

    /// Keeps the forecast true. The merge reads the events again, so an error here can be ignored.
    async fn check_open_events(&self, tracked: &mut Tracked, request: &Request) -> kube::Result<()> {
        let has_plan = tracked
            .status
            .workspaces
            .iter()
            .any(|entry| entry.plans().next().is_some());
        if has_plan && tracked.events_read_for != request.updated_at {
            match self.host.reopened_at(request.number).await {
                Ok(time) => self.withdraw_until(tracked, time).await?,
                Err(error) => tracing::debug!(%error, "failed to read the events of a pull request"),
            }
            tracked.events_read_for = request.updated_at;
        }
        Ok(())
    }

    async fn prepare_merge(&self, tracked: &mut Tracked, request: &mut Request) -> Result<(), PollError> {
        let is_lasting = tracked.failure.as_ref().is_some_and(HostFailure::is_lasting);
        match self.host.reopened_at(request.number).await {
            Ok(time) => self.withdraw_until(tracked, time).await?,
            Err(error)
                if error.kind == HostErrorKind::Rejected || (is_lasting && error.retry_after.is_none()) =>
            {
                tracing::warn!(%error, "withdrawing the approvals of a pull request that may have been closed before");
                tracked.withdraw_approvals(self.task, Timestamp::MAX).await?;
                withdraw_reviews(&mut tracked.status);
            }
            Err(error) => return Err(error.into()),
        }
        // A fast-forward merge train merges a rebased copy, whose commit GitLab does not report.
        if self.spec.provider == GitProvider::GitLab
            && let Some(reported) = request.merge_commit.clone()
            && let Some(latest) = self.host.branch_commit(&request.target_branch).await?
            && latest != reported
            && !self.host.contains(&latest, &reported).await?
        {
            request.merge_commit = Some(latest);
        }
        Ok(())
    }

    /// Withdraws the approvals and reviews from before a reopening. No listing shows one that happens between two polls.
    async fn withdraw_until(
        &self,
        tracked: &mut Tracked,
        reopened_at: Option<Timestamp>,
    ) -> kube::Result<()> {
        let Some(time) = reopened_at.filter(|_| reopened_at != tracked.reopened_at) else {
            return Ok(());
        };
        tracked.withdraw_approvals(self.task, time).await?;
        for entry in &mut tracked.status.workspaces {
            for plan in entry.plan.iter_mut().chain(&mut entry.earlier_plans) {
                if let Some(published) = &mut plan.published_at {
                    published.0 = published.0.max(time);
                }
            }
        }
        tracked.reopened_at = reopened_at;
        Ok(())
    }
}

/// The host retains its reviews. They count only if they follow the report of a plan, so each plan must be reported again.
fn withdraw_reviews(status: &mut PullRequestStatus) {
    for entry in &mut status.workspaces {
        for plan in entry.plan.iter_mut().chain(&mut entry.earlier_plans) {
            plan.published_at = None;
        }
    }
}

/// Asks the Workspaces that a merge affects to fetch it now. If that fails, they find it with their next poll.
async fn request_fetch(task: &Task, targets: &Targets, tracked: &Tracked) {
    let Some(commit) = tracked.status.merge_commit.as_deref() else {
        return;
    };
    for entry in tracked.followed() {
        let target = targets.by_name.get(&entry.name);
        if target.is_some_and(|target| target.flux.is_none() && target.commit() != Some(commit)) {
            let key = WorkspaceKey::new(&entry.name, None, &task.namespace);
            if let Err(error) = annotate(task.context(), &key, CHECK_SOURCE, Some(commit)).await {
                tracing::warn!(%error, "failed to request a fetch after a merge");
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use PullRequestState::{Closed, Merged, Open};

    use super::*;

    #[test]
    fn the_end_of_a_closure_withdraws_approvals_and_posts_the_status_again() {
        for (before, after, target, withdraws_approvals, outdates_status) in [
            (Open, Open, "main", false, false),
            (Open, Open, "staging", false, true),
            (Open, Merged, "main", false, true),
            (Open, Closed, "main", true, true),
            (Closed, Open, "main", true, true),
            (Closed, Merged, "main", true, true),
        ] {
            let status = PullRequestStatus {
                state: before,
                target_branch: "main".to_owned(),
                ..PullRequestStatus::default()
            };
            let mut request = Request::default();
            (request.state, request.target_branch) = (after, target.to_owned());
            let change = Change::between(&status, &request);
            assert_eq!(
                (change.withdraws_approvals, change.outdates_status),
                (withdraws_approvals, outdates_status),
                "{before:?} {after:?} {target}"
            );
        }
    }
}
