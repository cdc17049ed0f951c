//! The *bundle*: the files that a run can read.
//!
//! A run can read no other part of the source. The digest of a bundle therefore covers everything that a plan depends on.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::PathBuf,
    sync::Arc,
};

use ashlar_config::{Files, VersionCheck, is_config, source::clean};
use ashlar_diag::decode;
use ashlar_runner::ModuleLocations;
use ashlar_value::Dialect;
use serde::{Deserialize, Serialize};

use crate::sources::path::{prefix, source_path};

/// A root module, its child modules and the files that they can read.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Bundle {
    /// The directory of the root module.
    pub root: String,
    /// The content of each file, by its path relative to the top of the source.
    pub files: BTreeMap<String, Arc<[u8]>>,
    /// The paths of the executable files.
    pub executables: BTreeSet<String>,
    /// The included parts of the source, as an encoded [`ashlar_runner::SourceView`]. Empty if nothing is left out.
    ///
    /// Plans of earlier releases have a list of directories instead.
    pub directories: BTreeSet<String>,
    /// The directory of each child module, relative to the root module. It is set when the modules are loaded.
    #[serde(
        default,
        with = "crate::sources::module_locations",
        skip_serializing_if = "Option::is_none"
    )]
    pub modules: Option<ModuleLocations>,
    /// Whether paths that the configuration may use were left out because of the size limit. It is set with `modules`.
    #[serde(default)]
    pub is_reduced: bool,
    /// The variable files that `spec.variableFiles` lists, relative to the root module. Each of them is in `files`.
    #[serde(default)]
    pub variable_files: Vec<String>,
    /// Paths in the source that are outside the bundle. An error about a missing variable can suggest a variable file
    /// among them. They are set together with `modules`.
    #[serde(skip)]
    pub other_files: BTreeSet<String>,
}

impl Bundle {
    /// A bundle whose root module is in the top directory.
    pub fn of_files(files: BTreeMap<String, Arc<[u8]>>) -> Self {
        Self {
            root: ".".to_owned(),
            files,
            ..Self::default()
        }
    }

    #[cfg(any(test, feature = "testing"))]
    pub fn of_texts(texts: BTreeMap<String, String>) -> Self {
        Self::of_files(
            texts
                .into_iter()
                .map(|(name, text)| (name, text.into_bytes().into()))
                .collect(),
        )
    }

    /// A bundle with only some of the files.
    pub fn filter(&self, is_wanted: impl Fn(&str) -> bool) -> Self {
        let mut bundle = self.clone();
        bundle.files.retain(|path, _| is_wanted(path));
        bundle.executables.retain(|path| is_wanted(path));
        bundle
    }

    /// Whether a file mentions `abspath` or `path.cwd`, whose values contain the working directory.
    pub fn may_use_absolute_paths(&self) -> bool {
        // A script's `os.path.abspath` is not the function.
        let calls_abspath = |text: &str| {
            text.match_indices("abspath")
                .any(|(start, _)| !text[..start].ends_with('.'))
        };
        let mentions = |bytes: &Arc<[u8]>| {
            str::from_utf8(bytes).is_ok_and(|text| calls_abspath(text) || text.contains("path.cwd"))
        };

        self.files
            .iter()
            .any(|(path, bytes)| !path.ends_with(".md") && mentions(bytes))
    }

    pub fn directory_paths(&self) -> Vec<PathBuf> {
        self.directories.iter().map(PathBuf::from).collect()
    }

    /// The configuration files of the root module.
    pub fn root_files(&self, dialect: Dialect) -> Files {
        self.module_files(&self.root, ".", dialect)
    }

    /// The configuration files of all modules, named relative to the root module.
    pub fn config_files(&self, dialect: Dialect) -> Files {
        let Some(modules) = &self.modules else {
            let files = self.files.iter().filter(|(path, _)| is_config(path, dialect));
            return files.map(|(path, bytes)| text_file(path, bytes)).collect();
        };

        let module_paths: BTreeSet<&str> = modules
            .folders
            .values()
            .map(|path| &**path)
            .filter(|path| *path != ".")
            .collect();
        let children = module_paths.into_iter().flat_map(|module_path| {
            let directory = clean(&format!("{}/{module_path}", self.root));
            self.module_files(&directory, module_path, dialect)
        });
        self.root_files(dialect).into_iter().chain(children).collect()
    }

    /// The configuration files in `directory`, which is relative to the top of the source. Each returned name starts
    /// with `module_path` instead, which is the same directory relative to the root module.
    pub fn module_files(&self, directory: &str, module_path: &str, dialect: Dialect) -> Files {
        let files = self
            .files_in(directory)
            .filter(|(name, _)| is_config(name, dialect));
        files
            .map(|(name, bytes)| text_file(&format!("{}{name}", prefix(module_path)), bytes))
            .collect()
    }

    /// The content of a file whose path is relative to the root module.
    pub fn relative_file(&self, path: &str) -> Option<&[u8]> {
        self.files
            .get(&source_path(&self.root, path)?)
            .map(|bytes| &**bytes)
    }

    /// The files of `spec.variableFiles`, in increasing precedence.
    pub fn listed_tfvars(&self) -> Files {
        self.variable_files
            .iter()
            .filter_map(|name| Some(text_file(name, self.relative_file(name)?)))
            .collect()
    }

    /// The automatically loaded variable files and then the listed ones, in increasing precedence.
    pub fn tfvars_files(&self) -> Files {
        let mut files: Vec<_> = self
            .files_in(&self.root)
            .filter_map(|(name, bytes)| Some((auto_tfvars_order(name)?, text_file(name, bytes))))
            .collect();
        files.sort();

        files
            .into_iter()
            .map(|(_, file)| file)
            .chain(self.listed_tfvars())
            .collect()
    }

