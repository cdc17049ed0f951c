//! Reads the dialect, backend and required variables of a root module from the files that Git tracks.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
};

use anyhow::{bail, ensure};
use ashlar_config::{Files, InputValue, backend_type, is_config, parse_values_file, read_root};
use ashlar_diag::{Diags, Severity, Sources};
use ashlar_eval::evaluate_constant;
use ashlar_value::{Dialect, Value};

use super::checkout::Checkout;
use crate::local::inputs::read_config;

const LOCK_FILE: &str = ".terraform.lock.hcl";

/// Values by name. Null is an empty string, and any other value that is not a constant string is `None`.
/// They can be credentials, so they are never printed.
pub(super) type Assignments = BTreeMap<String, Option<String>>;

pub(super) struct RootModule {
    pub(super) dialect: Dialect,
    /// Type of the backend, or `cloud`.
    pub(super) backend: Option<String>,
    pub(super) backend_arguments: Assignments,
    /// Local names of the providers that the module requires or configures.
    pub(super) providers: BTreeSet<String>,
    pub(super) variables: BTreeSet<String>,
    required_variables: Vec<String>,
}

impl RootModule {
    pub(super) fn read(
        checkout: &Checkout,
        dialect: Option<Dialect>,
        notes: &mut Vec<String>,
    ) -> anyhow::Result<Self> {
        let is_own_config = |file: &String| !file.contains('/') && is_config(file, Dialect::OpenTofu);
        ensure!(
            !checkout.tracked.contains("terragrunt.hcl") || checkout.tracked.iter().any(is_own_config),
            "Ashlar does not read terragrunt.hcl. Pass the directory of the module that it refers to."
        );
        let mut files = read_config(&checkout.directory, Dialect::OpenTofu)?;
        files.retain(|(name, _)| checkout.tracked.contains(&**name));
        let dialect = dialect.unwrap_or_else(|| detect_dialect(checkout, &files));
        files.retain(|(name, _)| is_config(name, dialect));
        ensure!(
            !files.is_empty(),
            "Git tracks no .tf files in {}. Pass the directory of the root module, and commit its \
             files.",
            checkout.directory.display()
        );
        notes.extend(untracked_inputs(checkout, dialect)?);
        let mut sources = Sources::new();
        let (module, diags) = read_root(&files, dialect, &mut sources);
        check(&diags, &sources)?;
        if module.encryption.is_some() {
            notes.push(
                "The module has an encryption block. Ashlar cannot read a state that OpenTofu encrypted."
                    .to_owned(),
            );
        }
        // Only this dialect retains the arguments.
        let (as_opentofu, _) = read_root(&files, Dialect::OpenTofu, &mut Sources::new());
        let mut backend_arguments = Assignments::new();
        for argument in as_opentofu.backend_arguments.iter() {
            let (value, diags) = evaluate_constant(&argument.expr);
            let text = text_of(&value).filter(|_| !diags.has_errors());
            backend_arguments.insert(argument.name.name.to_string(), text);
        }
        let variables = || module.variables.values();
        let required = variables().filter(|variable| variable.default.is_none());
        let declared = module.required_providers.keys().map(ToString::to_string);
        let configured = module.providers.keys().map(|provider| provider.name.to_string());
        Ok(Self {
            dialect,
            backend: backend_type(&files, dialect),
            backend_arguments,
            providers: declared.chain(configured).collect(),
            variables: variables().map(|variable| variable.name.to_string()).collect(),
            required_variables: required.map(|variable| variable.name.to_string()).collect(),
        })
    }

    /// The required variables that neither these files nor the automatic ones set.
    pub(super) fn unset_variables(
        &self,
        checkout: &Checkout,
        files: &[String],
    ) -> anyhow::Result<Vec<String>> {
        let automatic = checkout.tracked.iter().filter(|file| is_automatic(file));
        let assigned = assignments(checkout, automatic.chain(files))?;
        let mut unset = self.required_variables.clone();
        unset.retain(|name| !assigned.contains_key(name));
        Ok(unset)
    }
}

fn detect_dialect(checkout: &Checkout, files: &Files) -> Dialect {
    let is_valid = |dialect| !read_root(files, dialect, &mut Sources::new()).1.has_errors();
    let lock_file = checkout.read(LOCK_FILE).unwrap_or_default();
    let is_version_file = |file: &String| file.trim_start_matches("../") == ".opentofu-version";
    let is_opentofu = files.iter().any(|(name, _)| !is_config(name, Dialect::Terraform))
        || lock_file.contains("\"registry.opentofu.org/")
        || checkout.tracked.iter().any(is_version_file)
        || (!is_valid(Dialect::Terraform) && is_valid(Dialect::OpenTofu));
    if is_opentofu {
        Dialect::OpenTofu
    } else {
        Dialect::Terraform
    }
}

/// Names the files that Terraform would load here, but that the operator does not receive.
fn untracked_inputs(checkout: &Checkout, dialect: Dialect) -> anyhow::Result<Option<String>> {
    let mut names: Vec<_> = fs::read_dir(&checkout.directory)?
        .filter_map(|entry| entry.ok()?.file_name().into_string().ok())
        .filter(|name| is_config(name, dialect) || is_automatic(name) || name == LOCK_FILE)
        .filter(|name| !checkout.tracked.contains(name))
        .collect();
    names.sort();
    Ok((!names.is_empty()).then(|| {
        format!(
            "Git does not track {}, so the operator's plan can differ from yours. Commit each file, or \
             pass secret values with --vars-from.",
            names.join(", ")
        )
    }))
}

/// Whether Terraform loads this variable file without `-var-file`.
pub(super) fn is_automatic(file: &str) -> bool {
    let name = file.trim_end_matches(".json");
    !name.contains('/') && (name == "terraform.tfvars" || name.ends_with(".auto.tfvars"))
}

/// The values that these variable files or backend files assign. Later files take precedence.
pub(super) fn assignments<'a>(
    checkout: &Checkout,
    files: impl IntoIterator<Item = &'a String>,
) -> anyhow::Result<Assignments> {
    let (mut assigned, mut sources) = (Assignments::new(), Sources::new());
    for file in files {
        let (inputs, diags) = parse_values_file(file.as_str(), checkout.read(file)?, &mut sources);
        check(&diags, &sources)?;
        for (name, input) in inputs {
            let text = match &input.value {
                InputValue::Value(value, _) => text_of(value),
                InputValue::Text(text) => Some(text.to_string()),
            };
            assigned.insert(name.to_string(), text);
        }
    }
    Ok(assigned)
}

fn text_of(value: &Value) -> Option<String> {
    if value.is_null() {
        return Some(String::new());
    }
    value.as_str().map(ToString::to_string)
}

/// Reports the first error without its detail and source line, which can contain a credential.
fn check(diags: &Diags, sources: &Sources) -> anyhow::Result<()> {
    let Some(error) = diags.into_iter().find(|diag| diag.severity == Severity::Error) else {
        return Ok(());
    };
    let range = error.subject.and_then(|span| sources.resolve(span));
    let location = range.map(|range| format!("{}:{}: ", range.file, range.start.line));
    bail!(
        "{}{}. Correct the file, and run the command again.",
        location.unwrap_or_default(),
        error.summary
    )
}
