//! Formats an imported object as the body of a resource block, without read-only attributes or sensitive values.
//!
//! The text is hashed into plan digests, so its layout must not change.

use std::{collections::BTreeMap, fmt::Write as _, sync::Arc};

use ashlar_value::{
    Data, Type, Value, json, ops,
    schema::{Attribute, AttributeType, Block, Nesting},
};

/// What the value that is formatted represents.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum ValueKind {
    /// A configuration that the provider generated.
    Config,
    /// A state object, whose read-only attributes must be omitted.
    State,
}

/// Formats the arguments and nested blocks of `value`, indented by two spaces. `provider` adds a `provider` argument.
pub(crate) fn body(block: &Block, value: &Value, kind: ValueKind, provider: Option<&str>) -> String {
    let mut writer = Writer {
        is_state: kind == ValueKind::State,
        lines: Vec::new(),
    };
    if let Some(provider) = provider {
        writer.assignment(TOP_LEVEL, "provider", provider);
    }
    writer.body(TOP_LEVEL, block, value);

    // The lines form a table whose columns are the key, the value and a comment.
    let first_cell = |line: &Line| "  ".repeat(line.level) + line.key.as_ref().unwrap_or(&line.text);
    let mut rows: Vec<_> = writer.lines.iter().map(|line| (first_cell(line), line)).collect();
    append_column(&mut rows, " = ", |line| line.key.is_some().then_some(&line.text));
    append_column(&mut rows, " # ", |line| line.is_masked.then_some("sensitive"));
    rows.into_iter().map(|(row, _)| row + "\n").collect()
}

/// The indentation level of the resource block's own arguments.
const TOP_LEVEL: usize = 1;

struct Line {
    level: usize,
    /// The left side of a single-line assignment.
    key: Option<String>,
    /// The right side of the assignment, or the whole line if there is no key.
    text: String,
    /// Whether the text is a placeholder for a sensitive value.
    is_masked: bool,
}

impl Line {
    fn assignment(level: usize, key: &str, text: &str) -> Self {
        Self {
            level,
            key: Some(key.to_owned()),
            text: text.to_owned(),
            is_masked: false,
        }
    }
}

/// Appends a column to the rows that have a cell in it. The cells of adjacent rows are aligned.
fn append_column(rows: &mut [(String, &Line)], separator: &str, cell: impl Fn(&Line) -> Option<&str>) {
    for run in rows.chunk_by_mut(|(_, a), (_, b)| cell(a).is_some() && cell(b).is_some()) {
        let width = run.iter().map(|(row, _)| row.chars().count()).max().unwrap_or(0);
        for (row, line) in run {
            if let Some(cell) = cell(line) {
                row.extend([&" ".repeat(width - row.chars().count()), separator, cell]);
            }
        }
    }
}

struct Writer {
    is_state: bool,
    lines: Vec<Line>,
}

impl Writer {
    fn line(&mut self, level: usize, text: String) {
        self.lines.push(Line {
            level,
            key: None,
            text,
            is_masked: false,
        });
    }

    fn assignment(&mut self, level: usize, key: &str, text: &str) {
        self.lines.push(Line::assignment(level, key, text));
    }

    fn masked_assignment(&mut self, level: usize, key: &str, placeholder: &str) {
        self.lines.push(Line {
            is_masked: true,
            ..Line::assignment(level, key, placeholder)
        });
    }

