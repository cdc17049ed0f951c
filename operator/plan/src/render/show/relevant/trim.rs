//! Truncates a reference to the steps that the resource's schema defines.
//!
//! A *step* is one attribute access or index after the resource's address, such as `.tags` or `[0]`.
//!
//! Behavior reference: Terraform `internal/lang/globalref/validate.go`.

use std::borrow::Cow;

use ashlar_syntax::{Literal, Step};
use ashlar_value::{
    Number, Type,
    schema::{Block, Nesting},
};
use serde_json::Value as Json;

/// Returns the longest valid prefix of `steps`, as JSON keys.
pub(super) fn valid_prefix(schema: &Block, steps: &[Step]) -> Vec<Json> {
    let root = outline(schema, steps);

    let mut ty = &root;
    let mut keys = Vec::new();
    for step in steps {
        let Some((key, inner)) = enter(ty, step) else {
            break;
        };
        keys.push(key);
        ty = inner;
    }
    keys
}

/// Interprets a step as an attribute name or map key.
pub(super) fn name(step: &Step) -> Option<Cow<'_, str>> {
    match step {
        Step::Attr { name, .. } => Some(Cow::Borrowed(name)),
        Step::Index { key, .. } => match key {
            Literal::String(text) => Some(Cow::Borrowed(text)),
            Literal::Number(text) => Some(Cow::Owned(Number::parse(text)?.to_string())),
            Literal::Bool(value) => Some(Cow::Borrowed(if *value { "true" } else { "false" })),
            Literal::Null => None,
        },
    }
}

/// Interprets a step as a list index.
fn position(step: &Step) -> Option<Number> {
    match step {
        Step::Attr { name, .. }
        | Step::Index {
            key: Literal::Number(name) | Literal::String(name),
            ..
        } => Number::parse(name),
        Step::Index { .. } => None,
    }
}

/// Returns the block's type, restricted to the fields that `steps` mention. Unlike in [`Block::ty`], a collection of
/// blocks keeps its structure when it contains dynamic attributes.
fn outline(schema: &Block, steps: &[Step]) -> Type {
    let mentioned = |field: &str| steps.iter().filter_map(name).any(|name| name == field);
    let attributes = schema
        .attributes
        .iter()
        .filter(|(field, _)| mentioned(field))
        .map(|(field, attribute)| (field.clone(), attribute.ty()));
    let blocks = schema
        .blocks
        .iter()
        .filter(|(field, _)| mentioned(field))
        .map(|(field, nested)| {
            let object = outline(&nested.block, steps);
            let ty = match nested.nesting {
                Nesting::Single | Nesting::Group => object,
                Nesting::List => Type::list(object),
                Nesting::Set => Type::set(object),
                Nesting::Map => Type::map(object),
            };
            (field.clone(), ty)
        });
    Type::object(attributes.chain(blocks))
}

/// Returns the JSON key of a step and the type that the step selects, or `None` if the step is not valid for `ty`.
fn enter<'t>(ty: &'t Type, step: &Step) -> Option<(Json, &'t Type)> {
    let key = match ty {
        Type::List(_) | Type::Tuple(_) => number(&position(step)?)?,
        _ => name(step)?.into(),
    };
    let inner = match ty {
        Type::List(element) | Type::Map(element) => &**element,
        Type::Object(object) => &object.get(key.as_str()?)?.ty,
        Type::Tuple(items) => items.get(usize::try_from(key.as_u64()?).ok()?)?,
        _ => return None,
    };
    Some((key, inner))
}

fn number(number: &Number) -> Option<Json> {
    number.to_string().parse().ok().map(Json::Number)
}

#[cfg(test)]
mod tests {
    use ashlar_diag::Sources;
    use ashlar_syntax::parse_traversal;

    use super::*;
    use crate::render::text::sample;

    /// Asserts the valid prefix of the steps that follow the first name in `text`.
    fn check(text: &str, expected: &str) {
        let mut sources = Sources::new();
        let file = sources.add("t", text);
        let (traversal, diags) = parse_traversal(&sources, file);
        assert!(!diags.has_errors(), "{diags}");
        let steps = traversal.map(|traversal| traversal.steps).unwrap_or_default();
        assert_eq!(
            Json::Array(valid_prefix(&sample::block(), &steps)).to_string(),
            expected
        );
    }

    #[test]
    fn steps_are_truncated_to_the_schema() {
        check("r", "[]");
        check("r.name", r#"["name"]"#);
        check(r#"r["name"]"#, r#"["name"]"#);
        check("r.name.more[0]", r#"["name"]"#);
        check("r.none.more", "[]");
        check("r.parts[1]", r#"["parts",1]"#);
        check(r#"r.parts["1"].x"#, r#"["parts",1]"#);
        check("r.parts.key", r#"["parts"]"#);
        check("r.labels.key", r#"["labels","key"]"#);
        check("r.labels[7]", r#"["labels","7"]"#);
        check("r.origin.depth", r#"["origin","depth"]"#);
        check("r.origin.none", r#"["origin"]"#);
        check("r.rule[0].port", r#"["rule",0,"port"]"#);
        check("r.rule.port", r#"["rule"]"#);
    }
}
