//! Decides which approvals and reviews of a pull request count for the plan after its merge. Pure.
//!
//! They count only for a plan with the digest of the preview. No weaker comparison is used.

use ashlar_api::{
    ApprovalDecision, ChangeSet, HostReview, MergePhase, PlanKind, PreviewPlan, PullRequest,
    PullRequestStatus, ReviewRequirement, RunReviews, UnappliedPlan, WorkspacePreview, WorkspaceStatus,
    escape_line,
};
use ashlar_controller_model::{
    change_set,
    pull_request::{difference, entry},
};
use ashlar_githost::{is_same_site, same_repository};
use ashlar_policy::Review;
use jiff::Timestamp;
use kube::ResourceExt;

/// How many reviews that do not count are explained.
const MAX_EXPLAINED: usize = 3;

/// What the gate knows about a Workspace's pull requests.
#[derive(Clone, Debug, Default)]
pub(crate) struct MergedRequests {
    pub(crate) workspace: String,
    /// Their statuses are authentic.
    pub(crate) objects: Vec<PullRequest>,
    /// The previews that a user has rejected, on merged and other pull requests.
    pub(crate) rejected: Vec<UnappliedPlan>,
    /// Set for a while after the host has not confirmed the reviews of an apply.
    pub(crate) unconfirmed_until: Option<Timestamp>,
}

/// The effect of reviews on the Git host.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct HostApproval {
    pub(crate) reviews: Option<RunReviews>,
    /// Sentences about the reviews that are missing or do not count.
    pub(crate) explanation: Vec<String>,
}

/// The changes that each rejection holds: those of all retained previews of its pull request, because a later push or
/// another target branch gives the same changes a new digest. A rejection is settled once the Workspace has applied the merge.
pub(crate) fn rejected_previews(
    objects: &[PullRequest],
    workspace: &str,
    reviews: &[Review],
) -> Vec<UnappliedPlan> {
    let mut rejected = Vec::new();
    for object in objects {
        let Some(entry) = object.status.as_ref().and_then(|status| entry(status, workspace)) else {
            continue;
        };
        let outcome = entry.outcome.as_ref().map(|outcome| outcome.phase);
        if matches!(outcome, Some(MergePhase::Applied | MergePhase::UpToDate)) {
            continue;
        }
        let mut changes = ChangeSet::new();
        for plan in entry.plans() {
            change_set::extend(&mut changes, &change_set::essential(&plan.changes));
        }
        let rejections = reviews.iter().filter(|review| {
            review.spec.decision == ApprovalDecision::Reject
                && (review.spec.pull_request == object.metadata.name
                    || entry.plans().any(|plan| plan.digest == review.spec.digest))
        });
        rejected.extend(rejections.map(|review| UnappliedPlan {
            digest: review.spec.digest.clone(),
            changes: changes.clone(),
        }));
    }
    rejected
}

/// Whether the Workspace has fetched the merge, and has not finished acting on it.
fn is_in_progress(entry: &WorkspacePreview) -> bool {
    let outcome = entry.outcome.as_ref();
    outcome.is_some_and(|outcome| !outcome.phase.is_final())
}

impl MergedRequests {
    /// The merged pull request on which a decision was made. An approval must not outlive its PullRequest, whose
    /// successor may have missed a withdrawal.
    fn of(&self, review: &Review) -> Option<(i64, &PullRequestStatus)> {
        let name = review.spec.pull_request.as_ref()?;
        let object = self.objects.iter().find(|object| object.name_any() == *name)?;
        let is_later = object.creation_timestamp()?.0 <= review.created;
        Some((object.spec.number, object.status.as_ref()?)).filter(|_| is_later)
    }

    /// Disqualifies the approvals of pull requests that are not merged. A rejection always counts.
    pub(crate) fn require_merge(&self, reviews: &mut [Review]) {
        for review in reviews {
            if let Some(name) = &review.spec.pull_request
                && review.spec.decision == ApprovalDecision::Approve
                && self.of(review).is_none()
            {
                let problem = format!(
                    "it was given for PullRequest {name:.100}, whose merge the operator has not seen"
                );
                review.unverified.get_or_insert(escape_line(&problem));
            }
        }
    }

