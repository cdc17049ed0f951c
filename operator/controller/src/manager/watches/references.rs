//! Watches the kinds that Workspaces read, and triggers the reconciles and validations that a change affects.
//!
//! A *validation* updates the status or annotations of an object that no reconcile covers, such as a PlanPolicy. The
//! *readers* of an object are the Workspaces that reference it.

use std::time::Duration;

use ashlar_api::{ClusterProviderConfig, PlanPolicy, ProviderConfig, SourceKind, WORKSPACE_LABEL};
use ashlar_controller_reconciler::cluster::{
    decisions::{
        approvals::{self, StoredApproval},
        operations::{self, StoredOperation},
        policies,
        pull_requests::WatchedPullRequest,
    },
    inputs::flux::DISCOVERY_INTERVAL,
    requests::identity::Identity,
    watches::{
        index::ObjectKey,
        trigger::{Scope, scoped_api},
        validation_queue::Task,
    },
};
use futures::{StreamExt, stream::BoxStream};
use k8s_openapi::api::core::v1::{ConfigMap, Namespace, Secret, ServiceAccount};
use kube::{
    Api, Resource, ResourceExt,
    core::{ApiResource, DynamicObject},
    runtime::watcher,
};
use tokio::task::JoinSet;

use super::{Watched, Watches, object_key};
use crate::manager::job::orphans::sweep;

/// The delay between a change to a namespace and its validations. They list all namespaces, so changes are batched.
const NAMESPACE_DELAY: Duration = Duration::from_secs(3);

impl Watches {
    pub(super) fn watch_cluster_kinds(&self, tasks: &mut JoinSet<()>) {
        let changes = self.spec_changes(Api::<Identity<PlanPolicy>>::all(self.client.clone()));
        tasks.spawn(self.clone().watch_optional(changes, |watches, _| {
            watches.validate(Task::Policies);
            policies::policy_key()
        }));

        let changes = self.changes(Api::<Identity<Namespace>>::all(self.client.clone()));
        tasks.spawn(self.clone().watch_optional(changes, |watches, namespace| {
            if let Some(rescue) = &watches.rescue {
                rescue.observe(namespace.meta());
            }
            for task in [Task::Policies, Task::ClusterConfigs] {
                watches.context.validation.schedule(task, NAMESPACE_DELAY);
            }
            object_key(namespace)
        }));

        let changes = self.spec_changes(Api::<Identity<ClusterProviderConfig>>::all(self.client.clone()));
        tasks.spawn(self.clone().watch_optional(changes, |watches, config| {
            watches.validate(Task::ClusterConfigs);
            object_key(config)
        }));
    }

    pub(super) fn watch_namespaced_kinds(&self, tasks: &mut JoinSet<()>, scope: &Scope) {
        let changes = self.spec_changes(scoped_api::<Identity<ProviderConfig>>(&self.client, scope));
        tasks.spawn(self.clone().watch_optional(changes, |watches, config| {
            let namespace = config.namespace().unwrap_or_default();
            watches.validate(Task::Configs { namespace });
            object_key(config)
        }));

        let changes = self.changes(scoped_api::<StoredApproval>(&self.client, scope));
        tasks.spawn(self.clone().watch_optional(changes, Self::on_approval));

        let changes = self.changes(scoped_api::<StoredOperation>(&self.client, scope));
        tasks.spawn(self.clone().watch_optional(changes, Self::on_operation));

        let changes = self.changes(scoped_api::<WatchedPullRequest>(&self.client, scope));
        tasks.spawn(self.clone().watch_optional(changes, |watches, request| {
            if let Some(key) = request.readers() {
                watches.reconcile_readers(&key);
            }
            object_key(request)
        }));

        let mut core_kinds = vec![
            ApiResource::erase::<Secret>(&()),
            ApiResource::erase::<ConfigMap>(&()),
        ];
        if self.service_accounts {
            core_kinds.push(ApiResource::erase::<ServiceAccount>(&()));
        }
        for resource in core_kinds {
            tasks.spawn(self.clone().watch_core(scope.clone(), resource));
        }
        for kind in SourceKind::ALL {
            tasks.spawn(self.clone().watch_flux(scope.clone(), kind));
        }

        if let Some(jobs) = &self.jobs {
            tasks.spawn(sweep(
                self.context.clone(),
                jobs.clone(),
                scoped_api(&self.client, scope),
            ));
        }
    }

    /// Schedules a validation if the PlanApproval needs one. Returns the key under which its Workspace watches approvals.
    fn on_approval(&self, approval: &StoredApproval) -> ObjectKey {
        let namespace = approval.namespace().unwrap_or_default();
        let workspace = approval.spec.workspace.clone();
        let key = approvals::watch_key(&namespace, &workspace);

        // The plugin sets the label after it has read the Workspace. Without the label, the Workspace may not exist. A
        // new PlanApproval also needs the annotation with its original UID, which identifies a restored copy.
        if !approval.labels().contains_key(WORKSPACE_LABEL) || approval.lacks_original_uid() {
            self.validate(Task::Approvals { namespace, workspace });
        }
        key
    }

