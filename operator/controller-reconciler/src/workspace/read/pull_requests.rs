//! Reads what the gate needs to know about pull requests.
//!
//! The Git host is queried only for a pending plan, and only in two cases: the plan relies on the approval or reviews
//! of a pull request, or the plan has deletions that no preview showed.
//!
//! A PlanApproval that was given for a preview counts for the Workspace's own plan only if the pull request is merged
//! and was not reverted. Otherwise `read` *disqualifies* it, which records why it does not count.
//!
//! Deletions without a preview can come from a *foreign merge*. A pull request keeps its successful commit status when
//! its target branch is changed, and can then be merged without a preview for the new target.

use std::collections::BTreeMap;

use ashlar_api::{
    ApprovalDecision, Hold, PlanKind, PlanStatus, PreviewPhase, PreviewResult, PullRequest, PullRequestState,
    PullRequestStatus, Repository, RunReviews, Safeguards, Workspace,
};
use ashlar_controller_model::{
    changes::change_set,
    kubernetes::workspace_ref::WorkspaceRef,
    previews::pull_request::{commit_of, entry, named_branch},
};
use ashlar_githost::Restoration;
use ashlar_policy::Review;
use kube::{Api, Client, ResourceExt};

use crate::{
    cluster::{
        decisions::pull_requests,
        requests::{api_errors::failed_to, custom, identity::Identity},
        watches::index::ObjectKey,
    },
    policy::{
        merge_progress::MergeProgress,
        pull_requests::{ForeignMerge, MergedRequests},
        rejected_previews::PreviewDecisions,
    },
    workspace::context::{Context, HostReader},
};

/// Reads the PullRequests, if they can affect the gate, and disqualifies the approvals that do not count.
///
/// `reviews` are the Workspace's PlanApprovals, not the reviews on the Git host.
pub(crate) async fn read(
    context: &Context,
    client: &Client,
    workspace: &Workspace,
    plan: Option<&PlanStatus>,
    reviews: &mut [Review],
) -> Result<MergedRequests, String> {
    let spec = &workspace.spec;
    let reference = WorkspaceRef::of(workspace);
    let mut merged = MergedRequests {
        workspace: reference.name.clone(),
        ..MergedRequests::default()
    };

    // The names of the PullRequests that PlanApprovals or holds refer to.
    let reviewed: Vec<_> = reviews
        .iter()
        .filter_map(|review| review.spec.pull_request.clone())
        .collect();
    let held = held_requests(workspace);
    let guards_deletions = plan.is_some_and(|plan| has_guarded_deletions(plan, workspace));
    // Even without a pending plan, the previews matter, because they can decide the digest of the next one.
    let counts_reviews = spec.approval.pull_request_reviews.is_some();
    if reviewed.is_empty() && held.is_empty() && !guards_deletions && !counts_reviews {
        return Ok(merged);
    }

    let key = pull_requests::watch_key(&reference.namespace);
    context.index.add(&reference.namespace, &reference.name, key);
    let is_relevant = |object: &PullRequest| {
        let name = object.name_any();
        is_merged_for(object, &reference.name) || reviewed.contains(&name) || held.contains(&name)
    };
    // Reviews on the Git host are read only after the merge, so any open pull request may have some.
    let is_listed = |object: &PullRequest| {
        is_relevant(object) || (counts_reviews && preview_digest(object, &reference.name).is_some())
    };
    let keys = context.pull_request_keys();
    if let Some(mut objects) = pull_requests::list(client, &reference.namespace, &keys, is_listed).await? {
        let digests = objects
            .iter()
            .filter_map(|object| preview_digest(object, &reference.name));
        merged.preview_digests = digests.cloned().collect();

        objects.retain(is_relevant);
        merged.progress = MergeProgress::new(&objects, &reference.name);
        merged.objects = objects;
    }

    let has_rejection = reviews
        .iter()
        .any(|review| review.spec.decision == ApprovalDecision::Reject);
    let rejected_changes = if has_rejection {
        context.approvals.rejected_changes(client, &reference).await?
    } else {
        BTreeMap::new()
    };
    merged.decisions = PreviewDecisions::new(&merged.objects, &reference.name, reviews, &rejected_changes);
    merged
        .objects
        .retain(|object| is_merged_for(object, &reference.name));

    if let Some(host) = context.options.host_reader.as_deref()
        && let Some(plan) = plan
        && let Some(revision) = fetched_revision(workspace)
    {
        let is_needed = |name: &String| counts_reviews || reviewed.contains(name);
        check_history(host, &mut merged, &plan.digest, commit_of(revision), is_needed).await;

        // Only a new revision can contain a foreign merge. Without one, a deletion has another cause, such as the
        // scheduled rotation of a key.
        let is_new_revision = synced_revision(workspace) != Some(revision);
        let changes = change_set::of_status(plan);
        if guards_deletions
            && is_new_revision
            && !merged.unpreviewed_deletions(&plan.digest, &changes).is_empty()
        {
            merged.foreign_merge =
                find_foreign_merge(context, client, host, workspace, revision, &merged.objects).await?;
        }
    }

    merged.require_merge(reviews);
    Ok(merged)
}

