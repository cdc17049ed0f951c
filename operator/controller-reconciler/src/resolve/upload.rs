//! Turns the upload of a PlanRequest into the files of a run. Pure.

use std::sync::Arc;

use ashlar_api::{Upload, WorkspaceSpec};
use ashlar_controller_model::{
    settings::inputs::InputError,
    sources::{
        bundle::{Bundle, engine_dialect, no_configuration},
        listed_files::{missing_variable_file, variable_file_path},
        path::{prefix, source_path},
    },
};

/// The uploaded files with `spec.source.extraFiles`. The bundle's `directories` are the paths that the upload has in full.
pub(crate) fn bundle(spec: &WorkspaceSpec, upload: &Upload) -> Result<Bundle, InputError> {
    let files = upload
        .unpack()
        .map_err(|error| InputError::Invalid(error.to_string()))?;
    let mut bundle = Bundle {
        root: upload.root.clone(),
        directories: upload.paths.iter().cloned().collect(),
        variable_files: spec.variable_files.clone(),
        ..Bundle::default()
    };
    for (path, file) in files {
        if file.is_executable {
            bundle.executables.insert(path.clone());
        }
        bundle.files.insert(path, file.content.into());
    }

    // Extra files do not count as a configuration. Planning only them would show the destruction of every resource.
    let dialect = engine_dialect(spec.dialect);
    if bundle.root_files(dialect).is_empty() {
        return Err(InputError::Invalid(no_configuration(dialect)));
    }

    for (name, text) in &spec.source.extra_files {
        let path = format!("{}{name}", prefix(&bundle.root));
        if source_path(&bundle.root, name).as_ref() != Some(&path) {
            return Err(InputError::Invalid(format!(
                "spec.source.extraFiles has {name:?}, which is not a path below the root module. Use another path."
            )));
        }
        bundle.files.insert(path, Arc::from(text.0.as_bytes()));
    }

    for name in &spec.variable_files {
        let path = variable_file_path(&bundle.root, name)?;
        if !bundle.files.contains_key(&path) {
            return Err(missing_variable_file(name, &path));
        }
    }
    Ok(bundle)
}
