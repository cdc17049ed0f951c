//! Formats an imported object as the body of a resource block, without read-only attributes or sensitive values.
//!
//! Behavior reference: Terraform `internal/genconfig`.

use ashlar_value::{
    Data, Type, Value, json, ops,
    schema::{Attribute, AttributeType, Block, Nesting},
};

/// Formats the arguments and nested blocks of `value`, indented by two spaces. With `is_state`, the value is a state
/// object rather than a configuration, so read-only attributes are omitted. `provider` adds a `provider` argument.
pub(crate) fn body(block: &Block, value: &Value, is_state: bool, provider: Option<&str>) -> String {
    let mut writer = Writer {
        lines: Vec::new(),
        is_state,
    };
    if let Some(provider) = provider {
        writer.assign("provider", provider, None);
    }
    writer.block(block, value, true);
    layout(&writer.lines)
}

/// A line, split into the columns that are aligned with adjacent lines.
struct Line {
    lead: String,
    assign: Option<String>,
    comment: Option<&'static str>,
}

struct Writer {
    lines: Vec<Line>,
    is_state: bool,
}

impl Writer {
    fn line(&mut self, lead: impl Into<String>) {
        self.lines.push(Line {
            lead: lead.into(),
            assign: None,
            comment: None,
        });
    }

    /// Writes `NAME = TEXT`. A multiline value is not aligned with its neighbors.
    fn assign(&mut self, name: &str, text: &str, comment: Option<&'static str>) {
        let mut lines = text.split('\n');
        let first = lines.next().unwrap_or_default();
        let (lead, assign) = if bracket_balance(first) == 0 {
            (name.to_owned(), Some(format!("= {first}")))
        } else {
            (format!("{name} = {first}"), None)
        };
        self.lines.push(Line {
            lead,
            assign,
            comment,
        });
        for line in lines {
            match split_assignment(line) {
                Some((name, rest)) => self.assign(name, rest, None),
                None => self.line(line),
            }
        }
    }

    fn block(&mut self, block: &Block, value: &Value, is_outermost: bool) {
        for (name, attribute) in &block.attributes {
            let value = member(value, name);
            match self.rendering(attribute, &value, is_outermost && &**name == "id") {
                Rendering::Omitted => {}
                Rendering::Masked(text) => self.assign(name, text, Some("# sensitive")),
                Rendering::Expression(text) => self.assign(name, &text, None),
                Rendering::Objects(nesting, schema) => {
                    self.objects(name, (Syntax::Attribute, nesting), &schema, &value)
                }
            }
        }
        for (name, nested) in &block.blocks {
            let value = member(value, name);
            if !(value.is_null() || self.is_state && nested.block.deprecated.is_some()) {
                self.objects(name, (Syntax::Block, nested.nesting), &nested.block, &value);
            }
        }
    }

    /// Decides how to write an attribute. Legacy providers store `""` for an unset string and add a top-level `id`.
    fn rendering(&self, attribute: &Attribute, value: &Value, is_id: bool) -> Rendering {
        let is_blank = attribute.optional && value.as_str().is_some_and(|text| text.is_empty());
        let is_unset = value.is_null() || self.is_state && is_blank;
        let is_provider_owned =
            attribute.computed && (is_unset || self.is_state && (is_id || !attribute.optional));
        match (&attribute.ty, attribute.sensitive) {
            _ if is_provider_owned || attribute.deprecated.is_some() => Rendering::Omitted,
            (AttributeType::Plain(_), true) => Rendering::Masked("null"),
            (AttributeType::Nested { nesting, .. }, true) => match nesting {
                Nesting::List | Nesting::Set => Rendering::Masked("[]"),
                Nesting::Single | Nesting::Group | Nesting::Map => Rendering::Masked("{}"),
            },
            (_, false) if is_unset => Rendering::Expression("null".to_owned()),
            (AttributeType::Plain(_), false) => Rendering::Expression(expression(value)),
            (AttributeType::Nested { nesting, attributes }, false) => {
                let attributes = attributes.clone();
                Rendering::Objects(
                    *nesting,
                    Block {
                        attributes,
                        ..Block::default()
                    },
                )
            }
        }
    }

