//! Decides which approvals and reviews of a pull request count for the plan after its merge. Pure.
//!
//! They count only if the plan has exactly the digest of the preview, and a PullRequest status with a valid MAC reports
//! the merge. They *lapse*, or stop counting, when the merge is reverted or the Workspace has finished acting on it.
//!
//! An *approval* is a PlanApproval. Its Rust type is `Review`, which also represents rejections. A *review* is given on
//! the Git host, and has the type `HostReview`.
//!
//! A PullRequest's status has an *entry* for each Workspace, with the plans of its previews and the outcome of the
//! merge. `workspace::read::pull_requests` reads these objects into a `MergedRequests`.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_api::{
    ApprovalDecision, ChangeSet, HostReview, MergePhase, PlanKind, PreviewPlan, PullRequest,
    PullRequestStatus, ReviewRequirement, RunReviews, WorkspacePreview, WorkspaceStatus, escape_line,
};
use ashlar_controller_model::{
    changes::change_set::{self, DELETE},
    previews::pull_request::{difference, entry},
};
use ashlar_githost::{is_same_site, same_repository};
use ashlar_policy::Review;
use jiff::Timestamp;
use kube::ResourceExt;

use super::{merge_progress::MergeProgress, rejected_previews::PreviewDecisions};

/// The maximum number of uncounted reviews that a message explains.
const MAX_EXPLAINED: usize = 3;

/// What the gate knows about a Workspace's pull requests.
#[derive(Clone, Debug, Default)]
pub(crate) struct MergedRequests {
    /// The name of the Workspace.
    pub(crate) workspace: String,
    /// The merged PullRequests that have an entry for the Workspace. Their statuses are authentic.
    pub(crate) objects: Vec<PullRequest>,
    /// The digests of the Workspace's latest previews in merged pull requests, and in open ones that may be approved. A
    /// Workspace can fetch a merge before the PullRequest records it.
    pub(crate) preview_digests: BTreeSet<String>,
    /// The decisions on the previews of merged and other pull requests.
    pub(crate) decisions: PreviewDecisions,
    pub(crate) progress: MergeProgress,
    /// By PullRequest name, why its approvals and reviews have lapsed, for example because a later commit reverted it.
    pub(crate) lapsed: BTreeMap<String, String>,
    /// Whether a request to the Git host failed during the search for such a revert.
    pub(crate) awaits_host: bool,
    pub(crate) foreign_merge: ForeignMerge,
    /// Set if the Git host did not confirm the reviews just before an apply. No review counts until this time.
    pub(crate) unconfirmed_until: Option<Timestamp>,
}

/// Whether the pending plan follows a *foreign merge*. That is a pull request whose successful commit status was posted
/// for another target branch, so that it was merged without this Workspace's preview.
#[derive(Clone, Debug, Default)]
pub(crate) enum ForeignMerge {
    /// There is no foreign merge, or the safeguard against such merges does not apply to the plan.
    #[default]
    Absent,
    Found,
    /// The search failed or has not finished. The text gives the reason.
    Unknown(String),
}

/// The effect of reviews on the Git host.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct HostApproval {
    pub(crate) reviews: Option<RunReviews>,
    /// Sentences about the reviews that are missing or do not count.
    pub(crate) explanation: Vec<String>,
}

/// Whether the Workspace has fetched the merge, and has not finished acting on it.
fn is_in_progress(entry: &WorkspacePreview) -> bool {
    let outcome = entry.outcome.as_ref();
    outcome.is_some_and(|outcome| !outcome.phase.is_final())
}

impl MergedRequests {
    /// The number and status of the merged pull request on which a decision was made.
    fn of(&self, review: &Review) -> Option<(i64, &PullRequestStatus)> {
        let name = review.spec.pull_request.as_ref()?;
        let object = self.objects.iter().find(|object| object.name_any() == *name)?;

        // An approval that is older than the PullRequest object was given for an earlier object of the same name. It
        // does not count, because the new object may have missed that the approval was withdrawn.
        if review.created < object.creation_timestamp()?.0 {
            return None;
        }
        Some((object.spec.number, object.status.as_ref()?))
    }

