//! Arbitrary-precision binary floats, with an allocation-free representation for 64-bit integers.
//!
//! Like Go's `big.Float`, which go-cty uses, each number has a precision and rounds to nearest even. Parsed numbers
//! have 512 bits, integers 64, and results of `f64` functions 53. Operations must produce the same precision as
//! `big.Float`, because it affects how a quotient is printed.
//!
//! Unlike in Go, [`EXPONENT_LIMIT`] bounds exponents, so a short literal cannot expand to an enormous number.
//!
//! `float` implements finite floats, on which `arithmetic` builds the operators. `parse` and `text` convert from and to
//! decimal text.

mod arithmetic;
mod float;
mod parse;
mod text;

use std::{cmp::Ordering, fmt, sync::Arc};

use dashu_base::{BitTest, Sign};
use dashu_int::{IBig, UBig};

use self::float::{F64_MIN_EXPONENT, Float};

/// Precision of numbers read from text, in bits.
const TEXT_PRECISION: u32 = 512;
/// Precision of numbers converted from integers, in bits.
const INTEGER_PRECISION: u32 = 64;
/// Precision of numbers converted from `f64`, in bits.
const FLOAT_PRECISION: u32 = 53;
/// The maximum absolute binary exponent, which allows about 78,000 digits. Beyond it, parsing fails and arithmetic
/// produces infinity or zero.
const EXPONENT_LIMIT: i64 = 1 << 18;
/// The minimum exponent of a mantissa's last bit. It is lower than the limit on the magnitude, to allow for long mantissas.
const MIN_LAST_BIT_EXPONENT: i64 = -EXPONENT_LIMIT - (1 << 16);

/// An immutable number that is never NaN. Cloning is cheap.
///
/// As in go-cty, `==` compares integers exactly and fractions by their shortest decimal text, and both zeros are equal.
/// [`Number::compare`] orders by exact value. The two can disagree for fractions of different precision, so the type
/// does not implement `Ord`.
#[derive(Clone)]
pub struct Number {
    /// The number of mantissa bits to which results are rounded.
    precision: u32,
    kind: Kind,
}

#[derive(Clone)]
enum Kind {
    /// An integer that fits in `i64`, except negative zero.
    Small(i64),
    NegativeZero,
    /// Any other finite number.
    Big(Arc<Float>),
    /// Infinity, negative if true.
    Infinite(bool),
}

impl Kind {
    fn zero(negative: bool) -> Self {
        if negative {
            Self::NegativeZero
        } else {
            Self::Small(0)
        }
    }
}

/// Selects how many decimal digits to produce. Rounding is to nearest even.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Digits {
    /// The fewest digits that uniquely identify the number at its precision.
    Shortest,
    /// A number of significant digits.
    Significant(usize),
    /// A number of digits after the decimal point.
    Places(usize),
}

/// Constructors.
impl Number {
    fn new(kind: Kind, precision: u32) -> Self {
        Self { precision, kind }
    }

    /// Parses decimal text at 512 bits. Like Go's `big.ParseFloat`, it accepts `inf`, `1p3` and `.5`. Returns `None` if
    /// the text is invalid or the exponent is out of range.
    pub fn parse(text: &str) -> Option<Self> {
        parse::parse(text)
    }

    /// A number with 53 bits of mantissa; `None` for NaN.
    pub fn from_f64(value: f64) -> Option<Self> {
        if value.is_nan() {
            return None;
        }
        if value.is_infinite() {
            return Some(Self::new(Kind::Infinite(value < 0.0), FLOAT_PRECISION));
        }
        if value == 0.0 {
            let kind = Kind::zero(value.is_sign_negative());
            return Some(Self::new(kind, FLOAT_PRECISION));
        }

        // An `f64` has a sign bit, 11 bits of biased exponent and 52 bits of fraction.
        let bits = value.to_bits();
        let fraction = bits & ((1 << 52) - 1);
        let biased = i64::try_from((bits >> 52) & 0x7ff).unwrap_or(0);
        let is_subnormal = biased == 0;
        let (mantissa, exponent) = if is_subnormal {
            (fraction, F64_MIN_EXPONENT)
        } else {
            (fraction | (1 << 52), F64_MIN_EXPONENT + biased - 1)
        };
        let mantissa = UBig::from(mantissa);
        Some(Self::rounded(value < 0.0, mantissa, exponent, FLOAT_PRECISION))
    }

    /// Converts an integer exactly, with a precision of at least 64 bits.
    pub fn from_big(value: IBig) -> Self {
        let (sign, magnitude) = value.into_parts();
        let precision = u32::try_from(magnitude.bit_len())
            .unwrap_or(u32::MAX)
            .max(INTEGER_PRECISION);
        Self::rounded(sign == Sign::Negative, magnitude, 0, precision)
    }

