//! Decodes unknown values, and their refinements from the payload of extension 12.
//!
//! A *refinement* is a known fact about an unknown value, such as that it is not null, or the prefix of a string.

use crate::{
    Bound, Refinement, Type, Value,
    decode::{Decoded, Format},
    ops,
};

use super::{REFINEMENT_EXT, decode::Decoder, key};

/// The maximum payload size, as in go-cty.
const MAX_PAYLOAD_BYTES: usize = 1024;

impl Decoder<'_> {
    /// Decodes an extension as an unknown value. The payload is ignored unless it holds refinements.
    pub(super) fn unknown(&mut self, ty: &Type) -> Decoded {
        let (kind, payload) = self.extension()?;
        if kind != REFINEMENT_EXT || payload.len() <= 1 {
            return Ok(Value::unknown(ty.clone()));
        }

        self.budget().refinement(payload.len())?;
        let (value, unknown_elements) = read(payload, ty).map_err(|failure| failure.0.message)?;

        self.unknown_elements_left = self
            .unknown_elements_left
            .checked_sub(unknown_elements)
            .ok_or("the total declared length of unknown lists exceeds the limit")?;
        self.budget()
            .elements(usize::try_from(unknown_elements).unwrap_or(usize::MAX))?;
        Ok(value)
    }
}

/// Returns the refined value, and the number of unknown elements that were allocated for it. Elements are allocated if
/// the refinements fix the length of a collection: a list of length 3 becomes a known list of three unknown values.
fn read(payload: &[u8], ty: &Type) -> Decoded<(Value, u64)> {
    if payload.len() > MAX_PAYLOAD_BYTES {
        return Err("the refinements of an unknown value exceed the size limit".into());
    }

    let mut decoder = Decoder::new(payload);
    let count = decoder.map_length("a map of refinements")?;
    if *ty == Type::Dynamic {
        return Ok((Value::dynamic(), 0));
    }

    // A key can occur more than once. `latest` has the last value of each key, and `combined` has the intersection of
    // all values.
    let mut latest = Refinement::default();
    let mut combined = Refinement::default();
    let mut is_null = false;
    for _ in 0..count {
        match (i64::try_from(decoder.integer()?), ty) {
            (Ok(key::NULLNESS), _) => {
                if decoder.boolean()? {
                    is_null = true;
                } else {
                    latest.not_null = true;
                }
            }
            (Ok(key::PREFIX), Type::String) => latest.prefix = Some(decoder.text("a string prefix")?.into()),
            (Ok(key::MIN), Type::Number) => latest.min = Some(bound(&mut decoder)?),
            (Ok(key::MAX), Type::Number) => latest.max = Some(bound(&mut decoder)?),
            (Ok(key::LENGTH_MIN), _) if ty.is_collection() => latest.length_min = Some(length(&mut decoder)?),
            (Ok(key::LENGTH_MAX), _) if ty.is_collection() => latest.length_max = Some(length(&mut decoder)?),
            (Ok(key::PREFIX..=key::LENGTH_MAX), _) => {
                return Err("a refinement does not apply to the value's type".into());
            }
            // Ignore a kind of refinement that this decoder does not know.
            _ => decoder.skip()?,
        }

        if latest.length_min > Some(i64::MAX.unsigned_abs()) {
            return Err("the minimum collection length is out of range".into());
        }
        // `intersect` ignores a minimum of negative infinity and a maximum of positive infinity. They can still contradict
        // the other limit, so the limits are also checked as they were given.
        ops::check_bounds(&latest)?;
        ops::intersect(&mut combined, &latest, ty)?;
    }

    if is_null && combined.not_null {
        return Err("the value is refined as both null and non-null".into());
    }
    let value = if is_null {
        Value::null(ty.clone())
    } else {
        ops::constrained(ty, combined)
    };
    let elements = value.as_items().map_or(0, |items| items.len() as u64);
    Ok((value, elements))
}

fn length(decoder: &mut Decoder<'_>) -> Decoded<u64> {
    u64::try_from(decoder.integer()?).map_err(|_| "a length must not be negative".into())
}

fn bound(decoder: &mut Decoder<'_>) -> Decoded<Bound> {
    let pair = decoder.value(&Type::tuple([Type::Number, Type::Bool]), 0)?;
    let Some([limit, inclusive]) = pair.as_items() else {
        return Err("a numeric bound needs two elements: its value, and whether it is inclusive".into());
    };
    match (limit.as_number(), inclusive.as_bool()) {
        (Some(value), Some(inclusive)) => Ok(Bound {
            value: value.clone(),
            inclusive,
        }),
        _ => Err("a bound must consist of a known number and a known bool".into()),
    }
}
