//! Watches Workspaces and the objects that they reference, and reconciles the affected Workspaces.

use std::{collections::BTreeMap, fmt::Debug, future::ready, sync::Arc, time::Duration};

use ashlar_api::{
    ClusterProviderConfig, FINALIZER, Notifier, PlanPolicy, ProviderConfig, Reason, Repository, SourceKind,
    WORKSPACE_LABEL, Workspace,
};
use ashlar_controller_integrations::{notifier, repository, supervisor::supervise, task::Services};
use ashlar_controller_reconciler::{
    cluster::{
        approvals::{self, StoredApproval},
        cache::ApiCache,
        dependencies,
        events::Notice,
        flux::DISCOVERY_INTERVAL,
        identity::Identity,
        index::ObjectKey,
        operations::{self, StoredOperation},
        policies,
        pull_requests::WatchedPullRequest,
        trigger::{ReconcileTrigger, Requests, Scope, scoped_api},
        validation_queue::Task,
    },
    workspace::{context::Context, error_policy, reconcile_if_owned},
};
use ashlar_controller_runs::run::queue::FairQueue;
use futures::{
    FutureExt, StreamExt, TryStreamExt,
    future::{BoxFuture, join_all},
    stream::BoxStream,
};
use k8s_openapi::api::core::v1::{ConfigMap, Namespace, ObjectReference, Secret, ServiceAccount};
use kube::{
    Api, Client, Resource, ResourceExt,
    core::{ApiResource, DynamicObject, NamespaceResourceScope},
    runtime::{Controller, WatchStreamExt, controller, reflector, watcher},
};
use serde::de::DeserializeOwned;
use tokio::{sync::watch, task::JoinSet};

use super::{
    checks::RESERVED_NAMESPACE, http::Readiness, job::orphans::sweep, rescue::StateRescue,
    validation::Validator,
};

/// Reconciles are short, but each waits for the API server several times. Some also wait for a tenant's Git host.
const MAX_CONCURRENT_RECONCILES: usize = 32;
/// The reconciles among which namespaces take turns. The controller polls all of them whenever one ends.
const MAX_QUEUED_RECONCILES: u16 = 1024;
/// Validation lists all namespaces, so their changes are collected for this long.
const NAMESPACE_DELAY: Duration = Duration::from_secs(3);

#[derive(Clone)]
pub(super) struct Watches {
    pub(super) context: Arc<Context>,
    /// A client without a read timeout.
    pub(super) client: Client,
    pub(super) cache: ApiCache,
    pub(super) trigger: ReconcileTrigger,
    pub(super) readiness: Arc<Readiness>,
    /// Whether Workspaces can refer to ServiceAccounts.
    pub(super) service_accounts: bool,
    pub(super) jobs: bool,
    pub(super) rescue: Option<Arc<StateRescue>>,
    /// Selects the Workspaces of this shard.
    pub(super) label_selector: Option<String>,
    pub(super) checks_namespace: Option<String>,
    /// Becomes true when all runs have finished after a termination signal.
    pub(super) shutdown: watch::Receiver<bool>,
}

