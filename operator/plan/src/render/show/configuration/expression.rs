//! The JSON form of an expression: its constant value and its references, but not its source text.
//!
//! Behavior reference: Terraform `internal/command/jsonconfig/expression.go`.

use ashlar_eval::{Reference, Subject, block_attributes, evaluate_constant, quote, references, static_items};
use ashlar_syntax::{Body, Expr, Literal, Step};
use ashlar_value::{
    Value,
    schema::{Block, Nesting},
};
use serde_json::{Value as Json, json};

use super::super::tree;

pub(super) fn expression(expr: &Expr) -> Json {
    // Errors are ignored, because a failing subexpression evaluates to an unknown value. The whole expression still has
    // a constant value if it does not need that subexpression.
    let (value, _) = evaluate_constant(expr);
    let (references, _) = references(expr);
    expression_json(&value, &references)
}

fn expression_json(value: &Value, references: &[Reference<'_>]) -> Json {
    let mut out = json!({});
    if value.is_wholly_known() {
        out["constant_value"] = tree::known(value).unwrap_or(Json::Null);
    }
    let addresses: Vec<Json> = references.iter().flat_map(prefixes).map(Json::from).collect();
    if !addresses.is_empty() {
        out["references"] = addresses.into();
    }
    out
}

/// Converts the arguments and nested blocks that the schema defines. `dynamic` blocks are omitted.
pub(super) fn arguments(body: &Body, schema: &Block) -> Json {
    let (attributes, blocks) = static_items(body, schema);
    let plain = attributes
        .iter()
        .map(|attribute| (attribute.name.name.to_string(), expression(&attribute.expr)));
    let in_block_syntax = block_attributes(body, schema).into_iter().map(|attribute| {
        let json = expression_json(&attribute.value, &attribute.references);
        (attribute.name.to_string(), json)
    });

    let nested = schema.blocks.iter().filter_map(|(name, nested)| {
        let group: Vec<_> = blocks.iter().filter(|block| block.kind.name == *name).collect();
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

/// Splits the address of the referenced object into segments, such as `aws_instance.web` and `[0]`. The JSON lists one
/// prefix for each segment in `references`. A missing instance key becomes an empty segment.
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
