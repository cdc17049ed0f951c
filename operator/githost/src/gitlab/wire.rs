//! The response formats of GitLab, and their conversion to this crate's types.

use std::collections::BTreeMap;

use ashlar_api::{HostReview, HostUser, PullRequestState};
use jiff::Timestamp;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use serde::Deserialize;

use crate::{
    action::Action,
    error::Result,
    model::{Request, StatusTarget, whole_seconds},
};

#[derive(Deserialize)]
pub(super) struct MergeRequest {
    iid: i64,
    state: String,
    title: String,
    web_url: String,
    author: Option<User>,
    target_branch: String,
    source_project_id: Option<i64>,
    target_project_id: i64,
    sha: Option<String>,
    merge_commit_sha: Option<String>,
    squash_commit_sha: Option<String>,
    draft: Option<bool>,
    updated_at: Option<Timestamp>,
    merged_at: Option<Timestamp>,
}

/// The fields of a merge request that identify its current pipeline.
///
/// GitLab can require the current pipeline to succeed before the merge. A commit status therefore blocks the merge only
/// if it is posted in that pipeline. This type is unrelated to the gate of a Workspace.
#[derive(Deserialize)]
pub(super) struct Gate {
    sha: Option<String>,
    source_branch: String,
    source_project_id: Option<i64>,
    target_project_id: i64,
    head_pipeline: Option<Pipeline>,
}

#[derive(Deserialize)]
struct Pipeline {
    id: i64,
    sha: String,
    #[serde(rename = "ref")]
    reference: String,
    project_id: Option<i64>,
}

impl Gate {
    /// Where the statuses for `head` belong: in the current pipeline if there is one, and otherwise on the commit.
    pub(super) fn target(self, head: &str) -> StatusTarget {
        let project = self.target_project_id;
        // A merged results pipeline runs on a temporary merge commit, and does not name the head that was merged. After
        // a later push, the pipeline could belong to the new head. It therefore counts only while `head` is current.
        let is_current = self.sha.as_deref() == Some(head);
        // After a push, `head_pipeline` remains that of the previous commit for a while. A pipeline in a
        // fork is not accessible.
        let pipeline = self.head_pipeline.filter(|pipeline| {
            let kind = pipeline.reference.strip_prefix("refs/merge-requests/");
            let is_of_merge = kind.is_some_and(|kind| kind.ends_with("/merge") || kind.ends_with("/train"));
            let is_for_head = pipeline.sha == head || (is_of_merge && is_current);
            let is_in_project = pipeline.project_id.is_none_or(|id| id == project);
            is_for_head && is_in_project
        });

        match pipeline {
            Some(pipeline) => StatusTarget {
                commit: pipeline.sha,
                pipeline: Some(pipeline.id),
                reference: Some(pipeline.reference),
            },
            None => StatusTarget {
                reference: (self.source_project_id == Some(project)).then_some(self.source_branch),
                ..StatusTarget::commit(head)
            },
        }
    }
}

#[derive(Deserialize)]
pub(super) struct StateEvent {
    pub(super) state: String,
    pub(super) created_at: Timestamp,
}

#[derive(Deserialize)]
pub(super) struct Diff {
    pub(super) old_path: String,
    pub(super) new_path: String,
}

#[derive(Deserialize)]
pub(super) struct File {
    pub(super) blob_id: String,
}

#[derive(Deserialize)]
struct User {
    id: i64,
    username: String,
}

impl From<User> for HostUser {
    fn from(User { id, username }: User) -> Self {
        Self { id, name: username }
    }
}

impl MergeRequest {
    pub(super) fn has_head(&self) -> bool {
        self.sha.as_ref().is_some_and(|sha| !sha.is_empty())
    }

    pub(super) fn decode(self, action: &Action) -> Result<Request> {
        let state = match self.state.as_str() {
            // A request is locked while it is being merged, and opens again if that fails.
            "opened" | "locked" => PullRequestState::Open,
            "merged" => PullRequestState::Merged,
            "closed" => PullRequestState::Closed,
            _ => return Err(action.malformed()),
        };

        let head_commit = action.head_commit(self.sha.as_deref())?;
        // A fast-forward merge has no merge commit. It moves the branch to the squashed commit or the head.
        let merge_commit = [self.merge_commit_sha, self.squash_commit_sha, self.sha]
            .into_iter()
            .flatten()
            .find(|sha| !sha.is_empty())
            .filter(|_| state == PullRequestState::Merged);

        Ok(Request {
            number: self.iid,
            state,
            title: self.title,
            url: self.web_url,
            author: self.author.map(HostUser::from).unwrap_or_default(),
            target_branch: self.target_branch,
            head_commit,
            merge_base: None,
            merge_commit: merge_commit.map(|sha| action.commit(&sha)).transpose()?,
            draft: self.draft.unwrap_or_default(),
            fork: self.source_project_id != Some(self.target_project_id),
            updated_at: self.updated_at.map(whole_seconds),
            merged_at: self.merged_at.map(whole_seconds),
            default_branch: None,
        })
    }
}

