//! Selects the variable files, backend settings and Terraform workspace of a module.
//!
//! Together they form an *environment*, which selects one state of the module. The options take precedence over
//! `atlantis.yaml`, and both over inference.
//!
//! | Module | Purpose |
//! |---|---|
//! | `options` | The command-line options, and their placeholders |
//! | `root` | The environments that `atlantis.yaml` and inference give a root module |
//! | `open` | The notes about the files that the user must choose or confirm |
//! | `single`, `all` | One environment, or with `--recursive` all of them |

mod all;
mod open;
mod options;
mod root;
mod single;

use std::collections::BTreeMap;

pub(super) use self::{
    options::{ENVIRONMENT, EnvironmentArgs, Placeholders},
    root::Root,
};
use super::{
    backend::Backend,
    checkout::Checkout,
    evidence::{Choice, Evidence},
    module::RootModule,
};

/// The files and settings that select one state of a module.
#[derive(Clone, Default)]
pub(super) struct Environment {
    pub(super) variable_files: Vec<String>,
    pub(super) backend: Backend,
    pub(super) terraform_workspace: Option<String>,
    /// Why each of these has its value. A choice without an entry has its default.
    pub(super) evidence: BTreeMap<Choice, Evidence>,
}

impl Environment {
    /// Adds the files and settings of the options to the present ones.
    pub(super) fn add_options(
        &mut self,
        checkout: &Checkout,
        module: &RootModule,
        args: &EnvironmentArgs,
    ) -> anyhow::Result<()> {
        for file in &args.var_file {
            self.variable_files.push(checkout.locate("--var-file", file)?);
        }
        self.backend.add_options(checkout, module, &args.backend_config)?;
        if args.terraform_workspace.is_some() {
            self.terraform_workspace.clone_from(&args.terraform_workspace);
        }

        // A setting such as `profile=` does not explain where the state is.
        let has_location =
            !args.backend_config.is_empty() && self.backend.location_settings().next().is_some();
        let has_backend =
            args.backend_files().next().is_some() || (has_location && self.backend.files.is_empty());
        for (choice, is_declared) in [
            (Choice::VariableFiles, !args.var_file.is_empty()),
            (Choice::Backend, has_backend),
            (Choice::TerraformWorkspace, args.terraform_workspace.is_some()),
        ] {
            if is_declared {
                self.evidence.insert(choice, Evidence::of_options());
            }
        }
        Ok(())
    }

    /// Whether both select the same state and values.
    fn is_like(&self, other: &Self) -> bool {
        self.variable_files == other.variable_files
            && self.backend == other.backend
            && self.terraform_workspace == other.terraform_workspace
    }
}
