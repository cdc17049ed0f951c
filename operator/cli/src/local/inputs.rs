//! Reads the root module's files and the values of its variables.
//!
//! In ascending order of precedence, values come from `TF_VAR_` variables, `terraform.tfvars`, `terraform.tfvars.json`,
//! `*.auto.tfvars` and `*.auto.tfvars.json` sorted by name, `--var-file`, and `--var`.

use std::{collections::BTreeMap, path::Path, sync::Arc};

use anyhow::{Context, bail};
use ashlar_config::{Files, Input, InputValue, Origin, parse_values_file};
use ashlar_diag::{Diags, Sources, decode};
use ashlar_runner::{load_module, read_config_files};
use ashlar_value::Dialect;

use crate::args::VariableArgs;

/// Reads the configuration files of a directory. The result may be empty.
pub(crate) fn read_config(dir: &Path, dialect: Dialect) -> anyhow::Result<Files> {
    read_config_files(dir, "", dialect).with_context(|| format!("Failed to read directory {}", dir.display()))
}

/// Like [`read_config`], but fails if there are no files.
pub(crate) fn require_config(dir: &Path, dialect: Dialect) -> anyhow::Result<Files> {
    let files = read_config(dir, dialect)?;
    if files.is_empty() {
        bail!(
            "The directory {} contains no .tf files. Select the root module with --dir.",
            dir.display()
        );
    }
    Ok(files)
}

/// Empties the files that cannot declare a block of one of these types, so that they need not be parsed.
pub(crate) fn filter_by_block_type(files: &Files, block_types: &[&str]) -> Files {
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

/// Returns the variable values, and the diagnostics from parsing variable files.
pub(crate) fn collect_variables(
    dir: &Path,
    values: &VariableArgs,
    sources: &mut Sources,
) -> anyhow::Result<(BTreeMap<Arc<str>, Input>, Diags)> {
    let mut inputs = BTreeMap::new();
    let mut diags = Diags::new();
    let mut unreadable = Vec::new();
    for (name, text) in std::env::vars_os() {
        let Some(variable) = name.to_str().and_then(|name| name.strip_prefix("TF_VAR_")) else {
            continue;
        };
        let Some(text) = text.to_str() else {
            unreadable.push(variable.to_owned());
            continue;
        };
        inputs.insert(
            variable.into(),
            Input {
                value: InputValue::Text(text.into()),
                origin: Origin::Shared,
            },
        );
    }
    let mut files = vec![dir.join("terraform.tfvars"), dir.join("terraform.tfvars.json")];
    let mut automatic: Vec<_> = std::fs::read_dir(dir)
        .with_context(|| format!("Failed to read directory {}", dir.display()))?
        .filter_map(|entry| entry.ok().map(|entry| entry.path()))
        .filter(|path| path.to_str().is_some_and(is_auto_tfvars))
        .collect();
    automatic.sort();
    files.extend(automatic);
    files.retain(|path| path.is_file());
    files.extend(values.var_files.iter().cloned());
    for path in files {
        let bytes = std::fs::read(&path)
            .with_context(|| format!("Failed to read variable file {}", path.display()))?;
        let name = path.display().to_string();
        let text = decode(&name, bytes);
        let (file_values, file_diags) = parse_values_file(name, text, sources);
        inputs.extend(file_values);
        diags.extend(file_diags);
    }
    for assignment in &values.vars {
        let Some((name, text)) = assignment.split_once('=') else {
            bail!("Invalid --var {assignment:?}: expected NAME=VALUE.");
        };
        inputs.insert(
            name.trim().into(),
            Input {
                value: InputValue::Text(text.into()),
                origin: Origin::Direct,
            },
        );
    }
    let is_needed = |name: &&String| !inputs.contains_key(name.as_str()) && is_declared(dir, name);
    if let Some(name) = unreadable.iter().find(is_needed) {
        bail!("{}", crate::args::not_unicode(&format!("TF_VAR_{name}")));
    }
    Ok((inputs, diags))
}

/// Whether the root module declares this variable in either dialect.
fn is_declared(dir: &Path, name: &str) -> bool {
    Dialect::ALL.into_iter().any(|dialect| {
        let files = read_config(dir, dialect).unwrap_or_default();
        let (tree, _, _) = load_module(&files, dialect, &BTreeMap::new(), &mut (), &mut Sources::new());
        tree.root().variables.contains_key(name)
    })
}

fn is_auto_tfvars(name: &str) -> bool {
    name.ends_with(".auto.tfvars") || name.ends_with(".auto.tfvars.json")
}
