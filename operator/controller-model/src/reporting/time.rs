//! Durations from a spec and timestamps for a status.

use std::time::Duration;

use ashlar_api::parse_duration;
use jiff::Timestamp;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;

const MAX_DURATION: Duration = Duration::from_secs(8760 * 3600);

/// Parses a duration field. The limits repeat those of the schema, which an older CRD may lack.
pub fn spec_duration(text: &str, default_seconds: u64, min_seconds: u64) -> Duration {
    parse_duration(text)
        .unwrap_or(Duration::from_secs(default_seconds))
        .clamp(Duration::from_secs(min_seconds), MAX_DURATION)
}

/// Truncates to seconds, as the API server does. Otherwise a status would never equal its stored form.
pub fn status_time(time: Timestamp) -> Time {
    Time(Timestamp::from_second(time.as_second()).unwrap_or(time))
}

/// `now + delay`, rounded up to a second so that nothing becomes due early.
pub fn status_time_after(now: Timestamp, delay: Duration) -> Time {
    let rounding = Duration::from_nanos(999_999_999);
    status_time(
        now.checked_add(delay.saturating_add(rounding))
            .unwrap_or(Timestamp::MAX),
    )
}
