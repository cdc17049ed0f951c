//! Collects the files of `spec.source.inline` and `spec.source.configMapRef`.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_api::{InputKind, WorkspaceSpec};
use ashlar_controller_model::{
    settings::inputs::InputError,
    sources::{
        bundle::{Bundle, auto_tfvars_order, engine_dialect, no_configuration},
        listed_files::{ListedFiles, missing_variable_file, variable_file_path},
    },
};

use super::objects::ReferencedObjects;

/// Collects the files, and checks that they form a configuration.
pub fn bundle(spec: &WorkspaceSpec, objects: &ReferencedObjects) -> Result<Bundle, InputError> {
    let dialect = engine_dialect(spec.dialect);
    let is_root_file = |name: &str| !name.contains('/') && ashlar_config::is_config(name, dialect);

    let mut files = BTreeMap::<String, Arc<[u8]>>::new();
    if let Some(inline) = &spec.source.inline {
        for (name, text) in &inline.files {
            files.insert(name.clone(), Arc::from(text.0.as_bytes()));
        }
    }
    if let Some(map) = &spec.source.config_map_ref {
        for (key, bytes) in objects.get(InputKind::ConfigMap, &map.name)? {
            // Only files that are parsed have to be text.
            if is_root_file(key) || auto_tfvars_order(key).is_some() {
                objects.utf8(InputKind::ConfigMap, &map.name, key, bytes)?;
            }
            files.insert(key.clone(), Arc::from(bytes.as_slice()));
        }
    }

    if !files.keys().any(|name| is_root_file(name)) {
        return Err(InputError::Invalid(no_configuration(dialect)));
    }
    if let Some(name) = files.keys().find(|name| !is_plain_path(name)) {
        return Err(InputError::Invalid(format!(
            "The source file name {name:?} is invalid. Use a relative path without \".\" or \"..\" segments."
        )));
    }

    for name in &spec.variable_files {
        let path = variable_file_path(".", name)?;
        let bytes = files
            .get(&path)
            .ok_or_else(|| missing_variable_file(name, &path))?;
        if let Some(map) = &spec.source.config_map_ref {
            objects.utf8(InputKind::ConfigMap, &map.name, &path, bytes)?;
        }
    }

    Ok(Bundle {
        variable_files: spec.variable_files.clone(),
        ..Bundle::of_files(files)
    })
}

/// Whether these files need a fetch run although they are already in the cluster. The run downloads the modules that
/// they call.
///
/// A fetch is also needed if a file seems to belong to another environment, such as `dev.tfvars` when the spec lists
/// only `prod.tfvars`. The run finds out whether the configuration reads that file.
pub(super) fn needs_fetch(spec: &WorkspaceSpec, bundle: &Bundle) -> bool {
    let listed = ListedFiles::of(spec);
    bundle.may_call_modules() || bundle.files.keys().any(|path| listed.excludes(".", path))
}

fn is_plain_path(path: &str) -> bool {
    !path.contains('\0') && path.split('/').all(|segment| !matches!(segment, "" | "." | ".."))
}
