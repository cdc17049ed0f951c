//! Finds the changes that each PlanApproval on a preview rejects or approves, whether or not the pull request is
//! merged. Pure.
//!
//! A PlanApproval, here called a `Review`, names only a digest. Its changes come from the PullRequest's status, which
//! has an *entry* for each Workspace with the plans of its previews.
//!
//! `workspace::observe::holds` uses the rejections to *hold* their changes, so that those changes need approval in
//! every later plan. It also uses the result to decide when such a hold ends.

use std::collections::BTreeMap;

use ashlar_api::{
    ApprovalDecision, ChangeSet, Hold, MergePhase, PreviewPlan, PullRequest, PullRequestState,
    PullRequestStatus, WorkspacePreview,
};
use ashlar_controller_model::{
    changes::change_set::{self, ACTIONS, MAX_BYTES},
    previews::pull_request::entry,
};
use ashlar_policy::Review;

/// The PlanApprovals on the previews of one Workspace.
#[derive(Clone, Debug, Default)]
pub(crate) struct PreviewDecisions {
    pub(crate) rejections: Vec<Rejection>,
    /// The verified approvals, each with the changes of its preview.
    pub(crate) approvals: Vec<(Review, ChangeSet)>,
}

/// The rejection of a preview.
#[derive(Clone, Debug)]
pub(crate) struct Rejection {
    pub(crate) review: Review,
    /// The text by which a hold refers to this rejection. It has the names of the PullRequest and the PlanApproval.
    pub(crate) request: String,
    /// The rejected changes. If the preview is unknown, every change counts as rejected.
    pub(crate) changes: ChangeSet,
    /// The changes of each preview of the pull request's commits other than the rejected one. Empty once the Workspace
    /// has applied the merge, or found nothing to change.
    related: Vec<ChangeSet>,
    is_merged: bool,
    /// Whether the Workspace has applied the merge.
    pub(crate) is_applied: bool,
    /// The digests of the previews of the commit that was rejected.
    pub(crate) digests: Vec<String>,
}

impl Rejection {
    /// The `planned` changes that may come from the pull request's other commits.
    ///
    /// A Workspace can plan a merge before the PullRequest records it. So a preview also counts as merged if the plan
    /// has every one of its changes.
    pub(crate) fn related(&self, planned: &ChangeSet) -> ChangeSet {
        let mut shared = ChangeSet::new();
        for changes in &self.related {
            let is_whole_plan = true;
            if self.is_merged || change_set::remainder(changes, planned, is_whole_plan).is_empty() {
                change_set::extend(&mut shared, &change_set::intersection(changes, planned));
            }
        }
        shared
    }
}

impl PreviewDecisions {
    /// Collects the `reviews` that name a pull request. A rejection can also list its changes in an annotation.
    /// `listed` has those changes, by the name of the PlanApproval.
    ///
    /// Call this before `MergedRequests::require_merge`, which disqualifies the approvals of unmerged pull requests.
    pub(crate) fn new(
        objects: &[PullRequest],
        workspace: &str,
        reviews: &[Review],
        listed: &BTreeMap<String, ChangeSet>,
    ) -> Self {
        let mut decisions = Self::default();
        for review in reviews {
            let Some(name) = &review.spec.pull_request else {
                continue;
            };
            let object = objects
                .iter()
                .find(|object| object.metadata.name.as_ref() == Some(name));
            let status = object.and_then(|object| object.status.as_ref());
            let entry = status.and_then(|status| entry(status, workspace));

            if review.spec.decision == ApprovalDecision::Reject {
                let rejection = rejection(review, name, status, entry, listed.get(&review.name));
                decisions.rejections.push(rejection);
            } else if review.unverified.is_none() {
                let changes = changes_of(entry, |plan| plan.digest == review.spec.digest);
                decisions.approvals.push((review.clone(), changes));
            }
        }
        decisions
    }
}

/// The changes of the selected previews of a Workspace's `entry` in a pull request.
fn changes_of(entry: Option<&WorkspacePreview>, is_selected: impl Fn(&PreviewPlan) -> bool) -> ChangeSet {
    let mut changes = ChangeSet::new();
    for plan in entry.iter().flat_map(|entry| entry.plans()) {
        if is_selected(plan) {
            change_set::extend(&mut changes, &change_set::essential(&plan.changes));
        }
    }
    changes
}

fn rejection(
    review: &Review,
    pull_request: &str,
    request: Option<&PullRequestStatus>,
    entry: Option<&WorkspacePreview>,
    listed: Option<&ChangeSet>,
) -> Rejection {
    // The rejected commit can have several previews, which differ only by changes to the target branch.
    // The previews are therefore partitioned by commit, and not by digest.
    let plans = || entry.iter().flat_map(|entry| entry.plans());
    let rejected = plans().find(|plan| plan.digest == review.spec.digest);
    let rejected_commit = rejected.map(|plan| &plan.head_commit);
    let (of_same_commit, of_other_commits): (Vec<_>, Vec<_>) =
        plans().partition(|plan| Some(&plan.head_commit) == rejected_commit);

    let outcome = entry.and_then(|entry| Some(entry.outcome.as_ref()?.phase));
    let related = match outcome {
        Some(MergePhase::Applied | MergePhase::UpToDate) => Vec::new(),
        _ => of_other_commits
            .iter()
            .map(|plan| change_set::essential(&plan.changes))
            .collect(),
    };

    Rejection {
        review: review.clone(),
        request: Hold::preview_request(pull_request, &review.name),
        changes: rejected_changes(review, entry, listed),
        related,
        is_merged: request.is_some_and(|request| request.state == PullRequestState::Merged),
        is_applied: outcome == Some(MergePhase::Applied),
        digests: of_same_commit.iter().map(|plan| plan.digest.clone()).collect(),
    }
}

/// The changes of the rejected preview, and those that the rejection lists.
///
/// If both are unknown, the changes of all previews in `entry` count as rejected. If those are unknown too, every
/// possible change counts as rejected.
fn rejected_changes(
    review: &Review,
    entry: Option<&WorkspacePreview>,
    listed: Option<&ChangeSet>,
) -> ChangeSet {
    let mut changes = changes_of(entry, |plan| plan.digest == review.spec.digest);
    if let Some(listed) = listed {
        change_set::extend(&mut changes, &change_set::bounded(listed, MAX_BYTES));
    }

    if changes.is_empty() {
        changes = changes_of(entry, |_| true);
    }
    if changes.is_empty() {
        changes = change_set::all(&ACTIONS);
    }
    changes
}
