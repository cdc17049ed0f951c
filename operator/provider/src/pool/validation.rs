//! Validation requests for unconfigured providers, and a cache of their results.
//!
//! Blocks are validated by an unconfigured process, because a configured process may validate them differently. So that
//! a run does not need such a process every time, the results are cached with the Workspace's pooled processes.
//!
//! Runs share a cache only if they have the same Workspace, files, environment and provider binary. A cache is dropped
//! with the last of its pooled processes, unless a drift check has added it to the `ValidationHistory`. That history
//! retains the cache for later drift checks.

use std::collections::HashMap;

use ashlar_port::{Provider, ProviderDiag};
use ashlar_value::Value;
use parking_lot::Mutex;

use crate::{
    proto::wire::{self, hash_parts},
    schema::{BlockType, LoadedSchema},
};

/// Limits the size of one cache. Each result and each of its warnings counts as one.
const MAX_CACHE_SIZE: usize = 20_000;
/// Results with more text than this are not cached.
const MAX_RESULT_BYTES: usize = 2 << 10;

/// Sends the validation request for this kind of block to `provider`.
pub(crate) async fn validate(
    provider: &dyn Provider,
    block: BlockType<'_>,
    config: &Value,
) -> Vec<ProviderDiag> {
    match block {
        BlockType::Provider => provider.validate_provider(config).await,
        BlockType::Resource(kind) => provider.validate_resource(kind, config).await,
        BlockType::Data(kind) => provider.validate_data(kind, config).await,
        BlockType::Ephemeral(kind) => provider.validate_ephemeral(kind, config).await,
        BlockType::List(kind) => provider.validate_list(kind, config).await,
        BlockType::Action(kind) => provider.validate_action(kind, config).await,
    }
}

/// Returns the cache key of a validation request, or `None` if it cannot be encoded.
pub(crate) fn request_digest(
    loaded: &LoadedSchema,
    block: BlockType<'_>,
    config: &Value,
) -> Option<[u8; 32]> {
    let (kind, name) = match block {
        BlockType::Provider => ("provider", ""),
        BlockType::Resource(name) => ("resource", name),
        BlockType::Data(name) => ("data", name),
        BlockType::Ephemeral(name) => ("ephemeral", name),
        BlockType::List(name) => ("list", name),
        BlockType::Action(name) => ("action", name),
    };
    let encoded = wire::encode(config, &loaded.config_type(block)?).ok()??;
    Some(hash_parts([kind.as_bytes(), name.as_bytes(), &encoded.msgpack]))
}

/// The warnings of successful validations, by request digest.
#[derive(Default)]
pub(crate) struct ValidationCache(Mutex<Entries>);

#[derive(Default)]
struct Entries {
    results: HashMap<[u8; 32], Vec<ProviderDiag>>,
    /// The number of results plus the number of their warnings.
    size: usize,
}

impl ValidationCache {
    pub(crate) fn get(&self, digest: &[u8; 32]) -> Option<Vec<ProviderDiag>> {
        self.0.lock().results.get(digest).cloned()
    }

    pub(crate) fn size(&self) -> usize {
        self.0.lock().size
    }

    /// Caches the warnings of a successful validation, unless they exceed a size limit.
    pub(crate) fn insert(&self, digest: [u8; 32], diags: &[ProviderDiag]) {
        let bytes: usize = diags
            .iter()
            .map(|diag| diag.summary.len() + diag.detail.len())
            .sum();

        let mut entries = self.0.lock();
        let size = entries.size + 1 + diags.len();
        if bytes <= MAX_RESULT_BYTES && size <= MAX_CACHE_SIZE && !entries.results.contains_key(&digest) {
            entries.results.insert(digest, diags.to_vec());
            entries.size = size;
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use ashlar_value::schema::{ProviderSchema, Schema};

    use super::*;

    #[test]
    fn a_resource_and_a_data_source_of_one_name_have_different_keys() {
        let schema = ProviderSchema {
            resources: [(Arc::from("a"), Schema::default())].into(),
            data_sources: [(Arc::from("a"), Schema::default())].into(),
            ..ProviderSchema::default()
        };
        let loaded = LoadedSchema::new(schema).unwrap();
        let config = Value::empty(&Schema::default().block.ty());
        let [resource, data] = [BlockType::Resource("a"), BlockType::Data("a")]
            .map(|block| request_digest(&loaded, block, &config).unwrap());
        assert_ne!(resource, data);
    }
}
