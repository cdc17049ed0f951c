//! The response formats of GitHub and Gitea, and their conversion to this crate's types.

use std::collections::BTreeMap;

use ashlar_api::{GitProvider, HostReview, HostUser, PullRequestState};
use jiff::Timestamp;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use serde::Deserialize;

use crate::{
    action::Action,
    error::Result,
    model::{Request, StatusState, commit_id, whole_seconds},
};

#[derive(Deserialize)]
pub(super) struct Pull {
    number: i64,
    state: String,
    title: String,
    html_url: String,
    user: Option<User>,
    head: Branch,
    base: Branch,
    draft: Option<bool>,
    updated_at: Option<Timestamp>,
    merged_at: Option<Timestamp>,
    /// Before the merge, GitHub reports a test merge here.
    merge_commit_sha: Option<String>,
    merge_base: Option<String>,
}

#[derive(Deserialize)]
struct Branch {
    #[serde(rename = "ref")]
    name: String,
    label: Option<String>,
    sha: Option<String>,
    repo: Option<Repository>,
}

#[derive(Deserialize)]
struct Repository {
    id: i64,
    default_branch: Option<String>,
}

#[derive(Deserialize)]
struct User {
    id: i64,
    login: String,
}

impl From<User> for HostUser {
    fn from(User { id, login }: User) -> Self {
        Self { id, name: login }
    }
}

impl Pull {
    pub(super) fn has_head(&self) -> bool {
        self.head.sha.as_ref().is_some_and(|sha| !sha.is_empty())
    }

    pub(super) fn decode(self, provider: GitProvider, action: &Action) -> Result<Request> {
        let state = match (self.state.as_str(), self.merged_at) {
            (_, Some(_)) => PullRequestState::Merged,
            ("open", None) => PullRequestState::Open,
            ("closed", None) => PullRequestState::Closed,
            _ => return Err(action.malformed()),
        };

        let optional_commit = |text: Option<String>| {
            let text = text.filter(|text| !text.is_empty());
            text.map(|text| action.commit(&text)).transpose()
        };

        // With Gitea's AGit flow, a user without push access opens a pull request whose head is in the target
        // repository. Such a pull request counts as a fork. Only the empty label distinguishes its head from an
        // ordinary branch.
        let is_agit = provider == GitProvider::Gitea && self.head.label.as_deref().is_none_or(str::is_empty);
        let id = |branch: &Branch| branch.repo.as_ref().map(|repository| repository.id);
        let is_same_repository = id(&self.head).is_some() && id(&self.head) == id(&self.base);
        let fork = is_agit || !is_same_repository;

        let default_branch = self.base.repo.and_then(|repository| repository.default_branch);
        Ok(Request {
            number: self.number,
            state,
            title: self.title,
            url: self.html_url,
            author: self.user.map(HostUser::from).unwrap_or_default(),
            fork,
            target_branch: self.base.name,
            head_commit: action.head_commit(self.head.sha.as_deref())?,
            merge_base: optional_commit(self.merge_base)?,
            merge_commit: match state {
                PullRequestState::Merged => optional_commit(self.merge_commit_sha)?,
                _ => None,
            },
            draft: self.draft.unwrap_or_default(),
            updated_at: self.updated_at.map(whole_seconds),
            merged_at: self.merged_at.map(whole_seconds),
            default_branch: default_branch.filter(|name| !name.is_empty()),
        })
    }
}

#[derive(Deserialize)]
pub(super) struct Commit {
    pub(super) sha: String,
}

#[derive(Deserialize)]
pub(super) struct Comparison {
    /// The position of the head relative to the base.
    pub(super) status: String,
    pub(super) ahead_by: usize,
    pub(super) merge_base_commit: Commit,
}

/// An entry of GitHub's events or of Gitea's timeline.
#[derive(Deserialize)]
pub(super) struct Event {
    #[serde(alias = "type")]
    event: String,
    created_at: Timestamp,
}

pub(super) fn last_reopening(events: impl IntoIterator<Item = Event>) -> Option<Timestamp> {
    let events = events.into_iter();
    let reopenings = events.filter(|event| matches!(event.event.as_str(), "reopened" | "reopen"));
    reopenings.map(|event| whole_seconds(event.created_at)).max()
}

#[derive(Deserialize)]
pub(super) struct ChangedFile {
    pub(super) filename: String,
    pub(super) previous_filename: Option<String>,
}

