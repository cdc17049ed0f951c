//! Finds the items of a file that enclose a source range.
//!
//! The parent module compares the result with the paths in `features`, to find the feature that caused an error. For
//! the argument `type` in `output "a"`, the path is `["output", "a", "type"]`.

use std::sync::Arc;

use ashlar_diag::Span;
use ashlar_syntax::{Body, Expr, ExprKind};

/// The block types, labels and argument name that lead to `span`. In JSON, all of them are property names.
pub(super) fn path_to(mut body: &Body, span: Span) -> Vec<Arc<str>> {
    let encloses = |outer: Span| outer.start <= span.start && span.end <= outer.end;
    let mut path = Vec::new();

    while let Some(block) = body
        .blocks
        .iter()
        .find(|block| encloses(block.kind.span.to(block.close)))
    {
        path.push(block.kind.name.clone());
        path.extend(block.labels.iter().map(|label| label.name.clone()));
        body = &block.body;
    }

    let properties = body.unread.iter().flat_map(|json| json.properties());
    let argument = body
        .attributes
        .iter()
        .chain(properties)
        .find(|argument| encloses(argument.span));
    path.extend(argument.map(|argument| argument.name.name.clone()));

    // In JSON, nested blocks are still unread objects and arrays inside the argument.
    let mut value = argument.map(|argument| &argument.expr);
    while let Some(Expr { kind, .. }) = value {
        value = match kind {
            ExprKind::Tuple { items, .. } => items.iter().find(|item| encloses(item.span)),
            ExprKind::JsonObject(object) => {
                let item = object
                    .items
                    .iter()
                    .find(|item| encloses(item.key.span.to(item.value.span)));
                path.extend(item.map(|item| item.name().name));
                item.map(|item| &item.value)
            }
            _ => None,
        };
    }
    path
}
