//! `kubectl ashlar reconcile`, `suspend` and `resume`.

use ashlar_client::workspace;
use kube::Client;

use super::names;
use crate::ui::Printer;

#[derive(clap::Args)]
pub(super) struct Args {
    /// Names of the Workspaces.
    #[arg(required = true, value_parser = names::parse, value_name = "NAME")]
    name: Vec<String>,
}

pub(super) async fn reconcile(client: Client, args: &Args, printer: &Printer) -> anyhow::Result<()> {
    for name in &args.name {
        let workspace = workspace::reconcile(&client, name).await?;
        printer.result(&format!("workspace.ashlar.dev/{name} reconciliation requested\n"));
        if workspace.spec.suspend {
            printer.note(&format!(
                "Warning: {name} is suspended, so the plan starts only after you resume it."
            ));
        }
    }
    Ok(())
}

pub(super) async fn suspend(
    client: Client,
    args: &Args,
    suspend: bool,
    printer: &Printer,
) -> anyhow::Result<()> {
    for name in &args.name {
        workspace::set_suspended(&client, name, suspend).await?;
        printer.result(&format!(
            "workspace.ashlar.dev/{name} {}\n",
            if suspend { "suspended" } else { "resumed" }
        ));
    }
    Ok(())
}
