//! `ashlar force-unlock`: releases the lock of a state in a cluster with the caller's own permissions.
//!
//! It only updates the Lease, so it works without a Workspace, without the operator, and in a terminating namespace.

use anyhow::bail;
use ashlar_api::escape_line;
use ashlar_store::kube::{Slot, UnlockOutcome, force_unlock};

use crate::{args::ForceUnlockArgs, state_store::StateLocation, ui::Printer};

const LOCAL_LOCK: &str = "A local lock is released when its process exits. To release the lock of a state in a \
                          cluster, pass --namespace and --suffix.";

pub(crate) async fn run(args: &ForceUnlockArgs, printer: &Printer) -> anyhow::Result<()> {
    let Some((client, slot)) = StateLocation::in_cluster(&args.selector, printer).await? else {
        bail!(LOCAL_LOCK);
    };
    let unlocked = force_unlock(&client, &slot, &args.lock_id).await;
    let unlocked = unlocked.map_err(printer.reporter())?;
    report(unlocked, &slot, &args.lock_id, printer)
}

/// Prints the result of releasing the lock `id`. Fails if the state is still locked.
pub(crate) fn report(
    unlocked: UnlockOutcome,
    slot: &Slot,
    id: &str,
    printer: &Printer,
) -> anyhow::Result<()> {
    let lease = format!("Lease {}/{}", slot.namespace(), slot.lease());
    let message = match unlocked {
        UnlockOutcome::Released(holder) => format!("Released the lock of {}.", holder.info),
        UnlockOutcome::AlreadyFree => format!("The state is not locked: {lease} is absent or has no holder."),
        UnlockOutcome::OtherLock(holder) => bail!(
            "The lock has the ID {:?}, not {id:?}. {}",
            holder.info.id,
            escape_line(&holder.describe_state(slot))
        ),
        UnlockOutcome::Active(holder) => bail!(
            "A run of the operator is still renewing {lease}. {}",
            escape_line(&holder.describe_state(slot))
        ),
    };
    printer.result(&(escape_line(&message) + "\n"));
    Ok(())
}
