//! Decodes one YAML document. Mappings become objects, sequences become tuples, and aliases and merge keys are
//! resolved.
//!
//! An alias shares its anchor's memory, but the value's type and later copies do not. The expanded size is therefore
//! limited, as is the nesting depth.

use std::{borrow::Cow, collections::HashMap, sync::Arc};

use ashlar_value::{Type, Value, convert};
use saphyr_parser::{Event, Parser, ScalarStyle, Tag};

use super::scalar::{self, Scalar};

/// The maximum nesting of collections.
const MAX_DEPTH: usize = 512;

/// The maximum number of values in a document after expanding aliases.
const MAX_VALUES: usize = 4_000_000;

pub(super) fn decode(text: &str) -> Result<Value, String> {
    let text = prepare(text)?;
    let mut decoder = Decoder {
        parser: Parser::new_from_str(&text),
        unterminated_length: (!text.ends_with(['\n', '\r'])).then(|| text.chars().count()),
        end: 0,
        anchors: HashMap::new(),
        values: 0,
        position: (1, 0),
    };
    document(&mut decoder, &text).map_err(|reason| {
        let (line, column) = decoder.position;
        format!("line {line}, column {}: {reason}", column + 1)
    })
}

fn document(decoder: &mut Decoder<'_>, text: &str) -> Result<Value, String> {
    match (decoder.next()?, decoder.next()?) {
        (Event::StreamStart, Event::DocumentStart(_)) => {}
        _ => return Err("the input contains no document".to_owned()),
    }
    let first = decoder.next()?;
    if matches!(&first, Event::Scalar(_, style, ..) if is_block(*style)) && !block_is_indented(text) {
        return Err("the lines of a block scalar must be indented".to_owned());
    }
    let value = decoder.node(first, 0)?.0;
    match (decoder.next()?, decoder.next()?) {
        (Event::DocumentEnd, Event::StreamEnd) => Ok(value),
        _ => Err("only one document is allowed; split the input at its --- lines".to_owned()),
    }
}

fn is_allowed(c: char) -> bool {
    let range =
        matches!(c, '\t' | '\n' | '\r' | ' '..='~' | '\u{85}' | '\u{a0}'..='\u{fffd}' | '\u{10000}'..);
    range && c != '\u{feff}'
}

/// Adapts YAML 1.1 input for the YAML 1.2 parser, and rejects input that is invalid only in 1.1.
fn prepare(text: &str) -> Result<Cow<'_, str>, String> {
    let text = text.strip_prefix('\u{feff}').unwrap_or(text);
    if let Some(offset) = text.find(|c| !is_allowed(c)) {
        return Err(crate::explain::at_character(
            text,
            offset,
            "expected a printable character",
        ));
    }
    for (number, line) in (1..).zip(text.lines()) {
        let content = line.trim_start();
        if line[..line.len() - content.len()].contains('\t') {
            return Err(format!("line {number}: tabs cannot be used for indentation"));
        }
        if content
            .strip_prefix("%YAML")
            .is_some_and(|version| version.trim() != "1.1")
        {
            return Err(format!("line {number}: only YAML version 1.1 is supported"));
        }
        if !content.is_empty() && !content.starts_with(['%', '#']) {
            break;
        }
    }
    Ok(if text.contains('\u{85}') {
        text.replace('\u{85}', "\n").into()
    } else {
        text.into()
    })
}

/// Whether the first content line of a top-level block scalar starts with a space.
fn block_is_indented(text: &str) -> bool {
    let mut lines = text.lines().skip_while(|line| !line.contains(['|', '>'])).skip(1);
    lines
        .find(|line| !line.trim().is_empty())
        .is_none_or(|line| line.starts_with(' '))
}

struct Decoder<'a> {
    parser: Parser<'a, saphyr_parser::StrInput<'a>>,
    /// The length of the input in characters, or `None` if it ends with a line break.
    unterminated_length: Option<usize>,
    /// The character offset of the end of the last event.
    end: usize,
    /// The value and size of each anchor. `None` while that value is still being decoded.
    anchors: HashMap<usize, Option<(Value, usize)>>,
    values: usize,
    /// The line (from 1) and column (from 0) of the last event or syntax error.
    position: (usize, usize),
}

