//! Reads the root module's files and the values of its variables.
//!
//! In ascending order of precedence, values come from `TF_VAR_` variables, `terraform.tfvars`, `terraform.tfvars.json`,
//! `*.auto.tfvars` and `*.auto.tfvars.json` sorted by name, `--var-file`, and `--var`.

use std::{
    collections::{BTreeMap, BTreeSet},
    env, fs,
    path::{Path, PathBuf},
    sync::Arc,
};

use anyhow::{Context, bail};
use ashlar_config::{Files, Input, InputValue, Origin, parse_values_file};
use ashlar_diag::{Diags, Sources, decode};
use ashlar_runner::{load_module, read_config_files};
use ashlar_value::Dialect;

use crate::args::{VariableArgs, not_unicode};

/// Reads the configuration files of a directory. The result may be empty.
pub(crate) fn read_config(dir: &Path, dialect: Dialect) -> anyhow::Result<Files> {
    read_config_files(dir, "", dialect).with_context(|| format!("Failed to read directory {}", dir.display()))
}

/// Like [`read_config`], but fails if there are no files.
pub(crate) fn require_config(dir: &Path, dialect: Dialect) -> anyhow::Result<Files> {
    let files = read_config(dir, dialect)?;
    if files.is_empty() {
        bail!(
            "Expected .tf files in {}, but found none. Select the root module with --dir.",
            dir.display()
        );
    }
    Ok(files)
}

/// Returns the variable values, and the diagnostics from parsing variable files.
pub(crate) fn collect_variables(
    dir: &Path,
    values: &VariableArgs,
    sources: &mut Sources,
) -> anyhow::Result<(BTreeMap<Arc<str>, Input>, Diags)> {
    let mut inputs = BTreeMap::new();
    let mut diags = Diags::new();

    for path in implicit_variable_files(dir)?.iter().chain(&values.var_files) {
        let name = path.display().to_string();
        let bytes = fs::read(path).with_context(|| format!("Failed to read variable file {name}"))?;
        let text = decode(&name, bytes);
        let (file_inputs, file_diags) = parse_values_file(name, text, sources);
        inputs.extend(file_inputs);
        diags.extend(file_diags);
    }

    for item in &values.vars {
        let (name, text) = item
            .split_once('=')
            .with_context(|| format!("Invalid --var {item:?}: expected NAME=VALUE."))?;
        inputs.insert(name.trim().into(), text_input(text, Origin::Direct));
    }

    Ok((merge_with_environment(dir, inputs)?, diags))
}

/// Lists the variable files that are read without `--var-file`, in ascending order of precedence.
fn implicit_variable_files(dir: &Path) -> anyhow::Result<Vec<PathBuf>> {
    let is_auto = |path: &str| path.ends_with(".auto.tfvars") || path.ends_with(".auto.tfvars.json");
    let auto_files: BTreeSet<PathBuf> = fs::read_dir(dir)
        .with_context(|| format!("Failed to read directory {}", dir.display()))?
        .flatten()
        .map(|entry| entry.path())
        .filter(|path| path.to_str().is_some_and(is_auto))
        .collect();

    let defaults = ["terraform.tfvars", "terraform.tfvars.json"].map(|name| dir.join(name));
    Ok(defaults
        .into_iter()
        .chain(auto_files)
        .filter(|path| path.is_file())
        .collect())
}

/// Applies `overrides` to the `TF_VAR_` variables. A value that is not UTF-8 is an error only if it would be used.
fn merge_with_environment(
    dir: &Path,
    mut overrides: BTreeMap<Arc<str>, Input>,
) -> anyhow::Result<BTreeMap<Arc<str>, Input>> {
    let mut inputs: BTreeMap<Arc<str>, Input> = BTreeMap::new();
    let mut invalid_names: Vec<Arc<str>> = Vec::new();
    for (key, value) in env::vars_os() {
        let Some(name) = key.to_str().and_then(|key| key.strip_prefix("TF_VAR_")) else {
            continue;
        };
        if let Some(text) = value.to_str() {
            inputs.insert(name.into(), text_input(text, Origin::Shared));
        } else {
            invalid_names.push(name.into());
        }
    }
    inputs.append(&mut overrides);

    for name in invalid_names {
        // `is_declared` comes last because it parses the configuration.
        if !inputs.contains_key(&name) && is_declared(dir, &name) {
            bail!(not_unicode(&format!("TF_VAR_{name}")));
        }
    }
    Ok(inputs)
}

pub(super) fn text_input(text: &str, origin: Origin) -> Input {
    Input {
        value: InputValue::Text(text.into()),
        origin,
    }
}

/// Whether the root module declares this variable in either dialect.
fn is_declared(dir: &Path, name: &str) -> bool {
    Dialect::ALL.into_iter().any(|dialect| {
        let files = read_config(dir, dialect).unwrap_or_default();
        let (tree, _, _) = load_module(&files, dialect, &BTreeMap::new(), &mut (), &mut Sources::new());
        tree.root().variables.contains_key(name)
    })
}
