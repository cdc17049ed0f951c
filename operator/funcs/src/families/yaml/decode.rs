//! Decodes one YAML document. Mappings become objects, sequences become tuples, and aliases and merge keys are
//! resolved.
//!
//! This implements `yamldecode`. An *anchor*, `&a`, names a value, and an *alias*, `*a`, repeats it. A *merge key*,
//! `<<: *a`, copies the entries of a mapping into the enclosing one.
//!
//! An alias uses no memory of its own, so a short document can describe a huge value. The type of that value, and later
//! copies of it, do need memory for every repetition. The size after expanding aliases is therefore limited, as is the
//! nesting depth.

use std::{borrow::Cow, collections::HashMap, sync::Arc};

use ashlar_value::{Dialect, Type, Value, convert};
use saphyr_parser::{Event, Marker, ParseOptions, Parser, ScalarStyle, Span, Tag};

use super::scalar::{self, Scalar};
use crate::{error::NEEDS_OPENTOFU, support::explain};

const MAX_DEPTH: usize = 512;
const MAX_NODES: usize = 4_000_000;
/// The parser's anchor ID for a node without an anchor.
const NO_ANCHOR: usize = 0;

pub(super) fn decode(text: &str, dialect: Dialect) -> Result<Value, String> {
    let text = prepare(text)?;
    let mut builder = Builder {
        text: &text,
        dialect,
        unterminated_end: (!text.ends_with(['\r', '\n'])).then(|| text.chars().count()),
        ..Builder::default()
    };

    let mut end = Marker::default();
    // The builder limits the depth, because it also counts that of aliases.
    let options = ParseOptions::default().max_block_depth(usize::MAX);
    for event in Parser::new_from_str_with_options(&text, options) {
        let (event, span) = event.map_err(|error| locate(*error.marker(), error.info()))?;
        let completed = builder
            .accept(event, span)
            .map_err(|reason| locate(span.start, &reason))?;
        if let Some(value) = completed {
            builder.attach(value)?;
        }
        end = span.start;
    }

    builder
        .root
        .ok_or_else(|| locate(end, "the input contains no document"))
}

fn locate(marker: Marker, reason: &str) -> String {
    format!("line {}, column {}: {reason}", marker.line(), marker.col() + 1)
}

/// Assembles a value from parser events without recursion.
#[derive(Default)]
struct Builder<'a> {
    text: &'a str,
    dialect: Dialect,
    /// The length of the input in characters, if it has no final line break.
    unterminated_end: Option<usize>,
    /// The unfinished collections, outermost first.
    open: Vec<Collection>,
    /// The value and expanded node count of each finished anchor.
    anchors: HashMap<usize, (Value, usize)>,
    /// The number of nodes so far, with aliases expanded and without keys.
    nodes: usize,
    root: Option<Value>,
}

struct Collection {
    anchor: usize,
    node_count_at_start: usize,
    contents: Contents,
}

enum Contents {
    Sequence(Vec<Value>),
    /// The finished entries, and the key whose value is being read.
    Mapping(Vec<(Arc<str>, Value)>, Option<(Scalar, Marker)>),
}

