//! Times as the duration since the Unix epoch, and their text forms.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

const DAY: u64 = 86_400;

pub(crate) fn now() -> Duration {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default()
}

/// Whole seconds, rounded up.
pub(crate) fn seconds(duration: Duration) -> u64 {
    duration.as_secs() + u64::from(duration.subsec_nanos() > 0)
}

/// RFC 3339 with whole seconds, as on GitHub.
pub(crate) fn in_seconds(time: Duration) -> String {
    let (year, month, day) = date(time);
    format!("{year}-{month:02}-{day:02}T{}Z", time_of_day(time))
}

/// RFC 3339 with milliseconds, as on GitLab.
pub(crate) fn in_milliseconds(time: Duration) -> String {
    in_seconds(time).replace('Z', &format!(".{:03}Z", time.subsec_millis()))
}

/// The format of the `Date` header.
pub(crate) fn http_date(time: Duration) -> String {
    const WEEKDAYS: [&str; 7] = ["Thu", "Fri", "Sat", "Sun", "Mon", "Tue", "Wed"];
    const MONTHS: [&str; 12] = [
        "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec",
    ];
    let (year, month, day) = date(time);
    let weekday = WEEKDAYS[(time.as_secs() / DAY % 7) as usize];
    format!(
        "{weekday}, {day:02} {} {year} {} GMT",
        MONTHS[month - 1],
        time_of_day(time)
    )
}

fn time_of_day(time: Duration) -> String {
    let second = time.as_secs() % DAY;
    format!("{:02}:{:02}:{:02}", second / 3600, second / 60 % 60, second % 60)
}

/// The year, month and day.
fn date(time: Duration) -> (u64, usize, u64) {
    let (mut year, mut days) = (1970_u64, time.as_secs() / DAY);
    loop {
        let is_leap = year.is_multiple_of(4) && (!year.is_multiple_of(100) || year.is_multiple_of(400));
        let lengths = [
            31,
            28 + u64::from(is_leap),
            31,
            30,
            31,
            30,
            31,
            31,
            30,
            31,
            30,
            31,
        ];
        for (month, length) in (1..).zip(lengths) {
            if days < length {
                return (year, month, days + 1);
            }
            days -= length;
        }
        year += 1;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_leap_day_is_formatted() {
        let time = Duration::from_millis(1_709_251_199_050);
        assert_eq!(in_seconds(time), "2024-02-29T23:59:59Z");
        assert_eq!(in_milliseconds(time), "2024-02-29T23:59:59.050Z");
        assert_eq!(http_date(time), "Thu, 29 Feb 2024 23:59:59 GMT");
        assert_eq!(
            in_seconds(Duration::from_secs(seconds(time))),
            "2024-03-01T00:00:00Z"
        );
    }
}
