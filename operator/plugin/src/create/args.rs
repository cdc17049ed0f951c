//! The arguments of `kubectl ashlar create`.

use std::path::PathBuf;

use ashlar_value::Dialect;
use serde_json::Value as Json;

use super::{
    answer::option,
    checkout::Checkout,
    credentials, environment,
    evidence::{Choice, Evidence},
    note::Note,
    source,
    stack::Stack,
    survey::Survey,
    terragrunt,
};
use crate::names;

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Directory of the root module or Terragrunt unit. With --recursive, one or more directories to search.
    #[arg(value_name = "DIR", default_value = ".")]
    pub(super) directories: Vec<PathBuf>,
    /// Print a Workspace for each root module, environment and Terragrunt unit in DIR, and report what each needs.
    ///
    /// The other options apply to all of them. In --var-file, --backend-config, --terraform-workspace, --env and --aws-role,
    /// `{environment}`, `{directory}`, `{parent}` and `{path}` are replaced for each Workspace, and `{path:N}` omits the first N
    /// directories. If a directory fails, the others are still printed, and the exit status is 1.
    #[arg(long, conflicts_with = "name")]
    pub(super) recursive: bool,
    /// With --recursive, a directory not to search, except for each DIR inside it. Repeat for several.
    #[arg(long, value_name = "DIR", requires = "recursive")]
    pub(super) exclude: Vec<PathBuf>,
    /// Name of the Workspace. Defaults to the directory and the environment, as in `network-prod`.
    #[arg(long, value_parser = names::parse)]
    pub(super) name: Option<String>,
    /// Language dialect: terraform or opentofu. By default, it follows the module, its lock file and the repository's scripts.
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
    /// Converts a Terragrunt unit, without the environment options. Values that may be secret are not printed. The Workspace
    /// reads them from the last Secret that `--vars-from` names.
    pub(super) fn convert_unit(
        &self,
        unit: &Checkout,
        survey: &Survey,
        git: &Json,
        notes: &mut Vec<Note>,
    ) -> anyhow::Result<Stack> {
        let secret = self.credentials.variable_secrets().next_back();
        let has_workspace = self.environment.terraform_workspace.is_some();
        let mut stack = terragrunt::convert(
            unit,
            git,
            survey.dialect(unit, self.dialect),
            notes,
            secret,
            has_workspace,
        )?;
        stack.scripts = survey.scripts(&unit.path);

        // Generators of `atlantis.yaml` also use the workspace as a mere label, to plan units concurrently.
        if survey
            .projects(&unit.path)
            .any(|project| project.workspace != "default")
        {
            let evidence = Evidence::open("atlantis.yaml names a workspace for the unit");
            stack
                .environment
                .evidence
                .entry(Choice::TerraformWorkspace)
                .or_insert(evidence);
        }
        Ok(stack)
    }

    /// The options that another command must repeat. They omit the directories and `--environment`.
    pub(super) fn repeat(&self) -> Vec<String> {
        let dialect = self.dialect.map(dialect_option);
        [
            Vec::from_iter(dialect),
            self.environment.repeat(),
            self.source.repeat(),
            self.credentials.repeat(),
        ]
        .concat()
    }
}

pub(super) fn dialect_option(dialect: Dialect) -> String {
    option("--dialect", &dialect.name().to_lowercase())
}
