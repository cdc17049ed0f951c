//! From a path inside a block's value to the place in source that gave it, so that a provider's diagnostics point at
//! the user's text.
//!
//! Source: Terraform `tfdiags/contextual.go`.

use ashlar_diag::Span;
use ashlar_syntax::{Body, Expr, ExprKind};
use ashlar_value::{Path, PathStep};

use crate::evaluate_constant;

/// The place of what the path names, or of the nearest thing around it that stands in source. `None` where the body has no place.
pub fn locate(body: &Body, path: &Path) -> Option<Span> {
    let mut body = body.as_read();
    let mut steps = path.0.as_slice();
    loop {
        let (PathStep::Attr(name), rest) = steps.split_first()? else {
            return None;
        };
        if let Some(attribute) = body.attribute(name) {
            return Some(inside(&attribute.expr, rest));
        }
        let mut blocks = body.blocks_of(name);
        let (block, rest) = match rest.split_first() {
            Some((PathStep::Index(key), rest)) => {
                let position = key
                    .as_number()
                    .and_then(|number| number.to_i64())
                    .and_then(|at| usize::try_from(at).ok());
                let block = match (position, key.as_str()) {
                    (Some(at), _) => blocks.nth(at),
                    (None, Some(label)) => {
                        blocks.find(|block| block.labels.first().is_some_and(|first| *first.name == **label))
                    }
                    // The element of a set: which block it was cannot be told.
                    (None, None) => None,
                };
                (block, rest)
            }
            // All blocks of a type have no place of their own.
            None => return body.missing_item(),
            // One of several cannot be meant.
            Some(_) => (blocks.next().filter(|_| blocks.next().is_none()), rest),
        };
        match block {
            Some(block) if rest.is_empty() => return block.body.missing_item(),
            Some(block) => {
                body = block.body.as_read();
                steps = rest;
            }
            None => return body.missing_item(),
        }
    }
}

/// As deep into constructors as the path leads. What stands in parentheses is not entered.
fn inside(expr: &Expr, steps: &[PathStep]) -> Span {
    let mut expr = expr;
    for step in steps {
        let name = match step {
            PathStep::Attr(name) => Some(&**name),
            PathStep::Index(key) => key.as_str().map(|key| &**key),
        };
        let next = match (&expr.kind, step, name) {
            (ExprKind::Object { items, .. }, _, Some(name)) => {
                let mut items = items.iter();
                let found = items.find(|item| key_of(&item.key).is_none_or(|key| key == name));
                // Behind a key that is no constant nothing is looked for.
                found
                    .filter(|item| key_of(&item.key).is_some())
                    .map(|item| &item.value)
            }
            (ExprKind::JsonObject(object), _, Some(name)) => {
                let mut items = object.items.iter();
                items
                    .find(|item| &*item.name().name == name)
                    .map(|item| &item.value)
            }
            (ExprKind::Tuple { items, .. }, PathStep::Index(key), None) => key
                .as_number()
                .and_then(|number| number.to_i64())
                .and_then(|at| usize::try_from(at).ok())
                .and_then(|at| items.get(at)),
            _ => None,
        };
        match next {
            Some(next) => expr = next,
            None => break,
        }
    }
    expr.span
}

/// The name that a key means, if it is a constant text.
fn key_of(key: &ashlar_syntax::ObjectKey) -> Option<String> {
    if let Some(word) = key.keyword() {
        return Some(word.to_owned());
    }
    let (value, diags) = evaluate_constant(&key.expr);
    value
        .as_str()
        .filter(|_| !diags.has_errors())
        .map(|key| key.to_string())
}
