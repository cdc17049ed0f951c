//! Describes attributes that are written as blocks, for rendering a configuration. Planning does not use these values.
//!
//! Behavior reference: Terraform `lang/blocktoattr`.

use std::sync::Arc;

use ashlar_diag::Diags;
use ashlar_syntax::{Block, Body};
use ashlar_value::{Value, schema};

use super::{BodyContext, Decoder};
use crate::body::{
    content::interpret,
    schemas::{allows_block_syntax, nested_schema},
};
use crate::expr::{
    evaluator::{Evaluator, FunctionSet},
    resolve::RootNames,
};
use crate::reference::{Reference, find::references};

/// An attribute that is written as nested blocks.
pub struct BlockAttribute<'b> {
    /// The attribute name.
    pub name: Arc<str>,
    /// A list with one object for each block. Arguments that are not constants are unknown.
    pub value: Value,
    /// The references in the arguments of the blocks.
    pub references: Vec<Reference<'b>>,
}

/// Returns the attributes of a body that are written as blocks. `dynamic` blocks are ignored.
pub fn block_attributes<'b>(body: &'b Body, schema: &schema::Block) -> Vec<BlockAttribute<'b>> {
    let body = interpret(body, schema);
    let names = schema.attributes.keys();
    let candidates = names.filter(|name| body.attribute(name).is_none() && allows_block_syntax(schema, name));
    candidates
        .filter_map(|name| block_attribute(body, schema, name))
        .collect()
}

/// Returns `None` if the body has no blocks with this name.
fn block_attribute<'b>(
    body: &'b Body,
    schema: &schema::Block,
    name: &Arc<str>,
) -> Option<BlockAttribute<'b>> {
    let inner = nested_schema(schema, name)?;
    let blocks: Vec<&'b Block> = body
        .blocks
        .iter()
        .filter(|block| block.kind.name == *name)
        .collect();
    if blocks.is_empty() {
        return None;
    }

    let arguments = blocks
        .iter()
        .flat_map(|block| &interpret(&block.body, &inner).attributes)
        .filter(|attribute| inner.attributes.contains_key(&attribute.name.name));
    Some(BlockAttribute {
        name: name.clone(),
        value: constant_value(&blocks, &inner),
        references: arguments
            .flat_map(|attribute| references(&attribute.expr).0)
            .collect(),
    })
}

/// Decodes the blocks without resolving references or calling functions.
fn constant_value(blocks: &[&Block], schema: &schema::Block) -> Value {
    let eval = Evaluator::new(RootNames::Constant, FunctionSet::None);
    let decoder = Decoder::new(Some(eval), schema);

    // The errors are discarded: an argument that fails to evaluate is unknown.
    let mut errors = Diags::new();
    let items = blocks
        .iter()
        .map(|block| decoder.decode_body(&BodyContext::top_level(&block.body), schema, &mut errors));
    Value::list(schema.ty(), items.collect::<Vec<_>>())
}
