//! Converts protocol 6 schema messages to the engine's schema types.
//!
//! A missing nesting mode, a duplicate name or an invalid type is an error.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_value::{
    Type, json,
    schema::{
        Attribute, AttributeType, Block, Function, IdentitySchema, NestedBlock, Nesting, Parameter, Schema,
    },
};

use crate::proto::{
    tfplugin::{self, ResourceIdentitySchema},
    tfplugin6 as v6,
    tfplugin6::schema::{nested_block::NestingMode as BlockNesting, object::NestingMode as ObjectNesting},
};

/// An invalid part of a schema, with its dotted path.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{path}: {problem}")]
pub(crate) struct SchemaError {
    path: String,
    problem: String,
}

impl SchemaError {
    pub(crate) fn new(problem: impl Into<String>) -> Self {
        Self {
            path: String::new(),
            problem: problem.into(),
        }
    }

    /// Prepends `name` to the error's path.
    pub(crate) fn inside(mut self, name: &str) -> Self {
        self.path = if self.path.is_empty() {
            name.to_owned()
        } else {
            format!("{name}.{}", self.path)
        };
        self
    }
}

/// Converts the schema of one type, with its identity schema.
pub(crate) fn schema(
    message: v6::Schema,
    identity: Option<ResourceIdentitySchema>,
) -> Result<Schema, SchemaError> {
    Ok(Schema {
        version: message.version,
        block: block(message.block.unwrap_or_default())?,
        identity: identity.map(identity_schema).transpose()?,
    })
}