    /// Writes each object of a nested attribute or block type between the delimiters of its form.
    fn objects(&mut self, name: &str, form: (Syntax, Nesting), schema: &Block, value: &Value) {
        let enclosure = match form {
            (Syntax::Attribute, Nesting::List | Nesting::Set) => Some(("[", "]")),
            (Syntax::Attribute, Nesting::Map) => Some(("{", "}")),
            _ => None,
        };
        let delimiters = |key: &str| match form {
            (Syntax::Attribute, Nesting::Single | Nesting::Group) => (format!("{name} = {{"), "}"),
            (Syntax::Attribute, Nesting::List | Nesting::Set) => ("{".to_owned(), "},"),
            (Syntax::Attribute, Nesting::Map) => (format!("{} = {{", key_text(key)), "}"),
            (Syntax::Block, Nesting::Map) => (format!("{name} {} {{", quoted(key)), "}"),
            (Syntax::Block, _) => (format!("{name} {{"), "}"),
        };
        let objects = match form {
            (_, Nesting::Single | Nesting::Group) => vec![(Value::null(Type::String), value.clone())],
            _ => ops::elements(value).collect(),
        };
        if let Some((open, _)) = enclosure {
            self.line(format!("{name} = {open}"));
        }
        for (key, object) in objects {
            let (open, close) = delimiters(key.as_str().map_or("", |key| key));
            self.line(open);
            self.block(schema, &object, false);
            self.line(close);
        }
        if let Some((_, close)) = enclosure {
            self.line(close);
        }
    }
}

