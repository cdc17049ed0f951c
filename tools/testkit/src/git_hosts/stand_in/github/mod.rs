//! GitHub's REST API: required headers, authentication, rate limits and routing.

mod app;
mod commits;
pub(super) mod objects;
mod pulls;

use anyhow::{Result, bail};
use serde_json::json;

pub(super) use self::app::may_fetch;
pub use self::app::{APP_BOT, APP_ID, INSTALLATION_ID};
use super::limits::Exceeded;
use super::paging;
use super::state::{Account, State};
use crate::clock;
use crate::git_hosts::host::{OWNER, REPOSITORY};
use crate::http::{Request, Response};

/// The version whose formats the stand-in has.
const API_VERSION: &str = "2022-11-28";

/// Fails if the stand-in lacks the endpoint.
pub(super) fn answer(state: &mut State, request: &Request, path: &[&str]) -> Result<Response> {
    if let Some((status, problem)) = check_headers(request) {
        state.record_violation(request, problem);
        return Ok(error(status, problem));
    }
    if let ["app", ..] | [.., "installation"] = path {
        return app::answer(state, request, path);
    }
    let token = request.authorization("Bearer").or(request.authorization("token"));
    let Some(token) = token else {
        // GitHub does not reveal that a private repository exists.
        let is_hidden = path.first() == Some(&"repos");
        return Ok(if is_hidden {
            not_found()
        } else {
            error(401, "Requires authentication")
        });
    };
    let Some(caller) = Account::with_token(token).or_else(|| app::installation(state, token)) else {
        return Ok(error(401, "Bad credentials"));
    };
    let mut response = match state.limiter.admit(clock::now(), request.method != "GET") {
        Err(Exceeded::Requests(_)) => error(
            403,
            &format!("API rate limit exceeded for user ID {}.", caller.id),
        ),
        Err(Exceeded::Writes(wait) | Exceeded::Forced(wait)) => {
            error(403, "You have exceeded a secondary rate limit.").with("Retry-After", wait)
        }
        Ok(()) if caller.name == APP_BOT && !app::permits(state, token, request, path) => {
            error(403, "Resource not accessible by integration")
        }
        Ok(()) => paging::conditional(request, route(state, request, path, caller)?),
    };
    if response.status == 304 {
        state.limiter.refund();
        // The documentation does not promise paging links in this response.
        response.headers.retain(|(name, _)| *name != "Link");
    }
    let window = &state.limiter.requests;
    Ok(response
        .with("X-RateLimit-Limit", window.quota.count)
        .with("X-RateLimit-Remaining", window.remaining())
        .with("X-RateLimit-Used", window.used)
        .with("X-RateLimit-Reset", clock::seconds(window.end))
        .with("X-RateLimit-Resource", "core"))
}

fn check_headers(request: &Request) -> Option<(u16, &'static str)> {
    let accepts_json = |types: &str| {
        ["json", "*/*", "vnd.github"]
            .iter()
            .any(|name| types.contains(name))
    };
    if request.header("user-agent").is_none_or(str::is_empty) {
        Some((403, "the User-Agent header is required"))
    } else if request
        .header("x-github-api-version")
        .is_some_and(|version| version != API_VERSION)
    {
        Some((400, "the version in X-GitHub-Api-Version is not supported"))
    } else if request.header("accept").is_some_and(|types| !accepts_json(types)) {
        Some((415, "the Accept header must allow JSON"))
    } else {
        None
    }
}

fn route(state: &mut State, request: &Request, path: &[&str], caller: Account) -> Result<Response> {
    let path = match (request.method.as_str(), path) {
        ("GET", ["user"]) => return Ok(Response::json(200, &objects::user(caller))),
        ("GET", ["users", name]) => {
            let account = Account::all()
                .chain([app::ACCOUNT])
                .find(|account| account.name == *name);
            return Ok(account.map_or_else(not_found, |account| Response::json(200, &objects::user(account))));
        }
        (_, ["repos", owner, name, rest @ ..]) if is_repository(owner, name) => rest,
        (_, ["repos", ..]) => return Ok(not_found()),
        _ => bail!("the stand-in has no such endpoint"),
    };
    let response = match (request.method.as_str(), path) {
        ("GET", []) => {
            let mut repository = objects::repository(state, false);
            repository["permissions"] =
                json!({"admin": caller.name == OWNER, "push": caller.can_write(), "pull": true});
            Some(Response::json(200, &repository))
        }
        ("GET", ["pulls"]) => Some(pulls::list(state, request)),
        ("GET", ["pulls", number]) => pulls::get(state, number),
        ("GET", ["pulls", number, "reviews"]) => pulls::reviews(state, request, number),
        ("GET", ["pulls", number, "files"]) => pulls::files(state, request, number)?,
        ("GET", ["issues", number, "events"]) => pulls::events(state, request, number),
        ("GET", ["commits"]) => commits::list(state, request)?,
        ("GET", ["contents", path @ ..]) => commits::contents(state, request, &path.join("/"))?,
        ("GET", ["issues", "comments", id]) => pulls::comment(state, id),
        ("PATCH", ["issues", "comments", id]) => pulls::edit_comment(state, request, id, caller)?,
        ("GET", ["issues", number, "comments"]) => pulls::comments(state, request, number),
        ("POST", ["issues", number, "comments"]) => pulls::create_comment(state, request, number, caller)?,
        ("POST", ["statuses", commit]) => commits::create_status(state, request, commit, caller)?,
        ("GET", ["commits", name @ .., "statuses"]) => commits::statuses(state, request, &name.join("/"))?,
        ("GET", ["commits", name @ .., "status"]) => {
            commits::combined_status(state, request, &name.join("/"))?
        }
        ("GET", ["compare", range @ ..]) => commits::compare(state, request, &range.join("/"))?,
        ("GET", ["git", "matching-refs", prefix @ ..]) => {
            Some(commits::matching_refs(state, &prefix.join("/")))
        }
        _ => bail!("the stand-in has no such endpoint"),
    };
    Ok(response.unwrap_or_else(not_found))
}

fn is_repository(owner: &str, name: &str) -> bool {
    owner.eq_ignore_ascii_case(OWNER) && name.eq_ignore_ascii_case(REPOSITORY)
}

fn error(status: u16, message: &str) -> Response {
    Response::json(status, &json!({"message": message, "status": status.to_string()}))
}

fn not_found() -> Response {
    error(404, "Not Found")
}

fn invalid(resource: &str, field: &str, message: &str) -> Response {
    let detail = json!({"resource": resource, "field": field, "code": "custom", "message": message});
    Response::json(
        422,
        &json!({"message": "Validation Failed", "errors": [detail], "status": "422"}),
    )
}
