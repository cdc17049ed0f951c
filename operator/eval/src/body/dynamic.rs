//! Parses `dynamic` blocks. The decoder expands them.
//!
//! Behavior reference: HCL `ext/dynblock`.

use std::sync::Arc;

use ashlar_diag::{Diag, Diags};
use ashlar_syntax::{Attribute, Block, Body, Expr, ExprKind, Ident, PropertyKind};

use super::shape::extraneous_property;
use crate::suggest::did_you_mean;

const ARGUMENTS: [&str; 3] = ["for_each", "iterator", "labels"];

/// `labels` is supported only if the generated blocks take a label.
fn supported_arguments(is_labeled: bool) -> &'static [&'static str] {
    if is_labeled { &ARGUMENTS } else { &ARGUMENTS[..2] }
}

/// A `dynamic` block, read but not expanded.
pub(crate) struct DynamicBlock<'b> {
    /// The type of the generated blocks.
    pub(crate) kind: &'b Ident,
    pub(crate) block: &'b Block,
    pub(crate) for_each: &'b Expr,
    /// The name that is bound to the current element.
    pub(crate) iterator: Arc<str>,
    /// The elements of `labels_expr`.
    pub(crate) labels: Option<&'b [Expr]>,
    pub(crate) labels_expr: Option<&'b Expr>,
    /// The body of each generated block.
    pub(crate) content: &'b Body,
}

impl<'b> DynamicBlock<'b> {
    /// Returns `None` unless this is a valid `dynamic` block. `is_labeled` returns whether a block type takes a label.
    pub(crate) fn read(block: &'b Block, is_labeled: impl Fn(&str) -> bool) -> (Option<Self>, Diags) {
        let mut diags = Diags::new();
        let [kind] = &*block.labels else {
            return (None, diags);
        };
        if &*block.kind.name != "dynamic" {
            return (None, diags);
        }
        let arguments = supported_arguments(is_labeled(&kind.name));
        let body = interpret_dynamic(&block.body, arguments);
        diags.extend(body.faults.iter().cloned());
        let missing_span = body.missing_item().unwrap_or(block.open);
        for attribute in &body.attributes {
            let name = &attribute.name;
            if !arguments.contains(&&*name.name) {
                let unset = arguments.iter().filter(|known| body.attribute(known).is_none());
                let suggestion = did_you_mean(&name.name, unset.copied());
                let detail = format!(
                    "This dynamic block supports the arguments {}, but not {:?}.{suggestion}",
                    arguments.join(", "),
                    &*name.name
                );
                diags.push(Diag::error("Unsupported argument", detail).at(name.span));
            }
        }
        let for_each = body.attribute("for_each");
        if for_each.is_none() {
            let detail = "A dynamic block requires a for_each argument with the collection to iterate over.";
            diags.push(Diag::error("Missing required argument", detail).at(missing_span));
        }
        if arguments.contains(&"labels") && body.attribute("labels").is_none() {
            let detail = format!(
                "Blocks of type {:?} require a label. Set the labels argument of the dynamic block.",
                &*kind.name
            );
            diags.push(Diag::error("Missing required argument", detail).at(missing_span));
        }
        for other in body.blocks.iter().filter(|other| &*other.kind.name != "content") {
            let detail = "A dynamic block can contain only a content block. Move this block into it.";
            diags.push(Diag::error("Unsupported block type", detail).at(other.kind.span));
        }
        for content in body.blocks_of("content") {
            if let Some(label) = content.labels.first() {
                let detail = "A content block cannot have labels. Set the labels argument of the \
                    dynamic block instead.";
                diags.push(
                    Diag::error("Extraneous label for content", detail)
                        .at(label.span)
                        .with_context(content.kind.span.to(content.open)),
                );
            }
        }
        // As in HCL, the arguments are not checked if the structure of the block is invalid.
        let Some(for_each) = for_each.filter(|_| !diags.has_errors()) else {
            return (None, diags);
        };
        let iterator = match body.attribute("iterator") {
            Some(attribute) => iterator_name(attribute, &mut diags),
            None => Some(kind.name.clone()),
        };
        let labels_expr = body
            .attribute("labels")
            .filter(|_| arguments.contains(&"labels"))
            .map(|attribute| &attribute.expr);
        let labels = labels_expr.and_then(|expr| match &expr.kind {
            ExprKind::Tuple { items, .. } => Some(&**items),
            _ => {
                let detail = "The labels argument must be a list in square brackets.";
                diags.push(Diag::error("Invalid expression", detail).at(expr.span));
                None
            }
        });
        let mut contents = body.blocks_of("content");
        let content = contents.next();
        if content.is_none() {
            let detail = "Add a content block with the arguments to repeat for each element.";
            diags.push(Diag::error("Missing dynamic content block", detail).at(missing_span));
        }
        if let Some(extra) = contents.next() {
            let detail = "A dynamic block can contain only one content block.";
            diags.push(Diag::error("Extraneous dynamic content block", detail).at(extra.header()));
        }
        let dynamic = match (iterator, content) {
            (Some(iterator), Some(content)) if !diags.has_errors() => Some(DynamicBlock {
                kind,
                block,
                for_each: &for_each.expr,
                iterator,
                labels,
                labels_expr,
                content: &content.body,
            }),
            _ => None,
        };
        (dynamic, diags)
    }
}

/// Classifies the properties of a JSON body as arguments or blocks.
fn interpret_dynamic<'b>(body: &'b Body, arguments: &[&str]) -> &'b Body {
    body.decode_once(|unread| {
        let reading = unread.decode(|name| match name {
            "content" => Some(PropertyKind::Blocks(&[])),
            name => arguments.contains(&name).then_some(PropertyKind::Argument),
        });
        let unwanted = reading
            .rest
            .properties()
            .map(|property| extraneous_property(property, arguments.iter().copied()));
        Body {
            attributes: reading.attributes,
            blocks: reading.blocks,
            faults: reading.faults.into_iter().chain(unwanted).collect(),
            ..Body::default()
        }
    })
}

fn iterator_name(attribute: &Attribute, diags: &mut Diags) -> Option<Arc<str>> {
    match attribute.expr.as_traversal() {
        Some(traversal) if traversal.steps.is_empty() => Some(traversal.root.name),
        Some(traversal) => {
            let detail =
                "Expected a plain name, as in iterator = item, but found an attribute or index after it.";
            diags.push(Diag::error("Invalid dynamic iterator name", detail).at(traversal.span()));
            None
        }
        None => {
            let detail = "Expected a plain, unquoted name, as in iterator = item.";
            diags.push(Diag::error("Invalid expression", detail).at(attribute.expr.span));
            None
        }
    }
}
