//! Finds the values that a schema marks as sensitive, so that the run can redact them.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_value::{
    Data, Value,
    schema::{Attribute, AttributeType, Block, Nesting},
};

/// The known values of all sensitive attributes.
pub(crate) fn sensitive_values(block: &Block, value: &Value) -> Vec<Value> {
    let mut secrets = Vec::new();
    if block.has_sensitive() {
        collect_from_block(block, value, &mut secrets);
    }
    secrets
}

fn collect_from_block(block: &Block, value: &Value, secrets: &mut Vec<Value>) {
    collect_from_attributes(&block.attributes, value, secrets);
    for (name, nested) in &block.blocks {
        for object in nested_objects(nested.nesting, value.attr(name)) {
            collect_from_block(&nested.block, &object, secrets);
        }
    }
}

fn collect_from_attributes(
    attributes: &BTreeMap<Arc<str>, Attribute>,
    value: &Value,
    secrets: &mut Vec<Value>,
) {
    for (name, attribute) in attributes {
        let inner = value.attr(name);
        match &attribute.ty {
            _ if attribute.sensitive => {
                secrets.extend(inner.filter(|inner| inner.is_known() && !inner.is_null()))
            }
            AttributeType::Nested { nesting, attributes } => {
                for object in nested_objects(*nesting, inner) {
                    collect_from_attributes(attributes, &object, secrets);
                }
            }
            AttributeType::Plain(_) => {}
        }
    }
}

/// The objects that a nested block or attribute holds.
fn nested_objects(nesting: Nesting, value: Option<Value>) -> Vec<Value> {
    let Some(value) = value else {
        return Vec::new();
    };
    if nesting.is_one() {
        return vec![value];
    }
    match value.data() {
        Data::List(_, items) | Data::Set(_, items) | Data::Tuple(items) => items.iter().cloned().collect(),
        Data::Map(_, entries) | Data::Object(entries) => entries.values().cloned().collect(),
        _ => Vec::new(),
    }
}

#[cfg(test)]
mod tests {
    use ashlar_value::{Type, schema::NestedBlock};

    use super::*;

    #[test]
    fn sensitive_attributes_are_found_at_any_depth() {
        let attribute = |sensitive: bool, ty: AttributeType| Attribute {
            ty,
            required: false,
            optional: true,
            computed: false,
            sensitive,
            write_only: false,
            deprecated: None,
        };
        let plain = |sensitive: bool| attribute(sensitive, AttributeType::Plain(Type::String));
        let inner = || BTreeMap::from([(Arc::from("open"), plain(false)), (Arc::from("key"), plain(true))]);
        let nested = AttributeType::Nested {
            nesting: Nesting::List,
            attributes: inner(),
        };
        let block = Block {
            attributes: [
                (Arc::from("token"), plain(true)),
                (Arc::from("keys"), attribute(false, nested)),
            ]
            .into(),
            blocks: [(
                Arc::from("b"),
                NestedBlock {
                    nesting: Nesting::Map,
                    block: Block {
                        attributes: inner(),
                        ..Block::default()
                    },
                    min_items: 0,
                    max_items: 0,
                },
            )]
            .into(),
            deprecated: None,
        };
        let object = |key: &str| Value::object([("open", Value::string("o")), ("key", Value::string(key))]);
        let value = Value::object([
            ("token", Value::unknown(Type::String)),
            ("keys", Value::tuple(vec![object("one"), object("two")])),
            ("b", Value::object([("x", object("three"))])),
        ]);
        let secrets = sensitive_values(&block, &value);
        assert!(secrets == ["one", "two", "three"].map(Value::string));
    }
}
