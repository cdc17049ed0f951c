//! `create --recursive`: prints a Workspace for each environment of each root module, and for each Terragrunt unit.
//!
//! | Module | Step |
//! |---|---|
//! | `selection`, `discover` | Selects and classifies the directories |
//! | `draft` | Builds a stack with a name and notes for each environment |
//! | `states` | Finds the drafts that would share a Terraform state |
//! | `groups` | Groups the Workspaces by the options that they lack |
//! | `report` | Formats the result |

mod discover;
mod draft;
mod groups;
mod report;
mod selection;
mod states;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use anyhow::ensure;
use ashlar_api::escape_line;
use ashlar_value::Dialect;

use self::{
    discover::{Role, discover, is_example, is_special},
    draft::{Draft, Drafter},
    report::{Report, Row},
    selection::Selection,
};
use super::{
    args::Args,
    checkout::{Checkout, ancestors},
    environment::Placeholders,
    source,
    stack::render,
    survey::Survey,
    words::words,
};
use crate::printer::Printer;

const UNIT_MODULE: &str = "module of a Terragrunt unit";
const OTHER_ENVIRONMENTS: &str = "not in --environment";

pub(super) fn run(args: &Args, namespace: Option<&str>, printer: &Printer) -> anyhow::Result<()> {
    let report = generate(args, namespace, &|line| printer.note(line))?;
    for row in &report.rows {
        printer.result(&render(&row.workspace, &row.decisions));
    }
    printer.note(&report.text());

    ensure!(
        report.failures.is_empty(),
        "Failed to generate {} of {} Workspaces. The errors are listed above.",
        report.failures.len(),
        report.failures.len() + report.rows.len()
    );
    ensure!(
        !report.rows.is_empty()
            || !report
                .skipped
                .values()
                .any(|reason| *reason == OTHER_ENVIRONMENTS),
        "No root module has one of the environments in --environment. Run the command without it to list them."
    );
    ensure!(
        !report.rows.is_empty(),
        "Git tracks no root module or Terragrunt unit in {}. To use a skipped directory, pass it without --recursive.",
        Vec::from_iter(
            args.directories
                .iter()
                .map(|directory| directory.display().to_string())
        )
        .join(", ")
    );
    let printed = Vec::from_iter(
        report
            .rows
            .iter()
            .filter_map(|row| row.environment.as_deref())
            .map(words),
    );
    let unknown = args
        .environment
        .environment
        .iter()
        .filter(|name| !printed.contains(&words(name)));
    let unknown = Vec::from_iter(unknown.map(|name| escape_line(name))).join(", ");
    ensure!(
        unknown.is_empty(),
        "No root module has these environments: {unknown}. Correct --environment."
    );
    Ok(())
}

fn generate(args: &Args, namespace: Option<&str>, progress: &dyn Fn(&str)) -> anyhow::Result<Report> {
    // Validate the options first. An invalid one then causes a single error, instead of one for each directory.
    args.credentials.env()?;
    args.environment.check()?;
    args.environment
        .values()
        .try_for_each(|value| Placeholders::check(value))?;

    let top = Checkout::open(&args.directories[0])?;
    let selection = Selection::new(&top, args)?;
    let mut report = Report::default();
    let git = source::describe(&top, &args.source, &mut report.notes)?;
    let survey = Survey::read(&top, &mut report.notes);

    let directories = discover(&top, &selection, &survey);
    let mut drafts = draft_all(
        directories,
        Drafter::new(&top, args, &survey, &git),
        args,
        &mut report,
        progress,
    );
    states::assume_workspaces(&mut drafts);
    let unselected = survey
        .roots
        .iter()
        .filter(|path| selection.top(path).is_none() && !is_example(path));
    states::note_shared(&mut drafts, unselected.map(|path| top.at(path)));
    for draft in drafts {
        let directory = draft.directory.clone();
        match finish(draft, args, namespace) {
            Ok(row) => report.rows.push(row),
            Err(error) => report.failures.push((directory, error)),
        }
    }

    // With other options, a command could find a Workspace in these directories.
    // The same holds if it passes a directory such as `modules`, whose name then no longer counts.
    let special: BTreeSet<_> = report
        .rows
        .iter()
        .flat_map(|row| ancestors(&row.directory))
        .filter(|path| is_special(path))
        .collect();
    let skipped = report.skipped.iter().filter(|(path, reason)| {
        [UNIT_MODULE, OTHER_ENVIRONMENTS].contains(reason)
            || ancestors(path).any(|path| special.contains(path))
    });
    let failed = report.failures.iter().map(|(path, _)| &**path);
    let context = groups::Context {
        args,
        namespace,
        selection: &selection,
        notes: &report.notes,
        others: skipped.map(|(path, _)| &**path).chain(failed).collect(),
    };
    report.groups = context.group(&report.rows);
    Ok(report)
}

/// Returns a draft for each stack. Directories that are skipped or fail are added to `report`.
fn draft_all(
    mut directories: Vec<(Checkout, Role)>,
    mut drafter: Drafter,
    args: &Args,
    report: &mut Report,
    progress: &dyn Fn(&str),
) -> Vec<Draft> {
    // Units come first. A directory that is a unit's module must be skipped, and only converting the unit shows which
    // directory that is.
    directories.sort_by_key(|(_, role)| !matches!(role, Role::Unit));
    let units = directories.partition_point(|(_, role)| matches!(role, Role::Unit));

    let mut drafts = Vec::new();
    let mut unit_modules = BTreeSet::new();
    for (number, (checkout, mut role)) in (1..).zip(directories) {
        if !matches!(role, Role::Unit) && belongs_to_unit(&checkout, &unit_modules) {
            role = Role::Skipped(UNIT_MODULE);
        }

        let drafted = match role {
            Role::Skipped(reason) => {
                report.skipped.insert(checkout.path, reason);
                continue;
            }
            Role::Root => drafter.root(&checkout).unwrap_or_else(|error| vec![Err(error)]),
            Role::Unit if !args.environment.environment.is_empty() => Vec::new(),
            Role::Unit => {
                let path = escape_line(&checkout.path);
                progress(&format!(
                    "Rendering Terragrunt unit {number} of {units}: ./{path}"
                ));
                let draft = drafter.unit(&checkout);
                unit_modules.extend(draft.iter().map(|draft| draft.stack.checkout.path.clone()));
                vec![draft]
            }
        };

        if drafted.is_empty() {
            report.skipped.insert(checkout.path.clone(), OTHER_ENVIRONMENTS);
        }
        for draft in drafted {
            match draft {
                Ok(draft) => drafts.push(draft),
                Err(error) => report.failures.push((checkout.path.clone(), error)),
            }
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

fn finish(mut draft: Draft, args: &Args, namespace: Option<&str>) -> anyhow::Result<Row> {
    let credentials = args.credentials.expand(&Placeholders {
        path: &draft.directory,
        environment: draft.environment.as_deref(),
    })?;
    let workspace = draft
        .stack
        .workspace(&draft.name, namespace, &credentials, &mut draft.notes)?;
    draft.notes.extend(states::unknown_environments(&draft));

    Ok(Row {
        decisions: draft.stack.decisions(&draft.notes),
        dialect: draft.stack.module.dialect,
        variables: draft.stack.module.variables,
        name: draft.name,
        directory: draft.directory,
        environment: draft.environment,
        workspace,
        notes: draft.notes,
    })
}
