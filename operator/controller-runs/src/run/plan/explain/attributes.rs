//! Looks up the attributes of a changed resource in its schema. Pure.

use ashlar_plan::{Change, Schemas};
use ashlar_value::{
    PathStep,
    schema::{Attribute, Block},
};

pub(super) fn schema_of<'s>(change: &Change, schemas: &'s Schemas) -> Option<&'s Block> {
    let resources = &schemas.get(&change.provider.provider)?.resources;
    Some(&resources.get(&change.address.resource.resource.kind)?.block)
}

/// The innermost attribute on a dotted path. `None` if the path ends at a block.
pub(super) fn attribute_at<'s>(block: &'s Block, path: &str) -> Option<&'s Attribute> {
    let steps: Vec<_> = path.split('.').map(|name| PathStep::Attr(name.into())).collect();
    (1..=steps.len())
        .rev()
        .find_map(|length| block.attribute_at(&steps[..length]))
}

/// Whether only the provider can set the attribute.
pub(super) fn is_read_only(attribute: &Attribute) -> bool {
    attribute.computed && !attribute.optional && !attribute.required
}