/// Converts a function signature.
pub(crate) fn function(message: tfplugin::Function) -> Result<Function, SchemaError> {
    let params = message.parameters.into_iter().map(parameter);
    Ok(Function {
        params: params.collect::<Result<_, _>>()?,
        variadic: message.variadic_parameter.map(parameter).transpose()?,
        result: plain_type(&message.r#return.unwrap_or_default().r#type)
            .map_err(|error| error.inside("return"))?,
    })
}

fn parameter(message: tfplugin::function::Parameter) -> Result<Parameter, SchemaError> {
    Ok(Parameter {
        ty: plain_type(&message.r#type).map_err(|error| error.inside(&message.name))?,
        name: message.name,
        null: message.allow_null_value,
        unknown: message.allow_unknown_values,
    })
}

fn identity_schema(message: ResourceIdentitySchema) -> Result<IdentitySchema, SchemaError> {
    let attributes = message.identity_attributes.into_iter().map(|attribute| {
        let ty = plain_type(&attribute.r#type).map_err(|error| error.inside(&attribute.name))?;
        Ok((attribute.name, (ty, attribute.required_for_import)))
    });
    Ok(IdentitySchema {
        version: message.version,
        attributes: collect_unique(attributes)?,
    })
}

fn block(message: v6::schema::Block) -> Result<Block, SchemaError> {
    let attributes = collect_unique(message.attributes.into_iter().map(attribute))?;
    let blocks = collect_unique(message.block_types.into_iter().map(nested_block))?;
    if let Some(name) = blocks.keys().find(|name| attributes.contains_key(*name)) {
        return Err(SchemaError::new("an attribute and a block have the same name").inside(name));
    }
    Ok(Block {
        attributes,
        blocks,
        deprecated: message.deprecated.then_some(message.deprecation_message),
    })
}

/// Collects entries by name, and rejects duplicates.
fn collect_unique<T>(
    entries: impl Iterator<Item = Result<(String, T), SchemaError>>,
) -> Result<BTreeMap<Arc<str>, T>, SchemaError> {
    let mut by_name = BTreeMap::new();
    for entry in entries {
        let (name, value) = entry?;
        let name: Arc<str> = name.into();
        if by_name.insert(name.clone(), value).is_some() {
            return Err(SchemaError::new("the name is used twice").inside(&name));
        }
    }
    Ok(by_name)
}

fn attribute(message: v6::schema::Attribute) -> Result<(String, Attribute), SchemaError> {
    let ty = match message.nested_type {
        Some(nested) => nested_attributes(nested),
        None => plain_type(&message.r#type).map(AttributeType::Plain),
    };
    let ty = ty.map_err(|error| error.inside(&message.name))?;
    let attribute = Attribute {
        ty,
        required: message.required,
        optional: message.optional,
        computed: message.computed,
        sensitive: message.sensitive,
        write_only: message.write_only,
        deprecated: message.deprecated.then_some(message.deprecation_message),
    };
    Ok((message.name, attribute))
}

fn nested_attributes(message: v6::schema::Object) -> Result<AttributeType, SchemaError> {
    let nesting = match message.nesting() {
        ObjectNesting::Single => Nesting::Single,
        ObjectNesting::List => Nesting::List,
        ObjectNesting::Set => Nesting::Set,
        ObjectNesting::Map => Nesting::Map,
        ObjectNesting::Invalid => return Err(SchemaError::new("the nesting mode is not valid")),
    };
    Ok(AttributeType::Nested {
        nesting,
        attributes: collect_unique(message.attributes.into_iter().map(attribute))?,
    })
}

fn nested_block(message: v6::schema::NestedBlock) -> Result<(String, NestedBlock), SchemaError> {
    let nesting = match message.nesting() {
        BlockNesting::Single => Nesting::Single,
        BlockNesting::List => Nesting::List,
        BlockNesting::Set => Nesting::Set,
        BlockNesting::Map => Nesting::Map,
        BlockNesting::Group => Nesting::Group,
        BlockNesting::Invalid => {
            return Err(SchemaError::new("the nesting mode is not valid").inside(&message.type_name));
        }
    };

    let content =
        block(message.block.unwrap_or_default()).map_err(|error| error.inside(&message.type_name))?;
    let items = |count: i64| u64::try_from(count).unwrap_or(0);
    let nested = NestedBlock {
        nesting,
        block: content,
        min_items: items(message.min_items),
        max_items: items(message.max_items),
    };
    Ok((message.type_name, nested))
}

fn plain_type(message: &[u8]) -> Result<Type, SchemaError> {
    json::type_from_text(message).map_err(|_| SchemaError::new("the type is not valid"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::proto::tfplugin5 as v5;

    fn attribute_of(name: &str, ty: &str) -> v6::schema::Attribute {
        v6::schema::Attribute {
            name: name.into(),
            r#type: ty.into(),
            ..Default::default()
        }
    }

    fn check(message: v6::schema::Block, expected: Result<&str, &str>) {
        let got = block(message)
            .map(|block| block.ty().to_string())
            .map_err(|error| error.to_string());
        assert_eq!(got.as_deref().map_err(String::as_str), expected);
    }

    #[test]
    fn blocks() {
        let nested = |name: &str, nesting: BlockNesting| v6::schema::NestedBlock {
            type_name: name.into(),
            block: Some(v6::schema::Block {
                attributes: vec![attribute_of("x", "\"bool\"")],
                ..Default::default()
            }),
            nesting: nesting.into(),
            ..Default::default()
        };
        let message = |attributes, block_types| v6::schema::Block {
            attributes,
            block_types,
            ..Default::default()
        };
        check(
            message(
                vec![attribute_of("a", r#"["list","string"]"#)],
                vec![nested("b", BlockNesting::Set)],
            ),
            Ok("object({a = list(string), b = set(object({x = bool}))})"),
        );
        let object = v6::schema::Object {
            attributes: vec![attribute_of("y", "\"number\"")],
            nesting: ObjectNesting::Map.into(),
        };
        let with_object = v6::schema::Attribute {
            nested_type: Some(object),
            ..attribute_of("o", "")
        };
        check(
            message(vec![with_object], vec![]),
            Ok("object({o = map(object({y = number}))})"),
        );
        check(
            message(vec![attribute_of("a", "\"wat\"")], vec![]),
            Err("a: the type is not valid"),
        );
        check(
            message(vec![attribute_of("a", "{")], vec![]),
            Err("a: the type is not valid"),
        );
        check(
            message(vec![], vec![nested("b", BlockNesting::Invalid)]),
            Err("b: the nesting mode is not valid"),
        );
        check(
            message(
                vec![attribute_of("a", "\"bool\""), attribute_of("a", "\"bool\"")],
                vec![],
            ),
            Err("a: the name is used twice"),
        );
        check(
            message(
                vec![attribute_of("b", "\"bool\"")],
                vec![nested("b", BlockNesting::Set)],
            ),
            Err("b: an attribute and a block have the same name"),
        );
    }

    #[test]
    fn protocol_5_attributes_convert_without_loss() {
        let original = v5::schema::Attribute {
            name: "p".into(),
            r#type: b"\"string\"".to_vec(),
            required: true,
            optional: true,
            computed: true,
            sensitive: true,
            deprecated: true,
            write_only: true,
            deprecation_message: "old".into(),
        };
        let (name, got) = attribute(original.into()).unwrap();
        assert_eq!(name, "p");
        assert!(got.required && got.optional && got.computed && got.sensitive && got.write_only);
        assert_eq!(got.deprecated.as_deref(), Some("old"));
    }
}
