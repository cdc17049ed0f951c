//! The operator's clock: the system's time, plus an offset that only tests set.
//!
//! Schedules, expiry times and the ages of cached results use this clock, so a test can let hours pass in the binary that
//! is shipped.
//!
//! Two things use the system's clock instead. One is the timeout of a request or run, so that advancing this clock
//! interrupts no work. The other is the validity of credentials, because another system verifies them with the real time.
//!
//! - [`now`] is the time of day, and [`Instant`] is the monotonic time.
//! - [`sleep`] and [`sleep_until`] end early if the clock is advanced.
//! - [`OffsetFile`] advances the clock, and [`advances`] reports that.

mod instant;
mod offset;
mod offset_file;

use std::time::Duration;

use futures::{Stream, stream};
use jiff::Timestamp;

pub use self::instant::Instant;
use self::offset::OFFSET;
pub use self::offset_file::{OffsetError, OffsetFile};

/// The current time.
pub fn now() -> Timestamp {
    Timestamp::now()
        .checked_add(OFFSET.get())
        .unwrap_or(Timestamp::MAX)
}

/// Waits until `duration` has passed on this clock.
pub async fn sleep(duration: Duration) {
    match Instant::now().checked_add(duration) {
        Some(deadline) => sleep_until(deadline).await,
        None => std::future::pending().await,
    }
}

/// Waits until this clock reaches `deadline`.
pub async fn sleep_until(deadline: Instant) {
    OFFSET.sleep_until(deadline.0).await;
}

/// Yields whenever the clock is advanced. The timers inside a library do not follow this clock, so code that relies on
/// them can use this stream to wake up.
pub fn advances() -> impl Stream<Item = ()> + Send + Sync {
    stream::unfold(OFFSET.subscribe(), |mut offset| async {
        offset.changed().await.ok()?;
        Some(((), offset))
    })
}
