//! Computes the diff of primitive values.
//!
//! Strings that contain JSON are compared structurally, and multiline strings by line. Control characters are escaped,
//! so that a provider cannot manipulate the terminal on which a plan is approved.

use std::sync::Arc;

use ashlar_eval::quote;
use ashlar_value::{Data, Value, json};

use super::{
    diff::{Body, Diff},
    differ::Differ,
    painter::Sign,
    side::Side,
};

/// Compares two values at nesting level `depth`. Neither may be sensitive.
pub(super) fn compare(before: Side<'_>, after: Side<'_>, depth: usize) -> (Sign, Body) {
    let sign = match (before, after) {
        (None, None) => Sign::Same,
        (None, Some(_)) => Sign::Add,
        (Some(_), None) => Sign::Remove,
        (Some(a), Some(b)) if a == b || (a.is_null() && b.is_null()) => Sign::Same,
        (Some(_), Some(_)) => Sign::Change,
    };
    let texts = (before.map(Value::as_str), after.map(Value::as_str));
    let body = match texts {
        (None, None) | (Some(None), _) | (_, Some(None)) => diff_inline(before, after),
        (old, new) => match diff_json(old.flatten(), new.flatten(), depth + 1) {
            Some(diff) => Body::Json(Box::new(diff)),
            None => diff_text(before, after, old.flatten(), new.flatten()),
        },
    };
    (sign, body)
}

fn diff_inline(before: Side<'_>, after: Side<'_>) -> Body {
    Body::Scalar {
        before: before.map(format_inline),
        after: after.map(format_inline),
    }
}

fn diff_text(before: Side<'_>, after: Side<'_>, old: Option<&Arc<str>>, new: Option<&Arc<str>>) -> Body {
    let texts = || [old, new].into_iter().flatten();
    let contains = |part: &str| texts().any(|text| text.contains(part));
    // A heredoc shows a carriage return as `\r`, which must not be confused with those two characters.
    let ambiguous = contains("\r\n") && contains("\\r\n");
    if contains("\n") && !ambiguous && texts().all(|text| is_printable(text)) {
        return Body::Lines {
            before: old.cloned(),
            after: new.cloned(),
        };
    }
    diff_inline(before, after)
}

/// Compares the decoded values, if every present string contains a JSON object or array.
fn diff_json(old: Option<&Arc<str>>, new: Option<&Arc<str>>, depth: usize) -> Option<Diff> {
    let read = |text: &Arc<str>| {
        let is_compound = text.starts_with(['{', '[']);
        is_compound
            .then(|| json::decode_implied(text.as_bytes()).ok())
            .flatten()
    };
    let read_side = |side: Option<&Arc<str>>| match side {
        None => Some(None),
        Some(text) => read(text).map(Some),
    };
    let old = read_side(old)?;
    let new = read_side(new)?;
    Some(Differ::without_schema(depth).diff_value(old.as_ref(), new.as_ref()))
}

/// Whether the only control characters are tabs and LF or CRLF line endings.
fn is_printable(text: &str) -> bool {
    text.lines()
        .flat_map(str::chars)
        .all(|c| c == '\t' || !affects_terminal(c))
}

/// Whether `c` is a control character, a bidirectional formatting character or a Unicode line separator.
fn affects_terminal(c: char) -> bool {
    c.is_control()
        || matches!(c, '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}' | '\u{2028}' | '\u{2029}')
}

fn format_inline(value: &Value) -> String {
    match value.data() {
        Data::Bool(value) => value.to_string(),
        Data::Number(number) => number.to_string(),
        Data::String(text) => quote(text),
        Data::Null(_) => "null".to_owned(),
        // Collections never reach this function, so the value is unknown.
        _ => "(known after apply)".to_owned(),
    }
}
