//! Starts the local console, and combines the routes of both kinds.

use std::{net::Ipv4Addr, sync::Arc};

use anyhow::Context;
use axum::{
    Router,
    middleware::{from_fn, from_fn_with_state},
    routing::get,
};
use kube::Client;
use tokio::net::TcpListener;

use crate::{
    auth::{self, Authenticator, guard, local::Local, peer::OwnUserListener},
    pages::{self, Console},
};

/// The port of the local console, unless it is in use. A fixed port keeps bookmarks valid.
const DEFAULT_PORT: u16 = 8470;

/// A console for one user, which listens on loopback.
pub struct LocalConsole(Arc<Local>);

impl LocalConsole {
    /// Checks the client's credentials, and returns the console with the future that serves it.
    pub async fn bind(
        client: Client,
        port: Option<u16>,
    ) -> anyhow::Result<(Self, impl Future<Output = anyhow::Result<()>>)> {
        let bind = |port| TcpListener::bind((Ipv4Addr::LOCALHOST, port));
        let listener = match bind(port.unwrap_or(DEFAULT_PORT)).await {
            Err(_) if port.is_none() => bind(0).await,
            bound => bound,
        };
        let listener = listener.context("Failed to listen on 127.0.0.1; choose another --port")?;

        let console = Console::new(Vec::new(), Some(client.default_namespace().to_owned()));
        let local = Arc::new(Local::new(client, listener.local_addr()?.port()).await?);
        let router = router(Authenticator::Local(local.clone()), console);
        Ok((Self(local), async {
            Ok(axum::serve(OwnUserListener(listener), router).await?)
        }))
    }

    /// Returns a URL that signs in one browser. Earlier links stop working.
    pub fn new_link(&self) -> String {
        self.0.new_link()
    }
}

/// Combines the routes and the middleware. A layer wraps only the routes above it, and a request passes the layers from the
/// last to the first.
pub(crate) fn router(authenticator: Authenticator, console: Console) -> Router {
    pages::router(console)
        .merge(auth::sign_out_route(&authenticator))
        .layer(from_fn_with_state(authenticator.clone(), auth::require_session))
        .merge(auth::sign_in_routes(&authenticator))
        .merge(pages::assets::router())
        .layer(from_fn(pages::explain_problem))
        .layer(from_fn_with_state(
            authenticator.origin().to_owned(),
            guard::check_request,
        ))
        .route("/healthz", get(async || "ok"))
}
