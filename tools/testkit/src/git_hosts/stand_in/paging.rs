//! Pages of listings, and conditional responses.

use serde_json::Value;
use sha2::{Digest as _, Sha256};

use super::state::State;
use crate::git_hosts::host::{OWNER, REPOSITORY};
use crate::http::{Request, Response};

const MAX_PAGE_SIZE: usize = 100;

/// Responds with the requested page of `items`, as an array.
pub(super) fn list<T>(
    state: &State,
    request: &Request,
    items: &[T],
    render: impl Fn(&T) -> Value,
) -> Response {
    embed(state, request, items, |page| page.iter().map(&render).collect())
}

/// Responds with the document that `render` builds from the requested page of `items`.
pub(super) fn embed<T>(
    state: &State,
    request: &Request,
    items: &[T],
    render: impl FnOnce(&[T]) -> Value,
) -> Response {
    let positive = |name: &str| {
        request
            .parameter(name)?
            .parse::<usize>()
            .ok()
            .filter(|number| *number > 0)
    };
    let default_size = if state.is_github() { 30 } else { 20 };
    let size = positive("per_page").unwrap_or(default_size).min(MAX_PAGE_SIZE);
    let page = positive("page").unwrap_or(1);
    let last = items.len().div_ceil(size).max(1);
    let previous = (page > 1).then(|| page - 1);
    let next = (page < last).then(|| page + 1);

    let mut response = Response::json(200, &render(items.chunks(size).nth(page - 1).unwrap_or_default()));
    let mut links = vec![("prev", previous), ("next", next)];
    if state.is_github() {
        links.extend([("last", next.and(Some(last))), ("first", previous.and(Some(1)))]);
    } else {
        links.extend([("first", Some(1)), ("last", Some(last))]);
        let optional = |page: Option<usize>| page.map(|page| page.to_string()).unwrap_or_default();
        response = response
            .with("X-Page", page)
            .with("X-Per-Page", size)
            .with("X-Prev-Page", optional(previous))
            .with("X-Next-Page", optional(next))
            .with("X-Total", items.len())
            .with("X-Total-Pages", last);
    }
    let links: Vec<String> = links
        .into_iter()
        .filter_map(|(relation, page)| Some(format!("<{}>; rel=\"{relation}\"", url(state, request, page?))))
        .collect();
    if links.is_empty() {
        response
    } else {
        response.with("Link", links.join(", "))
    }
}

fn url(state: &State, request: &Request, page: usize) -> String {
    // GitHub's links identify the repository by its ID.
    let path = request.path().replacen(
        &format!("/repos/{OWNER}/{REPOSITORY}/"),
        &format!("/repositories/{}/", State::REPOSITORY_ID),
        1,
    );
    let page = format!("page={page}");
    let others = request.raw_query().split('&');
    let mut query: Vec<&str> = others
        .filter(|pair| !pair.is_empty() && !pair.starts_with("page="))
        .collect();
    query.push(&page);
    format!("{}{path}?{}", state.origin, query.join("&"))
}

/// Adds an ETag to a successful read, and turns it into a 304 response if the client has that version.
///
/// The ETag covers only the body. A page can therefore be unchanged although the listing has gained another page.
pub(super) fn conditional(request: &Request, mut response: Response) -> Response {
    if request.method != "GET" || response.status != 200 {
        return response;
    }
    let tag = format!("\"{}\"", hex::encode(&Sha256::digest(&response.body)[..16]));
    let mut known = request.header("if-none-match").unwrap_or_default().split(',');
    if known.any(|known| known.trim().trim_start_matches("W/") == tag) {
        response.status = 304;
        response.body.clear();
        response.headers.retain(|(name, _)| *name != "Content-Type");
    }
    response.with("ETag", format!("W/{tag}"))
}
