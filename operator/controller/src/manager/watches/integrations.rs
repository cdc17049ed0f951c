//! Watches Repositories, PlanRequests and Notifiers, and runs a task for each of them.

use std::sync::Arc;

use ashlar_api::{Notifier, PULL_REQUEST_LABEL, PlanRequest, Repository};
use ashlar_controller_integrations::{
    notifier, repository, submission,
    supervisor::supervise,
    task::{Services, Task},
};
use ashlar_controller_reconciler::cluster::{
    requests::identity::Identity,
    watches::trigger::{Scope, scoped_api},
};
use futures::{FutureExt, TryStreamExt, future::BoxFuture};
use kube::{
    ResourceExt,
    core::NamespaceResourceScope,
    runtime::{WatchStreamExt, watcher},
};
use tokio::{sync::watch, task::JoinSet};

use super::{Generations, Watched, Watches, is_spec_change, object_key};

impl Watches {
    /// Runs the tasks until `stop` is set.
    pub(in crate::manager) fn serve_integrations(
        &self,
        services: &Arc<Services>,
        scopes: &[Scope],
        stop: &watch::Receiver<bool>,
    ) -> JoinSet<()> {
        let mut supervisors = JoinSet::new();
        for scope in scopes {
            supervisors.spawn(self.supervise::<Repository>(services, scope, stop, repository::serve));
            supervisors.spawn(self.supervise::<Notifier>(services, scope, stop, notifier::serve));
            supervisors.spawn(self.supervise_requests(services, scope, stop));
        }
        supervisors
    }

    /// A PlanRequest has no shard label of its own, so every shard watches all of them.
    fn supervise_requests(
        &self,
        services: &Arc<Services>,
        scope: &Scope,
        stop: &watch::Receiver<bool>,
    ) -> BoxFuture<'static, ()> {
        let mut config = watcher::Config::default().page_size(20);
        config.field_selector = self
            .checks_namespace
            .as_ref()
            .map(|name| format!("metadata.namespace!={name}"));
        let events = self.watch(scoped_api::<Identity<PlanRequest>>(&self.client, scope), config);

        // Only a request with a report concerns a Repository's task.
        let context = self.context.clone();
        let events = events.default_backoff().inspect_ok(move |event| {
            if let watcher::Event::InitApply(object)
            | watcher::Event::Apply(object)
            | watcher::Event::Delete(object) = event
                && object.labels().contains_key(PULL_REQUEST_LABEL)
            {
                context.changes.publish(&object_key(object));
            }
        });

        let mut stop = stop.clone();
        let stopped = async move { drop(stop.wait_for(|is_stopped| *is_stopped).await) };
        supervise(services.clone(), events, stopped, submission::serve).boxed()
    }

    fn supervise<K>(
        &self,
        services: &Arc<Services>,
        scope: &Scope,
        stop: &watch::Receiver<bool>,
        serve: fn(Task) -> BoxFuture<'static, ()>,
    ) -> BoxFuture<'static, ()>
    where
        K: Watched<DynamicType = (), Scope = NamespaceResourceScope>,
    {
        let api = scoped_api::<Identity<K>>(&self.client, scope);
        let events = self.watch_served(api);

        let watches = self.clone();
        let mut generations = Generations::new();
        let events = events.default_backoff().inspect_ok(move |event| {
            if let watcher::Event::InitApply(object)
            | watcher::Event::Apply(object)
            | watcher::Event::Delete(object) = event
            {
                // A change of the spec reconciles the Workspaces that read the object. A change of the status, which
                // every webhook causes in a Repository, matters only to the object's own task, so it is only published.
                if is_spec_change(&mut generations, event) {
                    watches.reconcile_readers(&object_key(object));
                } else {
                    watches.context.changes.publish(&object_key(object));
                }
            }
        });

        let mut stop = stop.clone();
        let stopped = async move { drop(stop.wait_for(|is_stopped| *is_stopped).await) };
        supervise(services.clone(), events, stopped, serve).boxed()
    }
}
