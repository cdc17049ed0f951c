//! The result of the console's `type` function.

use ashlar_value::{Type, Value};

/// A type is represented as an object whose only attribute has this name and contains the formatted type. No other
/// object has this attribute. A type can therefore be passed only to a parameter that accepts any value.
pub(crate) const TYPE_ATTRIBUTE: &str = "\u{0}type";

/// Returns the result of `type(value)`.
pub(crate) fn type_of(value: &Value) -> Value {
    let mut text = String::new();
    write_type(&value.ty(), 0, &mut text);
    Value::object([(TYPE_ATTRIBUTE, Value::string(text))])
}

fn is_type_value(ty: &Type) -> bool {
    matches!(ty, Type::Object(object) if object.get(TYPE_ATTRIBUTE).is_some())
}

pub(crate) fn contains_type_value(ty: &Type) -> bool {
    if is_type_value(ty) {
        return true;
    }
    match ty {
        Type::List(element) | Type::Set(element) | Type::Map(element) => contains_type_value(element),
        Type::Tuple(items) => items.iter().any(contains_type_value),
        Type::Object(object) => object.attrs().iter().any(|attr| contains_type_value(&attr.ty)),
        Type::Dynamic | Type::Bool | Type::Number | Type::String => false,
    }
}

/// A type inside another one. Only the attributes of an object have names.
struct Member<'t> {
    name: Option<&'t str>,
    ty: &'t Type,
}

/// Writes a type at an indentation level.
fn write_type(ty: &Type, level: usize, out: &mut String) {
    let unnamed = |ty| Member { name: None, ty };
    match ty {
        _ if is_type_value(ty) => out.push_str("type"),
        Type::List(element) | Type::Set(element) | Type::Map(element) => {
            out.push_str(match ty {
                Type::List(_) => "list(",
                Type::Set(_) => "set(",
                _ => "map(",
            });
            if matches!(**element, Type::Object(_) | Type::Tuple(_)) {
                write_lines(&[unnamed(element)], level, out);
            } else {
                write_type(element, level, out);
            }
            out.push(')');
        }
        Type::Tuple(items) => {
            let members: Vec<_> = items.iter().map(unnamed).collect();
            out.push_str("tuple([");
            write_lines(&members, level, out);
            out.push_str("])");
        }
        Type::Object(object) => {
            let members: Vec<_> = object
                .attrs()
                .iter()
                .map(|attr| Member {
                    name: Some(&attr.name),
                    ty: &attr.ty,
                })
                .collect();
            out.push_str("object({");
            write_lines(&members, level, out);
            out.push_str("})");
        }
        Type::Dynamic | Type::Bool | Type::Number | Type::String => out.push_str(&ty.friendly_name()),
    }
}

/// Writes each member on its own line, and starts the line of the closing delimiter. Writes nothing if there are no members.
fn write_lines(members: &[Member<'_>], level: usize, out: &mut String) {
    const INDENT: &str = "    ";
    if members.is_empty() {
        return;
    }

    let line_break = format!("\n{}", INDENT.repeat(level));
    for member in members {
        out.push_str(&line_break);
        out.push_str(INDENT);
        if let Some(name) = member.name {
            out.push_str(name);
            out.push_str(": ");
        }
        write_type(member.ty, level + 1, out);
        out.push(',');
    }
    out.push_str(&line_break);
}
