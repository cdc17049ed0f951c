//! Durations as Go writes them: `1h30m`, `-1.5s`, `100ms`.

/// Parses an optional sign and one or more number-unit pairs into nanoseconds. A plain zero needs no unit.
pub(super) fn parse(text: &str) -> Option<i64> {
    let terms = text.strip_prefix(['+', '-']).unwrap_or(text);
    let is_numeric = |c: char| c == '.' || c.is_ascii_digit();
    if !terms.starts_with(is_numeric) || terms.ends_with(is_numeric) {
        return (terms == "0").then_some(0);
    }
    // Numbers and units alternate, so each separates the other.
    let numbers = terms.split(|c| !is_numeric(c)).filter(|run| !run.is_empty());
    let units = terms.split(is_numeric).filter(|run| !run.is_empty());
    let magnitude = numbers.zip(units).try_fold(0_i128, |sum, (number, unit)| {
        sum.checked_add(scale(number, nanoseconds(unit)?)?)
    })?;
    i64::try_from(if text.starts_with('-') {
        -magnitude
    } else {
        magnitude
    })
    .ok()
}

/// Multiplies a decimal number by a unit, rounding toward zero.
fn scale(number: &str, unit: u64) -> Option<i128> {
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    if number == "." || fraction.contains('.') {
        return None;
    }
    let whole: u64 = if whole.is_empty() { 0 } else { whole.parse().ok()? };
    // To round as Terraform does, multiply in double precision and use only the digits that fit in an i64.
    let ratios = fraction.bytes().scan((0_i64, 1.0), |ratio, digit| {
        *ratio = (
            ratio.0.checked_mul(10)?.checked_add(i64::from(digit - b'0'))?,
            ratio.1 * 10.0,
        );
        Some(*ratio)
    });
    let remainder = ratios.last().map_or(0.0, |(numerator, denominator)| {
        unit as f64 / denominator * numerator as f64
    });
    Some(i128::from(whole) * i128::from(unit) + remainder as i128)
}

fn nanoseconds(unit: &str) -> Option<u64> {
    Some(match unit {
        "ns" => 1,
        "us" | "µs" | "μs" => 1_000,
        "ms" => 1_000_000,
        "s" => 1_000_000_000,
        "m" => 60_000_000_000,
        "h" => 3_600_000_000_000,
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reads_as_go_does() {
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
