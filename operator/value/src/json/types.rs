//! The JSON form of types: `"string"`, `["list",T]`, `["object",{name:T},[optional names]]`, `["tuple",[T]]`.

use std::{collections::BTreeSet, sync::Arc};

use crate::{ObjectAttr, ObjectType, Type, value::nfc};

use super::{
    DEPTH_LIMIT, WireError,
    reader::{Reader, SyntaxError, ValueKind},
    string::{quote, quote_minimally},
};

/// Writes a type in cty's JSON form.
pub fn type_to_json(ty: &Type) -> serde_json::Value {
    use serde_json::{Value, json};
    match ty {
        Type::Dynamic => json!("dynamic"),
        Type::Bool => json!("bool"),
        Type::Number => json!("number"),
        Type::String => json!("string"),
        Type::List(element) => json!(["list", type_to_json(element)]),
        Type::Set(element) => json!(["set", type_to_json(element)]),
        Type::Map(element) => json!(["map", type_to_json(element)]),
        Type::Tuple(items) => json!(["tuple", items.iter().map(type_to_json).collect::<Vec<_>>()]),
        Type::Object(object) => {
            let attrs = object
                .attrs()
                .iter()
                .map(|attr| (attr.name.to_string(), type_to_json(&attr.ty)));
            let mut parts = vec![json!("object"), Value::Object(attrs.collect())];
            let optional = optional_names(object);
            if !optional.is_empty() {
                parts.push(json!(optional));
            }
            Value::Array(parts)
        }
    }
}

fn optional_names(object: &ObjectType) -> Vec<&str> {
    object
        .attrs()
        .iter()
        .filter(|attr| attr.optional)
        .map(|attr| &*attr.name)
        .collect()
}

/// Encodes a type byte for byte as go-cty does, with sorted attributes and no whitespace.
pub fn type_to_text(ty: &Type) -> String {
    let mut text = String::with_capacity(32);
    write_with(ty, &mut text, quote);
    text
}

/// Appends the same bytes as `type_to_json(ty).to_string()`. Unlike [`type_to_text`], it does not escape `<`, `>`, `&`
/// and line separators in attribute names.
pub fn write_type(ty: &Type, out: &mut Vec<u8>) {
    let mut text = String::with_capacity(128);
    write_with(ty, &mut text, quote_minimally);
    out.extend_from_slice(text.as_bytes());
}

/// Writes an attribute name as a JSON string.
type Quote = fn(&str, &mut String);

pub(super) fn write_with(ty: &Type, out: &mut String, quote: Quote) {
    match ty {
        Type::Dynamic => out.push_str("\"dynamic\""),
        Type::Bool => out.push_str("\"bool\""),
        Type::Number => out.push_str("\"number\""),
        Type::String => out.push_str("\"string\""),
        Type::List(element) => write_collection("list", element, out, quote),
        Type::Set(element) => write_collection("set", element, out, quote),
        Type::Map(element) => write_collection("map", element, out, quote),
        Type::Tuple(items) => {
            out.push_str("[\"tuple\",[");
            for (index, item) in items.iter().enumerate() {
                write_separator(index, out);
                write_with(item, out, quote);
            }
            out.push_str("]]");
        }
        Type::Object(object) => write_object(object, out, quote),
    }
}

fn write_object(object: &ObjectType, out: &mut String, quote: Quote) {
    out.push_str("[\"object\",{");
    for (index, attr) in object.attrs().iter().enumerate() {
        write_separator(index, out);
        quote(&attr.name, out);
        out.push(':');
        write_with(&attr.ty, out, quote);
    }
    out.push('}');

    let optional = optional_names(object);
    if !optional.is_empty() {
        out.push_str(",[");
        for (index, name) in optional.into_iter().enumerate() {
            write_separator(index, out);
            quote(name, out);
        }
        out.push(']');
    }
    out.push(']');
}

/// Writes the comma before each element but the first.
fn write_separator(index: usize, out: &mut String) {
    if index > 0 {
        out.push(',');
    }
}

