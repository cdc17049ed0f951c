//! Watches Repositories and Notifiers, and runs a task for each of them.

use std::sync::Arc;

use ashlar_api::{Notifier, Repository};
use ashlar_controller_integrations::{
    notifier, repository,
    supervisor::supervise,
    task::{Services, Task},
};
use ashlar_controller_reconciler::cluster::{
    requests::identity::Identity,
    watches::trigger::{Scope, scoped_api},
};
use futures::{FutureExt, TryStreamExt, future::BoxFuture};
use kube::{
    core::NamespaceResourceScope,
    runtime::{WatchStreamExt, watcher},
};
use tokio::{sync::watch, task::JoinSet};

use super::{Generations, Watched, Watches, is_spec_change, object_key};

impl Watches {
    /// Runs the tasks of Repositories and Notifiers until `stop` is set.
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
        }
        supervisors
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
