//! Selects and parses the files of one directory, and decodes them to a [`Module`].
//!
//! Decoding continues after an error, so that all files are checked.
//!
//! Behavior reference: Terraform `configs/parser_config.go`, `module.go`.

pub(crate) mod encryption;

use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    sync::Arc,
};

use ashlar_diag::{Diags, FileId, Sources};
use ashlar_syntax::parse_file;
use ashlar_value::Dialect;

use crate::blocks::{
    FILE, ModuleBuilder, OPENTOFU_SHAPE, OverriddenSettings, backend::check_backend_conflict, query,
};
use crate::model::Module;
use crate::rules::dialect::explain_missing_features;

/// The name and content of each file.
pub type Files = Vec<(Arc<str>, Arc<str>)>;

/// Decodes a module from its files, ignoring those that are not configuration files. After an error, the module is
/// incomplete and must not be planned.
///
/// `file_ids` records the files that were read, so that a module that is called several times has the same source
/// ranges each time.
pub(crate) fn build_module(
    files: Files,
    queries: Files,
    dialect: Dialect,
    sources: &mut Sources,
    file_ids: &mut HashMap<Arc<str>, FileId>,
) -> ModuleBuilder {
    let shape = match dialect {
        Dialect::Terraform => FILE,
        Dialect::OpenTofu => OPENTOFU_SHAPE,
    };
    let mut builder = ModuleBuilder::default();
    builder.module.dialect = dialect;

    for (name, text) in select_files(files, dialect) {
        let previous = file_ids.get(&name).copied();
        let is_same = |file: &FileId| sources.get(*file).is_some_and(|source| source.text == text);
        let file = match previous.filter(is_same) {
            Some(file) => file,
            None => sources.add(name.clone(), text),
        };
        file_ids.insert(name.clone(), file);

        builder.overriding = is_override(&name);
        builder.is_tofu_file = shadowed_name(&name).is_some();
        builder.overridden = OverriddenSettings::default();

        let (body, errors) = parse_file(sources, file);
        builder.diags.extend(errors);
        let mut blocks = shape.content(body, None, &mut builder.diags).blocks;
        // `check` blocks come last, so that a duplicate data source is reported inside the check.
        let checks: Vec<_> = blocks
            .extract_if(.., |block| &*block.kind.name == "check")
            .collect();
        for block in blocks.into_iter().chain(checks) {
            builder.add_block(block);
        }
    }

    builder.overriding = false;
    builder.is_tofu_file = false;
    for (name, text) in queries {
        let file = sources.add(name.clone(), text);
        file_ids.insert(name, file);
        builder.overridden = OverriddenSettings::default();
        let (body, errors) = parse_file(sources, file);
        builder.diags.extend(errors);
        for block in query::FILE.content(body, None, &mut builder.diags).blocks {
            builder.add_block(block);
        }
    }

    builder.diags.extend(check_backend_conflict(&builder.module));
    compact(&mut builder.module.resources);
    builder
}

/// The configuration files that apply, with the override files last.
fn select_files(files: Files, dialect: Dialect) -> Files {
    let mut files: Vec<_> = files
        .into_iter()
        .filter(|(name, _)| is_config(name, dialect))
        .collect();

    // A `.tofu` file replaces the `.tf` file with the same name.
    let shadowed: BTreeSet<Arc<str>> = files.iter().filter_map(|(name, _)| shadowed_name(name)).collect();
    files.retain(|(name, _)| !shadowed.contains(name));

    files.sort_by(|(a, _), (b, _)| (is_override(a), a).cmp(&(is_override(b), b)));
    files
}

/// Rebuilds a map to save memory. Insertions leave B-tree nodes about half empty, which is costly for large values.
fn compact<K: Ord, V>(map: &mut BTreeMap<K, V>) {
    // `append` builds a new tree with full nodes, but only if neither map is empty. The last entry is therefore moved
    // to a second map, and then appended again.
    let mut last: BTreeMap<K, V> = map.pop_last().into_iter().collect();
    map.append(&mut last);
}

/// Decodes only the root module, for callers that need its declarations before child modules are loaded.
///
/// Version constraints are not checked. An entry of `required_providers` lacks its `source` or `version` if that
/// argument is not a literal, so select providers only from a loaded [`Tree`](crate::Tree).
pub fn read_root(files: &Files, dialect: Dialect, sources: &mut Sources) -> (Module, Diags) {
    let builder = build_root(files, dialect, sources);
    (builder.module, builder.diags)
}

/// Like [`build_module`], for the files that are not in subdirectories.
pub(crate) fn build_root(files: &Files, dialect: Dialect, sources: &mut Sources) -> ModuleBuilder {
    let root_files = files.iter().filter(|(name, _)| !name.contains('/'));
    let root_files = root_files.cloned().collect();
    let mut builder = build_module(root_files, Files::new(), dialect, sources, &mut HashMap::new());
    builder.diags = explain_missing_features(builder.diags, dialect, sources);
    builder
}

/// Whether a file with this name is a configuration file. Any directory in the name is ignored.
pub fn is_config(name: &str, dialect: Dialect) -> bool {
    let name = name.rsplit('/').next().unwrap_or(name);
    has_suffix(name, [".tf", ".tf.json"])
        || (dialect == Dialect::OpenTofu && has_suffix(name, [".tofu", ".tofu.json"]))
}

/// Whether a file with this name in the root directory is a query file.
pub fn is_query(name: &str) -> bool {
    has_suffix(name, [".tfquery.hcl", ".tfquery.json"])
}

/// Whether the file name ends with one of the suffixes. A hidden file never matches.
fn has_suffix(name: &str, suffixes: [&str; 2]) -> bool {
    !name.starts_with('.') && suffixes.iter().any(|suffix| name.ends_with(suffix))
}

/// The name of the `.tf` file that a `.tofu` file replaces.
fn shadowed_name(name: &str) -> Option<Arc<str>> {
    let (stem, json) = match name.strip_suffix(".json") {
        Some(stem) => (stem, ".json"),
        None => (name, ""),
    };
    Some(format!("{}.tf{json}", stem.strip_suffix(".tofu")?).into())
}

/// Whether this is an override file, such as `override.tf` or `db_override.tf.json`.
fn is_override(name: &str) -> bool {
    let name = name.rsplit('/').next().unwrap_or(name);
    let stem = name.strip_suffix(".json").unwrap_or(name);
    let stem = stem
        .strip_suffix(".tf")
        .or_else(|| stem.strip_suffix(".tofu"))
        .unwrap_or(stem);
    stem == "override" || stem.ends_with("_override")
}

#[cfg(test)]
mod tests;
