//! GitHub's endpoints for commits, contents, statuses, comparisons and references. `None` means status 404.

use anyhow::Result;
use serde_json::{Value, json};

use super::{error, invalid, objects};
use crate::clock;
use crate::git_hosts::stand_in::paging;
use crate::git_hosts::stand_in::state::{Account, CommitStatus, FORK_REFERENCES, State};
use crate::http::{Request, Response};

const STATES: [&str; 4] = ["error", "failure", "pending", "success"];
const MAX_DESCRIPTION_CHARACTERS: usize = 140;
/// For each commit and context.
const MAX_STATUSES: usize = 1000;

pub(super) fn create_status(
    state: &mut State,
    request: &Request,
    commit: &str,
    caller: Account,
) -> Result<Option<Response>> {
    if !caller.can_write() {
        return Ok(None);
    }
    let is_known = state.statuses_of(commit).next().is_some();
    if !is_known && state.resolve(commit)?.as_deref() != Some(commit) {
        return Ok(Some(error(422, &format!("No commit found for SHA: {commit}"))));
    }
    let body = request.json();
    let field = |name: &str| body[name].as_str().map(str::to_owned);
    let status = CommitStatus {
        id: state.next_id(),
        commit: commit.to_owned(),
        context: field("context").unwrap_or_else(|| "default".to_owned()),
        state: field("state").unwrap_or_default(),
        description: field("description"),
        target_url: field("target_url"),
        author: caller,
        branch: String::new(),
        pipeline: None,
        created: clock::now(),
        updated: clock::now(),
    };
    if let Some((field, message)) = check_status(state, &status) {
        return Ok(Some(invalid("Status", field, message)));
    }
    let response = Response::json(201, &objects::status(&status));
    state.statuses.push(status);
    Ok(Some(response))
}

/// Returns the invalid field and the reason.
fn check_status(state: &State, status: &CommitStatus) -> Option<(&'static str, &'static str)> {
    let earlier = state
        .statuses_of(&status.commit)
        .filter(|earlier| state.has_context(earlier, &status.context));
    let description = status.description.as_deref().unwrap_or_default();
    if !STATES.contains(&status.state.as_str()) {
        Some(("state", "state is not included in the list"))
    } else if description.chars().count() > MAX_DESCRIPTION_CHARACTERS {
        Some((
            "description",
            "description is too long (maximum is 140 characters)",
        ))
    } else if earlier.count() >= MAX_STATUSES {
        Some((
            "context",
            "This SHA and context has reached the maximum number of statuses.",
        ))
    } else {
        None
    }
}

pub(super) fn statuses(state: &State, request: &Request, revision: &str) -> Result<Option<Response>> {
    let Some(commit) = state.resolve(revision)? else {
        return Ok(None);
    };
    let statuses: Vec<&CommitStatus> = state.statuses_of(&commit).collect();
    Ok(Some(paging::list(state, request, &statuses, |status| {
        objects::status(status)
    })))
}

pub(super) fn combined_status(state: &State, request: &Request, revision: &str) -> Result<Option<Response>> {
    let Some(commit) = state.resolve(revision)? else {
        return Ok(None);
    };
    let mut statuses = state.current_statuses(&commit);
    statuses.reverse();
    let any = |name: &str| statuses.iter().any(|status| status.state == name);
    let combined = if any("error") || any("failure") {
        "failure"
    } else if any("pending") || statuses.is_empty() {
        "pending"
    } else {
        "success"
    };
    Ok(Some(paging::embed(state, request, &statuses, |page| {
        let page: Vec<Value> = page.iter().copied().map(objects::simple_status).collect();
        json!({"state": combined, "sha": commit, "total_count": statuses.len(), "statuses": page})
    })))
}

pub(super) fn list(state: &State, request: &Request) -> Result<Option<Response>> {
    let name = request
        .parameter("sha")
        .unwrap_or_else(|| state.default_branch.clone());
    let Some(revision) = state.resolve(&name)? else {
        return Ok(None);
    };
    let commits = state.git.log(&revision, request.parameter("path").as_deref())?;
    Ok(Some(paging::list(
        state,
        request,
        &commits,
        |commit| json!({"sha": commit}),
    )))
}

/// The response omits the content.
pub(super) fn contents(state: &State, request: &Request, path: &str) -> Result<Option<Response>> {
    let name = request
        .parameter("ref")
        .unwrap_or_else(|| state.default_branch.clone());
    let Some(commit) = state.resolve(&name)? else {
        return Ok(None);
    };
    let blob = state.git.blob(&commit, path)?;
    Ok(blob.map(|blob| Response::json(200, &json!({"type": "file", "path": path, "sha": blob}))))
}

/// The response omits the changed files.
pub(super) fn compare(state: &State, request: &Request, range: &str) -> Result<Option<Response>> {
    let Some((base, head)) = range.split_once("...") else {
        return Ok(None);
    };
    let (Some(base), Some(head)) = (state.resolve(base)?, state.resolve(head)?) else {
        return Ok(None);
    };
    let Some(merge_base) = state.git.merge_base(&base, &head)? else {
        return Ok(Some(error(
            404,
            &format!("No common ancestor between {base} and {head}."),
        )));
    };
    let commits = state.git.run(&[
        "rev-list",
        "--left-right",
        "--reverse",
        &format!("{base}...{head}"),
    ])?;
    let ahead: Vec<&str> = commits
        .lines()
        .filter_map(|line| line.strip_prefix('>'))
        .collect();
    let behind = commits.lines().count() - ahead.len();
    let relation = match (ahead.len(), behind) {
        (0, 0) => "identical",
        (_, 0) => "ahead",
        (0, _) => "behind",
        _ => "diverged",
    };
    Ok(Some(paging::embed(state, request, &ahead, |page| {
        let page: Vec<Value> = page.iter().map(|commit| json!({"sha": commit})).collect();
        json!({
            "status": relation, "ahead_by": ahead.len(), "behind_by": behind, "total_commits": ahead.len(),
            "base_commit": {"sha": base}, "merge_base_commit": {"sha": merge_base}, "commits": page,
        })
    })))
}

/// This listing has no pages.
pub(super) fn matching_refs(state: &State, prefix: &str) -> Response {
    let prefix = format!("refs/{prefix}");
    let references = state.references.iter();
    let matching: Value = references
        .filter(|(name, _)| name.starts_with(&prefix) && !name.starts_with(FORK_REFERENCES))
        .map(|(name, commit)| json!({"ref": name, "object": {"type": "commit", "sha": commit}}))
        .collect();
    Response::json(200, &matching)
}
