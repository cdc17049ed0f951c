//! Builds the proposed object for a plan request: the configuration, with prior values in unset computed attributes.
//!
//! For example, the prior object is `{id = "i-1", size = 1}` and the configuration sets only `size = 2`. If `id` is
//! computed, [`proposed_new`] returns `{id = "i-1", size = 2}`, from which the provider starts its plan.
//! [`planned_data_resource`] is the counterpart for a data source that cannot be read yet, and makes `id` unknown.
//!
//! All values are unmarked. Behavior reference: Terraform `objchange/objchange.go`.

use ashlar_value::{
    Path, Type, Value,
    schema::{Block, Nesting},
};

use super::{node::SchemaNode, values::equivalent};

/// Returns the object to propose for `config`. Both values conform to the schema; `prior` may be null.
pub fn proposed_new(schema: &Block, prior: &Value, config: &Value) -> Value {
    fill(SchemaNode::Block(schema), config, prior)
}

/// Returns the value of a data source before it is read: unset computed attributes are unknown.
pub fn planned_data_resource(schema: &Block, config: &Value) -> Value {
    if config.is_null() || !config.is_known() {
        return Value::unknown(schema.ty());
    }
    Enclosure::Root.plan(SchemaNode::Block(schema), config)
}

/// The kinds of collections that enclose a part of an unread data source. They determine what replaces a value that the
/// read will supply: an unknown value or, inside a set, null.
#[derive(Clone, Copy, PartialEq)]
enum Enclosure {
    /// Outside all collections.
    Root,
    /// Inside lists or maps only.
    Indexed,
    /// Inside at least one set.
    Set,
}

impl Enclosure {
    /// Replaces the parts of `value` that the read will supply with placeholders.
    fn plan(self, node: SchemaNode<'_>, value: &Value) -> Value {
        if value.is_null() || !value.is_known() {
            return self.placeholder(node, value);
        }

        let inner = match (self, node.nesting()) {
            (Self::Set, Nesting::List) => return value.clone(),
            (_, Nesting::Set) => Self::Set,
            (Self::Root, Nesting::List | Nesting::Map) => Self::Indexed,
            _ => self,
        };
        node.map(value, |_, child, item| inner.plan(child, item))
    }

    /// Returns the planned form of a null or unknown value. If the read will supply the value, the result is a
    /// placeholder: unknown or, inside a set, null.
    fn placeholder(self, node: SchemaNode<'_>, value: &Value) -> Value {
        let is_supplied_by_read = match node {
            SchemaNode::Attribute(attribute) => attribute.computed && value.is_null(),
            SchemaNode::Blocks(nested) => nested.nesting == Nesting::Group && value.is_null(),
            SchemaNode::Block(_) if self != Self::Set => true,
            SchemaNode::Block(_) if !value.is_known() => return node.omitted(),
            SchemaNode::Record(_) if !value.is_known() => return node.expand(value),
            _ => false,
        };

        match self {
            _ if !is_supplied_by_read => value.clone(),
            Self::Root => Value::unknown(node.ty()),
            // The configured type preserves the collection's element type where the schema is dynamic.
            Self::Indexed => Value::unknown(value.ty()),
            Self::Set => Value::null(node.ty()),
        }
    }
}

/// Returns the value of a block without arguments or nested blocks.
pub fn empty_value(schema: &Block) -> Value {
    SchemaNode::Block(schema).omitted()
}

/// Returns `config` with its unset computed attributes taken from `prior`.
fn fill(node: SchemaNode<'_>, config: &Value, prior: &Value) -> Value {
    if config.is_null() || !config.is_known() {
        return fill_unset(node, config, prior);
    }

    if node.nesting() == Nesting::Set {
        // Set elements are paired by content, and each prior element is used at most once.
        let mut unused: Vec<&Value> = prior.as_items().into_iter().flatten().collect();
        return node.map(config, |_, child, item| {
            match unused.iter().position(|old| extends(child, old, item)) {
                Some(index) => fill(child, item, unused.remove(index)),
                None => fill(child, item, &Value::null(item.ty())),
            }
        });
    }

    node.map(config, |step, child, item| {
        match node.lookup(prior, step, child) {
            Some(old) => fill(child, item, &old),
            None if !prior.is_known() => fill(child, item, &Value::unknown(item.ty())),
            None if node.nesting() == Nesting::List => item.clone(),
            None => fill(child, item, &Value::null(item.ty())),
        }
    })
}

/// Chooses the proposed value where the configuration is null or unknown.
fn fill_unset(node: SchemaNode<'_>, config: &Value, prior: &Value) -> Value {
    let inherits = match (node, config.is_null()) {
        // An unset computed attribute takes its prior value, with one exception. If the attribute is optional and its
        // prior value has parts that only a configuration can set, the user once set the attribute and has now removed
        // it. The attribute then stays null.
        (SchemaNode::Attribute(attribute), true) => {
            attribute.computed && !(attribute.optional && has_argument(node, prior))
        }
        (SchemaNode::Blocks(nested), true) => nested.nesting == Nesting::Group,
        (SchemaNode::Record(_), false) => return node.expand(config),
        (SchemaNode::Block(_), false) if prior.is_null() => return node.omitted(),
        (SchemaNode::Block(_), _) => true,
        _ => false,
    };
    if inherits { prior.clone() } else { config.clone() }
}

/// Returns whether `value` sets an attribute that the provider cannot compute.
fn has_argument(node: SchemaNode<'_>, value: &Value) -> bool {
    match node {
        _ if value.is_null() => false,
        SchemaNode::Attribute(attribute) if !attribute.computed => true,
        _ if node.is_leaf() || !value.is_known() => false,
        _ => node
            .children(value)
            .iter()
            .any(|(_, child, item)| has_argument(*child, item)),
    }
}

/// Returns whether `prior` could be `config` with computed attributes filled in. Sets must match exactly.
fn extends(node: SchemaNode<'_>, prior: &Value, config: &Value) -> bool {
    match node {
        _ if equivalent(prior, config) => true,
        SchemaNode::Attribute(attribute) if node.is_leaf() => {
            attribute.computed && config.is_null() && !matches!(config.ty(), Type::Set(_))
        }
        _ if node.nesting() == Nesting::Set => false,
        _ if prior.is_null() || !prior.is_known() => true,
        _ => node.children(prior).into_iter().all(|(step, child, old)| {
            Path(vec![step])
                .apply(config)
                .is_ok_and(|new| extends(child, &old, &new))
        }),
    }
}
