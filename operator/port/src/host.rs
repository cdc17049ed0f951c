//! Time and randomness.

use ashlar_addr::DeposedKey;
use async_trait::async_trait;

/// The engine's source of time and randomness. Tests supply fixed values.
#[async_trait]
pub trait HostServices: Send + Sync {
    /// The current time in RFC 3339 format, in UTC with whole seconds (`2026-01-02T03:04:05Z`).
    fn now(&self) -> String;

    /// The current time, in milliseconds since the Unix epoch.
    fn unix_ms(&self) -> u64;

    /// A random UUID, lower case with dashes.
    fn uuid(&self) -> String;

    /// A random key for an object about to be deposed.
    fn deposed_key(&self) -> DeposedKey;

    /// A monotonic clock in milliseconds, for measuring durations.
    fn monotonic_ms(&self) -> u64;

    /// Sleeps for `ms` milliseconds.
    async fn pause(&self, ms: u64);
}
