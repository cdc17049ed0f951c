//! Turns a full ResourceQuota into a queue.
//!
//! Kubernetes retries a rejected Pod with a backoff of up to a minute, whether or not quota has become free. So while
//! runs wait in a namespace, a task watches its quotas. Once there is capacity, the task *admits* the first run. That
//! run is then restarted, because Kubernetes creates the Pod of a new Job immediately.
//!
//! The queue is in memory, and only makes the wait shorter. Replicas of the operator each have their own.
//!
//! `shortage` reads the API server's rejection, `capacity` the quotas, and `order` decides which runs are admitted.

mod capacity;
mod order;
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
use jiff::SignedDuration;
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

pub(super) use self::shortage::Shortage;
use self::{
    capacity::Capacity,
    order::{Now, Order, Standing},
};
use super::reusable_secret;

/// Waiting fails if other workloads have left too little of the quota for this long. They may never free it.
const STALL_TIMEOUT: SignedDuration = SignedDuration::from_mins(10);
/// A Job that has waited for this long is replaced, because the wait uses up the lifetime of its storage token.
const MAX_JOB_WAIT: SignedDuration = SignedDuration::from_mins(10);
/// The same if the quotas are unknown. Kubernetes does not retry a Job that was itself rejected.
const MAX_BLIND_WAIT: SignedDuration = SignedDuration::from_mins(1);
const TICK: Duration = Duration::from_secs(1);
/// How often the Pods and the reusable Jobs of a namespace with waiting runs are listed.
const INSPECTION_INTERVAL: Duration = Duration::from_secs(5);
/// Selects the Pods of Jobs, which have this label from the chart's Pod template.
const POD_SELECTOR: &str = "app.kubernetes.io/name=ashlar-job";

pub struct QuotaQueue {
    client: Client,
    watch_client: Client,
    /// Triggers a reconcile.
    on_admission: Box<dyn Fn(&WorkspaceRef) + Send + Sync>,
    namespaces: Mutex<BTreeMap<String, Waiting>>,
}

/// A namespace with waiting runs.
struct Waiting {
    order: Order,
    are_quotas_known: bool,
    changed: Arc<Notify>,
}

