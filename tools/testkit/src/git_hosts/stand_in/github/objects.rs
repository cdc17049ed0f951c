//! GitHub's JSON objects.

use serde_json::{Value, json};

use super::APP_BOT;
use crate::clock::in_seconds;
use crate::git_hosts::host::{OUTSIDER, OWNER, REPOSITORY, Verdict};
use crate::git_hosts::stand_in::state::{Account, CommitStatus, Note, Pull, Review, State};

pub(in crate::git_hosts::stand_in) fn user(account: Account) -> Value {
    let kind = if account.name == APP_BOT { "Bot" } else { "User" };
    json!({"id": account.id, "login": account.name, "type": kind})
}

pub(in crate::git_hosts::stand_in) fn repository(state: &State, is_fork: bool) -> Value {
    let (id, owner) = if is_fork {
        (State::FORK_ID, OUTSIDER)
    } else {
        (State::REPOSITORY_ID, OWNER)
    };
    let url = format!("{}/{owner}/{REPOSITORY}", state.origin);
    json!({
        "id": id, "name": REPOSITORY, "full_name": format!("{owner}/{REPOSITORY}"),
        "owner": Account::named(owner).ok().map(user), "private": true, "fork": is_fork, "archived": false,
        "html_url": url, "clone_url": format!("{url}.git"), "default_branch": state.default_branch,
    })
}

/// A pull request in a listing.
pub(super) fn pull(state: &State, pull: &Pull) -> Value {
    let branch = |name: &str, commit: &str, is_fork: bool| {
        let label = format!("{}:{name}", if is_fork { OUTSIDER } else { OWNER });
        json!({"label": label, "ref": name, "sha": commit, "repo": repository(state, is_fork)})
    };
    let phase = if pull.closed.is_some() { "closed" } else { "open" };
    json!({
        "id": 9000 + pull.number, "number": pull.number, "state": phase, "title": pull.title, "body": null,
        "html_url": pull_url(state, pull.number), "user": user(pull.author), "draft": pull.is_draft, "labels": [],
        "head": branch(&pull.branch, &pull.head, pull.is_from_fork),
        "base": branch(&pull.base, &pull.base_commit, false),
        "created_at": in_seconds(pull.created), "updated_at": in_seconds(pull.updated),
        "closed_at": pull.closed.map(in_seconds),
        "merged_at": pull.merge.as_ref().and(pull.closed).map(in_seconds),
        "merge_commit_sha": pull.merge.as_ref().map(|merge| &merge.commit),
    })
}

/// A pull request with the fields that listings omit.
pub(in crate::git_hosts::stand_in) fn detailed_pull(state: &State, stored: &Pull) -> Value {
    let mut object = pull(state, stored);
    object["merged"] = json!(stored.merge.is_some());
    object["mergeable"] = Value::Null;
    object["mergeable_state"] = json!("unknown");
    object
}

pub(super) fn comment(state: &State, note: &Note) -> Value {
    let issue = format!(
        "{}/api/v3/repos/{OWNER}/{REPOSITORY}/issues/{}",
        state.origin, note.number
    );
    json!({
        "id": note.id, "body": note.text, "user": user(note.author), "issue_url": issue,
        "html_url": format!("{}#issuecomment-{}", pull_url(state, note.number), note.id),
        "created_at": in_seconds(note.created), "updated_at": in_seconds(note.updated),
    })
}

pub(super) fn review(review: &Review) -> Value {
    let verdict = match review.verdict {
        _ if review.is_dismissed => "DISMISSED",
        Verdict::Approve => "APPROVED",
        Verdict::RequestChanges => "CHANGES_REQUESTED",
    };
    json!({
        "id": review.id, "user": user(review.author), "body": "", "state": verdict,
        "commit_id": review.commit, "submitted_at": in_seconds(review.submitted),
    })
}

/// A status in the combined status, which omits its creator.
pub(super) fn simple_status(status: &CommitStatus) -> Value {
    json!({
        "id": status.id, "state": status.state, "context": status.context,
        "description": status.description, "target_url": status.target_url,
        "created_at": in_seconds(status.created), "updated_at": in_seconds(status.created),
    })
}

pub(super) fn status(status: &CommitStatus) -> Value {
    let mut object = simple_status(status);
    object["creator"] = user(status.author);
    object
}

fn pull_url(state: &State, number: u64) -> String {
    format!("{}/{OWNER}/{REPOSITORY}/pull/{number}", state.origin)
}
