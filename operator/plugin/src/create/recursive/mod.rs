//! `create --recursive`: prints a Workspace for each environment of each root module, and for each Terragrunt unit.
//!
//! An *environment* is one deployment of a root module, with its own variable or backend files, such as `prod.tfvars`.
//! A *stack* has everything that goes into one Workspace, apart from its name and credentials.
//!
//! `discover` classifies the directories. Each stack then becomes a `draft`, which is a stack with a name and notes for
//! the user. `states` finds the drafts that would share a Terraform state, and `report` formats the result.

mod discover;
mod draft;
mod report;
mod states;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use anyhow::ensure;
use ashlar_api::escape_line;
use ashlar_value::Dialect;
use serde_json::Value as Json;

use self::{
    discover::{Role, discover},
    draft::Draft,
    report::{Report, Row},
};
use super::{
    args::Args,
    backend,
    catalog::Catalog,
    checkout::{Checkout, ancestors},
    environment::{Environment, pairings},
    module::RootModule,
    name,
    note::{Note, abridge},
    source,
    stack::Stack,
};
use crate::{generated::render, printer::Printer};

pub(super) fn run(args: &Args, namespace: Option<&str>, printer: &Printer) -> anyhow::Result<()> {
    let report = generate(args, namespace, &|line| printer.note(line))?;
    for row in &report.rows {
        printer.result(&render(&row.workspace));
    }
    printer.note(&report.text());

    ensure!(
        report.failures.is_empty(),
        "Failed to generate {} of {} Workspaces. The errors are listed above.",
        report.failures.len(),
        report.failures.len() + report.rows.len()
    );
    ensure!(
        !report.rows.is_empty(),
        "Git tracks no root module or Terragrunt unit in {}. To use a skipped directory, pass it without --recursive.",
        args.directory.display()
    );
    Ok(())
}

fn generate(args: &Args, namespace: Option<&str>, progress: &dyn Fn(&str)) -> anyhow::Result<Report> {
    // Validate the credential options first. An invalid one then causes a single error, instead of one for each
    // directory.
    args.credentials.env()?;
    let top = Checkout::open(&args.directory)?;
    let mut report = Report::default();
    let git = source::describe(&top, &args.source, &mut report.notes)?;

    let mut drafts = draft_all(&top, &git, args, &mut report, progress);
    states::assume_workspaces(&mut drafts);
    states::note_shared(&mut drafts);

    for Draft {
        name,
        directory,
        stack,
        mut notes,
        ..
    } in drafts
    {
        match stack.workspace(&name, namespace, &args.credentials, &mut notes) {
            Ok(workspace) => report.rows.push(Row {
                name,
                directory,
                workspace,
                notes,
            }),
            Err(error) => report.failures.push((directory, error)),
        }
    }
    Ok(report)
}

/// Returns a draft for each stack below `top`. Directories that are skipped or fail are added to `report`.
fn draft_all(
    top: &Checkout,
    git: &Json,
    args: &Args,
    report: &mut Report,
    progress: &dyn Fn(&str),
) -> Vec<Draft> {
    let catalog = Catalog::new(top);
    let url = git["url"].as_str().unwrap_or_default();
    // Reserve the Workspace name of every directory, so that the Workspace of an environment cannot take it. A unit
    // must keep that name, because its dependents refer to it.
    let paths = top.repository.modules.iter();
    let mut taken: BTreeSet<_> = paths.map(|path| name::of_directory(&top.at(path), url)).collect();

    // Units come first. A directory that is a unit's module must be skipped, and only converting the unit shows which
    // directory that is.
    let mut directories = discover(top);
    directories.sort_by_key(|(_, role)| !matches!(role, Role::Unit));
    let units = directories.partition_point(|(_, role)| matches!(role, Role::Unit));

    let mut drafts = Vec::new();
    let mut unit_modules = BTreeSet::new();
    for (number, (checkout, mut role)) in (1..).zip(directories) {
        if !matches!(role, Role::Unit) && belongs_to_unit(&checkout, &unit_modules) {
            role = Role::Skipped("module of a Terragrunt unit");
        }

        let name = name::of_directory(&checkout, url);
        let drafted = match role {
            Role::Skipped(reason) => {
                report.skipped.insert(checkout.path, reason);
                continue;
            }
            Role::Root => draft_root(&checkout, &name, &catalog, git, args, &mut taken),
            Role::Unit => {
                let path = escape_line(&checkout.path);
                progress(&format!(
                    "Rendering Terragrunt unit {number} of {units}: ./{path}"
                ));
                draft_unit(&checkout, name, git, args).map(|draft| {
                    unit_modules.insert(draft.stack.checkout.path.clone());
                    vec![draft]
                })
            }
        };

        match drafted {
            Ok(drafted) => drafts.extend(drafted),
            Err(error) => report.failures.push((checkout.path, error)),
        }
    }

    drafts.sort_by(|a, b| (&a.directory, &a.name).cmp(&(&b.directory, &b.name)));
    drafts
}

/// Whether a directory is the module of a unit, or is below one and has no backend of its own.
fn belongs_to_unit(checkout: &Checkout, unit_modules: &BTreeSet<String>) -> bool {
    let is_below = ancestors(&checkout.path).any(|path| unit_modules.contains(path));
    unit_modules.contains(&checkout.path) || (is_below && !checkout.outline(Dialect::OpenTofu).has_backend)
}

fn draft_unit(unit: &Checkout, name: String, git: &Json, args: &Args) -> anyhow::Result<Draft> {
    let mut notes = Vec::new();
    let stack = args.convert_unit(unit, git, &mut notes)?;
    Ok(Draft {
        name,
        directory: unit.path.clone(),
        spelling: None,
        stack,
        notes,
    })
}

/// Returns a draft for each environment of a root module. A *pairing* has the files of one environment. `taken` has the
/// Workspace names that are already in use.
fn draft_root(
    checkout: &Checkout,
    name: &str,
    catalog: &Catalog,
    git: &Json,
    args: &Args,
    taken: &mut BTreeSet<String>,
) -> anyhow::Result<Vec<Draft>> {
    let mut notes = Vec::new();
    let module = RootModule::read(checkout, &BTreeMap::new(), args.dialect, &mut notes)?;
    let pairings = pairings(checkout, &module, &catalog.candidates(checkout, &module))?;

    if pairings.iter().all(|pairing| !pairing.label.is_empty())
        && backend::is_complete(&module)
        && module.unset_variables(checkout, &[])?.is_empty()
    {
        notes.push(Note::info(
            "The module also works without the files of an environment. If you deploy it that way too, create that \
             Workspace with --no-detect.",
        ));
    }

    let drafts = pairings.into_iter().map(|pairing| {
        let mut notes = notes.clone();
        if !pairing.choices.is_empty() {
            notes.push(Note::need(
                format!("choose among: {}", abridge(&pairing.choices)),
                format!(
                    "The names do not show which of these files apply: {}.",
                    pairing.choices.join(", ")
                ),
            ));
        }
        Draft {
            name: name::of_environment(name, &pairing.label, taken),
            directory: checkout.path.clone(),
            stack: Stack::new(checkout, module.clone(), git, Environment::from(&pairing)),
            spelling: pairing.spelling,
            notes,
        }
    });
    Ok(drafts.collect())
}
