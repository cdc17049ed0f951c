//! A uniform tree view of a schema. With it, code that traverses a value needs no separate case for each kind of
//! nesting.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_value::{
    PathStep, Type, Value,
    schema::{Attribute, AttributeType, Block, NestedBlock, Nesting},
};

use super::values::{attribute_of, element_at, elements, entries_like, items_like};

/// The part of a schema that describes one value.
#[derive(Clone, Copy)]
pub(super) enum SchemaNode<'s> {
    /// The root object, or one element of a collection of blocks.
    Block(&'s Block),
    /// All nested blocks of one type.
    Blocks(&'s NestedBlock),
    /// An attribute with a plain or nested type.
    Attribute(&'s Attribute),
    /// One element of a nested attribute collection.
    Record(&'s BTreeMap<Arc<str>, Attribute>),
    /// A value inside a plain attribute. The schema has no rules for it.
    Plain,
}

impl<'s> SchemaNode<'s> {
    pub(super) fn ty(self) -> Type {
        match self {
            Self::Blocks(nested) => nested.ty(),
            Self::Attribute(attribute) => attribute.ty(),
            Self::Block(_) | Self::Record(_) => {
                Type::object(self.fields().map(|(name, field)| (name.clone(), field.ty())))
            }
            Self::Plain => Type::Dynamic,
        }
    }

    /// Whether the node holds a single object, or a list, set or map of objects.
    pub(super) fn nesting(self) -> Nesting {
        match self {
            Self::Blocks(nested) => nested.nesting,
            Self::Attribute(Attribute {
                ty: AttributeType::Nested { nesting, .. },
                ..
            }) => *nesting,
            _ => Nesting::Single,
        }
    }

    /// The node that describes each of this node's objects.
    fn element(self) -> Self {
        match self {
            Self::Blocks(nested) => Self::Block(&nested.block),
            Self::Attribute(attribute) => match &attribute.ty {
                AttributeType::Nested { attributes, .. } => Self::Record(attributes),
                AttributeType::Plain(_) => Self::Plain,
            },
            _ => self,
        }
    }

    /// Returns whether the node is a plain attribute or a value inside one, so that the schema defines no fields for
    /// it.
    pub(super) fn is_leaf(self) -> bool {
        matches!(self.element(), Self::Plain)
    }

    pub(super) fn is_block(self) -> bool {
        matches!(self.element(), Self::Block(_))
    }

    /// Returns whether the node is a single object whose fields the schema defines.
    pub(super) fn is_object(self) -> bool {
        !self.is_leaf() && self.nesting().is_one()
    }

    /// Returns whether this node or a descendant is an attribute that passes `test`.
    pub(super) fn contains(self, test: fn(&Attribute) -> bool) -> bool {
        matches!(self, Self::Attribute(attribute) if test(attribute))
            || self.fields().any(|(_, field)| field.contains(test))
    }

    /// Lists the fields of the node's objects: attributes, then block types.
    fn fields(self) -> impl Iterator<Item = (&'s Arc<str>, Self)> {
        let (attributes, blocks) = match self.element() {
            Self::Block(block) => (Some(&block.attributes), Some(&block.blocks)),
            Self::Record(attributes) => (Some(attributes), None),
            _ => (None, None),
        };
        let attributes = attributes
            .into_iter()
            .flatten()
            .map(|(name, field)| (name, Self::Attribute(field)));
        let blocks = blocks
            .into_iter()
            .flatten()
            .map(|(name, field)| (name, Self::Blocks(field)));
        attributes.chain(blocks)
    }

    /// Builds one object of this node from a value for each field.
    pub(super) fn object(self, value_of: impl Fn(Self) -> Value) -> Value {
        Value::object_of(
            self.fields()
                .map(|(name, field)| (name.clone(), value_of(field)))
                .collect(),
        )
    }

    /// Turns an unknown object into a known object with unknown fields.
    pub(super) fn expand(self, unknown: &Value) -> Value {
        Value::object_of(
            self.fields()
                .map(|(name, field)| (name.clone(), attribute_of(unknown, name, || field.ty())))
                .collect(),
        )
    }

    /// Returns the value that the node has when the configuration omits it.
    pub(super) fn omitted(self) -> Value {
        match (self, self.nesting()) {
            (Self::Block(_), _) | (Self::Blocks(_), Nesting::Group) => self.object(Self::omitted),
            (Self::Blocks(_), nesting) if !nesting.is_one() => match self.ty() {
                Type::Dynamic if nesting == Nesting::Map => Value::object_of(BTreeMap::new()),
                Type::Dynamic => Value::tuple(Vec::new()),
                ty => Value::empty(&ty),
            },
            _ => Value::null(self.ty()),
        }
    }

    /// Lists the fields or elements of `value`, each with its step, its node and its value. The fields of a null or unknown
    /// object are null or unknown.
    pub(super) fn children(self, value: &Value) -> Vec<(PathStep, Self, Value)> {
        if self.is_object() {
            let (value, _) = value.clone().unmark();
            self.fields()
                .map(|(name, field)| {
                    let child = attribute_of(&value, name, || field.ty());
                    (PathStep::Attr(name.clone()), field, child)
                })
                .collect()
        } else {
            elements(value)
                .into_iter()
                .map(|(step, item)| (step, self.element(), item))
                .collect()
        }
    }

    /// Returns the child of `value` at `step`. `child` is that child's node, as `children` returns it. The result is
    /// `None` only for a missing collection element, because an object has all of its fields.
    pub(super) fn lookup(self, value: &Value, step: &PathStep, child: Self) -> Option<Value> {
        match step {
            PathStep::Attr(name) if self.is_object() => Some(attribute_of(value, name, || child.ty())),
            _ => element_at(value, step).map(|item| item.with_marks(value.marks())),
        }
    }

    /// Replaces each child of `value`. Leaves, nulls and unknown values are returned unchanged.
    pub(super) fn map(
        self,
        value: &Value,
        mut replace: impl FnMut(&PathStep, Self, &Value) -> Value,
    ) -> Value {
        if self.is_leaf() || value.is_null() || !value.is_known() {
            return value.clone();
        }

        let children = self.children(value);
        let replaced = children
            .iter()
            .map(|(step, node, child)| replace(step, *node, child));
        match value.as_entries() {
            None => items_like(value, replaced.collect()),
            Some(_) if self.is_object() => {
                let names = self.fields().map(|(name, _)| name.clone());
                entries_like(value, names.zip(replaced).collect())
            }
            Some(entries) => entries_like(value, entries.keys().cloned().zip(replaced).collect()),
        }
    }
}