/// The names of the PullRequests whose rejected previews have left a *hold*, which makes later plans with the same
/// changes need approval. A hold remains after its PlanApproval is deleted.
fn held_requests(workspace: &Workspace) -> Vec<String> {
    let holds = workspace.status.iter().flat_map(|status| &status.holds);
    holds
        .flat_map(Hold::rejected_previews)
        .map(|(name, _)| name.to_owned())
        .collect()
}

/// Whether the plan deletes or replaces objects, and the safeguards require that a preview has shown this.
fn has_guarded_deletions(plan: &PlanStatus, workspace: &Workspace) -> bool {
    plan.kind == PlanKind::Apply
        && plan.summary.deletes + plan.summary.replaces > 0
        && workspace.spec.pull_requests.is_some()
        && workspace.spec.approval.safeguards != Some(Safeguards::Disabled)
}

/// Whether the pull request is merged, and has an entry for the Workspace with this name.
fn is_merged_for(object: &PullRequest, workspace: &str) -> bool {
    let status = object.status.as_ref();
    status
        .is_some_and(|status| status.state == PullRequestState::Merged && entry(status, workspace).is_some())
}

/// The digest of the Workspace's latest preview, unless the pull request was closed without a merge.
///
/// That preview can be among the earlier plans, because an entry is reset if the Workspace fetches the merge first.
fn preview_digest<'a>(object: &'a PullRequest, workspace: &str) -> Option<&'a String> {
    let status = object.status.as_ref()?;
    let preview = entry(status, workspace)?.plans().next()?;
    (status.state != PullRequestState::Closed).then_some(&preview.digest)
}

fn fetched_revision(workspace: &Workspace) -> Option<&str> {
    workspace.status.as_ref()?.source.as_ref()?.revision.as_deref()
}

fn synced_revision(workspace: &Workspace) -> Option<&str> {
    workspace.status.as_ref()?.synced_revision.as_deref()
}

/// Asks the host whether `revision` contains a *foreign merge*: a pull request that was merged with a successful commit
/// status for another target branch, and so without this Workspace's preview.
async fn find_foreign_merge(
    context: &Context,
    client: &Client,
    host: &dyn HostReader,
    workspace: &Workspace,
    revision: &str,
    merged: &[PullRequest],
) -> Result<ForeignMerge, String> {
    let previewed = previewed_requests(merged, workspace);
    Ok(match host.foreign_merge(workspace, revision, &previewed).await {
        Ok(Some(false)) => ForeignMerge::Absent,
        Ok(Some(true)) => ForeignMerge::Found,
        Ok(None) => ForeignMerge::Unknown("The search for such a merge has not finished.".to_owned()),
        // The host did not answer. Assume that there is no such merge only if the objects in the cluster rule it out.
        Err(error) if has_other_targets(context, client, workspace).await? => ForeignMerge::Unknown(error),
        Err(_) => ForeignMerge::Absent,
    })
}