    /// Why an approval with another digest does not count, if the pending plan is the one that follows its merge.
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
            let Some((request, entry)) = (object.status.as_ref())
                .and_then(|request| Some((request, entry(request, &self.workspace)?)))
            else {
                continue;
            };
            let is_of_head = |preview: &&PreviewPlan| preview.head_commit == request.head_commit;
            let previews = Vec::from_iter(entry.plans().filter(is_of_head));
            let same = previews.iter().find(|preview| digests.contains(&&preview.digest));
            let counted = match (same, previews.first(), &status.plan) {
                (Some(preview), ..) => self.count(requirement, request, preview),
                (None, Some(latest), Some(plan)) if is_in_progress(entry) => {
                    let cause = difference(latest, &request.head_commit, status, plan);
                    Err(format!("the plan differs from the preview: {cause}"))
                }
                _ => continue,
            };
            match counted {
                Ok(reviews) => {
                    let reviews = RunReviews {
                        pull_request: object.name_any(),
                        url: request.url.clone(),
                        reviewers: reviews.into_iter().map(|review| review.user.clone()).collect(),
                    };
                    return HostApproval {
                        reviews: Some(reviews),
                        explanation: Vec::new(),
                    };
                }
                Err(cause) => explanation.push(escape_line(&format!(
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
        let is_listed = |review: &HostReview| requirement.users.contains(&review.user.id);
        let mut reviews = request.reviews.iter();
        if let Some(review) = reviews.find(|review| !review.approved && is_listed(review)) {
            return Err(format!("{} requested changes", review.user.name));
        }
        let (mut counted, mut problems) = (Vec::new(), Vec::new());
        for review in request.reviews.iter().filter(|review| review.approved) {
            let times = preview.published_at.as_ref().zip(review.submitted_at.as_ref());
            let (user, commit) = (&review.user, review.commit.as_ref());
            let problem = if !is_listed(review) {
                "is not listed"
            } else if user.id == request.author.id {
                "is the author"
            } else if commit.is_some_and(|commit| *commit != request.head_commit) {
                "reviewed an earlier commit"
            } else if times.is_none_or(|(published, submitted)| submitted <= published) {
                "did not review after this plan was reported"
            } else if preview.superseded_at.is_some() && review.submitted_at >= preview.superseded_at {
                "reviewed after another result had replaced this plan"
            } else {
                counted.push(review);
                continue;
            };
            problems.push(format!("; {} (ID {}) {problem}", user.name, user.id));
        }
        if counted.len() >= usize::try_from(requirement.count).unwrap_or(0).max(1) {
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
    fn a_rejection_holds_later_previews_until_the_merge_is_applied() {
        let mut objects = merged(json!([]), None).objects;
        let entry = &mut objects[0].status.as_mut().unwrap().workspaces[0];
        let changes = &mut entry.plan.as_mut().unwrap().changes;
        change_set::insert(changes, change_set::DELETE, "a.b");
        let expected = changes.clone();
        change_set::insert(changes, change_set::OUTPUT, "shared");
        let rejection = |name: &str| {
            [Review {
                name: "rejection".to_owned(),
                created: time(9),
                spec: PlanApprovalSpec {
                    digest: "replaced".to_owned(),
                    pull_request: Some(name.to_owned()),
                    decision: ApprovalDecision::Reject,
                    ..PlanApprovalSpec::default()
                },
                unverified: None,
            }]
        };
        let held = rejected_previews(&objects, "app", &rejection("infra-7"));
        assert_eq!((&*held[0].digest, &held[0].changes), ("replaced", &expected));
        assert_eq!(rejected_previews(&objects, "app", &rejection("infra-8")), []);
        objects[0].status.as_mut().unwrap().workspaces[0].outcome = Some(ashlar_api::MergeOutcome {
            phase: MergePhase::Applied,
            message: String::new(),
        });
        assert_eq!(rejected_previews(&objects, "app", &rejection("infra-7")), []);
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
