//! Posts spans and events as JSON in the background. A failed request is logged and not repeated.

use std::time::Duration;

use anyhow::{Context as _, ensure};
use ashlar_controller_telemetry::otlp::{TraceSpan, export_request};
use reqwest::{Client, Url, header::CONTENT_TYPE, redirect::Policy};
use serde_json::Value;
use tokio::{
    sync::{mpsc, oneshot},
    task::JoinHandle,
    time::{sleep, timeout},
};

const MAX_QUEUED_ITEMS: usize = 8192;
/// How long items accumulate after a batch that was not full.
const BATCH_DELAY: Duration = Duration::from_millis(250);
/// Limits each request, and the export of the remaining items at shutdown.
const EXPORT_TIMEOUT: Duration = Duration::from_secs(5);

/// A background task that posts the items sent to its `queue`.
pub(super) struct Exporter<T> {
    pub(super) queue: mpsc::Sender<T>,
    flag: &'static str,
    stop: oneshot::Sender<()>,
    task: JoinHandle<()>,
}

struct Destination<T> {
    /// The flag that sets the URL, for messages.
    flag: &'static str,
    url: Url,
    max_batch: usize,
    encode: fn(&[T]) -> String,
}

impl Exporter<TraceSpan> {
    /// Exports to an OpenTelemetry collector.
    pub(super) fn traces(endpoint: &str) -> anyhow::Result<Self> {
        let flag = "--otlp-endpoint";
        let url = format!("{}/v1/traces", endpoint.trim_end_matches('/'));
        Self::start(Destination {
            flag,
            url: parse_url(flag, &url, "http://collector:4318")?,
            max_batch: 512,
            encode: |spans| export_request(spans).to_string(),
        })
    }
}

impl Exporter<Value> {
    /// Exports to Flux's notification-controller, which takes one event per request.
    pub(super) fn events(address: &str) -> anyhow::Result<Self> {
        let flag = "--events-address";
        Self::start(Destination {
            flag,
            url: parse_url(flag, address, "http://notification-controller.flux-system.svc")?,
            max_batch: 1,
            encode: |events| events.iter().map(Value::to_string).collect(),
        })
    }
}

impl<T: Send + 'static> Exporter<T> {
    fn start(destination: Destination<T>) -> anyhow::Result<Self> {
        let flag = destination.flag;
        // This fails only if a cryptography provider is already installed.
        ashlar_net::tls::install_crypto_provider();
        let client = Client::builder()
            .user_agent("ashlar")
            .timeout(EXPORT_TIMEOUT)
            .redirect(Policy::none())
            .build()
            .with_context(|| format!("failed to create the client for {flag}"))?;

        let (queue, items) = mpsc::channel(MAX_QUEUED_ITEMS);
        let (stop, stopped) = oneshot::channel();
        let task = tokio::spawn(export(client, destination, items, stopped));
        Ok(Self {
            queue,
            flag,
            stop,
            task,
        })
    }

    /// Exports the items that are still queued.
    pub(super) async fn close(self) {
        drop(self.stop);
        if timeout(EXPORT_TIMEOUT, self.task).await.is_err() {
            tracing::warn!("timed out sending the remaining data to {}", self.flag);
        }
    }
}

fn parse_url(flag: &str, text: &str, example: &str) -> anyhow::Result<Url> {
    let url = Url::parse(text)
        .ok()
        .filter(|url| matches!(url.scheme(), "http" | "https"))
        .with_context(|| format!("{flag} must be an http or https URL, such as {example}"))?;

    // The URL must contain no secret: it is logged, and the collector's URL is passed to Jobs.
    ensure!(
        url.username().is_empty() && url.password().is_none() && url.query().is_none(),
        "{flag} must not contain credentials or a query; use a receiver in the cluster that authenticates to the backend"
    );
    Ok(url)
}

async fn export<T>(
    client: Client,
    destination: Destination<T>,
    mut items: mpsc::Receiver<T>,
    mut stopped: oneshot::Receiver<()>,
) {
    let mut is_failing = false;
    loop {
        let mut batch = Vec::new();
        // Queued items take precedence over the signal to stop. The pattern `1..` disables the first branch if it
        // receives no item, which means that the channel is closed.
        tokio::select! {
            biased;
            1.. = items.recv_many(&mut batch, destination.max_batch) => {}
            _ = &mut stopped => return,
        }

        let request = client
            .post(destination.url.clone())
            .header(CONTENT_TYPE, "application/json")
            .body((destination.encode)(&batch));
        let result = send(request).await;
        // Only the first of consecutive failures is logged.
        if let Err(error) = &result
            && !is_failing
        {
            tracing::warn!(
                error = format!("{error:#}"),
                "failed to send to {}; data is dropped until the receiver recovers",
                destination.flag
            );
        }
        is_failing = result.is_err();

        if batch.len() < destination.max_batch {
            sleep(BATCH_DELAY).await;
        }
    }
}

async fn send(request: reqwest::RequestBuilder) -> anyhow::Result<()> {
    let status = request.send().await?.status();
    ensure!(status.is_success(), "the receiver responded with {status}");
    Ok(())
}