impl QuotaQueue {
    pub fn new(
        client: Client,
        watch_client: Client,
        on_admission: impl Fn(&WorkspaceRef) + Send + Sync + 'static,
    ) -> Arc<Self> {
        Arc::new(Self {
            client,
            watch_client,
            on_admission: Box::new(on_admission),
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

        let now = now();
        let mut namespaces = self.namespaces.lock();
        let waiting = match namespaces.entry(run.workspace.namespace.clone()) {
            Entry::Occupied(entry) => entry.into_mut(),
            Entry::Vacant(entry) => {
                let changed = Arc::new(Notify::new());
                tokio::spawn(self.clone().serve(entry.key().clone(), changed.clone()));
                entry.insert(Waiting {
                    order: Order::default(),
                    are_quotas_known: false,
                    changed,
                })
            }
        };

        let standing = waiting.order.wait(run, job, shortage, now);
        waiting.changed.notify_one();
        if matches!(standing, Standing::Blocked(since) if now.time.duration_since(since) > STALL_TIMEOUT) {
            waiting.order.leave(run);
            let message = format!(
                "Job {job} did not start: other workloads have used the namespace's quota for {STALL_TIMEOUT:#} ({text}). \
                 Free some of it, lower spec.execution.resources, or ask an administrator to raise the ResourceQuota."
            );
            return Some(RunError::failed(Reason::JobFailed, message));
        }

        let max_wait = if waiting.are_quotas_known {
            MAX_JOB_WAIT
        } else {
            MAX_BLIND_WAIT
        };
        (standing == Standing::Admitted || age > max_wait).then_some(RunError::Abandoned)
    }

    /// Whether the run waits for quota that the end of other Jobs would not free.
    pub(super) fn is_blocked(&self, run: &RunInfo) -> bool {
        let namespaces = self.namespaces.lock();
        let waiting = namespaces.get(&run.workspace.namespace);
        waiting.is_some_and(|waiting| matches!(waiting.order.standing(run), Some(Standing::Blocked(_))))
    }

    /// Records that the run's Job has a Pod.
    pub(super) fn note_pod(&self, run: &RunInfo) {
        if let Some(waiting) = self.namespaces.lock().get_mut(&run.workspace.namespace)
            && waiting.order.leave(run)
        {
            waiting.changed.notify_one();
        }
    }

    /// Records that the run has ended. If it was admitted, its successor takes its place.
    pub(super) fn note_result(&self, run: &RunInfo) {
        if let Some(waiting) = self.namespaces.lock().get_mut(&run.workspace.namespace)
            && waiting.order.standing(run) != Some(Standing::Admitted)
            && waiting.order.leave(run)
        {
            waiting.changed.notify_one();
        }
    }

    /// Admits the runs of a namespace as quota becomes free, until none is waiting.
    async fn serve(self: Arc<Self>, namespace: String, changed: Arc<Notify>) {
        let api = Api::<ResourceQuota>::namespaced(self.watch_client.clone(), &namespace);
        let mut events = pin!(watcher(api, watcher::Config::default()).default_backoff());
        let mut listed = BTreeMap::new();
        let mut capacity = Capacity::default();
        let mut inspected = None;

        loop {
            tokio::select! {
                // Errors are ignored. Without the watch, Kubernetes still retries the Pods.
                Some(Ok(event)) = events.next() => update(&mut capacity, &mut listed, event),
                () = changed.notified() => {}
                () = sleep(TICK) => {}
            }

            let Some(jobs) = self
                .namespaces
                .lock()
                .get(&namespace)
                .map(|waiting| waiting.order.jobs())
            else {
                return;
            };
            let is_current =
                |(earlier, time): &(_, Instant)| *earlier == jobs && time.elapsed() < INSPECTION_INTERVAL;
            let is_due = !inspected.as_ref().is_some_and(is_current);
            if is_due {
                match self.job_pods(&namespace).await {
                    Ok(pods) => capacity.job_pods = pods,
                    Err(error) => log_failure(&namespace, &error),
                }
            }

            let Some(waits_for_jobs) = self.admit(&namespace, &capacity) else {
                return;
            };
            if is_due {
                if waits_for_jobs
                    && let Err(error) = reusable_secret::close_all(&self.client, &namespace, &jobs).await
                {
                    log_failure(&namespace, &error);
                }
                inspected = Some((jobs, Instant::now()));
            }
        }
    }

    /// Admits the runs that fit. Returns whether the end of other Jobs would let a run start, or `None` if no run waits.
    fn admit(&self, namespace: &str, capacity: &Capacity) -> Option<bool> {
        let mut namespaces = self.namespaces.lock();
        let waiting = namespaces.get_mut(namespace)?;
        waiting.are_quotas_known = capacity.quotas.is_some();
        let admitted = waiting.order.admit(capacity, now());
        if waiting.order.is_empty() {
            namespaces.remove(namespace);
            return None;
        }

        let waits_for_jobs = waiting.order.waits_for_jobs();
        drop(namespaces);
        admitted.iter().for_each(&self.on_admission);
        Some(waits_for_jobs)
    }

    async fn job_pods(&self, namespace: &str) -> kube::Result<Vec<Pod>> {
        let params = ListParams::default()
            .labels(POD_SELECTOR)
            .fields("status.phase!=Succeeded,status.phase!=Failed");
        let api = Api::<Pod>::namespaced(self.client.clone(), namespace);
        Ok(api.list(&params).await?.items)
    }
}

/// Applies an event of the watch. `listed` collects the quotas of a list that is not complete yet.
fn update(
    capacity: &mut Capacity,
    listed: &mut BTreeMap<String, ResourceQuota>,
    event: watcher::Event<ResourceQuota>,
) {
    match event {
        watcher::Event::Init => listed.clear(),
        watcher::Event::InitApply(quota) => _ = listed.insert(quota.name_any(), quota),
        watcher::Event::InitDone => capacity.quotas = Some(std::mem::take(listed)),
        watcher::Event::Apply(quota) => {
            capacity
                .quotas
                .get_or_insert_default()
                .insert(quota.name_any(), quota);
        }
        watcher::Event::Delete(quota) => {
            _ = capacity.quotas.get_or_insert_default().remove(&quota.name_any())
        }
    }
}

fn now() -> Now {
    Now {
        instant: Instant::now(),
        time: ashlar_clock::now(),
    }
}

fn log_failure(namespace: &str, error: &kube::Error) {
    tracing::debug!(
        namespace,
        error = api_error(error),
        "failed to inspect the Jobs that use the quota"
    );
}
