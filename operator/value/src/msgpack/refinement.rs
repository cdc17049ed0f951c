//! Decodes the refinements of an unknown value from the payload of extension 12.

use crate::{Bound, Refinement, Type, Value, json::WireError, ops};

use super::{decode::Decoder, key};

/// The maximum payload size, as in go-cty.
const MAX_PAYLOAD_BYTES: usize = 1024;

/// Returns the refined value, and its number of elements if it became a known collection of unknowns.
pub(super) fn read(payload: &[u8], ty: &Type) -> Result<(Value, u64), WireError> {
    let mut decoder = Decoder::new(payload);
    if payload.len() > MAX_PAYLOAD_BYTES {
        return Err(decoder.error("the refinements of an unknown value exceed the size limit"));
    }
    let count = decoder.map_length("a map of refinements")?;
    if *ty == Type::Dynamic {
        // A dynamic unknown cannot be refined.
        return Ok((Value::dynamic(), 0));
    }
    let mut combined = Refinement::default();
    // `combined` omits an infinite bound that excludes nothing, but that bound can still contradict the other one.
    let mut declared = Refinement::default();
    let mut is_null = false;
    for _ in 0..count {
        let refinement = match i64::try_from(decoder.integer()?).unwrap_or(0) {
            key::NULLNESS => {
                let null = decoder.boolean()?;
                is_null |= null;
                Refinement {
                    not_null: !null,
                    ..Refinement::default()
                }
            }
            key::PREFIX if *ty == Type::String => Refinement {
                prefix: Some(decoder.text("a string prefix")?.into()),
                ..Refinement::default()
            },
            key::MIN if *ty == Type::Number => Refinement {
                min: Some(bound(&mut decoder)?),
                ..Refinement::default()
            },
            key::MAX if *ty == Type::Number => Refinement {
                max: Some(bound(&mut decoder)?),
                ..Refinement::default()
            },
            // A length above `i64::MAX` is invalid as a minimum, and means no limit as a maximum.
            key::LENGTH_MIN if ty.is_collection() => {
                let min = length(&mut decoder)?;
                if i64::try_from(min).is_err() {
                    return Err(decoder.error("the minimum collection length is out of range"));
                }
                Refinement {
                    length_min: Some(min),
                    ..Refinement::default()
                }
            }
            key::LENGTH_MAX if ty.is_collection() => Refinement {
                length_max: Some(length(&mut decoder)?),
                ..Refinement::default()
            },
            key::PREFIX..=key::LENGTH_MAX => {
                return Err(decoder.error("a refinement does not apply to the value's type"));
            }
            _ => {
                decoder.skip()?;
                continue;
            }
        };
        declared.min = refinement.min.clone().or(declared.min);
        declared.max = refinement.max.clone().or(declared.max);
        ops::check_bounds(&declared)
            .and_then(|()| ops::narrow(ty, &mut combined, &refinement))
            .map_err(|error| decoder.error(error.message()))?;
    }
    if is_null {
        if combined.not_null {
            return Err(decoder.error("the value is refined as both null and non-null"));
        }
        return Ok((Value::null(ty.clone()), 0));
    }
    let value = ops::refined_value(ty, combined);
    let unknown_elements = value.as_items().map_or(0, |items| items.len() as u64);
    Ok((value, unknown_elements))
}

fn bound(decoder: &mut Decoder) -> Result<Bound, WireError> {
    let pair = decoder.value(&Type::tuple([Type::Number, Type::Bool]))?;
    match pair.as_items() {
        Some([value, inclusive]) => match (value.as_number(), inclusive.as_bool()) {
            (Some(value), Some(inclusive)) => Ok(Bound {
                value: value.clone(),
                inclusive,
            }),
            _ => Err(decoder.error("a bound must consist of a known number and a known bool")),
        },
        _ => Err(decoder.error("a bound must be a [number, bool] array")),
    }
}

fn length(decoder: &mut Decoder) -> Result<u64, WireError> {
    u64::try_from(decoder.integer()?).map_err(|_| decoder.error("a length must not be negative"))
}
