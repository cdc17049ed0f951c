//! GitHub's endpoints for pull requests, reviews and comments. `None` means status 404.

use anyhow::Result;
use serde_json::json;

use super::{error, invalid, objects};
use crate::clock;
use crate::git_hosts::host::{OUTSIDER, OWNER};
use crate::git_hosts::stand_in::paging;
use crate::git_hosts::stand_in::state::{Account, Note, Pull, State};
use crate::http::{Request, Response};

const MAX_COMMENT_CHARACTERS: usize = 65_536;

pub(super) fn list(state: &State, request: &Request) -> Response {
    let wanted = request.parameter("state").unwrap_or_else(|| "open".to_owned());
    let (head, base) = (request.parameter("head"), request.parameter("base"));
    let is_listed = |pull: &&Pull| {
        let owner = if pull.is_from_fork { OUTSIDER } else { OWNER };
        (wanted == "all" || (wanted == "open") == pull.closed.is_none())
            && head
                .as_ref()
                .is_none_or(|head| *head == format!("{owner}:{}", pull.branch))
            && base.as_ref().is_none_or(|base| *base == pull.base)
    };
    let mut pulls: Vec<&Pull> = state.pulls.iter().filter(is_listed).collect();
    let sort = request.parameter("sort").unwrap_or_else(|| "created".to_owned());
    if sort == "updated" {
        pulls.sort_by_key(|pull| pull.updated);
    }
    if request
        .parameter("direction")
        .map_or(sort == "created", |direction| direction == "desc")
    {
        pulls.reverse();
    }
    paging::list(state, request, &pulls, |pull| objects::pull(state, pull))
}

pub(super) fn get(state: &State, number: &str) -> Option<Response> {
    Some(Response::json(
        200,
        &objects::detailed_pull(state, state.find_pull(number)?),
    ))
}

pub(super) fn files(state: &State, request: &Request, number: &str) -> Result<Option<Response>> {
    let Some(pull) = state.find_pull(number) else {
        return Ok(None);
    };
    let paths = state.git.changed_paths(&pull.base_commit, &pull.head)?;
    Ok(Some(paging::list(
        state,
        request,
        &paths,
        |path| json!({"filename": path}),
    )))
}

pub(super) fn events(state: &State, request: &Request, number: &str) -> Option<Response> {
    let events = &state.find_pull(number)?.events;
    Some(paging::list(
        state,
        request,
        events,
        |(event, time)| json!({"event": event, "created_at": clock::in_seconds(*time)}),
    ))
}

pub(super) fn reviews(state: &State, request: &Request, number: &str) -> Option<Response> {
    let number = state.find_pull(number)?.number;
    let reviews: Vec<_> = state
        .reviews
        .iter()
        .filter(|review| review.number == number)
        .collect();
    Some(paging::list(state, request, &reviews, |review| {
        objects::review(review)
    }))
}

pub(super) fn comments(state: &State, request: &Request, number: &str) -> Option<Response> {
    let number = state.find_pull(number)?.number;
    let since = request.parameter("since").unwrap_or_default();
    let is_listed = |note: &&Note| note.number == number && clock::in_seconds(note.updated) >= since;
    let notes: Vec<&Note> = state.notes.iter().filter(is_listed).collect();
    Some(paging::list(state, request, &notes, |note| {
        objects::comment(state, note)
    }))
}

pub(super) fn comment(state: &State, id: &str) -> Option<Response> {
    Some(Response::json(
        200,
        &objects::comment(state, find_comment(state, id)?),
    ))
}

pub(super) fn create_comment(
    state: &mut State,
    request: &Request,
    number: &str,
    caller: Account,
) -> Result<Option<Response>> {
    let Some(number) = state.find_pull(number).map(|pull| pull.number) else {
        return Ok(None);
    };
    Ok(Some(match comment_text(request) {
        Ok(text) => {
            let note = state.add_note(number, caller, &text, false)?;
            Response::json(201, &objects::comment(state, &note))
        }
        Err(rejection) => rejection,
    }))
}

pub(super) fn edit_comment(
    state: &mut State,
    request: &Request,
    id: &str,
    caller: Account,
) -> Result<Option<Response>> {
    let Some((id, author)) = find_comment(state, id).map(|note| (note.id, note.author)) else {
        return Ok(None);
    };
    Ok(Some(match comment_text(request) {
        _ if author != caller && !caller.can_write() => error(403, "Must have write access"),
        Ok(text) => {
            let note = state.edit_note(id, &text)?;
            Response::json(200, &objects::comment(state, &note))
        }
        Err(rejection) => rejection,
    }))
}

fn find_comment<'a>(state: &'a State, id: &str) -> Option<&'a Note> {
    let id: u64 = id.parse().ok()?;
    state.notes.iter().find(|note| note.id == id)
}

fn comment_text(request: &Request) -> Result<String, Response> {
    let body = request.json();
    let text = body["body"].as_str().unwrap_or_default();
    if text.trim().is_empty() {
        Err(invalid("IssueComment", "body", "Body cannot be blank"))
    } else if text.chars().count() > MAX_COMMENT_CHARACTERS {
        Err(invalid(
            "IssueComment",
            "body",
            "Body is too long (maximum is 65536 characters)",
        ))
    } else {
        Ok(text.to_owned())
    }
}
