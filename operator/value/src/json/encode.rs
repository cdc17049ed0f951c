//! Encodes values as JSON.

use std::{collections::BTreeMap, fmt::Write, sync::Arc};

use crate::{Data, PathStep, Type, Value, ops};

use super::{DEPTH_LIMIT, WireError, string::quote, types};

/// Enough for a small resource, so that its buffer does not grow several times.
const INITIAL_CAPACITY: usize = 128;

/// Encodes a value as type `ty`, converting it first if necessary. Parts whose declared type is dynamic become
/// `{"value":…,"type":…}`. Marks are dropped. Unknown values and infinities are errors.
pub fn encode(value: &Value, ty: &Type) -> Result<Vec<u8>, WireError> {
    let value = convert_if_needed(value, ty)?;
    let mut encoder = Encoder {
        text: String::with_capacity(INITIAL_CAPACITY),
        path: Vec::new(),
    };
    encoder.value(&value, ty)?;
    Ok(encoder.text.into_bytes())
}

/// Converts the value unless it already conforms to the type.
pub(crate) fn convert_if_needed(value: &Value, ty: &Type) -> Result<Value, WireError> {
    if ops::value_conforms(value, ty) {
        return Ok(value.clone());
    }
    crate::convert(value, ty).map_err(|error| WireError {
        path: error.path,
        message: error.message,
    })
}

struct Encoder {
    text: String,
    path: Vec<PathStep>,
}

impl Encoder {
    fn value(&mut self, value: &Value, ty: &Type) -> Result<(), WireError> {
        if !value.is_known() {
            return Err(WireError::at(
                &self.path,
                "JSON cannot represent an unknown value",
            ));
        }
        if self.path.len() > DEPTH_LIMIT {
            return Err(WireError::at(&self.path, "the value is nested too deeply"));
        }
        if *ty == Type::Dynamic && !matches!(value.data(), Data::Null(Type::Dynamic)) {
            let actual_type = value.ty();
            self.text.push_str("{\"value\":");
            self.value(value, &actual_type)?;
            self.text.push_str(",\"type\":");
            types::write_with(&actual_type, &mut self.text, quote);
            self.text.push('}');
            return Ok(());
        }
        match (value.data(), ty) {
            (Data::Bool(boolean), _) => self.text.push_str(if *boolean { "true" } else { "false" }),
            (Data::Number(number), _) if number.is_infinite() => {
                return Err(WireError::at(&self.path, "infinity cannot be encoded as JSON"));
            }
            (Data::Number(number), _) => {
                // Writing to a String cannot fail.
                let _ = write!(self.text, "{number}");
            }
            (Data::String(text), _) => quote(text, &mut self.text),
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
            _ => self.text.push_str("null"),
        }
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
        self.text.push('[');
        for (index, item) in items.iter().enumerate() {
            if index > 0 {
                self.text.push(',');
            }
            self.child(item, type_of(index), PathStep::Index(Value::number(index)))?;
        }
        self.text.push(']');
        Ok(())
    }

    fn entries<'t>(
        &mut self,
        entries: &BTreeMap<Arc<str>, Value>,
        type_of: impl Fn(usize, &str) -> Option<&'t Type>,
        step: fn(Arc<str>) -> PathStep,
    ) -> Result<(), WireError> {
        self.text.push('{');
        for (index, (name, item)) in entries.iter().enumerate() {
            if index > 0 {
                self.text.push(',');
            }
            quote(name, &mut self.text);
            self.text.push(':');
            self.child(item, type_of(index, name), step(name.clone()))?;
        }
        self.text.push('}');
        Ok(())
    }
}