    /// Why the approvals and reviews of a merged pull request no longer count.
    fn lapse(&self, name: &str, request: &PullRequestStatus) -> Option<&str> {
        let outcome = entry(request, &self.workspace).and_then(|entry| entry.outcome.as_ref());
        match outcome.map(|outcome| outcome.phase) {
            Some(MergePhase::NotTracked) => Some("the pull request also changed the Workspace's manifest"),
            Some(MergePhase::Applied | MergePhase::UpToDate) => {
                Some("the Workspace has finished acting on its merge")
            }
            _ => self.lapsed.get(name).map(String::as_str),
        }
    }

    /// Disqualifies the approvals of pull requests that are not merged, or were reverted. A rejection always
    /// counts.
    pub(crate) fn require_merge(&self, reviews: &mut [Review]) {
        for review in reviews {
            let Some(name) = &review.spec.pull_request else {
                continue;
            };
            if review.spec.decision != ApprovalDecision::Approve {
                continue;
            }

            let problem = match self.of(review) {
                None => "whose merge the operator has not seen".to_owned(),
                Some((_, request)) => match self.lapse(name, request) {
                    Some(cause) => format!("and {cause}"),
                    None => continue,
                },
            };
            let problem = format!("it was given for PullRequest {name:.100}, {problem}");
            review.unverified.get_or_insert(escape_line(&problem));
        }
    }

    /// Keeps the approvals and reviews of every merged pull request from counting.
    pub(crate) fn lapse_all(&mut self, cause: &str, reviews: &mut [Review]) {
        let names = self.objects.iter().map(ResourceExt::name_any);
        self.lapsed.extend(names.map(|name| (name, cause.to_owned())));
        self.require_merge(reviews);
    }

    /// Returns the deletions in `changes` that no preview of a merged commit showed. `digest` identifies the plan that
    /// has these changes.
    pub(crate) fn unpreviewed_deletions(&self, digest: &str, changes: &ChangeSet) -> ChangeSet {
        let requests = self.objects.iter().flat_map(|object| &object.status);
        let previews: Vec<_> = requests
            .filter_map(|request| self.unfinished_preview(request))
            .collect();

        // A preview with the plan's digest showed every deletion. Any other preview must list the exact address. A
        // pattern, which ends in `*`, is not enough: it can also match deletions that the preview did not have.
        let shows = |preview: &PreviewPlan, address: &str| {
            let is_listed = preview
                .changes
                .get(DELETE)
                .is_some_and(|deleted| deleted.contains(address));
            preview.digest == digest || (is_listed && !address.ends_with('*'))
        };
        change_set::filter(changes, |action, address| {
            action == DELETE && !previews.iter().any(|preview| shows(preview, address))
        })
    }

