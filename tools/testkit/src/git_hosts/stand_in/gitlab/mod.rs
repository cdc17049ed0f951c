//! GitLab's REST API: authentication, rate limits and routing.

mod commits;
mod merge_requests;
pub(super) mod objects;
mod table;

use anyhow::{Result, bail};
use serde_json::json;

pub(super) use self::table::operations;
use super::limits::Exceeded;
use super::paging;
use super::state::{Account, State};
use crate::clock;
use crate::git_hosts::host::{OWNER, REPOSITORY};
use crate::http::{Request, Response};

/// Fails if the stand-in lacks the endpoint.
pub(super) fn answer(state: &mut State, request: &Request, path: &[&str]) -> Result<Response> {
    let caller = match request
        .header("private-token")
        .or(request.authorization("Bearer"))
    {
        // GitLab does not reveal that a private project exists.
        None if path.first() == Some(&"projects") => return Ok(error(404, "404 Project Not Found")),
        token => token.and_then(Account::with_token),
    };
    let Some(caller) = caller else {
        return Ok(error(401, "401 Unauthorized"));
    };
    let is_new_note = request.method == "POST" && path.last() == Some(&"notes");
    let response = match state.limiter.admit(clock::now(), is_new_note) {
        Err(Exceeded::Requests(wait) | Exceeded::Forced(wait)) => {
            Response::new(429, "text/plain", "Retry later\n").with("Retry-After", wait)
        }
        Err(Exceeded::Writes(wait)) => {
            let message =
                json!({"error": "This endpoint has been requested too many times. Try again later."});
            Response::json(429, &json!({"message": message})).with("Retry-After", wait)
        }
        Ok(()) => paging::conditional(request, route(state, request, path, caller)?),
    };
    let window = &state.limiter.requests;
    Ok(response
        .with("RateLimit-Name", "throttle_authenticated_api")
        .with("RateLimit-Limit", window.quota.count)
        .with("RateLimit-Observed", window.used)
        .with("RateLimit-Remaining", window.remaining())
        .with("RateLimit-Reset", clock::seconds(window.end)))
}

fn route(state: &mut State, request: &Request, path: &[&str], caller: Account) -> Result<Response> {
    let path = match (request.method.as_str(), path) {
        ("GET", ["user"]) => return Ok(Response::json(200, &objects::user(caller))),
        (_, ["projects", id, rest @ ..]) if is_project(id) => rest,
        (_, ["projects", ..]) => return Ok(error(404, "404 Project Not Found")),
        _ => bail!("the stand-in has no such endpoint"),
    };
    Ok(match (request.method.as_str(), path) {
        ("GET", []) => {
            let mut project = objects::project(state);
            // The roles Developer and Reporter.
            let level = if caller.can_write() { 30 } else { 20 };
            project["permissions"] = json!({"project_access": {"access_level": level}, "group_access": null});
            Response::json(200, &project)
        }
        ("GET", ["merge_requests"]) => merge_requests::list(state, request),
        (_, ["merge_requests", number, rest @ ..]) => match state.find_pull(number).cloned() {
            Some(pull) => merge_requests::answer(state, request, &pull, rest, caller)?,
            None => not_found(),
        },
        ("GET", ["repository", "commits"]) => commits::list(state, request)?,
        ("GET", ["repository", "files", file]) => commits::file(state, request, file)?,
        ("GET", ["repository", "merge_base"]) => commits::merge_base(state, request)?,
        ("GET", ["repository", "commits", commit, "statuses"]) => commits::statuses(state, request, commit)?,
        ("POST", ["statuses", commit]) => commits::create_status(state, request, commit, caller)?,
        _ => bail!("the stand-in has no such endpoint"),
    })
}

fn is_project(id: &str) -> bool {
    id.parse::<u64>() == Ok(State::REPOSITORY_ID) || id.eq_ignore_ascii_case(&format!("{OWNER}/{REPOSITORY}"))
}

/// A string from the query, or from a body that is declared as JSON.
fn field(request: &Request, name: &str) -> Option<String> {
    request.parameter(name).or_else(|| {
        request
            .header("content-type")
            .filter(|kind| kind.starts_with("application/json"))?;
        request.json()[name].as_str().map(str::to_owned)
    })
}

fn error(status: u16, message: &str) -> Response {
    Response::json(status, &json!({"message": message}))
}

fn not_found() -> Response {
    error(404, "404 Not found")
}

/// The response to a missing or invalid parameter.
fn bad_parameter(message: &str) -> Response {
    Response::json(400, &json!({"error": message}))
}
