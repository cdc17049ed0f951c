//! Collects the nested blocks of a body, expanding `dynamic` blocks.
//!
//! A `dynamic` block generates one block for each element of its `for_each`, in which the *iterator* names that
//! element. If `for_each` is unknown, so is the number of blocks. One *placeholder* block then stands for all of them,
//! so that the structure of the content is still checked.
//!
//! The *marks* of a value flag it as sensitive or ephemeral. Those of `for_each` must reach the generated blocks.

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

    /// Returns the context that the nested blocks of a body inherit.
    ///
    /// The iterator of a `dynamic` block holds an element without the marks of the `for_each` value. Those marks go to
    /// the body's own arguments. If [`Decoder::marks_whole_blocks`] is true, they also go to the whole body, which
    /// covers its nested blocks. If it is false, this function adds the marks to the iterator that the nested blocks
    /// see.
    ///
    /// Terraform omits this step. It therefore reveals an element of a sensitive `for_each` if a nested block uses it.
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

    /// Adds one block for each element of `for_each`, or a single placeholder if it is unknown.
    fn expand<'b>(
        &self,
        dynamic: &DynamicBlock<'b>,
        context: &BodyContext<'_>,
        blocks: &mut Vec<ChildBlock<'b>>,
        diags: &mut Diags,
    ) {
        if let Some(error) = label_count_error(dynamic) {
            diags.push(error);
            return;
        }
        let Some(collection) = self.collection(dynamic.for_each, context, diags) else {
            return;
        };

        let (collection, marks) = collection.unmark();
        let has_unknown_count = !collection.is_known();
        let placeholder = has_unknown_count.then(|| (Value::dynamic(), Value::dynamic()));
        let names = ["key", "value"].map(Arc::from);

        let child = |(key, value)| {
            let element = Value::shared_object(names.iter().zip([key, value]));
            let iterator = (dynamic.iterator.clone(), element);
            let context = BodyContext {
                body: dynamic.content,
                missing_span: dynamic.content.missing_item(),
                locals: context.locals.iter().cloned().chain([iterator]).collect(),
                marks,
                unknown: context.unknown || has_unknown_count,
            };
            let label = match dynamic.labels {
                Some([label]) => Some(self.label(label, &context, diags)?),
                _ => None,
            };
            Some(ChildBlock {
                context,
                header: dynamic.block.header(),
                label,
                has_unknown_count,
            })
        };
        blocks.extend(ops::elements(&collection).chain(placeholder).filter_map(child));
    }

    /// Evaluates `for_each`. The generated blocks count against the evaluation's memory limit before they are
    /// allocated.
    fn collection(&self, for_each: &Expr, context: &BodyContext<'_>, diags: &mut Diags) -> Option<Value> {
        let Some(eval) = &self.eval else {
            return Some(Value::dynamic());
        };
        let value = eval.try_expr(for_each, &Frame::with_locals(&context.locals), diags)?;

        match block_count(&value) {
            Ok(count) => {
                let bytes = GENERATED_BLOCK_BYTES.saturating_mul(count as u64);
                eval.grow_block(bytes, for_each.span, diags).then_some(value)
            }
            Err(detail) => {
                diags.push(Diag::error("Invalid dynamic for_each value", detail).at(for_each.span));
                None
            }
        }
    }

    fn label(&self, expr: &Expr, context: &BodyContext<'_>, diags: &mut Diags) -> Option<Arc<str>> {
        let Some(eval) = &self.eval else {
            return Some("".into());
        };

        let _redaction = eval.redact(context.marks);
        let value = eval.try_expr(expr, &Frame::with_locals(&context.locals), diags)?;
        match label_text(&value) {
            Ok(label) => Some(label),
            Err(detail) => {
                diags.push(Diag::error("Invalid dynamic block label", detail).at(expr.span));
                None
            }
        }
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

/// The number of blocks that a `for_each` value generates, or the reason that it is invalid.
fn block_count(value: &Value) -> Result<usize, String> {
    const NULL: &str =
        "A dynamic block cannot iterate over null. Use an empty collection to generate no blocks.";
    match (value.as_items(), value.as_entries()) {
        (Some(items), _) => Ok(items.len()),
        (_, Some(entries)) => Ok(entries.len()),
        _ if value.ty().is_primitive() => Err(format!(
            "The for_each value must be a collection, not a {}.",
            value.ty()
        )),
        _ if value.is_null() => Err(NULL.to_owned()),
        // An unknown collection generates one placeholder.
        _ => Ok(1),
    }
}

fn label_count_error(dynamic: &DynamicBlock<'_>) -> Option<Diag> {
    let (summary, subject) = match dynamic.labels? {
        [] => ("Insufficient dynamic block labels", dynamic.labels_expr?),
        [_] => return None,
        [_, second, ..] => ("Extraneous dynamic block label", second),
    };

    let detail = format!(
        "Set labels to a list of one element, the key of each generated {:?} block.",
        dynamic.kind.name
    );
    Some(Diag::error(summary, detail).at(subject.span))
}
