//! Decides whether CI compiles a file into a test program.
//!
//! The search goes up from the file to the root of a target, so it parses only a few files. It follows the plain `mod NAME;`
//! declarations at the top level of a file. A file that only `#[path]`, `include!` or a macro reaches does not count.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, Result};
use syn::Item;

use super::attributes;

/// The source files, and the targets that they belong to.
pub(in crate::repository::tidy) struct Sources<'a> {
    pub(in crate::repository::tidy) files: &'a BTreeMap<String, String>,
    /// The root file of each target whose tests CI runs.
    pub(in crate::repository::tidy) test_roots: &'a BTreeSet<String>,
}

impl Sources<'_> {
    /// Returns `None` if the file does not exist.
    pub(super) fn parse(&self, path: &str) -> Result<Option<syn::File>> {
        let parsed = self.files.get(path).map(|text| syn::parse_file(text));

        parsed.transpose().with_context(|| format!("cannot parse {path}"))
    }

    /// Whether the file is a test root, or a chain of declarations that hold in CI leads to it from one.
    pub(super) fn is_tested(&self, path: &str) -> Result<bool> {
        if self.test_roots.contains(path) {
            return Ok(true);
        }

        let module = path.trim_end_matches(".rs").trim_end_matches("/mod");
        let Some((directory, name)) = module.rsplit_once('/') else {
            return Ok(false);
        };

        for parent in self.possible_parents(directory) {
            let is_declared = self.parse(&parent)?.is_some_and(|file| declares(&file, name));
            if is_declared && self.is_tested(&parent)? {
                return Ok(true);
            }
        }

        Ok(false)
    }

    /// The files whose child modules are in the directory.
    fn possible_parents(&self, directory: &str) -> Vec<String> {
        let is_in_directory = |root: &&String| root.rsplit_once('/').is_some_and(|(own, _)| own == directory);

        let mut parents = vec![format!("{directory}.rs"), format!("{directory}/mod.rs")];
        parents.extend(self.test_roots.iter().filter(is_in_directory).cloned());
        parents
    }
}

fn declares(file: &syn::File, name: &str) -> bool {
    let is_declaration = |item: &Item| {
        let Item::Mod(module) = item else { return false };
        let has_path = module
            .attrs
            .iter()
            .any(|attribute| attribute.path().is_ident("path"));
        let is_in_own_file = module.content.is_none() && !has_path;

        module.ident == name && is_in_own_file && attributes::is_compiled(&module.attrs)
    };

    attributes::is_compiled(&file.attrs) && file.items.iter().any(is_declaration)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_is_tested_only_if_every_declaration_up_to_a_test_root_holds() {
        let root = "mod b; mod c; #[cfg(windows)] mod d; mod e; mod f {} #[path = \"x.rs\"] mod g;";
        let cases = [
            ("a/main.rs", root, true),
            ("a/b.rs", "#[cfg(test)] mod tests;", true),
            ("a/b/tests.rs", "", true),
            ("a/c/mod.rs", "mod x;", true),
            ("a/c/x.rs", "", true),
            ("a/d.rs", "mod x;", false),
            ("a/d/x.rs", "", false),
            ("a/e.rs", "#![cfg(windows)] mod x;", true),
            ("a/e/x.rs", "", false),
            ("a/f.rs", "", false),
            ("a/g.rs", "", false),
            ("a/example/main.rs", "mod x;", false),
            ("a/example/x.rs", "", false),
        ];
        let sources = Sources {
            files: &cases
                .map(|(path, text, _)| (path.to_owned(), text.to_owned()))
                .into(),
            test_roots: &["a/main.rs".to_owned()].into(),
        };

        for (path, _, expected) in cases {
            assert_eq!(sources.is_tested(path).unwrap(), expected, "{path}");
        }
    }
}
