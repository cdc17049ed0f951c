//! The JSON form of types: `"string"`, `["list",T]`, `["object",{name:T},[optional names]]`, `["tuple",[T]]`.

use std::collections::BTreeSet;

use crate::{ObjectAttr, ObjectType, Type, value::nfc};

use super::{
    DEPTH_LIMIT, WireError,
    reader::{Fault, Reader, Start},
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

/// Writes a type in cty's JSON form, byte for byte as go-cty does: attributes by name, no white space.
pub fn type_to_text(ty: &Type) -> String {
    let mut text = String::new();
    write_with(ty, &mut text, quote);
    text
}

/// Appends the same bytes as `type_to_json(ty).to_string()`. Unlike [`type_to_text`], it does not escape `<`, `>`, `&`
/// and line separators in attribute names.
pub fn write_type(ty: &Type, to: &mut Vec<u8>) {
    let mut text = String::with_capacity(128);
    write_with(ty, &mut text, quote_minimally);
    to.extend_from_slice(text.as_bytes());
}

/// Writes an attribute name as a JSON string.
type Quote = fn(&str, &mut String);

pub(super) fn write_with(ty: &Type, to: &mut String, quote: Quote) {
    match ty {
        Type::Dynamic => to.push_str("\"dynamic\""),
        Type::Bool => to.push_str("\"bool\""),
        Type::Number => to.push_str("\"number\""),
        Type::String => to.push_str("\"string\""),
        Type::List(element) => write_collection("list", element, to, quote),
        Type::Set(element) => write_collection("set", element, to, quote),
        Type::Map(element) => write_collection("map", element, to, quote),
        Type::Tuple(items) => {
            to.push_str("[\"tuple\",[");
            for (at, item) in items.iter().enumerate() {
                to.push_str(if at > 0 { "," } else { "" });
                write_with(item, to, quote);
            }
            to.push_str("]]");
        }
        Type::Object(object) => {
            to.push_str("[\"object\",{");
            for (at, attr) in object.attrs().iter().enumerate() {
                to.push_str(if at > 0 { "," } else { "" });
                quote(&attr.name, to);
                to.push(':');
                write_with(&attr.ty, to, quote);
            }
            to.push('}');
            let optional = optional_names(object);
            if !optional.is_empty() {
                to.push_str(",[");
                for (at, name) in optional.into_iter().enumerate() {
                    to.push_str(if at > 0 { "," } else { "" });
                    quote(name, to);
                }
                to.push(']');
            }
            to.push(']');
        }
    }
}

fn write_collection(kind: &str, element: &Type, to: &mut String, quote: Quote) {
    to.push_str("[\"");
    to.push_str(kind);
    to.push_str("\",");
    write_with(element, to, quote);
    to.push(']');
}

/// Reads a type from cty's JSON form.
pub fn type_from_json(json: &serde_json::Value) -> Result<Type, WireError> {
    type_from_text(json.to_string().as_bytes())
}

/// Reads a type from the text of cty's JSON form; the text may be hostile.
pub fn type_from_text(text: &[u8]) -> Result<Type, WireError> {
    if text == b"\"string\"" {
        return Ok(Type::String);
    }
    let read = || -> Result<Type, Fault> {
        let mut reader = Reader::new(text)?;
        let ty = read_type(&mut reader, 0)?;
        reader.finish()?;
        Ok(ty)
    };
    read().map_err(|fault| WireError::at(&[], fault))
}

const INVALID: Fault = "invalid type encoding";

fn read_type(reader: &mut Reader, depth: usize) -> Result<Type, Fault> {
    if depth >= DEPTH_LIMIT {
        return Err("the encoded type is nested too deeply");
    }
    match reader.start()? {
        Start::String => match &*reader.string()? {
            "bool" => Ok(Type::Bool),
            "number" => Ok(Type::Number),
            "string" => Ok(Type::String),
            "dynamic" => Ok(Type::Dynamic),
            _ => Err("unknown primitive type name"),
        },
        Start::Array => {
            reader.open();
            reader.start()?;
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

fn expect(reader: &mut Reader, byte: u8) -> Result<(), Fault> {
    if reader.take(byte) { Ok(()) } else { Err(INVALID) }
}

fn read_types(reader: &mut Reader, depth: usize) -> Result<Vec<Type>, Fault> {
    if reader.start()? != Start::Array {
        return Err(INVALID);
    }
    reader.open();
    let mut types = Vec::new();
    while reader.more(types.len(), b']')? {
        types.push(read_type(reader, depth)?);
    }
    Ok(types)
}

fn read_object(reader: &mut Reader, depth: usize) -> Result<Type, Fault> {
    if reader.start()? != Start::Object {
        return Err(INVALID);
    }
    reader.open();
    let mut attrs = Vec::new();
    while reader.more(attrs.len(), b'}')? {
        let name = nfc(&reader.key()?);
        attrs.push(ObjectAttr {
            name,
            ty: read_type(reader, depth)?,
            optional: false,
        });
    }
    if reader.take(b',') {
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

fn read_names(reader: &mut Reader) -> Result<BTreeSet<std::sync::Arc<str>>, Fault> {
    if reader.start()? != Start::Array {
        return Err(INVALID);
    }
    reader.open();
    let mut names = BTreeSet::new();
    let mut count = 0;
    while reader.more(count, b']')? {
        count += 1;
        names.insert(nfc(&reader.string()?));
    }
    Ok(names)
}
