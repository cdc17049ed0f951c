//! Delays provider starts while the container lacks the memory for them.
//!
//! A new process needs time to reach its full size, so the cgroup's usage alone would admit too many starts in a row.
//! Each start therefore reserves the memory that recent processes of its binary used. [`super::rules`] decides which
//! start proceeds. Without a cgroup memory limit, no start waits.
//!
//! A waiting start polls, and holds no lock. The reason is that a call to a provider function blocks its whole task,
//! and may start another provider. If a start in the same task were waiting with a lock, the call would wait for that
//! lock, and the blocked task could never release it.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    path::{Path, PathBuf},
    sync::{
        Arc, LazyLock,
        atomic::{AtomicBool, AtomicU64, Ordering},
    },
    time::{Duration, Instant},
};

use ashlar_diag::Diag;
use parking_lot::Mutex;

use super::{
    private_memory,
    rules::{Decision, Demand, RunId, WaitState},
};
use crate::sandbox::cgroup::{MemoryCgroup, MemoryUsage};

const MAX_WAIT: Duration = Duration::from_secs(5 * 60);
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// After this time a process is assumed to have reached its working size.
const RESERVATION_PERIOD: Duration = Duration::from_secs(30);
/// The estimate for a binary that has not been measured. It suffices for the large cloud providers.
const DEFAULT_ESTIMATE: u64 = 256 << 20;
const MAX_ESTIMATES: usize = 256;
/// The bit that marks the [`RunId`] of a *deferred* run: a periodic drift check, which gets memory after the other
/// runs. Lower IDs go first, so the highest bit ranks a run behind all runs without it.
const DEFERRED: RunId = 1 << 63;

fn is_deferred(run: RunId) -> bool {
    run & DEFERRED != 0
}

/// Admits provider starts within the memory limit of one cgroup. All runs in that cgroup share it.
pub struct MemoryGate {
    cgroup: Option<MemoryCgroup>,
    max_wait: Duration,
    /// The source of the IDs of both runs and admissions.
    next_id: AtomicU64,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    /// The processes that runs are starting or using, by the ID of their [`Admission`].
    active: BTreeMap<u64, ActiveProcess>,
    /// The run of each waiting start, by the ID of the start's [`Admission`].
    waiting: BTreeMap<u64, RunId>,
    /// The namespace of each run, if it is known.
    namespaces: BTreeMap<RunId, String>,
    /// The expected private memory of a process, by binary.
    estimates: HashMap<PathBuf, u64>,
}

struct ActiveProcess {
    run: RunId,
    pid: Option<u32>,
    /// The bytes that the process is expected to use. It is zero for a process that was already running.
    reserved: u64,
    since: Instant,
}

impl ActiveProcess {
    /// The reserved memory that the cgroup's usage does not include yet.
    fn expected_growth(&self) -> u64 {
        if self.reserved == 0 || self.since.elapsed() >= RESERVATION_PERIOD {
            return 0;
        }
        let used = self.pid.and_then(private_memory).unwrap_or(0);
        self.reserved.saturating_sub(used)
    }
}

impl State {
    /// Collects the facts that decide whether `run` may start a process of `binary`.
    fn demand(&self, run: RunId, binary: &Path, usage: MemoryUsage) -> Demand {
        // Cap the estimate, so that a start can fit into a small container.
        let estimate = match self.estimates.get(binary) {
            Some(measured) => (*measured).min(usage.limit / 2),
            None => DEFAULT_ESTIMATE.min(usage.limit / 4),
        };
        let growth: u64 = self.active.values().map(ActiveProcess::expected_growth).sum();
        let active = self.active.values().map(|process| process.run).collect();
        Demand {
            run,
            estimate,
            committed: usage.used + growth,
            limit: usage.limit,
            below_share: self.below_share(&active),
            active,
            waiting: self.waiting.values().copied().collect(),
        }
    }

    /// Returns the runs whose namespace has less than its fair share of the memory. That is the case if the namespace
    /// has no process, while another namespace has several runs with processes. Deferred runs are left out.
    fn below_share(&self, active: &BTreeSet<RunId>) -> BTreeSet<RunId> {
        let holders: Vec<&String> = active.iter().filter_map(|run| self.namespaces.get(run)).collect();
        let distinct: BTreeSet<&String> = holders.iter().copied().collect();
        // No namespace has more than one run with processes.
        if distinct.len() == holders.len() {
            return BTreeSet::new();
        }

        self.namespaces
            .iter()
            .filter(|(run, namespace)| !is_deferred(**run) && !distinct.contains(namespace))
            .map(|(run, _)| *run)
            .collect()
    }
}

