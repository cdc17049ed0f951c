//! `log` and `pow` on 64-bit floats, rounded as in Terraform on amd64.
//!
//! The C library and the `libm` crate differ from Go's `math` package in the last bit, which would cause planned
//! changes. Equal results require the same approximations, coefficients and order of rounding: fdlibm's for the
//! logarithm and Shibata's (SLEEF) for the exponential. Do not reassociate the arithmetic.

use std::f64::consts::{LOG2_E, SQRT_2};

/// A nonzero `significand * 2^exponent` with `1 <= |significand| < 2`. It rounds like `f64` but does not overflow.
#[derive(Clone, Copy)]
struct WideFloat {
    significand: f64,
    exponent: i128,
}

impl WideFloat {
    /// Normalizes `value * 2^exponent`. The value must be finite and nonzero.
    fn new(value: f64, exponent: i128) -> Self {
        if value.is_subnormal() {
            return Self::new(value * power_of_two(64), exponent - 64);
        }

        let magnitude = i128::from(value.abs().to_bits() >> 52) - 1023;
        Self {
            significand: value / power_of_two(magnitude),
            exponent: exponent + magnitude,
        }
    }

    fn multiply(self, other: Self) -> Self {
        Self::new(
            self.significand * other.significand,
            self.exponent + other.exponent,
        )
    }

    fn reciprocal(self) -> Self {
        Self::new(self.significand.recip(), -self.exponent)
    }

    /// Converts to the nearest `f64`. The power of two is applied in two halves, so that each is a normal number. The
    /// first multiplication is exact, so the result is rounded only once.
    fn to_f64(self) -> f64 {
        let exponent = self.exponent.clamp(-2000, 2000);
        self.significand * power_of_two(exponent / 2) * power_of_two(exponent - exponent / 2)
    }
}

/// The exponent must be that of a normal `f64`.
fn power_of_two(exponent: i128) -> f64 {
    f64::from_bits(((exponent + 1023) as u64) << 52)
}

/// Right-to-left binary exponentiation. With `|power| = n + r` and `-1/2 < r <= 1/2`, the result is `base^r` times
/// `base^(2^i)` for each bit `i` of `n`, inverted for a negative power.
pub(super) fn pow(base: f64, power: f64) -> f64 {
    let size = power.abs();
    let is_real = base > 0.0 || (base < 0.0 && size.fract() == 0.0);
    if !(is_real && base.is_finite() && size < power_of_two(63)) {
        // IEEE 754 defines these results exactly: zero, one, infinity or NaN.
        return base.powf(power);
    }

    let n = size as u64 + u64::from(size.fract() > 0.5);
    // `base^r`, the factor for the fractional part of the power.
    let root = match (n, size - n as f64) {
        (_, 0.0) => WideFloat::new(1.0, 0),
        (0, 0.5) => WideFloat::new(base.sqrt(), 0),
        (_, r) => exp(r * log(base)),
    };
    let squares = std::iter::successors(Some(WideFloat::new(base, 0)), |square| {
        Some(square.multiply(*square))
    });
    let product = (0..u64::BITS - n.leading_zeros())
        .zip(squares)
        .filter(|(bit, _)| (n >> bit) & 1 == 1)
        .fold(root, |product, (_, square)| product.multiply(square));

    let result = if power < 0.0 {
        product.reciprocal()
    } else {
        product
    };
    result.to_f64()
}

/// The natural logarithm. With `x = 2^k (1 + f)` and `s = f / (2 + f)`, `ln x = k ln 2 + 2 atanh s`.
pub(super) fn log(x: f64) -> f64 {
    /// ln 2 as a sum whose first term can be multiplied by `k` exactly.
    const LN_2: [f64; 2] = [6.931_471_803_691_238e-1, 1.908_214_929_270_587_7e-10];

    if !(x > 0.0 && x.is_finite()) {
        return x.ln();
    }

    let WideFloat {
        significand,
        exponent,
    } = WideFloat::new(x, 0);
    // Halve a significand of at least √2, so that `1 + f` is close to 1. Then `k` is `exponent + carry`.
    let carry = i128::from(significand >= SQRT_2);
    let f = significand / power_of_two(carry) - 1.0;
    let [coarse, fine] = LN_2.map(|part| part * (exponent + carry) as f64);

    // 2s is expanded to f - f²/2 + s f²/2, and the terms are added from smallest to largest.
    let s = f / (2.0 + f);
    let quadratic = f * f / 2.0;
    fine + s * (quadratic + atanh_tail(s * s)) - quadratic + f + coarse
}

/// `2 atanh(s) / s - 2` as a polynomial in `z = s²`, by the second-order Horner scheme.
fn atanh_tail(z: f64) -> f64 {
    /// fdlibm's minimax coefficients, close to 2/3, 2/5, 2/7 and so on.
    const COEFFICIENTS: [f64; 7] = [
        6.666_666_666_666_735e-1,
        3.999_999_999_940_942e-1,
        2.857_142_874_366_239e-1,
        2.222_219_843_214_978_4e-1,
        1.818_357_216_161_805e-1,
        1.531_383_769_920_937_3e-1,
        1.479_819_860_511_658_6e-1,
    ];
    let alternate = |first: usize| {
        COEFFICIENTS[first..]
            .iter()
            .step_by(2)
            .rfold(0.0, |sum, term| sum * (z * z) + term)
    };
    z * alternate(0) + z * z * alternate(1)
}

/// The exponential. With `x = k ln 2 + 16 t`, `e^x = 2^k e^(16 t)`. A Taylor polynomial gives `u = e^t - 1`. Since `u
/// (u + 2) = e^(2 t) - 1`, each use of that formula doubles `t`.
fn exp(x: f64) -> WideFloat {
    const LN_2: [f64; 2] = [0.693147180559663, 2.8235290563031577e-13];
    let k = (x * LOG2_E).round_ties_even();
    let t = LN_2.iter().fold(x, |rest, part| part.mul_add(-k, rest)) / 16.0;

    let coefficients = (1..=8).map(|degree| f64::from((1..=degree).product::<u32>()).recip());
    let u = t * coefficients.rfold(0.0, |sum, term| t.mul_add(sum, term));

    // Four doublings undo the division by 16. The last one also adds the 1, in a single rounding.
    let u = (0..3).fold(u, |u, _| u * (u + 2.0));
    WideFloat::new(u.mul_add(u + 2.0, 1.0), k as i128)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rounding_matches_go() {
        assert_eq!(log(1000.0) / log(10.0), 2.9999999999999996);
        assert_eq!(log(2.0) / log(10.0), 0.30102999566398114);
        assert_eq!(log(0.0), f64::NEG_INFINITY);
        assert!(log(-1.0).is_nan());
        assert_eq!(pow(10.0, 25.0), 1e25);
        assert_eq!(pow(7.0, 77.0), 1.1818138658059589e65);
        assert_eq!(pow(2.0, 1023.0), f64::MAX / 2.0 + 2f64.powi(969));
        assert_eq!(pow(10.0, 309.0), f64::INFINITY);
        assert_eq!(pow(0.0, -1.0), f64::INFINITY);
        assert_eq!(pow(2.0, -1074.0), f64::from_bits(1));
        assert_eq!(pow(-2.0, 3.0), -8.0);
        assert_eq!(pow(6.72, 1.56), 19.529722210890206);
        assert_eq!(pow(13.84, 1.14), 19.993790757308226);
    }
}
