//! Sends spans to an OpenTelemetry collector over HTTP. A failed export is logged and not repeated.

use std::time::Duration;

use anyhow::{Context as _, ensure};
use reqwest::{Client, Url, header::CONTENT_TYPE, redirect::Policy};
use tokio::{
    sync::{mpsc, oneshot},
    task::JoinHandle,
    time::{sleep, timeout},
};

use crate::telemetry::otlp::{TraceSpan, export_request};

const MAX_QUEUED_SPANS: usize = 8192;
const MAX_BATCH_SPANS: usize = 512;
/// How long spans accumulate after a batch that was not full.
const BATCH_DELAY: Duration = Duration::from_millis(250);
/// Limits each request, and the export of the remaining spans at shutdown.
const EXPORT_TIMEOUT: Duration = Duration::from_secs(5);

pub(super) struct TraceExporter {
    pub(super) spans: mpsc::Sender<TraceSpan>,
    stop: oneshot::Sender<()>,
    task: JoinHandle<()>,
}

impl TraceExporter {
    pub(super) fn start(endpoint: &str) -> anyhow::Result<Self> {
        let url = traces_url(endpoint)?;
        // This fails only if a provider is already installed.
        drop(rustls::crypto::ring::default_provider().install_default());
        let client = Client::builder()
            .timeout(EXPORT_TIMEOUT)
            .redirect(Policy::none())
            .build()
            .context("failed to create the client for --otlp-endpoint")?;
        let (spans, queue) = mpsc::channel(MAX_QUEUED_SPANS);
        let (stop, stopped) = oneshot::channel();
        let task = tokio::spawn(export(client, url, queue, stopped));
        Ok(Self { spans, stop, task })
    }

    /// Exports the spans that are still queued.
    pub(super) async fn close(self) {
        drop(self.stop);
        if timeout(EXPORT_TIMEOUT, self.task).await.is_err() {
            tracing::warn!("timed out exporting the last spans");
        }
    }
}

fn traces_url(endpoint: &str) -> anyhow::Result<Url> {
    let url = Url::parse(&format!("{}/v1/traces", endpoint.trim_end_matches('/')))
        .ok()
        .filter(|url| matches!(url.scheme(), "http" | "https"))
        .context("--otlp-endpoint must be an http or https URL, such as http://collector:4318")?;
    // Jobs receive the endpoint, so tenants can read it.
    ensure!(
        url.username().is_empty() && url.password().is_none() && url.query().is_none(),
        "--otlp-endpoint must not contain credentials or a query; let a collector authenticate to the backend"
    );
    Ok(url)
}

async fn export(
    client: Client,
    url: Url,
    mut queue: mpsc::Receiver<TraceSpan>,
    mut stopped: oneshot::Receiver<()>,
) {
    let mut is_failing = false;
    loop {
        let mut batch = Vec::new();
        // Queued spans take precedence over the signal to stop.
        tokio::select! {
            biased;
            1.. = queue.recv_many(&mut batch, MAX_BATCH_SPANS) => {}
            _ = &mut stopped => return,
        }
        let request = client
            .post(url.clone())
            .header(CONTENT_TYPE, "application/json")
            .body(export_request(&batch).to_string());
        let result = send(request).await;
        if let Err(error) = &result
            && !is_failing
        {
            tracing::warn!(
                error = format!("{error:#}"),
                "failed to export spans; they are dropped until the collector recovers"
            );
        }
        is_failing = result.is_err();
        if batch.len() < MAX_BATCH_SPANS {
            sleep(BATCH_DELAY).await;
        }
    }
}

async fn send(request: reqwest::RequestBuilder) -> anyhow::Result<()> {
    let status = request.send().await?.status();
    ensure!(status.is_success(), "the collector responded with {status}");
    Ok(())
}
