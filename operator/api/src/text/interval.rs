//! Parses the durations in custom resources, such as `90s` and `1h30m`.

use std::time::Duration;

/// Parses an unsigned duration with the units `h`, `m`, `s` and `ms`. Returns `None` if it is invalid or too large.
///
/// Use this function for text from tenants, because kube's parser panics on large numbers.
pub fn parse_duration(text: &str) -> Option<Duration> {
    // The shared parser also accepts a sign, smaller units, and a zero without a unit.
    if text == "0" || text.contains(|character| !matches!(character, '0'..='9' | '.' | 'h' | 'm' | 's')) {
        return None;
    }

    let nanoseconds = u128::try_from(ashlar_value::parse_duration(text)?).ok()?;
    (nanoseconds <= Duration::MAX.as_nanos()).then(|| Duration::from_nanos_u128(nanoseconds))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_valid_durations_and_rejects_others() {
        for (text, seconds) in [
            ("30s", Some(30)),
            ("1h30m", Some(5400)),
            ("1.5m", Some(90)),
            ("2000ms", Some(2)),
            ("99999999999999999999h", None),
            ("9999999999999999999s9999999999999999999s", None),
            ("1.2.3s", None),
            ("1d", None),
            ("-1s", None),
            ("", None),
            ("5", None),
        ] {
            assert_eq!(parse_duration(text), seconds.map(Duration::from_secs), "{text}");
        }
    }
}