impl Watches {
    /// Runs one controller per scope until shutdown.
    pub(super) async fn run(self, scopes: Vec<(Scope, Requests)>) {
        let mut references = JoinSet::new();
        let validator = Validator {
            context: self.context.clone(),
            scopes: scopes.iter().map(|(scope, _)| scope.clone()).collect(),
            checks_namespace: self.checks_namespace.clone(),
        };
        references.spawn(validator.run());
        let changes = self.spec_changes(Api::<Identity<PlanPolicy>>::all(self.client.clone()));
        references.spawn(self.clone().watch_optional(changes, |watches, _| {
            watches.validate(Task::Policies);
            policies::policy_key()
        }));
        let changes = self.changes(Api::<Identity<Namespace>>::all(self.client.clone()));
        references.spawn(self.clone().watch_optional(changes, |watches, namespace| {
            if let Some(rescue) = &watches.rescue {
                rescue.observe(namespace.meta());
            }
            for task in [Task::Policies, Task::ClusterConfigs] {
                watches.context.validation.schedule(task, NAMESPACE_DELAY);
            }
            object_key(namespace)
        }));
        if let Some(rescue) = self.rescue.clone() {
            references.spawn(rescue.run());
        }
        let changes = self.spec_changes(Api::<Identity<ClusterProviderConfig>>::all(self.client.clone()));
        references.spawn(self.clone().watch_optional(changes, |watches, config| {
            watches.validate(Task::ClusterConfigs);
            object_key(config)
        }));
        let mut core_kinds = vec![
            ApiResource::erase::<Secret>(&()),
            ApiResource::erase::<ConfigMap>(&()),
        ];
        if self.service_accounts {
            core_kinds.push(ApiResource::erase::<ServiceAccount>(&()));
        }
        for (scope, _) in &scopes {
            let changes = self.spec_changes(scoped_api::<Identity<ProviderConfig>>(&self.client, scope));
            references.spawn(self.clone().watch_optional(changes, |watches, config| {
                let namespace = config.namespace().unwrap_or_default();
                watches.validate(Task::Configs { namespace });
                object_key(config)
            }));
            let changes = self.changes(scoped_api::<StoredApproval>(&self.client, scope));
            references.spawn(self.clone().watch_optional(changes, |watches, approval| {
                let namespace = approval.namespace().unwrap_or_default();
                let workspace = approval.spec.workspace.clone();
                let key = approvals::watch_key(&namespace, &workspace);
                // The plugin sets the label, after it has read the Workspace.
                if !approval.labels().contains_key(WORKSPACE_LABEL) || approval.lacks_original_uid() {
                    watches.validate(Task::Approvals { namespace, workspace });
                }
                key
            }));
            let changes = self.changes(scoped_api::<StoredOperation>(&self.client, scope));
            references.spawn(self.clone().watch_optional(changes, |watches, operation| {
                let namespace = operation.namespace().unwrap_or_default();
                let workspace = operation.spec.workspace.clone();
                let key = operations::watch_key(&namespace, &workspace);
                // The Workspace may have been deleted while the operator was not running.
                let status = operation.status.as_ref();
                if status.is_none_or(|status| !status.phase.is_final()) {
                    watches.validate(Task::Operations { namespace, workspace });
                }
                key
            }));
            let changes = self.changes(scoped_api::<WatchedPullRequest>(&self.client, scope));
            references.spawn(self.clone().watch_optional(changes, |watches, request| {
                if let Some(key) = request.readers() {
                    watches.reconcile_readers(&key);
                }
                object_key(request)
            }));
            for resource in &core_kinds {
                references.spawn(self.clone().watch_core(scope.clone(), resource.clone()));
            }
            if self.jobs {
                references.spawn(sweep(self.context.clone(), scoped_api(&self.client, scope)));
            }
            for kind in SourceKind::ALL {
                references.spawn(self.clone().watch_flux(scope.clone(), kind));
            }
        }
        let controllers = scopes
            .into_iter()
            .map(|(scope, requests)| self.control(scope, requests));
        join_all(controllers).await;
    }

    /// Runs the tasks of Repositories and Notifiers until `stop` is set.
    pub(super) fn serve_integrations(
        &self,
        services: &Arc<Services>,
        scopes: &[Scope],
        stop: &watch::Receiver<bool>,
    ) -> JoinSet<()> {
        let mut supervisors = JoinSet::new();
        for scope in scopes {
            supervisors.spawn(self.supervise::<Repository>(services, scope, stop, repository::serve));
            supervisors.spawn(self.supervise::<Notifier>(services, scope, stop, notifier::serve));
        }
        supervisors
    }

    fn supervise<K>(
        &self,
        services: &Arc<Services>,
        scope: &Scope,
        stop: &watch::Receiver<bool>,
        serve: fn(ashlar_controller_integrations::task::Task) -> BoxFuture<'static, ()>,
    ) -> BoxFuture<'static, ()>
    where
        K: Watched<DynamicType = (), Scope = NamespaceResourceScope>,
    {
        let api = scoped_api::<Identity<K>>(&self.client, scope);
        let events = self.watch_served(api);
        let (watches, mut stop) = (self.clone(), stop.clone());
        let mut generations = Generations::new();
        let events = events.default_backoff().inspect_ok(move |event| {
            if let watcher::Event::InitApply(object)
            | watcher::Event::Apply(object)
            | watcher::Event::Delete(object) = event
            {
                // Every webhook changes a Repository's status, which only its task reads.
                match is_spec_change(&mut generations, event) {
                    true => watches.reconcile_readers(&object_key(object)),
                    false => watches.context.changes.publish(&object_key(object)),
                }
            }
        });
        let stopped = async move { drop(stop.wait_for(|is_stopped| *is_stopped).await) };
        supervise(services.clone(), events, stopped, serve).boxed()
    }

