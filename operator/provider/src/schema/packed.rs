//! A compact format for provider schemas, in which each *type*, such as a resource type or a data source, is decoded on
//! first use.
//!
//! The format is a magic line, a SHA-256 digest of the rest, an index, and one separately compressed protobuf message
//! per type. Packing validates every type, so an invalid schema fails immediately and not on first use.

use std::{
    collections::{BTreeMap, HashMap},
    mem::take,
    sync::Arc,
};

use ashlar_value::schema::{Block, LazyMap, ProviderSchema, Schema};
use bytes::Bytes;
use prost::Message;
use sha2::{Digest, Sha256};

use super::convert::{SchemaError, function, schema};
use crate::proto::{tfplugin::ResourceIdentitySchema, tfplugin6 as v6};

/// Increase the version when the format changes, or when schema validation becomes stricter.
const MAGIC: &[u8; 16] = b"ashlar schema 2\n";
const DIGEST_BYTES: usize = 32;
/// The zstd default. Higher levels gain little.
const COMPRESSION_LEVEL: i32 = 3;
/// Maximum uncompressed size of one type, which equals the gRPC message limit.
const TYPE_LIMIT: u32 = 256 << 20;

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the cached schema is corrupt or has an unsupported format")]
pub(crate) struct CorruptSchema;

/// The kind of a type in the schema. The numbers are part of the stored format.
#[derive(Clone, Copy, Debug, PartialEq, Eq, prost::Enumeration)]
#[repr(i32)]
enum Kind {
    Resource = 0,
    Data = 1,
    Ephemeral = 2,
    Action = 3,
    List = 4,
}

/// The table of contents of a packed schema.
#[derive(Clone, PartialEq, Message)]
struct Index {
    /// The schema response with its types removed.
    #[prost(message, optional, tag = "1")]
    head: Option<v6::SchemaResponse>,
    #[prost(message, repeated, tag = "2")]
    entries: Vec<Entry>,
}

/// The location of one compressed [`TypeRecord`].
#[derive(Clone, PartialEq, Message)]
struct Entry {
    #[prost(enumeration = "Kind", tag = "1")]
    kind: i32,
    #[prost(string, tag = "2")]
    name: String,
    /// The offset of the compressed type from the end of the index.
    #[prost(uint64, tag = "3")]
    offset: u64,
    #[prost(uint32, tag = "4")]
    length: u32,
    /// The uncompressed length.
    #[prost(uint32, tag = "5")]
    unpacked: u32,
}

/// The schema of one type, such as a resource type, in the form in which it is compressed.
#[derive(Clone, PartialEq, Message)]
struct TypeRecord {
    #[prost(message, optional, tag = "1")]
    schema: Option<v6::Schema>,
    #[prost(message, optional, tag = "2")]
    identity: Option<ResourceIdentitySchema>,
}

impl TypeRecord {
    fn convert(self) -> Result<Schema, SchemaError> {
        schema(self.schema.unwrap_or_default(), self.identity)
    }
}

/// Validates and packs a schema response. `identities` has the identity schemas by resource type.
pub(crate) fn pack(
    mut response: v6::SchemaResponse,
    mut identities: HashMap<String, ResourceIdentitySchema>,
) -> Result<Vec<u8>, SchemaError> {
    let mut packer = Packer::default();
    let actions = take(&mut response.action_schemas).into_iter();
    let actions = actions.map(|(name, action)| (name, action.schema.unwrap_or_default()));
    for (kind, types) in [
        (Kind::Resource, take(&mut response.resource_schemas)),
        (Kind::Data, take(&mut response.data_source_schemas)),
        (Kind::Ephemeral, take(&mut response.ephemeral_resource_schemas)),
        (Kind::Action, actions.collect()),
        (Kind::List, take(&mut response.list_resource_schemas)),
    ] {
        // Sorting makes the result deterministic.
        let types: BTreeMap<String, v6::Schema> = types.into_iter().collect();
        for (name, schema) in types {
            let identity = match kind {
                Kind::Resource => identities.remove(&name),
                _ => None,
            };
            packer.add(kind, name, schema, identity)?;
        }
    }

    // The head is converted here only to validate it.
    response.diagnostics.clear();
    head(response.clone())?;
    packer.index.head = Some(response);
    Ok(packer.finish())
}

#[derive(Default)]
struct Packer {
    index: Index,
    types: Vec<u8>,
}

