//! The key that determines which runs may reuse a process.

use std::{os::unix::fs::MetadataExt, path::PathBuf, sync::Arc};

use ashlar_value::{
    Value,
    schema::{Attribute, AttributeType, Block, ProviderSchema},
};

use crate::{
    process::Environment,
    proto::wire::{encoded_config_digest, hash_parts},
    rpc::PluginOptions,
};

/// A process is reused only by a run with an equal key. The key contains digests, because the inputs may be secret.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) struct PoolKey {
    pub(crate) tenant: Arc<str>,
    /// The result of [`launch_digest`].
    pub(crate) launch: [u8; 32],
    /// The digest of the provider's address and binary.
    pub(crate) program: [u8; 32],
    /// The digest of the provider configuration, or `None` for an unconfigured process.
    pub(crate) config: Option<[u8; 32]>,
}

/// Hashes the paths, variables and sandbox mode of a process, which cannot change after it has started.
pub(crate) fn launch_digest(options: &PluginOptions) -> [u8; 32] {
    let launch = &options.launch;
    let bytes = |path: &PathBuf| path.as_os_str().as_encoded_bytes().to_vec();
    let mut parts: Vec<Vec<u8>> = vec![
        options.terraform_version.clone().into(),
        format!("{:?}", launch.fence).into(),
        bytes(&launch.launcher.program),
        bytes(&launch.working_folder),
    ];

    // Include the directory's inode. If the directory is deleted and created again at the same path, a running process and
    // its sandbox rules still refer to the old directory.
    let inode = std::fs::metadata(&launch.working_folder).map_or(0, |metadata| metadata.ino());
    parts.push(inode.to_be_bytes().into());

    for (name, paths) in [("read", &launch.readable), ("write", &launch.writable)] {
        parts.push(format!("{name} {}", paths.len()).into());
        parts.extend(paths.iter().map(bytes));
    }

    let (kind, variables) = match &launch.environment {
        Environment::Inherited(variables) => ("inherited", variables),
        Environment::Only(variables) => ("only", variables),
    };
    parts.push(kind.into());
    let mut variables: Vec<_> = variables.iter().collect();
    variables.sort();
    for (name, value) in variables {
        parts.push(name.as_encoded_bytes().to_vec());
        parts.push(value.as_encoded_bytes().to_vec());
    }

    hash_parts(parts.iter().map(Vec::as_slice))
}

/// Returns the digest under which a configured process is pooled. Returns `None` if the configuration has unknown
/// values, or if the schema has write-only attributes, whose values must not outlive the run.
pub(crate) fn config_digest(
    schema: &ProviderSchema,
    config: &Value,
    deferral_allowed: bool,
) -> Option<[u8; 32]> {
    if !config.is_wholly_known() || has_write_only(&schema.provider.block) {
        return None;
    }
    let encoded = encoded_config_digest(schema, config)?;
    Some(hash_parts([&encoded[..], &[u8::from(deferral_allowed)]]))
}

fn has_write_only(block: &Block) -> bool {
    fn is_write_only(attribute: &Attribute) -> bool {
        attribute.write_only
            || match &attribute.ty {
                AttributeType::Plain(_) => false,
                AttributeType::Nested { attributes, .. } => attributes.values().any(is_write_only),
            }
    }

    block.attributes.values().any(is_write_only)
        || block.blocks.values().any(|nested| has_write_only(&nested.block))
}
