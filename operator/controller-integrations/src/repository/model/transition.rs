//! Records what the host reports about one pull request: a push, another target, a close, a reopening or the merge.
//!
//! A *report* here is the host's description of the pull request, as a poll receives it. `observe::host_report` makes
//! the requests, and calls `begin_comparison`, `end_comparison` and `record_report` in that order. The *comparison* is
//! the request for the merge base, which is skipped if the known one is still valid.

use std::collections::BTreeSet;

use ashlar_api::{PreviewPlan, PullRequestState, PullRequestStatus, RepositorySpec, escape_line};
use ashlar_clock::Instant;
use ashlar_controller_model::reporting::time::status_time;
use ashlar_githost::{HostError, Request};
use jiff::Timestamp;

use super::{
    failure::HostFailure,
    merged::{LastCommit, align_after_merge, restore_after_merge},
    request::TrackedRequest,
    target::Targets,
};

const MAX_TITLE_CHARS: usize = 200;

/// How the host's report differs from the stored status.
pub(crate) struct Transition {
    is_retargeted: bool,
    /// Whether the head or the target is new.
    has_moved: bool,
    pub(crate) is_merged: bool,
    /// Whether the pull request was closed or reopened. Reopening withdraws approvals too, because an approval can be
    /// created while the pull request is closed.
    pub(crate) withdraws_approvals: bool,
    /// Whether the commit statuses must be posted again. After a change of the state or the target, the host may show
    /// the status of another pull request with the same head.
    outdates_status: bool,
}

/// The search for the merge base of an open pull request. The merge base changes with a push, and also when the target
/// branch gets some of the pull request's commits.
pub(crate) struct Comparison {
    /// The merge base to use if the host is not asked, or does not answer.
    pub(crate) merge_base: Option<String>,
    /// Set if the host must be asked. Holds the latest commit of the target branch that each Workspace has seen. When a
    /// Workspace sees a new commit, the host is asked again.
    pub(crate) due_for: Option<BTreeSet<String>>,
}

impl Transition {
    pub(crate) fn between(status: &PullRequestStatus, report: &Request) -> Self {
        let was_closed = status.state == PullRequestState::Closed;
        let is_closed = report.state == PullRequestState::Closed;
        let is_retargeted = status.target_branch != report.target_branch;
        let has_new_state = status.state != report.state;

        Self {
            is_retargeted,
            has_moved: is_retargeted || status.head_commit != report.head_commit,
            is_merged: has_new_state && report.state == PullRequestState::Merged,
            withdraws_approvals: was_closed != is_closed,
            outdates_status: is_retargeted || has_new_state,
        }
    }
}

impl TrackedRequest {
    /// Determines whether the host must compare the reported head with its target.
    pub(crate) fn begin_comparison(
        &mut self,
        report: &Request,
        targets: &Targets,
        now: Instant,
    ) -> Comparison {
        let mut merge_base = self.status.merge_base.clone();
        if Transition::between(&self.status, report).has_moved {
            merge_base = None;
            self.forget_comparison();
        }

        // If no Workspace follows the target branch, the comparison is not needed. It could also fail, as
        // the branch may be deleted.
        let followers = targets.followers(&report.target_branch);
        if followers.is_empty() && targets.are_resolved() {
            self.forget_comparison();
            return Comparison {
                merge_base: report.merge_base.clone(),
                due_for: None,
            };
        }

        let commits = followers
            .iter()
            .filter_map(|target| target.unfetched.as_deref().or(target.commit()));
        let commits: BTreeSet<String> = commits.map(str::to_owned).collect();
        let is_due = match (&self.host.failure, &self.host.compared_with) {
            (Some(failure), _) => failure.is_due(now),
            (None, Some(known)) => merge_base.is_none() || !commits.is_subset(known),
            (None, None) => true,
        };

        Comparison {
            merge_base,
            // If the report includes the merge base, the comparison needs no request, so it is done even if it is not
            // due.
            due_for: (is_due || report.merge_base.is_some()).then_some(commits),
        }
    }

