//! Provider schemas: their conversion from protocol messages, their packed format and their cache.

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
