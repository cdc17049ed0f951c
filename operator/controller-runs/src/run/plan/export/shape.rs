//! Describes each part of a JSON value according to the provider's schema.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_addr::{Mode, Provider};
use ashlar_plan::Schemas;
use ashlar_value::schema::{Attribute, AttributeType, Block, NestedBlock, Nesting, Schema};

/// The schema of a resource type or data source.
pub(super) fn schema<'s>(
    schemas: &'s Schemas,
    provider: &Provider,
    mode: Mode,
    kind: &str,
) -> Option<&'s Schema> {
    let provider = schemas.get(provider)?;
    match mode {
        Mode::Data => provider.data_sources.get(kind),
        _ => provider.resources.get(kind),
    }
}

/// What the schema says about one part of a value.
#[derive(Clone, Copy)]
pub(super) enum Shape<'s> {
    /// An object whose names come from the schema.
    Object(Members<'s>),
    /// A list, set or map of such objects.
    Collection(Members<'s>),
    /// A sensitive or write-only attribute.
    Secret,
    /// A value that only the provider can set.
    Computed,
    /// Any other value.
    Plain,
    /// A resource without a schema. Each attribute is `Unclassified`.
    Schemaless,
    /// A value that may be a secret.
    Unclassified,
}

/// The attributes and nested blocks of an object.
#[derive(Clone, Copy)]
pub(super) struct Members<'s> {
    attributes: &'s BTreeMap<Arc<str>, Attribute>,
    blocks: Option<&'s BTreeMap<Arc<str>, NestedBlock>>,
}

impl<'s> Shape<'s> {
    pub(super) fn of_block(block: &'s Block) -> Self {
        Self::nested(Nesting::Single, &block.attributes, Some(&block.blocks))
    }

    fn of_attribute(attribute: &'s Attribute) -> Self {
        match &attribute.ty {
            _ if attribute.sensitive || attribute.write_only => Self::Secret,
            AttributeType::Nested { nesting, attributes } => Self::nested(*nesting, attributes, None),
            AttributeType::Plain(_) if attribute.required || attribute.optional => Self::Plain,
            AttributeType::Plain(_) => Self::Computed,
        }
    }

    fn nested(
        nesting: Nesting,
        attributes: &'s BTreeMap<Arc<str>, Attribute>,
        blocks: Option<&'s BTreeMap<Arc<str>, NestedBlock>>,
    ) -> Self {
        let members = Members { attributes, blocks };
        if nesting.is_one() {
            Self::Object(members)
        } else {
            Self::Collection(members)
        }
    }

    /// The shape of the member or element with this key.
    pub(super) fn child(self, key: &str) -> Self {
        match self {
            Self::Object(Members { attributes, blocks }) => {
                match (attributes.get(key), blocks.and_then(|blocks| blocks.get(key))) {
                    (Some(attribute), _) => Self::of_attribute(attribute),
                    (None, Some(NestedBlock { nesting, block, .. })) => {
                        Self::nested(*nesting, &block.attributes, Some(&block.blocks))
                    }
                    (None, None) => Self::Unclassified,
                }
            }
            Self::Collection(members) => Self::Object(members),
            Self::Schemaless => Self::Unclassified,
            other => other,
        }
    }

    /// Whether the value's keys are attribute names, which are never secret.
    pub(super) fn has_names(self) -> bool {
        matches!(self, Self::Object(_) | Self::Schemaless)
    }

    /// Whether the schema declares every attribute in the value secret.
    pub(super) fn is_secret(self) -> bool {
        match self {
            Self::Object(members) | Self::Collection(members) => {
                let blocks = members.blocks.into_iter().flat_map(BTreeMap::keys);
                let mut names = members.attributes.keys().chain(blocks).peekable();
                names.peek().is_some() && names.all(|name| Self::Object(members).child(name).is_secret())
            }
            other => matches!(other, Self::Secret),
        }
    }
}
