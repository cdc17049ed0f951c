//! Encodes values as JSON.

use std::fmt::Write;

use crate::{Data, PathStep, Type, Value, decode::Failure, ops};

use super::{DEPTH_LIMIT, WireError, string::quote, types::write_with};

/// Encodes a value as type `ty`, converting it first if necessary. Parts whose declared type is dynamic become
/// `{"value":…,"type":…}`. Marks are dropped. Unknown values and infinities are errors.
pub fn encode(value: &Value, ty: &Type) -> Result<Vec<u8>, WireError> {
    let value = convert_if_needed(value, ty)?;
    let mut out = String::with_capacity(512);
    write_value(&value, ty, 0, &mut out).map_err(|failure| *failure.0)?;
    Ok(out.into_bytes())
}

/// Appends a value that is inside `depth` containers.
fn write_value(value: &Value, declared: &Type, depth: usize, out: &mut String) -> Result<(), Failure> {
    match (value.data(), declared) {
        (Data::Unknown(..), _) => return Err("JSON cannot represent an unknown value".into()),
        _ if depth > DEPTH_LIMIT => return Err("the value is nested too deeply".into()),
        (Data::Number(number), _) if number.is_infinite() => {
            return Err("JSON numbers must be finite".into());
        }
        (data, Type::Dynamic) if !matches!(data, Data::Null(Type::Dynamic)) => {
            let actual = value.ty();
            out.push_str(r#"{"value":"#);
            write_value(value, &actual, depth, out)?;
            out.push_str(r#","type":"#);
            write_with(&actual, out, quote);
            out.push('}');
        }
        (Data::Bool(flag), _) => out.push_str(if *flag { "true" } else { "false" }),
        (Data::Number(number), _) => {
            // Writing to a String cannot fail.
            let _ = write!(out, "{number}");
        }
        (Data::String(text), _) => quote(text, out),
        (Data::List(_, items) | Data::Set(_, items), Type::List(_) | Type::Set(_))
        | (Data::Tuple(items), Type::Tuple(_)) => {
            let members = items.iter().map(|item| (None, item));
            write_container(['[', ']'], members, declared, depth, out)?;
        }
        (Data::Map(_, entries), Type::Map(_)) | (Data::Object(entries), Type::Object(_)) => {
            let members = entries.iter().map(|(key, item)| (Some(&**key), item));
            write_container(['{', '}'], members, declared, depth, out)?;
        }
        // The value is null, or it is a container of the wrong kind in a malformed collection.
        _ => out.push_str("null"),
    }
    Ok(())
}

/// Appends a JSON array or object. The members of an array have no keys.
fn write_container<'v>(
    [open, close]: [char; 2],
    members: impl Iterator<Item = (Option<&'v str>, &'v Value)>,
    declared: &Type,
    depth: usize,
    out: &mut String,
) -> Result<(), Failure> {
    out.push(open);
    for (index, (key, member)) in members.enumerate() {
        if index > 0 {
            out.push(',');
        }
        if let Some(key) = key {
            quote(key, out);
            out.push(':');
        }
        write_value(member, member_type(declared, index, key), depth + 1, out)
            .map_err(|failure| failure.under(member_step(declared, index, key)))?;
    }
    out.push(close);
    Ok(())
}

/// The declared type of a member. It is dynamic if a malformed collection declares none.
pub(crate) fn member_type<'t>(container: &'t Type, index: usize, key: Option<&str>) -> &'t Type {
    let declared = match (container, key) {
        (Type::Tuple(items), _) => items.get(index),
        (Type::Object(object), Some(name)) => object.get_at(index, name).map(|attr| &attr.ty),
        _ => container.element(),
    };
    declared.unwrap_or(&Type::Dynamic)
}

/// The step that identifies a member in an error path.
#[cold]
pub(crate) fn member_step(container: &Type, index: usize, key: Option<&str>) -> PathStep {
    match (container, key) {
        (Type::Object(_), Some(name)) => PathStep::Attr(name.into()),
        (_, Some(key)) => PathStep::Index(Value::string(key)),
        (_, None) => PathStep::Index(Value::number(index)),
    }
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Number;

    const UNKNOWN: &str = "JSON cannot represent an unknown value";
    const INFINITE: &str = "JSON numbers must be finite";

    fn infinity() -> Value {
        Value::number(Number::infinity(false))
    }

    #[test]
    fn errors_report_the_first_failing_part() {
        for (part, message) in [(Value::unknown(Type::Number), UNKNOWN), (infinity(), INFINITE)] {
            let set = Value::set(Type::Number, vec![part]);
            let list = Value::list(set.ty(), vec![Value::null(set.ty()), set]);
            let object = Value::object([("a", Value::map(list.ty(), [("k", list)]))]);
            let value = Value::tuple(vec![object, Value::dynamic(), infinity()]);
            for ty in [value.ty(), Type::Dynamic] {
                let error = encode(&value, &ty).unwrap_err();
                assert_eq!(error.message, message);
                assert_eq!(error.path.to_string(), r#"[0].a["k"][1][0]"#);
            }
        }
    }

    #[test]
    fn depth_is_checked_after_unknown_and_before_infinity() {
        for (part, depth, message) in [
            (infinity(), DEPTH_LIMIT, INFINITE),
            (infinity(), DEPTH_LIMIT + 1, "the value is nested too deeply"),
            (Value::dynamic(), DEPTH_LIMIT + 1, UNKNOWN),
        ] {
            let value = (0..depth).fold(part, |inner, _| Value::list(inner.ty(), vec![inner]));
            let error = encode(&value, &Type::Dynamic).unwrap_err();
            assert_eq!(error.message, message);
            assert_eq!(error.path.0.len(), depth);
        }
    }

    #[test]
    fn malformed_collections_are_encoded() {
        let items = vec![
            Value::bool(true),
            Value::list(Type::Bool, Vec::new()),
            Value::tuple(vec![Value::bool(false)]),
        ];
        let value = Value::list(Type::tuple([]), items);
        let text = String::from_utf8(encode(&value, &value.ty()).unwrap()).unwrap();
        assert_eq!(text, r#"[true,null,[{"value":false,"type":"bool"}]]"#);
    }
}
