//! Stops an apply that exceeds `spec.timeout`, and aborts one that then cannot save its state.

use std::{sync::Arc, time::Duration};

use ashlar_api::Reason;
use ashlar_controller_model::run::result::RunError;
use ashlar_port::StopFlag;
use ashlar_runner::until_stopped;

use crate::run::context::handle::RunHandle;

/// How long a cancelled apply keeps trying to save the state. The store itself gives up much earlier.
const ABORT_AFTER: Duration = Duration::from_secs(1800);

/// Stops the run after `timeout`. No further operation then starts, and those in progress finish and are recorded.
pub(super) async fn stop_after(timeout: Duration, handle: Arc<RunHandle>) {
    tokio::time::sleep(timeout).await;
    handle.time_out();
}

/// Waits for a stop, then for the providers' grace period and [`ABORT_AFTER`], and returns the error that aborts the apply.
pub(super) async fn abort_when_overdue(stop: &StopFlag) -> RunError {
    until_stopped(stop, std::future::pending::<()>()).await;

    let provider_grace = Duration::from_millis(stop.grace().map_or(0, |[_, end_after_ms]| end_after_ms));
    let limit = provider_grace + ABORT_AFTER;
    tokio::time::sleep(limit).await;

    let message = format!(
        "The apply was aborted because the state could not be saved within {} seconds after it was \
         cancelled or timed out. The next run recovers the completed changes from the journal.",
        limit.as_secs()
    );
    RunError::failed(Reason::Interrupted, message)
}
