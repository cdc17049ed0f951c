//! How far the clock is ahead of the system's.

use std::sync::LazyLock;
use std::time::Duration;

use tokio::sync::watch;
use tokio::time::{Instant, timeout};

/// The offset of this process.
pub(crate) static OFFSET: LazyLock<Offset> = LazyLock::new(Offset::default);

/// The time by which the clock is ahead. It starts at zero, and never decreases.
#[derive(Default)]
pub(crate) struct Offset(watch::Sender<Duration>);

impl Offset {
    pub(crate) fn get(&self) -> Duration {
        *self.0.borrow()
    }

    pub(crate) fn subscribe(&self) -> watch::Receiver<Duration> {
        self.0.subscribe()
    }

    /// Sets the offset if `offset` is larger than the current one, and returns whether it was.
    pub(crate) fn raise(&self, offset: Duration) -> bool {
        self.0.send_if_modified(|current| {
            let is_larger = offset > *current;
            if is_larger {
                *current = offset;
            }
            is_larger
        })
    }

    pub(crate) fn instant(&self) -> Instant {
        Instant::now() + self.get()
    }

    pub(crate) async fn sleep_until(&self, deadline: Instant) {
        let mut advances = self.subscribe();
        loop {
            let remaining = deadline.saturating_duration_since(self.instant());
            // A timeout means that the deadline has passed. After an advance, the remaining time is computed again.
            if timeout(remaining, advances.changed()).await.is_err() {
                return;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOUR: Duration = Duration::from_secs(3600);

    /// The system's time that a sleep of three hours takes, if the clock is advanced after the first hour.
    async fn time_of_sleep(advance: Duration) -> Duration {
        let offset = Offset::default();
        let start = Instant::now();
        let raise = async {
            tokio::time::sleep(HOUR).await;
            offset.raise(advance);
        };

        tokio::join!(offset.sleep_until(offset.instant() + 3 * HOUR), raise);
        start.elapsed()
    }

    #[tokio::test(start_paused = true)]
    async fn an_advance_shortens_a_sleep() {
        assert_eq!(time_of_sleep(Duration::ZERO).await, 3 * HOUR);
        assert_eq!(time_of_sleep(HOUR).await, 2 * HOUR);
        assert_eq!(time_of_sleep(24 * HOUR).await, HOUR);
    }

    #[test]
    fn the_clock_never_goes_back() {
        let offset = Offset::default();
        assert!(offset.raise(2 * HOUR));
        assert!(!offset.raise(HOUR));
        assert_eq!(offset.get(), 2 * HOUR);
    }
}
