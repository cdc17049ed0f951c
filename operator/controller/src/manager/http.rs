//! The operator's HTTP endpoints: the kubelet's probes and Prometheus metrics. Object names are the only tenant data
//! that they expose.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::{Ipv4Addr, Ipv6Addr, SocketAddr},
    sync::Arc,
    time::Duration,
};

use anyhow::Context as _;
use ashlar_controller_integrations::repository::webhook::MAX_BODY_BYTES;
use ashlar_controller_telemetry::metrics::{CONTENT_TYPE, Metrics};
use axum::{
    Router,
    http::{StatusCode, header},
    routing::get,
};
use parking_lot::Mutex;
use tokio::{net::TcpListener, task::JoinSet};

const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// The state of the readiness probe. It holds the namespaces whose Workspaces have not been listed yet; `None` stands
/// for the whole cluster.
///
/// A successful list proves that the settings, the CRD and the RBAC rules work. The operator then stays ready, because taking it out
/// of service would not help during an API server outage.
pub(super) struct Readiness(Mutex<BTreeSet<Option<String>>>);

impl Readiness {
    pub(super) fn new(namespaces: impl IntoIterator<Item = Option<String>>) -> Arc<Self> {
        Arc::new(Self(Mutex::new(namespaces.into_iter().collect())))
    }

    pub(super) fn listed(&self, namespace: &Option<String>) {
        self.0.lock().remove(namespace);
    }

    pub(super) fn is_listed(&self, namespace: &Option<String>) -> bool {
        !self.0.lock().contains(namespace)
    }

    /// Waits until the Workspaces of this namespace are listed.
    pub(super) async fn wait_for(&self, namespace: &Option<String>) {
        while !self.is_listed(namespace) {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// Waits until all Workspaces are listed.
    pub(super) async fn wait(&self) {
        while !self.is_ready() {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    fn is_ready(&self) -> bool {
        self.0.lock().is_empty()
    }

    fn response(&self) -> (StatusCode, &'static str) {
        if self.is_ready() {
            (StatusCode::OK, "ok")
        } else {
            (
                StatusCode::SERVICE_UNAVAILABLE,
                "Workspaces have not been listed yet; see the log",
            )
        }
    }
}

pub(super) fn probes(readiness: Arc<Readiness>) -> Router {
    Router::new()
        .route("/healthz", get(|| async { "ok" }))
        .route("/readyz", get(move || async move { readiness.response() }))
}

pub(super) fn metrics(metrics: Arc<Metrics>) -> Router {
    let headers = [
        (header::CONTENT_TYPE, CONTENT_TYPE),
        (header::CONNECTION, "close"),
    ];
    let page = move || async move {
        (
            headers,
            metrics.encode().map_err(|_| StatusCode::INTERNAL_SERVER_ERROR),
        )
    };
    Router::new().route("/metrics", get(page))
}

/// Serves each router that has an address, until the result is dropped. Routers with the same port share the first one's address.
pub(super) async fn serve(
    endpoints: impl IntoIterator<Item = (Option<SocketAddr>, Router)>,
) -> anyhow::Result<JoinSet<()>> {
    let mut by_port = BTreeMap::new();
    for (address, router) in endpoints {
        let Some(address) = address else { continue };
        let (_, merged) = by_port.entry(address.port()).or_insert((address, Router::new()));
        *merged = std::mem::take(merged).merge(router);
    }

    let mut servers = JoinSet::new();
    for (address, router) in by_port.into_values() {
        let listener = listen(address).await.with_context(|| {
            format!("failed to listen on {address}; check --health-address, --metrics-address and --webhook-address")
        })?;
        servers.spawn(ashlar_server::serve(listener, router, MAX_BODY_BYTES));
    }
    Ok(servers)
}

pub(super) async fn listen(address: SocketAddr) -> std::io::Result<TcpListener> {
    match TcpListener::bind(address).await {
        // The node may have IPv6 disabled, so `[::]` falls back to `0.0.0.0`.
        Err(_) if address.ip() == Ipv6Addr::UNSPECIFIED => {
            TcpListener::bind((Ipv4Addr::UNSPECIFIED, address.port())).await
        }
        bound => bound,
    }
}
