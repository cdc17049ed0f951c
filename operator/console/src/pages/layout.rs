//! The frame around every page, and the page that explains an error.

use ashlar_api::ConsoleUrl;
use askama::Template;
use axum::{
    body::to_bytes,
    extract::{RawQuery, Request},
    http::StatusCode,
    middleware::Next,
    response::{Html, IntoResponse, Redirect, Response},
};

use super::{assets, events::Topic};
use crate::{
    auth::Visitor,
    problem::{Problem, Result},
};

/// The size limit of the text with which an axum extractor rejects a request.
const MAX_REJECTION_BYTES: usize = 4096;
/// The path and label of each page in the navigation.
const SECTIONS: [(&str, &str); 5] = [
    ("/", "Inbox"),
    ("/workspaces", "Workspaces"),
    ("/activity", "Activity"),
    ("/graph", "Dependencies"),
    ("/drift", "Drift"),
];

#[derive(Default)]
pub(super) struct Layout {
    pub(super) title: String,
    /// The path of the current section.
    pub(super) section: &'static str,
    pub(super) visitor: Option<Visitor>,
    /// The query string that the navigation links carry, so that the selected namespace stays selected.
    pub(super) query: String,
    /// The address of the page's event stream.
    pub(super) events: Option<String>,
    pub(super) urls: ConsoleUrl,
}

impl Layout {
    pub(super) fn new(
        visitor: &Visitor,
        section: &'static str,
        title: impl Into<String>,
        topic: &Topic,
    ) -> Self {
        Self {
            title: title.into(),
            section,
            visitor: Some(visitor.clone()),
            events: Some(link("/events", topic)),
            ..Self::default()
        }
    }

    pub(super) fn sections(&self) -> [(&'static str, &'static str); 5] {
        SECTIONS
    }

    pub(super) fn version(&self) -> &str {
        &assets::VERSION
    }

    pub(super) fn csrf(&self) -> &str {
        self.visitor.as_ref().map_or("", |visitor| &visitor.csrf)
    }
}

/// `path` with a query.
pub(super) fn link(path: &str, query: &impl serde::Serialize) -> String {
    match serde_urlencoded::to_string(query).unwrap_or_default() {
        query if query.is_empty() => path.to_owned(),
        query => format!("{path}?{query}"),
    }
}

/// Redirects to `path`, with the query of the request.
pub(super) fn redirect(path: &str, RawQuery(query): RawQuery) -> Redirect {
    match query {
        Some(query) => Redirect::to(&format!("{path}?{query}")),
        None => Redirect::to(path),
    }
}

pub(super) fn render(page: impl Template) -> Result<Response> {
    Ok(Html(page.render().map_err(anyhow::Error::new)?).into_response())
}

#[derive(Template)]
#[template(path = "problem.html")]
struct ProblemPage {
    layout: Layout,
    problem: Problem,
}

/// The middleware that renders the error page for a response that carries a [`Problem`].
pub(crate) async fn explain_problem(request: Request, next: Next) -> Response {
    let (mut head, body) = next.run(request).await.into_parts();
    let problem = match head.extensions.remove::<Problem>() {
        Some(problem) => problem,
        // An extractor rejects a malformed query or form with plain text.
        None if [StatusCode::BAD_REQUEST, StatusCode::UNPROCESSABLE_ENTITY].contains(&head.status) => {
            let cause = to_bytes(body, MAX_REJECTION_BYTES).await.unwrap_or_default();
            Problem::invalid(String::from_utf8_lossy(&cause))
        }
        None => return Response::from_parts(head, body),
    };

    if problem.status.is_server_error() {
        tracing::warn!(error = problem.message, "a request failed");
    }

    let layout = Layout {
        title: problem.title.to_owned(),
        visitor: head.extensions.remove(),
        ..Layout::default()
    };
    head.headers.remove("content-length");
    head.headers.remove("content-type");
    let page = ProblemPage { layout, problem }.render().unwrap_or_default();
    (head, Html(page)).into_response()
}
