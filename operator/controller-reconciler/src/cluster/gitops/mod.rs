//! Reads what Argo CD, Flux and Helm intend for a Workspace. Nothing is watched, and nothing is written.
//!
//! # Deletions
//!
//! This detection is a best effort, and is not meant to recognize further kinds of move. The chart value
//! `approvals.confirmDestroys` protects against all of them, without depending on this module.
//!
//! A tool deletes a Workspace when its manifest is removed, but also when it is renamed, moved or created again. Only a removal
//! should destroy resources. A *tracker* is the Application, Kustomization or Helm release that the Workspace's
//! metadata names, and the *owner* is the object behind that name. An owner *prunes* an object when it deletes it
//! because its manifests no longer contain it.
//!
//! Thirty seconds after a deletion, `argo`, `flux` and `helm` each return a *finding* with what their tool shows.
//! `intent` combines the findings, and decides whether there is *evidence* of a rename, move or re-creation. If there
//! is none, `lookalike` searches for a Workspace that seems to replace the deleted one, but uses another state. The
//! condition `StillDesired` records that there was evidence, until an owner shows that the manifest was removed.
//!
//! With evidence, the destroy needs approval. To keep the resources instead, a user requests a *handover*: an
//! annotation with the Workspace's UID, which turns the deletion policy into `Retain`. The state records the handover.
//! Until another Workspace names that state, it still counts as a dependent of the Workspaces that the deleted one
//! depended on. The outputs Secret and ConfigMap outlast a handover too; see `workspace::act::outputs::anchor`.
//!
//! # Waits
//!
//! A Workspace and an Argo CD sync can wait for each other, for example if the Workspace needs a Secret from a later
//! sync wave. When the reconciler has decided to wait, `sync_wait` detects this and adds advice to the status.
//!
//! # Requests
//!
//! The tools' objects are polled. To limit the load on the API server, reconciles share the results:
//!
//! | Request | Is reused for |
//! |---|---|
//! | A deleted Workspace's own tracker | Not reused |
//! | All Applications or Kustomizations | One second per ten objects, up to five minutes. The confirmation of a destroy accepts one minute |
//! | Whether a live Workspace's owner is readable | One minute |
//! | The Application of a waiting Workspace, for `sync_wait` | Ten seconds |
//!
//! # Modules
//!
//! | Module | Purpose |
//! |---|---|
//! | `tracker` | Finds the trackers and their writes in an object's metadata |
//! | `argo`, `flux`, `helm` | Each returns the finding of one tool |
//! | `intent` | Combines the findings |
//! | `lookalike` | Finds a likely successor that has another state |
//! | `sync_wait` | Advises if a Workspace and a sync wait for each other |
//! | `lists` | Lists the tools' objects, and shares the results |
//! | `application`, `source`, `helm_release`, `json` | Decode an Argo CD Application, its sources, a Flux HelmRelease, and the fields of any tool's objects |

mod application;
mod argo;
mod flux;
mod helm;
mod helm_release;
pub(crate) mod intent;
mod json;
mod lists;
mod lookalike;
mod source;
pub(crate) mod sync_wait;
pub(crate) mod tracker;

use ashlar_api::Workspace;
use jiff::{SignedDuration, Timestamp};
use kube::{Client, api::ObjectMeta};
use quick_cache::sync::Cache;

use self::{
    application::Application,
    flux::Kustomization,
    helm_release::HelmRelease,
    intent::{Deletion, Intent, SuccessorEvidence, ToolFinding},
    lists::Lists,
    sync_wait::{Awaited, SyncWait},
    tracker::{Instance, Tracker},
};
use super::{
    dependencies::{key_of, watch_key},
    watches::index::ObjectKey,
};

/// How long it is remembered whether an owner is readable.
const READABLE_FOR: SignedDuration = SignedDuration::from_secs(60);
const MAX_CACHED_RELEASES: usize = 1024;

/// Asks the tools, and shares their answers between reconciles.
pub(crate) struct GitOps {
    applications: Lists<Application>,
    kustomizations: Lists<Kustomization>,
    helm_releases: Lists<HelmRelease>,
    /// When each Helm release was last sought, and whether it was found, by its namespace and name.
    stored_releases: Cache<(String, String), (Timestamp, bool)>,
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
            helm_releases: Lists::new("helm.toolkit.fluxcd.io/v2", "helmreleases", HelmRelease::decode),
            stored_releases: Cache::new(MAX_CACHED_RELEASES),
        }
    }
}

