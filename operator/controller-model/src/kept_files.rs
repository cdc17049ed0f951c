//! Locates the files that are kept after an apply.

use ashlar_store::kube::WorkspaceKeys;

/// The name of the entry in the plan store. After the operator's key is replaced, the earlier entry is pruned and never read.
pub fn entry_name(keys: &WorkspaceKeys) -> String {
    format!("files {}", keys.keyed_hash(b"kept files"))
}
