//! Provider schemas, and the object types that they imply.
//!
//! Behavior reference: Terraform `internal/configs/configschema`.

use std::{collections::BTreeMap, sync::Arc};

#[doc(hidden)]
pub use crate::compat::{Maker, Offered};
pub use crate::lazy_map::{LazyMap, Loader};
use crate::{ObjectAttr, ObjectType, PathStep, Type};

/// The schemas and capabilities of a provider.
#[derive(Clone, Debug, Default)]
pub struct ProviderSchema {
    /// The provider's own configuration.
    pub provider: Schema,
    /// The `provider_meta` block, if the provider takes one.
    pub provider_meta: Option<Schema>,
    /// Managed resource types.
    pub resources: LazyMap<Schema>,
    /// Data sources.
    pub data_sources: LazyMap<Schema>,
    /// Ephemeral resource types.
    pub ephemeral_resources: LazyMap<Schema>,
    /// The schema of the `config` block of each action type.
    pub actions: LazyMap<Block>,
    /// The schema of the `config` block of each list resource type.
    pub lists: LazyMap<Schema>,
    /// Provider-defined functions.
    pub functions: BTreeMap<Arc<str>, Function>,
    /// Whether the provider expects a plan request before a resource is destroyed.
    pub plan_destroy: bool,
    /// Whether a new provider process works without a schema request, so that a cached schema can be used.
    pub get_provider_schema_optional: bool,
    /// Whether the provider supports moving state between resource types.
    pub move_resource_state: bool,
    /// Whether the provider can generate configuration for an existing object.
    pub generate_resource_config: bool,
}

/// A versioned block.
#[derive(Clone, Debug, Default)]
pub struct Schema {
    /// Schema version, for upgrades.
    pub version: i64,
    /// The attributes and nested blocks.
    pub block: Block,
    /// The identity schema, if the type has one.
    pub identity: Option<IdentitySchema>,
}

/// The signature of a function.
#[derive(Clone, Debug)]
pub struct Function {
    /// The positional parameters.
    pub params: Vec<Parameter>,
    /// The parameter for any additional arguments.
    pub variadic: Option<Parameter>,
    /// The type of the result.
    pub result: Type,
}

/// A parameter of a function.
#[derive(Clone, Debug)]
pub struct Parameter {
    /// The name used in diagnostics.
    pub name: String,
    /// The type that the argument is converted to.
    pub ty: Type,
    /// Whether the argument may be null.
    pub null: bool,
    /// Whether the argument may be unknown or contain unknown values.
    pub unknown: bool,
}

impl Function {
    /// The parameter that receives the argument at `index`.
    pub fn param(&self, index: usize) -> Option<&Parameter> {
        self.params.get(index).or(self.variadic.as_ref())
    }
}

/// The identity of a resource type.
#[derive(Clone, Debug)]
pub struct IdentitySchema {
    /// The version, which is independent of the resource schema's version.
    pub version: i64,
    /// The type of each attribute, and whether an import requires it.
    pub attributes: BTreeMap<Arc<str>, (Type, bool)>,
}

impl IdentitySchema {
    /// The type of identity values.
    pub fn ty(&self) -> Type {
        let attributes = self.attributes.iter();
        Type::object(attributes.map(|(name, (ty, _))| (name.clone(), ty.clone())))
    }

    /// The type constraint for an `import` block's identity. Attributes that import does not require are optional.
    pub fn import_type(&self) -> Type {
        let attrs = self.attributes.iter().map(|(name, (ty, required))| ObjectAttr {
            name: name.clone(),
            ty: ty.clone(),
            optional: !required,
        });
        Type::Object(ObjectType::new(attrs).into())
    }
}

/// Attributes and nested blocks.
#[derive(Clone, Debug, Default)]
pub struct Block {
    /// The attributes, by name.
    pub attributes: BTreeMap<Arc<str>, Attribute>,
    /// The nested block types, by name.
    pub blocks: BTreeMap<Arc<str>, NestedBlock>,
    /// The deprecation message, if the block is deprecated. It may be empty.
    pub deprecated: Option<String>,
}

/// The schema of an argument or computed attribute.
#[derive(Clone, Debug)]
pub struct Attribute {
    /// The type or nested attributes.
    pub ty: AttributeType,
    /// Whether the configuration must set the attribute.
    pub required: bool,
    /// Whether the configuration may set or omit the attribute.
    pub optional: bool,
    /// Whether the provider may compute the value.
    pub computed: bool,
    /// Whether the provider declares the attribute sensitive.
    pub sensitive: bool,
    /// Whether the value is sent to the provider but never stored in a plan or state.
    pub write_only: bool,
    /// The deprecation message, if the attribute is deprecated. It may be empty.
    pub deprecated: Option<String>,
}

/// The type of an attribute.
#[derive(Clone, Debug)]
pub enum AttributeType {
    /// An ordinary type constraint.
    Plain(Type),
    /// Nested attributes with their own schemas, which require protocol 6.
    Nested {
        /// The kind of collection that holds the nested objects.
        nesting: Nesting,
        /// The attributes of each nested object, by name.
        attributes: BTreeMap<Arc<str>, Attribute>,
    },
}

/// A nested block type.
#[derive(Clone, Debug)]
pub struct NestedBlock {
    /// The kind of collection that holds the blocks.
    pub nesting: Nesting,
    /// The schema of each block.
    pub block: Block,
    /// The minimum number of blocks.
    pub min_items: u64,
    /// The maximum number of blocks, or 0 for no limit.
    pub max_items: u64,
}