impl<'a> Decoder<'a> {
    fn next(&mut self) -> Result<Event<'a>, String> {
        match self.parser.next_event() {
            Some(Ok((event, span))) => {
                self.end = span.end.index();
                self.position = (span.start.line(), span.start.col());
                Ok(event)
            }
            Some(Err(error)) => {
                let mark = error.marker();
                self.position = (mark.line(), mark.col());
                Err(error.info().to_string())
            }
            None => Err("unexpected end of input".to_owned()),
        }
    }

    fn add_values(&mut self, values: usize) -> Result<usize, String> {
        self.values = self.values.saturating_add(values);
        if self.values > MAX_VALUES {
            Err("the document contains too many values after expanding aliases".to_owned())
        } else {
            Ok(values)
        }
    }

    /// Decodes the node that starts with `event`. Also returns the number of values in it.
    fn node(&mut self, event: Event<'a>, depth: usize) -> Result<(Value, usize), String> {
        if depth > MAX_DEPTH {
            return Err("the document is too deeply nested".to_owned());
        }
        match event {
            Event::Scalar(text, style, anchor, tag) => {
                let text = self.without_added_break(&text, style);
                let value = match resolve(tag.as_deref(), text, style)? {
                    Scalar::Value(value) => value,
                    Scalar::Merge => Value::string("<<"),
                };
                let size = self.add_values(1)?;
                self.record_anchor(anchor, &value, size);
                Ok((value, size))
            }
            Event::Alias(anchor) => match self.anchors.get(&anchor).cloned() {
                Some(Some((value, size))) => {
                    self.add_values(size)?;
                    Ok((value, size))
                }
                Some(None) => Err("an alias cannot refer to a value that contains it".to_owned()),
                None => Err("an alias refers to an undefined anchor".to_owned()),
            },
            Event::SequenceStart(anchor, tag) => {
                check_tag(tag.as_deref(), "!!seq")?;
                self.anchors.insert(anchor, None);
                let (mut items, mut size) = (Vec::new(), self.add_values(1)?);
                loop {
                    match self.next()? {
                        Event::SequenceEnd => break,
                        event => {
                            let (item, child_size) = self.node(event, depth + 1)?;
                            size += child_size;
                            items.push(item);
                        }
                    }
                }
                let value = Value::tuple(items);
                self.record_anchor(anchor, &value, size);
                Ok((value, size))
            }
            Event::MappingStart(anchor, tag) => {
                check_tag(tag.as_deref(), "!!map")?;
                self.anchors.insert(anchor, None);
                let (value, size) = self.mapping(depth)?;
                self.record_anchor(anchor, &value, size);
                Ok((value, size))
            }
            _ => Err("a value is missing".to_owned()),
        }
    }

    /// Removes the line break that the parser adds to a block scalar at the end of unterminated input.
    fn without_added_break<'t>(&self, text: &'t str, style: ScalarStyle) -> &'t str {
        match text.strip_suffix('\n') {
            Some(rest) if is_block(style) && self.unterminated_length.is_some_and(|end| self.end >= end) => {
                rest
            }
            _ => text,
        }
    }

    fn record_anchor(&mut self, anchor: usize, value: &Value, size: usize) {
        if anchor > 0 {
            self.anchors.insert(anchor, Some((value.clone(), size)));
        }
    }

    fn mapping(&mut self, depth: usize) -> Result<(Value, usize), String> {
        let mut size = self.add_values(1)?;
        let mut entries: Vec<(Arc<str>, Value)> = Vec::new();
        loop {
            let (text, style, tag) = match self.next()? {
                Event::MappingEnd => return Ok((Value::object(entries), size)),
                Event::Scalar(text, style, _, tag) => (text, style, tag),
                _ => return Err("mapping keys must be scalars".to_owned()),
            };
            let key_position = self.position;
            let key = resolve(tag.as_deref(), &text, style)?;
            let event = self.next()?;
            let (value, child_size) = self.node(event, depth + 1)?;
            size += child_size;
            self.position = key_position;
            match key {
                Scalar::Merge => {
                    let merged = value
                        .as_entries()
                        .ok_or("the value of a merge key (<<) must be a mapping")?;
                    entries.extend(merged.iter().map(|(key, value)| (key.clone(), value.clone())));
                }
                Scalar::Value(key) => {
                    let key = convert(&key, &Type::String).map_err(|error| error.message)?;
                    let key = key.as_str().ok_or("mapping keys must not be null")?;
                    entries.push((key.clone(), value));
                }
            }
        }
    }
}