/// The numbers of the `merged` pull requests that had a successful preview by this Workspace, for their last commit and
/// their final target branch.
fn previewed_requests(merged: &[PullRequest], workspace: &Workspace) -> Vec<i64> {
    use PreviewPhase::{NoChanges, Planned, Unaffected};

    let name = workspace.name_any();
    let settings = workspace.spec.pull_requests.as_ref();
    // `status.result` is not updated at the merge, so it can describe an earlier commit or target branch. In that case
    // the Workspace's entry has become pending, so the entry's phase is tested too.
    let is_previewed = |status: &PullRequestStatus| {
        status.result == PreviewResult::Succeeded
            && entry(status, &name)
                .is_some_and(|entry| matches!(entry.phase, Unaffected | NoChanges | Planned))
    };

    let previewed = merged.iter().filter(|object| {
        settings.is_some_and(|settings| settings.repository_ref.name == object.spec.repository)
            && object.status.as_ref().is_some_and(is_previewed)
    });
    previewed.map(|object| object.spec.number).collect()
}

/// Marks a merged pull request as *lapsed*, so that its approvals and reviews do not count, unless the host confirms
/// that no commit up to `commit` has reverted it.
///
/// Equal digests do not prove that. For example, a merge is reverted, and a later commit makes the same change again.
/// The plan then has the approved digest, and the Workspace may never have fetched the revert.
async fn check_history(
    host: &dyn HostReader,
    merged: &mut MergedRequests,
    digest: &str,
    commit: &str,
    is_needed: impl Fn(&String) -> bool,
) {
    for object in &merged.objects {
        let Some(status) = &object.status else { continue };
        let name = object.name_any();
        let merge = status.merge_commit.as_ref().unwrap_or(&status.head_commit);
        let mut previews = entry(status, &merged.workspace)
            .into_iter()
            .flat_map(|entry| entry.plans());
        if merge == commit || !is_needed(&name) || !previews.any(|preview| preview.digest == digest) {
            continue;
        }

        let cause = match host.restoration(object, merge, commit).await {
            Ok(Restoration::No) => continue,
            Ok(Restoration::Yes) => "its change was reverted after the merge".to_owned(),
            Ok(Restoration::Unknown) => {
                "the Workspace has not fetched its merge, or it has too many files to rule out a revert"
                    .to_owned()
            }
            Err(error) => {
                merged.awaits_host = true;
                format!("the Git host did not confirm that no later commit reverted it ({error:.300})")
            }
        };
        merged.lapsed.insert(name, cause);
    }
}

/// Whether the objects in the cluster suggest that a commit can have a successful status for a branch that the
/// Workspace does not follow. There are two signs:
///
/// - The Repository has a pull request that this Workspace has not previewed.
/// - Another Workspace follows a different branch of the Repository.
async fn has_other_targets(
    context: &Context,
    client: &Client,
    workspace: &Workspace,
) -> Result<bool, String> {
    let WorkspaceRef { namespace, name, .. } = WorkspaceRef::of(workspace);
    let is_unseen = |_: &str, status: &PullRequestStatus| match entry(status, &name) {
        None => status.report.status_hash.is_some(),
        // The pull request was merged before its first preview. That can happen just after its target branch changed.
        Some(entry) => {
            status.state == PullRequestState::Merged
                && entry.plans().next().is_none()
                && matches!(entry.phase, PreviewPhase::Pending | PreviewPhase::Waiting)
                && entry
                    .outcome
                    .as_ref()
                    .is_none_or(|outcome| !outcome.phase.is_final())
        }
    };
    let unseen = pull_requests::read(client, &namespace, &context.pull_request_keys(), is_unseen).await?;

    let own = followed_branch(workspace);
    let follows_other_branch = |other: Workspace| {
        let other = followed_branch(&other)?;
        let own = own.as_ref()?;
        (other.repository == own.repository && other.branch != own.branch).then_some(())
    };
    let others = custom::scan(client, &namespace, None, follows_other_branch).await;

    let is_in_own_repository = |object: &PullRequest| {
        own.as_ref()
            .is_some_and(|own| own.repository == object.spec.repository)
    };
    if unseen.iter().any(is_in_own_repository) {
        return Ok(true);
    }
    let others = others.map_err(failed_to("list Workspaces"))?;
    Ok(!others.is_empty())
}

