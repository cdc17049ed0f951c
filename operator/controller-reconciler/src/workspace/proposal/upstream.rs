//! Predicts whether a Workspace would wait for its dependencies after a merge.
//!
//! `forecast` uses this for the preview of a pull request. A Workspace would wait in two cases:
//!
//! - A dependency is already missing or not ready.
//! - A *peer*, a dependency with the same source, would not apply the merge automatically. The Workspace applies a
//!   commit only after its peers have.

use ashlar_api::{PreviewPhase, Workspace, WorkspacePreview};
use kube::ResourceExt;

use crate::{
    cluster::dependencies::{self, Blocker, Dependencies},
    workspace::{context::Context, observe::ordering::await_peers, read::neighbors::Neighbors},
};

/// The state of a Workspace's dependencies. The default value means that it has none.
#[derive(Default)]
pub struct Upstream {
    blocker: Option<Blocker>,
    /// The names of the direct and indirect dependencies in its namespace that have the same source.
    peers: Vec<String>,
}

impl Upstream {
    pub async fn read(context: &Context, workspace: &Workspace) -> Result<Self, String> {
        let branches = context.memos.branches(&workspace.uid().unwrap_or_default());
        let dependencies = dependencies::read(&context.cached_client, workspace, &branches).await?;
        Ok(Self::new(workspace, dependencies))
    }

    pub(super) fn new(workspace: &Workspace, dependencies: Dependencies) -> Self {
        let Dependencies {
            blocker, mut peers, ..
        } = dependencies;

        let namespace = workspace.namespace().unwrap_or_default();
        let local = peers.iter().filter(|peer| peer.key.namespace == namespace);
        let names = local.map(|peer| peer.key.name.clone()).collect();

        // Keep only the peers that are suspended or not ready. A peer that is merely at another revision does not block
        // the Workspace, because that peer will fetch the merge too.
        for peer in peers.iter_mut().filter(|peer| peer.is_suspended) {
            peer.not_ready_reason = Some("is suspended".to_owned());
        }
        peers.retain(|peer| peer.not_ready_reason.is_some());

        let mut neighbors = Neighbors {
            blocker,
            peers,
            ..Neighbors::default()
        };
        if let Some(status) = &workspace.status {
            await_peers(&mut neighbors, &workspace.spec, status);
        }

        Self {
            blocker: neighbors.blocker,
            peers: names,
        }
    }

    /// A key by which to sort the forecasts of a pull request, so that a Workspace comes after its peers, whose
    /// forecasts it uses. The number of peers gives that order, because the peers of a peer are counted too.
    pub fn rank(&self) -> usize {
        self.peers.len()
    }

    /// What the Workspace would wait for after the merge of a pull request with these `previews`.
    pub(super) fn blocker(&self, previews: &[WorkspacePreview]) -> Option<Blocker> {
        if self.blocker.is_some() {
            return self.blocker.clone();
        }

        let mut peers = previews.iter().filter(|entry| self.peers.contains(&entry.name));
        let stopped =
            peers.find(|entry| entry.phase == PreviewPhase::Failed || !entry.obstacles.is_empty())?;
        Some(Blocker::NotReady(format!(
            "This pull request also changes the dependency {}, which is not expected to apply it \
             automatically.",
            stopped.name
        )))
    }
}
