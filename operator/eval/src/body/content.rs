//! Matches a body against a provider schema, and reports unsupported and missing items.
//!
//! The decoder calls [`match_body`] before it evaluates a body. In native syntax, the parser has already separated the
//! arguments from the nested blocks. JSON has only properties, so [`interpret`] first classifies them with the schema.
//!
//! An attribute *allows block syntax* if `rule { … }` can be written in place of `rule = [{ … }]`: see `schemas`.
//!
//! Behavior reference: HCL `hclsyntax` `Body.Content`, Terraform `lang/blocktoattr`.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_diag::{Diag, Diags, Span};
use ashlar_syntax::{Attribute, Block, Body, Expr, Ident, PropertyKind};
use ashlar_value::schema::{self, Nesting};

use super::dynamic::DynamicBlock;
use super::schemas::{allows_block_syntax, is_labeled, label_names};
use super::shape::{
    check_labels, extraneous_property, missing_argument, unsupported_argument, unsupported_block,
};

/// The items of a body that its schema accepts.
pub(crate) struct BodyContent<'b> {
    pub(crate) attributes: BTreeMap<Arc<str>, &'b Attribute>,
    /// Static and `dynamic` blocks, in source order.
    pub(crate) blocks: Vec<BlockItem<'b>>,
    /// Where to report a missing argument or block.
    pub(crate) missing_span: Option<Span>,
}

/// One nested block.
pub(crate) enum BlockItem<'b> {
    Block(&'b Block),
    Dynamic(DynamicBlock<'b>),
}

impl BlockItem<'_> {
    /// The block type. For a `dynamic` block, this is the type that it generates.
    pub(crate) fn kind(&self) -> &Ident {
        match self {
            BlockItem::Block(block) => &block.kind,
            BlockItem::Dynamic(dynamic) => dynamic.kind,
        }
    }
}

/// Returns the arguments and nested blocks that the schema declares, excluding `dynamic` blocks.
pub fn static_items<'b>(body: &'b Body, schema: &schema::Block) -> (Vec<&'b Attribute>, Vec<&'b Block>) {
    let body = interpret(body, schema);
    let is_argument = |attribute: &&Attribute| schema.attributes.contains_key(&*attribute.name.name);
    let is_block = |block: &&Block| schema.blocks.contains_key(&*block.kind.name);

    let attributes = body.attributes.iter().filter(is_argument).collect();
    let blocks = body.blocks.iter().filter(is_block).collect();
    (attributes, blocks)
}

/// Returns the bodies of the static and `dynamic` blocks of one type, and the `for_each` and `labels` expressions of
/// the `dynamic` ones.
pub fn nested_bodies<'b>(
    body: &'b Body,
    schema: &schema::Block,
    kind: &str,
) -> (Vec<&'b Body>, Vec<&'b Expr>) {
    let mut bodies = Vec::new();
    let mut exprs = Vec::new();
    for block in &interpret(body, schema).blocks {
        if &*block.kind.name == kind {
            bodies.push(&block.body);
        } else if let Some(dynamic) = DynamicBlock::read(block, |kind| is_labeled(schema, kind)).0
            && &*dynamic.kind.name == kind
        {
            bodies.push(dynamic.content);
            exprs.push(dynamic.for_each);
            exprs.extend(dynamic.labels_expr);
        }
    }
    (bodies, exprs)
}

/// Classifies the properties of a JSON body as arguments or blocks, which requires the schema. An attribute that allows
/// block syntax counts as an argument. A body in native syntax is returned unchanged.
pub(crate) fn interpret<'b>(body: &'b Body, schema: &schema::Block) -> &'b Body {
    classify_properties(body, schema, Some(PropertyKind::Blocks(&["type"])))
}

/// Like [`interpret`], for a body that cannot contain `dynamic` blocks.
pub(crate) fn interpret_static<'b>(body: &'b Body, schema: &schema::Block) -> &'b Body {
    classify_properties(body, schema, None)
}

/// Implements [`interpret`] and [`interpret_static`]. The parameter `dynamic` says how to classify a JSON property
/// named "dynamic". It is `None` if the body cannot contain `dynamic` blocks.
fn classify_properties<'b>(
    body: &'b Body,
    schema: &schema::Block,
    dynamic: Option<PropertyKind<'static>>,
) -> &'b Body {
    body.decode_once(|unread| {
        let reading = unread.decode(|name| {
            if schema.attributes.contains_key(name) {
                return Some(PropertyKind::Argument);
            }
            match schema.blocks.get(name) {
                Some(nested) => Some(PropertyKind::Blocks(label_names(nested.nesting))),
                None if name == "dynamic" => dynamic,
                None => None,
            }
        });

        let is_set = |name: &str| reading.attributes.iter().any(|set| &*set.name.name == name);
        let unwanted = reading.rest.properties().map(|property| {
            let unset = schema.attributes.keys().filter(|name| !is_set(name));
            let known = unset.chain(schema.blocks.keys()).map(|name| &**name);
            extraneous_property(property, known)
        });
        let unwanted: Vec<Diag> = unwanted.collect();

        Body {
            attributes: reading.attributes,
            blocks: reading.blocks,
            faults: reading.faults,
            unwanted,
            ..Body::default()
        }
    })
}

