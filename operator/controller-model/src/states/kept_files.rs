//! Locates the *kept files*: those that an apply wrote, which are stored so that later runs receive them.
//!
//! They belong to the state, and their keys are derived from the state's name.

use ashlar_store::kube::{Slot, WorkspaceKeys};

use crate::kubernetes::workspace_ref::WorkspaceRef;

/// The name of the entry in the store of the state's files.
pub const STATE_ENTRY: &str = "files";

/// The name of the entry in a Workspace's own plan store, where earlier releases and relocated states have their files.
///
/// The name depends on the keys. If the operator's key is replaced, the old entry, which can no longer be decrypted, is
/// therefore never read, and is pruned.
pub fn entry_name(keys: &WorkspaceKeys) -> String {
    format!("files {}", keys.keyed_hash(b"kept files"))
}

/// The location of the state to which a Workspace's files belong. It is the original location even if the state has been
/// moved out of a terminating namespace, because the files are not moved with it.
pub fn state_slot(workspace: &WorkspaceRef) -> Option<Slot> {
    let original = WorkspaceRef {
        relocation: None,
        ..workspace.clone()
    };
    original.slot().ok()
}

/// The name from which the keys of a state's files are derived. It is not a valid UID, so no Workspace has the same keys.
pub fn key_name(workspace: &WorkspaceRef) -> Option<String> {
    let slot = state_slot(workspace)?;
    Some(format!("files/{}/{}", slot.namespace(), slot.secret()))
}
