//! Maps a path in a decoded value back to its source range, so that a provider's diagnostics point at the
//! configuration.
//!
//! Behavior reference: Terraform `tfdiags/contextual.go`.

use ashlar_diag::Span;
use ashlar_syntax::{Block, Body, Expr, ExprKind, ObjectKey};
use ashlar_value::{Path, PathStep, Value};

use crate::expr::evaluate_constant;

/// Returns the source range of the item at `path`, or of the nearest enclosing item in the source. Returns `None` if
/// the body has no range or the path does not start with an attribute.
pub fn locate(body: &Body, path: &Path) -> Option<Span> {
    in_body(body, &path.0)
}

fn in_body(body: &Body, path: &[PathStep]) -> Option<Span> {
    let [PathStep::Attr(name), rest @ ..] = path else {
        return None;
    };

    let body = body.decoded();
    if let Some(argument) = body.attribute(name) {
        return Some(in_expr(&argument.expr, rest));
    }

    let (block, rest) = select_block(body.blocks_of(name), rest);
    match (block, rest) {
        (None, _) => body.missing_item(),
        (Some(block), []) => block.body.missing_item(),
        (Some(block), rest) => in_body(&block.body, rest),
    }
}

/// Selects one of the blocks of a type, and returns it with the part of the path that applies inside it.
fn select_block<'b, 'p>(
    mut blocks: impl Iterator<Item = &'b Block>,
    path: &'p [PathStep],
) -> (Option<&'b Block>, &'p [PathStep]) {
    match path {
        [PathStep::Index(key), rest @ ..] => {
            let block = match key.as_str() {
                Some(key) => {
                    blocks.find(|block| block.labels.first().is_some_and(|label| label.name == *key))
                }
                None => position(key).and_then(|index| blocks.nth(index)),
            };
            (block, rest)
        }
        // Without a key, the block must be the only one.
        [PathStep::Attr(_), ..] => match (blocks.next(), blocks.next()) {
            (Some(only), None) => (Some(only), path),
            _ => (None, path),
        },
        [] => (None, path),
    }
}

/// Follows the path through nested tuple and object constructors, and returns the range of the last item that it
/// reaches.
fn in_expr(mut expr: &Expr, path: &[PathStep]) -> Span {
    for step in path {
        match member(expr, step) {
            Some(inner) => expr = inner,
            None => break,
        }
    }
    expr.span
}

/// The item of a tuple or object constructor that a step selects.
fn member<'e>(expr: &'e Expr, step: &PathStep) -> Option<&'e Expr> {
    let name = match step {
        PathStep::Attr(name) => Some(&**name),
        PathStep::Index(key) => key.as_str().map(|name| &**name),
    };

    match (&expr.kind, step, name) {
        (ExprKind::Tuple { items, .. }, PathStep::Index(key), _) => items.get(position(key)?),
        (ExprKind::JsonObject(object), _, Some(name)) => {
            Some(&object.items.iter().find(|item| &*item.name().name == name)?.value)
        }
        (ExprKind::Object { items, .. }, _, Some(name)) => {
            // The search ends at a computed key, which could be the wanted one.
            for item in items {
                if key_equals(&item.key, name)? {
                    return Some(&item.value);
                }
            }
            None
        }
        _ => None,
    }
}

/// Whether the key equals `name`. Returns `None` if the key is computed, that is, neither a keyword nor a constant
/// string.
fn key_equals(key: &ObjectKey, name: &str) -> Option<bool> {
    if let Some(word) = key.keyword() {
        return Some(word == name);
    }

    let (value, diags) = evaluate_constant(&key.expr);
    if diags.has_errors() {
        return None;
    }
    Some(&**value.as_str()? == name)
}

fn position(key: &Value) -> Option<usize> {
    key.as_number()?.to_i64()?.try_into().ok()
}
