//! Reads the related Workspaces: dependencies, dependents, and those that name the same state.

use std::collections::BTreeSet;

use ashlar_api::{Mode, Safeguards, Workspace, WorkspaceKey};
use ashlar_controller_model::{sources::branch::Branch, states::state_record::StateRecord};
use ashlar_ownership::outline;
use ashlar_store::{Recovered, StateOwner};
use kube::ResourceExt;

use super::owner::{OtherOwner, awaited_prune};
use crate::{
    cluster::{
        dependencies::{self, Blocker, Dependencies, Peer, dependents},
        gitops::intent::Intent,
        requests::api_errors::failed_to,
    },
    workspace::context::Context,
};

/// What a reconcile knows about the Workspaces and the GitOps tools that are related to its Workspace.
#[derive(Default)]
pub(crate) struct Neighbors {
    /// Why the dependencies keep the Workspace from planning or applying.
    pub(crate) blocker: Option<Blocker>,
    /// The dependencies that a [`Blocker::NotReady`] waits for.
    pub(crate) awaited_dependencies: Vec<WorkspaceKey>,
    pub(crate) missing_dependencies: Vec<WorkspaceKey>,
    /// The dependencies and dependents whose own statuses would explain a wait for them.
    pub(crate) explaining: BTreeSet<WorkspaceKey>,
    /// What `status.dependencies` would be after an apply of the current spec. `None` if nothing was read.
    pub(crate) used: Option<BTreeSet<String>>,
    /// The direct and indirect dependencies with the same source.
    pub(crate) peers: Vec<Peer>,
    /// The branches of dependencies that may be the Workspace's own branch under another name. For example, one
    /// Workspace names `main` and the other follows the default branch, whose name only the Git server knows.
    pub(crate) possible_aliases: BTreeSet<Branch>,
    /// The dependencies that follow a possible alias, until a fetch has shown whether the two branches are the same.
    pub(crate) possible_peers: BTreeSet<WorkspaceKey>,
    /// Set if this Workspace or a dependency waits to take over a state, and this Workspace's own Argo CD Application
    /// must first prune the state's current owner. The value is a sentence for the status.
    pub(crate) awaited_prune: Option<String>,
    /// The Workspaces that must be destroyed before this one.
    pub(crate) dependents: Vec<WorkspaceKey>,
    /// The states that may use this Workspace's resources, and are waiting for a new Workspace to take them over.
    pub(crate) handed_over_dependents: Vec<String>,
    /// The namespaces that have dependents, but are no longer in `spec.outputs.shareWith`.
    pub(crate) unshared_dependents: Vec<String>,
    /// The names of the other Workspaces that use the same state. They and the dependents are only read for a destroy.
    pub(crate) state_sharers: Vec<String>,
    /// The Workspace that takes over the state if this one is being deleted.
    pub(crate) successor: Option<StateOwner>,
    /// The Workspaces of the namespace, if this one is to be destroyed.
    pub(crate) local: Vec<Workspace>,
    /// Why a GitOps tool has deleted the Workspace. `read::gitops` sets this field and the next.
    pub(crate) intent: Intent,
    /// Whether a sync could destroy the resources without approval, because the operator cannot read the Workspace's
    /// GitOps owner. `None` if that is unknown.
    pub(crate) is_exposed: Option<bool>,
}

impl Neighbors {
    /// Whether each Workspace that this one waits for explains the wait. If one is missing, for example, only this
    /// Workspace can raise an alert.
    pub(crate) fn is_wait_explained(&self) -> bool {
        // Dependents are read only for a destroy, which does not wait for dependencies.
        let awaited = if self.dependents.is_empty() {
            &self.awaited_dependencies
        } else {
            &self.dependents
        };
        !awaited.is_empty() && awaited.iter().all(|key| self.explaining.contains(key))
    }
}