struct FollowedBranch {
    /// The name of the Repository.
    repository: String,
    /// `None` for the default branch.
    branch: Option<String>,
}

fn followed_branch(workspace: &Workspace) -> Option<FollowedBranch> {
    let repository = &workspace.spec.pull_requests.as_ref()?.repository_ref.name;
    let branch = named_branch(workspace, fetched_revision(workspace).unwrap_or_default());
    Some(FollowedBranch {
        repository: repository.clone(),
        branch: branch.map(str::to_owned),
    })
}

/// The name in `spec.pullRequests.repositoryRef`, if that Repository is known not to exist.
pub(crate) async fn missing_repository(context: &Context, workspace: &Workspace) -> Option<String> {
    let name = &workspace.spec.pull_requests.as_ref()?.repository_ref.name;
    let namespace = workspace.namespace()?;
    let key = ObjectKey::new("Repository", &namespace, name);
    context.index.add(&namespace, &workspace.name_any(), key);

    let api = Api::<Identity<Repository>>::namespaced(context.cached_client.clone(), &namespace);
    matches!(api.get_opt(name).await, Ok(None)).then(|| name.clone())
}

/// Reads the reviews of the pull request in `counted` from the Git host again, and replaces the recorded ones. If the
/// host does not answer, the pull request is left without reviews.
pub(crate) async fn read_again(context: &Context, merged: &mut MergedRequests, counted: &RunReviews) {
    let Some(reader) = &context.options.host_reader else {
        return;
    };

    for object in &mut merged.objects {
        if object.name_any() != counted.pull_request {
            continue;
        }

        let reviews = reader.reviews(object).await;
        if let Err(error) = &reviews {
            tracing::warn!(error, "failed to confirm the reviews of a pull request");
        }
        if let Some(status) = &mut object.status {
            status.reviews = reviews.unwrap_or_default();
        }
    }
}

#[cfg(test)]
mod tests {
    use ashlar_api::{PreviewSettings, PullRequestSpec, WorkspacePreview, WorkspaceSpec};

    use super::*;

    #[test]
    fn only_a_successful_preview_by_the_own_repository_excuses_a_merge() {
        let mut settings = PreviewSettings::default();
        settings.repository_ref.name = "infra".to_owned();
        let spec = WorkspaceSpec {
            pull_requests: Some(settings),
            ..WorkspaceSpec::default()
        };
        let merged = [
            (1, "infra", PreviewResult::Succeeded, PreviewPhase::Planned),
            (2, "infra", PreviewResult::Succeeded, PreviewPhase::Pending),
            (3, "infra", PreviewResult::Pending, PreviewPhase::Planned),
            (4, "other", PreviewResult::Succeeded, PreviewPhase::Planned),
        ]
        .map(|(number, repository, result, phase)| {
            let repository = repository.to_owned();
            let mut object = PullRequest::new("request", PullRequestSpec { repository, number });
            object.status = Some(PullRequestStatus {
                result,
                workspaces: vec![WorkspacePreview {
                    name: "app".to_owned(),
                    phase,
                    ..WorkspacePreview::default()
                }],
                ..PullRequestStatus::default()
            });
            object
        });
        assert_eq!(previewed_requests(&merged, &Workspace::new("app", spec)), [1]);
    }
}
