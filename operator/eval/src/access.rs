//! Index and attribute access.
//!
//! `value[key]` and `value.name` share one lookup, [`member`], which returns `None` if it fails. Only then do
//! [`index_error`] and [`attribute_error`] work out the reason.

use ashlar_diag::{Diag, Span};
use ashlar_syntax::{Literal, Step};
use ashlar_value::{Data, Marks, Type, Value, convert, describe};

/// Converts a literal to a value. This fails for a number that the parser accepts but whose exponent is too large for a
/// value. The error is reported at `span`.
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

/// Evaluates `collection[key]`. The result keeps the *marks* of the collection, which flag it as sensitive or
/// ephemeral. Unless the collection is an object, the result also keeps the marks of the key.
pub fn index(collection: &Value, key: &Value, span: Span) -> Result<Value, Diag> {
    index_redacted(collection, key, span, Marks::NONE)
}

/// Like [`index`], but error messages treat the key as if it also had the marks `inherited`. They therefore hide a key
/// that comes from a sensitive value.
pub(crate) fn index_redacted(
    collection: &Value,
    key: &Value,
    span: Span,
    inherited: Marks,
) -> Result<Value, Diag> {
    let is_null = collection.is_null() || key.is_null();
    if !is_null && (is_dynamic_unknown(collection) || is_dynamic_unknown(key)) {
        return Ok(Value::dynamic().with_marks(collection.marks()));
    }

    let selector = match key_type(collection) {
        Some(ty) if !is_null => convert(key, &ty).ok(),
        _ => None,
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

/// Looks up an element or attribute. Returns `None` if it cannot exist.
///
/// The result has the marks of the container. An element that is known to exist also gets `key_marks`. An attribute of
/// an object never does.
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

/// Explains a failed `container[key]`.
fn index_error(container: &Value, key: &Value, inherited: Marks) -> Diag {
    let summary = match container.data() {
        Data::Null(_) => "Attempt to index null value",
        _ => "Invalid index",
    };

    let mut usage = Usage::of(container);
    // Errors with equal text are merged. With one wording for all primitive types, a splat over a mix of them
    // reports only one error.
    if !container.is_null() && key_type(container).is_none() && container.ty().is_primitive() {
        usage.subject = "A string, number or bool";
    }

    // A null or a set accepts no key at all. Naming the key would only produce a different error for each instance.
    let given = match container.data() {
        Data::Null(_) | Data::Set(..) | Data::Unknown(Type::Set(_), _) => "an index".to_owned(),
        _ => describe::value(key, inherited),
    };

    let detail = usage.explain(&given);
    let hint = key.as_str().map_or("", |name| {
        visible_hint(container, name, key.marks().union(inherited))
    });
    Diag::error(summary, detail + hint)
}

/// Explains a failed `value.name`.
fn attribute_error(value: &Value, name: &str) -> Diag {
    let summary = match value.data() {
        Data::Null(_) => "Attempt to get attribute from null value",
        Data::Map(..) => "Missing map element",
        _ => "Unsupported attribute",
    };
    let detail = Usage::of(value).explain(&format!("the attribute name {name:?}"));
    Diag::error(summary, detail + visible_hint(value, name, Marks::NONE))
}

/// Returns [`byte_order_mark_hint`], unless the container or the name is sensitive or ephemeral. The hint reveals a key.
fn visible_hint(container: &Value, name: &str, name_marks: Marks) -> &'static str {
    match describe::placeholder(container.marks().union(name_marks)) {
        Some(_) => "",
        None => byte_order_mark_hint(container, name),
    }
}

/// How to select a member from one kind of value.
///
/// The three parts form the message in [`Usage::explain`]. They never depend on the value's contents, because those can
/// be sensitive, and because errors are deduplicated by their text.
struct Usage {
    subject: &'static str,
    accepts: &'static str,
    advice: &'static str,
}

impl Usage {
    fn of(value: &Value) -> Self {
        const NOTHING: &str = "no index or attribute name";
        const POSITION: &str = "a whole number that is at least 0 and less than its length";

        let primitive = |subject| (subject, NOTHING, "Use the value directly");
        let (subject, accepts, advice) = match value.data() {
            Data::Null(_) => (
                "A null value",
                NOTHING,
                "Check for null first, or use try to supply a default",
            ),
            Data::String(_) | Data::Unknown(Type::String, _) => primitive("A string"),
            Data::Number(_) | Data::Unknown(Type::Number, _) => primitive("A number"),
            Data::Bool(_) | Data::Unknown(Type::Bool, _) => primitive("A bool"),
            Data::Set(..) | Data::Unknown(Type::Set(_), _) => (
                "A set",
                NOTHING,
                "Iterate over it with a for expression, or convert it with tolist",
            ),
            Data::List(..) | Data::Tuple(_) | Data::Unknown(Type::List(_) | Type::Tuple(_), _) => (
                "A list or tuple",
                POSITION,
                "Select an existing position, or use [*] to read from every element",
            ),
            Data::Map(..) | Data::Unknown(Type::Map(_), _) => (
                "A map",
                "one of its keys",
                "Correct the key, or use lookup to supply a default",
            ),
            Data::Object(_) | Data::Unknown(Type::Object(_), _) => (
                "An object",
                "the name of one of its attributes",
                "Correct the name, or use try to supply a default",
            ),
            Data::Unknown(Type::Dynamic, _) => (
                "A value of unknown type",
                "a string or a number",
                "Use a key that is not null",
            ),
        };
        Self {
            subject,
            accepts,
            advice,
        }
    }

    fn explain(&self, given: &str) -> String {
        format!(
            "{} accepts {}, but was given {given}. {}.",
            self.subject, self.accepts, self.advice
        )
    }
}

#[cfg(test)]
mod tests {
    use ashlar_value::{Marks, Type, Value};

    use super::{attribute_error, index_error};

    #[test]
    fn summaries_depend_on_the_container() {
        let check = |value: Value, by_index: &str, by_name: &str| {
            assert_eq!(
                &*index_error(&value, &Value::string("k"), Marks::NONE).summary,
                by_index
            );
            assert_eq!(&*attribute_error(&value, "k").summary, by_name);
        };
        check(
            Value::null(Type::String),
            "Attempt to index null value",
            "Attempt to get attribute from null value",
        );
        let map = Value::map(Type::Bool, [("a", Value::bool(true))]);
        check(map, "Invalid index", "Missing map element");
        check(Value::tuple(Vec::new()), "Invalid index", "Unsupported attribute");
    }

    #[test]
    fn only_attribute_errors_distinguish_primitive_types() {
        let by_index = |value: &Value| index_error(value, &Value::number(0), Marks::NONE).detail;
        let text = Value::string("a");
        for other in [Value::number(1), Value::bool(true), Value::unknown(Type::Number)] {
            assert_eq!(by_index(&text), by_index(&other));
            assert_ne!(
                attribute_error(&text, "k").detail,
                attribute_error(&other, "k").detail
            );
        }
    }

    #[test]
    fn details_do_not_depend_on_the_contents() {
        let detail = |value: Value| index_error(&value, &Value::number(5), Marks::NONE).detail;
        let item = || Value::bool(true);
        assert_eq!(
            detail(Value::tuple(Vec::new())),
            detail(Value::tuple(vec![item()]))
        );
        assert_eq!(
            detail(Value::object([("a", item())])),
            detail(Value::object([("b", item())]))
        );
    }

    #[test]
    fn errors_for_null_and_sets_do_not_vary_with_the_key() {
        for container in [Value::null(Type::Dynamic), Value::unknown(Type::set(Type::Bool))] {
            let error = |key: &str| index_error(&container, &Value::string(key), Marks::NONE);
            assert_eq!(error("a").detail, error("b").detail);
        }
    }

    #[test]
    fn marks_hide_the_byte_order_mark_hint() {
        let row = Value::object([("\u{feff}id", Value::bool(true))]);
        let key = Value::string("id");
        for marks in [Marks::NONE, Marks::SENSITIVE, Marks::EPHEMERAL] {
            let marked_row = row.clone().with_marks(marks);
            for error in [
                attribute_error(&marked_row, "id"),
                index_error(&marked_row, &key, Marks::NONE),
                index_error(&row, &key.clone().with_marks(marks), Marks::NONE),
                index_error(&row, &key, marks),
            ] {
                assert_eq!(
                    error.detail.contains("byte order mark"),
                    marks.is_empty(),
                    "{error}"
                );
            }
        }
    }
}