    /// The names and contents of the files that are directly in `directory`.
    fn files_in(&self, directory: &str) -> impl Iterator<Item = (&str, &[u8])> {
        let prefix = prefix(directory);
        self.files.iter().filter_map(move |(path, bytes)| {
            let name = path.strip_prefix(&prefix).filter(|name| !name.contains('/'))?;
            Some((name, &**bytes))
        })
    }

    /// Whether the bundle could contain a `module` block. If not, there is nothing to fetch.
    pub fn may_call_modules(&self) -> bool {
        self.files
            .iter()
            .any(|(path, bytes)| is_config(path, Dialect::OpenTofu) && may_call_modules(bytes))
    }

    /// The content to hash.
    pub fn parts(&self) -> impl Iterator<Item = (&[u8], &[u8])> {
        let executables = self
            .executables
            .iter()
            .map(|path| (&b"\0executable"[..], path.as_bytes()));
        let listed = self
            .variable_files
            .iter()
            .map(|name| (&b"\0variables"[..], name.as_bytes()));

        self.parts_without_modes().chain(executables).chain(listed)
    }

    /// The subset of [`Self::parts`] that was hashed by the releases that stored plans in format 1. It lacks the
    /// executable bits and the list of variable files.
    pub fn parts_without_modes(&self) -> impl Iterator<Item = (&[u8], &[u8])> {
        let files = self.files.iter().map(|(path, bytes)| (path.as_bytes(), &**bytes));
        std::iter::once((&b"root"[..], self.root.as_bytes())).chain(files)
    }
}

/// Looks for the word `module` as a block type or JSON key, without parsing.
fn may_call_modules(text: &[u8]) -> bool {
    const WORD: &[u8] = b"module";
    let in_word = |byte: &u8| byte.is_ascii_alphanumeric() || b"_-.".contains(byte);

    text.windows(WORD.len()).enumerate().any(|(at, part)| {
        let before = at.checked_sub(1).and_then(|before| text.get(before));
        let after = text.get(at + WORD.len());
        part == WORD
            && !before.is_some_and(in_word)
            && after.is_some_and(|after| after.is_ascii_whitespace() || *after == b'"')
    })
}

/// The load order of an automatically loaded variable file, or `None` for any other file.
pub fn auto_tfvars_order(name: &str) -> Option<u8> {
    match name {
        "terraform.tfvars" => Some(0),
        "terraform.tfvars.json" => Some(1),
        _ if name.ends_with(".auto.tfvars") || name.ends_with(".auto.tfvars.json") => Some(2),
        _ => None,
    }
}

/// A path and its decoded content, as an entry of [`Files`].
pub fn text_file(path: &str, bytes: &[u8]) -> (Arc<str>, Arc<str>) {
    (path.into(), decode(path, bytes.to_vec()).into())
}

/// The error for a root module without configuration files. Planning it as an empty module would destroy every resource.
pub fn no_configuration(dialect: Dialect) -> String {
    let expected = match dialect {
        Dialect::Terraform => ".tf or .tf.json file. To use .tofu files, set spec.dialect to OpenTofu",
        Dialect::OpenTofu => ".tf, .tf.json, .tofu or .tofu.json file",
    };
    format!("No configuration files: the root module directory has no {expected}.")
}

/// Converts `spec.requiredVersion` to the engine's type.
pub fn version_check(required: Option<ashlar_api::RequiredVersion>) -> VersionCheck {
    match required.unwrap_or_default() {
        ashlar_api::RequiredVersion::Enforce => VersionCheck::Enforce,
        ashlar_api::RequiredVersion::Warn => VersionCheck::Warn,
    }
}

/// Converts `spec.dialect` to the engine's type.
pub fn engine_dialect(dialect: ashlar_api::Dialect) -> Dialect {
    match dialect {
        ashlar_api::Dialect::Terraform => Dialect::Terraform,
        ashlar_api::Dialect::OpenTofu => Dialect::OpenTofu,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn variable_files_are_ordered() {
        let names = [
            "prod/b.auto.tfvars",
            "prod/a.auto.tfvars.json",
            "prod/terraform.tfvars.json",
            "prod/terraform.tfvars",
            "prod/other.tfvars",
            "prod/m/terraform.tfvars",
            "terraform.tfvars",
        ];
        let bundle = Bundle {
            root: "prod".to_owned(),
            variable_files: vec!["other.tfvars".to_owned(), "../terraform.tfvars".to_owned()],
            files: names.map(|name| (name.to_owned(), Arc::default())).into(),
            ..Bundle::default()
        };
        let found: Vec<_> = bundle.tfvars_files().into_iter().map(|(name, _)| name).collect();
        let want = [
            "terraform.tfvars",
            "terraform.tfvars.json",
            "a.auto.tfvars.json",
            "b.auto.tfvars",
            "other.tfvars",
            "../terraform.tfvars",
        ];
        assert_eq!(found, want.map(Arc::from));
    }

    #[test]
    fn module_blocks_are_detected() {
        for (text, want) in [
            ("module \"a\" {", true),
            ("\nmodule\t\"a\" {", true),
            ("{\"module\": {}}", true),
            ("x = \"${path.module}/a\"", false),
            ("x = path.module\n", false),
            ("my_module \"a\"", false),
        ] {
            assert_eq!(may_call_modules(text.as_bytes()), want, "{text}");
        }
    }
}
