//! Decides whether a list of apply windows lets an apply start.

use std::{cell::Cell, time::Duration};

use ashlar_api::{ApplyWindow, WindowKind, parse_duration};
use croner::{
    Cron,
    parser::{CronParser, Seconds, Year},
};
use jiff::{Timestamp, Zoned, tz::TimeZone};

/// The search for the next opening gives up after this many consecutive closures, because the windows may never open.
const MAX_STEPS: usize = 64;

/// A period in which the apply windows are closed, so that no apply may start.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Closure {
    /// The active `Deny` window. `None` if the cause is that no `Allow` window is active.
    deny_window: Option<String>,
    /// When applies can start again, in the time zone of the window that causes the opening. `None` if no
    /// opening was found.
    opens_at: Option<Zoned>,
    /// The earliest time at which the result can change.
    pub recheck_at: Timestamp,
}

impl Closure {
    /// When applies can start again, if that was found.
    pub fn opens_at(&self) -> Option<Timestamp> {
        self.opens_at.as_ref().map(Zoned::timestamp)
    }

    /// Explains the closure. `origin` names the list of windows.
    pub fn describe(&self, origin: &str) -> String {
        let cause = match &self.deny_window {
            Some(name) => format!("The Deny window {name} of {origin} is active."),
            None => format!("No Allow window of {origin} is active."),
        };
        match &self.opens_at {
            Some(time) if time.time_zone().iana_name() == Some("UTC") => {
                format!("{cause} The apply waits until {}.", time.timestamp())
            }
            Some(time) => format!(
                "{cause} The apply waits until {} ({}).",
                time.timestamp(),
                time.strftime("%A %Y-%m-%d %H:%M in %Q")
            ),
            None => format!("{cause} The apply waits, and no opening was found in the next windows."),
        }
    }
}

struct Window<'a> {
    spec: &'a ApplyWindow,
    cron: Cron,
    duration: Duration,
    zone: TimeZone,
    /// The last result of `starts_around`, because searching a sparse schedule is slow.
    starts: Cell<Option<(Timestamp, Timestamp)>>,
}

/// Returns one message for each invalid window.
pub fn window_mistakes(windows: &[ApplyWindow]) -> Vec<String> {
    let (_, errors) = parse_all(windows, Timestamp::UNIX_EPOCH);
    errors
}

/// Returns the valid windows, and a message for each of the others.
fn parse_all(specs: &[ApplyWindow], now: Timestamp) -> (Vec<Window<'_>>, Vec<String>) {
    let mut windows = Vec::new();
    let mut errors = Vec::new();
    for spec in specs {
        match Window::parse(spec, now) {
            Ok(window) => windows.push(window),
            Err(error) => errors.push(format!("window {}: {error}", spec.name)),
        }
    }
    (windows, errors)
}

/// Returns `None` if an apply may start at `now`. Fails if a window is invalid, and names all that are.
pub fn closure(windows: &[ApplyWindow], now: Timestamp) -> Result<Option<Closure>, String> {
    let (windows, errors) = parse_all(windows, now);
    if !errors.is_empty() {
        return Err(errors.join("; "));
    }

    let Some((window, recheck_at)) = closed_until(&windows, now) else {
        return Ok(None);
    };
    Ok(Some(Closure {
        deny_window: (window.spec.kind == WindowKind::Deny).then(|| window.spec.name.clone()),
        opens_at: next_opening(&windows, window, recheck_at),
        recheck_at,
    }))
}

/// Finds when applies can start again, by skipping consecutive closures.
///
/// `time` is the end of the current closure, and `first` is the window that determines it. The result is in the time
/// zone of the window that ends the last closure.
fn next_opening(windows: &[Window<'_>], first: &Window<'_>, mut time: Timestamp) -> Option<Zoned> {
    let mut zone = &first.zone;
    for _ in 0..MAX_STEPS {
        let Some((window, end)) = closed_until(windows, time) else {
            return Some(time.to_zoned(zone.clone()));
        };
        zone = &window.zone;
        time = end;
    }
    None
}

/// Returns `None` if an apply may start at `time`. Otherwise, returns the active `Deny` window and its end. If no
/// `Deny` window is active, returns the next `Allow` window and its start.
fn closed_until<'w, 'a>(windows: &'w [Window<'a>], time: Timestamp) -> Option<(&'w Window<'a>, Timestamp)> {
    let of_kind = |kind| windows.iter().filter(move |window| window.spec.kind == kind);
    let denied = of_kind(WindowKind::Deny).find_map(|window| Some((window, window.active_until(time)?)));
    if denied.is_some() {
        return denied;
    }

    if of_kind(WindowKind::Allow).any(|window| window.active_until(time).is_some()) {
        return None;
    }
    of_kind(WindowKind::Allow)
        .map(|window| (window, window.start_after(time).unwrap_or(Timestamp::MAX)))
        .min_by_key(|(_, start)| *start)
}

