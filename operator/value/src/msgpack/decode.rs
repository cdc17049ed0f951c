//! Decodes values from MessagePack.

use std::{collections::BTreeMap, sync::Arc};

use rmp::Marker;

use crate::{
    Data, Number, ObjectType, PathStep, Type, Value,
    decode_budget::{BudgetExceeded, DecodeBudget},
    json::{self, DEPTH_LIMIT, WireError},
    ops,
    value::nfc,
};

use super::{REFINEMENT_EXT, refinement};

/// An unknown list of known length becomes a list of unknown elements. This limits their total in one message, because
/// declaring such a list takes only a few bytes.
const MAX_UNKNOWN_ELEMENTS: u64 = 1 << 18;

/// Decodes untrusted bytes as a value of type `ty`. As in go-cty, bytes after the value are ignored.
pub fn decode(bytes: &[u8], ty: &Type) -> Result<Value, WireError> {
    decode_with_budget(bytes, ty, DecodeBudget::for_msgpack())
}

pub(crate) fn decode_with_budget(bytes: &[u8], ty: &Type, budget: DecodeBudget) -> Result<Value, WireError> {
    let mut decoder = Decoder::new(bytes);
    decoder.budget = budget;
    decoder.value(&ty.without_optional())
}

pub(super) struct Decoder<'b> {
    rest: &'b [u8],
    path: Vec<PathStep>,
    depth: usize,
    unknown_elements_left: u64,
    budget: DecodeBudget,
}

impl<'b> Decoder<'b> {
    pub(super) fn new(bytes: &'b [u8]) -> Self {
        Self {
            rest: bytes,
            path: Vec::new(),
            depth: 0,
            unknown_elements_left: MAX_UNKNOWN_ELEMENTS,
            budget: DecodeBudget::for_msgpack(),
        }
    }

    pub(super) fn error(&self, message: impl Into<String>) -> WireError {
        WireError::at(&self.path, message)
    }

    fn reserve(
        &mut self,
        charge: impl FnOnce(&mut DecodeBudget) -> Result<(), BudgetExceeded>,
    ) -> Result<(), WireError> {
        charge(&mut self.budget).map_err(|error| self.error(error.message()))
    }

    fn type_error(&self, description: &str) -> WireError {
        self.error(format!("{description} is required"))
    }

    pub(super) fn peek(&self) -> Result<Marker, WireError> {
        self.rest
            .first()
            .map(|byte| Marker::from_u8(*byte))
            .ok_or_else(|| self.error("unexpected end of MessagePack data"))
    }

    pub(super) fn marker(&mut self) -> Result<Marker, WireError> {
        let marker = self.peek()?;
        self.take(1)?;
        Ok(marker)
    }

