//! Parses durations and sizes, and formats sizes.

use std::time::Duration;

use anyhow::{Context, Result};

const MEBIBYTE: u64 = 1 << 20;

pub(super) fn parse_duration(text: &str) -> Result<Duration> {
    parse(text, &[("ms", 1), ("s", 1000), ("m", 60_000), ("h", 3_600_000)])
        .map(Duration::from_millis)
        .context("expected a whole number followed by ms, s, m or h, such as 200ms")
}

/// Returns bytes.
pub(super) fn parse_size(text: &str) -> Result<u64> {
    parse(text, &[("MiB", MEBIBYTE), ("GiB", 1024 * MEBIBYTE)])
        .filter(|bytes| *bytes > 0)
        .context("expected a positive whole number followed by MiB or GiB, such as 2GiB")
}

fn parse(text: &str, units: &[(&str, u64)]) -> Option<u64> {
    let (number, unit) = text.split_at(text.find(char::is_alphabetic)?);
    let (_, factor) = units.iter().find(|(name, _)| *name == unit)?;
    number.parse::<u64>().ok()?.checked_mul(*factor)
}

pub(super) fn mebibytes(bytes: u64) -> String {
    format!("{} MiB", bytes / MEBIBYTE)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_quantity_needs_a_known_unit() {
        assert_eq!(parse_duration("200ms").unwrap(), Duration::from_millis(200));
        assert_eq!(parse_duration("20m").unwrap(), Duration::from_secs(1200));
        assert_eq!(mebibytes(parse_size("2GiB").unwrap()), "2048 MiB");
        for text in ["200", "ms", "1.5s", "-1s", "2GiB"] {
            assert!(parse_duration(text).is_err(), "{text}");
        }
        for text in ["2GB", "0MiB", "99999999999999GiB"] {
            assert!(parse_size(text).is_err(), "{text}");
        }
    }
}
