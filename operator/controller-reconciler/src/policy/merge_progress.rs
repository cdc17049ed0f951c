//! Decides whether an apply may end the hold of a rejected preview. Pure.
//!
//! When a user rejects the preview of a pull request, its changes are *held*: they need approval in every later plan.
//! Applying a change normally ends its hold. But a plan from before the merge can make a different change to the same
//! object, while the rejected change is still to come. So only an apply that follows the merge counts.
//!
//! `workspace::read` builds a `MergeProgress` from the PullRequests, and `workspace::observe::holds` consults it before
//! it removes applied changes from a hold.

use std::collections::BTreeMap;

use ashlar_api::{
    ChangeSet, Hold, MergePhase, PreviewPhase, PreviewPlan, PullRequest, PullRequestState, Standing,
    WorkspaceStatus,
};
use ashlar_controller_model::{changes::change_set, previews::pull_request::entry};
use kube::ResourceExt;

/// Whether a Workspace has fetched and applied the merge of each PullRequest, by the PullRequest's name.
///
/// The default means that the PullRequests could not be read. Every merge then counts as awaited.
#[derive(Clone, Debug, Default)]
pub(crate) struct MergeProgress(Option<BTreeMap<String, Stage>>);

#[derive(Clone, Debug)]
enum Stage {
    /// The merge may be still to come, or the Workspace is not known to have fetched it.
    Awaited,
    /// The Workspace has fetched the merge, or no merge will affect it.
    NotAwaited,
    /// The Workspace has applied a plan that follows the merge. Holds the previews of the pull request's final commit.
    Applied(Vec<PreviewPlan>),
}

impl MergeProgress {
    pub(crate) fn new(objects: &[PullRequest], workspace: &str) -> Self {
        let stages = objects
            .iter()
            .map(|object| (object.name_any(), stage(object, workspace)));
        Self(Some(stages.collect()))
    }

    fn of(&self, name: &str) -> &Stage {
        match &self.0 {
            Some(stages) => stages.get(name).unwrap_or(&Stage::NotAwaited),
            None => &Stage::Awaited,
        }
    }

    /// Whether an apply that ends now may predate the merge of one of the hold's pull requests.
    ///
    /// A Workspace does not fetch during an apply, so a merge that it has fetched is part of that apply.
    pub(crate) fn is_awaited(&self, hold: &Hold) -> bool {
        hold.rejected_previews()
            .any(|(name, _)| matches!(self.of(name), Stage::Awaited))
    }

    /// The changes that are known to have been applied since the merge of the PullRequest `name`.
    ///
    /// An apply can end before the PullRequest records the merge. The hold cannot be reduced at that moment, so the
    /// changes are recovered later from the Workspace's `status`.
    pub(crate) fn applied_changes(&self, name: &str, status: &WorkspaceStatus) -> ChangeSet {
        let Stage::Applied(previews) = self.of(name) else {
            return ChangeSet::new();
        };

        // The status lists the changes of the latest plan. If a preview has the digest of the last applied
        // plan, its changes were applied too.
        let latest = status
            .plan
            .as_ref()
            .filter(|plan| plan.standing == Standing::Applied);
        let mut changes = latest.map(change_set::of_status).unwrap_or_default();
        for preview in previews {
            if status.last_applied_plan.as_ref() == Some(&preview.digest) {
                change_set::extend(&mut changes, &preview.changes);
            }
        }

        change_set::with_implied(&changes)
    }
}

fn stage(object: &PullRequest, workspace: &str) -> Stage {
    let Some(status) = &object.status else {
        return Stage::Awaited;
    };

    let entry = match (status.state, entry(status, workspace)) {
        (PullRequestState::Open, _) => return Stage::Awaited,
        (PullRequestState::Merged, Some(entry)) if entry.phase != PreviewPhase::Unaffected => entry,
        _ => return Stage::NotAwaited,
    };

    match entry.outcome.as_ref().map(|outcome| outcome.phase) {
        None => Stage::Awaited,
        Some(MergePhase::Applied) => {
            let merged = entry
                .plans()
                .filter(|plan| plan.head_commit == status.head_commit);
            Stage::Applied(merged.cloned().collect())
        }
        Some(_) => Stage::NotAwaited,
    }
}
