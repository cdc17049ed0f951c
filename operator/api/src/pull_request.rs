//! The `PullRequest` kind: the previews of one pull request, and what happened after its merge.

#![expect(
    clippy::duplicated_attributes,
    reason = "each printer column has its own type and path"
)]

use std::collections::BTreeMap;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use kube::{CustomResource, KubeSchema};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::{
    gate::{check_result::CheckResult, hold::ChangeSet, obstacle::Obstacle, policy::RuleResult},
    integrations::repository::HostUser,
    plan::object::PlanRef,
    status::Basis,
};

/// Starts the identifier that a provisional plan has instead of a digest. The API server rejects a PlanApproval for it.
pub const PROVISIONAL_PREFIX: &str = "provisional:";
/// Starts the identifier that a submitted plan has instead of a digest. The API server rejects a PlanApproval for it.
pub const SUBMITTED_PREFIX: &str = "submitted:";

/// Explains a provisional preview.
pub const PROVISIONAL_NOTICE: &str = "This preview is provisional and cannot be approved, because an output of a dependency is \
                                      known only after its apply. The Workspace then plans again, under its approval policy.";

/// Identifies the pull request. It cannot be changed.
#[derive(CustomResource, KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[kube(
    group = "ashlar.dev",
    version = "v1alpha1",
    kind = "PullRequest",
    namespaced,
    shortname = "aspr",
    category = "ashlar",
    status = "PullRequestStatus",
    derive = "PartialEq",
    doc = "A PullRequest shows the previews of a pull request or merge request. The operator creates it.",
    printcolumn(name = "State", type_ = "string", json_path = ".status.state"),
    printcolumn(name = "Result", type_ = "string", json_path = ".status.result"),
    printcolumn(name = "Age", type_ = "date", json_path = ".metadata.creationTimestamp"),
    printcolumn(name = "Message", type_ = "string", json_path = ".status.message"),
    printcolumn(name = "Title", type_ = "string", json_path = ".status.title", priority = 1)
)]
#[x_kube(validation = Rule::new("self == oldSelf").message("the spec of a PullRequest cannot be changed"))]
pub struct PullRequestSpec {
    /// Name of the Repository, in the same namespace.
    #[schemars(length(min = 1, max = 253))]
    pub repository: String,
    /// Number of the pull request on the Git host.
    pub number: i64,
}

impl PullRequestSpec {
    /// The name of the PullRequest object: `REPOSITORY-NUMBER`. A long repository name is shortened, and gets a hash.
    pub fn object_name(&self) -> String {
        const MAX_PREFIX: usize = 200;

        let Self { repository, number } = self;
        if repository.len() <= MAX_PREFIX {
            return format!("{repository}-{number}");
        }

        let prefix: String = repository.chars().take(MAX_PREFIX).collect();
        let hash = hex::encode(Sha256::digest(repository));
        format!("{}-{hash:.12}-{number}", prefix.trim_end_matches(['.', '-']))
    }
}