impl MemoryGate {
    /// Creates a gate for the cgroup in `directory`. A start waits for at most `max_wait`.
    pub fn for_cgroup(directory: PathBuf, max_wait: Duration) -> Arc<Self> {
        Self::new(Some(MemoryCgroup(directory)), max_wait)
    }

    /// Returns the gate for the cgroup of this process.
    pub(crate) fn shared() -> Arc<Self> {
        static SHARED: LazyLock<Arc<MemoryGate>> =
            LazyLock::new(|| MemoryGate::new(MemoryCgroup::current(), MAX_WAIT));
        SHARED.clone()
    }

    fn new(cgroup: Option<MemoryCgroup>, max_wait: Duration) -> Arc<Self> {
        Arc::new(Self {
            cgroup,
            max_wait,
            next_id: AtomicU64::new(0),
            state: Mutex::default(),
        })
    }

    /// Returns the number of provider starts that are waiting for memory.
    pub fn waiting(&self) -> usize {
        self.state.lock().waiting.len()
    }

    fn next_id(&self) -> u64 {
        self.next_id.fetch_add(1, Ordering::Relaxed)
    }
}

/// The access of one run to a gate.
pub(crate) struct RunGate {
    gate: Arc<MemoryGate>,
    run: RunId,
    /// Set after a timeout, so that a run with many starts does not wait once for each.
    timed_out: AtomicBool,
}

impl RunGate {
    pub(crate) fn new(gate: Arc<MemoryGate>) -> Self {
        Self {
            run: gate.next_id(),
            gate,
            timed_out: AtomicBool::new(false),
        }
    }

    /// Marks this run as deferred, so that it gets memory after every run that is not deferred.
    pub(crate) fn defer_to_other_runs(&mut self) {
        self.run |= DEFERRED;
    }

    /// Records the run's namespace, if `tenant` has the form `NAMESPACE/NAME`. The entry is stored under the run's ID, so
    /// call this after [`Self::defer_to_other_runs`], which changes that ID.
    pub(crate) fn set_tenant(&self, tenant: &str) {
        if let Some((namespace, _)) = tenant.split_once('/') {
            self.gate
                .state
                .lock()
                .namespaces
                .insert(self.run, namespace.to_owned());
        }
    }

