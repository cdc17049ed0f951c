//! Runs the controller that reconciles the Workspaces of one *scope*: a watched namespace, or the whole cluster.

use ashlar_api::{FINALIZER, Workspace};
use ashlar_controller_reconciler::{
    cluster::{
        dependencies,
        requests::identity::Identity,
        watches::{
            index::ObjectKey,
            trigger::{Requests, Scope, scoped_api},
            validation_queue::Task,
        },
    },
    workspace::{error_policy, reconcile_if_owned},
};
use ashlar_controller_runs::run::queue::FairQueue;
use futures::{FutureExt, StreamExt};
use kube::{
    Resource, ResourceExt,
    runtime::{Controller, WatchStreamExt, controller, reflector, watcher},
};

use super::{Watches, object_key};

/// The limit on concurrent reconciles. They are short, but each waits for the API server several times, and some also
/// wait for a tenant's Git host.
const MAX_CONCURRENT_RECONCILES: usize = 32;
/// The limit on reconciles that are running or waiting to run. The waiting ones are in a [`FairQueue`], in which
/// namespaces take turns. A limit is needed, because the controller polls all these futures whenever one ends.
const MAX_QUEUED_RECONCILES: u16 = 1024;

type WorkspaceEvent = watcher::Result<watcher::Event<Identity<Workspace>>>;

impl Watches {
    /// Returns after the shutdown, when the reconciles in progress have ended.
    pub(super) async fn control(&self, scope: Scope, requests: Requests) {
        let mut signal = self.shutdown.clone();
        // A dropped sender also means shutdown.
        let shutdown = async move { drop(signal.wait_for(|requested| *requested).await) }.shared();
        // The controller's graceful shutdown waits for the first list, which may never succeed. This future ends the
        // controller at shutdown if there has been no list, and otherwise never completes.
        let never_listed = shutdown.clone().then(|()| async {
            if self.readiness.is_listed(&scope) {
                std::future::pending::<()>().await;
            }
        });

        let api = scoped_api::<Identity<Workspace>>(&self.client, &scope);
        let (reader, writer) = reflector::store();
        let watches = self.clone();
        let own_scope = scope.clone();
        let workspaces = self
            .watch_served(api)
            .then(move |event| watches.clone().on_workspace_event(own_scope.clone(), event))
            .reflect(writer);

        // A reconcile is skipped if the Workspace's only change is the operator's own write. A requested reconcile must run
        // anyway, so the record of that write is dropped.
        let context = self.context.clone();
        let requests = requests.inspect(move |target| {
            let namespace = target.namespace.as_deref().unwrap_or_default();
            context.own_writes.forget(namespace, &target.name);
        });

        let queue = FairQueue::new(MAX_CONCURRENT_RECONCILES);
        Controller::for_stream(workspaces.applied_objects(), reader)
            .with_config(controller::Config::default().concurrency(MAX_QUEUED_RECONCILES))
            .reconcile_on(requests.map(|target| target.into_kind_unchecked(())))
            .reconcile_all_on(self.context.ownership.changes())
            // Reconcile everything when a test advances the clock, because the controller's own timers
            // follow the system's clock.
            .reconcile_all_on(ashlar_clock::advances())
            .graceful_shutdown_on(shutdown)
            .run(
                move |object, context| {
                    let key = object_key(&*object);
                    let uid = object.uid().unwrap_or_default();
                    let queue = queue.clone();
                    async move {
                        let _permit = queue.admit(&key.namespace).await;
                        let version = object.meta().resource_version.as_deref();
                        Box::pin(reconcile_if_owned(
                            &context,
                            &key.namespace,
                            &key.name,
                            &uid,
                            version,
                        ))
                        .await
                    }
                },
                |object, error, _| {
                    error_policy(&object.namespace().unwrap_or_default(), &object.name_any(), error)
                },
                self.context.clone(),
            )
            .take_until(never_listed)
            .for_each(|result| async move {
                use controller::Error::{ObjectNotFound, QueueError, ReconcilerFailed};
                match result {
                    Ok(_) | Err(ReconcilerFailed(..)) => {}
                    Err(ObjectNotFound(object)) => {
                        let namespace = object.namespace.as_deref().unwrap_or_default();
                        self.context.forget_missing(namespace, &object.name).await;
                    }
                    Err(QueueError(error)) => tracing::warn!(%error, "failed to watch Workspaces; retrying"),
                    Err(error) => tracing::warn!(%error, "failed to schedule a reconcile"),
                }
            })
            .await;
    }

    async fn on_workspace_event(self, scope: Scope, event: WorkspaceEvent) -> WorkspaceEvent {
        match &event {
            Ok(watcher::Event::InitApply(object) | watcher::Event::Apply(object)) => {
                self.reconcile_related(object)
            }
            Ok(watcher::Event::InitDone) => self.readiness.listed(&scope),
            // Clean up here, because no reconcile follows if a user or another replica removed the finalizer, or if the
            // Workspace left the shard.
            Ok(watcher::Event::Delete(object)) => self.on_workspace_gone(object).await,
            _ => {}
        }
        event
    }

    async fn on_workspace_gone(&self, object: &Identity<Workspace>) {
        self.reconcile_related(object);

        let context = &self.context;
        let uid = object.uid().unwrap_or_default();
        let ObjectKey { namespace, name, .. } = object_key(object);
        self.validate(Task::Operations {
            namespace: namespace.clone(),
            workspace: name.clone(),
        });
        context.forget(&namespace, &name, &uid).await;
        if context.ownership.owns(&namespace, &name) {
            context
                .executor
                .discard_orphaned_job(&namespace, &name, None)
                .await;
        }
    }

    /// Reconciles the Workspaces that depend on this one, or may hand their state over to it.
    fn reconcile_related(&self, workspace: &Identity<Workspace>) {
        let key = object_key(workspace);
        self.reconcile_readers(&key);
        // A Workspace without the finalizer may be new, and could then take over the state of a deleted one.
        if !workspace.finalizers().iter().any(|name| name == FINALIZER) {
            self.reconcile_readers(&dependencies::new_workspace_key(&key.namespace));
        }
    }
}
