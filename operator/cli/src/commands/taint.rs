//! `ashlar taint` and `ashlar untaint`.

use ashlar_addr::ResourceInstance;
use ashlar_diag::Diags;
use ashlar_state::{State, edit};

use crate::{args::TaintArgs, state_store, ui::Printer};

/// Runs `ashlar taint`.
pub(crate) async fn taint(args: &TaintArgs, printer: &Printer) -> anyhow::Result<()> {
    set_status(args, "taint", edit::taint, "has been marked as tainted", printer).await
}

/// Runs `ashlar untaint`.
pub(crate) async fn untaint(args: &TaintArgs, printer: &Printer) -> anyhow::Result<()> {
    let outcome = "has been successfully untainted";
    set_status(args, "untaint", edit::untaint, outcome, printer).await
}

async fn set_status(
    args: &TaintArgs,
    operation: &str,
    edit: fn(&mut State, &ResourceInstance) -> Result<(), Diags>,
    outcome: &str,
    printer: &Printer,
) -> anyhow::Result<()> {
    let address = &args.address;
    let exists = state_store::update(&args.selector, operation, printer, |state| {
        if args.allow_missing && state.instance(address).is_none() {
            return Ok(false);
        }
        edit(state, address).map_err(printer.reporter())?;
        Ok(true)
    })
    .await?;

    if exists {
        printer.result(&format!("Resource instance {address} {outcome}.\n"));
    } else {
        printer.note(&format!(
            "Warning: {address} is not in the state. Skipped because --allow-missing is set."
        ));
    }
    Ok(())
}
