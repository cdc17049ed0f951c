//! Decodes values from JSON.

use std::{collections::BTreeMap, sync::Arc};

use crate::{
    Data, Number, ObjectType, PathStep, Type, Value,
    decode_budget::{BudgetExceeded, DecodeBudget},
    ops,
    value::nfc,
};

use super::{
    DEPTH_LIMIT, WireError,
    reader::{Reader, SyntaxError, ValueKind},
    types,
};

/// Decodes a value of type `ty`. Where the type is dynamic, the JSON must be `{"value":…,"type":…}`. Primitives are
/// converted if necessary, and missing object attributes become null.
pub fn decode(json: &[u8], ty: &Type) -> Result<Value, WireError> {
    decode_with_budget(json, ty, DecodeBudget::for_json())
}

pub(crate) fn decode_with_budget(json: &[u8], ty: &Type, budget: DecodeBudget) -> Result<Value, WireError> {
    let ty = ty.without_optional();
    decode_document(json, budget, |decoder| decoder.value(&ty)).map_err(|(error, _)| error)
}

/// Decodes JSON to objects, tuples and primitives, as `jsondecode` does. Nulls have the dynamic type.
pub fn decode_implied(json: &[u8]) -> Result<Value, WireError> {
    decode_implied_located(json).map_err(|(error, _)| error)
}

/// Like [`decode_implied`], but an error comes with the byte offset at which decoding stopped.
pub fn decode_implied_located(json: &[u8]) -> Result<Value, (WireError, usize)> {
    decode_document(json, DecodeBudget::for_json(), Decoder::implied_value)
}

fn decode_document<'t>(
    json: &'t [u8],
    budget: DecodeBudget,
    read: impl FnOnce(&mut Decoder<'t>) -> Result<Value, WireError>,
) -> Result<Value, (WireError, usize)> {
    let reader = Reader::new(json).map_err(|error| (WireError::at(&[], error), 0))?;
    let mut decoder = Decoder {
        reader,
        path: Vec::new(),
        depth: 0,
        budget,
    };
    read(&mut decoder)
        .and_then(|value| decoder.read(Reader::finish).map(|()| value))
        .map_err(|error| (error, decoder.reader.offset()))
}

struct Decoder<'t> {
    reader: Reader<'t>,
    path: Vec<PathStep>,
    depth: usize,
    budget: DecodeBudget,
}

impl<'t> Decoder<'t> {
    fn error(&self, message: impl Into<String>) -> WireError {
        WireError::at(&self.path, message)
    }

    fn reserve(
        &mut self,
        charge: impl FnOnce(&mut DecodeBudget) -> Result<(), BudgetExceeded>,
    ) -> Result<(), WireError> {
        charge(&mut self.budget).map_err(|error| self.error(error.message()))
    }

