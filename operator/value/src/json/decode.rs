//! Decodes values from JSON.

use std::{borrow::Cow, collections::BTreeMap};

use crate::{
    Number, PathStep, Type, Value,
    decode::{Decoded, Failure, Format, descend, kind_name},
    decode_budget::DecodeBudget,
    value::nfc,
};

use super::{
    WireError,
    reader::{Reader, ValueKind},
    type_from_text,
};

/// Decodes a value of type `ty`. Where the type is dynamic, the JSON must be `{"value":…,"type":…}`. Primitives are
/// converted if necessary, and missing object attributes become null.
pub fn decode(json: &[u8], ty: &Type) -> Result<Value, WireError> {
    decode_with_budget(json, ty, DecodeBudget::for_json())
}

pub(crate) fn decode_with_budget(json: &[u8], ty: &Type, budget: DecodeBudget) -> Result<Value, WireError> {
    document(json, budget, |decoder| decoder.value(&ty.without_optional(), 0)).map_err(|(error, _)| error)
}

/// Decodes JSON to objects, tuples and primitives, as `jsondecode` does. Nulls have the dynamic type.
pub fn decode_implied(json: &[u8]) -> Result<Value, WireError> {
    decode_implied_located(json).map_err(|(error, _)| error)
}

/// Like [`decode_implied`], but an error comes with the byte offset at which decoding stopped.
pub fn decode_implied_located(json: &[u8]) -> Result<Value, (WireError, usize)> {
    document(json, DecodeBudget::for_json(), |decoder| decoder.implied(0))
}

/// Applies `read` to the whole input, and adds the offset to any error.
fn document(
    json: &[u8],
    budget: DecodeBudget,
    read: impl FnOnce(&mut Decoder<'_>) -> Decoded,
) -> Result<Value, (WireError, usize)> {
    let reader = Reader::new(json).map_err(|message| (WireError::at(&[], message), 0))?;
    let mut decoder = Decoder { reader, budget };

    let result = read(&mut decoder).and_then(|value| {
        decoder.reader.finish()?;
        Ok(value)
    });
    result.map_err(|failure| (*failure.0, decoder.reader.offset()))
}

/// Decodes the type that accompanies a dynamic value. The MessagePack format also stores that type as JSON text.
pub(crate) fn wrapper_type(text: &[u8], budget: &mut DecodeBudget) -> Decoded<Type> {
    budget.encoded_type(text)?;
    let ty = type_from_text(text).map_err(|error| error.message)?;
    Ok(ty.without_optional())
}

struct Decoder<'t> {
    reader: Reader<'t>,
    budget: DecodeBudget,
}

impl<'t> Format<'t> for Decoder<'t> {
    /// The closing bracket.
    type End = u8;
    const INDEXES_SETS: bool = false;

    fn budget(&mut self) -> &mut DecodeBudget {
        &mut self.budget
    }

    /// Also consumes the opening bracket before the first member.
    fn has_next(&mut self, count: usize, close: u8) -> Decoded<bool> {
        if count == 0 {
            self.reader.open();
        }
        Ok(self.reader.has_next(count, close)?)
    }

    fn key(&mut self) -> Decoded<Cow<'t, str>> {
        Ok(self.reader.key()?)
    }

    fn value(&mut self, ty: &Type, depth: usize) -> Decoded {
        match (self.reader.peek_kind()?, ty) {
            (ValueKind::Array, Type::List(_) | Type::Set(_) | Type::Tuple(_)) => {
                self.read_sequence(ty, b']', 0, depth)
            }
            (ValueKind::Object, Type::Map(_) | Type::Object(_)) => self.read_entries(ty, b'}', depth),
            (ValueKind::Object, Type::Dynamic) => {
                // The wrapper has been consumed whole. Decode the text of its value with a temporary reader.
                let (ty, text) = self.wrapper()?;
                let outer = std::mem::replace(&mut self.reader, Reader::from_text(text));
                let value = self.value(&ty, descend(depth)?);
                self.reader = outer;
                value
            }
            (kind, _) => self.scalar(kind, ty),
        }
    }

    fn missing_attribute(ty: &Type) -> Decoded {
        Ok(Value::null(ty.clone()))
    }
}

