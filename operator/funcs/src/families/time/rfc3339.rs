//! Parses and formats RFC 3339 timestamps, preserving their UTC offset.
//!
//! The time functions use [`Time`], and `yamldecode` also uses [`Reader`] for YAML's looser timestamps. A *civil* time
//! is a calendar date and a time of day, without an offset. The `jiff` crate does the calendar arithmetic.

use std::fmt;

use jiff::{
    SignedDuration,
    civil::{self, Date, DateTime},
};

const EPOCH: DateTime = civil::datetime(1970, 1, 1, 0, 0, 0, 0);
/// Dates and weekdays repeat after this period. Results can pass jiff's last year, 9999, so jiff handles only the
/// position within a cycle.
const CYCLE_YEARS: i64 = 400;
const CYCLE_SECONDS: i64 = 146_097 * 86_400;

/// How strictly a timestamp must follow RFC 3339.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Strictness {
    Exact,
    /// Like Go's parser, also accepts a one-digit hour, a comma before the fraction, and offsets up to 24:60.
    Lenient,
}

/// A point in time with a UTC offset.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Time {
    /// Seconds since the Unix epoch.
    pub(crate) seconds: i64,
    /// The fraction of the second.
    pub(crate) nanoseconds: i64,
    /// The offset, in seconds.
    pub(crate) offset: i64,
}

/// The calendar date and time of day at a timestamp's UTC offset.
pub(crate) struct CivilTime {
    pub(crate) year: i64,
    /// The same date and time in a year with an identical calendar.
    pub(crate) within_year: DateTime,
}

impl Time {
    pub(crate) fn parse(text: &str, strictness: Strictness) -> Result<Self, String> {
        Reader::new(text)
            .time(strictness)
            .ok_or_else(|| "an RFC 3339 timestamp is required, such as 2006-01-02T15:04:05Z".to_owned())
    }

    pub(crate) fn from_civil(civil: [i64; 6], nanoseconds: i64, offset: i64) -> Self {
        let [year, month, day, hour, minute, second] = civil;
        let month_start = DateTime::from(first_of_month(year, month))
            .duration_since(EPOCH)
            .as_secs();
        let within_month = (((day - 1) * 24 + hour) * 60 + minute) * 60 + second;
        let seconds = year.div_euclid(CYCLE_YEARS) * CYCLE_SECONDS + month_start + within_month - offset;

        Self {
            seconds,
            nanoseconds,
            offset,
        }
    }

    /// The seconds and nanoseconds since the Unix epoch, for comparisons.
    pub(crate) fn instant(&self) -> (i64, i64) {
        (self.seconds, self.nanoseconds)
    }

    pub(crate) fn plus(self, nanoseconds: i64) -> Self {
        let total = self.nanoseconds + nanoseconds % 1_000_000_000;
        Self {
            seconds: self.seconds + nanoseconds / 1_000_000_000 + total.div_euclid(1_000_000_000),
            nanoseconds: total.rem_euclid(1_000_000_000),
            ..self
        }
    }

    pub(crate) fn civil(&self) -> CivilTime {
        let local = self.seconds + self.offset;
        let within_year = EPOCH.saturating_add(SignedDuration::from_secs(local.rem_euclid(CYCLE_SECONDS)));
        let year = i64::from(within_year.year()) + local.div_euclid(CYCLE_SECONDS) * CYCLE_YEARS;
        CivilTime { year, within_year }
    }

    /// Formats the offset as a sign, hours, `separator` and minutes.
    pub(crate) fn format_offset(&self, separator: &str) -> String {
        let sign = if self.offset < 0 { '-' } else { '+' };
        let minutes = self.offset.abs() / 60;
        format!("{sign}{:02}{separator}{:02}", minutes / 60, minutes % 60)
    }
}

/// Formats as RFC 3339, omitting fractions of a second.
impl fmt::Display for Time {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let CivilTime { year, within_year } = self.civil();
        let sign = if year < 0 { "-" } else { "" };
        let zone = if self.offset == 0 {
            "Z"
        } else {
            &self.format_offset(":")
        };
        write!(
            f,
            "{sign}{:04}-{}{zone}",
            year.abs(),
            within_year.strftime("%m-%dT%H:%M:%S")
        )
    }
}

fn days_in_month(year: i64, month: i64) -> i64 {
    first_of_month(year, month).days_in_month().into()
}

/// Returns the first day of `month` (1 to 12) in the year `year` modulo 400. That year has the same calendar, and is
/// within jiff's range.
fn first_of_month(year: i64, month: i64) -> Date {
    Date::new(year.rem_euclid(CYCLE_YEARS) as i16, month as i8, 1).unwrap_or_default()
}

/// A cursor for parsing the fields of a timestamp.
pub(crate) struct Reader<'a> {
    pub(crate) rest: &'a [u8],
}

impl<'a> Reader<'a> {
    pub(crate) fn new(text: &'a str) -> Self {
        Self {
            rest: text.as_bytes(),
        }
    }

