//! A provider's schema with its derived value types, shared by all processes of that provider.

use std::{collections::HashMap, sync::Arc};

use ashlar_port::UpgradeRequest;
use ashlar_value::{
    Type, Value,
    json::{self, WireError},
    schema::{Block, ProviderSchema},
};
use parking_lot::Mutex;

use crate::proto::{tfplugin::DynamicValue, wire};

/// A provider schema that computes the value type of each resource type and data source once.
pub(crate) struct LoadedSchema {
    pub(crate) schema: Arc<ProviderSchema>,
    provider: Type,
    /// The type of `provider_meta` and its encoded null value, if the schema declares that block.
    meta: Option<(Type, Option<DynamicValue>)>,
    resources: Mutex<HashMap<Arc<str>, ResourceTypes>>,
    data_sources: Mutex<HashMap<Arc<str>, Type>>,
}

/// The object type and identity type of a resource type.
#[derive(Clone)]
pub(crate) struct ResourceTypes {
    pub(crate) object: Type,
    pub(crate) identity: Option<Type>,
}

impl LoadedSchema {
    pub(crate) fn new(schema: impl Into<Arc<ProviderSchema>>) -> Result<Self, WireError> {
        let schema: Arc<ProviderSchema> = schema.into();
        let meta = match &schema.provider_meta {
            Some(meta) => {
                let ty = meta.block.ty();
                let null = wire::encode(&Value::null(ty.clone()), &ty)?;
                Some((ty, null))
            }
            None => None,
        };
        Ok(Self {
            provider: schema.provider.block.ty(),
            schema,
            meta,
            resources: Mutex::default(),
            data_sources: Mutex::default(),
        })
    }

    /// Encodes a module's `provider_meta` value.
    pub(crate) fn meta(&self, value: Option<&Value>) -> Result<Option<DynamicValue>, WireError> {
        match (&self.meta, value) {
            (Some((ty, _)), Some(value)) => wire::encode(value, ty),
            (Some((_, null)), None) => Ok(null.clone()),
            (None, _) => Ok(None),
        }
    }

    pub(crate) fn resource(&self, kind: &str) -> Option<ResourceTypes> {
        let mut cache = self.resources.lock();
        if let Some(types) = cache.get(kind) {
            return Some(types.clone());
        }

        let (name, schema) = self.schema.resources.get_key_value(kind)?;
        let types = ResourceTypes {
            object: schema.block.ty(),
            identity: schema.identity.as_ref().map(|identity| identity.ty()),
        };
        cache.insert(name.clone(), types.clone());
        Some(types)
    }

    /// Decodes a stored object, unless it needs an upgrade or does not conform to the schema.
    pub(crate) fn decode_current(&self, stored: &UpgradeRequest<'_>) -> Option<Value> {
        if stored.is_flat || stored.version != self.schema.resources.get(stored.kind)?.version {
            return None;
        }
        json::decode(stored.json, &self.resource(stored.kind)?.object).ok()
    }

    pub(crate) fn resource_block(&self, kind: &str) -> Option<&Block> {
        self.schema.resources.get(kind).map(|schema| &schema.block)
    }

    /// Returns the type of a block's configuration, or `None` if the provider does not have that block type.
    pub(crate) fn config_type(&self, block: BlockType<'_>) -> Option<Type> {
        Some(match block {
            BlockType::Provider => self.provider.clone(),
            BlockType::Resource(kind) => self.resource(kind)?.object,
            BlockType::Data(kind) => self.data_source(kind)?,
            BlockType::Ephemeral(kind) => self.schema.ephemeral_resources.get(kind)?.block.ty(),
            BlockType::List(kind) => self.schema.lists.get(kind)?.block.ty(),
            BlockType::Action(kind) => self.schema.actions.get(kind)?.ty(),
        })
    }

    fn data_source(&self, kind: &str) -> Option<Type> {
        let mut cache = self.data_sources.lock();
        if let Some(ty) = cache.get(kind) {
            return Some(ty.clone());
        }

        let (name, schema) = self.schema.data_sources.get_key_value(kind)?;
        let ty = schema.block.ty();
        cache.insert(name.clone(), ty.clone());
        Some(ty)
    }
}

/// A kind of configuration block, with its type name.
#[derive(Clone, Copy, Debug)]
pub enum BlockType<'a> {
    /// The provider's own configuration.
    Provider,
    /// A managed resource.
    Resource(&'a str),
    /// A data source.
    Data(&'a str),
    /// An ephemeral resource.
    Ephemeral(&'a str),
    /// A list resource.
    List(&'a str),
    /// An action.
    Action(&'a str),
}

impl<'a> BlockType<'a> {
    /// Returns the kind of block, as diagnostics describe it, and the type name.
    pub(crate) fn labels(self) -> (&'static str, &'a str) {
        match self {
            Self::Provider => ("provider", ""),
            Self::Resource(name) => ("resource type", name),
            Self::Data(name) => ("data source", name),
            Self::Ephemeral(name) => ("ephemeral resource type", name),
            Self::List(name) => ("list resource type", name),
            Self::Action(name) => ("action", name),
        }
    }
}

#[cfg(test)]
mod tests {
    use ashlar_value::schema::{Attribute, AttributeType, Schema};

    use super::*;

    fn tag_block() -> Block {
        let attribute = Attribute {
            ty: AttributeType::Plain(Type::String),
            required: true,
            optional: false,
            computed: false,
            sensitive: false,
            write_only: false,
            deprecated: None,
        };
        Block {
            attributes: [("tag".into(), attribute)].into(),
            ..Block::default()
        }
    }

    #[test]
    fn only_a_conforming_object_of_the_current_version_is_decoded() {
        let resource = Schema {
            version: 2,
            block: tag_block(),
            ..Schema::default()
        };
        let schema = ProviderSchema {
            resources: [(Arc::from("a"), resource)].into(),
            ..ProviderSchema::default()
        };
        let loaded = LoadedSchema::new(schema).unwrap();
        let decode = |kind, version, json: &str, is_flat| {
            let json = json.as_bytes();
            loaded.decode_current(&UpgradeRequest {
                kind,
                version,
                json,
                is_flat,
            })
        };
        let stored = r#"{"tag": "x"}"#;
        let expected = Value::object(vec![(Arc::from("tag"), Value::string("x"))]);
        assert_eq!(decode("a", 2, stored, false), Some(expected));
        assert_eq!(decode("a", 1, stored, false), None);
        assert_eq!(decode("a", 2, stored, true), None);
        assert_eq!(decode("b", 2, stored, false), None);
        assert_eq!(decode("a", 2, r#"{"tag": []}"#, false), None);
    }

    #[test]
    fn provider_meta_is_sent_only_if_the_schema_declares_it() {
        let block = tag_block();
        let meta = Value::object(vec![(Arc::from("tag"), Value::string("mine"))]);
        let sent = |known: &LoadedSchema, meta| known.meta(meta).unwrap().map(|sent| sent.msgpack);
        let with_meta = ProviderSchema {
            provider_meta: Some(Schema {
                block,
                ..Schema::default()
            }),
            ..ProviderSchema::default()
        };
        let with_meta = LoadedSchema::new(with_meta).unwrap();
        assert_eq!(sent(&with_meta, Some(&meta)).unwrap(), b"\x81\xa3tag\xa4mine");
        assert_eq!(sent(&with_meta, None).unwrap(), b"\xc0");
        let other = LoadedSchema::new(ProviderSchema::default()).unwrap();
        assert_eq!(sent(&other, None), None);
    }
}
