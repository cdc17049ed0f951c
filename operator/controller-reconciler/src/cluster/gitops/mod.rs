//! Reads what Argo CD, Flux and Helm intend for a Workspace. Nothing is watched, and nothing is written.
//!
//! `argo`, `flux` and `helm` each return a finding about a deleted Workspace, and `intent` combines them.

mod application;
mod argo;
mod flux;
mod helm;
pub(crate) mod intent;
mod json;
mod lists;
mod lookalike;
pub(crate) mod sync_wait;
pub(crate) mod tracker;

use ashlar_api::Workspace;
use jiff::SignedDuration;
use kube::Client;

use self::{
    application::Application,
    flux::Kustomization,
    intent::{Deletion, Evidence, Intent},
    lists::Lists,
    sync_wait::{Awaited, SyncWait},
    tracker::{Instance, Tracker},
};
use super::dependencies::{key_of, watch_key};

/// How long it is remembered whether an Application is readable.
const READABLE_FOR: SignedDuration = SignedDuration::from_secs(60);

pub(crate) struct GitOps {
    applications: Lists<Application>,
    kustomizations: Lists<Kustomization>,
}

impl Default for GitOps {
    fn default() -> Self {
        Self {
            applications: Lists::new("argoproj.io/v1alpha1", "applications", Application::decode),
            kustomizations: Lists::new(
                "kustomize.toolkit.fluxcd.io/v1",
                "kustomizations",
                Kustomization::decode,
            ),
        }
    }
}

impl GitOps {
    /// Makes no request for a Workspace that no tool tracks.
    pub(crate) async fn intent(&self, client: &Client, deletion: &Deletion<'_>) -> Intent {
        let (metadata, mut findings) = (&deletion.workspace.metadata, Vec::new());
        // An Application can desire a Workspace that another tool still tracks.
        if tracker::is_tracked(metadata) {
            findings.push(argo::read(&self.applications, client, deletion).await);
        }
        for tracker in tracker::trackers(metadata) {
            findings.push(match tracker {
                Tracker::Application(_) => continue,
                Tracker::Release(_) if tracker::is_adopted_from_helm(metadata) => continue,
                Tracker::Kustomization(key) => flux::read(&self.kustomizations, client, &key, deletion).await,
                Tracker::Release(key) => helm::read(client, &key, deletion).await,
            });
        }
        let intent = intent::decide(&findings, deletion);
        if intent
            .evidence()
            .is_some_and(|evidence| *evidence != Evidence::Earlier)
        {
            return intent;
        }
        let findings = Vec::from_iter(findings.into_iter().flatten());
        match lookalike::find(client, &findings, deletion).await {
            Ok(Some(evidence)) => Intent::Desired(evidence),
            Err(error) if intent.evidence().is_none() => Intent::Failed(error),
            Ok(None) | Err(_) => intent,
        }
    }

    /// Returns `None` if the request failed.
    pub(crate) async fn can_read(&self, client: &Client, instance: &Instance) -> Option<bool> {
        let since = ashlar_clock::now() - READABLE_FOR;
        let named = self.applications.named(client, &instance.name, since).await;
        Some(named.ok()?.iter().any(|found| found.is_named_by(instance)))
    }

    /// Finds out whether the Workspace and the sync of its Application wait for each other.
    pub(crate) async fn sync_wait(
        &self,
        client: &Client,
        workspace: &Workspace,
        instance: &Instance,
        awaited: &Awaited,
    ) -> SyncWait {
        let key = watch_key(&key_of(workspace));
        let since = sync_wait::oldest_lookup(&workspace.metadata, ashlar_clock::now());
        let named = self.applications.named(client, &instance.name, since).await.ok();
        let owners = argo::find_own(named.as_deref().unwrap_or_default(), instance, &key);
        let waits = owners.into_iter().map(|own| sync_wait::find(own, &key, awaited));
        let wait = waits.max_by_key(|wait| (wait.advice.is_some(), wait.is_active));
        wait.unwrap_or_else(|| sync_wait::assume(instance, awaited))
    }
}
