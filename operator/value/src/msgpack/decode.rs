//! Decodes values from MessagePack.

use std::borrow::Cow;

use rmp::Marker;

use crate::{
    Number, Type, Value,
    decode::{Decoded, Failure, Format, descend, kind_name},
    decode_budget::DecodeBudget,
    json::{self, WireError},
};

/// The maximum number of unknown elements that one message can create. An unknown list of known length is decoded as a
/// list of that many unknown elements. Without a limit, a few bytes could therefore allocate a huge list.
const MAX_UNKNOWN_ELEMENTS: u64 = 1 << 18;

const UNEXPECTED_END: &str = "unexpected end of MessagePack data";

/// Decodes untrusted bytes as a value of type `ty`. As in go-cty, bytes after the value are ignored.
pub fn decode(bytes: &[u8], ty: &Type) -> Result<Value, WireError> {
    decode_with_budget(bytes, ty, DecodeBudget::for_msgpack())
}

pub(crate) fn decode_with_budget(bytes: &[u8], ty: &Type, budget: DecodeBudget) -> Result<Value, WireError> {
    let mut decoder = Decoder::new(bytes);
    decoder.budget = budget;
    decoder
        .value(&ty.without_optional(), 0)
        .map_err(|failure| *failure.0)
}

pub(super) struct Decoder<'b> {
    rest: &'b [u8],
    pub(super) unknown_elements_left: u64,
    budget: DecodeBudget,
}

impl<'b> Format<'b> for Decoder<'b> {
    /// The declared number of members.
    type End = usize;
    const INDEXES_SETS: bool = true;

    fn budget(&mut self) -> &mut DecodeBudget {
        &mut self.budget
    }

    fn has_next(&mut self, count: usize, length: usize) -> Decoded<bool> {
        Ok(count < length)
    }

    fn key(&mut self) -> Decoded<Cow<'b, str>> {
        self.text("a string key").map(Cow::Borrowed)
    }

    fn value(&mut self, ty: &Type, depth: usize) -> Decoded {
        use Marker::{Ext8, Ext16, Ext32, FixExt1, FixExt2, FixExt4, FixExt8, FixExt16};
        match (self.peek()?, ty) {
            (Marker::Null, _) => self.take(1).map(|_| Value::null(ty.clone())),
            (Ext8 | Ext16 | Ext32 | FixExt1 | FixExt2 | FixExt4 | FixExt8 | FixExt16, _) => self.unknown(ty),
            (_, Type::Bool) => self.boolean().map(Value::bool),
            (_, Type::Number) => self.number().map(Value::number),
            (_, Type::String) => self.text("a string").and_then(|text| self.string(text)),
            (_, Type::List(_) | Type::Set(_) | Type::Tuple(_)) => {
                match (self.array_length(kind_name(ty))?, ty) {
                    (length, Type::Tuple(types)) if length != types.len() => {
                        Err(format!("expected a tuple of length {}", types.len()).into())
                    }
                    // Every element takes at least one byte, which limits what a false length can allocate.
                    (length, _) => self.read_sequence(ty, length, length.min(self.rest.len()), depth),
                }
            }
            (_, Type::Map(_) | Type::Object(_)) => match (self.map_length(kind_name(ty))?, ty) {
                (length, Type::Object(object)) if length != object.attrs().len() => {
                    let declared = object.attrs().len();
                    Err(format!("expected an object with {declared} attributes, found {length}").into())
                }
                (length, _) => self.read_entries(ty, length, depth),
            },
            (_, Type::Dynamic) => {
                const WRAPPER: &str = "a [type, value] array";
                if self.array_length(WRAPPER)? != 2 {
                    return Err(Failure::expected(WRAPPER));
                }
                let ty = json::wrapper_type(self.text_bytes("an encoded type")?, &mut self.budget)?;
                self.value(&ty, descend(depth)?)
            }
        }
    }

    /// Always fails. The header had the right number of attributes, so if one is missing, another must have been repeated.
    fn missing_attribute(_: &Type) -> Decoded {
        Err("the object contains a duplicate attribute".into())
    }
}

impl<'b> Decoder<'b> {
    pub(super) fn new(bytes: &'b [u8]) -> Self {
        Self {
            rest: bytes,
            unknown_elements_left: MAX_UNKNOWN_ELEMENTS,
            budget: DecodeBudget::for_msgpack(),
        }
    }

    pub(super) fn peek(&self) -> Decoded<Marker> {
        self.rest
            .first()
            .map(|byte| Marker::from_u8(*byte))
            .ok_or_else(|| UNEXPECTED_END.into())
    }

    pub(super) fn marker(&mut self) -> Decoded<Marker> {
        let marker = self.peek()?;
        self.take(1)?;
        Ok(marker)
    }

