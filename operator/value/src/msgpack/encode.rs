//! Encodes values as MessagePack.

use std::{collections::BTreeMap, sync::Arc};

use rmp::encode::{self, ByteBuf};

use crate::{
    Data, Number, PathStep, Refinement, Type, Value,
    json::{self, DEPTH_LIMIT, WireError},
    ops,
};

use super::{REFINEMENT_EXT, key};

/// Longer number bounds are omitted, because decoders reject more than 1,024 bytes of refinements.
const MAX_BOUND_BYTES: usize = 500;
/// Longer string prefixes are truncated, to stay within the same limit.
const MAX_PREFIX_BYTES: usize = 256;

/// Encodes a value as type `ty`, converting it first if necessary. Marks are dropped.
pub fn encode(value: &Value, ty: &Type) -> Result<Vec<u8>, WireError> {
    let value = json::convert_if_needed(value, ty)?;
    let mut encoder = Encoder {
        bytes: ByteBuf::with_capacity(64),
        path: Vec::new(),
    };
    encoder.value(&value, ty)?;
    Ok(encoder.bytes.into_vec())
}

struct Encoder {
    bytes: ByteBuf,
    path: Vec<PathStep>,
}

impl Encoder {
    fn value(&mut self, value: &Value, ty: &Type) -> Result<(), WireError> {
        if self.path.len() > DEPTH_LIMIT {
            return Err(WireError::at(&self.path, "the value is nested too deeply"));
        }
        if *ty == Type::Dynamic
            && !matches!(
                value.data(),
                Data::Null(Type::Dynamic) | Data::Unknown(Type::Dynamic, _)
            )
        {
            let actual_type = value.ty();
            self.array_length(2)?;
            let text = json::type_to_text(&actual_type);
            let length = self.length(text.len())?;
            let Ok(()) = encode::write_bin_len(&mut self.bytes, length).map(drop);
            self.bytes.as_mut_vec().extend_from_slice(text.as_bytes());
            return self.value(value, &actual_type);
        }
        match (value.data(), ty) {
            (Data::Unknown(actual_type, refinement), _) => {
                return self.unknown(actual_type, refinement.as_deref());
            }
            (Data::Bool(boolean), _) => {
                let Ok(()) = encode::write_bool(&mut self.bytes, *boolean);
            }
            (Data::Number(number), _) => write_number(number, &mut self.bytes),
            (Data::String(text), _) => {
                let Ok(()) = encode::write_str(&mut self.bytes, text);
            }
            (Data::List(_, items) | Data::Set(_, items), Type::List(element) | Type::Set(element)) => {
                self.items(items, |_| Some(element))?;
            }
            (Data::Tuple(items), Type::Tuple(types)) => self.items(items, |index| types.get(index))?,
            (Data::Map(_, entries), Type::Map(element)) => {
                self.entries(
                    entries,
                    |_, _| Some(element),
                    |name| PathStep::Index(Data::String(name).into()),
                )?;
            }
            (Data::Object(attrs), Type::Object(object)) => {
                self.entries(
                    attrs,
                    |index, name| object.get_at(index, name).map(|attr| &attr.ty),
                    PathStep::Attr,
                )?;
            }
            _ => {
                let Ok(()) = encode::write_nil(&mut self.bytes);
            }
        }
        Ok(())
    }

    fn length(&self, length: usize) -> Result<u32, WireError> {
        u32::try_from(length).map_err(|_| WireError::at(&self.path, "the value is too long for MessagePack"))
    }

    fn array_length(&mut self, length: usize) -> Result<(), WireError> {
        let length = self.length(length)?;
        let Ok(()) = encode::write_array_len(&mut self.bytes, length).map(drop);
        Ok(())
    }

    fn child(&mut self, value: &Value, ty: Option<&Type>, step: PathStep) -> Result<(), WireError> {
        self.path.push(step);
        self.value(value, ty.unwrap_or(&Type::Dynamic))?;
        self.path.pop();
        Ok(())
    }

    fn items<'t>(
        &mut self,
        items: &[Value],
        type_of: impl Fn(usize) -> Option<&'t Type>,
    ) -> Result<(), WireError> {
        self.array_length(items.len())?;
        for (index, item) in items.iter().enumerate() {
            self.child(item, type_of(index), PathStep::Index(Value::number(index)))?;
        }
        Ok(())
    }

    fn entries<'t>(
        &mut self,
        entries: &BTreeMap<Arc<str>, Value>,
        type_of: impl Fn(usize, &str) -> Option<&'t Type>,
        step: fn(Arc<str>) -> PathStep,
    ) -> Result<(), WireError> {
        let length = self.length(entries.len())?;
        let Ok(()) = encode::write_map_len(&mut self.bytes, length).map(drop);
        for (index, (name, item)) in entries.iter().enumerate() {
            let Ok(()) = encode::write_str(&mut self.bytes, name);
            self.child(item, type_of(index, name), step(name.clone()))?;
        }
        Ok(())
    }

    fn unknown(&mut self, ty: &Type, refinement: Option<&Refinement>) -> Result<(), WireError> {
        let payload = refinement
            .filter(|_| *ty != Type::Dynamic)
            .map(encode_refinement)
            .unwrap_or_default();
        if payload.is_empty() {
            self.bytes.as_mut_vec().extend_from_slice(&[0xd4, 0, 0]);
            return Ok(());
        }
        let length = self.length(payload.len())?;
        let Ok(()) = encode::write_ext_meta(&mut self.bytes, length, REFINEMENT_EXT).map(drop);
        self.bytes.as_mut_vec().extend_from_slice(&payload);
        Ok(())
    }
}

/// Writes an integer if the number fits in `i64`, a float if it is infinite or an exactly representable fraction, and
/// otherwise a string.
fn write_number(number: &Number, bytes: &mut ByteBuf) {
    if let Some(integer) = number.to_i64() {
        let Ok(()) = encode::write_sint(bytes, integer).map(drop);
    } else if number.is_infinite() {
        let Ok(()) = encode::write_f64(bytes, number.to_f64());
    } else if let Some(exact) = number.to_f64_exact().filter(|_| !number.is_integer()) {
        let Ok(()) = encode::write_f64(bytes, exact);
    } else {
        let Ok(()) = encode::write_str(bytes, &number.to_string());
    }
}

/// Encodes the map of refinements, or nothing if it would be empty.
fn encode_refinement(refinement: &Refinement) -> Vec<u8> {
    let mut payload = ByteBuf::new();
    if refinement.not_null {
        let Ok(()) = encode::write_bool(add_key(&mut payload, key::NULLNESS), false);
    }
    if let Some(prefix) = refinement.prefix.as_deref().filter(|prefix| !prefix.is_empty()) {
        let short =
            (prefix.len() > MAX_PREFIX_BYTES).then(|| ops::shorten_prefix(prefix, MAX_PREFIX_BYTES - 1));
        let Ok(()) = encode::write_str(
            add_key(&mut payload, key::PREFIX),
            short.as_deref().unwrap_or(prefix),
        );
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

/// Starts an entry in a map of at most 15 entries, whose first byte holds their count.
fn add_key(map: &mut ByteBuf, key: i64) -> &mut ByteBuf {
    match map.as_mut_vec().first_mut() {
        Some(header) => *header += 1,
        None => map.as_mut_vec().push(rmp::Marker::FixMap(1).to_u8()),
    }
    let Ok(_) = encode::write_sint(map, key);
    map
}
