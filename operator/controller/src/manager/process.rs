//! Process-wide resources of the operator and of a Job: API clients, termination signals, the clock and the heap.

use std::{path::Path, time::Duration};

use anyhow::anyhow;
use ashlar_clock::{OffsetError, OffsetFile};
use ashlar_controller_model::reporting::message::format_errors;
use ashlar_diag::Diags;
use ashlar_store::kube::{request_client, watch_client};
use kube::{Client, Config};
use tokio::{
    signal::unix::{SignalKind, signal},
    sync::watch,
};

const TRIM_INTERVAL: Duration = Duration::from_secs(10);

/// Returns a client for requests, which time out, and one for watches, which can be silent for a long time.
pub(super) fn clients(config: Config) -> anyhow::Result<(Client, Client)> {
    Ok((request_client(config.clone())?, watch_client(config)?))
}

/// Becomes true on the first termination signal.
pub(super) fn shutdown_signal() -> std::io::Result<watch::Receiver<bool>> {
    let mut terminate = signal(SignalKind::terminate())?;
    let mut interrupt = signal(SignalKind::interrupt())?;
    let (sender, receiver) = watch::channel(false);
    tokio::spawn(async move {
        tokio::select! {
            _ = terminate.recv() => {}
            _ = interrupt.recv() => {}
        }
        sender.send_replace(true);
    });
    Ok(receiver)
}

/// Advances the clock as a test requests in the file at `path`, for the life of the process.
pub(super) fn follow_test_clock(path: &Path) -> Result<(), OffsetError> {
    let file = OffsetFile::open(path)?;
    tracing::warn!(
        "--test-clock is set, so locks and approvals can expire early; do not use it outside of tests"
    );

    tokio::spawn(async move {
        let error = anyhow!(file.follow().await);
        tracing::error!("the clock can no longer be advanced: {error:#}");
    });
    Ok(())
}

/// Returns the memory of finished runs to the operating system. Never returns.
pub(super) async fn release_free_memory() {
    loop {
        tokio::time::sleep(TRIM_INTERVAL).await;
        let _ = tokio::task::spawn_blocking(ashlar_heap::trim).await;
    }
}

pub(super) fn store_error(diags: Diags) -> anyhow::Error {
    anyhow!(format_errors(&diags))
}
