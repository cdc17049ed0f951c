//! Corrects the entries of a pull request at its merge, and selects those that await an outcome. Pure.

use ashlar_api::{PreviewPhase, PullRequestStatus, WorkspacePreview};

/// Corrects the entries of a pull request that has just been merged. `has_moved` is set if its last commit was not previewed.
///
/// A preview that runs after the merge finds no difference, so `Unaffected` proves nothing once there has been a plan.
pub(super) fn restore_after_merge(status: &mut PullRequestStatus, has_moved: bool) {
    use PreviewPhase::{Pending, Planned, Unaffected, Waiting};
    for entry in &mut status.workspaces {
        if has_moved {
            *entry = WorkspacePreview {
                earlier_plans: entry.plans().cloned().collect(),
                name: std::mem::take(&mut entry.name),
                ..WorkspacePreview::default()
            };
        }
        if let (Unaffected | Pending | Waiting, Some(last)) = (entry.phase, entry.earlier_plans.first()) {
            (entry.phase, entry.message) = (Pending, None);
            if last.head_commit == status.head_commit {
                (entry.phase, entry.plan) = (Planned, Some(entry.earlier_plans.remove(0)));
            }
        }
        entry.retry_at = None;
    }
}

/// Gives a merged pull request an entry for each of the `followers` of its final target. The entries of `others`, which
/// follow another branch, retain only their earlier plans.
pub(super) fn align_after_merge(status: &mut PullRequestStatus, followers: &[String], others: &[String]) {
    for entry in status
        .workspaces
        .iter_mut()
        .filter(|entry| others.contains(&entry.name))
    {
        *entry = WorkspacePreview {
            phase: PreviewPhase::Unaffected,
            earlier_plans: entry.plans().cloned().collect(),
            name: std::mem::take(&mut entry.name),
            ..WorkspacePreview::default()
        };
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
pub(super) fn is_followed(entry: &WorkspacePreview) -> bool {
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
            restore_after_merge(&mut status, false);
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