impl Packer {
    fn add(
        &mut self,
        kind: Kind,
        name: String,
        schema: v6::Schema,
        identity: Option<ResourceIdentitySchema>,
    ) -> Result<(), SchemaError> {
        let record = TypeRecord {
            schema: Some(schema),
            identity,
        };
        let bytes = record.encode_to_vec();
        // The type is converted here only to validate it.
        record.convert().map_err(|error| error.inside(&name))?;

        let too_large = |_| SchemaError::new("the schema is too large").inside(&name);
        let unpacked = u32::try_from(bytes.len()).map_err(too_large)?;
        let packed = zstd::bulk::compress(&bytes, COMPRESSION_LEVEL).map_err(|error| {
            SchemaError::new(format!("failed to compress the schema: {error}")).inside(&name)
        })?;
        let length = u32::try_from(packed.len()).map_err(too_large)?;

        self.index.entries.push(Entry {
            kind: kind.into(),
            offset: u64::try_from(self.types.len()).unwrap_or(u64::MAX),
            length,
            unpacked,
            name,
        });
        self.types.extend(packed);
        Ok(())
    }

    fn finish(self) -> Vec<u8> {
        let index = self.index.encode_length_delimited_to_vec();
        let mut digest = Sha256::new();
        digest.update(&index);
        digest.update(&self.types);
        [MAGIC.as_slice(), &digest.finalize(), &index, &self.types].concat()
    }
}

/// Converts the *head* of a schema, which is not loaded lazily: the provider blocks, functions and capabilities.
fn head(response: v6::SchemaResponse) -> Result<ProviderSchema, SchemaError> {
    let provider = response
        .provider
        .ok_or_else(|| SchemaError::new("the response has no schema for this block").inside("provider"))?;
    let capabilities = response.server_capabilities.unwrap_or_default();

    let block = |name, message| schema(message, None).map_err(|error| error.inside(name));
    let meta = response.provider_meta.map(|meta| block("provider_meta", meta));
    let functions = response.functions.into_iter().map(|(name, message)| {
        let converted = function(message).map_err(|error| error.inside(&name))?;
        Ok((Arc::from(name), converted))
    });

    Ok(ProviderSchema {
        provider: block("provider", provider)?,
        provider_meta: meta.transpose()?,
        functions: functions.collect::<Result<_, SchemaError>>()?,
        plan_destroy: capabilities.plan_destroy,
        get_provider_schema_optional: capabilities.get_provider_schema_optional,
        move_resource_state: capabilities.move_resource_state,
        generate_resource_config: capabilities.generate_resource_config,
        ..ProviderSchema::default()
    })
}

/// The compressed types, indexed by kind and name.
struct PackedTypes {
    bytes: Bytes,
    /// The offset of the first type in `bytes`.
    start: usize,
    entries: HashMap<(i32, Box<str>), Entry>,
}

impl PackedTypes {
    fn record(&self, kind: Kind, name: &str) -> Option<TypeRecord> {
        let entry = self.entries.get(&(kind.into(), name.into()))?;
        let offset = self.start.checked_add(usize::try_from(entry.offset).ok()?)?;
        let end = offset.checked_add(usize::try_from(entry.length).ok()?)?;
        let packed = self.bytes.get(offset..end)?;

        let unpacked = usize::try_from(entry.unpacked.min(TYPE_LIMIT)).ok()?;
        let bytes = zstd::bulk::decompress(packed, unpacked).ok()?;
        TypeRecord::decode(&*bytes).ok()
    }

    fn schema(&self, kind: Kind, name: &str) -> Option<Schema> {
        let schema = self.record(kind, name).and_then(|record| record.convert().ok());
        if schema.is_none() {
            // This indicates a bug, because packing validated the type and the digest was verified.
            tracing::error!(name, "failed to decode a type from the cached provider schema");
        }
        schema
    }
}

