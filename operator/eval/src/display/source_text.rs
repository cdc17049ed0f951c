//! Writes a value as an expression, in the layout of `provider::terraform::encode_expr`.
//!
//! The text evaluates to the same value, except that collections become tuples and objects. Marks are ignored.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_diag::is_printable;
use ashlar_syntax::is_identifier;
use ashlar_value::{Data, Value};
use unicode_segmentation::UnicodeSegmentation;

/// Returns an expression that evaluates to this value, which must be wholly known.
pub fn source_text(value: &Value) -> String {
    let mut writer = Writer::default();
    writer.value(value, 0);
    writer.output + &writer.line
}

/// Buffers one line at a time, because a line's indentation depends on the bracket depth at its end.
#[derive(Default)]
struct Writer {
    output: String,
    line: String,
    /// The bracket depth at the start of the current line.
    line_depth: usize,
    /// For each indentation level, the bracket depth at which it ends, in ascending order.
    levels: Vec<usize>,
}

impl Writer {
    /// Writes a value that is enclosed in `depth` brackets.
    fn value(&mut self, value: &Value, depth: usize) {
        match value.data() {
            Data::Null(_) | Data::Unknown(..) => self.line += "null",
            Data::Bool(flag) => self.line += &flag.to_string(),
            Data::Number(number) => self.line += &number.to_string(),
            Data::String(text) => self.line += &quoted(text),
            Data::List(_, items) | Data::Set(_, items) | Data::Tuple(items) => {
                self.line.push('[');
                for (index, item) in items.iter().enumerate() {
                    if index > 0 {
                        self.line += ", ";
                    }
                    self.value(item, depth + 1);
                }
                self.line.push(']');
            }
            Data::Map(_, entries) | Data::Object(entries) if entries.is_empty() => self.line += "{}",
            Data::Map(_, entries) | Data::Object(entries) => self.object(entries, depth + 1),
        }
    }

    /// Writes one entry per line and aligns the equals signs of adjacent single-line entries.
    fn object(&mut self, entries: &BTreeMap<Arc<str>, Value>, depth: usize) {
        let label = |key: &str| {
            if is_identifier(key) {
                key.to_owned()
            } else {
                quoted(key)
            }
        };
        let width = |label: &str| label.graphemes(true).count();
        let rows: Vec<_> = entries.iter().map(|(key, value)| (label(key), value)).collect();

        self.line.push('{');
        self.end_line(depth);
        for group in rows.chunk_by(|(_, a), (_, b)| is_single_line(a) && is_single_line(b)) {
            let column = group.iter().map(|(label, _)| width(label)).max().unwrap_or(0);
            for (label, value) in group {
                self.line += label;
                self.line += &" ".repeat(column - width(label));
                self.line += " = ";
                self.value(value, depth);
                self.end_line(depth);
            }
        }
        self.line.push('}');
    }

    /// Ends the line at bracket depth `depth`. A line that increases the depth starts one indentation level.
    ///
    /// For example, the line `[{` opens two brackets, but the lines after it are indented by only one level.
    fn end_line(&mut self, depth: usize) {
        self.levels.retain(|end| *end < depth);
        self.output += &"  ".repeat(self.levels.len());
        self.output += &self.line;
        self.output.push('\n');
        self.line.clear();

        if depth > self.line_depth {
            self.levels.push(self.line_depth);
        }
        self.line_depth = depth;
    }
}

fn is_single_line(value: &Value) -> bool {
    value.as_entries().is_none_or(|entries| entries.is_empty())
        && value
            .as_items()
            .is_none_or(|items| items.iter().all(is_single_line))
}

/// Returns a string literal in which template sequences and unprintable characters are escaped.
fn quoted(text: &str) -> String {
    let mut literal = String::from('"');
    for c in text.replace("${", "$${").replace("%{", "%%{").chars() {
        let code = u32::from(c);
        match c {
            '"' | '\\' | '\t' | '\r' | '\n' => literal.extend(c.escape_default()),
            _ if is_printable(c) => literal.push(c),
            ..='\u{ffff}' => literal += &format!("\\u{code:04x}"),
            _ => literal += &format!("\\U{code:08x}"),
        }
    }
    literal + "\""
}

#[cfg(test)]
mod tests {
    use super::source_text;
    use crate::{evaluate_constant, fixture::expr};

    fn check(text: &str, expected: &str) {
        let (value, diags) = evaluate_constant(&expr(text));
        assert!(!diags.has_errors(), "{text}: {diags}");
        let actual = source_text(&value);
        assert_eq!(actual, expected, "{text}");
        assert!(
            evaluate_constant(&expr(&actual)).0 == value,
            "{text} does not round-trip"
        );
    }

    /// The expected strings were recorded from `provider::terraform::encode_expr` in Terraform 1.15.5.
    #[test]
    fn values_are_laid_out_as_hclwrite_does() {
        check("-1.5", "-1.5");
        check("{}", "{}");
        check(
            "[1, [true, null], [], 1e50]",
            "[1, [true, null], [], 100000000000000000000000000000000000000000000000000]",
        );
        check(
            "{ b = 1, long = \"x\", \"a b\" = {}, c = [{ d = 1 }, { e = 2 }], z = { y = 1 }, zz = 2, n = [null, {}] }",
            "{\n  \"a b\" = {}\n  b     = 1\n  c = [{\n    d = 1\n    }, {\n    e = 2\n  }]\n  long = \"x\"\n  n    = [null, {}]\n  z = {\n    y = 1\n  }\n  zz = 2\n}",
        );
        check(
            "[[{ a = 1 }], { b = { c = [{}] } }]",
            "[[{\n  a = 1\n  }], {\n  b = {\n    c = [{}]\n  }\n}]",
        );
        check(
            "{ \"Ünï\" = 1, b = 2, \"日本\" = 3, \"x\\ny\" = 4 }",
            "{\n  b      = 2\n  \"x\\ny\" = 4\n  Ünï    = 1\n  日本     = 3\n}",
        );
    }

    #[test]
    fn strings_are_escaped() {
        let text = r#""a\n\t\"\\$${x} %%{y} $$ \u0007é e\u0301 \u00a0 \u200b""#;
        let (value, _) = evaluate_constant(&expr(text));
        assert_eq!(
            source_text(&value),
            r#""a\n\t\"\\$${x} %%{y} $$ \u0007é é \u00a0 \u200b""#
        );
    }
}
