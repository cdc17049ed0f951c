//! Selects the variable files, backend settings and Terraform workspace. If there is a choice, the user must make it.

use std::{collections::BTreeSet, env, fs, path::Path};

use anyhow::{bail, ensure};
use ashlar_config::is_config;
use ashlar_value::Dialect;

use super::{
    backend::{self, Backend},
    checkout::Checkout,
    module::{RootModule, is_automatic},
};
use crate::{local::paths::data_dir, manifest::bullets};

/// Words in a path that do not distinguish one Workspace from another.
const GENERIC_WORDS: &str = "azurerm backend backends common conf config default env environments envs gcs git hcl json \
    stacks terraform tfbackend tfstate tfvars vars";
const MAX_NAME_LENGTH: usize = 63;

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
    /// Do not look for variable files and backend files. Only those that you name are used.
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
            environment.detect_files(checkout, module, notes)?;
        }
        Ok(environment)
    }

    fn detect_files(
        &mut self,
        checkout: &Checkout,
        module: &RootModule,
        notes: &mut Vec<String>,
    ) -> anyhow::Result<()> {
        let (mut backends, variables): (Vec<_>, Vec<_>) = candidates(&checkout.tracked)
            .into_iter()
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

    /// Includes the environment, so that the manifest for one does not replace the Workspace of another.
    pub(super) fn default_name(&self, url: &str, path: &str) -> anyhow::Result<String> {
        let mut name = Vec::from_iter(words(path));
        if name.is_empty() {
            name.extend(words(
                url.trim_end_matches('/').rsplit('/').next().unwrap_or_default(),
            ));
        }
        let mut selectors = Vec::from_iter(
            self.variable_files
                .iter()
                .chain(&self.backend.files)
                .chain(&self.terraform_workspace),
        );
        selectors.extend(self.backend.location_settings());
        for selector in selectors {
            for word in words(selector.trim_end_matches(".s3.tfbackend")) {
                if !name.contains(&word) {
                    name.push(word);
                }
            }
        }
        let name = name.join("-");
        ensure!(
            (1..=MAX_NAME_LENGTH).contains(&name.len()),
            "Failed to derive a short name for the Workspace. Pass --name."
        );
        Ok(name)
    }
}

fn words(text: &str) -> impl Iterator<Item = String> {
    text.split(|character: char| !character.is_ascii_alphanumeric())
        .map(str::to_ascii_lowercase)
        .filter(|word| !word.is_empty() && GENERIC_WORDS.split(' ').all(|generic| generic != word))
}

fn selected_workspace(checkout: &Checkout) -> Option<String> {
    let recorded = || fs::read_to_string(checkout.directory.join(data_dir()).join("environment")).ok();
    let name = env::var("TF_WORKSPACE")
        .ok()
        .filter(|name| !name.is_empty())
        .or_else(recorded)?;
    Some(name.trim().to_owned()).filter(|name| !name.is_empty() && name != "default")
}

/// The variable files and backend files in the root module's directory tree, except those of other modules and of tests.
fn candidates(tracked: &BTreeSet<String>) -> Vec<String> {
    let inside = tracked.iter().filter(|file| !file.starts_with("../"));
    let modules: BTreeSet<&Path> = inside
        .clone()
        .filter(|file| is_config(file, Dialect::OpenTofu) || file.ends_with(".tftest.hcl"))
        .filter_map(|file| Some(Path::new(file.rsplit_once('/')?.0)))
        .collect();
    inside
        .filter(|file| is_backend_file(file) || file.trim_end_matches(".json").ends_with(".tfvars"))
        .filter(|file| !is_automatic(file) && !words(file).any(|word| matches!(&*word, "example" | "sample")))
        .filter(|file| !Path::new(file).ancestors().any(|parent| modules.contains(parent)))
        .cloned()
        .collect()
}

fn is_backend_file(file: &str) -> bool {
    let has_settings = [".hcl", ".conf", ".config", ".tfvars"]
        .iter()
        .any(|suffix| file.ends_with(suffix));
    file.ends_with(".tfbackend") || (has_settings && file.contains("backend"))
}
