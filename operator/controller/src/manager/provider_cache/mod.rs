//! The endpoint from which Jobs receive the operator's providers and schemas, and its client.
//!
//! A Job's Secret has a *ticket*, which consists of *claims* about the run and a key that the operator derives from
//! them. A connection carries one request. The Job first sends the claims, from which the operator derives the key
//! again. From then on, every message has a MAC under that key. For a provider package, the operator sends a manifest
//! of its files, and then the files as raw bytes, which the Job verifies.
//!
//! The protocol is not HTTP or TLS, so that the kernel can send a gigabyte from the page cache without the operator
//! reading or encrypting it. The operator never starts a provider for a Job, and never decodes a Job's schema.
//!
//! `channel` has the messages and their authentication, `client` is the Job's side, `server` is the operator's side, and
//! `transfer` sends the files.

mod channel;
mod client;
mod server;
mod transfer;

use std::sync::Arc;

use anyhow::{Context as _, ensure};
use ashlar_controller_model::run::provider_cache::TicketIssuer;
use ashlar_controller_reconciler::resolve::execution::JobMode;
use ashlar_runner::Settings;
use ashlar_store::kube::OperatorKey;
use kube::Client;
use tokio::task::JoinSet;

pub(super) use self::client::CacheClient;
use self::server::CacheServer;
use super::{args::JobArgs, http::listen};

/// Starts the endpoint if it is enabled. It runs until the returned task is dropped.
pub(super) async fn start(
    args: &JobArgs,
    key: &OperatorKey,
    client: &Client,
    settings: &Settings,
) -> anyhow::Result<Option<(TicketIssuer, JoinSet<()>)>> {
    let (Some(address), Some(host)) = (args.job_provider_cache_address, &args.job_provider_cache_host) else {
        return Ok(None);
    };
    ensure!(
        args.jobs != JobMode::Disabled,
        "--job-provider-cache-address needs Jobs; set --jobs"
    );

    let listener = listen(address)
        .await
        .with_context(|| format!("failed to listen on {address}; check --job-provider-cache-address"))?;
    let tickets = TicketIssuer {
        host: host.clone(),
        port: listener.local_addr()?.port(),
        // `provider-cache` is not a valid UID, so no Workspace has the same key.
        key: *key.workspace("provider-cache").hash_key(),
    };
    let server = CacheServer {
        tickets: tickets.clone(),
        client: client.clone(),
        installer: settings.installer.clone(),
        allowed: settings.allowed_providers.clone(),
        schemas: settings.schemas.clone(),
        slots: Default::default(),
    };

    let mut task = JoinSet::new();
    task.spawn(Arc::new(server).serve(listener));
    Ok(Some((tickets, task)))
}

#[cfg(test)]
mod tests;
