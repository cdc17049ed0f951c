//! Runs a step of a plan until it finishes, the run is cancelled, or `spec.timeout` expires.

use ashlar_api::Reason;
use ashlar_controller_model::run::result::RunError;
use ashlar_runner::until_stopped;
use jiff::SignedDuration;
use tokio::time::{Instant, timeout_at};

use crate::run::context::session::{RunSession, run_blocking};

/// Blocks the thread until `work` finishes. Drops it if the run is cancelled or `deadline` passes.
pub(super) fn run_until<T>(
    session: &RunSession,
    deadline: Instant,
    work: impl Future<Output = Result<T, RunError>>,
) -> Result<T, RunError> {
    let stop = &session.handle.stop;
    let Some(timed) = run_blocking(until_stopped(stop, timeout_at(deadline, work))) else {
        return Err(cancelled());
    };
    let Ok(result) = timed else {
        return Err(timed_out(session));
    };

    // A cancellation can itself make the work fail.
    if result.is_err() && stop.is_set() {
        return Err(cancelled());
    }
    result
}

fn cancelled() -> RunError {
    RunError::Cancelled("Planning was cancelled.".to_owned())
}

fn timed_out(session: &RunSession) -> RunError {
    let timeout = SignedDuration::try_from(session.timeout).unwrap_or_default();
    let message = format!("Planning did not finish within spec.timeout ({timeout:#}) and will be retried.");
    RunError::failed(Reason::PlanFailed, message)
}
