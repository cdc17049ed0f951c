//! Index and attribute access.
//!
//! Both forms share one lookup, which only reports whether the member exists. Errors are explained separately.

use ashlar_diag::{Diag, Span};
use ashlar_syntax::{Literal, Step};
use ashlar_value::{Data, Marks, Type, Value, convert, describe};

/// The value of a constant at `span`. The parser accepts larger exponents than a number can have.
pub(crate) fn literal(literal: &Literal, span: Span) -> Result<Value, Diag> {
    Ok(match literal {
        Literal::Null => Value::null(Type::Dynamic),
        Literal::Bool(value) => Value::bool(*value),
        Literal::Number(text) => Value::number(ashlar_value::Number::parse(text).ok_or_else(|| {
            let detail = "The number is out of range. Use an exponent between -78000 and 78000, or add \
                quotes for a string.";
            Diag::error("Invalid number literal", detail).at(span)
        })?),
        Literal::String(text) => Data::String(text.clone()).into(),
    })
}

/// Applies one attribute or constant index step.
pub(crate) fn step(value: &Value, step: &Step) -> Result<Value, Diag> {
    match step {
        Step::Attr { name, span } => get_attr(value, name, *span),
        Step::Index { key, span } => index(value, &literal(key, *span)?, *span),
    }
}

/// Applies each step in turn.
pub(crate) fn follow(value: Value, steps: &[Step]) -> Result<Value, Diag> {
    steps.iter().try_fold(value, |value, next| step(&value, next))
}

/// Explains a key that looks present but starts with an invisible byte order mark, as in a decoded CSV header.
fn byte_order_mark_hint(collection: &Value, name: &str) -> &'static str {
    match collection.as_entries() {
        Some(entries) if entries.contains_key(format!("\u{feff}{name}").as_str()) => {
            " A similar key starts with a byte order mark. Save the source file as UTF-8 without one."
        }
        _ => "",
    }
}

/// Evaluates `collection[key]`. The result keeps the marks of the collection and, except for objects, of the key.
pub fn index(collection: &Value, key: &Value, span: Span) -> Result<Value, Diag> {
    index_redacted(collection, key, span, Marks::NONE)
}

/// Like [`index`], but errors treat the key as if it also had the marks `inherited`.
pub(crate) fn index_redacted(
    collection: &Value,
    key: &Value,
    span: Span,
    inherited: Marks,
) -> Result<Value, Diag> {
    let selector = match key_type(collection) {
        _ if collection.is_null() || key.is_null() => None,
        _ if is_dynamic_unknown(collection) || is_dynamic_unknown(key) => {
            return Ok(Value::dynamic().with_marks(collection.marks()));
        }
        ty => ty.and_then(|ty| convert(key, &ty).ok()),
    };
    selector
        .and_then(|selector| member(collection, Key::of(&selector), key.marks()))
        .ok_or_else(|| index_error(collection, key, inherited).at(span))
}

/// Evaluates `value.name`. The result keeps the marks of `value`.
pub fn get_attr(value: &Value, name: &str, span: Span) -> Result<Value, Diag> {
    member(value, Key::Name(name), Marks::NONE).ok_or_else(|| attribute_error(value, name).at(span))
}

/// Selects a member of a container.
#[derive(Clone, Copy)]
enum Key<'a> {
    Name(&'a str),
    /// `None` for a number that cannot be a position.
    Position(Option<usize>),
    Unknown,
}

impl<'a> Key<'a> {
    fn of(value: &'a Value) -> Self {
        match value.data() {
            Data::String(name) => Self::Name(name),
            Data::Number(number) => Self::Position(number.to_i64().and_then(|index| index.try_into().ok())),
            _ => Self::Unknown,
        }
    }
}

/// Whether both the value and its type are unknown.
pub(crate) fn is_dynamic_unknown(value: &Value) -> bool {
    matches!(value.data(), Data::Unknown(Type::Dynamic, _))
}

/// Returns the type of a container's keys, or `None` if the value cannot be indexed.
fn key_type(container: &Value) -> Option<Type> {
    match container.data() {
        Data::Map(..) | Data::Object(_) | Data::Unknown(Type::Map(_) | Type::Object(_), _) => {
            Some(Type::String)
        }
        Data::List(..) | Data::Tuple(_) | Data::Unknown(Type::List(_) | Type::Tuple(_), _) => {
            Some(Type::Number)
        }
        _ => None,
    }
}

