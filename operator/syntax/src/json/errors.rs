//! The diagnostics for unexpected JSON tokens. The summaries match Terraform's.

use ashlar_diag::{Diag, Span};

use crate::json::scan::Kind;

/// The part of a container that precedes a delimiter.
#[derive(Clone, Copy)]
pub(super) enum Position {
    Key,
    Property,
    Element,
}

/// How much input to discard after an invalid delimiter.
pub(super) enum Recovery {
    SkipToken,
    SkipContainer,
}

/// Describes the token `found`, which is not valid as the delimiter after `position`. After a property or an element,
/// the parser passes a comma here only if it is a trailing comma.
pub(super) fn invalid_delimiter(position: Position, found: Kind) -> (Diag, Recovery) {
    use Position::{Element, Key, Property};
    // The misspelling is Terraform's, and tools match on it.
    const NO_COMMA: &str = "Missing attribute seperator comma";
    const NO_COLON: &str = "Missing property value colon";

    let (summary, detail) = match (found, position) {
        (Kind::Comma | Kind::CloseBrace, Key) => (
            "Missing object value",
            "Expected a colon and a value after the property name. For a list, use square brackets.",
        ),
        (Kind::Comma, Property) => (
            "Trailing comma in object",
            "Remove the comma after the last property.",
        ),
        (Kind::Comma, Element) => (
            "Trailing comma in array",
            "Remove the comma after the last element.",
        ),
        (Kind::End, Property) => ("Unclosed object", "This object's closing brace is missing."),
        (Kind::End, Element) => ("Unclosed object", "This array's closing bracket is missing."),
        (Kind::CloseBracket, Property) => (
            "Mismatched braces",
            "Expected } to close the object, but found ].",
        ),
        (Kind::CloseBrace, Element) => (
            "Mismatched brackets",
            "Expected ] to close the array, but found }.",
        ),
        (Kind::Colon, Element) => (
            "Invalid array value",
            "Array elements cannot have names. Remove the colon, or use braces for an object.",
        ),
        (Kind::Equals, Key) => (NO_COLON, "Replace the equals sign with a colon."),
        (_, Key) => (NO_COLON, "Expected a colon after the property name."),
        (_, Property) => (NO_COMMA, "Expected a comma between object properties."),
        (_, Element) => (NO_COMMA, "Expected a comma between array elements."),
    };

    let recovery = match (found, position) {
        (Kind::Comma | Kind::CloseBracket, Property | Element) => Recovery::SkipToken,
        _ => Recovery::SkipContainer,
    };
    (Diag::error(summary, detail), recovery)
}

/// Describes a token that is not a valid value.
pub(super) fn invalid_value(found: Kind, text: &str) -> Diag {
    const EXPECTED: &str = "Expected a JSON object, array, string, number, true, false or null.";
    match found {
        Kind::Word => Diag::error(
            "Invalid JSON keyword",
            format!("Unknown keyword {text:?}. Use true, false, null or a double-quoted string."),
        ),
        Kind::Number => Diag::error(
            "Invalid JSON number",
            "The number is malformed or out of range. Use a form such as 12, -0.5 or 1.5e3, without \
             leading zeros.",
        ),
        Kind::End => Diag::error(
            "Missing value",
            "Expected a JSON value, but reached the end of the input.",
        ),
        Kind::CloseBrace => Diag::error("Missing JSON value", EXPECTED),
        Kind::CloseBracket => Diag::error("Missing array element value", EXPECTED),
        _ => Diag::error("Invalid start of value", EXPECTED),
    }
}

/// Describes a string that is malformed at byte `offset`. The error points at that byte. If the offset is at or after
/// the string's last byte, the error's span is empty.
pub(super) fn invalid_string(string: Span, offset: usize) -> Diag {
    let limit = string.end as usize;
    let start = limit.min(string.start as usize + offset);
    let span = Span::new(string.file, start, start + usize::from(start + 1 < limit));

    let detail = "A JSON string must be closed on the same line. The valid escape sequences are \\n, \\r, \
        \\t, \\b, \\f, \\\\, \\/, \\\" and \\uXXXX.";
    Diag::error("Invalid JSON string", detail)
        .at(span)
        .with_context(string)
}