    fn body(&mut self, level: usize, block: &Block, object: &Value) {
        for (name, attribute) in &block.attributes {
            let value = member(object, name);
            let is_id = level == TOP_LEVEL && &**name == "id";
            match self.rendering(attribute, &value, is_id) {
                Rendering::Omitted => {}
                Rendering::Masked(placeholder) => self.masked_assignment(level, name, placeholder),
                Rendering::Null => self.assignment(level, name, "null"),
                Rendering::Expression => match embedded_json(&value) {
                    Some(json) => self.expression(level, name, &Outline::of("jsonencode(", &json, ")")),
                    None => self.expression(level, name, &Outline::of("", &value, "")),
                },
                Rendering::Objects(Nesting::Single | Nesting::Group, schema) => {
                    self.braced(level, &format!("{name} = "), &schema, &value, "");
                }
                Rendering::Objects(nesting, schema) => {
                    let [open, comma, close] = match nesting {
                        Nesting::Map => ["{", "", "}"],
                        _ => ["[", ",", "]"],
                    };
                    self.line(level, format!("{name} = {open}"));
                    for (key, element) in objects(nesting, value) {
                        let prefix = key.map(|key| object_key(&key) + " = ").unwrap_or_default();
                        self.braced(level + 1, &prefix, &schema, &element, comma);
                    }
                    self.line(level, close.to_owned());
                }
            }
        }

        for (name, nested) in &block.blocks {
            let value = member(object, name);
            if value.is_null() || (self.is_state && nested.block.deprecated.is_some()) {
                continue;
            }
            for (key, element) in objects(nested.nesting, value) {
                let label = key.map(|key| quote(&key) + " ").unwrap_or_default();
                self.braced(level, &format!("{name} {label}"), &nested.block, &element, "");
            }
        }
    }

    /// Writes an object between braces, with `prefix` before the opening one and `suffix` after the closing one.
    fn braced(&mut self, level: usize, prefix: &str, block: &Block, object: &Value, suffix: &str) {
        self.line(level, format!("{prefix}{{"));
        self.body(level + 1, block, object);
        self.line(level, format!("}}{suffix}"));
    }

    fn expression(&mut self, level: usize, key: &str, outline: &Outline<'_>) {
        let Some(first) = outline.objects.first() else {
            return self.assignment(level, key, &outline.tail);
        };

        self.line(level, format!("{key} = {}", first.lead));
        self.members(level + 1, first);

        // The expression can have several objects, as in `[{ ... }, [{ ... }]]`, and their indentation must match
        // Terraform's formatter. An object's *depth* is the number of lists around it. Each earlier object adds one
        // level of indentation, for as long as all objects that follow it are deeper. `shallower` holds the depths of
        // those earlier objects. In the example, the depths are 1 and 2, so the members of the second object get one
        // extra level.
        let mut shallower = Vec::new();
        for (previous, object) in outline.objects.iter().zip(&outline.objects[1..]) {
            shallower.retain(|depth| *depth < object.depth);
            self.line(level + 1 + shallower.len(), object.lead.clone());
            if previous.depth < object.depth {
                shallower.push(previous.depth);
            }
            self.members(level + 1 + shallower.len(), object);
        }
        self.line(level, outline.tail.clone());
    }

    fn members(&mut self, level: usize, object: &OutlinedObject<'_>) {
        for (key, value) in object.members {
            self.expression(level, &object_key(key), &Outline::of("", value, ""));
        }
    }

    /// Decides how to write an attribute. In a state, providers with the legacy SDK store `""` for an unset string and
    /// add a top-level `id` (`is_id`). Neither belongs in a configuration.
    fn rendering(&self, attribute: &Attribute, value: &Value, is_id: bool) -> Rendering {
        let is_blank = attribute.optional && value.as_str().is_some_and(|text| text.is_empty());
        let is_unset = value.is_null() || (self.is_state && is_blank);
        let is_read_only = self.is_state && (is_id || !attribute.optional);
        let is_provider_owned = attribute.computed && (is_unset || is_read_only);

        match (&attribute.ty, attribute.sensitive) {
            _ if is_provider_owned || attribute.deprecated.is_some() => Rendering::Omitted,
            (AttributeType::Plain(_), true) => Rendering::Masked("null"),
            (AttributeType::Nested { nesting, .. }, true) => match nesting {
                Nesting::List | Nesting::Set => Rendering::Masked("[]"),
                Nesting::Single | Nesting::Group | Nesting::Map => Rendering::Masked("{}"),
            },
            (_, false) if is_unset => Rendering::Null,
            (AttributeType::Plain(_), false) => Rendering::Expression,
            (AttributeType::Nested { nesting, attributes }, false) => {
                let schema = Block {
                    attributes: attributes.clone(),
                    ..Block::default()
                };
                Rendering::Objects(*nesting, schema)
            }
        }
    }
}