impl<'t> Decoder<'t> {
    /// Reads a token and interprets its text as `ty`.
    fn scalar(&mut self, kind: ValueKind, ty: &Type) -> Decoded {
        let mismatch = || Failure::expected(kind_name(ty));
        let text = match (kind, ty) {
            (ValueKind::Null, _) => {
                self.reader.keyword(kind)?;
                return Ok(Value::null(ty.clone()));
            }
            (ValueKind::String, _) if ty.is_primitive() => self.reader.string()?,
            (ValueKind::Number, Type::Number | Type::String) => self.reader.number()?.into(),
            (ValueKind::True | ValueKind::False, Type::Bool | Type::String) => {
                self.reader.keyword(kind)?;
                Cow::Borrowed(if kind == ValueKind::True { "true" } else { "false" })
            }
            _ => return Err(mismatch()),
        };

        match (ty, &*text) {
            (Type::String, text) => self.string(text),
            (Type::Number, text) => {
                let number = Number::parse(text).ok_or_else(mismatch)?;
                self.budget.number(&number)?;
                Ok(Value::number(number))
            }
            (_, "true" | "1") => Ok(Value::bool(true)),
            (_, "false" | "0") => Ok(Value::bool(false)),
            _ => Err(mismatch()),
        }
    }

    /// Calls `read` with the position of each member of the next container.
    fn each_member(
        &mut self,
        close: u8,
        mut read: impl FnMut(&mut Self, usize) -> Decoded<()>,
    ) -> Decoded<()> {
        let mut count = 0;
        while self.has_next(count, close)? {
            read(self, count)?;
            count += 1;
        }
        Ok(())
    }

    /// Reads `{"value":…,"type":…}`. The value remains text, because it can precede its type.
    fn wrapper(&mut self) -> Decoded<(Type, &'t str)> {
        let mut ty = None;
        let mut value = None;
        self.each_member(b'}', |Self { reader, budget }, _| {
            match (&*reader.key()?, reader.skip()?) {
                ("value", text) => value = Some(text),
                ("type", text) => ty = Some(wrapper_type(text.as_bytes(), budget)?),
                _ => {
                    return Err(
                        r#"a dynamic value can contain only the properties "value" and "type""#.into(),
                    );
                }
            }
            Ok(())
        })?;

        let missing = |name: &str| format!("the dynamic value is missing its {name:?} property");
        let ty = ty.ok_or_else(|| missing("type"))?;
        let value = value.ok_or_else(|| missing("value"))?;
        Ok((ty, value))
    }

    /// Reads a value whose type follows from its syntax.
    fn implied(&mut self, depth: usize) -> Decoded {
        match self.reader.peek_kind()? {
            kind @ ValueKind::Null => self.scalar(kind, &Type::Dynamic),
            kind @ (ValueKind::True | ValueKind::False) => self.scalar(kind, &Type::Bool),
            kind @ ValueKind::Number => self.scalar(kind, &Type::Number),
            kind @ ValueKind::String => self.scalar(kind, &Type::String),
            ValueKind::Array => self.implied_tuple(depth),
            ValueKind::Object => self.implied_object(depth),
        }
    }

    fn implied_tuple(&mut self, depth: usize) -> Decoded {
        self.budget.container()?;
        let mut items = Vec::new();
        self.each_member(b']', |decoder, index| {
            decoder.budget.elements(1)?;
            let item = decoder.implied(descend(depth)?);
            items.push(item.map_err(|failure| failure.under(PathStep::from(index as i64)))?);
            Ok(())
        })?;
        Ok(Value::tuple(items))
    }

    fn implied_object(&mut self, depth: usize) -> Decoded {
        self.budget.container()?;
        let mut attrs = BTreeMap::new();
        self.each_member(b'}', |decoder, index| {
            let key = decoder.key()?;
            decoder.budget.entry(index, &key)?;
            let name = nfc(&key);
            if *name != *key {
                return Err(format!("the property name {key:?} is not in Unicode form NFC").into());
            }

            let value = decoder.implied(descend(depth)?);
            let value = value.map_err(|failure| failure.under(PathStep::Attr(name.clone())))?;
            match attrs.insert(name, value) {
                Some(earlier) if earlier.ty() != attrs[&*key].ty() => {
                    Err(format!("the property {key:?} appears twice with different types").into())
                }
                _ => Ok(()),
            }
        })?;
        Ok(Value::object_of(attrs))
    }
}
