//! Maintains the namespace annotations that the chart's admission policies read.
//!
//! | Annotation | Meaning | Effect |
//! |---|---|---|
//! | `has-workspaces` | A Workspace still needs cleanup | Secrets and other inputs outlast the Workspaces |
//! | `deletion-blocked` | Why a destroy could not finish during deletion | The namespace cannot be deleted |
//!
//! Every replica computes the annotations from its own watches. It patches a namespace only if they differ, and only if
//! the namespace's resource version is unchanged, so an idle cluster costs no requests. Each Helm release has its own
//! annotation prefix, so shards do not interfere, and the annotations of an uninstalled release have no effect.
//!
//! | Module | Purpose |
//! |---|---|
//! | `watches` | Watches the namespaces, Workspaces, states, policies and provider configurations |
//! | `object` | Decodes a watched object leniently |
//! | `mirror` | Holds a summary of each object of one watch |
//! | `view` | Holds all mirrors, and derives the annotations from them |
//! | `destroy` | Decides whether one Workspace blocks the deletion of its namespace |

mod destroy;
mod mirror;
mod object;
#[cfg(test)]
mod tests;
mod view;
mod watches;

use std::{
    collections::BTreeSet,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

use ashlar_api::Workspace;
use ashlar_clock::Instant;
use ashlar_controller_model::{
    kubernetes::{field_manager::patch_params, workspace_ref::WorkspaceRef},
    reporting::message::api_error,
};
use ashlar_store::kube::peek;
use futures::future::join_all;
use k8s_openapi::api::core::v1::Namespace;
use kube::{
    Api, Client,
    api::{ListParams, Patch},
};
use parking_lot::Mutex;
use serde_json::json;
use tokio::task::JoinSet;

pub use self::view::ProtectionSettings;
use self::{
    object::Lenient,
    view::{HAS_WORKSPACES, RELEASE_TIME, View},
    watches::DELAY,
};
use super::requests::identity::Identity;

const TICK: Duration = Duration::from_millis(200);
const RETRY: Duration = Duration::from_secs(2);
/// The retry delay if the operator lacks the permission.
const SLOW_RETRY: Duration = Duration::from_secs(60);
const FLUSH_TIMEOUT: Duration = Duration::from_secs(5);
const MAX_CONCURRENT_UPDATES: usize = 16;

pub struct NamespaceProtection {
    client: Client,
    settings: ProtectionSettings,
    view: Arc<Mutex<View>>,
    has_warned: AtomicBool,
}

impl NamespaceProtection {
    pub fn new(client: Client, settings: ProtectionSettings) -> Self {
        Self {
            client,
            settings,
            view: Arc::default(),
            has_warned: AtomicBool::new(false),
        }
    }

    /// Starts the watches, which run until the result is dropped. `client` must have no read timeout.
    pub fn watch(&self, client: &Client) -> JoinSet<()> {
        watches::start(&self.view, client, &self.settings)
    }

    /// Updates the annotations after each change, until it is dropped.
    pub async fn maintain(self: Arc<Self>) {
        let updates = async {
            loop {
                tokio::time::sleep(TICK).await;
                self.update_due().await;
            }
        };

        // A rule can select resource types, which only the state shows. Read the states that the view asks for.
        let reads = async {
            loop {
                let next = self.view.lock().take_unread(Instant::now());
                let Some(destroy) = next else {
                    tokio::time::sleep(TICK).await;
                    continue;
                };
                let types = self.resource_types(&destroy.workspace).await;
                self.view.lock().set_types(destroy, types, Instant::now());
            }
        };

        tokio::select! {
            () = updates => {}
            () = reads => {}
        }
    }

    /// Updates the annotations as if the Workspace were gone. Call it just before removing the finalizer, so that the namespace
    /// can be deleted immediately afterwards, even if the operator stops. A failure is retried in the background.
    pub async fn release(&self, workspace: &WorkspaceRef) {
        self.view.lock().release(&workspace.uid, Instant::now());
        self.update(&workspace.namespace).await;
    }

    /// Writes what is still pending, before the process exits.
    pub async fn flush(&self) {
        self.view.lock().schedule_all(Instant::now());
        if tokio::time::timeout(FLUSH_TIMEOUT, self.update_due())
            .await
            .is_err()
        {
            tracing::warn!("timed out updating the annotations of namespaces");
        }
    }

    async fn update_due(&self) {
        let due = self.view.lock().take_due(Instant::now());
        for batch in due.chunks(MAX_CONCURRENT_UPDATES) {
            let updates: Vec<_> = batch.iter().map(|namespace| self.update(namespace)).collect();
            join_all(updates).await;
        }
    }

    async fn update(&self, namespace: &str) {
        let delay = match self.try_update(namespace).await {
            Ok(None) => return,
            Ok(Some(delay)) => delay,
            Err(kube::Error::Api(status)) if status.code == 409 => DELAY,
            Err(kube::Error::Api(status)) if matches!(status.code, 403 | 404) => {
                if status.code == 403 && !self.has_warned.swap(true, Ordering::Relaxed) {
                    tracing::warn!(
                        namespace,
                        error = status.message.as_str(),
                        "cannot annotate a namespace, so its Workspaces are not protected; update the operator's RBAC rules"
                    );
                }
                SLOW_RETRY
            }
            Err(error) => {
                tracing::warn!(
                    namespace,
                    error = api_error(&error),
                    "failed to annotate a namespace; retrying"
                );
                RETRY
            }
        };

        self.view.lock().schedule(namespace, Instant::now() + delay);
    }

    /// Updates the namespace's annotations once. Returns the delay after which they must be checked again, even if no
    /// watch reports a change.
    async fn try_update(&self, namespace: &str) -> kube::Result<Option<Duration>> {
        let update = self.view.lock().update(&self.settings, namespace, Instant::now());
        let Some(mut update) = update else {
            return Ok(None);
        };

        // A released Workspace counts as gone only for `RELEASE_TIME`, because the removal of its finalizer can fail.
        let mut recheck = (!update.released.is_empty()).then_some(RELEASE_TIME);

        // The watch may lag, so ask the API server before removing the protection.
        let key = self.settings.key(HAS_WORKSPACES);
        let removes_protection = matches!(update.changes.get(&key), Some(None));
        if removes_protection && self.has_workspaces(namespace, &update.released).await? {
            update.changes.remove(&key);
            recheck = Some(RETRY);
        }

        if !update.changes.is_empty() {
            let metadata = json!({"resourceVersion": update.resource_version, "annotations": update.changes});
            let patch = Patch::Merge(json!({"metadata": metadata}));
            let api = Api::<Identity<Namespace>>::all(self.client.clone());
            api.patch(namespace, &patch_params(), &patch).await?;
        }
        Ok(recheck)
    }

    /// Whether the API server has a Workspace in the namespace that the operator has not finalized. The Workspaces with
    /// the `released` UIDs are ignored, because their finalizers are about to be removed.
    async fn has_workspaces(&self, namespace: &str, released: &[String]) -> kube::Result<bool> {
        let api = Api::<Lenient<Identity<Workspace>>>::namespaced(self.client.clone(), namespace);
        let params = ListParams {
            label_selector: self.settings.label_selector.clone(),
            ..ListParams::default()
        };
        let workspaces = match api.list(&params).await {
            // The CRD has been deleted.
            Err(kube::Error::Api(status)) if status.code == 404 => return Ok(false),
            list => list?.items,
        };

        Ok(workspaces.iter().any(|workspace| {
            let uid = workspace.metadata.uid.as_ref();
            !workspace.is_finalized() && !uid.is_some_and(|uid| released.contains(uid))
        }))
    }

    /// The resource types in the Workspace's state. Returns `None` if the state cannot be read.
    async fn resource_types(&self, workspace: &WorkspaceRef) -> Option<BTreeSet<String>> {
        let slot = workspace.slot().ok()?;
        let stored = peek(&self.client, &slot).await.ok()?;
        let addresses = stored.state.resources.keys();
        let types = addresses.map(|address| address.resource.kind.to_string());
        Some(types.collect())
    }
}
