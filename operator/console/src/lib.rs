//! The web console: pages that the server renders, plain forms, and one event stream for each open page.
//!
//! [`LocalConsole`] serves it with a user's kubeconfig, and `serve_hosted`, of the feature `hosted`, with OIDC sign-in.
//!
//! # Modules
//!
//! Imports point downward in this list.
//!
//! - `hosted_server`, `server`: listening, and the order of the layers around a page.
//! - `pages`: the routes and their templates.
//! - `auth`: sign-in, cookies, and the checks of a request's origin.
//! - `cluster`: requests with the user's permissions, watches and caches.
//! - `model`: summaries, filters, the entries of a diff and the graph's layout. Pure.
//! - `args`, `problem`: the flags, and the errors that a user sees.
//!
//! # Invariants
//!
//! - A page reaches the cluster only through the user's `Access`. Every request has the user's credentials, or follows a
//!   SubjectAccessReview for the user. Cached data is read only after a check of the user's permission.
//! - Pages present what the operator's gate reports, through `ashlar_status`, and have no rules of their own.
//! - A decision names the digest that its form was rendered with. No script changes a form's fields.
//! - Templates escape every value, and none is marked as safe.
//!
//! `docs/console.md` lists the access rules; add each new one there. `cargo xtask tidy` requires a test for every rule, route and
//! variant of `Credentials`. To test a page, run `e2e/tests/scenarios/console` in Chromium, and look at `cargo xtask screenshots`.

#![cfg_attr(
    not(feature = "hosted"),
    expect(dead_code, reason = "both consoles share the cookies and the cluster access")
)]

#[cfg(feature = "hosted")]
mod args;
mod auth;
mod cluster;
#[cfg(feature = "hosted")]
mod hosted_server;
mod model;
mod pages;
mod problem;
mod server;

#[cfg(feature = "hosted")]
pub use args::HostedArgs;
#[cfg(feature = "hosted")]
pub use hosted_server::serve_hosted;
pub use server::LocalConsole;