/// Builds the neighbors from the `dependencies`. For a destroy, it also reads the Workspaces that would be affected.
pub(crate) async fn read(
    context: &Context,
    workspace: &Workspace,
    dependencies: Result<Dependencies, String>,
    stored: Option<&Recovered>,
    owner: Option<&OtherOwner>,
) -> Result<Neighbors, String> {
    let own = dependencies::key_of(workspace);
    let watch = |object| context.index.add(&own.namespace, &own.name, object);
    let found = dependencies?;

    let cycle = match &found.blocker {
        Some(Blocker::Cycle(path)) => path.clone(),
        _ => Vec::new(),
    };
    for key in cycle.iter().chain(found.peers.iter().map(|peer| &peer.key)) {
        watch(dependencies::watch_key(key));
    }

    let awaited_prune = Box::pin(awaited_prune(context, workspace, owner, &found)).await;
    let mut neighbors = Neighbors {
        awaited_prune,
        blocker: found.blocker,
        awaited_dependencies: found.awaited,
        missing_dependencies: found.missing,
        explaining: found.explaining,
        used: Some(found.used),
        peers: found.peers,
        possible_aliases: found.possible_aliases,
        possible_peers: found.possible_peers,
        ..Neighbors::default()
    };

    if dependents::is_destroyed(workspace) {
        read_for_destroy(context, workspace, stored, &cycle, &mut neighbors).await?;
    }
    Ok(neighbors)
}

/// Adds the Workspaces and states that a destroy would affect. `cycle` is the dependency cycle of the Workspace, if it has one.
async fn read_for_destroy(
    context: &Context,
    workspace: &Workspace,
    stored: Option<&Recovered>,
    cycle: &[WorkspaceKey],
    neighbors: &mut Neighbors,
) -> Result<(), String> {
    let own = dependencies::key_of(workspace);
    let watch = |object| context.index.add(&own.namespace, &own.name, object);

    watch(dependencies::new_workspace_key(&own.namespace));
    let local = outline::list(&context.client, &own.namespace)
        .await
        .map_err(failed_to("list the Workspaces"))?;

    let sharers = state_sharers(workspace, &local);
    for sharer in &sharers {
        watch(dependencies::watch_key(&dependencies::key_of(sharer)));
        neighbors.state_sharers.push(sharer.name_any());
    }
    neighbors.successor = successor(workspace, &sharers);

    let options = &context.options;
    // With namespace protection, the states of terminating namespaces are in the operator's namespace.
    let rescue_namespace = options
        .protects_namespaces
        .then_some(&*options.operator_namespace);
    let users = dependents::find(&context.client, rescue_namespace, workspace, &local).await?;
    neighbors.dependents = users.workspaces;
    neighbors.explaining = users.being_destroyed;
    neighbors.handed_over_dependents = users.handed_over;

    // Without safeguards, the destroy does not wait for dependents that form a cycle with this Workspace. It also
    // ignores dependents in namespaces that have been removed from `spec.outputs.shareWith`.
    if workspace.spec.approval.safeguards == Some(Safeguards::Disabled) {
        neighbors.dependents.retain(|key| !cycle.contains(key));
    } else if let Some(record) = stored.map(StateRecord::read) {
        neighbors.unshared_dependents =
            dependents::find_unshared(&context.client, workspace, &local, &record).await?;
    }

    neighbors.local = local;
    Ok(())
}

/// The other Workspaces in `local` that have the same state Secret as `workspace`, whatever their mode. Workspaces that
/// are being deleted are omitted.
pub(crate) fn state_sharers<'a>(workspace: &Workspace, local: &'a [Workspace]) -> Vec<&'a Workspace> {
    let own = dependents::secret_of(workspace);
    let is_sharer = |other: &&Workspace| {
        other.metadata.name != workspace.metadata.name
            && other.metadata.deletion_timestamp.is_none()
            && own.is_some()
            && dependents::secret_of(other) == own
    };
    local.iter().filter(is_sharer).collect()
}

/// The first of the `sharers` that can take over the state. Only a deleted Workspace has a successor.
fn successor(workspace: &Workspace, sharers: &[&Workspace]) -> Option<StateOwner> {
    workspace.metadata.deletion_timestamp.as_ref()?;

    let successor = sharers.iter().find(|other| other.spec.mode == Mode::Manage)?;
    Some(StateOwner {
        name: successor.name_any(),
        uid: successor.uid().unwrap_or_default(),
    })
}
