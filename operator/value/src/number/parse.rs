//! Parses decimal numbers.

use dashu_int::UBig;

use super::{EXPONENT_LIMIT, Float, Kind, Number, TEXT_PRECISION};

/// See [`Number::parse`].
pub(super) fn parse(text: &str) -> Option<Number> {
    let negative = text.starts_with('-');
    let kind = match text.parse() {
        Ok(0) => Kind::zero(negative),
        Ok(integer) => Kind::Small(integer),
        Err(_) => match without_sign(text) {
            "inf" | "Inf" => Kind::Infinite(negative),
            unsigned => return finite(negative, unsigned),
        },
    };
    Some(Number::new(kind, TEXT_PRECISION))
}

fn without_sign(text: &str) -> &str {
    text.strip_prefix(['+', '-']).unwrap_or(text)
}

fn is_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// Parses an unsigned number with an optional fraction, and an exponent of ten (`e`) or two (`p`).
fn finite(negative: bool, text: &str) -> Option<Number> {
    let (mantissa, exponent) = text.split_once(['e', 'E', 'p', 'P']).unwrap_or((text, "0"));
    let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
    let digits = [whole, fraction].concat();
    if !is_digits(&digits) || !is_digits(without_sign(exponent)) {
        return None;
    }

    let digits = digits.trim_start_matches('0');
    if digits.is_empty() {
        return Some(Number::new(Kind::zero(negative), TEXT_PRECISION));
    }

    // An exponent beyond `i32` is out of range, and a smaller one cannot overflow the sums below.
    let exponent = i64::from(exponent.parse::<i32>().ok()?);
    let is_binary_exponent = text[mantissa.len()..].starts_with(['p', 'P']);
    let twos = if is_binary_exponent { exponent } else { 0 };
    let tens = exponent - twos - fraction.len() as i64;
    let decimal_magnitude = tens + digits.len() as i64;
    if decimal_magnitude.abs() > EXPONENT_LIMIT || twos.abs() > EXPONENT_LIMIT || tens < -2 * EXPONENT_LIMIT {
        return None;
    }

    // The number is `digits · 2^twos · 10^tens`, which equals `digits · 2^(tens + twos) · 5^tens`.
    let binary = Float::new(negative, digits.parse::<UBig>().ok()?, tens + twos);
    let fives = power_of_five(tens.unsigned_abs() as u32);
    let value = if tens < 0 {
        binary.divide(&fives, TEXT_PRECISION)
    } else {
        binary.multiply(&fives)
    };

    let number = Number::from_float(value.rounded(TEXT_PRECISION), TEXT_PRECISION);
    let is_in_range = !number.is_zero() && !number.is_infinite();
    is_in_range.then_some(number)
}

/// Computes `5^exponent`. The result is exact up to an exponent of 248, and rounded beyond that.
///
/// If a parsed number lies exactly between two representable values, this rounding error decides which one is chosen.
/// To get the same results as Terraform, do not change the factors, their order or the two precisions below.
fn power_of_five(exponent: u32) -> Float {
    /// `5^27` is the largest power of five in an `i64`.
    const MAX_SMALL_EXPONENT: u32 = 27;

    let mut remaining = exponent.saturating_sub(MAX_SMALL_EXPONENT);
    let mut product = Float::from_i64(5i64.pow(exponent - remaining));
    if remaining == 0 {
        return product;
    }

    // Exponentiation by squaring.
    let mut square = Float::from_i64(5);
    loop {
        if remaining % 2 == 1 {
            product = product.multiply(&square).rounded(TEXT_PRECISION + 64);
        }
        remaining /= 2;
        if remaining == 0 {
            return product;
        }
        square = square.multiply(&square).rounded(TEXT_PRECISION + 128);
    }
}