/// Verifies the digest, and returns a schema whose types are decoded lazily.
pub(crate) fn unpack(bytes: Bytes) -> Result<ProviderSchema, CorruptSchema> {
    let body = bytes.strip_prefix(MAGIC.as_slice()).ok_or(CorruptSchema)?;
    let (digest, body) = body.split_at_checked(DIGEST_BYTES).ok_or(CorruptSchema)?;
    if Sha256::digest(body).as_slice() != digest {
        return Err(CorruptSchema);
    }

    let mut rest = body;
    let index = Index::decode_length_delimited(&mut rest).map_err(|_| CorruptSchema)?;
    let start = bytes.len() - rest.len();
    let schema = head(index.head.unwrap_or_default()).map_err(|_| CorruptSchema)?;

    // One list for each `Kind`, in the order of their numbers.
    let mut names: [Vec<Arc<str>>; 5] = Default::default();
    let mut entries = HashMap::new();
    for mut entry in index.entries {
        let kind = usize::try_from(entry.kind).map_err(|_| CorruptSchema)?;
        let names = names.get_mut(kind).ok_or(CorruptSchema)?;
        let name = take(&mut entry.name);
        names.push(name.as_str().into());
        entries.insert((entry.kind, name.into()), entry);
    }

    let types = Arc::new(PackedTypes {
        bytes: bytes.clone(),
        start,
        entries,
    });

    let [resources, data_sources, ephemeral_resources, actions, lists] = names;
    let lazy = |names: Vec<Arc<str>>, kind: Kind| -> LazyMap<Schema> {
        let types = types.clone();
        LazyMap::with_loader(names, Arc::new(move |name: &str| types.schema(kind, name)))
    };
    let blocks: LazyMap<Block> = {
        let types = types.clone();
        let block = move |name: &str| types.schema(Kind::Action, name).map(|schema| schema.block);
        LazyMap::with_loader(actions, Arc::new(block))
    };
    Ok(ProviderSchema {
        resources: lazy(resources, Kind::Resource),
        data_sources: lazy(data_sources, Kind::Data),
        ephemeral_resources: lazy(ephemeral_resources, Kind::Ephemeral),
        actions: blocks,
        lists: lazy(lists, Kind::List),
        ..schema
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::proto::tfplugin;

    fn schema_with_attribute(name: &str, ty: &str) -> v6::Schema {
        let attribute = v6::schema::Attribute {
            name: name.to_owned(),
            r#type: ty.into(),
            ..Default::default()
        };
        v6::Schema {
            version: 3,
            block: Some(v6::schema::Block {
                attributes: vec![attribute],
                ..Default::default()
            }),
        }
    }

    fn response() -> v6::SchemaResponse {
        v6::SchemaResponse {
            provider: Some(schema_with_attribute("region", "\"string\"")),
            resource_schemas: HashMap::from([
                ("a_pot".to_owned(), schema_with_attribute("clay", "\"number\"")),
                (
                    "a_tile".to_owned(),
                    schema_with_attribute("glaze", "[\"list\",\"string\"]"),
                ),
            ]),
            data_source_schemas: HashMap::from([(
                "a_pot".to_owned(),
                schema_with_attribute("of", "\"bool\""),
            )]),
            action_schemas: HashMap::from([(
                "a_fire".to_owned(),
                v6::ActionSchema {
                    schema: Some(schema_with_attribute("heat", "\"number\"")),
                },
            )]),
            list_resource_schemas: HashMap::from([(
                "a_pot".to_owned(),
                schema_with_attribute("shelf", "\"string\""),
            )]),
            server_capabilities: Some(tfplugin::ServerCapabilities {
                plan_destroy: true,
                ..Default::default()
            }),
            ..Default::default()
        }
    }

    #[test]
    fn round_trip_preserves_types_by_kind_and_name() {
        let identity = ResourceIdentitySchema {
            version: 2,
            identity_attributes: Vec::new(),
        };
        let packed = pack(response(), HashMap::from([("a_pot".to_owned(), identity)])).unwrap();
        let schema = unpack(packed.into()).unwrap();
        let pot = schema.resources.get("a_pot").unwrap();
        assert_eq!(pot.version, 3);
        assert_eq!(pot.block.ty().to_string(), "object({clay = number})");
        assert_eq!(pot.identity.as_ref().unwrap().version, 2);
        let data = schema.data_sources.get("a_pot").unwrap();
        assert_eq!(data.block.ty().to_string(), "object({of = bool})");
        assert!(data.identity.is_none());
        assert!(
            schema
                .actions
                .get("a_fire")
                .unwrap()
                .attributes
                .contains_key("heat")
        );
        let list = schema.lists.get("a_pot").unwrap();
        assert_eq!(list.block.ty().to_string(), "object({shelf = string})");
        assert_eq!(schema.resources.keys().count(), 2);
        assert!(schema.plan_destroy && !schema.move_resource_state);
        assert!(schema.provider.block.attributes.contains_key("region"));
    }

    #[test]
    fn packing_rejects_invalid_schemas() {
        let mut invalid = response();
        let broken = schema_with_attribute("glaze", "\"wat\"");
        invalid.resource_schemas.insert("a_tile".to_owned(), broken);
        let error = pack(invalid, HashMap::new()).unwrap_err();
        assert_eq!(error.to_string(), "a_tile.glaze: the type is not valid");
        let error = pack(v6::SchemaResponse::default(), HashMap::new()).unwrap_err();
        assert_eq!(
            error.to_string(),
            "provider: the response has no schema for this block"
        );
    }

    #[test]
    fn detects_corruption_and_truncation() {
        let packed = pack(response(), HashMap::new()).unwrap();
        for offset in 0..packed.len() {
            let mut changed = packed.clone();
            changed[offset] ^= 1;
            assert_eq!(unpack(changed.into()).err(), Some(CorruptSchema), "byte {offset}");
            assert_eq!(
                unpack(packed[..offset].to_vec().into()).err(),
                Some(CorruptSchema),
                "cut at {offset}"
            );
        }
        assert!(unpack(packed.into()).is_ok());
    }
}
