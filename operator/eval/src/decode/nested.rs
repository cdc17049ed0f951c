//! Combines the nested blocks of one type into a value, according to their nesting mode.

use std::collections::BTreeMap;

use ashlar_diag::{Diag, Diags, Span};
use ashlar_syntax::Body;
use ashlar_value::{
    Value, convert,
    schema::{self, NestedBlock, Nesting},
};

use super::{BodyContext, ChildBlock, Decoder};
use crate::body::{content::BodyContent, schemas::nested_schema};
use crate::types::defaults::unify_items;

impl Decoder<'_> {
    pub(super) fn decode_nested(
        &self,
        name: &str,
        blocks: &[ChildBlock<'_>],
        nested: &NestedBlock,
        content: &BodyContent<'_>,
        diags: &mut Diags,
    ) -> Value {
        if nested.nesting.is_one() {
            diags.extend(count_error(name, blocks, nested, content.missing_span));
        }
        match (nested.nesting, blocks) {
            (Nesting::Single | Nesting::Group, [block, ..]) => {
                self.decode_body(&block.context, &nested.block, diags)
            }
            (Nesting::Single, []) => Value::null(nested.block.ty()),
            // An omitted group is decoded like an empty block, except that nothing in it is required.
            (Nesting::Group, []) => self.decode_body(
                &BodyContext::top_level(&Body::default()),
                &nested.block,
                &mut Diags::new(),
            ),
            (Nesting::Map, _) => self.decode_map(name, blocks, nested, diags),
            (Nesting::List | Nesting::Set, _) => self.decode_sequence(name, blocks, nested, content, diags),
        }
    }

    fn decode_sequence(
        &self,
        name: &str,
        blocks: &[ChildBlock<'_>],
        nested: &NestedBlock,
        content: &BodyContent<'_>,
        diags: &mut Diags,
    ) -> Value {
        let mut items = Vec::with_capacity(blocks.len());
        for block in blocks {
            items.push(self.decode_body(&block.context, &nested.block, diags));
            if block.has_unknown_count {
                return Value::unknown(nested.ty());
            }
        }
        diags.extend(count_error(name, blocks, nested, content.missing_span));
        let element = nested.block.ty();
        match nested.nesting {
            Nesting::List if element.has_dynamic() => Value::tuple(items),
            Nesting::List => Value::list(element, items),
            _ if element.has_dynamic() && !items.is_empty() => match unify_items(&items) {
                Some((element, items)) => Value::set(element, items),
                None => {
                    let detail = format!(
                        "The {name} blocks form a set, so each argument must have the same type in every block."
                    );
                    let diag = Diag::error(format!("Unconsistent argument types in {name} blocks"), detail);
                    let subject = blocks.first().and_then(|block| block.context.missing_span);
                    diags.push(Diag { subject, ..diag });
                    Value::dynamic()
                }
            },
            _ => Value::set(element, items),
        }
    }

    fn decode_map(
        &self,
        name: &str,
        blocks: &[ChildBlock<'_>],
        nested: &NestedBlock,
        diags: &mut Diags,
    ) -> Value {
        let mut entries = BTreeMap::new();
        for block in blocks {
            if block.has_unknown_count {
                return Value::unknown(nested.ty());
            }
            let value = self.decode_body(&block.context, &nested.block, diags);
            let key = block.label.clone().unwrap_or_else(|| "".into());
            if entries.contains_key(&key) {
                let inherited = self.inherited_marks();
                let marks = blocks
                    .iter()
                    .fold(inherited, |marks, block| marks.union(block.context.marks));
                let key = ashlar_value::describe::string(&key, marks);
                let detail =
                    format!("A {name} block with the label {key} is already defined. Use a unique label.");
                diags.push(Diag::error(format!("Duplicate {name} block"), detail).at(block.header));
                continue;
            }
            entries.insert(key, value);
        }
        let element = nested.block.ty();
        if element.has_dynamic() {
            Value::object_of(entries)
        } else {
            Value::map_of(element, entries)
        }
    }

    /// Decodes a list or set attribute that is written as nested blocks.
    ///
    /// Returns null if `dynamic` blocks expanded to nothing. Null leaves the field unmanaged, whereas an empty collection
    /// makes the provider delete every element.
    ///
    /// As in Terraform, an unknown `for_each` gives one element with unknown fields. The plugin SDK would plan no change for a
    /// wholly unknown set.
    pub(super) fn blocks_as_attribute(
        &self,
        blocks: &[ChildBlock<'_>],
        name: &str,
        schema: &schema::Block,
        attribute: &schema::Attribute,
        diags: &mut Diags,
    ) -> Value {
        let Some(inner) = nested_schema(schema, name).filter(|_| !blocks.is_empty()) else {
            return Value::null(attribute.ty());
        };
        let items: Vec<Value> = blocks
            .iter()
            .map(|block| self.decode_body(&block.context, &inner, diags))
            .collect();
        let items = Value::list(inner.ty(), items);
        convert(&items, &attribute.ty()).unwrap_or_else(|_| Value::unknown(attribute.ty()))
    }
}

/// Checks the number of blocks of one type. `missing_span` is the location to report if there are too few.
fn count_error(
    name: &str,
    blocks: &[ChildBlock<'_>],
    nested: &NestedBlock,
    missing_span: Option<Span>,
) -> Option<Diag> {
    let (count, min, max) = (blocks.len() as u64, nested.min_items, nested.max_items);
    let (summary, detail, subject) = match (nested.nesting, blocks) {
        (Nesting::Single, []) if min == 1 => (
            format!("Missing {name} block"),
            format!("A {name} block is required. Add one to this block."),
            missing_span,
        ),
        (Nesting::Single | Nesting::Group, [_, second, ..]) => (
            format!("Duplicate {name} block"),
            format!("Only one {name} block is allowed. Remove or merge the others."),
            Some(second.header),
        ),
        (Nesting::List | Nesting::Set, _) if count < min => (
            format!("Insufficient {name} blocks"),
            format!("Expected at least {min} {name} block(s), but found {count}."),
            missing_span,
        ),
        (Nesting::List | Nesting::Set, _) if (1..count).contains(&max) => (
            format!("Too many {name} blocks"),
            format!("Expected at most {max} {name} block(s), but found {count}."),
            blocks
                .get(max as usize)
                .and_then(|block| block.context.missing_span),
        ),
        _ => return None,
    };
    Some(Diag {
        subject,
        ..Diag::error(summary, detail)
    })
}
