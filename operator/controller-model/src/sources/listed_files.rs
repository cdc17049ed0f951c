//! The files that a spec selects for its environment: `spec.variableFiles` and `spec.state.backend.configFiles`. Pure.

use ashlar_api::WorkspaceSpec;
use serde::{Deserialize, Serialize};

use crate::{
    settings::inputs::InputError,
    sources::{bundle::auto_tfvars_order, path::source_path},
};

/// Paths relative to the root module, in increasing precedence.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct ListedFiles {
    pub variables: Vec<String>,
    pub backend: Vec<String>,
}

impl ListedFiles {
    pub fn of(spec: &WorkspaceSpec) -> Self {
        let backend = spec.state.iter().flat_map(|state| &state.backend);
        Self {
            variables: spec.variable_files.clone(),
            backend: backend.flat_map(|backend| backend.config_files.clone()).collect(),
        }
    }

    pub fn is_empty(&self) -> bool {
        self.variables.is_empty() && self.backend.is_empty()
    }

    /// The paths of the listed files, relative to the top of the source. `root` is the directory of the root module. An
    /// entry that is not a path inside the source is skipped.
    pub fn paths(&self, root: &str) -> impl Iterator<Item = String> {
        let names = self.variables.iter().chain(&self.backend);
        names.filter_map(move |name| source_path(root, name))
    }

    /// Whether the file at `path` belongs to another environment. That is assumed if the spec lists files of the same
    /// kind, but not this one. For example, listing only `prod.tfvars` excludes `dev.tfvars`.
    pub fn excludes(&self, root: &str, path: &str) -> bool {
        let is_same_kind = (!self.variables.is_empty() && is_optional_variable_file(path))
            || (!self.backend.is_empty() && path.ends_with(".tfbackend"));
        is_same_kind && !self.paths(root).any(|listed| listed == path)
    }
}

/// Whether `path` is a variable file that is not loaded automatically. The files of downloaded modules do not count.
pub fn is_optional_variable_file(path: &str) -> bool {
    let is_variable_file = path.ends_with(".tfvars") || path.ends_with(".tfvars.json");
    let is_loaded_automatically = path.rsplit('/').next().and_then(auto_tfvars_order).is_some();
    is_variable_file && !is_loaded_automatically && !path.contains(".terraform/modules/")
}

/// The path in the source of an entry of `spec.variableFiles`.
pub fn variable_file_path(root: &str, name: &str) -> Result<String, InputError> {
    source_path(root, name).ok_or_else(|| {
        InputError::Invalid(format!(
            "spec.variableFiles lists {name:?}, which is not a path inside the source. Use a path relative to the root \
             module, such as envs/prod.tfvars."
        ))
    })
}

pub fn missing_variable_file(name: &str, path: &str) -> InputError {
    InputError::Invalid(format!(
        "spec.variableFiles lists {name:?}, but the source has no file {path:?}. Add the file, or correct its path, \
         which is relative to the root module."
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_optional_files_of_a_listed_kind_are_excluded() {
        let listed = ListedFiles {
            variables: vec!["./envs/prod.tfvars".to_owned()],
            backend: Vec::new(),
        };
        for (path, expected) in [
            ("app/envs/prod.tfvars", false),
            ("app/envs/dev.tfvars", true),
            ("app/dev.tfvars.json", true),
            ("app/terraform.tfvars", false),
            ("app/a.auto.tfvars", false),
            ("app/envs/dev.tfbackend", false),
            ("app/.terraform/modules/m/test.tfvars", false),
        ] {
            assert_eq!(listed.excludes("app", path), expected, "{path}");
            assert!(!ListedFiles::default().excludes("app", path));
        }
    }

    #[test]
    fn a_variable_file_must_be_inside_the_source() {
        assert_eq!(variable_file_path("a/b", "../x").as_deref(), Ok("a/x"));
        for name in ["../../../x", "/x", "", "../..", "\u{1}"] {
            assert!(variable_file_path("a/b", name).is_err(), "{name:?}");
        }
    }
}
