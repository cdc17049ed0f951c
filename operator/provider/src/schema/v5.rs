//! Converts protocol 5 schema messages to those of protocol 6, which is a superset.

use std::collections::HashMap;

use crate::proto::{tfplugin5 as v5, tfplugin6 as v6};

impl From<v5::SchemaResponse> for v6::SchemaResponse {
    fn from(message: v5::SchemaResponse) -> Self {
        let all = |schemas: HashMap<String, v5::Schema>| {
            schemas
                .into_iter()
                .map(|(name, schema)| (name, schema.into()))
                .collect()
        };
        let actions = message.action_schemas.into_iter().map(|(name, action)| {
            let schema = action.schema.map(Into::into);
            (name, v6::ActionSchema { schema })
        });
        Self {
            provider: message.provider.map(Into::into),
            resource_schemas: all(message.resource_schemas),
            data_source_schemas: all(message.data_source_schemas),
            diagnostics: message.diagnostics,
            provider_meta: message.provider_meta.map(Into::into),
            server_capabilities: message.server_capabilities,
            ephemeral_resource_schemas: all(message.ephemeral_resource_schemas),
            list_resource_schemas: all(message.list_resource_schemas),
            action_schemas: actions.collect(),
            functions: message.functions,
        }
    }
}

impl From<v5::Schema> for v6::Schema {
    fn from(message: v5::Schema) -> Self {
        Self {
            version: message.version,
            block: message.block.map(Into::into),
        }
    }
}

impl From<v5::schema::Block> for v6::schema::Block {
    fn from(message: v5::schema::Block) -> Self {
        Self {
            version: message.version,
            attributes: message.attributes.into_iter().map(Into::into).collect(),
            block_types: message.block_types.into_iter().map(Into::into).collect(),
            deprecated: message.deprecated,
            deprecation_message: message.deprecation_message,
        }
    }
}

impl From<v5::schema::Attribute> for v6::schema::Attribute {
    fn from(message: v5::schema::Attribute) -> Self {
        Self {
            name: message.name,
            r#type: message.r#type,
            required: message.required,
            optional: message.optional,
            computed: message.computed,
            sensitive: message.sensitive,
            deprecated: message.deprecated,
            nested_type: None,
            write_only: message.write_only,
            deprecation_message: message.deprecation_message,
        }
    }
}

impl From<v5::schema::NestedBlock> for v6::schema::NestedBlock {
    fn from(message: v5::schema::NestedBlock) -> Self {
        Self {
            type_name: message.type_name,
            block: message.block.map(Into::into),
            // Both versions use the same enum values.
            nesting: message.nesting,
            min_items: message.min_items,
            max_items: message.max_items,
        }
    }
}