    /// Positive or negative infinity.
    pub fn infinity(negative: bool) -> Self {
        Self::new(Kind::Infinite(negative), 0)
    }

    /// Changes the precision to `bits`, rounding to nearest even.
    #[must_use]
    pub fn with_precision(&self, bits: u32) -> Self {
        match &self.kind {
            Kind::Infinite(_) | Kind::NegativeZero | Kind::Small(0) => Self::new(self.kind.clone(), bits),
            _ => match self.float() {
                Some(float) => Self::rounded(float.negative, float.mantissa, float.exponent, bits),
                None => self.clone(),
            },
        }
    }

    /// `±mantissa · 2^exponent` rounded to the precision.
    fn rounded(negative: bool, mantissa: UBig, exponent: i64, precision: u32) -> Self {
        let float = Float::new(negative, mantissa, exponent);
        Self::from_float(float.rounded(precision), precision)
    }

    /// Selects the most compact representation of a rounded float, and applies the exponent limit.
    fn from_float(float: Float, precision: u32) -> Self {
        let negative = float.negative;
        let kind = if float.mantissa.is_zero() {
            Kind::zero(negative)
        } else if let Some(small) = float.to_i64() {
            Kind::Small(small)
        } else if float.magnitude() > EXPONENT_LIMIT {
            Kind::Infinite(negative)
        } else if float.magnitude() < -EXPONENT_LIMIT || float.exponent < MIN_LAST_BIT_EXPONENT {
            Kind::zero(negative)
        } else {
            Kind::Big(Arc::new(float))
        };
        Self::new(kind, precision)
    }

    /// Converts to a [`Float`], or returns `None` if the number is infinite.
    fn float(&self) -> Option<Float> {
        match &self.kind {
            Kind::Small(value) => Some(Float::from_i64(*value)),
            Kind::NegativeZero => Some(Float::new(true, UBig::ZERO, 0)),
            Kind::Big(float) => Some(Float::clone(float)),
            Kind::Infinite(_) => None,
        }
    }
}

/// Properties and conversions.
impl Number {
    /// The precision in bits. It is 0 for the result of [`Number::infinity`].
    pub fn precision(&self) -> u32 {
        self.precision
    }

    /// The sign as -1, 0 or 1. Negative zero returns 0.
    pub fn sign(&self) -> i32 {
        let negative = match &self.kind {
            Kind::Small(value) => return value.signum() as i32,
            Kind::NegativeZero => return 0,
            Kind::Big(float) => float.negative,
            Kind::Infinite(negative) => *negative,
        };
        if negative { -1 } else { 1 }
    }

    /// Whether the number is negative, including negative zero.
    fn is_sign_negative(&self) -> bool {
        self.sign() < 0 || self.is_negative_zero()
    }

    /// Whether the number is positive or negative infinity.
    pub fn is_infinite(&self) -> bool {
        matches!(self.kind, Kind::Infinite(_))
    }

    /// Whether the number is positive or negative zero.
    pub fn is_zero(&self) -> bool {
        self.sign() == 0
    }

    /// Whether the number is a finite integer.
    pub fn is_integer(&self) -> bool {
        match &self.kind {
            Kind::Small(_) | Kind::NegativeZero => true,
            Kind::Big(float) => float.exponent >= 0,
            Kind::Infinite(_) => false,
        }
    }

    /// Whether the number is negative zero.
    pub fn is_negative_zero(&self) -> bool {
        matches!(self.kind, Kind::NegativeZero)
    }

    /// The number as an i64, if it is a whole number in range.
    pub fn to_i64(&self) -> Option<i64> {
        match &self.kind {
            Kind::Small(value) => Some(*value),
            Kind::NegativeZero => Some(0),
            Kind::Big(_) | Kind::Infinite(_) => None,
        }
    }

    /// Rounds to the nearest `f64`, with ties to even. Overflow produces infinity.
    pub fn to_f64(&self) -> f64 {
        match &self.kind {
            Kind::Small(value) => *value as f64,
            Kind::NegativeZero => -0.0,
            Kind::Big(float) => float.to_f64(),
            Kind::Infinite(true) => f64::NEG_INFINITY,
            Kind::Infinite(false) => f64::INFINITY,
        }
    }

    /// Converts to `f64`, or returns `None` if that requires rounding.
    pub fn to_f64_exact(&self) -> Option<f64> {
        let nearest = self.to_f64();
        let round_tripped = Self::from_f64(nearest)?;
        (round_tripped.compare(self) == Ordering::Equal).then_some(nearest)
    }