    /// The preview of the merged commit, until the Workspace has finished acting on the merge.
    fn unfinished_preview<'a>(&self, request: &'a PullRequestStatus) -> Option<&'a PreviewPlan> {
        let entry = entry(request, &self.workspace)?;
        if entry
            .outcome
            .as_ref()
            .is_some_and(|outcome| outcome.phase.is_final())
        {
            return None;
        }

        entry
            .plan
            .as_ref()
            .filter(|plan| plan.head_commit == request.head_commit)
    }

    /// Whether the host is to be asked again.
    pub(super) fn needs_retry(&self) -> bool {
        self.awaits_host || matches!(self.foreign_merge, ForeignMerge::Unknown(_))
    }

    /// Explains why the approval of a preview does not count for the pending plan, whose digest differs. Returns `None`
    /// unless the Workspace is still acting on the merge of that pull request.
    pub(crate) fn explain_outdated(&self, review: &Review, status: &WorkspaceStatus) -> Option<String> {
        let (number, request) = self.of(review)?;
        let plan = status.plan.as_ref()?;
        let entry = entry(request, &self.workspace).filter(|entry| is_in_progress(entry))?;
        if plan.kind == PlanKind::Operation
            || review.spec.decision != ApprovalDecision::Approve
            || status.spent_plans.contains(&review.spec.digest)
        {
            return None;
        }

        let cause = match entry.plans().find(|preview| preview.digest == review.spec.digest) {
            Some(preview) => difference(preview, &request.head_commit, status, plan),
            None => "the preview changed afterwards".to_owned(),
        };
        Some(escape_line(&format!(
            "the plan differs from the one approved on pull request {number}: {cause}"
        )))
    }

    /// Counts the reviews of the pull request whose preview has one of the `digests`.
    pub(super) fn host_approval(
        &self,
        requirement: &ReviewRequirement,
        digests: &[&String],
        status: &WorkspaceStatus,
    ) -> HostApproval {
        let mut explanation = Vec::new();
        for object in &self.objects {
            let Some(request) = &object.status else {
                continue;
            };

            let name = object.name_any();
            match self.reviews_for_plan(&name, request, requirement, digests, status) {
                None => {}
                Some(Ok(reviews)) => {
                    let reviews = RunReviews {
                        pull_request: name,
                        url: request.url.clone(),
                        reviewers: reviews.into_iter().map(|review| review.user.clone()).collect(),
                    };
                    return HostApproval {
                        reviews: Some(reviews),
                        explanation: Vec::new(),
                    };
                }
                Some(Err(cause)) => explanation.push(escape_line(&format!(
                    "The reviews of pull request {} do not approve it: {cause}.",
                    object.spec.number
                ))),
            }
        }

        HostApproval {
            reviews: None,
            explanation,
        }
    }

    /// The reviews of one pull request that approve the plan, or why they do not. `None` if the plan does not
    /// follow from that pull request.
    fn reviews_for_plan<'a>(
        &self,
        name: &str,
        request: &'a PullRequestStatus,
        requirement: &ReviewRequirement,
        digests: &[&String],
        status: &WorkspaceStatus,
    ) -> Option<Result<Vec<&'a HostReview>, String>> {
        let entry = entry(request, &self.workspace)?;
        let previews: Vec<_> = entry
            .plans()
            .filter(|preview| preview.head_commit == request.head_commit)
            .collect();

        if let Some(preview) = previews.iter().find(|preview| digests.contains(&&preview.digest)) {
            return Some(match self.lapse(name, request) {
                Some(cause) => Err(cause.to_owned()),
                None => self.count(requirement, request, preview),
            });
        }

        // No preview has the plan's digest. That needs an explanation only while the Workspace acts on this
        // merge.
        if !is_in_progress(entry) {
            return None;
        }
        let latest = previews.first()?;
        let cause = difference(latest, &request.head_commit, status, status.plan.as_ref()?);
        Some(Err(format!("the plan differs from the preview: {cause}")))
    }

    /// The reviews that approve `preview` if they meet the requirement, or else why they do not.
    fn count<'a>(
        &self,
        requirement: &ReviewRequirement,
        request: &'a PullRequestStatus,
        preview: &PreviewPlan,
    ) -> Result<Vec<&'a HostReview>, String> {
        let api_url = request.api_url.as_ref().unwrap_or(&request.repository_url);
        if !same_repository(&requirement.url, &request.repository_url)
            || !is_same_site(&requirement.url, Some(api_url))
        {
            return Err(
                "the Repository or its API is not at spec.approval.pullRequestReviews.url".to_owned(),
            );
        }
        if self.unconfirmed_until.is_some() {
            return Err(
                "the Git host did not confirm them before the apply, and is asked again in a minute"
                    .to_owned(),
            );
        }

        let is_objection =
            |review: &&HostReview| !review.approved && requirement.users.contains(&review.user.id);
        if let Some(review) = request.reviews.iter().find(is_objection) {
            return Err(format!("{} requested changes", review.user.name));
        }

        let mut counted = Vec::new();
        let mut problems = Vec::new();
        for review in request.reviews.iter().filter(|review| review.approved) {
            match review_problem(review, requirement, request, preview) {
                None => counted.push(review),
                Some(problem) => problems.push(format!(
                    "; {} (ID {}) {problem}",
                    review.user.name, review.user.id
                )),
            }
        }

        let needed = usize::try_from(requirement.count).unwrap_or(0).max(1);
        if counted.len() >= needed {
            counted.sort_by_key(|review| review.user.id);
            return Ok(counted);
        }

        problems.truncate(MAX_EXPLAINED);
        Err(format!(
            "{} of {} count{}",
            counted.len(),
            requirement.count,
            problems.concat()
        ))
    }
}