    /// Records the host's answer, and returns the merge base to store. Fails if the error concerns all pull requests.
    pub(crate) fn end_comparison(
        &mut self,
        comparison: Comparison,
        answer: Result<Option<String>, HostError>,
        now: Instant,
    ) -> Result<Option<String>, HostError> {
        match answer {
            Ok(merge_base) => {
                self.host.failure = None;
                self.host.compared_with = comparison.due_for;
                Ok(merge_base)
            }
            Err(error) => {
                HostFailure::record(&mut self.host.failure, error, now)?;
                Ok(comparison.merge_base)
            }
        }
    }

    fn forget_comparison(&mut self) {
        self.host.failure = None;
        self.host.compared_with = None;
    }

    /// Copies the report to the status. The `merge_base` of `report` must be the result of the comparison.
    pub(crate) fn record_report(
        &mut self,
        report: Request,
        spec: &RepositorySpec,
        targets: &Targets,
        now: Timestamp,
    ) {
        let transition = Transition::between(&self.status, &report);
        let is_open = report.state == PullRequestState::Open;

        self.host.is_state_current = true;
        if is_open {
            self.status.merge_base = report.merge_base;
        } else {
            self.forget_comparison();
        }
        if transition.is_retargeted {
            self.has_omissions = false;
        }

        let status = &mut self.status;
        if status.head_commit != report.head_commit {
            for entry in &mut status.workspaces {
                entry.allowed_by = None;
                entry.unpreviewed_edits = None;
            }
        }
        if transition.outdates_status {
            status.report.status_hash = None;
        }

        status.repository_url.clone_from(&spec.url);
        status.api_url.clone_from(&spec.api_url);
        status.title = format!("{:.MAX_TITLE_CHARS$}", escape_line(&report.title));
        status.url = format!("{:.1000}", escape_line(&report.url));
        status.author = report.author;
        status.state = report.state;
        status.closed_at = (!is_open).then(|| status_time(now));
        status.draft = report.draft;
        status.fork = report.fork;
        status.target_branch = report.target_branch;
        status.head_commit = report.head_commit;
        status.merge_commit = report.merge_commit;

        if transition.is_merged {
            record_merge(status, &transition, targets);
        }
    }

    /// Prevents the existing reviews from counting as approvals.
    ///
    /// The reviews stay on the host. They count only if they are later than a plan's `published_at`, so
    /// that time is cleared.
    pub(crate) fn withdraw_reviews(&mut self) {
        for plan in self.all_plans_mut() {
            plan.published_at = None;
        }
    }

    /// Prevents the reviews that precede a reopening from counting as approvals, by advancing each plan's
    /// `published_at` to the `time` of the reopening.
    pub(crate) fn record_reopening(&mut self, time: Timestamp) {
        for published in self.all_plans_mut().flat_map(|plan| &mut plan.published_at) {
            published.0 = published.0.max(time);
        }
        self.host.reopened_at = Some(time);
    }

    fn all_plans_mut(&mut self) -> impl Iterator<Item = &mut PreviewPlan> {
        let entries = self.status.workspaces.iter_mut();
        entries.flat_map(|entry| entry.plan.iter_mut().chain(&mut entry.earlier_plans))
    }
}

fn record_merge(status: &mut PullRequestStatus, transition: &Transition, targets: &Targets) {
    let last_commit = if transition.has_moved {
        LastCommit::Unseen
    } else {
        LastCommit::Seen
    };
    restore_after_merge(status, last_commit);

    let mut followers = Vec::new();
    let mut others = Vec::new();
    for (name, target) in &targets.by_name {
        if target.follows(&status.target_branch) {
            followers.push(name.clone());
        } else if transition.is_retargeted {
            others.push(name.clone());
        }
    }
    align_after_merge(status, &followers, &others);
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
            let change = Transition::between(&status, &request);
            assert_eq!(
                (change.withdraws_approvals, change.outdates_status),
                (withdraws_approvals, outdates_status),
                "{before:?} {after:?} {target}"
            );
        }
    }
}
