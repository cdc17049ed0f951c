//! Terraform's data directory, configuration files and output values.
//!
//! Only local commands read `TF_DATA_DIR`. The operator always uses `.terraform`.

use std::{
    ffi::OsStr,
    path::{Component, Path, PathBuf},
    sync::Arc,
};

use ashlar_config::Files;
use ashlar_value::{Value, json};
use serde_json::Value as Json;

/// The directory with the selected workspace, Terraform's backend record, and installed modules and providers. It is
/// either absolute or relative to the root module.
pub fn data_dir() -> PathBuf {
    resolve(&std::env::var_os("TF_DATA_DIR").unwrap_or_default())
}

/// Interprets the value of `TF_DATA_DIR`. Like Terraform, this resolves `..` lexically, without following symbolic links.
fn resolve(value: &OsStr) -> PathBuf {
    if value.is_empty() {
        return ".terraform".into();
    }

    let mut path = PathBuf::new();
    for component in Path::new(value).components() {
        match component {
            Component::CurDir => {}
            Component::ParentDir if path.has_root() || path.file_name().is_some() => {
                path.pop();
            }
            other => path.push(other),
        }
    }
    path
}

/// Empties the files that cannot declare a block of one of these types, so that they need not be parsed.
pub fn filter_by_block_type(files: &Files, block_types: &[&str]) -> Files {
    let filter = |(name, text): &(Arc<str>, Arc<str>)| {
        // JSON files are always parsed, because escapes can hide a block type from the text search.
        let may_declare = name.ends_with(".json") || block_types.iter().any(|word| text.contains(word));
        (
            name.clone(),
            if may_declare { text.clone() } else { Arc::default() },
        )
    };
    files.iter().map(filter).collect()
}

/// Converts a known, unmarked value to JSON, without its type.
pub fn value_json(value: &Value) -> anyhow::Result<Json> {
    let encoded = json::encode(value, &value.ty())
        .map_err(|error| anyhow::anyhow!("Failed to encode the output as JSON: {}", error.message))?;
    Ok(serde_json::from_slice(&encoded)?)
}
