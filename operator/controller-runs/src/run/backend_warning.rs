//! Removes the advice to migrate the state of a `backend` or `cloud` block, for Workspaces that no longer need it.

use ashlar_diag::{Diag, DiagKind, Diags};

pub(super) fn without_migration_advice(diags: Diags) -> Diags {
    let is_advice =
        |diag: &Diag| matches!(diag.kind(), Some(DiagKind::UnusedBackend | DiagKind::UnusedCloud));
    diags.into_iter().filter(|diag| !is_advice(diag)).collect()
}
