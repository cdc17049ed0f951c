//! GitLab's endpoints for merge requests, approvals and notes.

use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::{Result, bail};
use serde_json::{Value, json};

use super::{bad_parameter, error, field, not_found, objects};
use crate::clock;
use crate::git_hosts::host::{OWNER, Verdict};
use crate::git_hosts::stand_in::paging;
use crate::git_hosts::stand_in::state::{Account, Note, Pull, Review, State};
use crate::http::{Request, Response};

const MAX_NOTE_CHARACTERS: usize = 1_000_000;

pub(super) fn list(state: &State, request: &Request) -> Response {
    let wanted = request.parameter("state").filter(|wanted| wanted != "all");
    let (source, target) = (
        request.parameter("source_branch"),
        request.parameter("target_branch"),
    );
    let is_listed = |pull: &&Pull| {
        wanted
            .as_deref()
            .is_none_or(|wanted| wanted == objects::phase(pull))
            && source.as_ref().is_none_or(|source| *source == pull.branch)
            && target.as_ref().is_none_or(|target| *target == pull.base)
    };
    let mut pulls: Vec<&Pull> = state.pulls.iter().filter(is_listed).collect();
    order(request, &mut pulls, |pull| pull.updated);
    paging::list(state, request, &pulls, |pull| objects::merge_request(state, pull))
}

/// Sorts items that are in the order of their creation. By default, the newest comes first.
fn order<T>(request: &Request, items: &mut [T], updated: impl FnMut(&T) -> Duration) {
    if request.parameter("order_by").as_deref() == Some("updated_at") {
        items.sort_by_key(updated);
    }
    if request.parameter("sort").as_deref() != Some("asc") {
        items.reverse();
    }
}

/// Serves a path below one merge request.
pub(super) fn answer(
    state: &mut State,
    request: &Request,
    pull: &Pull,
    path: &[&str],
    caller: Account,
) -> Result<Response> {
    Ok(match (request.method.as_str(), path) {
        ("GET", []) => {
            let merge_base = state.git.merge_base(&pull.base_commit, &pull.head)?;
            let mut object = objects::merge_request(state, pull);
            object["diff_refs"] =
                json!({"base_sha": merge_base, "start_sha": pull.base_commit, "head_sha": pull.head});
            object["head_pipeline"] = json!(state.head_pipeline(pull).map(objects::pipeline));
            Response::json(200, &object)
        }
        ("GET", ["diffs"]) => {
            let paths = state.git.changed_paths(&pull.base_commit, &pull.head)?;
            paging::list(
                state,
                request,
                &paths,
                |path| json!({"old_path": path, "new_path": path}),
            )
        }
        ("GET", ["resource_state_events"]) => paging::list(
            state,
            request,
            &pull.events,
            |(event, time)| json!({"state": event, "created_at": clock::in_milliseconds(*time)}),
        ),
        ("GET", ["approvals"]) => approvals(state, pull),
        ("GET", ["reviewers"]) => reviewers(state, request, pull),
        ("GET", ["notes"]) => {
            let mut notes: Vec<&Note> = state
                .notes
                .iter()
                .filter(|note| note.number == pull.number)
                .collect();
            order(request, &mut notes, |note| note.updated);
            paging::list(state, request, &notes, |note| objects::note(note))
        }
        ("GET", ["notes", id]) => find_note(state, pull, id)
            .map_or_else(not_found, |note| Response::json(200, &objects::note(&note))),
        ("POST", ["notes"]) => match note_text(request) {
            Ok(text) => Response::json(
                201,
                &objects::note(&state.add_note(pull.number, caller, &text, false)?),
            ),
            Err(rejection) => rejection,
        },
        ("PUT", ["notes", id]) => match (find_note(state, pull, id), note_text(request)) {
            (None, _) => not_found(),
            (Some(note), _) if note.is_system || (note.author != caller && caller.name != OWNER) => {
                error(403, "403 Forbidden")
            }
            (Some(note), Ok(text)) => Response::json(200, &objects::note(&state.edit_note(note.id, &text)?)),
            (Some(_), Err(rejection)) => rejection,
        },
        _ => bail!("the stand-in has no such endpoint"),
    })
}

/// An approval names no commit, and survives pushes unless the project removes approvals on a push.
fn approvals(state: &State, pull: &Pull) -> Response {
    let render = |review: &Review| {
        let time = clock::in_milliseconds(review.submitted);
        json!({"user": objects::user(review.author), "approved_at": time})
    };
    let mut reviews = latest_reviews(state, pull);
    reviews.retain(|review| review.verdict == Verdict::Approve && !review.is_dismissed);
    let approvers: Vec<Value> = reviews.into_iter().map(render).collect();
    Response::json(
        200,
        &json!({"approved": !approvers.is_empty(), "approved_by": approvers}),
    )
}

/// Only this listing shows a request for changes.
fn reviewers(state: &State, request: &Request, pull: &Pull) -> Response {
    paging::list(state, request, &latest_reviews(state, pull), |review| {
        let verdict = match (review.verdict, review.is_dismissed) {
            (Verdict::Approve, false) => "approved",
            (Verdict::Approve, true) => "unapproved",
            (Verdict::RequestChanges, false) => "requested_changes",
            (Verdict::RequestChanges, true) => "unreviewed",
        };
        json!({"user": objects::user(review.author), "state": verdict})
    })
}

/// Each user's latest review.
fn latest_reviews<'a>(state: &'a State, pull: &Pull) -> Vec<&'a Review> {
    let mut latest = BTreeMap::new();
    for review in state.reviews.iter().filter(|review| review.number == pull.number) {
        latest.insert(review.author.id, review);
    }
    latest.into_values().collect()
}

fn find_note(state: &State, pull: &Pull, id: &str) -> Option<Note> {
    let id: u64 = id.parse().ok()?;
    state
        .notes
        .iter()
        .find(|note| note.id == id && note.number == pull.number)
        .cloned()
}

/// GitLab stores a note without its trailing whitespace.
fn note_text(request: &Request) -> Result<String, Response> {
    let text = field(request, "body").ok_or_else(|| bad_parameter("body is missing"))?;
    let text = text.trim_end();
    if text.is_empty() {
        Err(error(400, "400 Bad request - Note can't be blank"))
    } else if text.chars().count() > MAX_NOTE_CHARACTERS {
        Err(error(
            400,
            "400 Bad request - Note is too long (maximum is 1000000 characters)",
        ))
    } else {
        Ok(text.to_owned())
    }
}
