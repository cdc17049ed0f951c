//! Provider schemas: their conversion from protocol messages, their packed format and their cache.
//!
//! - `v5`, `convert`: convert schema messages from protocol 5 to 6, and from protocol 6 to the engine's types
//! - `packed`: the stored format, in which each type is decoded on first use
//! - `loaded`: a schema in memory, with the value types that calls need
//! - `cache`, `directory`: the cache in memory and on disk, and its files
//! - `binary`: identifies the binary that a cached schema belongs to
//! - `scoped`: stores the unverified schemas that other processes offer

mod binary;
mod cache;
mod convert;
mod directory;
mod loaded;
mod packed;
mod scoped;
mod v5;

pub use binary::{Binary, FileDigest};
pub(crate) use binary::{BinaryId, read_digest};
pub use cache::{SchemaCache, UpstreamSchemas};
pub use loaded::BlockType;
pub(crate) use loaded::{LoadedSchema, ResourceTypes};
pub(crate) use packed::{pack, unpack};