/// Why an approving review on the Git host does not count for `preview`, as a statement about its user.
fn review_problem(
    review: &HostReview,
    requirement: &ReviewRequirement,
    request: &PullRequestStatus,
    preview: &PreviewPlan,
) -> Option<&'static str> {
    let is_of_other_commit = review
        .commit
        .as_ref()
        .is_some_and(|commit| *commit != request.head_commit);
    let follows_report = match (&preview.published_at, &review.submitted_at) {
        (Some(published), Some(submitted)) => submitted > published,
        _ => false,
    };
    let follows_replacement = preview.superseded_at.is_some() && review.submitted_at >= preview.superseded_at;

    if !requirement.users.contains(&review.user.id) {
        Some("is not listed")
    } else if review.user.id == request.author.id {
        Some("is the author")
    } else if is_of_other_commit {
        Some("reviewed an earlier commit")
    } else if !follows_report {
        Some("did not review after this plan was reported")
    } else if follows_replacement {
        Some("reviewed after another result had replaced this plan")
    } else {
        None
    }
}

#[cfg(test)]
mod tests {
    use ashlar_api::PlanApprovalSpec;
    use serde_json::{Value, json};

    use super::*;

    const URL: &str = "https://git.test/team/infra";

    fn time(second: i64) -> Timestamp {
        Timestamp::from_second(second).unwrap()
    }

    /// Pull request 7 by user 1 was created at second 5. Its preview `d` was published at second 10.
    fn merged(reviews: Value, api_url: Option<&str>) -> MergedRequests {
        let plan = json!({
            "digest": "d", "summary": "+1", "destroys": 0, "outputs": 0, "headCommit": "head", "baseCommit": "base",
            "configDigest": "files", "basis": {"inputs": "i", "lineage": "l", "serial": 1}, "publishedAt": time(10),
        });
        let object = json!({
            "metadata": {"name": "infra-7", "creationTimestamp": time(5)},
            "spec": {"repository": "infra", "number": 7},
            "status": {
                "state": "Merged", "result": "Succeeded", "message": "", "title": "", "url": "", "repositoryURL": URL,
                "apiURL": api_url, "author": {"id": 1, "name": "u1"}, "targetBranch": "main", "headCommit": "head",
                "workspaces": [{"name": "app", "phase": "Planned", "basis": "", "plan": plan}], "reviews": reviews,
            },
        });
        MergedRequests {
            workspace: "app".to_owned(),
            objects: vec![serde_json::from_value(object).unwrap()],
            ..MergedRequests::default()
        }
    }

    fn review(id: i64, approved: bool, commit: Option<&str>, second: i64) -> Value {
        json!({"user": {"id": id, "name": format!("u{id}")}, "approved": approved, "commit": commit, "submittedAt": time(second)})
    }

    fn verdict(requests: &MergedRequests, digest: &str) -> Result<usize, String> {
        let requirement = ReviewRequirement {
            url: URL.to_owned(),
            users: vec![1, 2, 3],
            count: 1,
        };
        let approval =
            requests.host_approval(&requirement, &[&digest.to_owned()], &WorkspaceStatus::default());
        let count = approval.reviews.map(|reviews| reviews.reviewers.len());
        count.ok_or(approval.explanation.concat())
    }

