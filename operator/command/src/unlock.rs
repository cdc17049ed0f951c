//! The result of `force-unlock`, for both programs.

use anyhow::bail;
use ashlar_api::escape_line;
use ashlar_store::kube::{Slot, UnlockOutcome};

/// Returns the line to print after releasing the lock `id`. Fails if the state is still locked.
pub fn describe(unlocked: UnlockOutcome, slot: &Slot, id: &str) -> anyhow::Result<String> {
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
    Ok(escape_line(&message) + "\n")
}
