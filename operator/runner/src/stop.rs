//! Cancels a future when a run is stopped.

use std::time::Duration;

use ashlar_port::StopFlag;

const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// Waits for `work`, or drops it and returns `None` once `stop` is set. `work` must be safe to cancel.
pub async fn until_stopped<T>(stop: &StopFlag, work: impl Future<Output = T>) -> Option<T> {
    tokio::pin!(work);
    loop {
        tokio::select! {
            result = &mut work => return Some(result),
            () = tokio::time::sleep(POLL_INTERVAL) => if stop.is_set() { return None },
        }
    }
}
