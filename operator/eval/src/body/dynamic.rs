//! Parses `dynamic` blocks. The decoder expands them.
//!
//! Behavior reference: HCL `ext/dynblock`.

use std::sync::Arc;

use ashlar_diag::{Diag, Diags, Span};
use ashlar_syntax::{Attribute, Block, Body, Expr, ExprKind, Ident, PropertyKind};

use super::shape::extraneous_property;
use crate::suggest::did_you_mean;

/// The arguments of a `dynamic` block that generates blocks without a label.
const ARGUMENTS: &[&str] = &["for_each", "iterator"];
/// The arguments of a `dynamic` block that generates blocks with a label.
const LABELED_ARGUMENTS: &[&str] = &["for_each", "iterator", "labels"];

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

        let arguments = if is_labeled(&kind.name) {
            LABELED_ARGUMENTS
        } else {
            ARGUMENTS
        };
        let body = interpret_dynamic(&block.body, arguments);
        diags.extend(body.faults.iter().cloned());
        let missing_span = body.missing_item().unwrap_or(block.open);
        check_arguments(body, kind, arguments, missing_span, &mut diags);
        check_nested_blocks(body, &mut diags);

        // As in HCL, the values of the arguments are not checked if the structure of the block is invalid.
        if diags.has_errors() {
            return (None, diags);
        }
        let Some(for_each) = body.attribute("for_each") else {
            return (None, diags);
        };

        let iterator = match body.attribute("iterator") {
            Some(attribute) => iterator_name(attribute, &mut diags),
            None => Some(kind.name.clone()),
        };
        let labels_expr = body.attribute("labels").map(|attribute| &attribute.expr);
        let labels = labels_expr.and_then(|expr| label_list(expr, &mut diags));
        let content = content_block(body, missing_span, &mut diags);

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

/// Reports unsupported and missing arguments. `kind` is the type of the generated blocks.
fn check_arguments(body: &Body, kind: &Ident, arguments: &[&str], missing_span: Span, diags: &mut Diags) {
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

    if body.attribute("for_each").is_none() {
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
}

/// Reports every nested block other than a `content` block without labels.
fn check_nested_blocks(body: &Body, diags: &mut Diags) {
    for other in body.blocks.iter().filter(|other| &*other.kind.name != "content") {
        let detail = "A dynamic block can contain only a content block. Move this block into it.";
        diags.push(Diag::error("Unsupported block type", detail).at(other.kind.span));
    }

    for content in body.blocks_of("content") {
        if let Some(label) = content.labels.first() {
            let detail = "A content block cannot have labels. Set the labels argument of the \
                          dynamic block instead.";
            let error = Diag::error("Extraneous label for content", detail).at(label.span);
            diags.push(error.with_context(content.kind.span.to(content.open)));
        }
    }
}

/// The elements of the `labels` argument.
fn label_list<'b>(labels: &'b Expr, diags: &mut Diags) -> Option<&'b [Expr]> {
    let ExprKind::Tuple { items, .. } = &labels.kind else {
        let detail = "The labels argument must be a list in square brackets.";
        diags.push(Diag::error("Invalid expression", detail).at(labels.span));
        return None;
    };
    Some(items)
}

/// Returns the first `content` block, and reports an error unless there is exactly one.
fn content_block<'b>(body: &'b Body, missing_span: Span, diags: &mut Diags) -> Option<&'b Block> {
    let mut contents = body.blocks_of("content");
    let Some(content) = contents.next() else {
        let detail = "Add a content block with the arguments to repeat for each element.";
        diags.push(Diag::error("Missing dynamic content block", detail).at(missing_span));
        return None;
    };

    if let Some(extra) = contents.next() {
        let detail = "A dynamic block can contain only one content block.";
        diags.push(Diag::error("Extraneous dynamic content block", detail).at(extra.header()));
    }
    Some(content)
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
