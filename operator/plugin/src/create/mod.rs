//! `kubectl ashlar create`: prints a `PlanOnly` Workspace for a root module or Terragrunt unit in a Git checkout.
//!
//! A *stack* is one state of a root module or unit, and becomes one Workspace. An *environment* is the set of variable files,
//! backend settings and Terraform workspace that selects one stack of a module.
//!
//! No message quotes a variable's value, the credentials in a URL, or a rejected value. Options that can contain a credential
//! therefore have no clap parser, whose errors repeat the value.
//!
//! | Module | Purpose |
//! |---|---|
//! | `args`, `credentials`, `source` | The options, and the fields of the Workspace for credentials and for Git |
//! | `checkout` | The files that Git tracks |
//! | `outline`, `module`, `values` | Reading any module, the root module, and variable and backend files |
//! | `catalog`, `label`, `pairing` | Finding variable and backend files, and grouping them into environments by name |
//! | `environment`, `terraform_workspace` | Selecting one environment, and detecting the use of Terraform workspaces |
//! | `stack`, `backend`, `name` | Building the Workspace, its `spec.state` and its default name |
//! | `terragrunt` | Converting a Terragrunt unit to a stack |
//! | `recursive` | `--recursive`: all stacks below a directory |
//! | `note`, `words` | The messages for the user, and splitting names into words |

mod args;
mod backend;
mod catalog;
mod checkout;
mod credentials;
mod environment;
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
mod words;

use std::collections::BTreeMap;

use ashlar_api::escape_line;
use kube::Client;
use serde_json::Value as Json;

use self::{checkout::Checkout, environment::Environment, module::RootModule, note::Note, stack::Stack};
use super::generated::render;
use crate::printer::Printer;

pub(crate) use self::args::Args;

pub(crate) async fn run(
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
