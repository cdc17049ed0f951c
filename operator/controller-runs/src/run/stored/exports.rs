//! Stores *exports*: the plans that checks read, in Terraform's JSON format, masked and encrypted.
//!
//! A *scope* is the Workspace or the preview that an export belongs to.

use ashlar_controller_model::{gate::check::CheckScope, reporting::message::format_errors};
use ashlar_store::kube::{PlanStore, WorkspaceKeys};
use kube::Client;

use crate::run::context::session::RunSession;

/// The store for a scope's exports. It is in the same namespace as the Workspace's state: the Workspace's own, or the
/// operator's once the state has been *relocated* out of a terminating namespace. `keys` are the Workspace's keys.
pub fn store(client: &Client, keys: WorkspaceKeys, scope: &CheckScope) -> PlanStore {
    let workspace = &scope.workspace;
    let namespace = match &workspace.relocation {
        Some(relocation) => &relocation.namespace,
        None => &workspace.namespace,
    };
    PlanStore::with_keys(client, keys, namespace, workspace.owner_reference())
        .exports(scope.pull_request.as_deref())
}

fn of_run(session: &RunSession) -> PlanStore {
    let scope = CheckScope {
        workspace: session.workspace.clone(),
        pull_request: session.preview.as_ref().map(|preview| preview.name.clone()),
    };

    let store = store(session.client(), session.env.keys.clone(), &scope);
    match &session.preview {
        Some(preview) => store.owned_by(preview.owner_reference()),
        // If a deleted or relocated Workspace owned the export, the garbage collector would delete the export before
        // its check has run. The export therefore has no owner, and the reconciler deletes it.
        None if scope.workspace.is_deleted || scope.workspace.relocation.is_some() => store.without_owner(),
        None => store,
    }
}

pub(in crate::run) async fn save(session: &RunSession, digest: &str, json: &[u8]) -> Result<(), String> {
    let saved = of_run(session).save(digest, json).await;
    saved.map_err(|diags| format_errors(&diags))
}

/// Deletes all exports of the run's scope, except that of the plan with this digest.
pub(in crate::run) async fn prune(session: &RunSession, digest: &str) {
    if let Err(diags) = of_run(session).retain(&[digest]).await {
        tracing::warn!(
            error = format_errors(&diags),
            "failed to delete superseded exports"
        );
    }
}