impl GitOps {
    /// Determines why a Workspace was deleted. Makes no request for a Workspace that no tool tracks.
    pub(crate) async fn intent(&self, client: &Client, deletion: &Deletion<'_>) -> Intent {
        let findings = self.read_findings(client, deletion).await;
        let intent = intent::decide(&findings, deletion);
        let has_current_evidence = intent
            .evidence()
            .is_some_and(|evidence| *evidence != SuccessorEvidence::Earlier);
        if has_current_evidence {
            return intent;
        }

        let findings: Vec<_> = findings.into_iter().flatten().collect();
        match lookalike::find(client, &findings, deletion).await {
            Ok(Some(evidence)) => Intent::Desired(evidence),
            Err(error) if intent.evidence().is_none() => Intent::Failed(error),
            Ok(None) | Err(_) => intent,
        }
    }

    async fn read_findings(
        &self,
        client: &Client,
        deletion: &Deletion<'_>,
    ) -> Vec<Result<ToolFinding, String>> {
        let metadata = &deletion.workspace.metadata;
        let mut findings = Vec::new();

        // An Application can desire a Workspace that another tool still tracks.
        if tracker::is_tracked(metadata) {
            findings.push(argo::read(&self.applications, client, deletion).await);
        }
        for tracker in tracker::trackers(metadata) {
            findings.push(match tracker {
                Tracker::Application(_) => continue,
                Tracker::Release(_) if tracker::is_adopted_from_helm(metadata) => continue,
                Tracker::Kustomization(key) => flux::read(&self.kustomizations, client, &key, deletion).await,
                Tracker::Release(key) => helm::read(&self.helm_releases, client, &key, deletion).await,
            });
        }
        findings
    }

    /// Whether a tool tracks the object, but the operator cannot read its owner. Returns `None` if a request failed.
    pub(crate) async fn has_unreadable_owner(&self, client: &Client, metadata: &ObjectMeta) -> Option<bool> {
        let since = ashlar_clock::now() - READABLE_FOR;
        if let Some(instance) = tracker::known_application(metadata) {
            let named = self
                .applications
                .named(client, &instance.name, since)
                .await
                .ok()?;
            return Some(!named.iter().any(|found| found.is_named_by(&instance)));
        }

        // An object that has moved to another tool can still name its former owner, so one readable owner is enough.
        let mut is_tracked = false;
        for tracker in tracker::trackers(metadata) {
            let is_readable = match (tracker, tracker::helm_release(metadata)) {
                (Tracker::Application(_), _) => continue,
                (Tracker::Release(_), _) if tracker::is_adopted_from_helm(metadata) => continue,
                (Tracker::Kustomization(key), _) => {
                    let named = self.kustomizations.named(client, &key.name, since).await.ok()?;
                    named.iter().any(|found| found.key == key)
                }
                (Tracker::Release(_), Some(key)) => {
                    let named = self.helm_releases.named(client, &key.name, since).await.ok()?;
                    named.iter().any(|found| found.key == key)
                }
                (Tracker::Release(key), None) => self.is_release_stored(client, &key, since).await?,
            };
            if is_readable {
                return Some(false);
            }
            is_tracked = true;
        }
        Some(is_tracked)
    }

    async fn is_release_stored(
        &self,
        client: &Client,
        release: &ObjectKey,
        since: Timestamp,
    ) -> Option<bool> {
        let key = (release.namespace.clone(), release.name.clone());
        if let Some((sought, is_stored)) = self.stored_releases.get(&key)
            && sought >= since
        {
            return Some(is_stored);
        }

        let sought = ashlar_clock::now();
        let is_stored = helm::is_stored(client, release).await?;
        self.stored_releases.insert(key, (sought, is_stored));
        Some(is_stored)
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

        // Of several possible owners, prefer one that gives advice, and then one that is active.
        let waits = owners.into_iter().map(|own| sync_wait::find(own, &key, awaited));
        let wait = waits.max_by_key(|wait| (wait.advice.is_some(), wait.is_active));
        wait.unwrap_or_else(|| sync_wait::assume(instance, awaited))
    }
}