/// How nested blocks or objects are combined into one value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Nesting {
    /// One object, or null.
    Single,
    /// One object that is never null. Only blocks use this mode.
    Group,
    /// A list of objects.
    List,
    /// A set of objects.
    Set,
    /// A map of objects. A block's label is its key.
    Map,
}

impl Block {
    /// The object type of this block's values.
    pub fn ty(&self) -> Type {
        let attributes = self
            .attributes
            .iter()
            .map(|(name, attribute)| (name.clone(), attribute.ty()));
        let blocks = self.blocks.iter().map(|(name, block)| (name.clone(), block.ty()));
        Type::object(attributes.chain(blocks))
    }

    /// Whether any attribute is sensitive, including nested ones.
    pub fn has_sensitive(&self) -> bool {
        self.attributes.values().any(Attribute::has_sensitive)
            || self.blocks.values().any(|nested| nested.block.has_sensitive())
    }

    /// Returns the attribute at a path. Returns `None` if the path ends at a block or element, or inside a plain
    /// attribute.
    pub fn attribute_at(&self, path: &[PathStep]) -> Option<&Attribute> {
        let (name, rest) = names(path).next()?;
        match self.attributes.get(name) {
            Some(attribute) => attribute.descendant(rest),
            None => self.blocks.get(name)?.block.attribute_at(rest),
        }
    }
}

/// The attribute names in a path, each with the steps that follow it.
fn names(path: &[PathStep]) -> impl Iterator<Item = (&str, &[PathStep])> {
    path.iter().enumerate().filter_map(|(index, step)| match step {
        PathStep::Attr(name) => Some((&**name, &path[index + 1..])),
        PathStep::Index(_) => None,
    })
}

impl Attribute {
    /// Like [`Block::attribute_at`], but starts at the attributes of a nested attribute type.
    pub fn nested_at<'s>(
        attributes: &'s BTreeMap<Arc<str>, Attribute>,
        path: &[PathStep],
    ) -> Option<&'s Attribute> {
        let (attribute, rest) = names(path).find_map(|(name, rest)| Some((attributes.get(name)?, rest)))?;
        attribute.descendant(rest)
    }

    fn descendant(&self, path: &[PathStep]) -> Option<&Attribute> {
        match (path, &self.ty) {
            ([], _) => Some(self),
            (_, AttributeType::Nested { attributes, .. }) => Self::nested_at(attributes, path),
            (_, AttributeType::Plain(_)) => None,
        }
    }

    /// The type of the attribute's values.
    #[inline]
    pub fn ty(&self) -> Type {
        match &self.ty {
            AttributeType::Plain(ty) => ty.clone(),
            AttributeType::Nested { nesting, attributes } => {
                let types = attributes
                    .iter()
                    .map(|(name, nested)| (name.clone(), nested.ty()));
                nesting.wrap(Type::object(types))
            }
        }
    }

    fn has_sensitive(&self) -> bool {
        self.sensitive
            || match &self.ty {
                AttributeType::Plain(_) => false,
                AttributeType::Nested { attributes, .. } => attributes.values().any(Attribute::has_sensitive),
            }
    }
}

impl NestedBlock {
    /// The type of the combined value of these blocks. As in Terraform, a list or map of blocks that contain dynamic
    /// types is itself dynamic, and its value is a tuple or object.
    pub fn ty(&self) -> Type {
        let object = self.block.ty();
        match self.nesting {
            Nesting::List | Nesting::Map if object.has_dynamic() => Type::Dynamic,
            nesting => nesting.wrap(object),
        }
    }
}

impl Nesting {
    /// Whether the value is a single object instead of a collection.
    pub fn is_one(self) -> bool {
        matches!(self, Nesting::Single | Nesting::Group)
    }

    fn wrap(self, object: Type) -> Type {
        match self {
            Nesting::Single | Nesting::Group => object,
            Nesting::List => Type::list(object),
            Nesting::Set => Type::set(object),
            Nesting::Map => Type::map(object),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_select_attributes_but_not_blocks_or_elements() {
        let attribute = |name: &str, ty| {
            let attribute = Attribute {
                ty,
                required: false,
                optional: true,
                computed: false,
                sensitive: false,
                write_only: false,
                deprecated: Some(name.to_owned()),
            };
            BTreeMap::from([(Arc::from(name), attribute)])
        };
        let (nesting, attributes) = (
            Nesting::List,
            attribute("port", AttributeType::Plain(Type::Dynamic)),
        );
        let block = Block {
            attributes: attribute("peers", AttributeType::Nested { nesting, attributes }),
            ..Block::default()
        };
        let mut root = Block::default();
        root.blocks.insert(
            "rule".into(),
            NestedBlock {
                nesting,
                block,
                min_items: 0,
                max_items: 0,
            },
        );
        for (path, expected) in [
            ("rule", None),
            ("rule 0 peers", Some("peers")),
            ("rule peers 0", None),
            ("rule peers 0 port", Some("port")),
            ("rule peers other port", Some("port")),
            ("rule other peers", None),
            ("rule peers port 0", None),
        ] {
            let step = |text: &str| {
                text.parse::<i64>()
                    .map_or(PathStep::Attr(text.into()), PathStep::from)
            };
            let found = root.attribute_at(&path.split(' ').map(step).collect::<Vec<_>>());
            assert_eq!(
                found.and_then(|found| found.deprecated.as_deref()),
                expected,
                "{path}"
            );
        }
    }
}
