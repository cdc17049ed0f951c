//! Short descriptions of values for error messages. Sensitive and ephemeral content is never included.

use std::fmt::Display;

use crate::{Data, Mark, Marks, Number, Value};

/// Longer strings are described by their length. They are often documents or keys, and a fragment of a credential
/// would evade redaction by exact match.
const MAX_QUOTED_CHARS: usize = 200;

/// The text that replaces content with these marks, or `None` if the content can be shown.
pub fn placeholder(marks: Marks) -> Option<&'static str> {
    if marks.contains(Mark::Sensitive) {
        Some("(sensitive value)")
    } else if marks.contains(Mark::Ephemeral) {
        Some("(ephemeral value)")
    } else {
        None
    }
}

/// Formats text derived from a value with these marks.
pub fn redacted(text: impl Display, marks: Marks) -> String {
    placeholder(marks).map_or_else(|| text.to_string(), str::to_owned)
}

/// Quotes and escapes a short string, and summarizes a long or multi-line one.
pub fn string(text: &str, marks: Marks) -> String {
    let length = text.chars().count();
    if length > MAX_QUOTED_CHARS || text.trim().contains('\n') {
        redacted(format_args!("(string of {length} characters)"), marks)
    } else {
        redacted(format_args!("{text:?}"), marks)
    }
}

/// Describes a value on one line. `inherited` holds marks that were removed from the value or from its container.
pub fn value(value: &Value, inherited: Marks) -> String {
    if let Some(placeholder) = placeholder(value.marks().union(inherited)) {
        return placeholder.to_owned();
    }

    let (kind, count, member) = match value.data() {
        Data::Null(_) => return "null".to_owned(),
        Data::Unknown(..) => return "(known after apply)".to_owned(),
        Data::Bool(boolean) => return boolean.to_string(),
        Data::Number(value) => return number(value),
        Data::String(text) => return string(text, Marks::NONE),
        Data::List(_, items) => ("a list", items.len(), "element"),
        Data::Set(_, items) => ("a set", items.len(), "element"),
        Data::Tuple(items) => ("a tuple", items.len(), "element"),
        Data::Map(_, entries) => ("a map", entries.len(), "element"),
        Data::Object(entries) => ("an object", entries.len(), "attribute"),
    };
    let plural = if count == 1 { "" } else { "s" };
    format!("{kind} with {count} {member}{plural}")
}

/// Formats a number. It avoids the decimal expansion of extreme numbers, which can have a very large number of digits.
fn number(number: &Number) -> String {
    match number.to_f64() {
        float if number.is_infinite() || (number.is_integer() && float.abs() < 1e40) => number.to_string(),
        float if float.is_normal() => format!("{float:?}"),
        _ => "(number outside the double-precision range)".to_owned(),
    }
}

/// Names a character, including invisible ones that indicate a wrong file encoding.
pub fn character(c: char) -> String {
    match c {
        '\u{feff}' => "a byte order mark (U+FEFF); save the file as UTF-8 without one".to_owned(),
        '\0' => "a NUL character; if the file is UTF-16, save it as UTF-8".to_owned(),
        _ => format!("{c:?}"),
    }
}

/// Whether the value contains a map or object whose keys must not be shown.
pub fn has_hidden_keys(value: &Value) -> bool {
    let mut found = false;
    value.walk(&mut |_, part| {
        found |= placeholder(part.marks()).is_some() && !part.ty().is_primitive();
        // Descend only where a hidden part remains to be found.
        !found && placeholder(part.marks_deep()).is_some()
    });
    found
}
