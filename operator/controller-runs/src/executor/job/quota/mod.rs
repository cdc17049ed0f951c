//! Turns a full ResourceQuota into a queue.
//!
//! Kubernetes retries a rejected Pod with a backoff of up to a minute, whether or not quota has become free. So while
//! runs wait in a namespace, a task watches its quotas. Once there is room, the task *calls* the first run. That run is
//! then restarted, because Kubernetes creates the Pod of a new Job at once.
//!
//! The queue is in memory, and only makes the wait shorter. Replicas of the operator each have their own.
//!
//! `shortage` reads the API server's rejection, and `line` decides which runs are called.

mod line;
mod shortage;

use std::{
    collections::{BTreeMap, btree_map::Entry},
    pin::pin,
    sync::Arc,
    time::Duration,
};

use ashlar_api::Reason;
use ashlar_controller_model::{
    kubernetes::workspace_ref::WorkspaceRef,
    reporting::message::api_error,
    run::{request::RunInfo, result::RunError},
};
use futures::StreamExt;
use jiff::{SignedDuration, Timestamp};
use k8s_openapi::api::core::v1::{Pod, ResourceQuota};
use kube::{
    Api, Client, ResourceExt,
    api::ListParams,
    runtime::{WatchStreamExt, watcher},
};
use parking_lot::Mutex;
use tokio::{
    sync::Notify,
    time::{Instant, sleep},
};

use self::line::Line;
pub(super) use self::shortage::Shortage;
use super::reuse;

/// Waiting fails if no Job has had a Pod for this long. Other workloads then use the quota, and may never free it.
const STALL_TIMEOUT: SignedDuration = SignedDuration::from_mins(10);
/// A Job that has waited for this long is replaced, because the wait uses up the lifetime of its storage token.
const MAX_JOB_WAIT: SignedDuration = SignedDuration::from_mins(10);
const TICK: Duration = Duration::from_secs(1);
/// How often the Pods and the reusable Jobs of a namespace with waiting runs are listed.
const INSPECTION_INTERVAL: Duration = Duration::from_secs(5);
/// Selects the Pods of Jobs, which have this label from the chart's Pod template.
const POD_SELECTOR: &str = "app.kubernetes.io/name=ashlar-job";

pub struct QuotaQueue {
    client: Client,
    watch_client: Client,
    /// Triggers a reconcile.
    on_call: Box<dyn Fn(&WorkspaceRef) + Send + Sync>,
    namespaces: Mutex<BTreeMap<String, Waiting>>,
}

/// A namespace with waiting runs.
struct Waiting {
    line: Line,
    /// When a Job last had a Pod, or else when the first run began to wait.
    moved_at: Timestamp,
    changed: Arc<Notify>,
}

impl QuotaQueue {
    pub fn new(
        client: Client,
        watch_client: Client,
        on_call: impl Fn(&WorkspaceRef) + Send + Sync + 'static,
    ) -> Arc<Self> {
        Arc::new(Self {
            client,
            watch_client,
            on_call: Box::new(on_call),
            namespaces: Mutex::default(),
        })
    }

    /// Records that the run waits for `job`, which has this `age`. Returns the run's result if its wait is over: either
    /// a failure, or `RunError::Abandoned`, which restarts it.
    pub(super) fn wait(
        self: &Arc<Self>,
        run: &RunInfo,
        job: &str,
        shortage: Shortage,
        age: SignedDuration,
    ) -> Option<RunError> {
        let text = shortage.text.clone();
        if shortage.is_permanent {
            let message = format!(
                "Job {job} did not start: it needs more than the namespace's whole quota ({text}). Lower \
                 spec.execution.resources, or ask an administrator to raise the ResourceQuota."
            );
            return Some(RunError::failed(Reason::JobFailed, message));
        }

        let now = ashlar_clock::now();
        let mut namespaces = self.namespaces.lock();
        let waiting = match namespaces.entry(run.workspace.namespace.clone()) {
            Entry::Occupied(entry) => entry.into_mut(),
            Entry::Vacant(entry) => {
                let changed = Arc::new(Notify::new());
                tokio::spawn(self.clone().serve(entry.key().clone(), changed.clone()));
                entry.insert(Waiting {
                    line: Line::default(),
                    moved_at: now,
                    changed,
                })
            }
        };

        let is_called = waiting.line.wait(run, job, shortage, Instant::now());
        waiting.changed.notify_one();
        if !is_called && now.duration_since(waiting.moved_at) > STALL_TIMEOUT {
            waiting.line.leave(run);
            let message = format!(
                "Job {job} did not start: other workloads have used the namespace's quota for {STALL_TIMEOUT:#} ({text}). \
                 Free some of it, or ask an administrator to raise the ResourceQuota."
            );
            return Some(RunError::failed(Reason::JobFailed, message));
        }
        (is_called || age > MAX_JOB_WAIT).then_some(RunError::Abandoned)
    }

