//! Decides whether a list of apply windows lets an apply start.

use std::time::Duration;

use ashlar_api::{ApplyWindow, WindowKind, parse_duration};
use croner::{
    Cron,
    parser::{CronParser, Seconds, Year},
};
use jiff::{Timestamp, tz::TimeZone};

/// Bounds the search for the next opening, which may not exist.
const MAX_STEPS: usize = 64;

/// A time at which no apply may start.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Closure {
    /// The active `Deny` window. `None` if the cause is that no `Allow` window is active.
    pub deny_window: Option<String>,
    /// When applies can start again, if that was found.
    pub opens_at: Option<Timestamp>,
    /// The earliest time at which the result can change.
    pub recheck_at: Timestamp,
}

struct Window<'a> {
    spec: &'a ApplyWindow,
    cron: Cron,
    duration: Duration,
    zone: TimeZone,
}

/// Returns `None` if an apply may start at `now`. Fails if a window is invalid.
pub fn closure(windows: &[ApplyWindow], now: Timestamp) -> Result<Option<Closure>, String> {
    let windows = windows
        .iter()
        .map(|spec| Window::parse(spec).map_err(|error| format!("window {}: {error}", spec.name)))
        .collect::<Result<Vec<_>, _>>()?;
    let Some((deny_window, recheck_at)) = closed_until(&windows, now) else {
        return Ok(None);
    };
    let mut time = recheck_at;
    let opens_at = (0..MAX_STEPS).find_map(|_| match closed_until(&windows, time) {
        None => Some(time),
        Some((_, later)) => {
            time = later;
            None
        }
    });
    Ok(Some(Closure {
        deny_window: deny_window.map(str::to_owned),
        opens_at,
        recheck_at,
    }))
}

/// If no apply may start at `time`, returns the active `Deny` window and a later time before which that cannot change.
fn closed_until<'a>(windows: &[Window<'a>], time: Timestamp) -> Option<(Option<&'a str>, Timestamp)> {
    let of_kind = |kind| windows.iter().filter(move |window| window.spec.kind == kind);
    let denied = of_kind(WindowKind::Deny).find_map(|window| Some((&*window.spec.name, window.active_until(time)?)));
    if let Some((name, end)) = denied {
        return Some((Some(name), end));
    }
    if of_kind(WindowKind::Allow).any(|window| window.active_until(time).is_some()) {
        return None;
    }
    let starts = of_kind(WindowKind::Allow).map(|window| window.start_after(time).unwrap_or(Timestamp::MAX));
    Some((None, starts.min()?))
}

impl<'a> Window<'a> {
    fn parse(spec: &'a ApplyWindow) -> Result<Self, String> {
        let parser = CronParser::builder().seconds(Seconds::Disallowed).year(Year::Disallowed).build();
        let (schedule, zone) = (&spec.schedule, spec.time_zone.as_deref().unwrap_or("UTC"));
        let window = Self {
            spec,
            cron: parser
                .parse(schedule)
                .map_err(|_| format!("schedule {schedule:?} is not a cron expression with five fields, such as \"0 9 * * MON-FRI\""))?,
            duration: parse_duration(&spec.duration).ok_or_else(|| format!("duration {:?} is not a duration, such as 8h", spec.duration))?,
            zone: TimeZone::get(zone).map_err(|_| format!("timeZone {zone:?} is not an IANA time zone, such as Europe/Berlin"))?,
        };
        match window.start_after(Timestamp::UNIX_EPOCH) {
            Some(_) => Ok(window),
            None => Err(format!("schedule {schedule:?} never occurs")),
        }
    }

    fn start_after(&self, time: Timestamp) -> Option<Timestamp> {
        let start = self.cron.find_next_occurrence(&self.whole_second(time)?, false).ok()?;
        Some(start.timestamp())
    }

    /// The end of the latest occurrence, if it contains `time`.
    fn active_until(&self, time: Timestamp) -> Option<Timestamp> {
        let start = self.cron.find_previous_occurrence(&self.whole_second(time)?, true).ok()?;
        start.timestamp().checked_add(self.duration).ok().filter(|end| *end > time)
    }

    fn whole_second(&self, time: Timestamp) -> Option<jiff::Zoned> {
        Some(Timestamp::from_second(time.as_second()).ok()?.to_zoned(self.zone.clone()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn window(kind: WindowKind, schedule: &str, duration: &str) -> ApplyWindow {
        ApplyWindow {
            name: "w".to_owned(),
            kind,
            schedule: schedule.to_owned(),
            duration: duration.to_owned(),
            time_zone: Some("Europe/Berlin".to_owned()),
        }
    }

    #[track_caller]
    fn check(windows: &[ApplyWindow], now: &str, expected: &str) {
        let actual = match closure(windows, now.parse().unwrap()).unwrap() {
            None => "open".to_owned(),
            Some(closure) => closure.opens_at.map_or("closed".to_owned(), |time| time.to_string()),
        };
        assert_eq!(actual, expected);
    }

    #[test]
    fn allow_windows_include_their_start_and_exclude_their_end() {
        let office = [window(WindowKind::Allow, "0 9 * * MON-FRI", "8h")];
        check(&[], "2026-03-27T07:00:00Z", "open");
        check(&office, "2026-03-27T07:59:59.5Z", "2026-03-27T08:00:00Z");
        check(&office, "2026-03-27T08:00:00Z", "open");
        check(&office, "2026-03-27T15:59:59.9Z", "open");
        // Daylight saving time starts on this weekend.
        check(&office, "2026-03-27T16:00:00Z", "2026-03-30T07:00:00Z");
    }

    #[test]
    fn deny_windows_take_precedence() {
        let windows = [window(WindowKind::Allow, "0 9 * * *", "8h"), window(WindowKind::Deny, "0 0 24 12 *", "72h")];
        check(&windows, "2026-12-23T10:00:00Z", "open");
        check(&windows, "2026-12-25T10:00:00Z", "2026-12-27T08:00:00Z");
        check(&windows[1..], "2026-12-25T10:00:00Z", "2026-12-26T23:00:00Z");
        check(&[window(WindowKind::Deny, "* * * * *", "1h")], "2026-12-25T10:00:00Z", "closed");
    }

    #[test]
    fn invalid_windows_are_errors() {
        let error = |window| closure(&[window], Timestamp::UNIX_EPOCH).unwrap_err();
        for schedule in ["", "* * *", "0 0 0 * * *", "61 * * * *", "*/0 * * * *", "é * * * *"] {
            assert!(error(window(WindowKind::Deny, schedule, "1h")).contains("five fields"), "{schedule}");
        }
        assert!(error(window(WindowKind::Deny, "0 0 30 2 *", "1h")).contains("never occurs"));
        let time_zone = Some("../Mars".to_owned());
        assert!(error(ApplyWindow { time_zone, ..window(WindowKind::Deny, "* * * * *", "1h") }).contains("IANA"));
    }
}
