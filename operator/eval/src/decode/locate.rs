//! Maps a path in a decoded value back to its source range, so that a provider's diagnostics point at the
//! configuration.
//!
//! Behavior reference: Terraform `tfdiags/contextual.go`.

use ashlar_diag::Span;
use ashlar_syntax::{Body, Expr, ExprKind, ObjectKey};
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
    let mut blocks = body.blocks_of(name);
    let selection = match rest {
        [PathStep::Index(key), rest @ ..] => match key.as_str() {
            Some(key) => (
                blocks.find(|block| block.labels.first().is_some_and(|label| label.name == *key)),
                rest,
            ),
            None => (position(key).and_then(|index| blocks.nth(index)), rest),
        },
        [PathStep::Attr(_), ..] => (blocks.next().xor(blocks.next()), rest),
        [] => (None, rest),
    };
    match selection {
        (None, _) => body.missing_item(),
        (Some(block), []) => block.body.missing_item(),
        (Some(block), rest) => in_body(&block.body, rest),
    }
}

fn in_expr(expr: &Expr, path: &[PathStep]) -> Span {
    let innermost = path
        .iter()
        .try_fold(expr, |outer, step| member(outer, step).ok_or(outer));
    let (Ok(expr) | Err(expr)) = innermost;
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
        (ExprKind::Object { items, .. }, _, Some(name)) => items
            .iter()
            .map_while(|item| Some(key_equals(&item.key, name)?.then_some(&item.value)))
            .flatten()
            .next(),
        _ => None,
    }
}

/// Returns `None` unless the key is a keyword or a constant string.
fn key_equals(key: &ObjectKey, name: &str) -> Option<bool> {
    key.keyword().map(|word| word == name).or_else(|| {
        let (value, diags) = evaluate_constant(&key.expr);
        (!diags.has_errors()).then_some(&**value.as_str()? == name)
    })
}

fn position(key: &Value) -> Option<usize> {
    key.as_number()?.to_i64()?.try_into().ok()
}