    pub(super) fn take(&mut self, length: usize) -> Decoded<&'b [u8]> {
        let (taken, rest) = self.rest.split_at_checked(length).ok_or(UNEXPECTED_END)?;
        self.rest = rest;
        Ok(taken)
    }

    fn array<const N: usize>(&mut self) -> Decoded<[u8; N]> {
        self.take(N)?.try_into().map_err(|_| UNEXPECTED_END.into())
    }

    /// Reads a big-endian unsigned integer that is `bytes` long.
    pub(super) fn unsigned(&mut self, bytes: usize) -> Decoded<u64> {
        let bytes = self.take(bytes)?;
        Ok(bytes
            .iter()
            .fold(0, |number, byte| number << 8 | u64::from(*byte)))
    }

    fn length(&mut self, bytes: usize) -> Decoded<usize> {
        self.unsigned(bytes)
            .map(|length| usize::try_from(length).unwrap_or(usize::MAX))
    }

    /// Reads a string's bytes. Like Go's library, it also accepts binary data.
    fn text_bytes(&mut self, description: &str) -> Decoded<&'b [u8]> {
        let length = match self.marker()? {
            Marker::FixStr(length) => usize::from(length),
            Marker::Str8 | Marker::Bin8 => self.length(1)?,
            Marker::Str16 | Marker::Bin16 => self.length(2)?,
            Marker::Str32 | Marker::Bin32 => self.length(4)?,
            _ => return Err(Failure::expected(description)),
        };
        self.take(length)
    }

    pub(super) fn text(&mut self, description: &str) -> Decoded<&'b str> {
        let bytes = self.text_bytes(description)?;
        std::str::from_utf8(bytes).map_err(|_| "a string is not valid UTF-8".into())
    }

    fn array_length(&mut self, description: &str) -> Decoded<usize> {
        match self.marker()? {
            Marker::FixArray(length) => Ok(usize::from(length)),
            Marker::Array16 => self.length(2),
            Marker::Array32 => self.length(4),
            _ => Err(Failure::expected(description)),
        }
    }

    pub(super) fn map_length(&mut self, description: &str) -> Decoded<usize> {
        match self.marker()? {
            Marker::FixMap(length) => Ok(usize::from(length)),
            Marker::Map16 => self.length(2),
            Marker::Map32 => self.length(4),
            _ => Err(Failure::expected(description)),
        }
    }

    pub(super) fn boolean(&mut self) -> Decoded<bool> {
        match self.marker()? {
            Marker::True => Ok(true),
            Marker::False => Ok(false),
            _ => Err(Failure::expected("a bool")),
        }
    }

    /// Reads an integer of any width.
    pub(super) fn integer(&mut self) -> Decoded<i128> {
        Ok(match self.marker()? {
            Marker::FixPos(number) => number.into(),
            Marker::FixNeg(number) => number.into(),
            Marker::U8 => self.unsigned(1)?.into(),
            Marker::U16 => self.unsigned(2)?.into(),
            Marker::U32 => self.unsigned(4)?.into(),
            Marker::U64 => self.unsigned(8)?.into(),
            Marker::I8 => i8::from_be_bytes(self.array()?).into(),
            Marker::I16 => i16::from_be_bytes(self.array()?).into(),
            Marker::I32 => i32::from_be_bytes(self.array()?).into(),
            Marker::I64 => i64::from_be_bytes(self.array()?).into(),
            _ => return Err(Failure::expected("a whole number")),
        })
    }

    fn number(&mut self) -> Decoded<Number> {
        let number = match self.peek()? {
            Marker::F32 => {
                self.marker()?;
                Number::from_f64(f32::from_be_bytes(self.array()?).into())
            }
            Marker::F64 => {
                self.marker()?;
                Number::from_f64(f64::from_be_bytes(self.array()?))
            }
            Marker::FixPos(_)
            | Marker::FixNeg(_)
            | Marker::U8
            | Marker::U16
            | Marker::U32
            | Marker::U64
            | Marker::I8
            | Marker::I16
            | Marker::I32
            | Marker::I64 => {
                let number = self.integer()?;
                match i64::try_from(number) {
                    Ok(signed) => Some(Number::from(signed)),
                    Err(_) => u64::try_from(number).ok().map(Number::from),
                }
            }
            _ => Number::parse(self.text("a number")?),
        };

        let number = number.ok_or_else(|| Failure::expected("a number"))?;
        self.budget.number(&number)?;
        Ok(number)
    }

    /// Reads the type and payload of an extension.
    pub(super) fn extension(&mut self) -> Decoded<(i8, &'b [u8])> {
        let length = match self.marker()? {
            Marker::FixExt1 => 1,
            Marker::FixExt2 => 2,
            Marker::FixExt4 => 4,
            Marker::FixExt8 => 8,
            Marker::FixExt16 => 16,
            Marker::Ext8 => self.length(1)?,
            Marker::Ext16 => self.length(2)?,
            Marker::Ext32 => self.length(4)?,
            _ => return Err(Failure::expected("a MessagePack extension")),
        };

        let kind = i8::from_be_bytes(self.array()?);
        Ok((kind, self.take(length)?))
    }

    /// Skips one value of any kind, without recursion.
    pub(super) fn skip(&mut self) -> Decoded<()> {
        let mut pending: u64 = 1;
        while pending > 0 {
            pending -= 1;
            let length = match self.peek()? {
                Marker::FixStr(_)
                | Marker::Str8
                | Marker::Str16
                | Marker::Str32
                | Marker::Bin8
                | Marker::Bin16
                | Marker::Bin32 => {
                    self.text_bytes("text")?;
                    continue;
                }
                Marker::FixArray(_) | Marker::Array16 | Marker::Array32 => {
                    pending += self.array_length("an array")? as u64;
                    continue;
                }
                Marker::FixMap(_) | Marker::Map16 | Marker::Map32 => {
                    pending += 2 * self.map_length("a map")? as u64;
                    continue;
                }
                Marker::FixExt1
                | Marker::FixExt2
                | Marker::FixExt4
                | Marker::FixExt8
                | Marker::FixExt16
                | Marker::Ext8
                | Marker::Ext16
                | Marker::Ext32 => {
                    self.extension()?;
                    continue;
                }
                // The lengths of scalars include the marker.
                Marker::FixPos(_) | Marker::FixNeg(_) | Marker::Null | Marker::True | Marker::False => 1,
                Marker::U8 | Marker::I8 => 2,
                Marker::U16 | Marker::I16 => 3,
                Marker::U32 | Marker::I32 | Marker::F32 => 5,
                Marker::U64 | Marker::I64 | Marker::F64 => 9,
                Marker::Reserved => return Err("invalid MessagePack marker".into()),
            };
            self.take(length)?;
        }
        Ok(())
    }
}
