//! Selects the variable files, backend settings and Terraform workspace. If there is a choice, the user must make it.

use std::{collections::BTreeSet, env, fs, path::Path};

use anyhow::{bail, ensure};
use ashlar_config::is_config;
use ashlar_value::Dialect;

use super::{
    backend::{self, Backend},
    checkout::Checkout,
    module::{RootModule, assignments, is_automatic},
    name::words,
};
use crate::{local::paths::data_dir, manifest::bullets};

const MAX_LISTED_FILES: usize = 5;

#[derive(clap::Args)]
#[command(next_help_heading = "Environment options")]
pub(super) struct EnvironmentArgs {
    /// Variable file, relative to DIR. Repeat for several; later files take precedence.
    #[arg(long, value_name = "FILE")]
    var_file: Vec<String>,
    /// Backend file relative to DIR, or one setting, as for `terraform init`. Credentials are rejected. Repeat for several.
    #[arg(long, value_name = "FILE|NAME=VALUE")]
    backend_config: Vec<String>,
    /// Terraform workspace. Required if the checkout has selected one other than `default`.
    #[arg(long, value_name = "NAME")]
    terraform_workspace: Option<String>,
    /// Do not look for variable files and backend files.
    #[arg(long)]
    no_detect: bool,
}

pub(super) struct Environment {
    pub(super) variable_files: Vec<String>,
    pub(super) backend: Backend,
    pub(super) terraform_workspace: Option<String>,
}

impl Environment {
    pub(super) fn select(
        checkout: &Checkout,
        module: &RootModule,
        args: &EnvironmentArgs,
        notes: &mut Vec<String>,
    ) -> anyhow::Result<Self> {
        let files = args
            .var_file
            .iter()
            .map(|file| checkout.locate("--var-file", file));
        let mut environment = Self {
            variable_files: files.collect::<anyhow::Result<_>>()?,
            backend: Backend::from_options(checkout, module, &args.backend_config)?,
            terraform_workspace: args.terraform_workspace.clone(),
        };
        if args.terraform_workspace.is_none()
            && let Some(selected) = selected_workspace(checkout)
        {
            bail!(
                "The Terraform workspace {selected:?} is selected here, so the module has several states. \
             Name one with --terraform-workspace."
            );
        }
        if !args.no_detect {
            environment.note_outside_files(checkout, module, notes);
            environment.detect_files(checkout, module, notes)?;
        }
        Ok(environment)
    }

    /// Files outside the module's directory may belong to another module, so they are named but never selected.
    fn note_outside_files(&self, checkout: &Checkout, module: &RootModule, notes: &mut Vec<String>) {
        let (mut variables, mut backends) = (Vec::new(), Vec::new());
        let files = candidates(&checkout.tracked).into_iter();
        for file in files.filter(|file| is_outside(file)) {
            // An invalid file of another stack is not an error of this one.
            let assigned = assignments(checkout, [&file]).unwrap_or_default();
            if is_backend_file(&file) && backend::selects_state(module, &assigned) {
                backends.push(file);
            } else if is_variable_file(&file) && assigned.keys().any(|name| module.variables.contains(name)) {
                variables.push(file);
            }
        }
        if self.variable_files.is_empty() && !variables.is_empty() {
            notes.push(unused_files_note(&variables, "its variables", "--var-file"));
        }
        if self.backend.is_empty() && !backends.is_empty() {
            notes.push(unused_files_note(
                &backends,
                "the location of a state",
                "--backend-config",
            ));
        }
    }

