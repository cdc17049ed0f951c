//! Expressions, without their text: the value of a constant one, and what others refer to.
//!
//! Source: Terraform `internal/command/jsonconfig/expression.go`.

use ashlar_eval::{Reference, Subject, block_attributes, evaluate_constant, quote, references, written};
use ashlar_syntax::{Body, Expr, Literal, Step};
use ashlar_value::{
    Value,
    schema::{Block, Nesting},
};
use serde_json::{Map, Value as Json};

use super::super::tree;

/// One expression.
pub(super) fn expression(expr: &Expr) -> Json {
    // What is at fault is unknown; the part that decides may be known all the same.
    let (value, _) = evaluate_constant(expr);
    told(&value, &references(expr).0)
}

/// An expression by its value, as far as that is constant, and what it refers to.
fn told(value: &Value, references: &[Reference<'_>]) -> Json {
    let mut out = Map::new();
    if value.is_wholly_known() {
        out.insert(
            "constant_value".to_owned(),
            tree::known(value).unwrap_or(Json::Null),
        );
    }
    let named: Vec<Json> = references.iter().flat_map(prefixes).map(Json::from).collect();
    if !named.is_empty() {
        out.insert("references".to_owned(), named.into());
    }
    Json::Object(out)
}

/// The expressions of a body, as its schema takes them. `dynamic` blocks are left out.
pub(super) fn arguments(body: &Body, schema: &Block) -> Json {
    let (attributes, blocks) = written(body, schema);
    let plain = attributes
        .iter()
        .map(|attribute| (attribute.name.name.to_string(), expression(&attribute.expr)));
    let in_block_syntax = block_attributes(body, schema).into_iter().map(|attribute| {
        (
            attribute.name.to_string(),
            told(&attribute.value, &attribute.references),
        )
    });
    let nested = schema.blocks.iter().filter_map(|(name, nested)| {
        let group = Vec::from_iter(blocks.iter().filter(|block| block.kind.name == *name));
        let last = group.last()?;
        let content = |body| arguments(body, &nested.block);
        let json = match nested.nesting {
            Nesting::Single | Nesting::Group => content(&last.body),
            Nesting::List | Nesting::Set => group.iter().map(|block| content(&block.body)).collect(),
            Nesting::Map => group
                .iter()
                .filter_map(|block| Some((block.labels.first()?.name.to_string(), content(&block.body))))
                .collect(),
        };
        Some((name.to_string(), json))
    });
    plain.chain(in_block_syntax).chain(nested).collect()
}

/// Lists the reference and each of its prefixes that ends at a segment boundary, longest first.
fn prefixes(reference: &Reference<'_>) -> Vec<String> {
    let mut segments = subject_segments(reference);
    segments.extend(reference.remaining.iter().map(step_segment));
    segments.retain(|segment| !segment.is_empty());
    (1..=segments.len())
        .rev()
        .map(|end| segments[..end].concat())
        .collect()
}

/// Returns the address of the referenced object.
pub(super) fn subject(reference: &Reference<'_>) -> String {
    subject_segments(reference).concat()
}

/// Splits the address of the referenced object where the JSON format also lists the prefix. An absent key is empty.
fn subject_segments(reference: &Reference<'_>) -> Vec<String> {
    let key = reference.key.to_string();
    match &reference.subject {
        Subject::Resource(resource) => vec![resource.to_string(), key],
        Subject::Action { kind, name } => vec![format!("action.{kind}.{name}"), key],
        Subject::Module { call, output } => match output {
            Some(output) => vec![format!("module.{call}{key}"), format!(".{output}")],
            None => vec![format!("module.{call}"), key],
        },
        Subject::List { kind, name } => vec![format!("list.{kind}.{name}{key}")],
        Subject::Var(name) => vec![format!("var.{name}")],
        Subject::Local(name) => vec![format!("local.{name}")],
        Subject::Path(name) => vec![format!("path.{name}")],
        Subject::Terraform(name) => vec![format!("terraform.{name}")],
        Subject::Each(name) => vec![format!("each.{name}")],
        Subject::Count(name) => vec![format!("count.{name}")],
        Subject::SelfRef => vec!["self".to_owned()],
        Subject::Caller => vec!["caller".to_owned()],
    }
}

fn step_segment(step: &Step) -> String {
    match step {
        Step::Attr { name, .. } => format!(".{name}"),
        Step::Index { key, .. } => match key {
            Literal::String(key) => format!("[{}]", quote(key)),
            Literal::Number(key) => format!("[{key}]"),
            Literal::Bool(_) | Literal::Null => "[]".to_owned(),
        },
    }
}
