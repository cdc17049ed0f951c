//! Formats an imported object as the body of a resource block, without read-only attributes or sensitive values.
//!
//! Behavior reference: Terraform `internal/genconfig`.

use ashlar_value::{
    Data, Type, Value, json, ops,
    schema::{Attribute, AttributeType, Block, Nesting},
};

/// Formats the arguments and nested blocks of `value`, indented by two spaces. With `is_state`, the value is a state
/// object rather than a configuration, so read-only attributes are omitted. `provider` adds a `provider` argument.
pub(crate) fn body(block: &Block, value: &Value, is_state: bool, provider: Option<&str>) -> String {
    todo!()
}

struct Writer {
    is_state: bool,
}

impl Writer {
    /// Decides how to write an attribute. Legacy providers store `""` for an unset string and add a top-level `id`.
    fn rendering(&self, attribute: &Attribute, value: &Value, is_id: bool) -> Rendering {
        let is_blank = attribute.optional && value.as_str().is_some_and(|text| text.is_empty());
        let is_unset = value.is_null() || self.is_state && is_blank;
        let is_provider_owned =
            attribute.computed && (is_unset || self.is_state && (is_id || !attribute.optional));
        match (&attribute.ty, attribute.sensitive) {
            _ if is_provider_owned || attribute.deprecated.is_some() => Rendering::Omitted,
            (AttributeType::Plain(_), true) => Rendering::Masked("null"),
            (AttributeType::Nested { nesting, .. }, true) => match nesting {
                Nesting::List | Nesting::Set => Rendering::Masked("[]"),
                Nesting::Single | Nesting::Group | Nesting::Map => Rendering::Masked("{}"),
            },
            (_, false) if is_unset => Rendering::Expression("null".to_owned()),
            (AttributeType::Plain(_), false) => Rendering::Expression(expression(value)),
            (AttributeType::Nested { nesting, attributes }, false) => {
                let attributes = attributes.clone();
                Rendering::Objects(
                    *nesting,
                    Block {
                        attributes,
                        ..Block::default()
                    },
                )
            }
        }
    }
}

/// How an attribute appears in the generated configuration.
enum Rendering {
    Omitted,
    /// A placeholder for a sensitive value.
    Masked(&'static str),
    Expression(String),
    /// Nested objects with this schema.
    Objects(Nesting, Block),
}

/// A member of an object; null where there is none.
fn member(value: &Value, name: &str) -> Value {
    if value.is_null() {
        return Value::null(Type::Dynamic);
    }
    ops::get_attr(value, name).unwrap_or_else(|_| Value::null(Type::Dynamic))
}

#[cfg(test)]
mod tests;
