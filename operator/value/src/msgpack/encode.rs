//! Encodes values as MessagePack.
//!
//! Writing to a `ByteBuf` cannot fail, so the results of `rmp` are matched with `let Ok(..)`.

use rmp::encode::{self, ByteBuf};

use crate::{
    Data, Number, Refinement, Type, Value,
    decode::Failure,
    json::{self, DEPTH_LIMIT, WireError, member_step, member_type},
    ops,
};

use super::{REFINEMENT_EXT, key};

/// An unknown value without *refinements*, which are known facts about it, such as a string prefix or number bounds.
const PLAIN_UNKNOWN: [u8; 3] = [0xd4, 0, 0];
/// A number bound whose encoding is longer than this is omitted, because decoders reject more than 1,024 bytes of
/// refinements.
const MAX_BOUND_BYTES: usize = 500;
/// Longer string prefixes are truncated, to stay within the same limit.
const MAX_PREFIX_BYTES: usize = 256;

/// Encodes a value as type `ty`, converting it first if necessary. Marks are dropped.
pub fn encode(value: &Value, ty: &Type) -> Result<Vec<u8>, WireError> {
    let value = json::convert_if_needed(value, ty)?;
    let mut out = ByteBuf::with_capacity(128);
    write_value(&value, ty, 0, &mut out).map_err(|failure| *failure.0)?;
    Ok(out.into_vec())
}

/// Writes a value that is inside `depth` containers. If the declared type is dynamic, the value's actual type is
/// written before the value.
fn write_value(value: &Value, declared: &Type, depth: usize, out: &mut ByteBuf) -> Result<(), Failure> {
    if depth > DEPTH_LIMIT {
        return Err("the value is nested too deeply".into());
    }

    let actual = matches!(declared, Type::Dynamic).then(|| value.ty());
    if let Some(ty) = &actual
        && *ty != Type::Dynamic
    {
        let text = json::type_to_text(ty);
        let Ok(_) = encode::write_array_len(out, 2);
        let Ok(_) = encode::write_bin_len(out, header_length(text.len())?);
        out.as_mut_vec().extend_from_slice(text.as_bytes());
    }

    let ty = actual.as_ref().unwrap_or(declared);
    match (value.data(), ty) {
        (Data::List(_, items) | Data::Set(_, items), Type::List(_) | Type::Set(_))
        | (Data::Tuple(items), Type::Tuple(_)) => {
            let Ok(_) = encode::write_array_len(out, header_length(items.len())?);
            items.iter().enumerate().try_for_each(|(index, item)| {
                write_value(item, member_type(ty, index, None), depth + 1, out)
                    .map_err(|failure| failure.under(member_step(ty, index, None)))
            })
        }
        (Data::Map(_, entries), Type::Map(_)) | (Data::Object(entries), Type::Object(_)) => {
            let Ok(_) = encode::write_map_len(out, header_length(entries.len())?);
            entries.iter().enumerate().try_for_each(|(index, (name, item))| {
                let Ok(()) = encode::write_str(out, name);
                write_value(item, member_type(ty, index, Some(name)), depth + 1, out)
                    .map_err(|failure| failure.under(member_step(ty, index, Some(name))))
            })
        }
        (leaf, _) => write_leaf(leaf, out),
    }
}

fn header_length(length: usize) -> Result<u32, Failure> {
    u32::try_from(length).map_err(|_| "the value is too long for MessagePack".into())
}

fn write_leaf(data: &Data, out: &mut ByteBuf) -> Result<(), Failure> {
    match data {
        Data::Bool(value) => {
            let Ok(()) = encode::write_bool(out, *value);
        }
        Data::Number(number) => write_number(number, out),
        Data::String(text) => {
            let Ok(()) = encode::write_str(out, text);
        }
        Data::Unknown(ty, refinement) => {
            let payload = refinement.as_deref().map(encode_refinement).unwrap_or_default();
            if payload.is_empty() || *ty == Type::Dynamic {
                out.as_mut_vec().extend_from_slice(&PLAIN_UNKNOWN);
            } else {
                let Ok(_) = encode::write_ext_meta(out, header_length(payload.len())?, REFINEMENT_EXT);
                out.as_mut_vec().extend_from_slice(&payload);
            }
        }
        // A null. This arm also matches a container of another kind than its declared type, which occurs only inside a
        // malformed collection.
        _ => {
            let Ok(()) = encode::write_nil(out);
        }
    }
    Ok(())
}

/// Writes a number as a 64-bit integer if it is one, or as a float if it is a fraction that `f64` holds exactly. Any
/// other number is written as text.
fn write_number(number: &Number, out: &mut ByteBuf) {
    if let Some(integer) = number.to_i64() {
        let Ok(_) = encode::write_sint(out, integer);
    } else if !number.is_integer()
        && let Some(float) = number.to_f64_exact()
    {
        let Ok(()) = encode::write_f64(out, float);
    } else {
        let Ok(()) = encode::write_str(out, &number.to_string());
    }
}

/// Encodes the map of refinements, or nothing if it would be empty.
fn encode_refinement(refinement: &Refinement) -> Vec<u8> {
    let mut payload = ByteBuf::new();
    if refinement.not_null {
        let Ok(()) = encode::write_bool(add_key(&mut payload, key::NULLNESS), false);
    }

    if let Some(prefix) = refinement.prefix.as_deref().filter(|prefix| !prefix.is_empty()) {
        let prefix = if prefix.len() > MAX_PREFIX_BYTES {
            &ops::shorten_prefix(prefix, MAX_PREFIX_BYTES - 1)
        } else {
            prefix
        };
        let Ok(()) = encode::write_str(add_key(&mut payload, key::PREFIX), prefix);
    }

    for (key, bound) in [(key::MIN, &refinement.min), (key::MAX, &refinement.max)] {
        let Some(bound) = bound else { continue };
        let mut limit = ByteBuf::new();
        write_number(&bound.value, &mut limit);
        if limit.as_slice().len() <= MAX_BOUND_BYTES {
            let Ok(_) = encode::write_array_len(add_key(&mut payload, key), 2);
            payload.as_mut_vec().extend_from_slice(limit.as_slice());
            let Ok(()) = encode::write_bool(&mut payload, bound.inclusive);
        }
    }

    for (key, length) in [
        (key::LENGTH_MIN, refinement.length_min),
        (key::LENGTH_MAX, refinement.length_max),
    ] {
        let Some(length) = length else { continue };
        let Ok(_) = encode::write_uint(add_key(&mut payload, key), length);
    }
    payload.into_vec()
}

/// Writes the key of a new entry, and returns `map` for writing its value. Also increments the entry count in the map's
/// first byte. That byte can count at most 15 entries, so the map must not have more.
fn add_key(map: &mut ByteBuf, key: i64) -> &mut ByteBuf {
    match map.as_mut_vec().first_mut() {
        Some(header) => *header += 1,
        None => map.as_mut_vec().push(rmp::Marker::FixMap(1).to_u8()),
    }
    let Ok(_) = encode::write_sint(map, key);
    map
}
