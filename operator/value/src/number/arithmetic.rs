//! Arithmetic on numbers. Results have the same precision as in go-cty, which uses Go's `big.Float`.
//!
//! Each operation first tries `i64` arithmetic, where that gives the same result. It then converts the operands to floats,
//! for which `None` stands for infinity.

use dashu_base::BitTest;

use super::{INTEGER_PRECISION, Kind, Number, TEXT_PRECISION};

impl Number {
    /// Returns the number with the opposite sign.
    #[must_use]
    pub fn negate(&self) -> Self {
        let kind = match &self.kind {
            Kind::Small(0) => Kind::NegativeZero,
            Kind::NegativeZero => Kind::Small(0),
            Kind::Infinite(negative) => Kind::Infinite(!negative),
            Kind::Small(value) if *value != i64::MIN => Kind::Small(-value),
            Kind::Small(_) | Kind::Big(_) => {
                return match self.float() {
                    Some(float) => Self::from_float(float.negated(), self.precision),
                    None => self.clone(),
                };
            }
        };
        Self::new(kind, self.precision)
    }

    /// Returns the absolute value.
    #[must_use]
    pub fn abs(&self) -> Self {
        if self.is_sign_negative() {
            self.negate()
        } else {
            self.clone()
        }
    }

    /// Rounds down to an integer, preserving the precision.
    #[must_use]
    pub fn floor(&self) -> Self {
        self.round_to_integer(|negative| negative)
    }

    /// Rounds up to an integer, preserving the precision.
    #[must_use]
    pub fn ceil(&self) -> Self {
        self.round_to_integer(|negative| !negative)
    }

    /// Rounds toward zero to an integer, preserving the precision.
    #[must_use]
    pub fn trunc(&self) -> Self {
        self.round_to_integer(|_| false)
    }

    /// Rounds to an integer. `away_from_zero` receives whether the number is negative, and selects the direction.
    fn round_to_integer(&self, away_from_zero: fn(bool) -> bool) -> Self {
        match &self.kind {
            Kind::Big(float) if float.exponent < 0 => {
                let mut mantissa = float.integer_part();
                if away_from_zero(float.negative) {
                    mantissa += 1u8;
                }
                let negative = float.negative && !mantissa.is_zero();
                Self::rounded(negative, mantissa, 0, self.precision)
            }
            _ => self.clone(),
        }
    }

    /// Adds at the higher of the two precisions. Returns `None` for opposite infinities.
    pub fn add(&self, other: &Self) -> Option<Self> {
        let precision = self.precision.max(other.precision);
        if let (Kind::Small(a), Kind::Small(b)) = (&self.kind, &other.kind)
            && let Some(sum) = a.checked_add(*b)
            && precision >= INTEGER_PRECISION
        {
            return Some(Self::new(Kind::Small(sum), precision));
        }

        match (self.float(), other.float()) {
            (Some(a), Some(b)) if a.mantissa.is_zero() && b.mantissa.is_zero() => {
                let kind = Kind::zero(a.negative && b.negative);
                Some(Self::new(kind, precision))
            }
            (Some(a), Some(b)) => Some(Self::from_float(a.add(&b).rounded(precision), precision)),
            (None, None) if self.is_sign_negative() != other.is_sign_negative() => None,
            (None, _) => Some(Self::new(Kind::Infinite(self.is_sign_negative()), precision)),
            (_, None) => Some(Self::new(Kind::Infinite(other.is_sign_negative()), precision)),
        }
    }

    /// Subtracts at the higher of the two precisions. Returns `None` for infinity minus infinity.
    pub fn subtract(&self, other: &Self) -> Option<Self> {
        let precision = self.precision.max(other.precision);
        if let (Kind::Small(a), Kind::Small(b)) = (&self.kind, &other.kind)
            && let Some(difference) = a.checked_sub(*b)
            && precision >= INTEGER_PRECISION
        {
            return Some(Self::new(Kind::Small(difference), precision));
        }

        self.add(&other.negate())
    }