    async fn control(&self, scope: Scope, requests: Requests) {
        let mut signal = self.shutdown.clone();
        // A dropped sender also means shutdown.
        let shutdown = async move { drop(signal.wait_for(|requested| *requested).await) }.shared();
        // A graceful shutdown waits for the first list, which may never succeed.
        let never_listed = shutdown.clone().then(|()| async {
            if self.readiness.is_listed(&scope) {
                std::future::pending::<()>().await;
            }
        });
        let api = scoped_api::<Identity<Workspace>>(&self.client, &scope);
        let (reader, writer) = reflector::store();
        let (watches, watched) = (self.clone(), scope.clone());
        let workspaces = self
            .watch_served(api)
            .then(move |event| watches.clone().on_workspace_event(watched.clone(), event))
            .reflect(writer);
        let queue = FairQueue::new(MAX_CONCURRENT_RECONCILES);
        let context = self.context.clone();
        let requests = requests.inspect(move |target| {
            let namespace = target.namespace.as_deref().unwrap_or_default();
            context.own_writes.forget(namespace, &target.name);
        });
        Controller::for_stream(workspaces.applied_objects(), reader)
            .with_config(controller::Config::default().concurrency(MAX_QUEUED_RECONCILES))
            .reconcile_on(requests.map(|target| target.into_kind_unchecked(())))
            .reconcile_all_on(self.context.ownership.changes())
            // The controller's own timers follow the system's clock.
            .reconcile_all_on(ashlar_clock::advances())
            .graceful_shutdown_on(shutdown)
            .run(
                move |object, context| {
                    let (key, uid) = (object_key(&*object), object.uid().unwrap_or_default());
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

    /// Watches the objects of this shard. Those in the namespace for checks could read its Secrets, so they only get an event.
    fn watch_served<K: Watched<DynamicType = ()>>(
        &self,
        api: Api<K>,
    ) -> BoxStream<'static, watcher::Result<watcher::Event<K>>> {
        let config = watcher::Config {
            label_selector: self.label_selector.clone(),
            ..watcher::Config::default()
        };
        let (context, reserved) = (self.context.clone(), self.checks_namespace.clone());
        self.watch(api, config)
            .try_filter(move |event| {
                let ignored = reserved
                    .as_deref()
                    .and_then(|namespace| applied_in(namespace, event));
                let context = context.clone();
                async move {
                    let Some(object) = ignored else { return true };
                    let notice = Notice::warning(Reason::InvalidConfiguration, RESERVED_NAMESPACE);
                    context.events.publish_once(object, notice).await;
                    false
                }
            })
            .boxed()
    }

    /// Starts a watch that keeps the cache up to date.
    fn watch<K: Watched>(
        &self,
        api: Api<K>,
        config: watcher::Config,
    ) -> BoxStream<'static, watcher::Result<watcher::Event<K>>> {
        let feed = self
            .cache
            .feed(api.resource_url(), config.label_selector.is_none());
        watcher(api, config)
            .inspect(move |event| feed.observe(event))
            .boxed()
    }

    fn changes<K: Watched>(&self, api: Api<K>) -> BoxStream<'static, watcher::Result<K>> {
        self.watch(api, watcher::Config::default())
            .default_backoff()
            .touched_objects()
            .boxed()
    }

