//! Formats numbers as decimals, using exact integer division by a power of ten.
//!
//! A number is stored as `mantissa · 2^exponent`. It is first rounded to an integer `multiple` of `10^place`, and then
//! written as `digits` with the position of the decimal `point`. For example, 12.5 is the multiple 125 at place -1,
//! which gives the digits `125` with the point at 2, meaning `0.125 · 10^2`.

use std::{f64::consts::LOG10_2, fmt};

use dashu_base::{BitTest, DivRem};
use dashu_int::UBig;

use super::{Digits, Float, Kind, Number};

/// Implements `Display` for [`Number`].
pub(super) fn shortest(number: &Number, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    // An integer that fits in the precision needs all of its digits.
    if let Kind::Small(integer) = number.kind
        && integer.unsigned_abs().unbounded_shr(number.precision) == 0
    {
        return write!(f, "{integer}");
    }

    let negative = number.is_sign_negative();
    match decimal(number, Digits::Shortest) {
        Some((digits, point)) => f.write_str(&positional(negative, &digits, point)),
        None => f.write_str(if negative { "-Inf" } else { "+Inf" }),
    }
}

/// See [`Number::to_general`].
pub(super) fn general(number: &Number, count: usize) -> String {
    // An integer with at most `count` digits needs no rounding.
    if let Kind::Small(integer) = number.kind
        && (integer.unsigned_abs().max(1).ilog10() as usize) < count
    {
        return integer.to_string();
    }

    let negative = number.is_sign_negative();
    match decimal(number, Digits::Significant(count)) {
        Some((digits, point)) if (-3..=signed(count)).contains(&point) => {
            positional(negative, &digits, point)
        }
        Some((digits, point)) => format!("{}e{:+03}", positional(negative, &digits, 1), point - 1),
        None => number.to_string(),
    }
}

/// Formats `±0.digits · 10^point` without an exponent. The zeros are repeated explicitly, because their number can
/// exceed the maximum width of `format!`.
fn positional(negative: bool, digits: &str, point: i64) -> String {
    let split = point.clamp(0, digits.len() as i64);
    let (whole, fraction) = digits.split_at(split as usize);
    let zeros = "0".repeat(point.abs_diff(split) as usize);
    [
        if negative { "-" } else { "" },
        if whole.is_empty() { "0" } else { whole },
        if fraction.is_empty() { "" } else { "." },
        &zeros,
        fraction,
    ]
    .concat()
}

/// See [`Number::decimal`].
pub(super) fn decimal(number: &Number, digits: Digits) -> Option<(String, i64)> {
    let float = number.float()?;
    // The rounded number is `multiple · 10^place`.
    let (multiple, place) = match digits {
        _ if number.is_zero() => return Some((String::new(), 0)),
        Digits::Shortest => coarsest_multiple(&float, number.precision),
        Digits::Significant(count) => nearest_multiple(&float, decimal_point(&float) - signed(count)),
        Digits::Places(count) => nearest_multiple(&float, -signed(count)),
    };

    if multiple.is_zero() {
        let point = if decimal_point(&float) == place { place } else { 0 };
        return Some((String::new(), point));
    }

    let mut text = multiple.to_string();
    let point = place + text.len() as i64;
    text.truncate(text.trim_end_matches('0').len());
    Some((text, point))
}

/// Converts a digit count, saturating far above the length of any number.
fn signed(count: usize) -> i64 {
    u32::try_from(count).unwrap_or(u32::MAX).into()
}

/// The numerator and denominator of `2^twos / 10^tens`.
fn ratio(twos: i64, tens: i64) -> [UBig; 2] {
    // `10^n` is `5^n · 2^n`. A factor with a negative exponent is left out, because it belongs on the other side of the
    // fraction.
    let product = |fives: i64, twos: i64| UBig::from(5u8).pow(fives.max(0) as usize) << twos.max(0) as usize;
    [product(-tens, twos - tens), product(tens, tens - twos)]
}

/// The least `n` for which `10^n` exceeds `2^binary_exponent`.
fn decimal_exponent_above(binary_exponent: i64) -> i64 {
    (binary_exponent as f64 * LOG10_2).floor() as i64 + 1
}

/// The least `n` for which `10^n` exceeds the absolute value.
fn decimal_point(float: &Float) -> i64 {
    let estimate = decimal_exponent_above(float.magnitude() - 1);
    let [scale, unit] = ratio(float.exponent, estimate);
    estimate + i64::from(&float.mantissa * scale >= unit)
}

/// A fraction's position between two integers. `below` is its distance from `floor`, and `above` its distance from
/// `floor + 1`. Both distances are multiplied by the fraction's denominator.
struct Neighbors {
    floor: UBig,
    below: UBig,
    above: UBig,
}

impl Neighbors {
    fn of(numerator: UBig, denominator: &UBig) -> Self {
        let (floor, below) = numerator.div_rem(denominator);
        Self {
            floor,
            above: denominator - &below,
            below,
        }
    }

    /// The nearer integer, with ties to even.
    fn nearest(self) -> UBig {
        let is_tie = self.above == self.below;
        let up = self.above < self.below || (is_tie && self.floor.bit(0));
        self.floor + u8::from(up)
    }
}

/// Rounds to a multiple of `10^place`. The result `(m, n)` denotes `m · 10^n`.
fn nearest_multiple(float: &Float, place: i64) -> (UBig, i64) {
    // Any lower place would only add zeros.
    let place = place.max(float.exponent.min(0));
    let [scale, unit] = ratio(float.exponent, place);
    (Neighbors::of(&float.mantissa * scale, &unit).nearest(), place)
}

/// Finds the shortest decimal `m · 10^n` that rounds to this number at its precision, and returns `(m, n)`.
///
/// The decimals that round to it form an interval: half a unit of its last binary place in each direction. For example,
/// the binary number nearest to 0.1 is not exactly 0.1, but 0.1 is in its interval, so the result is `(1, -1)` or an
/// equal decimal with trailing zeros.
///
/// The search tries the multiples of one power of ten after another, in descending order. It starts at the first power
/// that is wider than the interval, so at most one multiple of that power is inside the interval. Larger powers need no
/// search, because their multiples are also multiples of that power. The search always finds a match at most two places
/// lower.
fn coarsest_multiple(float: &Float, precision: u32) -> (UBig, i64) {
    // `halves` is the number in halves of its last binary place, so the interval extends by one in each direction. Scaled to
    // the current decimal place, that distance is `tolerance / unit`.
    let spare_bits = (precision as usize).saturating_sub(float.mantissa.bit_len());
    let last_bit = float.exponent - spare_bits as i64;
    let halves = &float.mantissa << (spare_bits + 1);
    let mut place = decimal_exponent_above(last_bit);
    let [mut tolerance, unit] = ratio(last_bit - 1, place);
    // Whether candidates must be rounded down instead of to the nearest.
    let mut truncate = false;

    loop {
        let neighbors = Neighbors::of(&halves * &tolerance, &unit);
        if !neighbors.floor.is_zero() {
            let distance = if truncate {
                &neighbors.below
            } else {
                (&neighbors.below).min(&neighbors.above)
            };
            // The ends of the interval round to this number only if its last bit is zero.
            if *distance < tolerance || (*distance == tolerance && spare_bits > 0) {
                let multiple = if truncate {
                    neighbors.floor
                } else {
                    neighbors.nearest()
                };
                return (multiple, place);
            }
            // If the candidate above is exactly the excluded end of the interval, Terraform rounds all longer
            // candidates down.
            truncate |= neighbors.above == tolerance;
        }
        tolerance *= 10u8;
        place -= 1;
    }
}
