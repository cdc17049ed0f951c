//! Writes a value as YAML, byte for byte as Terraform's `yamlencode` (go-cty-yaml) does.
//!
//! Non-empty collections use block style. Multi-line strings are literal blocks where possible. Other strings are
//! double-quoted and folded after column 80.
//!
//! A *node* is a YAML value. Writing a node continues the current line of the output, and ends with a line break.

use ashlar_value::{Data, Value};

const FOLD_AFTER_COLUMN: usize = 80;
const INDENT: usize = 2;
/// Longer keys use the explicit `? key` form.
const MAX_IMPLICIT_KEY_BYTES: usize = 128;
/// The line breaks of YAML 1.1.
const BREAKS: [char; 5] = ['\n', '\r', '\u{85}', '\u{2028}', '\u{2029}'];

/// Encodes a wholly known value as one document.
pub(super) fn encode(value: &Value) -> String {
    let mut out = String::new();
    write_node(&mut out, value, 0);
    if matches!(value.data(), Data::Null(_) | Data::Bool(_) | Data::Number(_)) {
        out.push_str("...\n");
    }
    out
}

/// Writes a node. Each new line of the node is indented to column `margin`.
fn write_node(out: &mut String, value: &Value, margin: usize) {
    match value.data() {
        Data::Null(_) | Data::Unknown(..) => out.push_str("null\n"),
        Data::Bool(boolean) => out.push_str(&format!("{boolean}\n")),
        Data::Number(number) => out.push_str(&format!("{number}\n")),
        Data::String(text) => write_string(out, text, margin.max(INDENT)),
        Data::List(_, items) | Data::Set(_, items) | Data::Tuple(items) => {
            if items.is_empty() {
                out.push_str("[]\n");
            }
            for item in items.iter() {
                write_indented(out, "- ", margin);
                write_node(out, item, margin + INDENT);
            }
        }
        Data::Map(_, entries) | Data::Object(entries) => {
            if entries.is_empty() {
                out.push_str("{}\n");
            }
            for (key, item) in entries.iter() {
                write_entry(out, key, item, margin);
            }
        }
    }
}

fn write_entry(out: &mut String, key: &str, value: &Value, margin: usize) {
    let nested = margin + INDENT;
    if key.len() > MAX_IMPLICIT_KEY_BYTES || key.contains(BREAKS) {
        write_indented(out, "? ", margin);
        write_string(out, key, nested);
        write_indented(out, ": ", margin);
        return write_node(out, value, nested);
    }

    // A non-empty collection starts on the next line. The dashes of a sequence align with the key, whereas the entries
    // of a mapping are indented.
    let (separator, value_margin) = match (value.as_items(), value.as_entries()) {
        (Some([_, ..]), _) => ('\n', margin),
        (_, Some(entries)) if !entries.is_empty() => ('\n', nested),
        _ => (' ', nested),
    };
    write_indented(out, &format!("\"{}\":{separator}", escaped(key)), margin);
    write_node(out, value, value_margin);
}

/// Appends text, indented if it starts a line.
fn write_indented(out: &mut String, text: &str, margin: usize) {
    if out.ends_with(BREAKS) {
        out.extend(std::iter::repeat_n(' ', margin));
    }
    out.push_str(text);
}

fn write_string(out: &mut String, text: &str, margin: usize) {
    let has_trailing_space = text.split(BREAKS).any(|line| line.ends_with(' '));
    if text.contains('\n') && !has_trailing_space && text.chars().all(is_printable) {
        write_literal(out, text, margin);
    } else {
        write_quoted(out, &escaped(text), margin);
    }
    if !out.ends_with(BREAKS) {
        out.push('\n');
    }
}

/// Writes a literal block. Its header states the indentation if a parser could not infer it from the first line. The
/// *chomping* indicator says how the text ends: with a blank line (`+`), one line break (nothing), or no break (`-`).
fn write_literal(out: &mut String, text: &str, margin: usize) {
    let indentation = if text.starts_with(' ') || text.starts_with(BREAKS) {
        "2"
    } else {
        ""
    };
    let chomping = match text.split_inclusive(BREAKS).next_back() {
        Some(last) if last.starts_with(BREAKS) => "+",
        Some(last) if last.ends_with(BREAKS) => "",
        _ => "-",
    };

    out.push_str(&format!("|{indentation}{chomping}\n"));
    for line in text.split_inclusive(BREAKS) {
        write_indented(out, line, if line.starts_with(BREAKS) { 0 } else { margin });
    }
}

