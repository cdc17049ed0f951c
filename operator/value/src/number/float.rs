//! Finite binary floats of arbitrary size. The caller chooses the precision when rounding.

use std::cmp::Ordering;

use dashu_base::{BitTest, DivRem};
use dashu_int::UBig;

/// The exponent of the smallest subnormal `f64`.
pub(super) const F64_MIN_EXPONENT: i64 = -1074;

/// The number `±mantissa · 2^exponent`. After rounding, the mantissa is odd or zero.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct Float {
    pub(super) negative: bool,
    pub(super) mantissa: UBig,
    pub(super) exponent: i64,
}

impl Float {
    pub(super) fn new(negative: bool, mantissa: UBig, exponent: i64) -> Self {
        Self {
            negative,
            mantissa,
            exponent,
        }
    }

    pub(super) fn from_i64(value: i64) -> Self {
        Self::new(value < 0, UBig::from(value.unsigned_abs()), 0).reduced()
    }

    pub(super) fn negated(self) -> Self {
        Self::new(!self.negative, self.mantissa, self.exponent)
    }

    /// Moves the mantissa's trailing zeros into the exponent.
    fn reduced(mut self) -> Self {
        match self.mantissa.trailing_zeros() {
            Some(zeros) if zeros > 0 => {
                self.mantissa >>= zeros;
                self.exponent += zeros as i64;
            }
            Some(_) => {}
            None => self.exponent = 0,
        }
        self
    }

    /// Rounds the mantissa to `precision` bits, with ties to even. A precision of 0 produces zero.
    pub(super) fn rounded(mut self, precision: u32) -> Self {
        let bits = self.mantissa.bit_len();
        let precision = precision as usize;
        if bits <= precision {
            return self.reduced();
        }

        let excess = bits - precision;
        let round_up = precision > 0 && self.rounds_up(excess);
        self.mantissa >>= excess;
        self.exponent += excess as i64;
        if round_up {
            self.mantissa += 1u8;
        }
        self.reduced()
    }

    /// Whether dropping the lowest `excess` bits rounds the mantissa up.
    fn rounds_up(&self, excess: usize) -> bool {
        let half_bit = excess - 1;
        let is_odd = self.mantissa.bit(excess);
        let has_lower_bits = || {
            self.mantissa
                .trailing_zeros()
                .is_some_and(|zeros| zeros < half_bit)
        };
        self.mantissa.bit(half_bit) && (is_odd || has_lower_bits())
    }

    /// The smallest `n` for which the absolute value is less than `2^n`.
    pub(super) fn magnitude(&self) -> i64 {
        self.exponent.saturating_add(self.mantissa.bit_len() as i64)
    }

    pub(super) fn to_i64(&self) -> Option<i64> {
        if self.exponent < 0 || self.magnitude() > 64 {
            return None;
        }

        let absolute = u64::try_from(&self.mantissa << usize::try_from(self.exponent).ok()?).ok()?;
        if self.negative {
            0i64.checked_sub_unsigned(absolute)
        } else {
            i64::try_from(absolute).ok()
        }
    }

    pub(super) fn integer_part(&self) -> UBig {
        if self.exponent >= 0 {
            &self.mantissa << usize::try_from(self.exponent).unwrap_or(0)
        } else {
            &self.mantissa >> usize::try_from(-self.exponent).unwrap_or(usize::MAX)
        }
    }

    pub(super) fn to_f64(&self) -> f64 {
        // Subnormal numbers have fewer than 53 bits of precision.
        let precision = (self.magnitude() - F64_MIN_EXPONENT).clamp(0, f64::MANTISSA_DIGITS.into());
        let float = if precision == 0 {
            // Round up to the smallest subnormal only if the number exceeds half of it.
            let up = self.magnitude() == F64_MIN_EXPONENT && self.mantissa.bit_len() > 1;
            Self::new(self.negative, UBig::from(u8::from(up)), F64_MIN_EXPONENT)
        } else {
            self.clone().rounded(precision as u32)
        };

        let absolute = if float.magnitude() > f64::MAX_EXP.into() {
            f64::INFINITY
        } else {
            let mantissa = u64::try_from(&float.mantissa).unwrap_or(0) as f64;
            // Scale in two exact steps, because the whole power of two may be out of range.
            let half = float.exponent / 2;
            mantissa * 2f64.powi(half as i32) * 2f64.powi((float.exponent - half) as i32)
        };
        if self.negative { -absolute } else { absolute }
    }

    /// Compares absolute values.
    pub(super) fn compare_magnitude(&self, other: &Self) -> Ordering {
        if self.mantissa.is_zero() || other.mantissa.is_zero() {
            return self.mantissa.cmp(&other.mantissa);
        }
        self.magnitude().cmp(&other.magnitude()).then_with(|| {
            let [a, b] = aligned(self, other);
            a.cmp(&b)
        })
    }

    /// The exact sum.
    pub(super) fn add(&self, other: &Self) -> Self {
        let [a, b] = aligned(self, other);
        let exponent = self.exponent.min(other.exponent);
        if self.negative == other.negative {
            return Self::new(self.negative, a + b, exponent);
        }

        match a.cmp(&b) {
            // As in IEEE 754, the sum of two opposite numbers is positive zero.
            Ordering::Equal => Self::new(false, UBig::ZERO, 0),
            Ordering::Greater => Self::new(self.negative, a - b, exponent),
            Ordering::Less => Self::new(other.negative, b - a, exponent),
        }
    }

    /// The exact product.
    pub(super) fn multiply(&self, other: &Self) -> Self {
        Self {
            negative: self.negative != other.negative,
            mantissa: &self.mantissa * &other.mantissa,
            exponent: self.exponent + other.exponent,
        }
    }

    /// Divides by a nonzero number, with enough bits that rounding the result to `precision` is correct.
    pub(super) fn divide(&self, other: &Self, precision: u32) -> Self {
        // Compute extra bits for rounding. The last one, the *sticky* bit, is set if the division leaves a remainder.
        // It distinguishes an exact tie from a slightly larger quotient.
        let required_bits = precision as usize + 2 + other.mantissa.bit_len();
        let shift = required_bits.saturating_sub(self.mantissa.bit_len());
        let (quotient, remainder) = (&self.mantissa << shift).div_rem(&other.mantissa);
        let sticky = u8::from(!remainder.is_zero());
        Self {
            negative: self.negative != other.negative,
            mantissa: (quotient << 1usize) | UBig::from(sticky),
            exponent: self.exponent - other.exponent - shift as i64 - 1,
        }
    }
}

/// Scales both mantissas to the lower exponent. The parent module's `EXPONENT_LIMIT` bounds the shift.
fn aligned(a: &Float, b: &Float) -> [UBig; 2] {
    let lower = a.exponent.min(b.exponent);
    [a, b].map(|float| {
        let shift = if float.mantissa.is_zero() {
            0
        } else {
            float.exponent - lower
        };
        &float.mantissa << usize::try_from(shift).unwrap_or(0)
    })
}