    /// Truncates toward zero to an integer. Returns `None` for infinity.
    pub fn to_big(&self) -> Option<IBig> {
        let float = self.float()?;
        let sign = if float.negative {
            Sign::Negative
        } else {
            Sign::Positive
        };
        Some(IBig::from_parts(sign, float.integer_part()))
    }

    /// Compares by exact value. Positive and negative zero are equal.
    pub fn compare(&self, other: &Self) -> Ordering {
        if let (Kind::Small(a), Kind::Small(b)) = (&self.kind, &other.kind) {
            return a.cmp(b);
        }

        let signs = self.sign().cmp(&other.sign());
        if signs != Ordering::Equal || self.sign() == 0 {
            return signs;
        }

        let magnitudes = match (self.float(), other.float()) {
            (Some(a), Some(b)) => a.compare_magnitude(&b),
            (None, Some(_)) => Ordering::Greater,
            (Some(_), None) => Ordering::Less,
            (None, None) => Ordering::Equal,
        };
        if self.sign() < 0 {
            magnitudes.reverse()
        } else {
            magnitudes
        }
    }

    /// Formats like Go's `%g` with `digits` significant digits. Very large and small numbers use an exponent.
    pub fn to_general(&self, digits: usize) -> String {
        text::general(self, digits)
    }

    /// Returns `(digits, point)` such that the absolute value is `0.digits · 10^point`. The digits have no leading or
    /// trailing zeros, and are empty for zero. Returns `None` for infinity.
    pub fn decimal(&self, digits: Digits) -> Option<(String, i64)> {
        text::decimal(self, digits)
    }

    /// A key that only equal numbers share. It also distinguishes negative zero from zero.
    pub(crate) fn equality_key(&self) -> String {
        match &self.kind {
            Kind::Big(float) if float.exponent >= 0 => {
                let sign = if float.negative { "-" } else { "" };
                format!("{sign}{:x}p{}", float.mantissa, float.exponent)
            }
            _ => self.to_string(),
        }
    }
}

impl From<i64> for Number {
    fn from(value: i64) -> Self {
        Self::new(Kind::Small(value), INTEGER_PRECISION)
    }
}

impl From<i32> for Number {
    fn from(value: i32) -> Self {
        i64::from(value).into()
    }
}

impl From<u32> for Number {
    fn from(value: u32) -> Self {
        i64::from(value).into()
    }
}

impl From<u64> for Number {
    fn from(value: u64) -> Self {
        match i64::try_from(value) {
            Ok(value) => value.into(),
            Err(_) => Self::rounded(false, UBig::from(value), 0, INTEGER_PRECISION),
        }
    }
}

impl From<usize> for Number {
    fn from(value: usize) -> Self {
        (value as u64).into()
    }
}

impl Number {
    /// Unlike `==`, this also compares the precision and the sign of zero.
    pub(crate) fn is_identical(&self, other: &Self) -> bool {
        self.precision == other.precision
            && self.is_negative_zero() == other.is_negative_zero()
            && self.compare(other) == Ordering::Equal
    }
}

impl PartialEq for Number {
    fn eq(&self, other: &Self) -> bool {
        match (&self.kind, &other.kind) {
            (Kind::Infinite(a), Kind::Infinite(b)) => a == b,
            (Kind::Big(a), Kind::Big(b)) if a == b && self.precision == other.precision => true,
            (Kind::Big(a), Kind::Big(b)) if a.exponent < 0 && b.exponent < 0 => {
                a.negative == b.negative
                    && may_share_text(self, other)
                    && self.to_string() == other.to_string()
            }
            _ => self.is_integer() == other.is_integer() && self.compare(other) == Ordering::Equal,
        }
    }
}

impl Eq for Number {}

/// Whether two fractions are close enough to have the same shortest text. This cheap test avoids formatting fractions that
/// are clearly different.
///
/// The shortest text of a number is within half a unit in its last place. At 53 bits or more, that is a relative error far
/// below the tolerance of 1e-14.
fn may_share_text(a: &Number, b: &Number) -> bool {
    let near_a = a.to_f64();
    let near_b = b.to_f64();
    a.precision.min(b.precision) < FLOAT_PRECISION
        || !near_a.is_normal()
        || !near_b.is_normal()
        || (near_a - near_b).abs() <= near_a.abs() * 1e-14
}

/// Writes the shortest decimal that round-trips at the number's precision, without an exponent. Infinities are `+Inf`
/// and `-Inf`.
impl fmt::Display for Number {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        text::shortest(self, f)
    }
}

impl fmt::Debug for Number {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

#[cfg(test)]
mod tests;
