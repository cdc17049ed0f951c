//! Parses and formats decimal numbers, with the results of Go's `big.ParseFloat`, `Text('f', -1)` and `Text('g', n)`.

use std::fmt;

use dashu_base::BitTest;
use dashu_int::UBig;

use super::{Digits, EXPONENT_LIMIT, Float, Kind, Number};

/// Parses an optionally signed decimal number, `inf` or `Inf`. `e` introduces a decimal exponent and `p` a binary one.
pub(super) fn parse(text: &str, precision: u32) -> Option<Number> {
    let (negative, unsigned) = match text.as_bytes().first()? {
        b'-' => (true, text.get(1..)?),
        b'+' => (false, text.get(1..)?),
        _ => (false, text),
    };
    if matches!(unsigned, "inf" | "Inf") {
        return Some(Number::new(Kind::Infinite(negative), precision));
    }
    if unsigned.len() <= 18 && unsigned.bytes().all(|byte| byte.is_ascii_digit()) {
        let value: i64 = unsigned.parse().ok()?;
        let kind = match (value, negative) {
            (0, true) => Kind::NegativeZero,
            _ => Kind::Small(if negative { -value } else { value }),
        };
        return Some(Number::new(kind, precision));
    }
    let end = unsigned.find(['e', 'E', 'p', 'P']).unwrap_or(unsigned.len());
    let (mantissa, exponent) = unsigned.split_at(end);
    let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
    let digits = [whole, fraction].concat();
    if digits.is_empty() || !digits.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    let (mut exponent10, mut exponent2) = (-i64::try_from(fraction.len()).ok()?, 0);
    if let Some(power) = exponent.get(1..) {
        let unsigned = power.strip_prefix(['+', '-']).unwrap_or(power);
        if unsigned.is_empty() || !unsigned.bytes().all(|byte| byte.is_ascii_digit()) {
            return None;
        }
        // An exponent that overflows `i64` is rejected below, unless the mantissa is zero.
        let power = power.parse().unwrap_or(i64::MAX / 4);
        if exponent.starts_with(['e', 'E']) {
            exponent10 += power
        } else {
            exponent2 = power
        }
    }
    let significant = digits.trim_start_matches('0');
    if significant.is_empty() {
        return Some(Number::new(Kind::zero(negative), precision));
    }
    // Check both exponents before any expensive arithmetic.
    let magnitude = exponent10.saturating_add(i64::try_from(significant.len()).ok()?);
    if magnitude.unsigned_abs() > EXPONENT_LIMIT.unsigned_abs()
        || exponent2.unsigned_abs() > EXPONENT_LIMIT.unsigned_abs()
    {
        return None;
    }
    // Also limit the number of fractional digits.
    if exponent10 < -2 * EXPONENT_LIMIT {
        return None;
    }
    let mantissa = UBig::from_str_radix(significant, 10).ok()?;
    // 10^ten = 5^ten · 2^ten
    let float = Float {
        negative,
        mantissa,
        exponent: exponent2 + exponent10,
    };
    let power = power_of_five(exponent10.unsigned_abs(), precision);
    let exact = if exponent10 < 0 {
        float.divide(&power, precision)
    } else {
        float.multiply(&power)
    };
    let number = Number::from_float(exact.rounded(precision), precision);
    (!number.is_infinite() && !number.is_zero()).then_some(number)
}

/// Computes `5^power` with the same rounding as `big.Float`.
fn power_of_five(power: u64, precision: u32) -> Float {
    const EXACT: u64 = 27;
    let five = Float {
        negative: false,
        mantissa: UBig::from(5u8),
        exponent: 0,
    };
    let start = Float {
        negative: false,
        mantissa: UBig::from(5u8).pow(usize::try_from(power.min(EXACT)).unwrap_or(0)),
        exponent: 0,
    };
    let mut rest = power.saturating_sub(EXACT);
    let (mut result, mut square) = (start, five);
    while rest > 0 {
        if rest & 1 == 1 {
            result = result.multiply(&square).rounded(precision + 64);
        }
        square = square.multiply(&square).rounded(precision + 128);
        rest >>= 1;
    }
    result
}

/// Decimal digits without leading or trailing zeros: the number is `0.digits · 10^point`.
struct Decimal {
    digits: Vec<u8>,
    point: i64,
}

impl Decimal {
    /// The exact value of `mantissa · 2^exponent`.
    fn new(mantissa: &UBig, exponent: i64) -> Self {
        let shift = usize::try_from(exponent.unsigned_abs()).unwrap_or(0);
        let whole = if exponent >= 0 {
            mantissa << shift
        } else {
            mantissa * UBig::from(5u8).pow(shift)
        };
        let mut digits = whole.to_string().into_bytes();
        let point = digits.len() as i64 + exponent.min(0);
        while digits.last() == Some(&b'0') {
            digits.pop();
        }
        Self { digits, point }
    }

    /// The digit at a position, or zero past the end.
    fn digit(&self, position: usize) -> u8 {
        self.digits.get(position).copied().unwrap_or(b'0')
    }

    /// Rounds to `length` digits, with ties to even.
    fn round(&mut self, length: usize) {
        let Some(next) = self.digits.get(length) else {
            return;
        };
        let tie = *next == b'5' && length + 1 == self.digits.len();
        let up = if tie {
            length > 0 && self.digit(length - 1) % 2 == 1
        } else {
            *next >= b'5'
        };
        if up {
            self.round_up(length)
        } else {
            self.round_down(length)
        }
    }