/// The pull request as the host last reported it, and its previews. It contains no sensitive values.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct PullRequestStatus {
    /// `Open`, `Merged`, or `Closed` without a merge.
    pub state: PullRequestState,
    /// Result of the previews, as in the commit status: `Pending`, `Succeeded`, or `Failed` if a plan failed or is denied.
    pub result: PreviewResult,
    /// Summary of the previews, as in the commit status.
    pub message: String,
    /// First 200 characters of the title.
    pub title: String,
    /// Address of the pull request's page.
    pub url: String,
    /// The Repository's `spec.url`.
    #[serde(rename = "repositoryURL")]
    pub repository_url: String,
    /// The Repository's `spec.apiURL`.
    #[serde(rename = "apiURL", skip_serializing_if = "Option::is_none")]
    pub api_url: Option<String>,
    /// User who opened the pull request.
    pub author: HostUser,
    /// Branch into which the pull request is to be merged.
    pub target_branch: String,
    /// Latest commit of the pull request.
    pub head_commit: String,
    /// Latest commit that the head has in common with the target branch.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub merge_base: Option<String>,
    /// Commit that the merge added to the target branch.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub merge_commit: Option<String>,
    /// Time at which the operator found the pull request merged or closed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub closed_at: Option<Time>,
    /// True if the pull request is a draft.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub draft: bool,
    /// True if the head is in another repository.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub fork: bool,
    /// One entry for each Workspace that follows the target branch and has previews enabled, or whose manifest was
    /// submitted.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub workspaces: Vec<WorkspacePreview>,
    /// Whether the pull request changes the Repository's `manifestPaths`. Absent until the operator has compared them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub manifests: Option<ManifestComparison>,
    /// Latest review of each user. Reviews are read after the merge, and only for `spec.approval.pullRequestReviews`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub reviews: Vec<HostReview>,
    /// The comment and the commit status that the operator has posted.
    #[serde(default)]
    pub report: PublishedReport,
    /// Authentication code over this object, except its obstacles. For internal use: if it does not match, the operator discards the status.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mac: Option<String>,
}

/// The comparison of a pull request's manifests with those of its target branch.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
pub struct ManifestComparison {
    /// Hash of the compared commits and paths. For internal use.
    pub basis: String,
    /// True if a manifest changes, so that the commit status waits for a PlanRequest.
    pub changed: bool,
}

/// The state of a pull request on its host.
#[derive(Clone, Copy, Debug, Default, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum PullRequestState {
    /// It is open.
    #[default]
    Open,
    /// It was merged.
    Merged,
    /// It was closed without a merge.
    Closed,
}

/// The combined result of a pull request's previews.
#[derive(Clone, Copy, Debug, Default, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum PreviewResult {
    /// The effect on a Workspace is not known yet.
    #[default]
    Pending,
    /// Each Workspace was previewed or is unaffected, and no plan is denied.
    Succeeded,
    /// A plan failed or is denied, or the host rejected the comparison with the target branch.
    Failed,
}

/// A user's latest decision on the Git host.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct HostReview {
    /// The reviewer.
    pub user: HostUser,
    /// True for an approval, and false for a request for changes.
    pub approved: bool,
    /// Commit that was reviewed. GitLab does not report it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub commit: Option<String>,
    /// Time of the review, by the host's clock.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub submitted_at: Option<Time>,
}

/// What the operator has posted on a pull request.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct PublishedReport {
    /// ID of the comment on the host.
    #[serde(rename = "commentID", skip_serializing_if = "Option::is_none")]
    pub comment_id: Option<i64>,
    /// Time at which a replica began to create the comment. For internal use.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub comment_claimed_at: Option<Time>,
    /// Hash of the facts in the comment. For internal use.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub comment_hash: Option<String>,
    /// Hash of the comment's text, which reveals edits by others. For internal use.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub text_hash: Option<String>,
    /// Hash of the commit status. For internal use.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub status_hash: Option<String>,
}

