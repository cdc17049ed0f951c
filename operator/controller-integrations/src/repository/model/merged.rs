//! Corrects the entries of a pull request at its merge, and selects those that await an outcome.
//!
//! An *entry* is the preview of one pull request for one Workspace. When a preview is repeated, its plan moves to the
//! entry's `earlier_plans`. An *outcome* describes what the Workspace has done with the merge. `transition` corrects
//! the entries when a poll first reports the merge.

use ashlar_api::{PreviewPhase, PullRequestStatus, WorkspacePreview};

/// Corrects the entries of a pull request that has just been merged.
///
/// A preview can run between the merge and the poll that reports it. The target branch already has the changes then, so
/// the preview finds no difference and marks the entry `Unaffected`. If the entry's previous plan is for the merged
/// head commit, that plan is restored.
pub(crate) fn restore_after_merge(status: &mut PullRequestStatus, last_commit: LastCommit) {
    use PreviewPhase::{Pending, Planned, Unaffected, Waiting};

    for entry in &mut status.workspaces {
        if last_commit == LastCommit::Unseen {
            keep_only_plans(entry, Pending);
        }
        entry.retry_at = None;

        if let (Unaffected | Pending | Waiting, Some(last)) = (entry.phase, entry.earlier_plans.first()) {
            entry.message = None;
            if last.head_commit == status.head_commit {
                entry.phase = Planned;
                entry.plan = Some(entry.earlier_plans.remove(0));
            } else {
                entry.phase = Pending;
            }
        }
    }
}

/// Whether an earlier poll had already seen the head commit and the target branch with which a pull request was merged.
/// If not, the results in its entries are outdated.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum LastCommit {
    Seen,
    Unseen,
}

/// Discards an entry's result. Its plans become earlier plans.
fn keep_only_plans(entry: &mut WorkspacePreview, phase: PreviewPhase) {
    *entry = WorkspacePreview {
        phase,
        earlier_plans: entry.plans().cloned().collect(),
        name: std::mem::take(&mut entry.name),
        ..WorkspacePreview::default()
    };
}

/// Gives a merged pull request an entry for each of `followers`, the Workspaces whose source is the branch that it was
/// merged into. `others` are Workspaces on other branches. Their entries become `Unaffected`, and retain only their
/// earlier plans.
pub(crate) fn align_after_merge(status: &mut PullRequestStatus, followers: &[String], others: &[String]) {
    for entry in &mut status.workspaces {
        if others.contains(&entry.name) {
            keep_only_plans(entry, PreviewPhase::Unaffected);
        }
    }

    for name in followers {
        if !status.workspaces.iter().any(|entry| entry.name == *name) {
            status.workspaces.push(WorkspacePreview {
                name: name.clone(),
                ..WorkspacePreview::default()
            });
        }
    }
}

/// Whether the Workspace may still act on the merge.
pub(crate) fn is_followed(entry: &WorkspacePreview) -> bool {
    let outcome = entry.outcome.as_ref();
    entry.phase != PreviewPhase::Unaffected && outcome.is_none_or(|outcome| !outcome.phase.is_final())
}

#[cfg(test)]
mod tests {
    use ashlar_api::PreviewPlan;

    use super::*;

    fn plan() -> PreviewPlan {
        PreviewPlan {
            head_commit: "head".to_owned(),
            ..PreviewPlan::default()
        }
    }

    #[test]
    fn a_merge_restores_only_a_plan_of_the_merged_commit() {
        for (head, expected) in [("head", PreviewPhase::Planned), ("later", PreviewPhase::Pending)] {
            let mut status = PullRequestStatus {
                head_commit: head.to_owned(),
                workspaces: vec![WorkspacePreview {
                    phase: PreviewPhase::Unaffected,
                    earlier_plans: vec![plan()],
                    ..WorkspacePreview::default()
                }],
                ..PullRequestStatus::default()
            };
            restore_after_merge(&mut status, LastCommit::Seen);
            assert_eq!(status.workspaces[0].phase, expected);
        }
    }

    #[test]
    fn a_merge_into_another_target_is_followed_in_its_workspaces() {
        let mut status = PullRequestStatus {
            workspaces: vec![WorkspacePreview {
                name: "staging".to_owned(),
                phase: PreviewPhase::Planned,
                plan: Some(plan()),
                ..WorkspacePreview::default()
            }],
            ..PullRequestStatus::default()
        };
        align_after_merge(&mut status, &["prod".to_owned()], &["staging".to_owned()]);
        let entries = status.workspaces.iter();
        assert_eq!(
            Vec::from_iter(entries.map(|entry| (&*entry.name, is_followed(entry), entry.plans().count()))),
            [("staging", false, 1), ("prod", true, 0)]
        );
    }
}