#[derive(Deserialize)]
pub(super) struct Commit {
    pub(super) id: String,
}

#[derive(Deserialize)]
pub(super) struct Status {
    pub(super) id: i64,
    pub(super) name: String,
    /// Older versions do not report it.
    pub(super) pipeline_id: Option<i64>,
    pub(super) status: String,
    pub(super) finished_at: Option<Timestamp>,
}

#[derive(Deserialize)]
pub(super) struct Approvals {
    approved_by: Vec<Approval>,
}

#[derive(Deserialize)]
struct Approval {
    user: User,
    /// Older versions do not report it.
    approved_at: Option<Timestamp>,
}

#[derive(Deserialize)]
pub(super) struct Reviewer {
    user: User,
    state: String,
}

/// Each user's current decision, ordered by user ID. A request for changes has no time, and overrides an approval.
pub(super) fn decisions(approvals: Approvals, reviewers: Vec<Reviewer>) -> Vec<HostReview> {
    let approved = approvals.approved_by.into_iter().map(|approval| HostReview {
        user: approval.user.into(),
        approved: true,
        commit: None,
        submitted_at: approval.approved_at.map(whole_seconds).map(Time),
    });
    let rejected = reviewers
        .into_iter()
        .filter(|reviewer| reviewer.state == "requested_changes")
        .map(|reviewer| HostReview {
            user: reviewer.user.into(),
            approved: false,
            commit: None,
            submitted_at: None,
        });

    let mut by_user = BTreeMap::new();
    for review in approved.chain(rejected) {
        by_user.insert(review.user.id, review);
    }
    by_user.into_values().collect()
}

#[cfg(test)]
mod tests {
    use serde::de::DeserializeOwned;
    use serde_json::{Value, json};

    use super::*;

    fn parse<T: DeserializeOwned>(value: &Value) -> T {
        serde_json::from_str(&value.to_string()).unwrap()
    }

    fn decode(state: &str, source: Option<i64>, merge: Option<&str>, squash: Option<&str>) -> Request {
        let commit = |digit: &str| digit.repeat(40);
        let request = json!({
            "iid": 3, "state": state, "title": "t", "web_url": "https://h.test/3", "draft": true,
            "author": {"id": 7, "username": "ann"}, "target_branch": "main",
            "source_project_id": source, "target_project_id": 1,
            "sha": commit("a"), "merge_commit_sha": merge.map(commit), "squash_commit_sha": squash.map(commit),
        });
        parse::<MergeRequest>(&request)
            .decode(&Action::example())
            .unwrap()
    }

    #[test]
    fn the_merge_commit_depends_on_the_merge_method() {
        for (state, merge, squash, expected) in [
            ("merged", Some("b"), Some("c"), Some("b")),
            ("merged", None, Some("c"), Some("c")),
            ("merged", None, None, Some("a")),
            ("locked", None, Some("c"), None),
            ("closed", None, None, None),
        ] {
            let request = decode(state, Some(1), merge, squash);
            assert_eq!(request.merge_commit, expected.map(|digit| digit.repeat(40)));
            assert_eq!(request.state == PullRequestState::Open, state == "locked");
        }
    }

    #[test]
    fn another_or_a_deleted_source_project_is_a_fork() {
        let forks = [Some(1), Some(2), None].map(|source| decode("opened", source, None, None).fork);
        assert_eq!(forks, [false, true, true]);
    }

    #[test]
    fn a_request_for_changes_overrides_an_approval() {
        let user = |id: i64| json!({"id": id, "username": "u"});
        let approvals = json!({"approved_by": [
            {"user": user(1), "approved_at": "2026-01-02T03:04:05.678Z"},
            {"user": user(2)},
        ]});
        let reviewers = json!([
            {"user": user(2), "state": "requested_changes"},
            {"user": user(3), "state": "approved"},
        ]);
        let reviews = decisions(parse(&approvals), parse(&reviewers));
        let approved: Vec<_> = reviews
            .iter()
            .map(|review| (review.user.id, review.approved))
            .collect();
        assert_eq!(approved, [(1, true), (2, false)]);
        assert_eq!(
            reviews[0].submitted_at,
            Some(Time("2026-01-02T03:04:05Z".parse().unwrap()))
        );
    }
}