/// Looks up a member. `key_marks` apply to elements that are known to exist, and never to attributes.
fn member(container: &Value, key: Key<'_>, key_marks: Marks) -> Option<Value> {
    let unknown = |ty: &Type| Value::unknown(ty.clone());
    let value = match (key, container.data()) {
        (Key::Name(name), Data::Object(attrs)) => attrs.get(name)?.clone(),
        (Key::Name(name), Data::Map(_, entries)) => entries.get(name)?.clone().with_marks(key_marks),
        (Key::Name(name), Data::Unknown(Type::Object(object), _)) => unknown(&object.get(name)?.ty),
        (Key::Position(index), Data::List(_, items) | Data::Tuple(items)) => {
            items.get(index?)?.clone().with_marks(key_marks)
        }
        (Key::Position(index), Data::Unknown(Type::Tuple(types), _)) => {
            unknown(types.get(index?)?).with_marks(key_marks)
        }
        (Key::Name(_), Data::Unknown(ty @ (Type::Map(_) | Type::Dynamic), _))
        | (Key::Position(_) | Key::Unknown, Data::Unknown(ty, _)) => {
            ty.element().map_or_else(Value::dynamic, unknown)
        }
        (Key::Unknown, Data::List(element, _) | Data::Map(element, _)) => unknown(element),
        (Key::Unknown, _) => Value::dynamic(),
        _ => return None,
    };
    Some(value.with_marks(container.marks()))
}

fn index_error(container: &Value, key: &Value, inherited: Marks) -> Diag {
    if container.is_null() {
        let detail = "Cannot index a null value. Check for null first, or provide a fallback with try.";
        return Diag::error("Attempt to index null value", detail);
    }
    let described_key = describe::value(key, inherited);
    let unusable = |reason: &str| format!("Cannot use {described_key} as an index: {reason}.");
    let hint = |key: Value| {
        key.as_str()
            .map_or("", |name| byte_order_mark_hint(container, name))
    };
    let detail = match (key_type(container).map(|ty| convert(key, &ty)), container.ty()) {
        _ if key.is_null() => "The index must not be null.".to_owned(),
        (None, Type::Set(_)) => "Sets are unordered and cannot be indexed. Convert the set with tolist, \
            or use a for expression."
            .to_owned(),
        // The type is not named, so that a splat over mixed primitives produces one distinct error.
        (None, _) => unusable("a string, number or bool has no elements"),
        (Some(Err(error)), _) => unusable(&error.message),
        (_, Type::Object(_)) if key.as_number().is_some() => format!(
            "This object has no attribute {described_key}. Object attributes are selected by name, not by position."
        ),
        (Some(Ok(key)), Type::Object(_)) => {
            format!("This object has no attribute {described_key}.{}", hint(key))
        }
        (Some(Ok(key)), Type::Map(_)) => {
            format!(
                "This map has no element with the key {described_key}.{}",
                hint(key)
            )
        }
        (Some(Ok(key)), _) => unusable(match key.as_number() {
            Some(number) if !number.is_integer() => "the index must be a whole number",
            Some(number) if number.to_i64().is_some_and(i64::is_negative) => "the index must not be negative",
            _ if container.as_items().is_some_and(<[Value]>::is_empty) => "the collection is empty",
            _ => "the index must be less than the length of the collection",
        }),
    };
    Diag::error("Invalid index", detail)
}

fn attribute_error(value: &Value, name: &str) -> Diag {
    let summary = match value.data() {
        Data::Null(_) => "Attempt to get attribute from null value",
        Data::Map(..) => "Missing map element",
        _ => "Unsupported attribute",
    };
    let prefix = format!("Cannot read the attribute {name:?} of a");
    let ty = value.ty();
    let detail = match (&ty, ty.element()) {
        _ if value.is_null() => {
            format!("{prefix} null value. Check for null first, or provide a fallback with try.")
        }
        (Type::Map(_), _) => format!("This map has no element with the key {name:?}."),
        (Type::Object(_), _) => format!(
            "This object has no attribute {name:?}.{}",
            byte_order_mark_hint(value, name)
        ),
        (Type::List(_), Some(Type::Object(_))) => {
            format!("{prefix} list. Use list[0].{name} for one element or list[*].{name} for all elements.")
        }
        (_, Some(Type::Object(_))) => {
            format!("{prefix} set. Use a for expression to read it from each element.")
        }
        _ => format!("{prefix} {}.", ty.friendly_name()),
    };
    Diag::error(summary, detail)
}
