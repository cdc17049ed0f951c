//! Lays `spec.source.extraFiles` over a downloaded source. They stay in memory, because Workspaces share the source cache.

use std::{path::Path, sync::Arc};

use ashlar_config::Files;
use ashlar_controller_model::{
    settings::inputs::InputError,
    sources::{
        bundle::Bundle,
        path::{parents, prefix, source_path},
        source::FetchRequest,
    },
};

/// Validates the extra files, and returns them by their path in the source. `top` is the directory that contains the
/// downloaded source.
pub(super) fn locate(request: &FetchRequest, top: &Path) -> Result<Bundle, InputError> {
    let mut bundle = Bundle {
        root: request.path.clone(),
        ..Bundle::default()
    };
    for (name, text) in &request.extra_files {
        let invalid = |problem: &str| {
            InputError::Invalid(format!(
                "spec.source.extraFiles has {name:?}, {problem}. Use another path."
            ))
        };

        let path = format!("{}{name}", prefix(&request.path));
        if source_path(&request.path, name).as_ref() != Some(&path) {
            return Err(invalid("which is not a path below the root module"));
        }
        if name.split('/').next() == Some(".terraform") {
            return Err(invalid("but .terraform is reserved for downloaded modules"));
        }
        if top.join(&path).is_dir() {
            return Err(invalid("which is a directory of the source"));
        }
        if parents(&path).any(|parent| top.join(parent).is_file() || bundle.files.contains_key(parent)) {
            return Err(invalid("which is below a file"));
        }
        bundle.files.insert(path, Arc::from(text.0.as_bytes()));
    }
    Ok(bundle)
}

/// Combines two lists in the order of the names. An extra file replaces the one with its name.
pub(super) fn overlay(mut files: Files, extra: Files) -> Files {
    files.retain(|(name, _)| extra.iter().all(|(other, _)| other != name));
    files.extend(extra);
    files.sort();
    files
}