    fn read<T>(
        &mut self,
        read: impl FnOnce(&mut Reader<'t>) -> Result<T, SyntaxError>,
    ) -> Result<T, WireError> {
        read(&mut self.reader).map_err(|error| WireError::at(&self.path, error))
    }

    /// Decodes a child value, tracking its path and enforcing the depth limit.
    fn child(
        &mut self,
        step: PathStep,
        read: impl FnOnce(&mut Self) -> Result<Value, WireError>,
    ) -> Result<Value, WireError> {
        if self.depth >= DEPTH_LIMIT {
            return Err(self.error("the value is nested too deeply"));
        }
        self.depth += 1;
        self.path.push(step);
        let value = read(self)?;
        self.path.pop();
        self.depth -= 1;
        Ok(value)
    }

    fn value(&mut self, ty: &Type) -> Result<Value, WireError> {
        let kind = self.read(Reader::peek_kind)?;
        if kind == ValueKind::Null {
            self.read(|reader| reader.keyword(kind))?;
            return Ok(Value::null(ty.clone()));
        }
        match ty {
            Type::Dynamic => self.dynamic(kind),
            Type::Bool | Type::Number | Type::String => self.primitive(ty, kind),
            Type::List(element) | Type::Set(element) => self.sequence(ty, element, kind),
            Type::Map(element) => self.map(element, kind),
            Type::Tuple(types) => self.tuple(types, kind),
            Type::Object(object) => self.object(object, kind),
        }
    }

    fn primitive(&mut self, ty: &Type, kind: ValueKind) -> Result<Value, WireError> {
        let value = match (kind, ty) {
            (ValueKind::True | ValueKind::False, Type::Bool | Type::String) => {
                self.read(|reader| reader.keyword(kind))?;
                let boolean = kind == ValueKind::True;
                Some(if *ty == Type::Bool {
                    Value::bool(boolean)
                } else {
                    Value::string(if boolean { "true" } else { "false" })
                })
            }
            (ValueKind::Number, Type::String) => Some(Value::string(self.read(Reader::number)?)),
            (ValueKind::Number, Type::Number) => Number::parse(self.read(Reader::number)?).map(Value::number),
            (ValueKind::String, Type::String) => Some(Value::string(self.read(Reader::string)?)),
            (ValueKind::String, Type::Number) => {
                Number::parse(&self.read(Reader::string)?).map(Value::number)
            }
            (ValueKind::String, Type::Bool) => match &*self.read(Reader::string)? {
                "true" | "1" => Some(Value::bool(true)),
                "false" | "0" => Some(Value::bool(false)),
                _ => None,
            },
            _ => None,
        };
        let value = value.ok_or_else(|| self.error(format!("a {} is required", ty.friendly_name())))?;
        self.reserve(|budget| match value.data() {
            Data::String(text) => budget.text(text),
            Data::Number(number) => budget.number(number),
            _ => Ok(()),
        })?;
        Ok(value)
    }

    fn open(&mut self, kind: ValueKind, expected: ValueKind, description: &str) -> Result<(), WireError> {
        if kind != expected {
            return Err(self.error(format!("{description} is required")));
        }
        self.reader.open();
        Ok(())
    }

    /// Consumes an opening bracket and charges the container to the budget.
    fn open_container(
        &mut self,
        kind: ValueKind,
        expected: ValueKind,
        description: &str,
    ) -> Result<(), WireError> {
        self.open(kind, expected, description)?;
        self.reserve(DecodeBudget::container)
    }

    fn sequence(&mut self, ty: &Type, element: &Type, kind: ValueKind) -> Result<Value, WireError> {
        let is_set = matches!(ty, Type::Set(_));
        self.open_container(kind, ValueKind::Array, if is_set { "a set" } else { "a list" })?;
        let mut items = Vec::new();
        while self.read(|reader| reader.has_next(items.len(), b']'))? {
            let step = PathStep::Index(if is_set {
                Value::unknown(element.clone())
            } else {
                Value::number(items.len())
            });
            self.reserve(|budget| budget.elements(1))?;
            items.push(self.child(step, |decoder| decoder.value(element))?);
        }
        if items.is_empty() {
            return Ok(Value::empty(ty));
        }
        if is_set {
            ops::set_of(items)
        } else {
            ops::list_of(items)
        }
        .ok_or_else(|| self.mixed_types_error())
    }

    fn mixed_types_error(&self) -> WireError {
        self.error("all elements must have the same type")
    }

    fn map(&mut self, element: &Type, kind: ValueKind) -> Result<Value, WireError> {
        self.open_container(kind, ValueKind::Object, "a map")?;
        let mut entries = BTreeMap::new();
        let mut count = 0;
        while self.read(|reader| reader.has_next(count, b'}'))? {
            let key = nfc(&self.read(Reader::key)?);
            self.reserve(|budget| budget.entry(count, &key))?;
            count += 1;
            let step = PathStep::Index(Data::String(key.clone()).into());
            let value = self.child(step, |decoder| decoder.value(element))?;
            entries.insert(key, value);
        }
        if entries.is_empty() {
            return Ok(Value::map_of(element.clone(), entries));
        }
        ops::map_of(entries).ok_or_else(|| self.mixed_types_error())
    }

    fn tuple(&mut self, types: &[Type], kind: ValueKind) -> Result<Value, WireError> {
        self.open_container(kind, ValueKind::Array, "a tuple")?;
        let mut items = Vec::new();
        while self.read(|reader| reader.has_next(items.len(), b']'))? {
            let Some(ty) = types.get(items.len()) else {
                return Err(self.error(format!(
                    "the tuple has too many elements (expected {})",
                    types.len()
                )));
            };
            let step = PathStep::Index(Value::number(items.len()));
            self.reserve(|budget| budget.elements(1))?;
            items.push(self.child(step, |decoder| decoder.value(ty))?);
        }
        if items.len() < types.len() {
            return Err(self.error(format!(
                "the tuple has too few elements (expected {})",
                types.len()
            )));
        }
        Ok(Value::tuple(items))
    }

    fn object(&mut self, object: &ObjectType, kind: ValueKind) -> Result<Value, WireError> {
        self.open_container(kind, ValueKind::Object, "an object")?;
        self.reserve(|budget| budget.attributes(object.attrs().len()))?;
        let mut attrs: BTreeMap<Arc<str>, Value> = BTreeMap::new();
        let mut count = 0;
        while self.read(|reader| reader.has_next(count, b'}'))? {
            let name = self.read(Reader::key)?;
            // Names are compared without Unicode normalization.
            let Some(attr) = object.get_at(count, &name) else {
                return Err(self.error(format!("unsupported attribute {name:?}")));
            };
            count += 1;
            let value = self.child(PathStep::Attr(attr.name.clone()), |decoder| {
                decoder.value(&attr.ty)
            })?;
            attrs.insert(attr.name.clone(), value);
        }
        if attrs.len() < object.attrs().len() {
            for attr in object.attrs() {
                attrs
                    .entry(attr.name.clone())
                    .or_insert_with(|| Value::null(attr.ty.clone()));
            }
        }
        Ok(Value::object_of(attrs))
    }

    fn dynamic(&mut self, kind: ValueKind) -> Result<Value, WireError> {
        self.open(kind, ValueKind::Object, "an object with \"value\" and \"type\"")?;
        let (mut ty, mut body) = (None, None);
        let mut count = 0;
        while self.read(|reader| reader.has_next(count, b'}'))? {
            count += 1;
            let key = self.read(Reader::key)?;
            // The type can follow the value, so the value's text is decoded after the loop.
            let text = self.read(Reader::skip)?;
            match &*key {
                "type" => {
                    self.reserve(|budget| budget.encoded_type(text.as_bytes()))?;
                    let parsed =
                        types::type_from_text(text.as_bytes()).map_err(|error| self.error(error.message))?;
                    ty = Some(parsed.without_optional());
                }
                "value" => body = Some(text),
                _ => {
                    return Err(
                        self.error("a dynamic value can contain only the properties \"value\" and \"type\"")
                    );
                }
            }
        }
        let ty = ty.ok_or_else(|| self.error("the dynamic value is missing its \"type\" property"))?;
        let body = body.ok_or_else(|| self.error("the dynamic value is missing its \"value\" property"))?;
        if self.depth >= DEPTH_LIMIT {
            return Err(self.error("the value is nested too deeply"));
        }
        let outer = std::mem::replace(&mut self.reader, Reader::from_text(body));
        self.depth += 1;
        let value = self.value(&ty);
        self.depth -= 1;
        self.reader = outer;
        value
    }

    fn implied_value(&mut self) -> Result<Value, WireError> {
        let kind = self.read(Reader::peek_kind)?;
        match kind {
            ValueKind::Null => self
                .read(|reader| reader.keyword(kind))
                .map(|()| Value::null(Type::Dynamic)),
            ValueKind::True | ValueKind::False => self.primitive(&Type::Bool, kind),
            ValueKind::Number => self.primitive(&Type::Number, kind),
            ValueKind::String => self.primitive(&Type::String, kind),
            ValueKind::Array => {
                self.reserve(DecodeBudget::container)?;
                self.reader.open();
                let mut items = Vec::new();
                while self.read(|reader| reader.has_next(items.len(), b']'))? {
                    self.reserve(|budget| budget.elements(1))?;
                    let step = PathStep::Index(Value::number(items.len()));
                    items.push(self.child(step, Self::implied_value)?);
                }
                Ok(Value::tuple(items))
            }
            ValueKind::Object => self.implied_object(),
        }
    }

    fn implied_object(&mut self) -> Result<Value, WireError> {
        self.reserve(DecodeBudget::container)?;
        self.reader.open();
        let mut attrs: BTreeMap<Arc<str>, Value> = BTreeMap::new();
        let mut count = 0;
        while self.read(|reader| reader.has_next(count, b'}'))? {
            let raw_name = self.read(Reader::key)?;
            let name = nfc(&raw_name);
            self.reserve(|budget| budget.entry(count, &name))?;
            count += 1;
            if *name != *raw_name {
                // go-cty rejects such a key, because it looks up the original spelling among normalized names.
                return Err(self.error(format!(
                    "the property name {raw_name:?} is not in Unicode form NFC"
                )));
            }
            let value = self.child(PathStep::Attr(name.clone()), Self::implied_value)?;
            if let Some(previous) = attrs.get(&name)
                && previous.ty() != value.ty()
            {
                return Err(self.error(format!(
                    "the property {name:?} appears twice with different types"
                )));
            }
            attrs.insert(name, value);
        }
        Ok(Value::object_of(attrs))
    }
}
