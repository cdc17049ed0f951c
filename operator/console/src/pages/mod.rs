//! The routes. Each handler reads with the visitor's permissions and fills a template.
//!
//! | Module | Purpose |
//! |---|---|
//! | `fleet`, `activity` | The pages about many Workspaces, and about their Runs |
//! | `workspace`, `actions` | The tabs and the buttons of one Workspace |
//! | `review` | One plan, and the form that approves or rejects it |
//! | `run`, `pull_request` | One Run, and the previews of one pull request |
//! | `checks` | The output of checks, for `review` and `run` |
//! | `events` | The stream that makes an open page update itself |
//! | `scope` | The namespaces that a list covers |
//! | `state` | What all requests share, and the parameters of a route |
//! | `layout`, `paging`, `tone`, `escaper`, `assets` | What all templates use: the frame, page links, colors, escaping and files |

mod actions;
mod activity;
pub(crate) mod assets;
mod checks;
pub(crate) mod escaper;
mod events;
mod fleet;
mod layout;
mod paging;
mod pull_request;
mod review;
mod run;
mod scope;
mod state;
mod tone;
mod workspace;

use axum::{
    Router,
    routing::{get, post},
};

pub(crate) use self::{layout::explain_problem, state::Console};
use crate::problem::Problem;

/// The routes that need a session. `ashlar_api::ConsoleUrl` builds links to these paths, so the two must agree.
pub(crate) fn router(console: Console) -> Router {
    let workspace = Router::new()
        .route("/", get(workspace::overview))
        .route("/runs", get(workspace::runs))
        .route("/failed-apply", get(workspace::failed_apply))
        .route("/resources", get(workspace::resources))
        .route("/outputs", get(workspace::outputs))
        .route("/pull-requests", get(workspace::pull_requests))
        .route("/plan", get(review::latest))
        .route("/plans/{digest}", get(review::page))
        .route("/plans/{digest}/text", get(review::text))
        .route("/decision", post(review::decide))
        .route("/action", post(actions::perform));

    Router::new()
        .route("/", get(fleet::inbox))
        .route("/workspaces", get(fleet::workspaces))
        .route("/activity", get(activity::page))
        .route("/graph", get(fleet::graph))
        .route("/drift", get(fleet::drift))
        .route("/events", get(events::stream))
        .route("/namespaces/{namespace}/runs/{name}", get(run::page))
        .route(
            "/namespaces/{namespace}/pull-requests/{name}",
            get(pull_request::page),
        )
        .nest("/namespaces/{namespace}/workspaces/{name}", workspace)
        .fallback(async || Problem::not_found("The console has no page at this address."))
        .with_state(console.into())
}