    fn time(mut self, strictness: Strictness) -> Option<Time> {
        let hour_digits = match strictness {
            Strictness::Exact => 2,
            Strictness::Lenient => 1,
        };

        let [year, month, day] = self.date(2)?;
        self.byte(b'T')?;
        let [hour, minute, second] = self.clock(hour_digits, 2)?;
        let nanoseconds = self.fraction(strictness)?;
        let offset = self.offset(strictness)?;
        if !self.rest.is_empty() {
            return None;
        }

        Some(Time::from_civil(
            [year, month, day, hour, minute, second],
            nanoseconds,
            offset,
        ))
    }

    /// Reads `YEAR-MONTH-DAY`. The month and the day need at least `min_digits`.
    pub(crate) fn date(&mut self, min_digits: usize) -> Option<[i64; 3]> {
        let year = self.number(4, 4)?;
        self.byte(b'-')?;
        let month = self
            .number(min_digits, 2)
            .filter(|month| (1..=12).contains(month))?;
        self.byte(b'-')?;
        let day = self.number(min_digits, 2)?;
        (1..=days_in_month(year, month))
            .contains(&day)
            .then_some([year, month, day])
    }

    /// Reads `HOUR:MINUTE:SECOND`. The hour needs at least `hour_digits`, and the other fields `min_digits`.
    pub(crate) fn clock(&mut self, hour_digits: usize, min_digits: usize) -> Option<[i64; 3]> {
        let hour = self.number(hour_digits, 2).filter(|hour| *hour <= 23)?;
        self.byte(b':')?;
        let minute = self.number(min_digits, 2).filter(|minute| *minute <= 59)?;
        self.byte(b':')?;
        let second = self.number(min_digits, 2).filter(|second| *second <= 59)?;
        Some([hour, minute, second])
    }

    fn byte(&mut self, expected: u8) -> Option<()> {
        self.rest = self.rest.strip_prefix(&[expected])?;
        Some(())
    }

    /// Reads a number with `min` to `max` digits.
    fn number(&mut self, min: usize, max: usize) -> Option<i64> {
        let count = self
            .rest
            .iter()
            .take(max)
            .take_while(|byte| byte.is_ascii_digit())
            .count();
        let (digits, rest) = self.rest.split_at(count);
        self.rest = rest;

        (count >= min).then(|| {
            digits
                .iter()
                .fold(0, |number, digit| number * 10 + i64::from(digit - b'0'))
        })
    }

    /// Reads an optional fraction of a second as nanoseconds. Digits after the ninth are ignored.
    pub(crate) fn fraction(&mut self, strictness: Strictness) -> Option<i64> {
        let rest = match self.rest {
            [b'.', rest @ ..] => rest,
            [b',', rest @ ..] if strictness == Strictness::Lenient => rest,
            _ => return Some(0),
        };
        let count = rest.iter().take_while(|byte| byte.is_ascii_digit()).count();
        if count == 0 {
            return None;
        }

        self.rest = &rest[count..];
        let digits = rest[..count]
            .iter()
            .map(|digit| i64::from(digit - b'0'))
            .chain(std::iter::repeat(0));
        Some(digits.take(9).fold(0, |number, digit| number * 10 + digit))
    }

    /// Reads `Z` or an offset such as `+05:30`, and returns it in seconds.
    pub(crate) fn offset(&mut self, strictness: Strictness) -> Option<i64> {
        if self.byte(b'Z').is_some() {
            return Some(0);
        }

        let sign = if self.byte(b'-').is_some() {
            -1
        } else {
            self.byte(b'+')?;
            1
        };

        let (max_hours, max_minutes) = match strictness {
            Strictness::Exact => (23, 59),
            Strictness::Lenient => (24, 60),
        };
        let hours = self.number(2, 2).filter(|hours| *hours <= max_hours)?;
        self.byte(b':')?;
        let minutes = self.number(2, 2).filter(|minutes| *minutes <= max_minutes)?;
        Some(sign * (hours * 3600 + minutes * 60))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn timestamps_are_parsed_and_normalized() {
        let check = |text: &str, expected: &str| {
            assert_eq!(
                Time::parse(text, Strictness::Exact)
                    .map(|time| time.to_string())
                    .as_deref(),
                Ok(expected)
            );
        };
        check("2031-08-09T23:45:30Z", "2031-08-09T23:45:30Z");
        check(
            "2000-02-29T00:00:00.123456789012+05:30",
            "2000-02-29T00:00:00+05:30",
        );
        check("0001-01-01T00:00:00-00:00", "0001-01-01T00:00:00Z");
        check("9999-12-31T23:59:59-23:59", "9999-12-31T23:59:59-23:59");
    }

    #[test]
    fn lenient_parsing_accepts_go_extensions() {
        let check = |text: &str, exact: bool, lenient: bool| {
            assert_eq!(Time::parse(text, Strictness::Exact).is_ok(), exact, "{text}");
            assert_eq!(Time::parse(text, Strictness::Lenient).is_ok(), lenient, "{text}");
        };
        check("2031-08-09T23:45:30", false, false);
        check("2031-08-09 23:45:30Z", false, false);
        check("2031-02-29T23:45:30Z", false, false);
        check("2031-08-09t23:45:30z", false, false);
        check("2031-08-09T3:45:30Z", false, true);
        check("2031-08-09T23:45:30,5Z", false, true);
        check("2031-08-09T23:45:30+24:00", false, true);
        check("2031-08-09T24:45:30Z", false, false);
    }
}
