//! Reads what other Workspaces mean for this one.

use std::collections::BTreeSet;

use ashlar_api::{Mode, Workspace, WorkspaceKey};
use ashlar_store::StateOwner;
use kube::ResourceExt;

use super::context::Context;
use crate::{
    cluster::{
        custom,
        dependencies::{self, Blocker, Dependencies, Peer, dependents},
    },
    model::{message::api_error, workspace_ref::WorkspaceRef},
};

#[derive(Default)]
pub(super) struct Neighbors {
    pub(super) blocker: Option<Blocker>,
    pub(super) missing_dependencies: Vec<WorkspaceKey>,
    /// What `status.dependencies` would be after an apply of the current spec. `None` if nothing was read.
    pub(super) used: Option<BTreeSet<String>>,
    pub(super) peers: Vec<Peer>,
    pub(super) dependents: Vec<WorkspaceKey>,
    /// The Workspace that takes over the state if this one is being deleted.
    pub(super) successor: Option<StateOwner>,
}

pub(super) async fn read(
    context: &Context,
    workspace: &Workspace,
    dependencies: Result<Dependencies, String>,
) -> Result<Neighbors, String> {
    let own = dependencies::key_of(workspace);
    let Dependencies {
        missing,
        blocker,
        used,
        peers,
        ..
    } = dependencies?;
    let cycle = match &blocker {
        Some(Blocker::Cycle(path)) => path.clone(),
        _ => Vec::new(),
    };
    for key in cycle.iter().chain(peers.iter().map(|peer| &peer.key)) {
        context
            .index
            .add(&own.namespace, &own.name, dependencies::watch_key(key));
    }
    let mut neighbors = Neighbors {
        blocker,
        missing_dependencies: missing,
        used: Some(used),
        peers,
        ..Neighbors::default()
    };
    if dependents::is_destroyed(workspace) {
        let local = custom::list::<Workspace>(&context.client, Some(&own.namespace)).await;
        let local =
            local.map_err(|error| format!("Failed to list the Workspaces: {}.", api_error(&error)))?;
        neighbors.successor = successor(workspace, &local);
        neighbors.dependents = dependents::find(&context.client, workspace, &local).await?;
        // The members of a cycle would wait for each other.
        neighbors.dependents.retain(|key| !cycle.contains(key));
    }
    Ok(neighbors)
}

fn successor(workspace: &Workspace, others: &[Workspace]) -> Option<StateOwner> {
    workspace.metadata.deletion_timestamp.as_ref()?;
    let secret = |workspace: &Workspace| Some(WorkspaceRef::of(workspace).slot().ok()?.secret());
    let own = secret(workspace)?;
    let found = others.iter().find(|other| {
        other.spec.mode == Mode::Manage
            && other.metadata.deletion_timestamp.is_none()
            && secret(other).as_ref() == Some(&own)
    });
    found.map(|other| StateOwner {
        name: other.name_any(),
        uid: other.uid().unwrap_or_default(),
    })
}