    pub(super) fn take(&mut self, length: usize) -> Result<&'b [u8], WireError> {
        let (taken, rest) = self
            .rest
            .split_at_checked(length)
            .ok_or_else(|| self.error("unexpected end of MessagePack data"))?;
        self.rest = rest;
        Ok(taken)
    }

    fn array<const N: usize>(&mut self) -> Result<[u8; N], WireError> {
        self.take(N)?
            .try_into()
            .map_err(|_| self.error("unexpected end of MessagePack data"))
    }

    /// Reads a big-endian unsigned integer that is `bytes` long.
    pub(super) fn unsigned(&mut self, bytes: usize) -> Result<u64, WireError> {
        Ok(self
            .take(bytes)?
            .iter()
            .fold(0, |number, byte| number << 8 | u64::from(*byte)))
    }

    fn length(&mut self, bytes: usize) -> Result<usize, WireError> {
        self.unsigned(bytes)
            .map(|length| usize::try_from(length).unwrap_or(usize::MAX))
    }

    /// Reads a string's bytes. Like Go's library, it also accepts binary data.
    fn text_bytes(&mut self, description: &str) -> Result<&'b [u8], WireError> {
        let length = match self.marker()? {
            Marker::FixStr(length) => usize::from(length),
            Marker::Str8 | Marker::Bin8 => self.length(1)?,
            Marker::Str16 | Marker::Bin16 => self.length(2)?,
            Marker::Str32 | Marker::Bin32 => self.length(4)?,
            _ => return Err(self.type_error(description)),
        };
        self.take(length)
    }

    pub(super) fn text(&mut self, description: &str) -> Result<&'b str, WireError> {
        let bytes = self.text_bytes(description)?;
        std::str::from_utf8(bytes).map_err(|_| self.error("a string is not valid UTF-8"))
    }

    fn array_length(&mut self, description: &str) -> Result<usize, WireError> {
        match self.marker()? {
            Marker::FixArray(length) => Ok(usize::from(length)),
            Marker::Array16 => self.length(2),
            Marker::Array32 => self.length(4),
            _ => Err(self.type_error(description)),
        }
    }

    pub(super) fn map_length(&mut self, description: &str) -> Result<usize, WireError> {
        match self.marker()? {
            Marker::FixMap(length) => Ok(usize::from(length)),
            Marker::Map16 => self.length(2),
            Marker::Map32 => self.length(4),
            _ => Err(self.type_error(description)),
        }
    }

    pub(super) fn boolean(&mut self) -> Result<bool, WireError> {
        match self.marker()? {
            Marker::True => Ok(true),
            Marker::False => Ok(false),
            _ => Err(self.type_error("a bool")),
        }
    }

    /// Reads an integer of any width.
    pub(super) fn integer(&mut self) -> Result<i128, WireError> {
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
            _ => return Err(self.type_error("a whole number")),
        })
    }

    fn number(&mut self) -> Result<Number, WireError> {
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
                i64::try_from(number)
                    .map(Number::from)
                    .or_else(|_| u64::try_from(number).map(Number::from))
                    .ok()
            }
            _ => Number::parse(self.text("a number")?),
        };
        let number = number.ok_or_else(|| self.type_error("a number"))?;
        self.reserve(|budget| budget.number(&number))?;
        Ok(number)
    }

    /// Decodes a child value, tracking its path and enforcing the depth limit.
    fn child(&mut self, step: PathStep, ty: &Type) -> Result<Value, WireError> {
        self.descend()?;
        self.path.push(step);
        let value = self.value(ty)?;
        self.path.pop();
        self.depth -= 1;
        Ok(value)
    }

    fn descend(&mut self) -> Result<(), WireError> {
        if self.depth >= DEPTH_LIMIT {
            return Err(self.error("the value is nested too deeply"));
        }
        self.depth += 1;
        Ok(())
    }

    pub(super) fn value(&mut self, ty: &Type) -> Result<Value, WireError> {
        match self.peek()? {
            Marker::FixExt1
            | Marker::FixExt2
            | Marker::FixExt4
            | Marker::FixExt8
            | Marker::FixExt16
            | Marker::Ext8
            | Marker::Ext16
            | Marker::Ext32 => return self.unknown(ty),
            Marker::Null => {
                self.marker()?;
                return Ok(Value::null(ty.clone()));
            }
            _ => {}
        }
        match ty {
            Type::Dynamic => self.dynamic(),
            Type::Bool => self.boolean().map(Value::bool),
            Type::Number => self.number().map(Value::number),
            Type::String => {
                let text = self.text("a string")?;
                self.reserve(|budget| budget.text(text))?;
                Ok(Value::string(text))
            }
            Type::List(element) => {
                let items = self.items(element, "a list")?;
                if items.is_empty() {
                    Some(Value::empty(ty))
                } else {
                    ops::list_of(items)
                }
                .ok_or_else(|| self.mixed_types_error())
            }
            Type::Set(element) => {
                let items = self.items(element, "a set")?;
                if items.is_empty() {
                    Some(Value::empty(ty))
                } else {
                    ops::set_of(items)
                }
                .ok_or_else(|| self.mixed_types_error())
            }
            Type::Map(element) => self.map(element),
            Type::Tuple(types) => self.tuple(types),
            Type::Object(object) => self.object(object),
        }
    }

    fn mixed_types_error(&self) -> WireError {
        self.error("all elements must have the same type")
    }

    fn items(&mut self, element: &Type, description: &str) -> Result<Vec<Value>, WireError> {
        let length = self.array_length(description)?;
        // Each element takes at least one byte, so the remaining input bounds the allocation.
        let capacity = length.min(self.rest.len());
        self.reserve(|budget| budget.container().and_then(|()| budget.elements(capacity)))?;
        let mut items = Vec::with_capacity(capacity);
        for index in 0..length {
            items.push(self.child(PathStep::Index(Value::number(index)), element)?);
        }
        Ok(items)
    }

    fn map(&mut self, element: &Type) -> Result<Value, WireError> {
        let length = self.map_length("a map")?;
        self.reserve(DecodeBudget::container)?;
        let mut entries = BTreeMap::new();
        for count in 0..length {
            let key = nfc(self.text("a string key")?);
            self.reserve(|budget| budget.entry(count, &key))?;
            let value = self.child(PathStep::Index(Data::String(key.clone()).into()), element)?;
            entries.insert(key, value);
        }
        if entries.is_empty() {
            return Ok(Value::map_of(element.clone(), entries));
        }
        ops::map_of(entries).ok_or_else(|| self.mixed_types_error())
    }

    fn tuple(&mut self, types: &[Type]) -> Result<Value, WireError> {
        let length = self.array_length("a tuple")?;
        if length != types.len() {
            return Err(self.type_error(&format!("a tuple of length {}", types.len())));
        }
        let capacity = length.min(self.rest.len());
        self.reserve(|budget| budget.container().and_then(|()| budget.elements(capacity)))?;
        let mut items = Vec::with_capacity(capacity);
        for (index, ty) in types.iter().enumerate() {
            items.push(self.child(PathStep::Index(Value::number(index)), ty)?);
        }
        Ok(Value::tuple(items))
    }

    fn object(&mut self, object: &ObjectType) -> Result<Value, WireError> {
        let length = self.map_length("an object")?;
        if length != object.attrs().len() {
            let expected = object.attrs().len();
            return Err(self.error(format!(
                "expected an object with {expected} attributes, found {length}"
            )));
        }
        self.reserve(|budget| budget.container().and_then(|()| budget.attributes(length)))?;
        let mut attrs: BTreeMap<Arc<str>, Value> = BTreeMap::new();
        for index in 0..length {
            let name = self.text("a string key")?;
            // Names are compared without Unicode normalization.
            let Some(attr) = object.get_at(index, name) else {
                return Err(self.error(format!("unsupported attribute {name:?}")));
            };
            let value = self.child(PathStep::Attr(attr.name.clone()), &attr.ty)?;
            attrs.insert(attr.name.clone(), value);
        }
        if attrs.len() < length {
            return Err(self.error("the object contains a duplicate attribute"));
        }
        Ok(Value::object_of(attrs))
    }

    fn dynamic(&mut self) -> Result<Value, WireError> {
        if self.array_length("a [type, value] array")? != 2 {
            return Err(self.type_error("a [type, value] array"));
        }
        let text = self.text_bytes("an encoded type")?;
        self.reserve(|budget| budget.encoded_type(text))?;
        let ty = json::type_from_text(text).map_err(|error| self.error(error.message))?;
        self.descend()?;
        let value = self.value(&ty.without_optional())?;
        self.depth -= 1;
        Ok(value)
    }

    /// Decodes an extension as an unknown value. The payload is ignored unless it holds refinements.
    fn unknown(&mut self, ty: &Type) -> Result<Value, WireError> {
        let (kind, payload) = self.extension()?;
        if kind != REFINEMENT_EXT || payload.len() <= 1 {
            return Ok(Value::unknown(ty.clone()));
        }
        self.reserve(|budget| budget.refinement(payload.len()))?;
        let (value, unknown_elements) =
            refinement::read(payload, ty).map_err(|error| self.error(error.message))?;
        self.unknown_elements_left = self
            .unknown_elements_left
            .checked_sub(unknown_elements)
            .ok_or_else(|| self.error("the total declared length of unknown lists exceeds the limit"))?;
        self.reserve(|budget| budget.elements(usize::try_from(unknown_elements).unwrap_or(usize::MAX)))?;
        Ok(value)
    }

    /// Reads the type and payload of an extension.
    fn extension(&mut self) -> Result<(i8, &'b [u8]), WireError> {
        let length = match self.marker()? {
            Marker::FixExt1 => 1,
            Marker::FixExt2 => 2,
            Marker::FixExt4 => 4,
            Marker::FixExt8 => 8,
            Marker::FixExt16 => 16,
            Marker::Ext8 => self.length(1)?,
            Marker::Ext16 => self.length(2)?,
            Marker::Ext32 => self.length(4)?,
            _ => return Err(self.type_error("a MessagePack extension")),
        };
        let kind = i8::from_be_bytes(self.array()?);
        Ok((kind, self.take(length)?))
    }

    /// Skips one value of any kind, without recursion.
    pub(super) fn skip(&mut self) -> Result<(), WireError> {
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
                Marker::FixPos(_) | Marker::FixNeg(_) | Marker::Null | Marker::True | Marker::False => 1,
                Marker::U8 | Marker::I8 => 2,
                Marker::U16 | Marker::I16 => 3,
                Marker::U32 | Marker::I32 | Marker::F32 => 5,
                Marker::U64 | Marker::I64 | Marker::F64 => 9,
                Marker::Reserved => return Err(self.error("invalid MessagePack marker")),
            };
            self.take(length)?;
        }
        Ok(())
    }
}
