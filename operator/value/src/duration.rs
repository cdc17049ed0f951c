//! Parses durations such as `1h30m`, `-1.5s` and `100ms`.

/// Nanoseconds per unit.
const UNITS: [(&str, i64); 8] = [
    ("h", 3_600_000_000_000),
    ("m", 60_000_000_000),
    ("s", 1_000_000_000),
    ("ms", 1_000_000),
    ("us", 1_000),
    ("\u{b5}s", 1_000),
    ("\u{3bc}s", 1_000),
    ("ns", 1),
];

/// Parses a duration as nanoseconds, in linear time. Returns `None` for invalid text or on overflow.
///
/// An optional sign is followed by `0`, or by decimal numbers that each have a unit: `h`, `m`, `s`, `ms`, `us`, `µs` or
/// `ns`. Units can repeat, in any order.
pub fn parse_duration(text: &str) -> Option<i128> {
    let unsigned = text.strip_prefix(['+', '-']).unwrap_or(text);
    if unsigned == "0" {
        return Some(0);
    }

    let is_numeric = |c: char| c.is_ascii_digit() || c == '.';
    if !unsigned.starts_with(is_numeric) || unsigned.ends_with(is_numeric) {
        return None;
    }

    // Numbers and units alternate: splitting `1h30m` at the units gives `1` and `30`, and at the numbers `h` and `m`.
    let numbers = unsigned.split(|c| !is_numeric(c)).filter(|run| !run.is_empty());
    let units = unsigned.split(is_numeric).filter(|run| !run.is_empty());
    let total = numbers.zip(units).try_fold(0_i128, |total, (number, unit)| {
        total.checked_add(term(number, unit)?)
    })?;
    Some(if text.starts_with('-') { -total } else { total })
}

/// Converts one term to nanoseconds. `number` contains only digits and dots.
fn term(number: &str, unit: &str) -> Option<i128> {
    let (_, unit) = UNITS.into_iter().find(|(name, _)| *name == unit)?;
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    if number == "." || fraction.contains('.') {
        return None;
    }

    let whole: i128 = if whole.is_empty() { 0 } else { whole.parse().ok()? };
    whole
        .checked_mul(unit.into())?
        .checked_add(fraction_nanoseconds(fraction, unit))
}

/// Converts the digits after the decimal point. To round as Terraform does, it uses the digits that fit in an `i64`, and scales
/// them in floating point.
fn fraction_nanoseconds(fraction: &str, unit: i64) -> i128 {
    let mut numerator: i64 = 0;
    let mut denominator = 1.0;
    for digit in fraction.bytes().map(|byte| i64::from(byte - b'0')) {
        let Some(next) = numerator
            .checked_mul(10)
            .and_then(|shifted| shifted.checked_add(digit))
        else {
            break;
        };
        numerator = next;
        denominator *= 10.0;
    }
    (numerator as f64 * (unit as f64 / denominator)) as i128
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn overflow_is_rejected() {
        assert_eq!(parse_duration(&format!("{}ns", i128::MAX)), Some(i128::MAX));
        for suffix in ["0ns", "us", "ns1ns"] {
            assert_eq!(parse_duration(&format!("{}{suffix}", i128::MAX)), None);
        }
    }

    #[test]
    fn parses_durations_in_the_64_bit_range() {
        let parse = |text: &str| i64::try_from(parse_duration(text)?).ok();
        let check = |text: &str, expected: Option<i64>| assert_eq!(parse(text), expected, "{text:?}");
        check("0", Some(0));
        check("1h30m", Some(5_400_000_000_000));
        check("-1.5s", Some(-1_500_000_000));
        check("+.5ms", Some(500_000));
        check("1.s", Some(1_000_000_000));
        check("9223372036854775807ns", Some(i64::MAX));
        check("-9223372036854775808ns", Some(i64::MIN));
        for wrong in [
            "",
            "-",
            "1",
            "1x",
            ".s",
            "1h ",
            "9223372036854775808ns",
            "2562048h",
            "1d",
        ] {
            check(wrong, None);
        }
    }
}
