//! Helpers for the schemas, values and errors of the built-in provider.

use ashlar_port::{ProviderDiag, ProviderResponse};
use ashlar_value::{
    Type, Value,
    schema::{Attribute, AttributeType, Block, Schema},
};

use crate::diagnostics;

/// Returns an attribute of type `ty` with the flags that `set` enables.
pub(super) fn attribute(ty: Type, set: impl FnOnce(&mut Attribute)) -> Attribute {
    let mut attribute = Attribute {
        ty: AttributeType::Plain(ty),
        required: false,
        optional: false,
        computed: false,
        sensitive: false,
        write_only: false,
        deprecated: None,
    };
    set(&mut attribute);
    attribute
}

pub(super) fn schema<const N: usize>(attributes: [(&str, Attribute); N]) -> Schema {
    let attributes = attributes
        .into_iter()
        .map(|(name, attribute)| (name.into(), attribute))
        .collect();
    Schema {
        block: Block {
            attributes,
            ..Block::default()
        },
        ..Schema::default()
    }
}

/// Returns an error unless `kind` is `terraform_data`.
pub(super) fn check_resource_type(kind: &str) -> Option<ProviderDiag> {
    (kind != "terraform_data").then(|| error(format!("unknown resource type {kind:?}"), ""))
}

/// Returns an attribute of `object`, or null if it is missing.
pub(super) fn get(object: &Value, name: &str) -> Value {
    object.attr(name).unwrap_or_else(|| Value::null(Type::Dynamic))
}

/// Returns `object` with some attributes replaced. A change of `None` leaves its attribute as it is. The result shares
/// the other values and the attribute names.
pub(super) fn with_attributes<const N: usize>(object: &Value, changes: [(&str, Option<Value>); N]) -> Value {
    let is_changed = changes.iter().any(|(_, value)| value.is_some());
    let Some(attributes) = object.as_entries().filter(|_| is_changed) else {
        return object.clone();
    };

    let mut attributes = attributes.clone();
    for (name, value) in changes {
        if let Some((attribute, value)) = attributes.get_mut(name).zip(value) {
            *attribute = value;
        }
    }
    Value::object_of(attributes)
}

/// Creates an error about an invalid configuration or state.
pub(super) fn error(summary: impl Into<String>, detail: impl Into<String>) -> ProviderDiag {
    ProviderDiag {
        fault: None,
        ..diagnostics::error(summary, detail)
    }
}

pub(super) fn failure<T: Default>(diag: ProviderDiag) -> ProviderResponse<T> {
    ProviderResponse {
        value: T::default(),
        diags: vec![diag],
    }
}