/// How an attribute appears in the generated configuration.
enum Rendering {
    Omitted,
    /// A placeholder for a sensitive value.
    Masked(&'static str),
    Expression(String),
    /// Nested objects with this schema.
    Objects(Nesting, Block),
}

/// The syntax in which nested objects are written.
#[derive(Clone, Copy)]
enum Syntax {
    Attribute,
    Block,
}

/// A member of an object; null where there is none.
fn member(value: &Value, name: &str) -> Value {
    if value.is_null() {
        return Value::null(Type::Dynamic);
    }
    ops::get_attr(value, name).unwrap_or_else(|_| Value::null(Type::Dynamic))
}

/// Formats a value as an expression. A string with a JSON object or array becomes a `jsonencode` call.
fn expression(value: &Value) -> String {
    let decoded = value
        .as_str()
        .and_then(|text| json::decode_implied(text.as_bytes()).ok())
        .filter(|decoded| !decoded.is_null() && !decoded.ty().is_primitive());
    match decoded {
        Some(decoded) => format!("jsonencode({})", literal(&decoded)),
        None => literal(value),
    }
}

fn literal(value: &Value) -> String {
    match value.data() {
        Data::Bool(flag) => flag.to_string(),
        Data::Number(number) => number.to_string(),
        Data::String(text) => quoted(text),
        Data::List(..) | Data::Set(..) | Data::Tuple(_) => {
            let items: Vec<String> = ops::elements(value).map(|(_, item)| literal(&item)).collect();
            format!("[{}]", items.join(", "))
        }
        Data::Map(..) | Data::Object(_) => {
            let members: Vec<String> = ops::elements(value)
                .map(|(key, item)| {
                    let key = key_text(key.as_str().map_or("", |key| key));
                    format!("{key} = {}\n", literal(&item))
                })
                .collect();
            if members.is_empty() {
                return "{}".to_owned();
            }
            format!("{{\n{}}}", members.concat())
        }
        Data::Null(_) | Data::Unknown(..) => "null".to_owned(),
    }
}

/// Quotes a key unless it is an identifier.
fn key_text(key: &str) -> String {
    if ashlar_syntax::is_identifier(key) {
        key.to_owned()
    } else {
        quoted(key)
    }
}

fn quoted(text: &str) -> String {
    let mut out = String::from("\"");
    let mut rest = text;
    while let Some(c) = rest.chars().next() {
        rest = &rest[c.len_utf8()..];
        match c {
            '"' => out.push_str("\\\""),
            '\\' => out.push_str("\\\\"),
            '\n' => out.push_str("\\n"),
            '\r' => out.push_str("\\r"),
            '\t' => out.push_str("\\t"),
            '$' | '%' if rest.starts_with('{') => {
                out.push(c);
                out.push(c);
            }
            c if c.is_control() => {
                let code = u32::from(c);
                out.push_str(&format!("\\u{code:04x}"));
            }
            c => out.push(c),
        }
    }
    out.push('"');
    out
}

/// Splits a line of the form `KEY = TEXT`.
fn split_assignment(line: &str) -> Option<(&str, &str)> {
    let (mut is_quoted, mut is_escaped) = (false, false);
    for (index, c) in line.char_indices() {
        match c {
            _ if is_escaped => is_escaped = false,
            '\\' if is_quoted => is_escaped = true,
            '"' => is_quoted = !is_quoted,
            ' ' if !is_quoted => return Some((&line[..index], line[index..].strip_prefix(" = ")?)),
            _ => {}
        }
    }
    None
}

/// The number of opening brackets minus closing brackets, outside quotes.
fn bracket_balance(text: &str) -> i32 {
    let (mut net, mut is_quoted, mut is_escaped) = (0, false, false);
    for c in text.chars() {
        match c {
            _ if is_escaped => is_escaped = false,
            '\\' if is_quoted => is_escaped = true,
            '"' => is_quoted = !is_quoted,
            '(' | '[' | '{' if !is_quoted => net += 1,
            ')' | ']' | '}' if !is_quoted => net -= 1,
            _ => {}
        }
    }
    net
}

/// Joins the lines, indenting by bracket depth and aligning adjacent equals signs and comments.
fn layout(lines: &[Line]) -> String {
    let assigned = widths(lines, |line| {
        line.assign.as_ref().map(|_| line.lead.chars().count())
    });
    let code_width = |index: usize, line: &Line| {
        let assign = line.assign.as_ref().map_or(0, |text| text.chars().count());
        let lead = match assigned.get(index) {
            Some(Some(width)) => width + 1,
            _ => line.lead.chars().count(),
        };
        lead + assign
    };
    let mut index = 0;
    let commented = widths(lines, |line| {
        let width = line.comment.map(|_| code_width(index, line));
        index += 1;
        width
    });
    let mut out = String::new();
    let mut open: Vec<i32> = Vec::new();
    for (index, line) in lines.iter().enumerate() {
        let assign = line.assign.as_deref().unwrap_or_default();
        let net = bracket_balance(&line.lead) + bracket_balance(assign);
        let mut closed = (-net).max(0);
        while let Some(last) = open.last_mut().filter(|_| closed > 0) {
            let taken = closed.min(*last);
            *last -= taken;
            closed -= taken;
            if *last == 0 {
                open.pop();
            }
        }
        let mut text = line.lead.clone();
        if let (Some(Some(width)), false) = (assigned.get(index), assign.is_empty()) {
            text = format!("{text:<0$}{assign}", width + 1);
        }
        if let (Some(Some(width)), Some(comment)) = (commented.get(index), line.comment) {
            text = format!("{text:<0$}{comment}", width + 1);
        }
        out.push_str(&"  ".repeat(open.len() + 1));
        out.push_str(&text);
        out.push('\n');
        if net > 0 {
            open.push(net);
        }
    }
    out
}

/// For each line with a width, the maximum width in its run of such lines.
fn widths(lines: &[Line], width: impl FnMut(&Line) -> Option<usize>) -> Vec<Option<usize>> {
    let mut all: Vec<Option<usize>> = lines.iter().map(width).collect();
    for group in all.chunk_by_mut(|a, b| a.is_some() == b.is_some()) {
        let widest = group.iter().flatten().max().copied();
        group.fill(widest);
    }
    all
}

#[cfg(test)]
mod tests;
