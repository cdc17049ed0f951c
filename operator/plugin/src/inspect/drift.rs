//! `kubectl ashlar drift`: groups the drift of many Workspaces by resource type and attribute.

use ashlar_api::{Workspace, escape_line};
use ashlar_client::{drift, workspace::key};
use kube::Client;

use crate::{
    cluster::{self, Scope},
    output::table,
    printer::Printer,
};

/// How many Workspaces a row names.
const MAX_NAMES: usize = 5;

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Include all namespaces.
    #[arg(short = 'A', long)]
    all_namespaces: bool,
}

pub(crate) async fn run(client: Client, args: &Args, printer: &Printer) -> anyhow::Result<()> {
    let workspaces = cluster::workspaces(&client, Scope::from_flag(args.all_namespaces)).await?;
    let (rows, omitted) = group(&workspaces, args.all_namespaces);
    if rows.is_empty() {
        printer.note(if workspaces.is_empty() {
            "No resources found"
        } else {
            "No drift was detected."
        });
        return Ok(());
    }

    printer.result(&table(&["TYPE", "ATTRIBUTE", "RESOURCES", "WORKSPACES"], rows));
    if omitted > 0 {
        printer.note(&format!(
            "{omitted} more drifted resources are not included, because a status lists at most 50."
        ));
    }
    Ok(())
}

/// Returns the rows, most resources first, and the number of resources that no status lists.
fn group(workspaces: &[Workspace], with_namespaces: bool) -> (Vec<Vec<String>>, usize) {
    let drifts: Vec<_> = workspaces
        .iter()
        .filter_map(|workspace| Some((key(workspace), drift::pending(workspace)?)))
        .collect();
    let (groups, omitted) = drift::group(drifts.iter().map(|(key, drift)| (key, *drift)));

    let rows = groups.into_iter().map(|group| {
        let mut names = Vec::new();
        for key in group.workspaces.iter().take(MAX_NAMES) {
            names.push(if with_namespaces {
                key.to_string()
            } else {
                key.name.clone()
            });
        }
        if group.workspaces.len() > MAX_NAMES {
            names.push(format!("+{} more", group.workspaces.len() - MAX_NAMES));
        }

        vec![
            escape_line(group.ty),
            escape_line(group.attribute),
            group.resources.to_string(),
            names.join(","),
        ]
    });
    (rows.collect(), omitted)
}