#[derive(Deserialize)]
pub(super) struct Review {
    user: Option<User>,
    state: String,
    /// Gitea retains the state of a dismissed review, and GitHub changes it to `DISMISSED`.
    #[serde(default)]
    dismissed: bool,
    commit_id: Option<String>,
    submitted_at: Option<Timestamp>,
}

/// Reduces reviews in chronological order to each user's latest decision, ordered by user ID.
pub(super) fn latest_reviews(reviews: Vec<Review>) -> Vec<HostReview> {
    let mut latest = BTreeMap::new();
    for review in reviews {
        // Gitea gives deleted users and the authors of imported reviews IDs that are not positive.
        let Some(user) = review.user.filter(|user| user.id > 0) else {
            continue;
        };

        let approved = match review.state.as_str() {
            "APPROVED" => Some(true),
            "CHANGES_REQUESTED" | "REQUEST_CHANGES" => Some(false),
            "DISMISSED" => None,
            _ => continue,
        };

        // A dismissal also removes the user's earlier decision.
        let id = user.id;
        let decision = match approved {
            Some(approved) if !review.dismissed => Some(HostReview {
                user: user.into(),
                approved,
                // An invalid commit ID is dropped instead of causing an error. Gitea stores any text that a reviewer
                // sends, which must not make the other reviews unreadable.
                commit: review.commit_id.as_deref().and_then(commit_id),
                submitted_at: review.submitted_at.map(whole_seconds).map(Time),
            }),
            _ => None,
        };
        latest.insert(id, decision);
    }
    latest.into_values().flatten().collect()
}

#[derive(Deserialize)]
pub(super) struct CreatedStatus {
    pub(super) created_at: Timestamp,
}

/// The latest status of each context.
#[derive(Deserialize)]
pub(super) struct CombinedStatus {
    /// Gitea returns null instead of an empty array.
    statuses: Option<Vec<Status>>,
}

#[derive(Deserialize)]
pub(super) struct Status {
    context: String,
    #[serde(alias = "status")]
    state: String,
}

impl CombinedStatus {
    pub(super) fn into_statuses(self) -> Vec<Status> {
        self.statuses.unwrap_or_default()
    }
}

/// The state of each commit status whose *context*, or name, starts with `prefix`. GitHub ignores the case of contexts,
/// so there the prefix matches in any case. The returned keys always begin with `prefix` as it was given.
pub(super) fn states(
    statuses: &[Status],
    provider: GitProvider,
    prefix: &str,
) -> BTreeMap<String, Option<StatusState>> {
    let mut states = BTreeMap::new();
    for status in statuses {
        let Some((start, rest)) = status.context.split_at_checked(prefix.len()) else {
            continue;
        };
        let ignores_case = provider == GitProvider::GitHub;
        if start == prefix || (ignores_case && start.eq_ignore_ascii_case(prefix)) {
            let state = StatusState::parse(&status.state);
            states.entry(format!("{prefix}{rest}")).or_insert(state);
        }
    }
    states
}

#[derive(Deserialize)]
pub(super) struct Reference {
    #[serde(rename = "ref")]
    pub(super) name: String,
    pub(super) object: Commit,
}

/// The pull request's number in the name of a merge queue's branch: `gh-readonly-queue/TARGET/pr-NUMBER-BASE`.
pub(super) fn queued_number(reference: &str) -> Option<i64> {
    let (_target, entry) = reference
        .strip_prefix("refs/heads/gh-readonly-queue/")?
        .rsplit_once('/')?;
    let (number, _base) = entry.strip_prefix("pr-")?.split_once('-')?;
    number.parse().ok()
}

#[cfg(test)]
mod tests {
    use GitProvider::{GitHub, Gitea};
    use serde::de::DeserializeOwned;
    use serde_json::{Value, json};

    use super::*;

    const TIME: &str = "2026-01-02T03:04:05Z";

    fn parse<T: DeserializeOwned>(value: &Value) -> T {
        serde_json::from_str(&value.to_string()).unwrap()
    }

