//! `kubectl ashlar state find`: searches the addresses that Workspaces list in their status.

use anyhow::ensure;
use ashlar_api::{Workspace, escape_line};
use ashlar_client::{
    addresses::{AddressQuery, ListedAddresses},
    error::Rejection,
    workspace::key,
};
use kube::{Client, api::ListParams};

use crate::{
    cluster::{self, Scope},
    output::table,
    printer::Printer,
};

const MAX_WARNINGS: usize = 20;

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Address of a module, resource or instance. It matches in any parent module, and an omitted key matches every key.
    address: AddressQuery,
    /// Include all namespaces.
    #[arg(short = 'A', long)]
    all_namespaces: bool,
}

pub(crate) async fn run(client: &Client, args: &Args, printer: &Printer) -> anyhow::Result<()> {
    let namespace = client.default_namespace();
    let params = ListParams::default();
    // The reasons for which the result may be incomplete.
    let mut gaps = Vec::new();

    let is_forbidden =
        |error: &anyhow::Error| matches!(error.downcast_ref(), Some(Rejection { code: 403, .. }));
    let objects = match cluster::list::<Workspace>(client, Scope::from_flag(args.all_namespaces), &params)
        .await
    {
        Err(error) if args.all_namespaces && is_forbidden(&error) => {
            gaps.push(format!(
                "Only namespace {namespace} was searched, because you may not list Workspaces in all. Select another with -n."
            ));
            cluster::list::<Workspace>(client, Scope::Namespace, &params).await?
        }
        result => result?,
    };

    let mut rows = Vec::new();
    for object in objects {
        let Some(workspace) = cluster::decode::<Workspace>(&object) else {
            gaps.push("A Workspace cannot be decoded. Inspect the Workspaces with kubectl get.".to_owned());
            continue;
        };
        let key = key(&workspace);
        let listed = ListedAddresses::of(&workspace);
        let row = |address| vec![key.namespace.clone(), key.name.clone(), escape_line(address)];
        rows.extend(listed.find(&args.address).map(row));
        gaps.extend(listed.gap().map(|gap| format!("Workspace {key} {gap}.")));
    }

    let is_found = !rows.is_empty();
    if is_found {
        printer.result(&table(&["NAMESPACE", "WORKSPACE", "ADDRESS"], rows));
    }
    warn_of_gaps(gaps, printer);

    ensure!(
        is_found || args.all_namespaces,
        "No Workspace in namespace {namespace} lists this address. To search all namespaces, add -A."
    );
    ensure!(is_found, "No Workspace lists this address.");
    Ok(())
}

fn warn_of_gaps(mut gaps: Vec<String>, printer: &Printer) {
    if gaps.len() > MAX_WARNINGS {
        let count = gaps.split_off(MAX_WARNINGS - 1).len();
        gaps.push(format!("{count} more Workspaces have incomplete lists."));
    }
    if !gaps.is_empty() {
        printer.note(&format!(
            "Warning: the result may be incomplete.\n  {}",
            gaps.join("\n  ")
        ));
    }
}