    /// Like [`Self::changes`], without the updates that leave the spec unchanged.
    fn spec_changes<K: Watched>(&self, api: Api<K>) -> BoxStream<'static, watcher::Result<K>> {
        let mut generations = Generations::new();
        self.watch(api, watcher::Config::default())
            .default_backoff()
            .try_filter(move |event| ready(is_spec_change(&mut generations, event)))
            .touched_objects()
            .boxed()
    }

    async fn on_workspace_event(self, scope: Scope, event: WorkspaceEvent) -> WorkspaceEvent {
        match &event {
            Ok(watcher::Event::InitApply(object) | watcher::Event::Apply(object)) => {
                self.reconcile_related(object)
            }
            Ok(watcher::Event::InitDone) => self.readiness.listed(&scope),
            // No reconcile follows if a user or another replica removed the finalizer, or if the Workspace left the shard.
            Ok(watcher::Event::Delete(object)) => {
                self.reconcile_related(object);
                let (context, uid) = (&self.context, object.uid().unwrap_or_default());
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
            _ => {}
        }
        event
    }

    /// Reconciles the Workspaces that depend on this one, or may hand their state over to it.
    fn reconcile_related(&self, workspace: &Identity<Workspace>) {
        let key = object_key(workspace);
        self.reconcile_readers(&key);
        if !workspace.finalizers().iter().any(|name| name == FINALIZER) {
            self.reconcile_readers(&dependencies::new_workspace_key(&key.namespace));
        }
    }

    async fn watch_core(self, scope: Scope, resource: ApiResource) {
        loop {
            self.watch_references(&scope, &resource).await;
            ashlar_clock::sleep(DISCOVERY_INTERVAL).await;
        }
    }

    /// Watches a kind that may not be installed or permitted. Reconciles report that, so it is not logged here.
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

    fn validate(&self, task: Task) {
        self.context.validation.schedule(task, Duration::ZERO);
    }

    fn reconcile_readers(&self, key: &ObjectKey) {
        self.context.changes.publish(key);
        self.context.index.record_change(key);
        for (namespace, name) in self.context.index.readers(key) {
            self.trigger.send(&namespace, &name);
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

/// The object that the event adds or updates, if it is in this namespace.
fn applied_in<K: Resource<DynamicType = ()>>(
    namespace: &str,
    event: &watcher::Event<K>,
) -> Option<ObjectReference> {
    let (watcher::Event::InitApply(object) | watcher::Event::Apply(object)) = event else {
        return None;
    };
    (object.meta().namespace.as_deref() == Some(namespace)).then(|| object.object_ref(&()))
}

/// The last generation of each object, by its UID.
type Generations = BTreeMap<Option<String>, Option<i64>>;

/// Records the event, and returns false for an update that leaves the spec unchanged.
fn is_spec_change<K: Resource>(generations: &mut Generations, event: &watcher::Event<K>) -> bool {
    match event {
        watcher::Event::Apply(object) => {
            let generation = object.meta().generation;
            generations.insert(object.uid(), generation) != Some(generation)
        }
        watcher::Event::InitApply(object) => {
            generations.insert(object.uid(), object.meta().generation);
            true
        }
        watcher::Event::Delete(object) => {
            generations.remove(&object.uid());
            true
        }
        watcher::Event::Init | watcher::Event::InitDone => true,
    }
}

/// After a successful list, a watcher only resumes its watch, so the removal of an API version appears as a failed watch.
fn is_not_served(error: &watcher::Error) -> bool {
    use watcher::Error::{InitialListFailed, WatchStartFailed};
    matches!(
        error,
        InitialListFailed(kube::Error::Api(status)) | WatchStartFailed(kube::Error::Api(status)) if status.code == 404
    )
}

fn object_key<K: Resource<DynamicType = ()>>(object: &K) -> ObjectKey {
    ObjectKey::new(
        &K::kind(&()),
        &object.namespace().unwrap_or_default(),
        &object.name_any(),
    )
}

trait Watched: Resource + Clone + Debug + DeserializeOwned + Send + 'static {}

impl<K: Resource + Clone + Debug + DeserializeOwned + Send + 'static> Watched for K {}

type WorkspaceEvent = watcher::Result<watcher::Event<Identity<Workspace>>>;

#[cfg(test)]
mod tests {
    use axum::{
        Router,
        http::{StatusCode, Uri},
    };

    use super::*;

    #[test]
    fn listed_and_changed_objects_are_found_by_namespace() {
        let mut workspace = Workspace::new("a", Default::default());
        workspace.metadata.namespace = Some("checks".to_owned());
        for event in [
            watcher::Event::InitApply(workspace.clone()),
            watcher::Event::Apply(workspace),
        ] {
            assert!(applied_in("checks", &event).is_some());
            assert!(applied_in("team", &event).is_none());
        }
        assert!(applied_in::<Workspace>("checks", &watcher::Event::InitDone).is_none());
    }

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