/// Returns the items that the schema accepts, and reports the others.
pub(crate) fn match_body<'b>(
    body: &'b Body,
    schema: &schema::Block,
    missing_span: Option<Span>,
    diags: &mut Diags,
) -> BodyContent<'b> {
    let body = interpret(body, schema);
    match_items(body, schema, missing_span, DynamicBlocks::Allowed, diags)
}

/// Like [`match_body`], but rejects `dynamic` blocks. `open` is the opening brace of the block.
pub(crate) fn match_static_body<'b>(
    body: &'b Body,
    schema: &schema::Block,
    open: Span,
    diags: &mut Diags,
) -> BodyContent<'b> {
    let body = interpret_static(body, schema);
    let missing_span = body.missing_item().or(Some(open));
    match_items(body, schema, missing_span, DynamicBlocks::Rejected, diags)
}

#[derive(Clone, Copy, PartialEq)]
enum DynamicBlocks {
    Allowed,
    Rejected,
}

fn match_items<'b>(
    body: &'b Body,
    schema: &schema::Block,
    missing_span: Option<Span>,
    dynamic_blocks: DynamicBlocks,
    diags: &mut Diags,
) -> BodyContent<'b> {
    diags.extend(body.faults.iter().cloned());
    if !is_overridden(body) {
        diags.extend(body.unwanted.iter().cloned());
    }

    BodyContent {
        attributes: match_arguments(body, schema, missing_span, diags),
        blocks: match_blocks(body, schema, dynamic_blocks, diags),
        missing_span,
    }
}

/// Whether an override file was merged into the body. As in Terraform, unsupported items in such a body are ignored.
fn is_overridden(body: &Body) -> bool {
    body.overridden.is_some()
}

fn match_arguments<'b>(
    body: &'b Body,
    schema: &schema::Block,
    missing_span: Option<Span>,
    diags: &mut Diags,
) -> BTreeMap<Arc<str>, &'b Attribute> {
    let mut attributes = BTreeMap::new();
    for attribute in &body.attributes {
        let name = &attribute.name;
        if schema.attributes.contains_key(&name.name) {
            attributes.insert(name.name.clone(), attribute);
        } else if !is_overridden(body) {
            let names = schema.attributes.keys().map(|name| &**name);
            let unset = names.filter(|name| body.attribute(name).is_none());
            let is_block = schema.blocks.contains_key(&name.name);
            diags.push(unsupported_argument(name, unset, is_block));
        }
    }

    // An argument that only an override file sets does not satisfy the requirement.
    let override_only = body.overridden.as_deref().unwrap_or_default();
    for (name, attribute) in &schema.attributes {
        let is_set = attributes.contains_key(name) && !override_only.contains(name);
        if attribute.required && !is_set && !allows_block_syntax(schema, name) {
            diags.push(missing_argument(name, missing_span));
        }
    }
    attributes
}

fn match_blocks<'b>(
    body: &'b Body,
    schema: &schema::Block,
    dynamic_blocks: DynamicBlocks,
    diags: &mut Diags,
) -> Vec<BlockItem<'b>> {
    let mut blocks = Vec::new();
    for block in &body.blocks {
        if let Some(nesting) = block_nesting(schema, body, &block.kind.name) {
            if check_labels(block, label_names(nesting), diags) {
                blocks.push(BlockItem::Block(block));
            }
        } else if dynamic_blocks == DynamicBlocks::Allowed && &*block.kind.name == "dynamic" {
            blocks.extend(match_dynamic_block(block, body, schema, diags).map(BlockItem::Dynamic));
        } else if !is_overridden(body) {
            diags.push(unknown_block_type(&block.kind, schema));
        }
    }
    blocks
}

/// Reads a `dynamic` block of `body`. If it generates an unsupported block type, its other errors are not reported.
fn match_dynamic_block<'b>(
    block: &'b Block,
    body: &Body,
    schema: &schema::Block,
    diags: &mut Diags,
) -> Option<DynamicBlock<'b>> {
    if !check_labels(block, &["type"], diags) {
        return None;
    }

    let generated_kind = block.labels.first()?;
    let (dynamic, errors) = DynamicBlock::read(block, |kind| is_labeled(schema, kind));
    if block_nesting(schema, body, &generated_kind.name).is_none() {
        if !is_overridden(body) {
            diags.push(unknown_block_type(generated_kind, schema));
        }
        return None;
    }

    diags.extend(errors);
    dynamic
}

/// The nesting mode of a block type, or `None` if it is not allowed. An attribute cannot be written both as an argument
/// and as blocks.
fn block_nesting(schema: &schema::Block, body: &Body, kind: &str) -> Option<Nesting> {
    match schema.blocks.get(kind) {
        Some(nested) => Some(nested.nesting),
        None if allows_block_syntax(schema, kind) && body.attribute(kind).is_none() => Some(Nesting::List),
        None => None,
    }
}

fn unknown_block_type(kind: &Ident, schema: &schema::Block) -> Diag {
    let known = schema.blocks.keys().map(|known| &**known);
    unsupported_block(kind, known, schema.attributes.contains_key(&kind.name))
}
