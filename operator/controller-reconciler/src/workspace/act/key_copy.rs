//! Keeps a copy of the keys that an encrypted state uses. If a user removes a key from its Secret while the state still
//! needs it, the state remains readable.
//!
//! The copy is encrypted like a plan. It belongs to the state: if a deleted Workspace retains its state, the copy
//! remains too.

use ashlar_controller_model::reporting::message::format_errors;
use ashlar_store::kube::{KeyCopy, owner_of};

use crate::{
    resolve::objects::state_encryption,
    workspace::{context::Context, observe::Observed, read::state_keys::StateKeys},
};

/// Saves or removes the copy, so that it has the keys that the state needs. Call this before a run starts.
///
/// A failure is only logged, because the keys are still in their Secret at this moment.
pub(crate) async fn update(context: &Context, observed: &Observed) {
    let observation = &observed.observation;
    let StateKeys { current, copy, .. } = &observed.state_keys;
    let (Some(current), Ok(slot)) = (current, observed.reference.slot()) else {
        return;
    };

    // Nothing can be created in a terminating namespace, and `awaits_move` means that the state is still in one. A
    // deleted Workspace needs no copy if its state is already gone, which an empty lineage shows.
    let is_leaving = observation.is_namespace_terminating
        || observation.state.awaits_move
        || (observation.deleting && observation.state.lineage.is_empty());
    if !observation.is_reliable() || !observation.has_finalizer || observation.is_read_only() || is_leaving {
        return;
    }

    let needs_reencryption = observation.state.needs_reencryption;
    // The copy gets the `current` keys, from the Secret that the spec names. Until the state is encrypted again, it may
    // still need an earlier key, so the keys of the existing copy are retained too. A state that is unencrypted and
    // stays so needs no copy.
    let wanted = match copy {
        Some(copy) if needs_reencryption => Some(current.clone().with_retired(copy)),
        _ if needs_reencryption || current.active.is_some() => Some(current.clone()),
        _ => None,
    };
    if wanted == *copy {
        return;
    }

    let store = KeyCopy::new(&context.client, &context.key, &slot);
    let result = match wanted.as_ref().map(rmp_serde::to_vec_named) {
        Some(bytes) => store.save(&bytes.unwrap_or_default()).await,
        None => store.remove().await,
    };
    if let Err(diags) = result {
        tracing::warn!(
            error = format_errors(&diags),
            "failed to update the copy of the state's keys"
        );
    }
}

/// Deletes the copy of a deleted Workspace, unless its state remains.
pub(crate) async fn discard(context: &Context, observed: &Observed) {
    let observation = &observed.observation;
    if state_encryption(&observed.workspace.spec).is_some()
        && observation.state.lineage.is_empty()
        && observation.is_reliable()
        && let Ok(slot) = observed.reference.slot()
        && let Ok(None) = owner_of(&context.client, &slot).await
        && let Err(diags) = KeyCopy::new(&context.client, &context.key, &slot).remove().await
    {
        tracing::warn!(
            error = format_errors(&diags),
            "failed to delete the copy of the state's keys"
        );
    }
}