    fn round_down(&mut self, length: usize) {
        self.digits.truncate(length);
        while self.digits.last() == Some(&b'0') {
            self.digits.pop();
        }
    }

    fn round_up(&mut self, length: usize) {
        self.digits.truncate(length);
        while self.digits.last() == Some(&b'9') {
            self.digits.pop();
        }
        match self.digits.last_mut() {
            Some(last) => *last += 1,
            None => {
                self.digits.push(b'1');
                self.point += 1;
            }
        }
    }

    /// Reduces the digits to the fewest that uniquely identify the number at its precision.
    fn shorten(&mut self, float: &Float, precision: u32) {
        // The bounds are half a unit in the last place away, so they need one more bit.
        let shift = i64::from(precision) + 1 - float.mantissa.bit_len() as i64;
        let mantissa = &float.mantissa << usize::try_from(shift).unwrap_or(0);
        let exponent = float.exponent - shift.max(0);
        let lower = Self::new(&(&mantissa - 1u8), exponent);
        let upper = Self::new(&(&mantissa + 1u8), exponent);
        // The bounds themselves round to the number only if its mantissa is even.
        let inclusive = !mantissa.bit(1);
        for index in 0..self.digits.len() {
            let (digit, low, high) = (self.digit(index), lower.digit(index), upper.digit(index));
            let down = low != digit || (inclusive && index + 1 == lower.digits.len());
            let up = digit != high && (inclusive || digit + 1 < high || index + 1 < upper.digits.len());
            match (down, up) {
                (true, true) => return self.round(index + 1),
                (true, false) => return self.round_down(index + 1),
                (false, true) => return self.round_up(index + 1),
                (false, false) => {}
            }
        }
    }

    /// Writes the number without an exponent, padding with zeros.
    fn write_plain(&self, out: &mut dyn fmt::Write) -> fmt::Result {
        let whole = usize::try_from(self.point.max(0)).unwrap_or(0);
        let text = std::str::from_utf8(&self.digits).map_err(|_| fmt::Error)?;
        if whole == 0 {
            out.write_char('0')?;
        }
        let (before, after) = text.split_at(whole.min(text.len()));
        out.write_str(before)?;
        write_zeros(out, whole.saturating_sub(text.len()))?;
        if !after.is_empty() {
            out.write_char('.')?;
            write_zeros(out, usize::try_from(-self.point.min(0)).unwrap_or(0))?;
            out.write_str(after)?;
        }
        Ok(())
    }

    /// Writes the number as `d.ddde±dd`.
    fn write_exponent(&self, out: &mut dyn fmt::Write) -> fmt::Result {
        let text = std::str::from_utf8(&self.digits).map_err(|_| fmt::Error)?;
        let (first, rest) = text.split_at(1.min(text.len()));
        let exponent = self.point - 1;
        let dot = if rest.is_empty() { "" } else { "." };
        let sign = if exponent < 0 { '-' } else { '+' };
        write!(out, "{first}{dot}{rest}e{sign}{:02}", exponent.unsigned_abs())
    }
}

fn write_zeros(out: &mut dyn fmt::Write, count: usize) -> fmt::Result {
    // Format strings limit widths to 65,535.
    (0..count).try_for_each(|_| out.write_char('0'))
}

pub(super) fn shortest(number: &Number, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    match &number.kind {
        Kind::Infinite(negative) => f.write_str(if *negative { "-Inf" } else { "+Inf" }),
        Kind::NegativeZero => f.write_str("-0"),
        Kind::Small(value) if i64::BITS - value.unsigned_abs().leading_zeros() <= number.precision => {
            write!(f, "{value}")
        }
        Kind::Small(_) | Kind::Big(_) => {
            let Some(float) = number.float() else {
                return Ok(());
            };
            let mut decimal = Decimal::new(&float.mantissa, float.exponent);
            decimal.shorten(&float, number.precision);
            if float.negative {
                f.write_str("-")?;
            }
            decimal.write_plain(f)
        }
    }
}

pub(super) fn general(number: &Number, digits: usize) -> String {
    let mut text = String::new();
    let Some(float) = number.float() else {
        return number.to_string();
    };
    if float.negative {
        text.push('-');
    }
    if float.mantissa.is_zero() {
        text.push('0');
        return text;
    }
    let mut decimal = Decimal::new(&float.mantissa, float.exponent);
    decimal.round(digits);
    let length = decimal.digits.len();
    let (digits, length) = (digits as i64, length as i64);
    let threshold = if digits > length && length >= decimal.point {
        length
    } else {
        digits
    };
    let exponent = decimal.point - 1;
    // Writing to a String cannot fail.
    let _ = if exponent < -4 || exponent >= threshold {
        decimal.write_exponent(&mut text)
    } else {
        decimal.write_plain(&mut text)
    };
    text
}

pub(super) fn decimal(number: &Number, digits: Digits) -> Option<(String, i64)> {
    if number.is_zero() {
        return Some((String::new(), 0));
    }
    let float = number.float()?;
    let mut decimal = Decimal::new(&float.mantissa, float.exponent);
    match digits {
        Digits::Shortest => decimal.shorten(&float, number.precision),
        Digits::Significant(count) => decimal.round(count),
        Digits::Places(count) => {
            if let Ok(count) = usize::try_from(decimal.point + count as i64) {
                decimal.round(count);
            } else {
                decimal = Decimal {
                    digits: Vec::new(),
                    point: 0,
                };
            }
        }
    }
    String::from_utf8(decimal.digits)
        .ok()
        .map(|text| (text, decimal.point))
}