/// Quotes escaped text. Each line ends with the first word that passes the fold column.
fn write_quoted(out: &mut String, mut text: &str, margin: usize) {
    out.push('"');
    loop {
        let column = out.chars().rev().take_while(|c| !BREAKS.contains(c)).count();
        let mut gaps = text
            .char_indices()
            .skip((FOLD_AFTER_COLUMN + 1).saturating_sub(column))
            .filter(|(offset, c)| *c == ' ' && text[..*offset].ends_with(|before| before != ' '));
        let Some((gap, _)) = gaps.find(|(offset, _)| offset + 1 < text.len()) else {
            break;
        };

        out.push_str(&text[..gap]);
        out.push('\n');
        text = &text[gap + 1..];
        // A parser would discard an unescaped leading space.
        write_indented(out, if text.starts_with(' ') { "\\" } else { "" }, margin);
    }
    out.push_str(text);
    out.push('"');
}

/// Whether a character can be written without an escape. Unlike YAML itself, Terraform excludes tabs and all characters
/// outside the Basic Multilingual Plane.
fn is_printable(c: char) -> bool {
    c == '\n' || !(c.is_control() || c == '\u{feff}' || c > '\u{fffd}')
}

/// The content of a double-quoted scalar. After a leading byte order mark, Terraform escapes every character.
fn escaped(text: &str) -> String {
    /// The named escapes of YAML 1.1, and their letters in the same order.
    const NAMED: &str = "\0\x07\x08\t\n\x0b\x0c\r\x1b\"\\\u{85}\u{a0}\u{2028}\u{2029}";
    const LETTERS: &str = "0abtnvfre\"\\N_LP";

    let escape_all = text.starts_with('\u{feff}');
    let mut out = String::with_capacity(text.len());
    for c in text.chars() {
        if !escape_all && is_printable(c) && !BREAKS.contains(&c) && !matches!(c, '"' | '\\') {
            out.push(c);
            continue;
        }

        let named = NAMED.chars().zip(LETTERS.chars()).find(|(named, _)| *named == c);
        out.push_str(&match (named, u32::from(c)) {
            (Some((_, letter)), _) => format!("\\{letter}"),
            (None, code @ ..0x100) => format!("\\x{code:02X}"),
            (None, code @ ..0x1_0000) => format!("\\u{code:04X}"),
            (None, code) => format!("\\U{code:08X}"),
        });
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(value: Value, expected: &str) {
        assert_eq!(encode(&value), expected);
    }

    #[test]
    fn encodes_scalars() {
        check(Value::number(1), "1\n...\n");
        check(Value::string("a\"b"), "\"a\\\"b\"\n");
        check(Value::string("multi\nline"), "|-\n  multi\n  line\n");
        check(Value::string("é 👩\u{2028}"), "\"é \\U0001F469\\L\"\n");
        check(Value::string("trail \n"), "\"trail \\n\"\n");
    }

    #[test]
    fn encodes_collections() {
        let text = |text: &str| Value::string(text);
        check(
            Value::object([
                ("a", Value::tuple(vec![Value::number(1), Value::tuple(vec![])])),
                ("b", text("\n x")),
            ]),
            "\"a\":\n- 1\n- []\n\"b\": |2-\n\n   x\n",
        );
        check(
            Value::tuple(vec![
                Value::tuple(vec![text("x"), text("y")]),
                Value::object([("k", text("l1\n\nl3\n\n"))]),
            ]),
            "- - \"x\"\n  - \"y\"\n- \"k\": |+\n    l1\n\n    l3\n\n",
        );
    }

    #[test]
    fn long_lines_are_folded_and_multiline_keys_are_explicit() {
        let (long, short) = ("a".repeat(82), "b".repeat(30));
        check(
            Value::string(format!("{long} {short}")),
            &format!("\"{long}\n  {short}\"\n"),
        );
        check(
            Value::string(format!("{long}  {short}")),
            &format!("\"{long}\n  \\ {short}\"\n"),
        );
        check(
            Value::object([(
                "no newline\nend",
                Value::tuple(vec![Value::string("no newline\nend")]),
            )]),
            "? |-\n  no newline\n  end\n: - |-\n    no newline\n    end\n",
        );
    }
}
