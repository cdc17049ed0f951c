//! Derives the schemas of nested blocks, including attributes that can be written as blocks.
//!
//! For providers that use the legacy plugin SDK, Terraform accepts `rule { … }` blocks in place of an argument
//! `rule = [{ … }]`. This is called *block syntax* here. A schema does not state its SDK, so any schema that the legacy
//! SDK could have declared counts as a legacy one.

use std::{borrow::Cow, sync::Arc};

use ashlar_value::{
    Type,
    schema::{self, AttributeType, Nesting},
};

/// The schema of a nested block type, or of an attribute that allows block syntax.
pub(crate) fn nested_schema<'s>(schema: &'s schema::Block, kind: &str) -> Option<Cow<'s, schema::Block>> {
    if let Some(nested) = schema.blocks.get(kind) {
        return Some(Cow::Borrowed(&nested.block));
    }
    if !allows_block_syntax(schema, kind) {
        return None;
    }

    // Each block represents one element, and all its arguments are optional.
    let ty = schema.attributes.get(kind)?.ty();
    let Type::Object(object) = ty.element()? else {
        return None;
    };
    let attrs = object.attrs().iter();
    let arguments = attrs.map(|attr| (attr.name.clone(), attr.ty.clone(), false));
    Some(Cow::Owned(arguments_schema(arguments)))
}

/// Whether the attribute can be written as blocks: it must be a list or set of objects in a legacy SDK schema.
pub(crate) fn allows_block_syntax(schema: &schema::Block, name: &str) -> bool {
    let Some(attribute) = schema.attributes.get(name) else {
        return false;
    };
    let AttributeType::Plain(Type::List(element) | Type::Set(element)) = &attribute.ty else {
        return false;
    };
    matches!(**element, Type::Object(_)) && !rules_out_legacy_sdk(schema)
}

/// Whether any attribute, at any depth, has a type that the legacy plugin SDK cannot declare.
pub(crate) fn rules_out_legacy_sdk(schema: &schema::Block) -> bool {
    let is_legacy = |attribute: &schema::Attribute| match &attribute.ty {
        AttributeType::Plain(ty) => is_legacy_type(ty),
        AttributeType::Nested { .. } => false,
    };
    let mut nested_blocks = schema.blocks.values();
    !schema.attributes.values().all(is_legacy)
        || nested_blocks.any(|nested| rules_out_legacy_sdk(&nested.block))
}

/// Whether the legacy SDK can declare an attribute of this type. The type must not be an object, a tuple or a map of
/// objects. If its elements are collections, they must contain only primitives.
fn is_legacy_type(ty: &Type) -> bool {
    match (ty, ty.element()) {
        (Type::Tuple(_) | Type::Object(_), _) | (Type::Map(_), Some(Type::Object(_))) => false,
        (_, element) => element.and_then(Type::element).is_none_or(Type::is_primitive),
    }
}

/// Builds a schema from the name and type of each argument, and whether it is required.
pub fn arguments_schema(arguments: impl Iterator<Item = (Arc<str>, Type, bool)>) -> schema::Block {
    let attributes = arguments.map(|(name, ty, required)| {
        let attribute = schema::Attribute {
            ty: AttributeType::Plain(ty),
            required,
            optional: !required,
            computed: false,
            sensitive: false,
            write_only: false,
            deprecated: None,
        };
        (name, attribute)
    });
    schema::Block {
        attributes: attributes.collect(),
        ..schema::Block::default()
    }
}

/// Whether blocks of this type take a label.
pub(crate) fn is_labeled(schema: &schema::Block, kind: &str) -> bool {
    schema
        .blocks
        .get(kind)
        .is_some_and(|nested| nested.nesting == Nesting::Map)
}

pub(super) fn label_names(nesting: Nesting) -> &'static [&'static str] {
    if nesting == Nesting::Map { &["key"] } else { &[] }
}
