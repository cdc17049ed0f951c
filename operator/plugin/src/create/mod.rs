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
//! | `checkout`, `survey` | The files that Git tracks, and what they show about the use of the root modules |
//! | `outline`, `module`, `children`, `values` | Reading any module, the root module, its children, and variable and backend files |
//! | `infer` | The pure step that finds a module's variable and backend files |
//! | `environment`, `terraform_workspace` | Selecting environments, and detecting the use of Terraform workspaces |
//! | `stack`, `backend`, `name` | Building the Workspace, its `spec.state` and its default name |
//! | `needs` | What the Workspace lacks |
//! | `terragrunt` | Converting a Terragrunt unit to a stack |
//! | `recursive` | `--recursive`: all stacks below a directory |
//! | `evidence`, `note`, `answer` | The reason for each choice, the messages, and the options that meet a need |
//! | `words`, `glob` | Splitting and matching names |

mod answer;
mod args;
mod backend;
mod checkout;
mod children;
mod credentials;
mod environment;
mod evidence;
mod glob;
mod infer;
mod module;
mod name;
mod needs;
mod note;
mod outline;
mod recursive;
mod source;
mod stack;
mod survey;
mod terraform_workspace;
mod terragrunt;
#[cfg(test)]
mod tests;
mod values;
mod words;

use std::collections::BTreeMap;

use anyhow::bail;
use ashlar_api::escape_line;
use kube::Client;
use serde_json::Value as Json;

use self::{
    checkout::Checkout,
    environment::Root,
    evidence::Decision,
    module::RootModule,
    note::Note,
    stack::{Stack, render},
    survey::Survey,
};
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

    let (workspace, decisions, notes) = generate(&args, namespace, &|line| printer.note(line))?;
    printer.result(&render(&workspace, &decisions));

    let name = workspace["metadata"]["name"].as_str().unwrap_or_default();
    let scope = namespace.map(|name| format!("-n {name} ")).unwrap_or_default();
    printer.note(&format!(
        "Workspace {name} only plans. After you apply the manifest, run: kubectl ashlar plan \
             {scope}{name}"
    ));
    for line in decisions
        .iter()
        .map(ToString::to_string)
        .chain(notes.into_iter().map(|note| note.text))
    {
        printer.note(&escape_line(&format!("  - {line}")));
    }
    Ok(())
}

/// Returns the Workspace, its decisions, and a note for each thing that is missing or was assumed.
fn generate(
    args: &Args,
    namespace: Option<&str>,
    progress: &dyn Fn(&str),
) -> anyhow::Result<(Json, Vec<Decision>, Vec<Note>)> {
    let [directory] = &args.directories[..] else {
        bail!("Pass one directory, or add --recursive.");
    };
    let mut notes = Vec::new();
    let checkout = Checkout::open(directory)?;
    let git = source::describe(&checkout, &args.source, &mut notes)?;
    let url = git["url"].as_str().unwrap_or_default();
    let survey = Survey::read(&checkout, &mut notes);

    let (stack, name) = if terragrunt::is_unit(&checkout) {
        progress("Rendering the Terragrunt unit...");
        let mut stack = args.convert_unit(&checkout, &survey, &git, &mut notes)?;
        stack.add_options(&args.environment)?;
        (stack, name::of_directory(&checkout, url))
    } else {
        let mut module = RootModule::read(
            &checkout,
            &BTreeMap::new(),
            survey.dialect(&checkout, args.dialect),
            &mut notes,
        )?;
        module.backend = module.backend.or(args.environment.backend_type()?);
        let environment = Root::new(&checkout, &module, &survey)?.select(&args.environment, &mut notes)?;
        let name = name::derive(&checkout, url, &environment);
        (
            Stack::new(
                &checkout,
                module,
                &git,
                environment,
                survey.scripts(&checkout.path),
            ),
            name,
        )
    };

    let name = args.name.as_deref().unwrap_or(&name);
    let workspace = stack.workspace(name, namespace, &args.credentials, &mut notes)?;
    Ok((workspace, stack.decisions(&notes), notes))
}
