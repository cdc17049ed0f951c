//! GitLab's endpoints for commits, their files and statuses, and merge bases.

use anyhow::Result;
use serde_json::json;

use super::{bad_parameter, error, field, objects};
use crate::clock;
use crate::git_hosts::stand_in::paging;
use crate::git_hosts::stand_in::state::{Account, CommitStatus, State};
use crate::http::{Request, Response};

pub(super) const STATES: [&str; 6] = ["pending", "running", "success", "failed", "canceled", "skipped"];
/// The limit of `ref`, `target_url` and `description`.
const MAX_FIELD_CHARACTERS: usize = 255;

pub(super) fn merge_base(state: &State, request: &Request) -> Result<Response> {
    let query = request.query();
    let revisions: Vec<&String> = query
        .iter()
        .filter(|(name, _)| name == "refs[]")
        .map(|(_, value)| value)
        .collect();
    let [first, second] = revisions[..] else {
        return Ok(error(400, "Provide at least 2 refs"));
    };
    let (Some(first), Some(second)) = (state.resolve(first)?, state.resolve(second)?) else {
        return Ok(error(400, "Could not find ref"));
    };
    Ok(match state.git.merge_base(&first, &second)? {
        Some(commit) => Response::json(200, &json!({"id": commit, "short_id": &commit[..8]})),
        None => error(404, "404 Merge Base Not Found"),
    })
}

/// An unknown revision has no commits.
pub(super) fn list(state: &State, request: &Request) -> Result<Response> {
    let name = request
        .parameter("ref_name")
        .unwrap_or_else(|| state.default_branch.clone());
    let revision = if name.contains("..") {
        Some(name)
    } else {
        state.resolve(&name)?
    };
    let commits = match revision {
        Some(revision) => state.git.log(&revision, request.parameter("path").as_deref())?,
        None => Vec::new(),
    };
    Ok(paging::list(
        state,
        request,
        &commits,
        |commit| json!({"id": commit}),
    ))
}

pub(super) fn file(state: &State, request: &Request, path: &str) -> Result<Response> {
    let Some(commit) = state.resolve(&request.parameter("ref").unwrap_or_default())? else {
        return Ok(error(404, "404 Commit Not Found"));
    };
    Ok(match state.git.blob(&commit, path)? {
        Some(blob) => Response::json(
            200,
            &json!({"file_path": path, "blob_id": blob, "commit_id": commit}),
        ),
        None => error(404, "404 File Not Found"),
    })
}

pub(super) fn statuses(state: &State, request: &Request, revision: &str) -> Result<Response> {
    let Some(commit) = state.resolve(revision)? else {
        return Ok(error(404, "404 Commit Not Found"));
    };
    let mut statuses: Vec<&CommitStatus> = if request.parameter("all").as_deref() == Some("true") {
        state.statuses_of(&commit).collect()
    } else {
        state.current_statuses(&commit)
    };
    let (name, branch) = (request.parameter("name"), request.parameter("ref"));
    statuses.retain(|status| {
        name.as_ref().is_none_or(|name| *name == status.context)
            && branch.as_ref().is_none_or(|branch| *branch == status.branch)
    });
    statuses.sort_by_key(|status| status.id);
    if request.parameter("sort").as_deref() == Some("desc") {
        statuses.reverse();
    }
    Ok(paging::list(state, request, &statuses, |status| {
        objects::status(status)
    }))
}

/// Updates the caller's unfinished status with the same name and pipeline, or else creates one.
pub(super) fn create_status(
    state: &mut State,
    request: &Request,
    revision: &str,
    caller: Account,
) -> Result<Response> {
    let Some(next) = field(request, "state").filter(|next| STATES.contains(&next.as_str())) else {
        return Ok(bad_parameter("state does not have a valid value"));
    };
    if !caller.can_write() {
        return Ok(error(403, "403 Forbidden"));
    }
    let Some(commit) = state.resolve(revision)? else {
        return Ok(error(404, "404 Commit Not Found"));
    };
    for name in ["ref", "target_url", "description"] {
        if field(request, name).is_some_and(|text| text.chars().count() > MAX_FIELD_CHARACTERS) {
            let message = json!({name: ["is too long (maximum is 255 characters)"]});
            return Ok(Response::json(400, &json!({"message": message})));
        }
    }
    let (reference, id) = (field(request, "ref"), request.json()["pipeline_id"].as_u64());
    let Some(pipeline) = state.pipeline_for_status(&commit, reference.as_deref(), id)? else {
        return Ok(error(404, "404 References for commit Not Found"));
    };
    let context = field(request, "name").or_else(|| field(request, "context"));
    let mut status = CommitStatus {
        id: state.next_id(),
        commit,
        context: context.unwrap_or_else(|| "default".to_owned()),
        state: next,
        description: field(request, "description"),
        target_url: field(request, "target_url"),
        author: caller,
        branch: pipeline.reference,
        pipeline: Some(pipeline.id),
        created: clock::now(),
        updated: clock::now(),
    };
    if let Some(index) = state
        .statuses
        .iter()
        .rposition(|earlier| is_continued_by(earlier, &status))
    {
        if let Some(message) = check_transition(&state.statuses[index].state, &status.state) {
            return Ok(error(400, &message));
        }
        let earlier = state.statuses.remove(index);
        (status.id, status.created) = (earlier.id, earlier.created);
        status.description = status.description.or(earlier.description);
        status.target_url = status.target_url.or(earlier.target_url);
    }
    let response = Response::json(201, &objects::status(&status));
    state.statuses.push(status);
    Ok(response)
}

fn is_continued_by(earlier: &CommitStatus, next: &CommitStatus) -> bool {
    !earlier.is_finished()
        && earlier.author == next.author
        && earlier.commit == next.commit
        && earlier.context == next.context
        && earlier.pipeline == next.pipeline
}

/// Returns GitLab's message if an unfinished status cannot change from `current` to `next`.
fn check_transition(current: &str, next: &str) -> Option<String> {
    let event = match (current, next) {
        (_, "pending") => "enqueue",
        ("running", "running") => "run",
        ("running", "skipped") => "skip",
        _ => return None,
    };
    Some(format!(
        "Cannot transition status via :{event} from :{current} (Reason(s): Status cannot transition via \"{event}\")"
    ))
}
