//! Formats a value as the console prints it. A call such as `tolist([…])` shows a type that has no literal syntax.
//!
//! Sensitive and ephemeral values are never shown.
//!
//! Behavior reference: Terraform `internal/repl/format.go`.

use std::{collections::BTreeSet, fmt::Write as _};

use ashlar_diag::is_printable;
use ashlar_value::{Data, Mark, Type, Value, ops};

/// Formats a value in the configuration language, without a final newline.
pub fn format_value(value: &Value) -> String {
    let mut lines = Lines(String::new());
    lines.value(value, 0);
    lines.0
}

/// Output text. Every fragment is indented to the depth at which it is appended.
struct Lines(String);

impl Lines {
    fn append(&mut self, fragment: &str, depth: usize) {
        for line in fragment.split_inclusive('\n') {
            self.0.push_str(line);
            if line.ends_with('\n') {
                self.0.extend(std::iter::repeat_n("  ", depth));
            }
        }
    }

    fn value(&mut self, value: &Value, depth: usize) {
        let (open, close) = delimiters(value, depth);
        self.append(&open, depth);
        let Some(close) = close else { return };

        let keyed = value.as_entries().is_some();
        let mut before_close = "";
        for (key, element) in ops::elements(value) {
            self.append("\n", depth + 1);
            if keyed {
                self.value(&key, depth + 1);
                self.0.push_str(" = ");
            }
            self.value(&element, depth + 1);
            if !keyed {
                self.0.push(',');
            }
            before_close = "\n";
        }
        self.append(&[before_close, close].concat(), depth);
    }
}

/// The text before and after a value's elements. A value without visible elements has only the first part.
fn delimiters(value: &Value, depth: usize) -> (String, Option<&'static str>) {
    let around = |open: &str, close| (open.to_owned(), Some(close));
    let text = match value.data() {
        Data::Unknown(..) => "(known after apply)".to_owned(),
        _ if value.marks().contains(Mark::Sensitive) => "(sensitive value)".to_owned(),
        _ if value.marks().contains(Mark::Ephemeral) => "(ephemeral value)".to_owned(),
        Data::Tuple(_) => return around("[", "]"),
        Data::Object(_) => return around("{", "}"),
        Data::List(..) => return around("tolist([", "])"),
        Data::Set(..) => return around("toset([", "])"),
        Data::Map(..) => return around("tomap({", "})"),
        Data::Bool(truth) => truth.to_string(),
        Data::Number(number) => number.to_string(),
        Data::String(text) if text.contains('\n') => heredoc(text, depth > 0),
        Data::String(text) => quote(text),
        Data::Null(Type::Dynamic) => "null".to_owned(),
        Data::Null(ty) => {
            let name = ty.friendly_name();
            match name.split_once(' ') {
                Some((collection, of_elements)) => format!("to{collection}(null) /* {of_elements} */"),
                None if ty.is_primitive() => format!("to{name}(null)"),
                None => format!("null /* {name} */"),
            }
        }
    };
    (text, None)
}

/// Formats a multi-line string as a heredoc. Its delimiter is `EOT`, followed by as few underscores as are needed to
/// differ from every line of the text.
fn heredoc(text: &str, indented: bool) -> String {
    let used_suffixes: BTreeSet<_> = text
        .lines()
        .filter_map(|line| line.trim().strip_prefix("EOT"))
        .collect();
    let suffix = (0..=used_suffixes.len())
        .map(|count| "_".repeat(count))
        .find(|suffix| !used_suffixes.contains(suffix.as_str()))
        .unwrap_or_default();

    let dash = if indented { "-" } else { "" };
    format!("<<{dash}EOT{suffix}\n{text}\nEOT{suffix}")
}

/// Quotes a string and escapes its unprintable characters, in the format of Go's `strconv.Quote`.
pub fn quote(text: &str) -> String {
    let is_plain = |byte: u8| matches!(byte, b' '..=b'~') && !matches!(byte, b'"' | b'\\');
    let mut quoted = String::with_capacity(text.len() + 2);
    quoted.push('"');

    // Plain ASCII is copied in runs, which is faster than one character at a time.
    let mut rest = text;
    while let Some(plain_end) = rest.bytes().position(|byte| !is_plain(byte)) {
        quoted.push_str(&rest[..plain_end]);
        let mut chars = rest[plain_end..].chars();
        if let Some(c) = chars.next() {
            push_escaped(&mut quoted, c);
        }
        rest = chars.as_str();
    }

    quoted.push_str(rest);
    quoted.push('"');
    quoted
}

fn push_escaped(quoted: &mut String, c: char) {
    let code = u32::from(c);
    match c {
        '\x07' => quoted.push_str("\\a"),
        '\x08' => quoted.push_str("\\b"),
        '\t' => quoted.push_str("\\t"),
        '\n' => quoted.push_str("\\n"),
        '\x0b' => quoted.push_str("\\v"),
        '\x0c' => quoted.push_str("\\f"),
        '\r' => quoted.push_str("\\r"),
        '"' | '\\' => quoted.extend(['\\', c]),
        _ if is_printable(c) => quoted.push(c),
        ..='\x7f' => _ = write!(quoted, "\\x{code:02x}"),
        '\u{80}'..='\u{ffff}' => _ = write!(quoted, "\\u{code:04x}"),
        _ => _ = write!(quoted, "\\U{code:08x}"),
    }
}

#[cfg(test)]
mod tests {
    use super::format_value;
    use ashlar_value::{Marks, Type, Value};

    fn check(value: &Value, expected: &str) {
        assert_eq!(format_value(value), expected);
    }

    #[test]
    fn ambiguous_types_use_conversion_functions() {
        check(
            &Value::list(Type::String, vec![Value::string("a")]),
            "tolist([\n  \"a\",\n])",
        );
        check(&Value::null(Type::String), "tostring(null)");
        check(
            &Value::object([("b", Value::number(1i64)), ("a", Value::bool(true))]),
            "{\n  \"a\" = true\n  \"b\" = 1\n}",
        );
        check(&Value::tuple(Vec::new()), "[]");
    }

    #[test]
    fn marked_values_are_not_shown() {
        check(
            &Value::tuple(vec![Value::string("x").with_marks(Marks::SENSITIVE)]),
            "[\n  (sensitive value),\n]",
        );
    }

    #[test]
    fn text_of_several_lines_is_a_heredoc() {
        check(&Value::string("a\nEOT\n"), "<<EOT_\na\nEOT\n\nEOT_");
    }
}
