//! The timing of Lease renewal and expiry.
//!
//! The holder of a Lease measures its duration with a monotonic clock, and stops writing at the end. A client that wants
//! the lock can only compare the renewal time with its own wall clock, which may be ahead of the holder's. Before it takes
//! over, that client therefore also waits to see whether the Lease is renewed.

use std::time::Duration;

use jiff::{SignedDuration, Timestamp};
use k8s_openapi::{api::coordination::v1::LeaseSpec, apimachinery::pkg::apis::meta::v1::MicroTime};

/// How long a Lease lasts without renewal.
pub(super) const LEASE_DURATION: Duration = Duration::from_secs(60);
pub(super) const RENEW_INTERVAL: Duration = Duration::from_secs(15);
/// The delay after a failed renewal or release.
pub(super) const RENEW_RETRY_DELAY: Duration = Duration::from_secs(3);
/// How long an expired Lease must remain unchanged before it is taken over. A live holder renews it sooner.
pub(super) const OBSERVATION_PERIOD: Duration = Duration::from_secs(20);

/// The value of `spec.leaseDurationSeconds`.
pub(super) fn duration_seconds() -> Option<i32> {
    i32::try_from(LEASE_DURATION.as_secs()).ok()
}

pub(super) fn now() -> MicroTime {
    MicroTime(ashlar_clock::now())
}

/// Returns `None` for a Lease that never expires.
pub(super) fn expires_at(spec: &LeaseSpec) -> Option<Timestamp> {
    let renewed = spec.renew_time.as_ref()?.0;
    let duration = SignedDuration::from_secs(i64::from(spec.lease_duration_seconds?));
    renewed.checked_add(duration).ok()
}
