//! GitLab's JSON objects.

use serde_json::{Value, json};

use crate::clock::in_milliseconds;
use crate::git_hosts::host::{OWNER, REPOSITORY};
use crate::git_hosts::stand_in::state::{Account, CommitStatus, Note, Pipeline, Pull, State};

pub(in crate::git_hosts::stand_in) fn user(account: Account) -> Value {
    json!({"id": account.id, "username": account.name, "name": account.name, "state": "active"})
}

/// The project, with the URL fields of both the API and the webhooks.
pub(in crate::git_hosts::stand_in) fn project(state: &State) -> Value {
    let url = format!("{}/{OWNER}/{REPOSITORY}", state.origin);
    json!({
        "id": State::REPOSITORY_ID, "name": REPOSITORY, "path": REPOSITORY,
        "path_with_namespace": format!("{OWNER}/{REPOSITORY}"), "default_branch": state.default_branch,
        "web_url": url, "http_url_to_repo": format!("{url}.git"), "git_http_url": format!("{url}.git"),
        "visibility": "private", "archived": false,
    })
}

pub(super) fn phase(pull: &Pull) -> &'static str {
    match (&pull.merge, pull.closed) {
        (Some(_), _) => "merged",
        (None, Some(_)) => "closed",
        (None, None) => "opened",
    }
}

/// A merge request in a listing.
pub(in crate::git_hosts::stand_in) fn merge_request(state: &State, pull: &Pull) -> Value {
    let source = if pull.is_from_fork {
        State::FORK_ID
    } else {
        State::REPOSITORY_ID
    };
    let (merge, ended) = (pull.merge.as_ref(), pull.closed.map(in_milliseconds));
    json!({
        "id": 9000 + pull.number, "iid": pull.number, "state": phase(pull), "title": pull.title,
        "description": null, "labels": [], "author": user(pull.author),
        "draft": pull.is_draft, "work_in_progress": pull.is_draft,
        "project_id": State::REPOSITORY_ID, "target_project_id": State::REPOSITORY_ID, "source_project_id": source,
        "source_branch": pull.branch, "target_branch": pull.base, "sha": pull.head,
        "merge_commit_sha": merge.filter(|merge| !merge.is_rebased).map(|merge| &merge.commit),
        "squash_commit_sha": merge.and_then(|merge| merge.squash_commit.as_ref()),
        "merge_status": "unchecked", "detailed_merge_status": "unchecked",
        "created_at": in_milliseconds(pull.created), "updated_at": in_milliseconds(pull.updated),
        "merged_at": merge.and(ended.as_ref()), "closed_at": ended.as_ref().filter(|_| merge.is_none()),
        "web_url": format!("{}/{OWNER}/{REPOSITORY}/-/merge_requests/{}", state.origin, pull.number),
    })
}

pub(super) fn pipeline(pipeline: &Pipeline) -> Value {
    json!({"id": pipeline.id, "project_id": State::REPOSITORY_ID, "sha": pipeline.commit, "ref": pipeline.reference})
}

pub(super) fn note(note: &Note) -> Value {
    json!({
        "id": note.id, "body": note.text, "author": user(note.author), "system": note.is_system,
        "noteable_type": "MergeRequest", "noteable_iid": note.number, "internal": false,
        "created_at": in_milliseconds(note.created), "updated_at": in_milliseconds(note.updated),
    })
}

pub(super) fn status(status: &CommitStatus) -> Value {
    let finished = status.is_finished().then(|| in_milliseconds(status.updated));
    json!({
        "id": status.id, "sha": status.commit, "ref": status.branch, "status": status.state,
        "pipeline_id": status.pipeline, "name": status.context, "description": status.description, "target_url": status.target_url,
        "author": user(status.author), "created_at": in_milliseconds(status.created), "finished_at": finished,
    })
}
