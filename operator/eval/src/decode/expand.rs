//! Collects the nested blocks of a body, expanding `dynamic` blocks.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_diag::{Diag, Diags};
use ashlar_syntax::{Block, Expr};
use ashlar_value::{Marks, Value, ops};

use super::{BodyContext, ChildBlock, Decoder};
use crate::body::{
    content::{BlockItem, BodyContent},
    dynamic::DynamicBlock,
};
use crate::expr::{resolve::Frame, string_conversion::StringConversion};

/// The approximate memory for the iterator and the object of one generated block, excluding its arguments.
const GENERATED_BLOCK_BYTES: u64 = 2048;

impl Decoder<'_> {
    /// Returns the static and generated nested blocks by type, in source order.
    pub(super) fn children<'b>(
        &self,
        context: &BodyContext<'_>,
        content: &BodyContent<'b>,
        diags: &mut Diags,
    ) -> BTreeMap<Arc<str>, Vec<ChildBlock<'b>>> {
        let mut children: BTreeMap<Arc<str>, Vec<ChildBlock<'b>>> = BTreeMap::new();
        if content.blocks.is_empty() {
            return children;
        }
        let context = &self.for_nested_blocks(context);
        for item in &content.blocks {
            let blocks = children.entry(item.kind().name.clone()).or_default();
            match item {
                BlockItem::Block(block) => blocks.push(static_child(block, context)),
                BlockItem::Dynamic(dynamic) => self.expand(dynamic, context, blocks, diags),
            }
        }
        children
    }

    /// Marks the iterator of a generated block that is not marked as a whole. Terraform does not, and so reveals the elements
    /// of a sensitive `for_each` that nested blocks use.
    fn for_nested_blocks<'b>(&self, context: &BodyContext<'b>) -> BodyContext<'b> {
        let mut locals = context.locals.clone();
        if let Some((_, iterator)) = locals.last_mut()
            && !context.marks.is_empty()
            && !self.marks_whole_blocks()
        {
            *iterator = iterator.clone().with_marks(context.marks);
        }
        BodyContext { locals, ..*context }
    }

    fn expand<'b>(
        &self,
        dynamic: &DynamicBlock<'b>,
        context: &BodyContext<'_>,
        blocks: &mut Vec<ChildBlock<'b>>,
        diags: &mut Diags,
    ) {
        if !check_label_count(dynamic, diags) {
            return;
        }
        let each = match &self.eval {
            Some(eval) => eval.try_expr(dynamic.for_each, &Frame::with_locals(&context.locals), diags),
            None => Some(Value::dynamic()),
        };
        let Some(each) = each else { return };
        let (each, marks) = each.unmark();
        let _redaction = self.eval.as_ref().map(|eval| eval.redact(marks));
        let invalid =
            |reason: String| Diag::error("Invalid dynamic for_each value", reason).at(dynamic.for_each.span);
        let ty = each.ty();
        if ty.is_primitive() {
            let detail = format!(
                "The for_each value must be a collection, not a {}.",
                ty.friendly_name()
            );
            return diags.push(invalid(detail));
        }
        if each.is_null() {
            let detail =
                "A dynamic block cannot iterate over null. Use an empty collection to generate no blocks.";
            return diags.push(invalid(detail.to_owned()));
        }
        let count = each
            .as_items()
            .map(<[Value]>::len)
            .or(each.as_entries().map(BTreeMap::len));
        let bytes = count.unwrap_or(1) as u64 * GENERATED_BLOCK_BYTES;
        if let Some(eval) = &self.eval
            && !eval.grow_block(bytes, dynamic.for_each.span, diags)
        {
            return;
        }
        let unknown = !each.is_known();
        let elements: Vec<(Value, Value)> = if unknown {
            vec![(Value::dynamic(), Value::dynamic())]
        } else {
            ops::elements(&each).collect()
        };
        for (key, value) in elements {
            let mut locals = context.locals.clone();
            locals.push((
                dynamic.iterator.clone(),
                Value::object([("key", key), ("value", value)]),
            ));
            let label = match dynamic.labels.unwrap_or_default().first() {
                Some(expr) => match self.evaluate_label(expr, &locals, diags) {
                    Some(label) => Some(label),
                    None => continue,
                },
                None => None,
            };
            blocks.push(ChildBlock {
                context: BodyContext {
                    body: dynamic.content,
                    missing_span: dynamic.content.missing_item(),
                    locals,
                    marks,
                    unknown: unknown || context.unknown,
                },
                header: dynamic.block.header(),
                label,
                has_unknown_count: unknown,
            });
        }
    }

    fn evaluate_label(
        &self,
        expr: &Expr,
        locals: &[(Arc<str>, Value)],
        diags: &mut Diags,
    ) -> Option<Arc<str>> {
        let Some(eval) = &self.eval else {
            return Some("".into());
        };
        let value = eval.try_expr(expr, &Frame::with_locals(locals), diags)?;
        let invalid = |reason| Diag::error("Invalid dynamic block label", reason).at(expr.span);
        label_text(&value)
            .map_err(|reason| diags.push(invalid(reason)))
            .ok()
    }
}

fn static_child<'b>(block: &'b Block, context: &BodyContext<'_>) -> ChildBlock<'b> {
    ChildBlock {
        context: BodyContext {
            body: &block.body,
            missing_span: block.body.missing_item().or(Some(block.open)),
            locals: context.locals.clone(),
            marks: Marks::NONE,
            unknown: context.unknown,
        },
        header: block.header(),
        label: block.labels.first().map(|label| label.name.clone()),
        has_unknown_count: false,
    }
}

/// Checks that the `labels` argument, if it is set, has exactly one element.
fn check_label_count(dynamic: &DynamicBlock<'_>, diags: &mut Diags) -> bool {
    let (Some(labels), Some(expr)) = (dynamic.labels, dynamic.labels_expr) else {
        return true;
    };
    let detail = format!(
        "Blocks of type {:?} require exactly one label.",
        &*dynamic.kind.name
    );
    diags.push(match labels {
        [_] => return true,
        [_, extra, ..] => Diag::error("Extraneous dynamic block label", detail).at(extra.span),
        [] => Diag::error("Insufficient dynamic block labels", detail).at(expr.span),
    });
    false
}

fn label_text(value: &Value) -> Result<Arc<str>, String> {
    match StringConversion::of(value) {
        StringConversion::Known(name) if value.marks().is_empty() => Ok(name),
        StringConversion::Known(_) => Err("A label cannot be sensitive or ephemeral.".to_owned()),
        StringConversion::Unknown => Err(
            "A block label must be known during planning, but this value is unknown until apply.".to_owned(),
        ),
        StringConversion::Null => Err("A label cannot be null.".to_owned()),
        StringConversion::Invalid(reason) => Err(format!("A block label must be a string: {reason}.")),
    }
}
