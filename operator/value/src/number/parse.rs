//! Parses decimal numbers.

use std::iter::successors;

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
    let twos = if text[mantissa.len()..].starts_with(['p', 'P']) {
        exponent
    } else {
        0
    };
    let tens = exponent - twos - fraction.len() as i64;
    if (tens + digits.len() as i64).abs().max(twos.abs()) > EXPONENT_LIMIT || tens < -2 * EXPONENT_LIMIT {
        return None;
    }
    let binary = Float::new(negative, digits.parse::<UBig>().ok()?, tens + twos);
    let fives = power_of_five(tens.unsigned_abs() as u32);
    let value = if tens < 0 {
        binary.divide(&fives, TEXT_PRECISION)
    } else {
        binary.multiply(&fives)
    };
    Some(Number::from_float(value.rounded(TEXT_PRECISION), TEXT_PRECISION))
        .filter(|number| !number.is_zero() && !number.is_infinite())
}

/// Computes `5^exponent`, exactly up to an exponent of 248. Beyond that the rounding is observable, because it decides
/// exact ties. Compatibility with Terraform therefore fixes the factors, their order and both precisions.
fn power_of_five(exponent: u32) -> Float {
    let excess = exponent.saturating_sub(27);
    let squares = successors(
        (excess > 0).then(|| (excess, Float::from_i64(5))),
        |(bits, square)| {
            (*bits > 1).then(|| (bits / 2, square.multiply(square).rounded(TEXT_PRECISION + 128)))
        },
    );
    let first = Float::from_i64(5i64.pow(exponent - excess));
    squares
        .filter(|(bits, _)| bits % 2 == 1)
        .fold(first, |product, (_, square)| {
            product.multiply(&square).rounded(TEXT_PRECISION + 64)
        })
}
