//! Repairs the null and unknown nested blocks that legacy SDK providers return.
//!
//! Every ReadResource response is repaired, because that response does not say which SDK the provider uses.
//!
//! Behavior reference: Terraform `objchange/normalize_obj.go`.

use ashlar_value::{
    Value,
    schema::{Block, Nesting},
};

use super::{node::SchemaNode, values::items_like};

/// Replaces null nested blocks with empty ones, and unknown nested blocks with one block of unknown attributes.
#[must_use]
pub fn normalize_null_blocks(schema: &Block, value: &Value) -> Value {
    repair(SchemaNode::Block(schema), value)
}

fn repair(node: SchemaNode<'_>, value: &Value) -> Value {
    // An object that has exactly the attributes of a schema without nested blocks needs no repair.
    if let (SchemaNode::Block(block), Some(entries)) = (node, value.as_entries())
        && block.blocks.is_empty()
        && entries.keys().eq(block.attributes.keys())
    {
        return value.clone();
    }

    // The legacy SDK supports neither maps of blocks nor dynamic types, so such blocks need no repair.
    node.map(value, |_, child, item| match child {
        SchemaNode::Block(_) => repair(child, item),
        SchemaNode::Blocks(nested) if nested.nesting != Nesting::Map && !nested.block.ty().has_dynamic() => {
            let repaired = if item.is_null() {
                child.omitted()
            } else if item.is_known() {
                repair(child, item)
            } else {
                placeholder(child)
            };
            repaired.with_marks(item.marks())
        }
        _ => item.clone(),
    })
}

/// The value that replaces an unknown part of an object: blocks are known, and only their attributes are unknown.
fn placeholder(node: SchemaNode<'_>) -> Value {
    match node.nesting() {
        _ if !node.is_block() => Value::unknown(node.ty()),
        Nesting::Map => node.omitted(),
        nesting if nesting.is_one() => node.object(placeholder),
        _ => items_like(&node.omitted(), vec![node.object(placeholder)]),
    }
}