    /// Decodes an open pull request after replacing the values at some JSON pointers.
    fn decode(provider: GitProvider, edits: &[(&str, Value)]) -> Result<Request> {
        let mut pull = json!({
            "number": 3, "state": "open", "title": "t", "html_url": "https://h.test/3", "draft": false,
            "user": {"id": 7, "login": "ann", "username": "ann"},
            "head": {"ref": "topic", "label": "topic", "sha": "a".repeat(40), "repo": {"id": 1}},
            "base": {"ref": "main", "label": "main", "sha": "", "repo": {"id": 1}},
            "merged_at": null, "merge_commit_sha": "b".repeat(40), "merge_base": "",
        });
        for (pointer, value) in edits {
            *pull.pointer_mut(pointer).unwrap() = value.clone();
        }
        parse::<Pull>(&pull).decode(provider, &Action::example())
    }

    #[test]
    fn only_a_merged_request_has_a_merge_commit() {
        let open = decode(GitHub, &[]).unwrap();
        assert_eq!(
            (open.state, open.merge_commit, open.merge_base),
            (PullRequestState::Open, None, None)
        );
        assert_eq!((open.target_branch.as_str(), open.author.id), ("main", 7));
        let closed = decode(GitHub, &[("/state", json!("closed"))]).unwrap();
        assert_eq!(
            (closed.state, closed.merge_commit),
            (PullRequestState::Closed, None)
        );
        let merged = decode(
            GitHub,
            &[("/state", json!("closed")), ("/merged_at", json!(TIME))],
        )
        .unwrap();
        assert_eq!(
            (merged.state, merged.merge_commit),
            (PullRequestState::Merged, Some("b".repeat(40)))
        );
    }

    #[test]
    fn a_head_without_a_branch_in_the_repository_is_a_fork() {
        assert!(!decode(GitHub, &[]).unwrap().fork && !decode(Gitea, &[]).unwrap().fork);
        assert!(decode(GitHub, &[("/head/repo/id", json!(2))]).unwrap().fork);
        assert!(
            decode(
                GitHub,
                &[("/head/repo", json!(null)), ("/base/repo", json!(null))]
            )
            .unwrap()
            .fork
        );
        assert!(decode(Gitea, &[("/head/label", json!(""))]).unwrap().fork);
    }

    #[test]
    fn invalid_commits_and_states_are_errors() {
        for pointer in ["/head/sha", "/merge_base", "/state"] {
            assert!(decode(Gitea, &[(pointer, json!("../x"))]).is_err(), "{pointer}");
        }
    }

    #[test]
    fn each_users_latest_decision_counts() {
        let reviews = [
            (1, "APPROVED", false),
            (1, "COMMENTED", false),
            (1, "PENDING", false),
            (2, "APPROVED", false),
            (2, "CHANGES_REQUESTED", false),
            (3, "APPROVED", false),
            (3, "DISMISSED", false),
            (4, "APPROVED", false),
            (4, "REQUEST_CHANGES", true),
            (5, "REQUEST_CHANGES", true),
            (5, "APPROVED", false),
            (5, "COMMENT", true),
            (-1, "APPROVED", false),
        ]
        .map(|(id, state, dismissed)| {
            let user = json!({"id": id, "login": "u"});
            parse::<Review>(&json!({"user": user, "state": state, "dismissed": dismissed, "commit_id": "x"}))
        });
        let latest = latest_reviews(reviews.into());
        let decisions: Vec<_> = latest
            .iter()
            .map(|review| (review.user.id, review.approved))
            .collect();
        assert_eq!(decisions, [(1, true), (2, false), (5, true)]);
        assert!(latest.iter().all(|review| review.commit.is_none()));
    }

    #[test]
    fn statuses_are_found_by_context() {
        let statuses = parse::<CombinedStatus>(&json!({"statuses": [
            {"context": "A", "state": "error"},
            {"context": "a", "status": "success"},
            {"context": "b", "status": "skipped"},
        ]}))
        .into_statuses();
        assert_eq!(states(&statuses, GitHub, "a")["a"], Some(StatusState::Failure));
        assert_eq!(states(&statuses, Gitea, "a")["a"], Some(StatusState::Success));
        assert_eq!(states(&statuses, Gitea, "b")["b"], None);
    }

    #[test]
    fn a_queue_branch_names_its_pull_request() {
        for (reference, expected) in [
            ("refs/heads/gh-readonly-queue/main/pr-12-abc", Some(12)),
            ("refs/heads/gh-readonly-queue/a/pr-1-b/pr-12-abc", Some(12)),
            ("refs/heads/gh-readonly-queue/main/topic", None),
            ("refs/heads/gh-readonly-queue-2/main/pr-12-abc", None),
        ] {
            assert_eq!(queued_number(reference), expected, "{reference}");
        }
    }
}