fn resolve(tag: Option<&Tag>, text: &str, style: ScalarStyle) -> Result<Scalar, String> {
    let text = match style {
        // In YAML 1.1 these separators are line breaks.
        ScalarStyle::Plain => text.trim_matches(['\u{2028}', '\u{2029}']),
        _ => text,
    };
    let resolved = scalar::resolve(tag.map(short_tag).as_deref(), text, style)?;
    Ok(match resolved {
        // An untagged block scalar is resolved like a plain scalar, then converted back to a string.
        Scalar::Value(value) if tag.is_none() && is_block(style) => {
            Scalar::Value(convert(&value, &Type::String).map_err(|error| error.message)?)
        }
        other => other,
    })
}

fn short_tag(tag: &Tag) -> String {
    let full = format!("{}{}", tag.handle, tag.suffix);
    match full.strip_prefix("tag:yaml.org,2002:") {
        Some(name) => format!("!!{name}"),
        None => full,
    }
}

fn is_block(style: ScalarStyle) -> bool {
    matches!(style, ScalarStyle::Literal | ScalarStyle::Folded)
}

fn check_tag(tag: Option<&Tag>, expected: &str) -> Result<(), String> {
    match tag.map(short_tag) {
        Some(tag) if tag != expected => Err(format!("unsupported tag {tag:?}")),
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(text: &str, expected: &str) {
        assert_eq!(format!("{:?}", decode(text).expect(text)), expected, "{text:?}");
    }

    #[test]
    fn decodes_valid_documents() {
        check(
            "a: &x {k: v}\nb:\n  <<: *x\n  z: [1, ~]",
            r#"{"a": {"k": "v"}, "b": {"k": "v", "z": [1, null(any)]}}"#,
        );
        check("a: 1\na: 2", r#"{"a": 2}"#);
        check("--- 'x'\n...\n", r#""x""#);
        check("? a\n: |\n  b\n", r#"{"a": "b\n"}"#);
        check("!!str 5", r#""5""#);
        check("- |\n x\n- >\n y", r#"["x\n", "true"]"#);
        check("a: |-\n 1.50", r#"{"a": "1.5"}"#);
        check("- |+\n x\n\n", r#"["x\n\n"]"#);
        check("- \u{85}\n- \u{2028}a", r#"[null(any), "a"]"#);
        check("%YAML 1.1\n---\na", r#""a""#);
    }

    #[test]
    fn rejects_invalid_and_oversized_documents() {
        for text in [
            "",
            "# only",
            "a: *nope",
            "&a [*a]",
            "--- a\n--- b",
            "%YAML 1.2\n---\na: 1",
            "null: x",
            "[1]: x",
            "!custom x",
            "!!set {a, b}",
            "a: b: c",
            "[a",
            "a:\n\tb: 1",
            "<<: [a]",
            ".nan",
            "@x",
            "\ta",
            "! x",
            "|\n- x",
        ] {
            assert!(decode(text).is_err(), "{text:?}");
        }
        let deep = "[".repeat(100_000);
        assert!(decode(&deep).is_err());
        let bomb: String = std::iter::once("a0: &a0 [x,x,x,x,x,x,x,x,x]\n".to_owned())
            .chain((1..12).map(|i| format!("a{i}: &a{i} [{}]\n", vec![format!("*a{}", i - 1); 9].join(","))))
            .collect();
        assert!(decode(&bomb).is_err());
    }
}
