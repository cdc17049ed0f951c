//! Helpers for the schemas, values and errors of the built-in provider.

use ashlar_port::{ProviderDiag, ProviderResponse};
use ashlar_value::{
    Type, Value,
    schema::{Attribute, AttributeType, Block, Schema},
};

use crate::diagnostics;

/// Returns a schema attribute of type `ty`. All of its flags are off, except those that `set` enables, as in
/// `attribute(Type::String, |it| it.computed = true)`.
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

/// Returns a schema that has these attributes and no nested blocks.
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

/// Returns the error for an unknown resource type, or `None` if `kind` is `terraform_data`, the only type that exists.
pub(super) fn check_resource_type(kind: &str) -> Option<ProviderDiag> {
    (kind != "terraform_data").then(|| error(format!("unknown resource type {kind:?}"), ""))
}

/// Returns an attribute of `object`, or null if it is missing.
pub(super) fn get(object: &Value, name: &str) -> Value {
    object.attr(name).unwrap_or_else(|| Value::null(Type::Dynamic))
}

/// Returns a copy of `object` in which some attributes have new values.
///
/// Each change is an attribute name with its new value, or with `None` to keep the current value. A change never adds
/// an attribute. If `object` is null or unknown, it has no attributes and is returned as it is.
pub(super) fn with_attributes<const N: usize>(object: &Value, changes: [(&str, Option<Value>); N]) -> Value {
    if changes.iter().all(|(_, value)| value.is_none()) {
        return object.clone();
    }
    let Some(attributes) = object.as_entries() else {
        return object.clone();
    };

    // Cloning is cheap, because the copy shares the names and values with `object`.
    let mut attributes = attributes.clone();
    for (name, new_value) in changes {
        let Some(new_value) = new_value else { continue };
        if let Some(attribute) = attributes.get_mut(name) {
            *attribute = new_value;
        }
    }
    Value::object_of(attributes)
}

/// Creates an error about an invalid configuration or state.
///
/// [`diagnostics::error`] sets `fault`, which tells the engine that the call itself failed and has an unknown outcome.
/// The built-in provider runs in this process and always responds, so `fault` is cleared here.
pub(super) fn error(summary: impl Into<String>, detail: impl Into<String>) -> ProviderDiag {
    ProviderDiag {
        fault: None,
        ..diagnostics::error(summary, detail)
    }
}

/// Returns a response that has an empty value and reports `diag`.
pub(super) fn failure<T: Default>(diag: ProviderDiag) -> ProviderResponse<T> {
    ProviderResponse {
        value: T::default(),
        diags: vec![diag],
    }
}
