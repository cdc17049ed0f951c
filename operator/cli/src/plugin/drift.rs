//! `kubectl ashlar drift`: groups the drift of many Workspaces by resource type and attribute.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_api::{Standing, Workspace, escape_line};
use kube::{Client, ResourceExt};

use super::{cluster, output::align};
use crate::ui::Printer;

/// How many Workspaces a row names.
const MAX_NAMES: usize = 5;

#[derive(clap::Args)]
pub(super) struct Args {
    /// Include all namespaces.
    #[arg(short = 'A', long)]
    all_namespaces: bool,
}

pub(super) async fn run(client: Client, args: &Args, printer: &Printer) -> anyhow::Result<()> {
    let workspaces = cluster::workspaces(&client, args.all_namespaces).await?;
    let (rows, omitted) = group(&workspaces, args.all_namespaces);
    if rows.is_empty() {
        printer.note(if workspaces.is_empty() {
            "No resources found"
        } else {
            "No drift was detected."
        });
        return Ok(());
    }
    let heading = Vec::from(["TYPE", "ATTRIBUTE", "RESOURCES", "WORKSPACES"].map(str::to_owned));
    printer.result(&align(&[vec![heading], rows].concat()));
    if omitted > 0 {
        printer.note(&format!(
            "{omitted} more drifted resources are not included, because a status lists at most 50."
        ));
    }
    Ok(())
}

/// Returns the rows, most resources first, and the number of resources that no status lists.
fn group(workspaces: &[Workspace], with_namespaces: bool) -> (Vec<Vec<String>>, usize) {
    let (mut groups, mut omitted) = (BTreeMap::<(&str, &str), (usize, BTreeSet<String>)>::new(), 0);
    for workspace in workspaces {
        let plan = workspace.status.as_ref().and_then(|status| status.plan.as_ref());
        let Some(drift) = plan
            .filter(|plan| plan.standing == Standing::Pending)
            .and_then(|plan| plan.drift.as_ref())
        else {
            continue;
        };
        omitted += usize::try_from(drift.count)
            .unwrap_or(0)
            .saturating_sub(drift.resources.len());
        let namespace = workspace.namespace().filter(|_| with_namespaces);
        let name = namespace.map(|namespace| namespace + "/").unwrap_or_default() + &workspace.name_any();
        for resource in &drift.resources {
            for attribute in resource
                .attributes
                .iter()
                .map(String::as_str)
                .chain(resource.deleted.then_some("(deleted)"))
            {
                let (count, names) = groups.entry((&resource.ty, attribute)).or_default();
                *count += 1;
                names.insert(name.clone());
            }
        }
    }
    let mut groups = Vec::from_iter(groups);
    groups.sort_by_key(|(_, (count, _))| std::cmp::Reverse(*count));
    let rows = groups.into_iter().map(|((ty, attribute), (count, names))| {
        let more = names
            .len()
            .checked_sub(MAX_NAMES)
            .filter(|more| *more > 0)
            .map(|more| format!("+{more} more"));
        let names = Vec::from_iter(names.into_iter().take(MAX_NAMES).chain(more)).join(",");
        vec![escape_line(ty), escape_line(attribute), count.to_string(), names]
    });
    (rows.collect(), omitted)
}
