//! Builds configuration values, and checks responses.

use ashlar_port::{ProviderDiag, ProviderResponse};
use ashlar_value::{
    Value,
    schema::{Block, Nesting},
};

/// Builds a block's value from `overrides`. All other attributes and blocks are null or empty.
pub(crate) fn config(block: &Block, overrides: &[(&str, Value)]) -> Value {
    let attributes = block
        .attributes
        .iter()
        .map(|(name, attribute)| (name.to_string(), Value::null(attribute.ty())));
    let blocks = block.blocks.iter().map(|(name, nested)| {
        let empty = match nested.nesting {
            Nesting::Single => Value::null(nested.block.ty()),
            Nesting::Group => config(&nested.block, &[]),
            _ => Value::empty(&nested.ty()),
        };
        (name.to_string(), empty)
    });
    let overrides = overrides
        .iter()
        .map(|(name, value)| ((*name).to_owned(), value.clone()));
    Value::object(attributes.chain(blocks).chain(overrides).collect::<Vec<_>>())
}

pub(crate) fn text(value: &str) -> Value {
    Value::string(value)
}

#[track_caller]
pub(crate) fn expect_value<T>(response: ProviderResponse<T>) -> T {
    assert_no_diags(response.diags);
    response.value
}

#[track_caller]
pub(crate) fn assert_no_diags(diags: Vec<ProviderDiag>) {
    assert!(diags.is_empty(), "{diags:?}");
}