/// The preview of a pull request for one Workspace.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct WorkspacePreview {
    /// Name of the Workspace.
    pub name: String,
    /// `Pending` (queued or planning), `Waiting` (for what `message` names), `Unaffected` (no file or planned input changes),
    /// `NoChanges`, `Planned`, `Denied` (by a PlanPolicy), `Failed`, or `Skipped` (an earlier release did not plan it).
    /// A submitted manifest can also give `NotPreviewed` (no plan shows its edits) or `Removed`.
    pub phase: PreviewPhase,
    /// Hash of everything that the preview depends on. For internal use: if it changes, the operator plans again.
    pub basis: String,
    /// True if the plan uses files of the target branch that the Workspace does not use yet. Any new commit on that
    /// branch then causes a new preview.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub uses_other_files: bool,
    /// Condition reason of a failure, such as `InvalidConfiguration`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// The error, or why the preview waits or was skipped.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub message: Option<String>,
    /// The plan, if the phase is `Planned` or `Denied`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub plan: Option<PreviewPlan>,
    /// Addresses of the first 10 resource instances that the plan destroys or replaces.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub destructions: Vec<String>,
    /// Results of PlanPolicy rules, denials first. Warnings beyond the first 5 results are omitted.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub rules: Vec<RuleResult>,
    /// Progress and results of the checks that the plan needs.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub checks: Vec<CheckResult>,
    /// What would keep this plan from being applied if the open pull request were merged now. This is a forecast: the
    /// plan after the merge can have other obstacles.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 24))]
    pub obstacles: Vec<Obstacle>,
    /// Why the plan after the merge may differ, such as a merge conflict.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<String>,
    /// The previous plan, and up to four earlier plans that have a PlanApproval.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub earlier_plans: Vec<PreviewPlan>,
    /// Name of the Run with the log and the diagnostics.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub run: Option<String>,
    /// Set if the preview is that of a PlanRequest. It cannot be approved.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub submission: Option<Submission>,
    /// Acceptance of the head commit's edits that cannot be previewed, which `submission.notPreviewed` lists.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unpreviewed_edits: Option<UnpreviewedEdits>,
    /// User who allowed the preview of a fork's head commit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub allowed_by: Option<String>,
    /// Number of consecutive failures that a retry may fix.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub failures: Option<i32>,
    /// Time at which the preview is tried again.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub retry_at: Option<Time>,
    /// What the Workspace did after the merge. Absent until it has fetched the merge.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub outcome: Option<MergeOutcome>,
}

impl WorkspacePreview {
    /// The current plan and the earlier ones, newest first.
    pub fn plans(&self) -> impl Iterator<Item = &PreviewPlan> + Clone {
        self.plan.iter().chain(&self.earlier_plans)
    }

    /// Whether the current plan is provisional.
    pub fn is_provisional(&self) -> bool {
        self.plan.as_ref().is_some_and(PreviewPlan::is_provisional)
    }

    /// Whether the preview is that of a submitted manifest whose Workspace does not exist.
    pub fn is_for_new_workspace(&self) -> bool {
        self.submission.as_ref().is_some_and(|found| found.new)
    }

    /// The submitted edits that the plan does not reflect.
    pub fn not_previewed(&self) -> &[String] {
        self.submission.as_ref().map_or(&[], |found| &found.not_previewed)
    }
}

/// The acceptance of the head commit's edits that cannot be previewed, which `submission.notPreviewed` lists.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct UnpreviewedEdits {
    /// Hash of the list. For internal use.
    pub hash: String,
    /// Time at which the list was first reported. Only a later Operation accepts it.
    pub listed_at: Time,
    /// User who accepted the edits.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub accepted_by: Option<String>,
}

/// The part of a preview that only a PlanRequest has.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct Submission {
    /// Name of the PlanRequest.
    pub plan_request: String,
    /// True if the Workspace does not exist.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub new: bool,
    /// Edited fields and objects that the plan does not reflect, such as `spec.serviceAccountName` or `Secret/token`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub not_previewed: Vec<String>,
    /// Number of resources that the deletion of a removed Workspace destroys.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub destroys: Option<i64>,
}

/// The phase of a preview.
#[derive(Clone, Copy, Debug, Default, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum PreviewPhase {
    /// The preview is queued or planning.
    #[default]
    Pending,
    /// The preview cannot start yet.
    Waiting,
    /// The pull request changes no file of the Workspace, and no planned output that it uses.
    Unaffected,
    /// An earlier release did not plan the Workspace, because it was suspended.
    Skipped,
    /// The plan has no changes.
    NoChanges,
    /// The plan has changes.
    Planned,
    /// A PlanPolicy denies the plan.
    Denied,
    /// Planning failed.
    Failed,
    /// A submitted manifest has edits that cannot be previewed, and no other changes.
    NotPreviewed,
    /// The Workspace's manifest is removed.
    Removed,
}

