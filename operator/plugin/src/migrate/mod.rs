//! `kubectl ashlar migrate`: prints a Workspace for each tofu-controller `Terraform` object. It changes nothing.
//!
//! | Module | Purpose |
//! |---|---|
//! | `input` | Reads the objects from the cluster or from files |
//! | `convert` | Converts one object, and maps its source, intervals and plan options |
//! | `metadata`, `state`, `variables`, `dependencies`, `runner_pod` | Each maps one group of fields |
//! | `fields`, `unmapped` | Track which fields are handled, and explain the rest |
//! | `report` | Collects the notes and errors |

mod convert;
mod dependencies;
mod fields;
mod input;
mod metadata;
mod report;
mod runner_pod;
mod state;
#[cfg(test)]
mod tests;
mod unmapped;
mod variables;

use std::{collections::BTreeMap, path::PathBuf};

use ashlar_api::escape_line;
use ashlar_value::Dialect;
use kube::Client;
use serde_json::Value as Json;

use self::convert::{Migration, convert};
use super::{generated::render, names};
use crate::printer::Printer;

/// The advice after a conversion. In tofu-controller, an object waits until its dependencies are ready. A dependency
/// with the same source must also be at that source's current revision. A suspended object never reaches a new
/// revision, so it stops its dependents.
const NEXT_STEPS: &str = "The Terraform objects are unchanged. Suspend each one before you set its Workspace's \
    spec.mode to Manage, or both controllers will apply. Before you suspend one, remove it from the dependsOn of \
    the remaining Terraform objects: they stop if it is not ready, or at the next revision of a source that they \
    share with it. See docs/migration.md for the steps.";

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Names of Terraform objects. By default, all in the namespace are included.
    #[arg(value_name = "NAME", value_parser = names::parse, conflicts_with_all = ["all_namespaces", "filenames"])]
    objects: Vec<String>,
    /// Include all namespaces.
    #[arg(short = 'A', long, conflicts_with = "filenames")]
    all_namespaces: bool,
    /// Read the objects from this file or directory instead of the cluster. Use `-` for standard input. Repeat for several.
    #[arg(short = 'f', long = "filename", value_name = "FILE")]
    filenames: Vec<PathBuf>,
    /// Also read the subdirectories of a directory in --filename.
    #[arg(short = 'R', long, requires = "filenames")]
    recursive: bool,
    /// Language dialect of the Workspaces: opentofu, or terraform if the runner image contains Terraform.
    #[arg(long, default_value = "opentofu")]
    dialect: Dialect,
}

pub(crate) async fn run(
    client: impl Future<Output = anyhow::Result<Client>>,
    namespace: Option<&str>,
    args: &Args,
    printer: &Printer,
) -> anyhow::Result<()> {
    let objects = if args.filenames.is_empty() {
        input::from_cluster(&client.await?, &args.objects, args.all_namespaces).await?
    } else {
        input::from_files(&args.filenames, args.recursive, namespace)?
    };

    let note = |line: &str| printer.note(&escape_line(line));
    // The object that uses each state Secret, by the Secret's namespace and name.
    let mut states = BTreeMap::new();
    let mut failures = 0;
    for object in &objects {
        let name = display_name(object);
        if metadata::is_branch_plan(object) {
            note(&format!(
                "Terraform {name}: skipped, because the branch planner created it for a pull request."
            ));
            continue;
        }

        match convert(object, args.dialect) {
            Ok(Migration {
                workspace,
                state,
                notes,
            }) => {
                printer.result(&render(&workspace));
                note(&format!(
                    "Terraform {name}: converted to a PlanOnly Workspace with the state Secret {state}."
                ));
                for line in &notes {
                    note(&format!("  - {line}"));
                }

                let namespace = object["metadata"]["namespace"].as_str();
                if let Some(other) = states.insert((namespace, state), name) {
                    note(&format!(
                        "  - {other} has the same state Secret. Only one Workspace can manage a state."
                    ));
                }
            }
            Err(errors) => {
                failures += 1;
                note(&format!("Terraform {name}: not converted."));
                for line in &errors {
                    note(&format!("  - {line}"));
                }
            }
        }
    }

    if !states.is_empty() {
        note(NEXT_STEPS);
    }
    anyhow::ensure!(
        failures == 0,
        "Failed to convert {failures} of {} objects.",
        objects.len()
    );
    Ok(())
}

fn display_name(object: &Json) -> String {
    let parts = ["namespace", "name"].map(|field| object["metadata"][field].as_str());
    let parts: Vec<_> = parts.into_iter().flatten().collect();
    parts.join("/")
}
