//! Repairs the null and unknown nested blocks that legacy SDK providers return.
//!
//! Applied to every ReadResource response, because that response does not identify the SDK.
//! Behavior reference: Terraform `objchange/normalize_obj.go`.

use ashlar_value::{
    Value,
    schema::{Block, Nesting},
};

use super::{node::Node, values::items_like};

/// Replaces null nested blocks with empty ones, and unknown nested blocks with one block of unknown attributes.
#[must_use]
pub fn normalize_null_blocks(schema: &Block, value: &Value) -> Value {
    repair(Node::Block(schema), value)
}

fn repair(node: Node<'_>, value: &Value) -> Value {
    if let (Node::Block(block), Some(entries)) = (node, value.as_entries())
        && block.blocks.is_empty()
        && entries.keys().eq(block.attributes.keys())
    {
        return value.clone();
    }
    // The legacy SDK supports neither maps of blocks nor dynamic types.
    node.map(value, |_, child, item| match child {
        Node::Block(_) => repair(child, item),
        Node::Blocks(nested) if nested.nesting != Nesting::Map && !nested.block.ty().has_dynamic() => {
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

fn placeholder(node: Node<'_>) -> Value {
    match node.nesting() {
        _ if !node.is_block() => Value::unknown(node.ty()),
        Nesting::Map => node.omitted(),
        nesting if nesting.is_one() => node.object(placeholder),
        _ => items_like(&node.omitted(), vec![node.object(placeholder)]),
    }
}