/// How an attribute appears in the generated configuration.
enum Rendering {
    Omitted,
    /// A placeholder for a sensitive value.
    Masked(&'static str),
    Null,
    Expression,
    /// Nested objects with this schema.
    Objects(Nesting, Block),
}

/// The text of an expression, split at its outermost non-empty objects, whose members need lines of their own.
///
/// For example, `[{a = 1}, {b = 2}]` has two objects, with the leads `[{` and `}, {`, and the tail `}]`.
struct Outline<'v> {
    objects: Vec<OutlinedObject<'v>>,
    /// The text after the last member.
    tail: String,
}

struct OutlinedObject<'v> {
    /// The text between the previous object's members and these.
    lead: String,
    /// The number of enclosing lists.
    depth: usize,
    members: &'v BTreeMap<Arc<str>, Value>,
}

impl<'v> Outline<'v> {
    fn of(prefix: &str, value: &'v Value, suffix: &str) -> Self {
        let mut outline = Self {
            objects: Vec::new(),
            tail: prefix.to_owned(),
        };
        outline.append(value, 0);
        outline.tail += suffix;
        outline
    }

    fn append(&mut self, value: &'v Value, depth: usize) {
        match value.data() {
            Data::Null(_) | Data::Unknown(..) => self.tail += "null",
            Data::Bool(value) => self.tail += &value.to_string(),
            Data::Number(number) => self.tail += &number.to_string(),
            Data::String(text) => self.tail += &quote(text),
            Data::Map(_, members) | Data::Object(members) if members.is_empty() => self.tail += "{}",
            Data::Map(_, members) | Data::Object(members) => {
                let lead = std::mem::replace(&mut self.tail, "}".to_owned()) + "{";
                self.objects.push(OutlinedObject { lead, depth, members });
            }
            Data::List(_, items) | Data::Set(_, items) | Data::Tuple(items) => {
                self.tail += "[";
                for (index, item) in items.iter().enumerate() {
                    if index > 0 {
                        self.tail += ", ";
                    }
                    self.append(item, depth + 1);
                }
                self.tail += "]";
            }
        }
    }
}

/// The array or object that a string encodes.
fn embedded_json(value: &Value) -> Option<Value> {
    let decoded = json::decode_implied(value.as_str()?.as_bytes()).ok()?;
    matches!(decoded.data(), Data::Tuple(_) | Data::Object(_)).then_some(decoded)
}

/// The objects of a nested attribute or block type, with their keys if they form a map.
fn objects(nesting: Nesting, value: Value) -> Vec<(Option<Arc<str>>, Value)> {
    match nesting {
        Nesting::Single | Nesting::Group => vec![(None, value)],
        _ => ops::elements(&value)
            .map(|(key, element)| (key.as_str().cloned(), element))
            .collect(),
    }
}

fn object_key(key: &str) -> String {
    if ashlar_syntax::is_identifier(key) {
        key.to_owned()
    } else {
        quote(key)
    }
}

fn quote(text: &str) -> String {
    let mut escaped = String::new();
    for c in text.replace("${", "$${").replace("%{", "%%{").chars() {
        match c {
            '"' | '\\' | '\n' | '\r' | '\t' => escaped.extend(c.escape_default()),
            _ if c.is_control() => _ = write!(escaped, "\\u{:04x}", u32::from(c)),
            _ => escaped.push(c),
        }
    }
    format!("\"{escaped}\"")
}

/// A member of an object; null where there is none.
fn member(value: &Value, name: &str) -> Value {
    if value.is_null() {
        return Value::null(Type::Dynamic);
    }
    ops::get_attr(value, name).unwrap_or_else(|_| Value::null(Type::Dynamic))
}

#[cfg(test)]
mod tests;