    /// Waits while a run that is not deferred is waiting for memory. A drift check calls this before it uses a provider
    /// process that several checks share, because that use would prevent the process from exiting and freeing its
    /// memory. A run that already has a process does not wait.
    pub(crate) async fn yield_to_other_runs(&self) {
        let must_wait = || {
            let state = self.gate.state.lock();
            let is_other_waiting = state.waiting.values().any(|run| !is_deferred(*run));
            is_other_waiting && state.active.values().all(|process| process.run != self.run)
        };

        let since = Instant::now();
        while must_wait() && since.elapsed() < self.gate.max_wait {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// Waits until a process of `binary` may start. `reclaim` tries to free memory, and returns whether some is about
    /// to be freed.
    pub(crate) async fn admit(
        &self,
        provider: &ashlar_addr::Provider,
        binary: &Path,
        reclaim: impl Fn() -> bool,
    ) -> Result<Admission, Diag> {
        let admission = self.admission(binary);
        let since = Instant::now();
        let mut is_logged = false;
        loop {
            // Without a memory limit, every start proceeds and reserves nothing.
            let Some(usage) = self.gate.cgroup.as_ref().and_then(MemoryCgroup::usage) else {
                admission.activate(&mut self.gate.state.lock(), 0);
                return Ok(admission);
            };
            let is_overdue = self.timed_out.load(Ordering::Relaxed) || since.elapsed() >= self.gate.max_wait;

            // `reclaim` locks the pool of provider processes, so the gate's lock is released for that call. The state
            // can change meanwhile, so the demand is computed again for the decision.
            let demand = self.gate.state.lock().demand(self.run, binary, usage);
            let needs_memory = demand.needs_memory();
            let is_reclaiming = needs_memory && reclaim();
            {
                let mut state = self.gate.state.lock();
                let demand = state.demand(self.run, binary, usage);
                let wait = WaitState {
                    // If this start needed no memory above, `reclaim` was not called. Another start may have taken the
                    // memory since. Wait as if memory were being freed, so that the next poll calls `reclaim`.
                    is_reclaiming: is_reclaiming || !needs_memory,
                    is_overdue,
                };
                match demand.decide(wait) {
                    Decision::Start => {
                        admission.activate(&mut state, demand.estimate);
                        drop(state);
                        return Ok(admission);
                    }
                    Decision::Wait => state.waiting.insert(admission.id, self.run),
                    Decision::Fail => {
                        self.timed_out.store(true, Ordering::Relaxed);
                        return Err(insufficient_memory(provider, &demand, self.gate.max_wait));
                    }
                };
            }

            if !is_reclaiming && !is_logged {
                is_logged = true;
                tracing::info!(provider = %provider.for_display(), "waiting for memory to start a provider");
            }

            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// Records that the run uses an existing process, which needs no reservation.
    pub(crate) fn admit_running(&self, binary: &Path) -> Admission {
        let admission = self.admission(binary);
        admission.activate(&mut self.gate.state.lock(), 0);
        admission
    }

    fn admission(&self, binary: &Path) -> Admission {
        Admission {
            gate: self.gate.clone(),
            id: self.gate.next_id(),
            run: self.run,
            binary: binary.to_owned(),
        }
    }
}

impl Drop for RunGate {
    fn drop(&mut self) {
        self.gate.state.lock().namespaces.remove(&self.run);
    }
}

/// The entry of one process in a gate. Dropping it releases the reservation, or the place in the queue.
pub(crate) struct Admission {
    gate: Arc<MemoryGate>,
    id: u64,
    run: RunId,
    binary: PathBuf,
}

impl Admission {
    /// Moves this entry from the waiting starts to the active processes, with a reservation of `reserved` bytes.
    fn activate(&self, state: &mut State, reserved: u64) {
        let process = ActiveProcess {
            run: self.run,
            pid: None,
            reserved,
            since: Instant::now(),
        };
        state.waiting.remove(&self.id);
        state.active.insert(self.id, process);
    }

    /// Identifies the process, so that the memory it already uses is not counted twice.
    pub(crate) fn set_pid(&self, pid: Option<u32>) {
        if let Some(process) = self.gate.state.lock().active.get_mut(&self.id) {
            process.pid = pid;
        }
    }

    /// Updates the binary's estimate with a measurement. The estimate rises immediately and falls gradually.
    pub(crate) fn record(&self, bytes: u64) {
        let estimates = &mut self.gate.state.lock().estimates;
        if estimates.len() >= MAX_ESTIMATES && !estimates.contains_key(&self.binary) {
            estimates.clear();
        }
        let estimate = estimates.entry(self.binary.clone()).or_default();
        // A lower measurement moves the estimate a quarter of the way towards it.
        *estimate = bytes.max((*estimate * 3 + bytes) / 4);
    }
}

impl Drop for Admission {
    fn drop(&mut self) {
        let mut state = self.gate.state.lock();
        state.waiting.remove(&self.id);
        state.active.remove(&self.id);
    }
}

fn insufficient_memory(provider: &ashlar_addr::Provider, demand: &Demand, waited: Duration) -> Diag {
    let detail = format!(
        "Timed out after {waited:?} waiting for memory to start provider {}. It needs about {} MiB, and {} MiB of \
         the container's {} MiB are in use or reserved. Raise resources.limits.memory, or lower concurrency.plan \
         and concurrency.apply.",
        provider.for_display(),
        demand.estimate >> 20,
        demand.committed >> 20,
        demand.limit >> 20
    );
    Diag::error("Insufficient memory to start provider", detail)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_namespace_cannot_hold_all_memory_that_another_may_use() {
        let (gate, binary) = (MemoryGate::new(None, MAX_WAIT), Path::new("provider"));
        let [first, second, queued, other, next] = ["a/1", "a/2", "a/3", "b/1", "b/2"].map(|tenant| {
            let run = RunGate::new(gate.clone());
            run.set_tenant(tenant);
            run
        });
        // A process is estimated at a quarter of the limit.
        let starts = |run: &RunGate, used| {
            let demand = gate
                .state
                .lock()
                .demand(run.run, binary, MemoryUsage { used, limit: 1000 });
            demand.decide(WaitState::default()) == Decision::Start
        };
        let _first = first.admit_running(binary);
        assert!(!starts(&other, 650));
        let _second = second.admit_running(binary);
        gate.state.lock().waiting.insert(gate.next_id(), queued.run);
        assert!(starts(&other, 650) && !starts(&other, 651) && !starts(&queued, 650));
        let _other = other.admit_running(binary);
        assert!(!starts(&next, 650));
    }
}
