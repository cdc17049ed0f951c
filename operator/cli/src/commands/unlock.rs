//! `ashlar force-unlock`: releases the lock of a state in a cluster with the caller's own permissions.
//!
//! It only updates the Lease, so it works without a Workspace, without the operator, and in a terminating namespace.

use anyhow::bail;
use ashlar_command::unlock::describe;
use ashlar_store::kube::force_unlock;

use crate::{args::ForceUnlockArgs, state_store::StateLocation, ui::Printer};

const LOCAL_LOCK: &str = "A local lock is released when its process exits. To release the lock of a state in a \
                          cluster, pass --namespace and --suffix.";

pub(super) async fn run(args: &ForceUnlockArgs, printer: &Printer) -> anyhow::Result<()> {
    let Some((client, slot)) = StateLocation::in_cluster(&args.selector, printer).await? else {
        bail!(LOCAL_LOCK);
    };
    let unlocked = force_unlock(&client, &slot, &args.lock_id).await;
    let unlocked = unlocked.map_err(printer.reporter())?;
    printer.result(&describe(unlocked, &slot, &args.lock_id)?);
    Ok(())
}
