//! Maps a path in a decoded value back to its source range, so that a provider's diagnostics point at the
//! configuration.
//!
//! Behavior reference: Terraform `tfdiags/contextual.go`.

use ashlar_diag::Span;
use ashlar_syntax::{Body, Expr, ExprKind};
use ashlar_value::{Path, PathStep, Value};

use crate::expr::evaluate_constant;

/// Returns the source range of the item at `path`, or of the nearest enclosing item in the source. Returns `None` if
/// the body has no range or the path does not start with an attribute.
pub fn locate(body: &Body, path: &Path) -> Option<Span> {
    let mut body = body.decoded();
    let mut steps = path.0.as_slice();
    loop {
        let (PathStep::Attr(name), rest) = steps.split_first()? else {
            return None;
        };
        if let Some(attribute) = body.attribute(name) {
            return Some(locate_in_expr(&attribute.expr, rest));
        }
        let mut blocks = body.blocks_of(name);
        let (block, rest) = match rest.split_first() {
            Some((PathStep::Index(key), rest)) => {
                let block = match (position(key), key.as_str()) {
                    (Some(index), _) => blocks.nth(index),
                    (None, Some(label)) => {
                        blocks.find(|block| block.labels.first().is_some_and(|first| *first.name == **label))
                    }
                    // A set element cannot be traced back to one block.
                    (None, None) => None,
                };
                (block, rest)
            }
            // The blocks of one type have no common range.
            None => return body.missing_item(),
            // A path without an index is unambiguous only if there is one block.
            Some(_) => (blocks.next().filter(|_| blocks.next().is_none()), rest),
        };
        match block {
            Some(block) if rest.is_empty() => return block.body.missing_item(),
            Some(block) => {
                body = block.body.decoded();
                steps = rest;
            }
            None => return body.missing_item(),
        }
    }
}

fn position(key: &Value) -> Option<usize> {
    key.as_number()?.to_i64()?.try_into().ok()
}

/// Follows the path into tuple and object constructors as far as possible. It does not enter parentheses.
fn locate_in_expr(expr: &Expr, steps: &[PathStep]) -> Span {
    let mut expr = expr;
    for step in steps {
        let name = match step {
            PathStep::Attr(name) => Some(&**name),
            PathStep::Index(key) => key.as_str().map(|key| &**key),
        };
        let next = match (&expr.kind, step, name) {
            (ExprKind::Object { items, .. }, _, Some(name)) => {
                let mut items = items.iter();
                let candidate = items.find(|item| constant_key(&item.key).is_none_or(|key| key == name));
                // The search stops at the first key that is not a constant.
                candidate
                    .filter(|item| constant_key(&item.key).is_some())
                    .map(|item| &item.value)
            }
            (ExprKind::JsonObject(object), _, Some(name)) => {
                let mut items = object.items.iter();
                items
                    .find(|item| &*item.name().name == name)
                    .map(|item| &item.value)
            }
            (ExprKind::Tuple { items, .. }, PathStep::Index(key), None) => {
                position(key).and_then(|index| items.get(index))
            }
            _ => None,
        };
        match next {
            Some(next) => expr = next,
            None => break,
        }
    }
    expr.span
}

/// Returns the key if it is a keyword or a constant string.
fn constant_key(key: &ashlar_syntax::ObjectKey) -> Option<String> {
    if let Some(word) = key.keyword() {
        return Some(word.to_owned());
    }
    let (value, diags) = evaluate_constant(&key.expr);
    value
        .as_str()
        .filter(|_| !diags.has_errors())
        .map(|key| key.to_string())
}
