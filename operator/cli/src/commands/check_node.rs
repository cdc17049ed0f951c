//! `ashlar check-node`: reports whether providers can run on this node. `helm test` runs it in a Pod.

use ashlar_provider::Sandbox;

use crate::{args::CheckNodeArgs, ui::Printer};

pub(super) fn run(args: &CheckNodeArgs, printer: &Printer) -> anyhow::Result<()> {
    let sandbox = Sandbox::probe();
    printer.result(&format!("Provider sandbox: {sandbox}\n"));
    for limitation in sandbox.limitations() {
        printer.result(&format!("Note: {limitation}\n"));
    }

    if args.require_fence {
        sandbox.check_providers()?;
    }
    if args.allow_local_exec {
        sandbox.check_local_exec()?;
    }
    printer.result(match sandbox.check_providers() {
        Ok(()) => "This node is suitable.\n",
        Err(_) => {
            "Providers have no complete sandbox on this node. The chart's values do not require one here.\n"
        }
    });
    Ok(())
}
