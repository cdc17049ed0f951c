//! Runs one task for each object of a kind that this replica owns.
//!
//! A task serves one version of its object. It is stopped when the object is edited or deleted, or another replica owns it.

use std::{collections::BTreeMap, pin::pin, sync::Arc, time::Duration};

use ashlar_controller_reconciler::cluster::watches::index::ObjectKey;
use futures::{Stream, StreamExt, future::BoxFuture, stream::FuturesUnordered};
use kube::{Resource, ResourceExt, runtime::watcher};
use tokio::sync::watch;
use tracing::Instrument;

use crate::task::{Services, Task};

const RESTART_DELAY: Duration = Duration::from_secs(5);

/// The version of an object that one task serves. It changes when the spec is edited, or the object is created again.
#[derive(Clone, PartialEq)]
struct Version {
    uid: String,
    generation: Option<i64>,
}

struct Running {
    version: Version,
    stop: watch::Sender<bool>,
}

/// Runs `serve` in one task for each object in `events` that this replica owns.
///
/// The task for a new version of an object starts only after the task for the previous version has ended. This function
/// returns after `shutdown`, once all tasks have ended.
pub async fn supervise<K: Resource<DynamicType = ()>>(
    services: Arc<Services>,
    events: impl Stream<Item = watcher::Result<watcher::Event<K>>>,
    shutdown: impl Future<Output = ()>,
    serve: fn(Task) -> BoxFuture<'static, ()>,
) {
    let context = &services.context;
    let problems = &context.metrics().problems;
    let kind = K::kind(&());
    let mut events = pin!(events);
    let mut shutdown = pin!(shutdown);
    let mut members = pin!(context.ownership.changes());

    let mut objects = Objects::default();
    let mut running = BTreeMap::<ObjectKey, Running>::new();
    let mut tasks = FuturesUnordered::new();
    loop {
        let mut ended = None;
        tokio::select! {
            () = &mut shutdown => break,
            Some(event) = events.next() => objects.observe(event),
            Some(()) = members.next() => {}
            Some(key) = tasks.next() => ended = Some(key),
        }

        // The version for which this replica should run a task.
        let wanted = |key: &ObjectKey| {
            let is_owned = context
                .ownership
                .owns(&key.namespace, &format!("{kind}/{}", key.name));
            if is_owned { objects.current.get(key) } else { None }
        };
        if let Some(key) = ended {
            running.remove(&key);
            // After an edit, the object's problem remains until the next task has a result.
            if wanted(&key).is_none() {
                problems.remove(&key);
            }
        }
        for (key, task) in &running {
            if wanted(key) != Some(&task.version) {
                task.stop.send_replace(true);
            }
        }

        for key in objects.current.keys() {
            if !running.contains_key(key)
                && let Some(version) = wanted(key).cloned()
            {
                let (stop, stopped) = watch::channel(false);
                let task = Task {
                    services: services.clone(),
                    kind: key.kind.clone(),
                    namespace: key.namespace.clone(),
                    name: key.name.clone(),
                    uid: version.uid.clone(),
                    stop: stopped,
                };
                tasks.push(run(key.clone(), task, serve));
                running.insert(key.clone(), Running { version, stop });
            }
        }
    }

    // Dropping the senders stops the tasks.
    drop(running);
    while let Some(key) = tasks.next().await {
        problems.remove(&key);
    }
}

/// Runs a task, and returns its key when it may be started again.
async fn run(key: ObjectKey, task: Task, serve: fn(Task) -> BoxFuture<'static, ()>) -> ObjectKey {
    let mut stop = task.stop.clone();
    let services = task.services.clone();
    let span = tracing::info_span!(
        "task",
        kind = key.kind,
        namespace = key.namespace,
        name = key.name
    );
    if let Err(error) = tokio::spawn(serve(task).instrument(span)).await {
        tracing::error!(%error, object = %key, "a task ended unexpectedly");
    }

    // A task that ended without being stopped has failed, and is restarted only after a delay.
    let stopped = tokio::time::timeout(RESTART_DELAY, stop.wait_for(|is_stopped| *is_stopped));
    if stopped.await.is_err() {
        services
            .context
            .metrics()
            .problems
            .record_attempt(key.clone(), true);
    }
    key
}

/// The objects that a watch has reported.
#[derive(Default)]
struct Objects {
    current: BTreeMap<ObjectKey, Version>,
    /// The objects received so far while the watch lists everything again. They replace `current` when the list ends.
    listed: BTreeMap<ObjectKey, Version>,
}

impl Objects {
    fn observe<K: Resource<DynamicType = ()>>(&mut self, event: watcher::Result<watcher::Event<K>>) {
        let identify = |object: &K| {
            let namespace = object.namespace().unwrap_or_default();
            let key = ObjectKey::new(&K::kind(&()), &namespace, &object.name_any());
            let version = Version {
                uid: object.uid().unwrap_or_default(),
                generation: object.meta().generation,
            };
            (key, version)
        };

        match event {
            Ok(watcher::Event::Init) => self.listed.clear(),
            Ok(watcher::Event::InitDone) => self.current = std::mem::take(&mut self.listed),
            Ok(watcher::Event::InitApply(object)) => {
                let (key, version) = identify(&object);
                self.listed.insert(key, version);
            }
            Ok(watcher::Event::Apply(object)) => {
                let (key, version) = identify(&object);
                self.current.insert(key, version);
            }
            Ok(watcher::Event::Delete(object)) => {
                let (key, _) = identify(&object);
                self.current.remove(&key);
            }
            // An older installation lacks the CRD or the permission to list the kind. That is expected,
            // so it is not logged.
            Err(watcher::Error::InitialListFailed(kube::Error::Api(status)))
                if matches!(status.code, 403 | 404) => {}
            Err(error) => tracing::warn!(%error, kind = &*K::kind(&()), "a watch failed; retrying"),
        }
    }
}