impl Builder<'_> {
    /// Processes an event, and returns the value that it completes, if any.
    fn accept(&mut self, event: Event<'_>, span: Span) -> Result<Option<Value>, String> {
        match (event, self.open.last_mut().map(|parent| &mut parent.contents)) {
            (Event::SequenceEnd | Event::MappingEnd, _) => return Ok(self.close()),
            (Event::Scalar(text, style, _, tag), Some(Contents::Mapping(_, key @ None))) => {
                *key = Some((resolve(tag.as_deref(), &text, style)?, span.start));
            }
            (_, Some(Contents::Mapping(_, None))) => return Err("mapping keys must be scalars".to_owned()),
            (Event::Scalar(_, style, ..), None) if is_block(style) && !block_is_indented(self.text) => {
                return Err("the lines of a block scalar must be indented".to_owned());
            }
            (Event::Scalar(text, style, anchor, tag), _) => {
                self.count(1, 0)?;
                let value = self.scalar_value(tag.as_deref(), &text, style, span)?;
                return Ok(Some(self.define(anchor, value, 1)));
            }
            (Event::Alias(anchor), _) => return self.expand(anchor).map(Some),
            (Event::SequenceStart(anchor, tag), _) => {
                self.start(anchor, Contents::Sequence(Vec::new()))?;
                check_tag(tag.as_deref(), "!!seq")?;
            }
            (Event::MappingStart(anchor, tag), _) => {
                self.start(anchor, Contents::Mapping(Vec::new(), None))?;
                check_tag(tag.as_deref(), "!!map")?;
            }
            (Event::DocumentStart(_), _) if self.root.is_some() => {
                return Err(
                    "a second document starts here; split the input at its --- lines and decode each part"
                        .to_owned(),
                );
            }
            _ => {}
        }
        Ok(None)
    }

    /// Resolves a scalar that is not a key.
    fn scalar_value(
        &self,
        tag: Option<&Tag>,
        mut text: &str,
        style: ScalarStyle,
        span: Span,
    ) -> Result<Value, String> {
        // The parser adds a line feed to a block scalar at the end of unterminated input.
        if is_block(style) && self.unterminated_end.is_some_and(|end| span.end.index() >= end) {
            text = text.strip_suffix('\n').unwrap_or(text);
        }

        match resolve(tag, text, style)? {
            Scalar::Value(value) => Ok(value),
            Scalar::Merge => Ok(Value::string("<<")),
        }
    }

    /// Counts `nodes` new nodes, which extend `depth` levels below the current position. Fails if that exceeds a limit.
    fn count(&mut self, nodes: usize, depth: usize) -> Result<(), &'static str> {
        self.nodes += nodes;
        if self.open.len() + depth > MAX_DEPTH {
            Err("the document is too deeply nested")
        } else if self.nodes > MAX_NODES {
            Err("the document contains too many values after expanding aliases")
        } else {
            Ok(())
        }
    }

    fn start(&mut self, anchor: usize, contents: Contents) -> Result<(), String> {
        let node_count_at_start = self.nodes;
        self.count(1, 0)?;
        self.open.push(Collection {
            anchor,
            node_count_at_start,
            contents,
        });
        Ok(())
    }

    fn close(&mut self) -> Option<Value> {
        let collection = self.open.pop()?;
        let value = match collection.contents {
            Contents::Sequence(items) => Value::tuple(items),
            Contents::Mapping(entries, _) => Value::object_of(entries.into_iter().collect()),
        };
        Some(self.define(
            collection.anchor,
            value,
            self.nodes - collection.node_count_at_start,
        ))
    }

    /// Records a finished value under its anchor, if it has one.
    fn define(&mut self, anchor: usize, value: Value, nodes: usize) -> Value {
        if anchor != NO_ANCHOR {
            self.anchors.insert(anchor, (value.clone(), nodes));
        }
        value
    }

    /// Returns the value of an alias.
    fn expand(&mut self, anchor: usize) -> Result<Value, String> {
        match self.anchors.get(&anchor).cloned() {
            Some((value, nodes)) => {
                // Chained aliases could otherwise build a value so deep that dropping it overflows the stack.
                self.count(nodes, value.depth().saturating_sub(1) as usize)?;
                Ok(value)
            }
            None if self.open.iter().any(|parent| parent.anchor == anchor) => {
                Err("an alias cannot refer to a value that contains it".to_owned())
            }
            None => Err("an alias refers to an undefined anchor".to_owned()),
        }
    }

    /// Adds a finished value to its parent. An error has the position of the value's key.
    fn attach(&mut self, value: Value) -> Result<(), String> {
        match self.open.last_mut().map(|parent| &mut parent.contents) {
            None => self.root = Some(value),
            Some(Contents::Sequence(items)) => items.push(value),
            Some(Contents::Mapping(entries, key)) => match key.take() {
                Some((Scalar::Value(key), marker)) => {
                    let name = convert(&key, &Type::String)
                        .ok()
                        .and_then(|key| key.as_str().cloned())
                        .ok_or_else(|| {
                            locate(marker, "null cannot name an attribute; put this key in quotes")
                        })?;
                    entries.push((name, value));
                }
                Some((Scalar::Merge, marker)) => {
                    let sources =
                        merge_sources(&value, self.dialect).map_err(|reason| locate(marker, &reason))?;
                    for merged in sources.iter().filter_map(Value::as_entries) {
                        entries.extend(merged.clone());
                    }
                }
                None => {}
            },
        }
        Ok(())
    }
}

/// The mappings that the value of a merge key contributes.
fn merge_sources(value: &Value, dialect: Dialect) -> Result<&[Value], String> {
    let sources = value.as_items().unwrap_or(std::slice::from_ref(value));
    if sources.iter().any(|source| source.as_entries().is_none()) {
        Err("a merge key (<<) can merge only mappings".to_owned())
    } else if value.as_items().is_some() && dialect == Dialect::Terraform {
        Err(format!("a sequence after a merge key (<<) {NEEDS_OPENTOFU}"))
    } else {
        Ok(sources)
    }
}

/// Whether the character can appear in a document. A byte order mark is allowed only at the start, where it is removed.
fn is_allowed(c: char) -> bool {
    let is_printable =
        matches!(c, '\t' | '\n' | '\r' | ' '..='~' | '\u{85}' | '\u{a0}'..='\u{fffd}' | '\u{10000}'..);
    is_printable && c != '\u{feff}'
}

/// Adapts YAML 1.1 input for the YAML 1.2 parser, and rejects input that is invalid only in 1.1.
fn prepare(text: &str) -> Result<Cow<'_, str>, String> {
    let text = text.strip_prefix('\u{feff}').unwrap_or(text);
    if let Some(offset) = text.find(|c| !is_allowed(c)) {
        return Err(explain::at_character(
            text,
            offset,
            "expected a printable character",
        ));
    }

    // Check the lines up to and including the first one with content.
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
        Some(tag) if tag != expected => {
            Err(format!("expected the tag {expected} or none, but found {tag:?}"))
        }
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn decode(text: &str) -> Result<Value, String> {
        super::decode(text, Dialect::Terraform)
    }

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

    #[test]
    fn aliases_count_toward_the_depth_limit() {
        let nested = "- ".repeat(300);
        let error = decode(&format!("a: &a\n {nested}x\nb:\n {nested}*a")).unwrap_err();
        assert!(error.ends_with("too deeply nested"), "{error}");
    }
}
