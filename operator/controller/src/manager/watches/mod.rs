//! Watches Workspaces and the objects that they reference, and reconciles the affected Workspaces.
//!
//! - `workspaces` runs the controller of each *scope*, which is a watched namespace or the whole cluster.
//! - `references` watches the other kinds, and maps each changed object to the Workspaces that read it.
//! - `integrations` runs a task for each Repository and Notifier.
//!
//! This file has the watch streams that they share. Each stream also keeps the cache of API objects current.

mod integrations;
mod references;
mod workspaces;

use std::{collections::BTreeMap, fmt::Debug, future::ready, sync::Arc, time::Duration};

use ashlar_api::Reason;
use ashlar_controller_reconciler::{
    cluster::{
        events::Notice,
        requests::cache::ApiCache,
        watches::{
            index::ObjectKey,
            trigger::{ReconcileTrigger, Requests, Scope},
            validation_queue::Task,
        },
    },
    workspace::context::Context,
};
use ashlar_controller_runs::executor::job::JobExecutor;
use futures::{StreamExt, TryStreamExt, future::join_all, stream::BoxStream};
use k8s_openapi::api::core::v1::ObjectReference;
use kube::{
    Api, Client, Resource, ResourceExt,
    runtime::{WatchStreamExt, watcher},
};
use serde::de::DeserializeOwned;
use tokio::{sync::watch, task::JoinSet};

use super::{checks::RESERVED_NAMESPACE, http::Readiness, rescue::StateRescue, validation::Validator};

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
    /// Set if runs can execute as Jobs.
    pub(super) jobs: Option<Arc<JobExecutor>>,
    /// Moves the states out of namespaces that are being deleted.
    pub(super) rescue: Option<Arc<StateRescue>>,
    /// Selects the Workspaces of this *shard*, which is the subset that this operator deployment reconciles.
    pub(super) label_selector: Option<String>,
    /// The namespace that is reserved for the Jobs of checks.
    pub(super) checks_namespace: Option<String>,
    /// Becomes true when all runs have finished after a termination signal.
    pub(super) shutdown: watch::Receiver<bool>,
}

impl Watches {
    /// Runs one controller per scope until shutdown.
    pub(super) async fn run(self, scopes: Vec<(Scope, Requests)>) {
        let mut tasks = JoinSet::new();
        let validator = Validator {
            context: self.context.clone(),
            scopes: scopes.iter().map(|(scope, _)| scope.clone()).collect(),
            checks_namespace: self.checks_namespace.clone(),
        };
        tasks.spawn(validator.run());
        if let Some(rescue) = self.rescue.clone() {
            tasks.spawn(rescue.run());
        }

        self.watch_cluster_kinds(&mut tasks);
        for (scope, _) in &scopes {
            self.watch_namespaced_kinds(&mut tasks, scope);
        }

        let controllers = scopes
            .into_iter()
            .map(|(scope, requests)| self.control(scope, requests));
        join_all(controllers).await;
    }

    /// Watches the objects of this shard.
    ///
    /// An object in `checks_namespace` could refer to the Secrets of checks, and so expose them. The stream therefore
    /// omits such an object, and publishes a warning event on it.
    fn watch_served<K: Watched<DynamicType = ()>>(
        &self,
        api: Api<K>,
    ) -> BoxStream<'static, watcher::Result<watcher::Event<K>>> {
        let config = watcher::Config {
            label_selector: self.label_selector.clone(),
            ..watcher::Config::default()
        };
        let context = self.context.clone();
        let reserved = self.checks_namespace.clone();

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

    /// Each object that is listed, added, updated or deleted.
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

    /// Asks the `Validator` to update the status of objects that no reconcile covers, such as PlanPolicies.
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

fn object_key<K: Resource<DynamicType = ()>>(object: &K) -> ObjectKey {
    ObjectKey::new(
        &K::kind(&()),
        &object.namespace().unwrap_or_default(),
        &object.name_any(),
    )
}

trait Watched: Resource + Clone + Debug + DeserializeOwned + Send + 'static {}

impl<K: Resource + Clone + Debug + DeserializeOwned + Send + 'static> Watched for K {}

#[cfg(test)]
mod tests {
    use ashlar_api::Workspace;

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
}