    #[test]
    fn a_review_counts_only_under_every_condition() {
        let valid = review(2, true, Some("head"), 11);
        for (reviews, expected) in [
            (json!([valid]), Ok(1)),
            (
                json!([review(2, true, None, 11), review(4, false, None, 12)]),
                Ok(1),
            ),
            (json!([]), Err("0 of 1 count")),
            (
                json!([review(4, true, Some("head"), 11)]),
                Err("u4 (ID 4) is not listed"),
            ),
            (json!([review(1, true, Some("head"), 11)]), Err("is the author")),
            (json!([review(2, true, Some("old"), 11)]), Err("earlier commit")),
            (
                json!([review(2, true, Some("head"), 10)]),
                Err("did not review after"),
            ),
            (
                json!([valid, review(3, false, Some("old"), 1)]),
                Err("u3 requested changes"),
            ),
        ] {
            match (verdict(&merged(reviews.clone(), None), "d"), expected) {
                (Err(text), Err(expected)) => assert!(text.contains(expected), "{text}"),
                (found, expected) => assert_eq!(found.ok(), expected.ok(), "{reviews}"),
            }
        }
        assert!(verdict(&merged(json!([valid]), None), "other").is_err());
        for (second, counts) in [(11, false), (12, true)] {
            let mut replaced = merged(json!([valid]), None);
            let entry = &mut replaced.objects[0].status.as_mut().unwrap().workspaces[0];
            entry.plan.as_mut().unwrap().superseded_at = Some(time(second).into());
            assert_eq!(verdict(&replaced, "d").is_ok(), counts);
        }
        let elsewhere = merged(json!([valid]), Some("https://other.test/api/v1"));
        assert!(verdict(&elsewhere, "d").unwrap_err().contains("is not at"));
    }

    #[test]
    fn a_review_ends_with_a_revert() {
        let requests = || merged(json!([review(2, true, Some("head"), 11)]), None);
        let mut seen = requests();
        seen.objects[0].status.as_mut().unwrap().workspaces[0].outcome = Some(ashlar_api::MergeOutcome {
            phase: MergePhase::UpToDate,
            message: String::new(),
        });
        assert!(verdict(&seen, "d").unwrap_err().contains("has finished"));
        let mut unseen = requests();
        unseen
            .lapsed
            .insert("infra-7".to_owned(), "it was reverted".to_owned());
        assert!(verdict(&unseen, "d").unwrap_err().contains("it was reverted"));
    }

    #[test]
    fn only_an_exact_address_or_the_same_digest_shows_a_deletion() {
        let mut requests = merged(json!([]), None);
        let entry = &mut requests.objects[0].status.as_mut().unwrap().workspaces[0];
        entry.plan.as_mut().unwrap().changes = change_set::parse("delete a.b, delete a.c[*");
        let planned = change_set::parse("delete a.b, delete a.c[0], delete a.c[*, create a.d");
        assert_eq!(
            requests.unpreviewed_deletions("other", &planned),
            change_set::parse("delete a.c[0], delete a.c[*")
        );
        assert_eq!(requests.unpreviewed_deletions("d", &planned), ChangeSet::new());
    }

    #[test]
    fn an_approval_needs_the_merge_of_its_own_pull_request() {
        use ApprovalDecision::{Approve, Reject};
        for (name, decision, second, counts) in [
            (None, Approve, 1, true),
            (Some("infra-7"), Approve, 5, true),
            (Some("infra-7"), Approve, 4, false),
            (Some("infra-8"), Approve, 9, false),
            (Some("infra-8"), Reject, 9, true),
        ] {
            let mut reviews = [Review {
                name: "approval".to_owned(),
                created: time(second),
                spec: PlanApprovalSpec {
                    pull_request: name.map(str::to_owned),
                    decision,
                    ..PlanApprovalSpec::default()
                },
                unverified: None,
            }];
            merged(json!([]), None).require_merge(&mut reviews);
            assert_eq!(
                reviews[0].unverified.is_none(),
                counts,
                "{name:?} {decision:?} {second}"
            );
        }
    }
}
