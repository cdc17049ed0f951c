//! The result of the console's `type` function.

use ashlar_value::{Type, Value};

/// A type is represented as an object whose only attribute has this name and contains the formatted type. No other
/// object uses the name, so only a parameter that accepts any value accepts a type.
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
    is_type_value(ty)
        || match ty {
            Type::List(element) | Type::Set(element) | Type::Map(element) => contains_type_value(element),
            Type::Tuple(items) => items.iter().any(contains_type_value),
            Type::Object(object) => object.attrs().iter().any(|attr| contains_type_value(&attr.ty)),
            Type::Dynamic | Type::Bool | Type::Number | Type::String => false,
        }
}

/// Writes a type as two delimiters around its members. Attribute types are labeled with their names.
fn write_type(ty: &Type, level: usize, out: &mut String) {
    let (open, members, close): (_, Vec<(Option<&str>, &Type)>, _) = match ty {
        _ if is_type_value(ty) => return out.push_str("type"),
        Type::List(element) => ("list(", vec![(None, &**element)], ")"),
        Type::Set(element) => ("set(", vec![(None, &**element)], ")"),
        Type::Map(element) => ("map(", vec![(None, &**element)], ")"),
        Type::Tuple(items) => ("tuple([", items.iter().map(|item| (None, item)).collect(), "])"),
        Type::Object(object) => {
            let attrs = object.attrs().iter().map(|attr| (Some(&*attr.name), &attr.ty));
            ("object({", attrs.collect(), "})")
        }
        _ => return out.push_str(&ty.friendly_name()),
    };
    let multiline =
        matches!(ty.element().unwrap_or(ty), Type::Object(_) | Type::Tuple(_)) && !members.is_empty();
    let (line_break, indent, comma) = if multiline {
        (format!("\n{}", "    ".repeat(level)), "    ", ",")
    } else {
        (String::new(), "", "")
    };
    out.push_str(open);
    for (label, member) in members {
        out.extend([line_break.as_str(), indent]);
        out.extend(label.into_iter().flat_map(|label| [label, ": "]));
        write_type(member, level + usize::from(multiline), out);
        out.push_str(comma);
    }
    out.extend([line_break.as_str(), close]);
}
