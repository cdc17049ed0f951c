//! The arguments of `kubectl ashlar create`.

use std::path::PathBuf;

use ashlar_value::Dialect;
use serde_json::Value as Json;

use super::{checkout::Checkout, credentials, environment, note::Note, source, stack::Stack, terragrunt};
use crate::names;

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Directory of the root module or Terragrunt unit, or the directory to search with --recursive.
    #[arg(value_name = "DIR", default_value = ".")]
    pub(super) directory: PathBuf,
    /// Print a Workspace for each root module, environment and Terragrunt unit in DIR, and a table of what each needs.
    ///
    /// If a directory fails, the others are still printed, and the exit status is 1.
    #[arg(long, conflicts_with_all = ["name", "var_file", "backend_config", "terraform_workspace", "no_detect"])]
    pub(super) recursive: bool,
    /// Name of the Workspace. Defaults to the directory and the environment, as in `network-prod`.
    #[arg(long, value_parser = names::parse)]
    pub(super) name: Option<String>,
    /// Language dialect: terraform or opentofu. By default, it is detected from the configuration and the lock file.
    #[arg(long)]
    pub(super) dialect: Option<Dialect>,
    #[command(flatten)]
    pub(super) environment: environment::EnvironmentArgs,
    #[command(flatten)]
    pub(super) source: source::SourceArgs,
    #[command(flatten)]
    pub(super) credentials: credentials::CredentialArgs,
}

impl Args {
    /// Converts a Terragrunt unit, and applies the environment options to it. Values that may be secret are not
    /// printed. The Workspace reads them from the last Secret that `--vars-from` names.
    pub(super) fn convert_unit(
        &self,
        unit: &Checkout,
        git: &Json,
        notes: &mut Vec<Note>,
    ) -> anyhow::Result<Stack> {
        let secret = self.credentials.vars_from.last().map(String::as_str);
        let has_workspace = self.environment.terraform_workspace.is_some();
        let mut stack = terragrunt::convert(unit, git, self.dialect, notes, secret, has_workspace)?;
        stack.add_options(&self.environment)?;
        Ok(stack)
    }
}
