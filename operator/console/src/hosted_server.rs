//! Starts the hosted console.

use std::{
    net::{Ipv4Addr, Ipv6Addr},
    sync::Arc,
};

use anyhow::Context;
use kube::{Config, config::AuthInfo};
use tokio::{
    net::TcpListener,
    signal::unix::{SignalKind, signal},
};

use crate::{
    args::HostedArgs,
    auth::{Authenticator, hosted::Hosted},
    pages::Console,
    server::router,
};

/// The limit for a request's body. It is above the limit for a form, so that a form that is too large gets an error page.
const MAX_BODY_BYTES: usize = 256 << 10;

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
