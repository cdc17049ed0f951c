//! Combines the nested blocks of one type into a value, according to their nesting mode.
//!
//! The provider's schema sets the mode of each block type. `Single` and `Group` allow one block, and yield an object.
//! `List` and `Set` yield a collection of objects, and `Map` yields one that is keyed by the blocks' labels.
//!
//! `expand` has already generated the blocks of `dynamic` blocks. It represents an unknown `for_each` by one
//! *placeholder* block, which has `has_unknown_count` set.

use std::collections::{BTreeMap, btree_map::Entry};

use ashlar_diag::{Diag, Diags, Span};
use ashlar_syntax::Body;
use ashlar_value::{
    Marks, Value, convert, describe, ops,
    schema::{self, NestedBlock, Nesting},
};

use super::{BodyContext, ChildBlock, Decoder};
use crate::body::{content::BodyContent, schemas::nested_schema};
use crate::types::defaults::unified;

impl Decoder<'_> {
    pub(super) fn decode_nested(
        &self,
        name: &str,
        blocks: &[ChildBlock<'_>],
        nested: &NestedBlock,
        content: &BodyContent<'_>,
        diags: &mut Diags,
    ) -> Value {
        let check_count = |diags: &mut Diags| {
            if let Some(error) = count_error(name, blocks, nested, content.missing_span) {
                diags.push(error);
            }
        };
        let decode =
            |context: &BodyContext<'_>, diags: &mut Diags| self.decode_body(context, &nested.block, diags);

        match nested.nesting {
            Nesting::Map => self.decode_labeled(name, blocks, nested, diags),
            Nesting::Single | Nesting::Group => {
                check_count(diags);
                match (blocks, nested.nesting) {
                    ([first, ..], _) => decode(&first.context, diags),
                    // An absent group has the value of an empty block, whose required arguments are not reported.
                    ([], Nesting::Group) => {
                        decode(&BodyContext::top_level(&Body::default()), &mut Diags::new())
                    }
                    ([], _) => Value::null(nested.block.ty()),
                }
            }
            Nesting::List | Nesting::Set => {
                // An unknown `for_each` makes the whole value unknown. The blocks up to its placeholder are still
                // decoded, so that their errors are reported.
                let placeholder = blocks.iter().position(|block| block.has_unknown_count);
                let decoded = match placeholder {
                    Some(index) => &blocks[..=index],
                    None => blocks,
                };
                let items = decoded
                    .iter()
                    .map(|block| decode(&block.context, diags))
                    .collect();
                if placeholder.is_some() {
                    return Value::unknown(nested.ty());
                }

                check_count(diags);
                sequence(items, nested).unwrap_or_else(|| {
                    diags.push(mixed_types_error(name, blocks));
                    Value::dynamic()
                })
            }
        }
    }

    fn decode_labeled(
        &self,
        name: &str,
        blocks: &[ChildBlock<'_>],
        nested: &NestedBlock,
        diags: &mut Diags,
    ) -> Value {
        // The error for a repeated label quotes it. Either of the two blocks can come from a sensitive `for_each`, so
        // the marks of all blocks decide whether the label is hidden.
        let marks = blocks
            .iter()
            .map(|block| block.context.marks)
            .fold(self.inherited_marks(), Marks::union);

        let mut entries = BTreeMap::new();
        for block in blocks.iter().take_while(|block| !block.has_unknown_count) {
            let value = self.decode_body(&block.context, &nested.block, diags);
            match entries.entry(block.label.as_deref().unwrap_or_default()) {
                Entry::Vacant(entry) => {
                    entry.insert(value);
                }
                Entry::Occupied(entry) => {
                    let key = describe::string(entry.key(), marks);
                    let detail = format!(
                        "A {name} block with the label {key} is already defined. Use a unique label."
                    );
                    diags.push(Diag::error(format!("Duplicate {name} block"), detail).at(block.header));
                }
            }
        }

        if blocks.iter().any(|block| block.has_unknown_count) {
            return Value::unknown(nested.ty());
        }
        let ty = nested.block.ty();
        if ty.has_dynamic() {
            Value::object(entries)
        } else {
            Value::map(ty, entries)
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
        if blocks.is_empty() {
            return Value::null(attribute.ty());
        }
        let Some(inner) = nested_schema(schema, name) else {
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

/// Combines the values of list or set blocks. Returns `None` for a set whose elements have no common type.
fn sequence(items: Vec<Value>, nested: &NestedBlock) -> Option<Value> {
    let ty = nested.block.ty();
    match nested.nesting {
        Nesting::Set if items.is_empty() || !ty.has_dynamic() => Some(Value::set(ty, items)),
        Nesting::Set => ops::set_of(unified(items.iter())?),
        _ if ty.has_dynamic() => Some(Value::tuple(items)),
        _ => Some(Value::list(ty, items)),
    }
}

fn mixed_types_error(name: &str, blocks: &[ChildBlock<'_>]) -> Diag {
    let detail =
        format!("The {name} blocks form a set, so each argument must have the same type in every block.");
    Diag {
        subject: blocks.first().and_then(|block| block.context.missing_span),
        ..Diag::error(format!("Unconsistent argument types in {name} blocks"), detail)
    }
}

/// Checks the number of blocks of one type. `missing_span` is the location to report if there are too few.
fn count_error(
    name: &str,
    blocks: &[ChildBlock<'_>],
    nested: &NestedBlock,
    missing_span: Option<Span>,
) -> Option<Diag> {
    let count = blocks.len() as u64;
    let min = nested.min_items;
    let max = nested.max_items;

    let (summary, detail, subject) = match (nested.nesting, blocks) {
        (Nesting::Single, []) if min == 1 => (
            format!("Missing {name} block"),
            format!("A {name} block is required. Add one to this block."),
            missing_span,
        ),
        (Nesting::Single | Nesting::Group, [_, second, ..]) => (
            format!("Duplicate {name} block"),
            format!("This is a second {name} block. Merge it into the first."),
            Some(second.header),
        ),
        (Nesting::List | Nesting::Set, _) if count < min => (
            format!("Insufficient {name} blocks"),
            format!("Too few {name} blocks: the minimum is {min}."),
            missing_span,
        ),
        // A maximum of 0 means that there is none.
        (Nesting::List | Nesting::Set, _) if max > 0 && count > max => (
            format!("Too many {name} blocks"),
            format!("Too many {name} blocks: the maximum is {max}."),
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