    fn detect_files(
        &mut self,
        checkout: &Checkout,
        module: &RootModule,
        notes: &mut Vec<String>,
    ) -> anyhow::Result<()> {
        let (mut backends, variables): (Vec<_>, Vec<_>) = candidates(&checkout.tracked)
            .into_iter()
            .filter(|file| !is_outside(file))
            .partition(|file| is_backend_file(file));
        if !backend::is_readable(module) {
            backends.clear();
        }
        let is_only =
            |found: &[String], named: &[String]| BTreeSet::from_iter(found.iter().chain(named)).len() <= 1;
        let has_one_environment = is_only(&variables, &self.variable_files)
            && is_only(&backends, &self.backend.files)
            && self.backend.settings.is_empty()
            && self.terraform_workspace.is_none();
        let mut choices = Vec::new();
        if self.variable_files.is_empty() && !variables.is_empty() {
            // If the module does not need the file, its defaults are another environment.
            if has_one_environment
                && module.unset_variables(checkout, &variables)? != module.unset_variables(checkout, &[])?
            {
                notes.push(format!("Using {}, the only variable file.", variables[0]));
                self.variable_files.clone_from(&variables);
            } else {
                choices.extend(variables.iter().map(|file| format!("--var-file {file}")));
            }
        }
        if self.backend.is_empty() && !backends.is_empty() {
            if has_one_environment && !backend::is_complete(module) {
                notes.push(format!("Using {}, the only backend file.", backends[0]));
                self.backend.files = backends;
            } else {
                choices.extend(backends.iter().map(|file| format!("--backend-config {file}")));
            }
        }
        ensure!(
            choices.is_empty(),
            "The module may have several environments. Select the files of one, or pass --no-detect to \
             use none of these:{}",
            bullets(&choices)
        );
        if variables.len() > self.variable_files.len()
            && backend::is_readable(module)
            && self.backend.is_empty()
            && self.terraform_workspace.is_none()
        {
            notes.push(
                "The module has other variable files. If each environment has its own state, select it with \
             --terraform-workspace or --backend-config."
                    .to_owned(),
            );
        }
        Ok(())
    }
}

fn unused_files_note(files: &[String], subject: &str, option: &str) -> String {
    let mut listed = files[..files.len().min(MAX_LISTED_FILES)].join(", ");
    if files.len() > MAX_LISTED_FILES {
        listed = format!("{listed} and {} more", files.len() - MAX_LISTED_FILES);
    }
    format!(
        "Unused files outside the module set {subject}: {listed}. Pass {option} for each one that this \
         stack uses."
    )
}

fn selected_workspace(checkout: &Checkout) -> Option<String> {
    let recorded = || fs::read_to_string(checkout.directory.join(data_dir()).join("environment")).ok();
    let name = env::var("TF_WORKSPACE")
        .ok()
        .filter(|name| !name.is_empty())
        .or_else(recorded)?;
    Some(name.trim().to_owned()).filter(|name| !name.is_empty() && name != "default")
}

/// The variable files and backend files in the repository, except those of other modules and of tests.
fn candidates(tracked: &BTreeSet<String>) -> Vec<String> {
    // A module in a parent directory does not own everything below it.
    let modules: BTreeSet<&Path> = tracked
        .iter()
        .filter(|file| is_config(file, Dialect::OpenTofu) || file.ends_with(".tftest.hcl"))
        .filter_map(|file| Some(Path::new(file.rsplit_once('/')?.0)))
        .filter(|directory| !directory.ends_with(".."))
        .collect();
    let is_example = |file: &str| {
        words(file)
            .iter()
            .any(|word| matches!(word.as_str(), "example" | "sample"))
    };
    tracked
        .iter()
        .filter(|file| is_backend_file(file) || is_variable_file(file))
        .filter(|file| !is_automatic(file) && !is_example(file))
        .filter(|file| !Path::new(file).ancestors().any(|parent| modules.contains(parent)))
        .cloned()
        .collect()
}

fn is_outside(file: &str) -> bool {
    file.starts_with("../")
}

fn is_variable_file(file: &str) -> bool {
    file.trim_end_matches(".json").ends_with(".tfvars")
}

fn is_backend_file(file: &str) -> bool {
    let has_settings = [".hcl", ".conf", ".config", ".tfvars"]
        .iter()
        .any(|suffix| file.ends_with(suffix));
    file.ends_with(".tfbackend") || (has_settings && file.contains("backend"))
}