fn write_collection(kind: &str, element: &Type, out: &mut String, quote: Quote) {
    out.push_str("[\"");
    out.push_str(kind);
    out.push_str("\",");
    write_with(element, out, quote);
    out.push(']');
}

/// Reads a type from cty's JSON form.
pub fn type_from_json(json: &serde_json::Value) -> Result<Type, WireError> {
    type_from_text(json.to_string().as_bytes())
}

/// Decodes a type from untrusted JSON text.
pub fn type_from_text(text: &[u8]) -> Result<Type, WireError> {
    // A fast path for the most common type.
    if text == b"\"string\"" {
        return Ok(Type::String);
    }

    let read = || -> Result<Type, SyntaxError> {
        let mut reader = Reader::new(text)?;
        let ty = read_type(&mut reader, 0)?;
        reader.finish()?;
        Ok(ty)
    };
    read().map_err(|error| WireError::at(&[], error))
}

const INVALID: SyntaxError = "invalid type encoding";

fn read_type(reader: &mut Reader, depth: usize) -> Result<Type, SyntaxError> {
    if depth >= DEPTH_LIMIT {
        return Err("the encoded type is nested too deeply");
    }

    match reader.peek_kind()? {
        ValueKind::String => match &*reader.string()? {
            "bool" => Ok(Type::Bool),
            "number" => Ok(Type::Number),
            "string" => Ok(Type::String),
            "dynamic" => Ok(Type::Dynamic),
            _ => Err("the string does not name a type; use bool, number, string or dynamic"),
        },
        ValueKind::Array => {
            reader.open();
            // This reports incomplete or invalid JSON, for which `string` would give a misleading error.
            reader.peek_kind()?;
            let kind = reader.string()?;
            expect(reader, b',')?;
            let ty = match &*kind {
                "list" => Type::list(read_type(reader, depth + 1)?),
                "set" => Type::set(read_type(reader, depth + 1)?),
                "map" => Type::map(read_type(reader, depth + 1)?),
                "tuple" => Type::tuple(read_types(reader, depth + 1)?),
                "object" => read_object(reader, depth + 1)?,
                _ => return Err("unknown type constructor"),
            };
            expect(reader, b']')?;
            Ok(ty)
        }
        _ => Err(INVALID),
    }
}

fn expect(reader: &mut Reader, byte: u8) -> Result<(), SyntaxError> {
    if reader.eat(byte) { Ok(()) } else { Err(INVALID) }
}

fn open(reader: &mut Reader, kind: ValueKind) -> Result<(), SyntaxError> {
    if reader.peek_kind()? != kind {
        return Err(INVALID);
    }
    reader.open();
    Ok(())
}

fn read_types(reader: &mut Reader, depth: usize) -> Result<Vec<Type>, SyntaxError> {
    open(reader, ValueKind::Array)?;
    let mut types = Vec::new();
    while reader.has_next(types.len(), b']')? {
        types.push(read_type(reader, depth)?);
    }
    Ok(types)
}

fn read_object(reader: &mut Reader, depth: usize) -> Result<Type, SyntaxError> {
    open(reader, ValueKind::Object)?;
    let mut attrs = Vec::new();
    while reader.has_next(attrs.len(), b'}')? {
        let name = nfc(&reader.key()?);
        attrs.push(ObjectAttr {
            name,
            ty: read_type(reader, depth)?,
            optional: false,
        });
    }

    if reader.eat(b',') {
        let optional = read_names(reader)?;
        for attr in &mut attrs {
            attr.optional = optional.contains(&attr.name);
        }
        let names: BTreeSet<_> = attrs.iter().map(|attr| &attr.name).collect();
        if optional.iter().any(|name| !names.contains(name)) {
            return Err("the object type marks an undeclared attribute as optional");
        }
    }
    Ok(Type::Object(ObjectType::new(attrs).into()))
}

fn read_names(reader: &mut Reader) -> Result<BTreeSet<Arc<str>>, SyntaxError> {
    open(reader, ValueKind::Array)?;
    let mut names = BTreeSet::new();
    let mut count = 0;
    while reader.has_next(count, b']')? {
        count += 1;
        names.insert(nfc(&reader.string()?));
    }
    Ok(names)
}
