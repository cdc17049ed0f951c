//! `kubectl ashlar create`: prints a `PlanOnly` Workspace for a root module or Terragrunt unit in a Git checkout.
//!
//! No message quotes a variable's value, the credentials in a URL, or a rejected value. Options that can contain a credential
//! therefore have no clap parser, whose errors repeat the value.

mod backend;
mod catalog;
mod checkout;
mod credentials;
mod environment;
mod hcp;
mod label;
mod module;
mod name;
mod note;
mod outline;
mod pairing;
mod recursive;
mod source;
mod stack;
mod terraform_workspace;
mod terragrunt;
#[cfg(test)]
mod tests;
mod values;

use std::{collections::BTreeMap, path::PathBuf};

use ashlar_api::escape_line;
use ashlar_value::Dialect;
use kube::Client;
use serde_json::Value as Json;

use self::{checkout::Checkout, environment::Environment, module::RootModule, note::Note, stack::Stack};
use super::{generated::render, names};
use crate::ui::Printer;

#[derive(clap::Args)]
pub(super) struct Args {
    /// Directory of the root module or Terragrunt unit, or the directory to search with --recursive.
    #[arg(value_name = "DIR", default_value = ".")]
    directory: PathBuf,
    /// Print a Workspace for each root module, environment and Terragrunt unit in DIR, and a table of what each needs.
    ///
    /// If a directory fails, the others are still printed, and the exit status is 1.
    #[arg(long, conflicts_with_all = ["name", "var_file", "backend_config", "terraform_workspace", "no_detect"])]
    recursive: bool,
    /// Name of the Workspace. Defaults to the directory and the environment, as in `network-prod`.
    #[arg(long, value_parser = names::parse)]
    name: Option<String>,
    /// Language dialect: terraform or opentofu. By default, it is detected from the configuration and the lock file.
    #[arg(long)]
    dialect: Option<Dialect>,
    #[command(flatten)]
    environment: environment::EnvironmentArgs,
    #[command(flatten)]
    source: source::SourceArgs,
    #[command(flatten)]
    credentials: credentials::CredentialArgs,
}

impl Args {
    fn convert_unit(&self, unit: &Checkout, git: &Json, notes: &mut Vec<Note>) -> anyhow::Result<Stack> {
        let secret = self.credentials.vars_from.last().map(String::as_str);
        let has_workspace = self.environment.terraform_workspace.is_some();
        let mut stack = terragrunt::convert(unit, git, self.dialect, notes, secret, has_workspace)?;
        stack.add_options(&self.environment)?;
        Ok(stack)
    }
}

pub(super) async fn run(
    client: impl Future<Output = anyhow::Result<Client>>,
    namespace: Option<&str>,
    mut args: Args,
    printer: &Printer,
) -> anyhow::Result<()> {
    args.credentials.read_keys(client).await?;
    if args.recursive {
        return recursive::run(&args, namespace, printer);
    }
    let (workspace, notes) = generate(&args, namespace, &|line| printer.note(line))?;
    printer.result(&render(&workspace));
    let name = workspace["metadata"]["name"].as_str().unwrap_or_default();
    let scope = namespace.map(|name| format!("-n {name} ")).unwrap_or_default();
    printer.note(&format!(
        "Workspace {name} only plans. After you apply the manifest, run: kubectl ashlar plan \
             {scope}{name}"
    ));
    for note in notes {
        printer.note(&escape_line(&format!("  - {}", note.text)));
    }
    Ok(())
}

/// Returns the Workspace, and a note for each thing that is missing or was assumed.
fn generate(
    args: &Args,
    namespace: Option<&str>,
    progress: &dyn Fn(&str),
) -> anyhow::Result<(Json, Vec<Note>)> {
    let mut notes = Vec::new();
    let checkout = Checkout::open(&args.directory)?;
    let git = source::describe(&checkout, &args.source, &mut notes)?;
    let url = git["url"].as_str().unwrap_or_default();
    let (stack, name) = if terragrunt::is_unit(&checkout) {
        progress("Rendering the Terragrunt unit...");
        let stack = args.convert_unit(&checkout, &git, &mut notes)?;
        (stack, name::of_directory(&checkout, url))
    } else {
        let module = RootModule::read(&checkout, &BTreeMap::new(), args.dialect, &mut notes)?;
        let environment = Environment::select(&checkout, &module, &args.environment, &mut notes)?;
        let name = name::derive(&checkout, url, &environment);
        (Stack::new(&checkout, module, &git, environment), name)
    };
    let name = args.name.as_deref().unwrap_or(&name);
    let workspace = stack.workspace(name, namespace, &args.credentials, &mut notes)?;
    Ok((workspace, notes))
}