    /// Schedules a validation if the Operation is unfinished. Returns the key under which its Workspace watches Operations.
    fn on_operation(&self, operation: &StoredOperation) -> ObjectKey {
        let namespace = operation.namespace().unwrap_or_default();
        let workspace = operation.spec.workspace.clone();
        let key = operations::watch_key(&namespace, &workspace);

        // The Workspace may have been deleted while the operator was not running.
        let status = operation.status.as_ref();
        if status.is_none_or(|status| !status.phase.is_final()) {
            self.validate(Task::Operations { namespace, workspace });
        }
        key
    }

    async fn watch_core(self, scope: Scope, resource: ApiResource) {
        loop {
            self.watch_references(&scope, &resource).await;
            ashlar_clock::sleep(DISCOVERY_INTERVAL).await;
        }
    }

    /// Watches a kind that may not be installed, or that the operator may not read. Reconciles report both cases, so
    /// they are not logged here.
    ///
    /// `observe` handles a changed object, and returns the key of the Workspaces to reconcile.
    async fn watch_optional<K: Watched<DynamicType = ()>>(
        self,
        mut changes: BoxStream<'static, watcher::Result<K>>,
        observe: fn(&Self, &K) -> ObjectKey,
    ) {
        while let Some(change) = changes.next().await {
            match change {
                Ok(object) => self.reconcile_readers(&observe(&self, &object)),
                Err(watcher::Error::InitialListFailed(kube::Error::Api(status)))
                    if matches!(status.code, 403 | 404) => {}
                Err(error) => tracing::warn!(%error, kind = &*K::kind(&()), "a watch failed; retrying"),
            }
        }
    }

    /// Watches a Flux kind whenever it is installed.
    async fn watch_flux(self, scope: Scope, kind: SourceKind) {
        loop {
            match self.context.flux.discover(&self.client, kind).await {
                Ok(Some(resource)) => {
                    self.watch_references(&scope, &resource).await;
                    self.context.flux.invalidate(kind);
                }
                Ok(None) => {}
                Err(error) => tracing::warn!(%error, "failed to discover Flux source kinds; retrying"),
            }
            ashlar_clock::sleep(DISCOVERY_INTERVAL).await;
        }
    }

    /// Reconciles the Workspaces that reference each changed object. Returns if the API server does not serve the resource.
    async fn watch_references(&self, scope: &Scope, resource: &ApiResource) {
        let api: Api<Identity<DynamicObject>> = match scope {
            Some(namespace) => Api::namespaced_with(self.client.clone(), namespace, resource),
            None => Api::all_with(self.client.clone(), resource),
        };

        let mut changes = self.changes(api);
        while let Some(change) = changes.next().await {
            match change {
                Ok(object) => {
                    let namespace = object.namespace().unwrap_or_default();
                    let key = ObjectKey::new(&resource.kind, &namespace, &object.name_any());
                    self.reconcile_readers(&key);
                    self.context.validation.schedule_readers(&key);
                }
                Err(error) if is_not_served(&error) => return,
                Err(error) => tracing::warn!(%error, kind = resource.kind, "a watch failed; retrying"),
            }
        }
    }
}

/// Whether the error means that the API server does not serve the resource.
///
/// After a successful list, a watcher reconnects without listing again. If the API version is removed later, the 404
/// therefore comes from the watch request.
fn is_not_served(error: &watcher::Error) -> bool {
    use watcher::Error::{InitialListFailed, WatchStartFailed};
    matches!(
        error,
        InitialListFailed(kube::Error::Api(status)) | WatchStartFailed(kube::Error::Api(status)) if status.code == 404
    )
}

#[cfg(test)]
mod tests {
    use std::future::ready;

    use axum::{
        Router,
        http::{StatusCode, Uri},
    };
    use kube::{Client, runtime::WatchStreamExt};

    use super::*;

    #[tokio::test]
    async fn a_version_that_is_removed_after_the_list_ends_the_watch() {
        for (code, expected) in [(StatusCode::NOT_FOUND, true), (StatusCode::FORBIDDEN, false)] {
            let respond = move |uri: Uri| {
                ready(
                    match uri.query().is_some_and(|query| query.contains("watch=true")) {
                        true => (code, "no such page"),
                        false => (
                            StatusCode::OK,
                            r#"{"metadata": {"resourceVersion": "1"}, "items": []}"#,
                        ),
                    },
                )
            };
            let api = Api::<Secret>::all(Client::new(Router::new().fallback(respond), "team"));
            let mut changes = watcher(api, watcher::Config::default()).touched_objects().boxed();
            let error = changes.next().await.unwrap().unwrap_err();
            assert_eq!(is_not_served(&error), expected, "{error}");
        }
    }
}