    /// Multiplies, rounding to 512 bits. The result has the higher of the two precisions, or more if it needs more
    /// bits. Returns `None` for zero times infinity.
    pub fn multiply(&self, other: &Self) -> Option<Self> {
        let precision = self.precision.max(other.precision);
        // A zero product with a negative operand is negative zero, which `i64` lacks.
        if let (Kind::Small(a), Kind::Small(b)) = (&self.kind, &other.kind)
            && let Some(product) = a.checked_mul(*b)
            && precision >= INTEGER_PRECISION
            && (product != 0 || (*a >= 0 && *b >= 0))
        {
            return Some(Self::new(Kind::Small(product), precision));
        }

        match (self.float(), other.float()) {
            (Some(a), Some(b)) => {
                let product = a.multiply(&b).rounded(TEXT_PRECISION);
                let needed = u32::try_from(product.mantissa.bit_len()).unwrap_or(u32::MAX);
                Some(Self::from_float(product, precision.max(needed)))
            }
            _ if self.is_zero() || other.is_zero() => None,
            _ => Some(Self::new(
                Kind::Infinite(self.is_sign_negative() != other.is_sign_negative()),
                precision,
            )),
        }
    }

    /// Divides at the higher of the two precisions. Division by zero is infinite. Returns `None` if both operands are
    /// zero or both are infinite.
    pub fn divide(&self, other: &Self) -> Option<Self> {
        let precision = self.precision.max(other.precision);
        if let (Kind::Small(a), Kind::Small(b)) = (&self.kind, &other.kind)
            && precision >= INTEGER_PRECISION
            && *a != 0
            && a.checked_rem(*b) == Some(0)
            && let Some(quotient) = a.checked_div(*b)
        {
            return Some(Self::new(Kind::Small(quotient), precision));
        }

        let negative = self.is_sign_negative() != other.is_sign_negative();
        match (self.float(), other.float()) {
            (Some(_), Some(_)) if self.is_zero() && other.is_zero() => None,
            (None, None) => None,
            (None, _) => Some(Self::new(Kind::Infinite(negative), precision)),
            (Some(_), Some(_)) if other.is_zero() => Some(Self::new(Kind::Infinite(negative), precision)),
            (Some(a), Some(b)) if !self.is_zero() => Some(Self::from_float(
                a.divide(&b, precision).rounded(precision),
                precision,
            )),
            (Some(_), _) => Some(Self::new(Kind::zero(negative), precision)),
        }
    }

    /// Returns the remainder of truncated division at the precision of `self`. A zero divisor returns `self`.
    /// Otherwise, an infinite operand returns `None`.
    ///
    /// As in go-cty, the remainder is computed from the rounded quotient. go-cty's special case for infinities applies
    /// only to two constants that no expression produces.
    pub fn modulo(&self, other: &Self) -> Option<Self> {
        if other.is_zero() {
            return Some(self.clone());
        }
        if self.is_infinite() || other.is_infinite() {
            return None;
        }

        if let (Kind::Small(a), Kind::Small(b)) = (&self.kind, &other.kind)
            && self.precision >= INTEGER_PRECISION
            && other.precision >= INTEGER_PRECISION
            && let Some(remainder) = a.checked_rem(*b)
        {
            return Some(Self::new(Kind::Small(remainder), self.precision));
        }

        let quotient = self.divide(other)?.trunc().with_precision(self.precision);
        // Truncating to an integer drops the sign of negative zero.
        let quotient = if quotient.is_zero() {
            quotient.abs()
        } else {
            quotient
        };

        let product = quotient
            .float()?
            .multiply(&other.float()?)
            .rounded(self.precision);
        let difference = self.float()?.add(&product.negated()).rounded(self.precision);
        Some(Self::from_float(difference, self.precision))
    }
}