impl<'a> Window<'a> {
    fn parse(spec: &'a ApplyWindow, now: Timestamp) -> Result<Self, String> {
        let parser = CronParser::builder()
            .seconds(Seconds::Disallowed)
            .year(Year::Disallowed)
            .build();
        let schedule = &spec.schedule;
        let zone = spec.time_zone.as_deref().unwrap_or("UTC");
        let cron = parser.parse(schedule).map_err(|_| {
            format!(
                "schedule {schedule:?} is not a cron expression with five fields, such as \"0 9 * * MON-FRI\""
            )
        });
        let duration = parse_duration(&spec.duration).ok_or_else(|| {
            format!(
                "duration {:?} is not a duration such as 8h; write one day as 24h",
                spec.duration
            )
        });
        let zone = TimeZone::get(zone)
            .map_err(|_| format!("timeZone {zone:?} is not an IANA time zone, such as Europe/Berlin"));

        let window = match (cron, duration, zone) {
            (Ok(cron), Ok(duration), Ok(zone)) => Self {
                spec,
                cron,
                duration,
                zone,
                starts: Cell::default(),
            },
            (cron, duration, zone) => {
                let errors: Vec<_> = [cron.err(), duration.err(), zone.err()]
                    .into_iter()
                    .flatten()
                    .collect();
                return Err(errors.join("; "));
            }
        };

        match window.start_after(now) {
            Some(_) => Ok(window),
            None => Err(format!("schedule {schedule:?} never occurs")),
        }
    }

    fn start_after(&self, time: Timestamp) -> Option<Timestamp> {
        let (_, next) = self.starts_around(time)?;
        Some(next)
    }

    /// The end of the latest occurrence, if it contains `time`.
    fn active_until(&self, time: Timestamp) -> Option<Timestamp> {
        let (start, _) = self.starts_around(time)?;
        start.checked_add(self.duration).ok().filter(|end| *end > time)
    }

    /// The last start up to `time`, and the first one after it.
    fn starts_around(&self, time: Timestamp) -> Option<(Timestamp, Timestamp)> {
        let known = self.starts.get();
        if known.is_some_and(|(last, next)| (last..next).contains(&time)) {
            return known;
        }

        let time = self.whole_second(time)?;
        // The second argument says whether an occurrence at `time` itself counts.
        let last = self.cron.find_previous_occurrence(&time, true).ok()?;
        let next = self.cron.find_next_occurrence(&time, false).ok()?;
        self.starts.set(Some((last.timestamp(), next.timestamp())));
        self.starts.get()
    }

    fn whole_second(&self, time: Timestamp) -> Option<Zoned> {
        let time = Timestamp::from_second(time.as_second()).ok()?;
        Some(time.to_zoned(self.zone.clone()))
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
            Some(closure) => closure
                .opens_at()
                .map_or("closed".to_owned(), |time| time.to_string()),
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
        let windows = [
            window(WindowKind::Allow, "0 9 * * *", "8h"),
            window(WindowKind::Deny, "0 0 24 12 *", "72h"),
        ];
        check(&windows, "2026-12-23T10:00:00Z", "open");
        check(&windows, "2026-12-25T10:00:00Z", "2026-12-27T08:00:00Z");
        check(&windows[1..], "2026-12-25T10:00:00Z", "2026-12-26T23:00:00Z");
        check(
            &[window(WindowKind::Deny, "* * * * *", "1h")],
            "2026-12-25T10:00:00Z",
            "closed",
        );
    }

    #[test]
    fn an_opening_is_also_given_in_the_time_zone_of_its_window() {
        let describe = |zone: Option<&str>| {
            let allow = ApplyWindow {
                time_zone: zone.map(str::to_owned),
                ..window(WindowKind::Allow, "0 3 * * *", "1h")
            };
            let windows = [window(WindowKind::Deny, "0 12 * * *", "2h"), allow];
            let closure = closure(&windows, "2026-12-30T12:00:00Z".parse().unwrap());
            closure.unwrap().unwrap().describe("it")
        };
        assert!(describe(None).ends_with("until 2026-12-31T03:00:00Z."));
        assert!(
            describe(Some("Asia/Tokyo"))
                .ends_with("until 2026-12-30T18:00:00Z (Thursday 2026-12-31 03:00 in Asia/Tokyo).")
        );
    }

    #[test]
    fn every_invalid_window_and_field_is_named() {
        let windows = [
            window(WindowKind::Allow, "0 9 * * MON-FIR", "soon"),
            window(WindowKind::Allow, "0 9 * * *", "1h"),
            window(WindowKind::Deny, "0 0 30 2 *", "1h"),
        ];
        let mistakes = window_mistakes(&windows);
        assert_eq!(mistakes.len(), 2);
        assert!(mistakes[0].contains("MON-FIR") && mistakes[0].contains("soon"));
        assert!(mistakes[1].contains("never occurs"));
        assert_eq!(closure(&windows, Timestamp::UNIX_EPOCH), Err(mistakes.join("; ")));
    }

    #[test]
    fn invalid_windows_are_errors() {
        let error = |window| closure(&[window], Timestamp::UNIX_EPOCH).unwrap_err();
        for schedule in [
            "",
            "* * *",
            "0 0 0 * * *",
            "61 * * * *",
            "*/0 * * * *",
            "é * * * *",
        ] {
            assert!(
                error(window(WindowKind::Deny, schedule, "1h")).contains("five fields"),
                "{schedule}"
            );
        }
        assert!(error(window(WindowKind::Deny, "0 0 30 2 *", "1h")).contains("never occurs"));
        let time_zone = Some("../Mars".to_owned());
        assert!(
            error(ApplyWindow {
                time_zone,
                ..window(WindowKind::Deny, "* * * * *", "1h")
            })
            .contains("IANA")
        );
    }
}
