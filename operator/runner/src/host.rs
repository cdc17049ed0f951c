//! The system's clock and random number generator.

use std::time::{Duration, Instant};

use ashlar_addr::DeposedKey;
use ashlar_port::HostServices;
use async_trait::async_trait;

pub(crate) fn timestamp() -> String {
    ashlar_clock::now().strftime("%Y-%m-%dT%H:%M:%SZ").to_string()
}

/// Supplies the engine with real time and randomness.
pub struct SystemHost {
    start: Instant,
}

impl Default for SystemHost {
    fn default() -> Self {
        Self {
            start: Instant::now(),
        }
    }
}

#[async_trait]
impl HostServices for SystemHost {
    fn now(&self) -> String {
        timestamp()
    }

    /// Returns the real time, and not that of `ashlar_clock`, which tests can advance. The engine compares this time with
    /// times from providers, which use the real clock.
    fn unix_ms(&self) -> u64 {
        u64::try_from(jiff::Timestamp::now().as_millisecond()).unwrap_or_default()
    }

    fn uuid(&self) -> String {
        uuid::Uuid::new_v4().to_string()
    }

    fn deposed_key(&self) -> DeposedKey {
        DeposedKey(rand::random())
    }

    fn monotonic_ms(&self) -> u64 {
        u64::try_from(self.start.elapsed().as_millis()).unwrap_or(u64::MAX)
    }

    async fn pause(&self, ms: u64) {
        tokio::time::sleep(Duration::from_millis(ms)).await;
    }
}
