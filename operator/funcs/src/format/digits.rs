//! Formats numbers like the `%f`, `%e` and `%g` verbs of Go's `fmt`.

use ashlar_value::{Digits, Number};

/// Appends `count` copies of a character. Rust's format strings cannot do this, because they limit widths to 65,535.
fn repeat(out: &mut String, character: char, count: usize) {
    out.extend(std::iter::repeat_n(character, count));
}

/// Formats as `%f`, with `places` digits after the decimal point.
pub(super) fn fixed(number: &Number, places: usize) -> String {
    let (digits, point) = number.decimal(Digits::Places(places)).unwrap_or_default();
    decimal_form(&digits, point, places)
}

/// Formats the number `0.digits · 10^point` without an exponent.
fn decimal_form(digits: &str, point: i64, places: usize) -> String {
    let integer_digits = usize::try_from(point).unwrap_or(0);
    let (before, after) = digits.split_at(integer_digits.min(digits.len()));
    let mut text = if integer_digits == 0 {
        "0".to_owned()
    } else {
        before.to_owned()
    };
    repeat(&mut text, '0', integer_digits.saturating_sub(before.len()));
    if places > 0 {
        let zeros = usize::try_from(-point.min(0)).unwrap_or(0).min(places);
        text.push('.');
        repeat(&mut text, '0', zeros);
        text.push_str(after);
        repeat(&mut text, '0', places.saturating_sub(zeros + after.len()));
    }
    text
}

/// Formats as `%e`, with `places` digits after the decimal point.
pub(super) fn scientific(number: &Number, places: usize, letter: char) -> String {
    let (digits, point) = number
        .decimal(Digits::Significant(places + 1))
        .unwrap_or_default();
    exponent_form(&digits, point, places, letter)
}

fn exponent_form(digits: &str, point: i64, places: usize, letter: char) -> String {
    let (first, rest) = digits.split_at(digits.len().min(1));
    let first = if first.is_empty() { "0" } else { first };
    let dot = if places > 0 { "." } else { "" };
    let exponent = if digits.is_empty() { 0 } else { point - 1 };
    let sign = if exponent < 0 { '-' } else { '+' };
    let zeros = "0".repeat(places.saturating_sub(rest.len()));
    format!(
        "{first}{dot}{rest}{zeros}{letter}{sign}{:02}",
        exponent.unsigned_abs()
    )
}

/// Formats as `%g`, which uses an exponent only for large and small numbers. Without a precision, it uses the fewest
/// digits that identify the number.
pub(super) fn general(number: &Number, precision: Option<usize>, letter: char) -> String {
    let negative = number.sign() < 0 || number.is_negative_zero();
    let rounding = precision.map_or(Digits::Shortest, |precision| {
        Digits::Significant(precision.max(1))
    });
    let Some((digits, point)) = number.decimal(rounding) else {
        return number.to_string();
    };
    let length = digits.len() as i64;
    let significant = precision.map(|precision| precision.max(1) as i64);
    let limit = match significant {
        // Go's threshold for using an exponent when there is no precision.
        None => 6,
        Some(significant) if significant > length && length >= point => length,
        Some(significant) => significant,
    };
    let exponent = point - 1;
    let text = if !digits.is_empty() && (exponent < -4 || exponent >= limit) {
        exponent_form(
            &digits,
            point,
            digits.len().saturating_sub(1),
            if letter == 'G' { 'E' } else { 'e' },
        )
    } else {
        decimal_form(&digits, point, usize::try_from(length - point).unwrap_or(0))
    };
    if negative { format!("-{text}") } else { text }
}