/// A plan that a preview created. It cannot be applied.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct PreviewPlan {
    /// The digest that the Workspace's plan has after the merge, if nothing else changes. A plan that uses unknown outputs of
    /// a dependency cannot be approved, and instead has an identifier that starts with `provisional:`. The plan of a PlanRequest has
    /// one that starts with `submitted:`.
    pub digest: String,
    /// Numbers of resources to create (+), update (~) and destroy (-).
    pub summary: String,
    /// Number of resource instances to destroy or replace.
    pub destroys: i64,
    /// Number of root module outputs that change.
    pub outputs: i64,
    /// Head commit of the pull request when the plan was created.
    pub head_commit: String,
    /// The Workspace's commit, into which the head was merged.
    pub base_commit: String,
    /// Keyed hash of the planned files, like the Workspace's `status.source.configDigest`.
    pub config_digest: String,
    /// Inputs and state that the plan is based on.
    pub basis: Basis,
    /// Addresses of the first 10 resource instances that had changed outside Ashlar.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub drift: Vec<String>,
    /// Plan object with the full diff. Absent if the diff was not published.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub diff: Option<PlanRef>,
    /// Time at which the plan was first reported on the pull request, by the host's clock.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub published_at: Option<Time>,
    /// Time at which another result replaced the plan. Later reviews on the host do not count for it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub superseded_at: Option<Time>,
    /// Addresses of the plan's changes, by action. If the plan is rejected, these changes need approval in later plans
    /// too. If there are many addresses, they are replaced with patterns.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[schemars(with = "BTreeMap<String, Vec<String>>")]
    pub changes: ChangeSet,
}

impl PreviewPlan {
    /// Whether the plan uses unknown outputs of a dependency, so that it has no digest.
    pub fn is_provisional(&self) -> bool {
        self.digest.starts_with(PROVISIONAL_PREFIX)
    }

    /// Whether the plan has a digest that users can approve or reject.
    pub fn has_digest(&self) -> bool {
        !self.is_provisional() && !self.digest.starts_with(SUBMITTED_PREFIX)
    }
}

/// The progress of a Workspace after the merge.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
pub struct MergeOutcome {
    /// `InProgress`, `AwaitingApproval`, `Blocked` (denied or rejected), `Failed`, `Applied`, `UpToDate` (nothing to apply),
    /// `NotApplied` (`PlanOnly` or `Observe` mode, a partial plan, or the Workspace is gone) or `NotTracked` (a submitted
    /// manifest). The last four are final.
    pub phase: MergePhase,
    /// Details, without error messages or values.
    pub message: String,
}

/// The phase of a Workspace after the merge.
#[derive(Clone, Copy, Debug, Default, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum MergePhase {
    /// The Workspace is planning, applying, or waiting for something other than an approval.
    #[default]
    InProgress,
    /// The plan needs approval.
    AwaitingApproval,
    /// The plan is denied or rejected.
    Blocked,
    /// The plan or the apply failed.
    Failed,
    /// The changes were applied.
    Applied,
    /// There is nothing to apply.
    UpToDate,
    /// The Workspace will not apply the changes.
    NotApplied,
    /// The operator cannot tell when a manifest reaches the cluster, so it does not follow the Workspace.
    NotTracked,
}

impl MergePhase {
    /// Whether the phase no longer changes.
    pub fn is_final(self) -> bool {
        matches!(
            self,
            Self::Applied | Self::UpToDate | Self::NotApplied | Self::NotTracked
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_repository_names_give_distinct_valid_names() {
        let name = |repository: String| {
            let number = i64::MAX;
            PullRequestSpec { repository, number }.object_name()
        };
        let [first, second] = ["b", "c"].map(|last| name("a".repeat(252) + last));
        assert!(first != second && first.len() <= 253, "{first}");
        assert_eq!(name("infra".to_owned()), format!("infra-{}", i64::MAX));
    }
}