    /// Records that the run's Job has a Pod.
    pub(super) fn note_pod(&self, run: &RunInfo) {
        if let Some(waiting) = self.namespaces.lock().get_mut(&run.workspace.namespace) {
            waiting.moved_at = ashlar_clock::now();
            if waiting.line.leave(run) {
                waiting.changed.notify_one();
            }
        }
    }

    /// Records that the run has ended. If it was called, its successor takes its place.
    pub(super) fn note_result(&self, run: &RunInfo) {
        if let Some(waiting) = self.namespaces.lock().get_mut(&run.workspace.namespace)
            && !waiting.line.is_called(run)
            && waiting.line.leave(run)
        {
            waiting.changed.notify_one();
        }
    }

    /// Calls the runs of a namespace as quota becomes free, until none is waiting.
    async fn serve(self: Arc<Self>, namespace: String, changed: Arc<Notify>) {
        let api = Api::<ResourceQuota>::namespaced(self.watch_client.clone(), &namespace);
        let mut events = pin!(watcher(api, watcher::Config::default()).default_backoff());
        let mut quotas = BTreeMap::new();
        let mut inspected = None;

        loop {
            tokio::select! {
                // Errors are ignored. Without the watch, as with the RBAC rules of an earlier chart, Kubernetes still
                // retries the Pods.
                Some(event) = events.next() => match event {
                    Ok(watcher::Event::Apply(quota) | watcher::Event::InitApply(quota)) => {
                        quotas.insert(quota.name_any(), quota);
                    }
                    Ok(watcher::Event::Delete(quota)) => _ = quotas.remove(&quota.name_any()),
                    _ => {}
                },
                () = changed.notified() => {}
                () = sleep(TICK) => {}
            }

            let (called, jobs) = {
                let mut namespaces = self.namespaces.lock();
                let Some(Waiting { line, .. }) = namespaces.get_mut(&namespace) else {
                    return;
                };
                let called = line.call(&quotas, Instant::now());
                if line.is_empty() {
                    namespaces.remove(&namespace);
                    return;
                }
                (called, line.jobs())
            };
            called.iter().for_each(&self.on_call);

            let is_current =
                |(earlier, time): &(_, Instant)| *earlier == jobs && time.elapsed() < INSPECTION_INTERVAL;
            if !inspected.as_ref().is_some_and(is_current) {
                let closed = reuse::close_all(&self.client, &namespace, &jobs).await;
                if let Err(error) = closed.and(self.look_for_pods(&namespace).await) {
                    tracing::debug!(
                        namespace,
                        error = api_error(&error),
                        "failed to inspect the Jobs that use the quota"
                    );
                }
                inspected = Some((jobs, Instant::now()));
            }
        }
    }

    /// Postpones the [`STALL_TIMEOUT`] if a Job has a Pod, whose end will free quota.
    async fn look_for_pods(&self, namespace: &str) -> kube::Result<()> {
        let params = ListParams::default()
            .labels(POD_SELECTOR)
            .fields("status.phase!=Succeeded,status.phase!=Failed");
        let pods = Api::<Pod>::namespaced(self.client.clone(), namespace)
            .list_metadata(&params)
            .await?;

        if !pods.items.is_empty()
            && let Some(waiting) = self.namespaces.lock().get_mut(namespace)
        {
            waiting.moved_at = ashlar_clock::now();
        }
        Ok(())
    }
}
