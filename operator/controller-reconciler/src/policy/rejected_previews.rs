//! Interprets the decisions on previews that begin and end holds, whether or not the pull request is merged. Pure.

use std::collections::BTreeMap;

use ashlar_api::{
    ApprovalDecision, ChangeSet, Hold, MergePhase, PreviewPlan, PullRequest, PullRequestState,
    WorkspacePreview,
};
use ashlar_controller_model::{
    change_set::{self, ACTIONS, MAX_BYTES},
    pull_request::entry,
};
use ashlar_policy::Review;

#[derive(Clone, Debug, Default)]
pub(crate) struct PreviewDecisions {
    pub(crate) rejections: Vec<Rejection>,
    /// The verified approvals, each with the changes of its preview.
    pub(crate) approvals: Vec<(Review, ChangeSet)>,
}

#[derive(Clone, Debug)]
pub(crate) struct Rejection {
    pub(crate) review: Review,
    /// Identifies the rejection in its hold.
    pub(crate) request: String,
    /// Every change counts as rejected if the preview is unknown.
    pub(crate) changes: ChangeSet,
    /// The changes of each preview of the pull request's other commits, until the Workspace has acted on the merge.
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
    /// A Workspace can plan a merge before the PullRequest records it. Its plan then has every change of a preview.
    pub(crate) fn related(&self, planned: &ChangeSet) -> ChangeSet {
        let mut shared = ChangeSet::new();
        for changes in &self.related {
            if self.is_merged || change_set::remainder(changes, planned, true).is_empty() {
                change_set::extend(&mut shared, &change_set::intersection(changes, planned));
            }
        }
        shared
    }
}

impl PreviewDecisions {
    /// `listed` has the changes in the annotations of rejections. An approval must not be disqualified yet for awaiting its merge.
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
            let entry = object.and_then(|object| entry(object.status.as_ref()?, workspace));
            let own = changes_of(entry, |plan| plan.digest == review.spec.digest);
            if review.spec.decision == ApprovalDecision::Reject {
                let listed = listed.get(&review.name);
                let state = object.and_then(|object| Some(object.status.as_ref()?.state));
                let is_merged = state == Some(PullRequestState::Merged);
                decisions
                    .rejections
                    .push(rejection(review, name, is_merged, entry, own, listed));
            } else if review.unverified.is_none() {
                decisions.approvals.push((review.clone(), own));
            }
        }
        decisions
    }
}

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
    is_merged: bool,
    entry: Option<&WorkspacePreview>,
    mut changes: ChangeSet,
    listed: Option<&ChangeSet>,
) -> Rejection {
    if let Some(listed) = listed {
        change_set::extend(&mut changes, &change_set::bounded(listed, MAX_BYTES));
    }
    // A new preview of the same commit differs only by the changes of the target branch.
    let mut plans = entry.iter().flat_map(|entry| entry.plans());
    let rejected = plans.find(|plan| plan.digest == review.spec.digest);
    let head = rejected.map(|plan| &plan.head_commit);
    let plans = entry.iter().flat_map(|entry| entry.plans());
    let (of_head, others): (Vec<_>, Vec<_>) = plans.partition(|plan| Some(&plan.head_commit) == head);
    let known = [changes, changes_of(entry, |_| true)]
        .into_iter()
        .find(|set| !set.is_empty());
    let outcome = entry.and_then(|entry| Some(entry.outcome.as_ref()?.phase));
    let is_finished = matches!(outcome, Some(MergePhase::Applied | MergePhase::UpToDate));
    let related = others.iter().filter(|_| !is_finished);
    Rejection {
        review: review.clone(),
        request: Hold::preview_request(pull_request, &review.name),
        changes: known.unwrap_or_else(|| change_set::all(&ACTIONS)),
        related: related.map(|plan| change_set::essential(&plan.changes)).collect(),
        is_merged,
        digests: of_head.iter().map(|plan| plan.digest.clone()).collect(),
        is_applied: outcome == Some(MergePhase::Applied),
    }
}
