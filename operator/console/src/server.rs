//! Starts the local or the hosted console.

use std::{
    net::{Ipv4Addr, Ipv6Addr},
    sync::Arc,
};

use anyhow::Context;
use axum::{
    Router,
    middleware::{from_fn, from_fn_with_state},
    routing::get,
};
use kube::{Client, Config, config::AuthInfo};
use tokio::{
    net::TcpListener,
    signal::unix::{SignalKind, signal},
};

use crate::{
    args::HostedArgs,
    auth::{self, Authenticator, guard, hosted::Hosted, local::Local, peer::OwnUserListener},
    pages::{self, Console},
};

/// The port of the local console, unless it is in use. A fixed port keeps bookmarks valid.
const DEFAULT_PORT: u16 = 8470;
/// The limit for a request's body. It is above the limit for a form, so that a form that is too large gets an error page.
const MAX_BODY_BYTES: usize = 256 << 10;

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

/// Serves the console until the process receives SIGTERM.
pub async fn serve_hosted(args: HostedArgs) -> anyhow::Result<()> {
    let mut config = match Config::incluster() {
        Ok(config) => config,
        Err(_) => Config::infer().await.context("failed to find the API server")?,
    };
    if !args.read_only {
        // Each request carries the user's token, and nothing else that identifies a caller.
        config.auth_info = AuthInfo::default();
    }

    let hosted = Arc::new(Hosted::new(&args, ashlar_store::kube::request_client(config)?)?);
    tokio::spawn(hosted.clone().check_issuer());

    let listener = match TcpListener::bind(args.address).await {
        // The node may have IPv6 disabled.
        Err(_) if args.address.ip() == Ipv6Addr::UNSPECIFIED => {
            TcpListener::bind((Ipv4Addr::UNSPECIFIED, args.address.port())).await
        }
        bound => bound,
    };
    let listener =
        listener.with_context(|| format!("failed to listen on {}; check --address", args.address))?;

    let router = router(Authenticator::Hosted(hosted), Console::new(args.namespaces, None));
    let mut terminated = signal(SignalKind::terminate())?;
    tracing::info!(address = %args.address, url = args.url.origin(), "serving the console");
    // Event streams never end, so a graceful shutdown would only wait. Browsers reconnect to another replica.
    tokio::select! {
        () = ashlar_server::serve(listener, router, MAX_BODY_BYTES) => Ok(()),
        _ = terminated.recv() => Ok(()),
    }
}

/// Combines the routes and the middleware. A layer wraps only the routes above it, and a request passes the layers from the
/// last to the first.
fn router(authenticator: Authenticator, console: Console) -> Router {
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
