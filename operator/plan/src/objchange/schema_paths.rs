//! Finds the sensitive and write-only attributes of an object.
//!
//! The paths must equal those that Terraform's `configschema` reports, because the state stores them.

use ashlar_value::{
    Marks, Path, PathStep, Value,
    schema::{Attribute, Block},
};

use super::node::SchemaNode;

/// The paths in `value` that the schema declares sensitive.
pub fn sensitive_paths(schema: &Block, value: &Value) -> Vec<Path> {
    find(schema, value, |attribute| attribute.sensitive)
}

/// Marks the attributes that the schema declares sensitive.
#[must_use]
pub fn mark_sensitive(schema: &Block, value: Value) -> Value {
    if !schema.has_sensitive() {
        return value;
    }
    let paths: Vec<(Path, Marks)> = sensitive_paths(schema, &value)
        .into_iter()
        .map(|path| (path, Marks::SENSITIVE))
        .collect();
    value.mark_paths(&paths)
}

/// The paths of all write-only attributes in `value`, including null ones.
pub fn write_only_paths(schema: &Block, value: &Value) -> Vec<Path> {
    find(schema, value, |attribute| attribute.write_only)
}

/// The paths of write-only attributes that are not null. A provider's response must have none.
pub fn non_null_write_only(schema: &Block, value: &Value) -> Vec<Path> {
    // Only an explicit null is exempt. A missing attribute is reported.
    let is_null = |parent: &Value, step: &PathStep| match step {
        PathStep::Attr(name) => parent.attr(name).is_some_and(|item| item.is_null()),
        PathStep::Index(_) => false,
    };
    find_except(schema, value, |attribute| attribute.write_only, is_null)
}

/// Sets all write-only attributes to null, so that the value may be stored.
#[must_use]
pub fn null_write_only(schema: &Block, value: Value) -> Value {
    clear_write_only(SchemaNode::Block(schema), &value)
}

fn clear_write_only(node: SchemaNode<'_>, value: &Value) -> Value {
    match node {
        SchemaNode::Attribute(attribute) if attribute.write_only => {
            Value::null(value.ty()).with_marks(value.marks())
        }
        _ if node.contains(|attribute| attribute.write_only) => {
            node.map(value, |_, child, item| clear_write_only(child, item))
        }
        _ => value.clone(),
    }
}

/// Returns the paths of the outermost attributes that pass `test`, in schema order.
fn find(schema: &Block, value: &Value, test: fn(&Attribute) -> bool) -> Vec<Path> {
    find_except(schema, value, test, |_, _| false)
}

/// Like [`find`], but omits a child if `skip` holds for its parent value and its step.
fn find_except(
    schema: &Block,
    value: &Value,
    test: fn(&Attribute) -> bool,
    skip: impl Fn(&Value, &PathStep) -> bool,
) -> Vec<Path> {
    let root = SchemaNode::Block(schema);
    if !root.contains(test) {
        return Vec::new();
    }

    let mut pending = vec![(Path::root(), root, value.clone())];
    let mut paths = Vec::new();
    while let Some((path, node, value)) = pending.pop() {
        if matches!(node, SchemaNode::Attribute(attribute) if test(attribute)) {
            paths.push(path);
        } else if value.is_known() && !value.is_null() {
            let children = node
                .children(&value)
                .into_iter()
                .rev()
                .filter(|(step, child, _)| child.contains(test) && !skip(&value, step));
            pending.extend(children.map(|(step, child, item)| (path.step(step), child, item)));
        }
    }
    paths
}
