//! Decides, without I/O, which idle processes to evict.
//!
//! The pool calls `select_evictions` periodically, and whenever a run returns a process. A *tenant* is the owner of a
//! process: a Workspace, or a group of Workspaces whose drift checks share processes.

use std::{cmp::Reverse, collections::BTreeMap, time::Duration};

/// Limits on the number, lifetime and memory of idle provider processes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WarmLimits {
    /// Maximum time for which a process stays idle.
    pub idle: Duration,
    /// Maximum time since a process started.
    pub age: Duration,
    /// Maximum private memory of one idle process, in bytes.
    pub held: u64,
    /// Maximum private memory of all idle processes together, in bytes.
    pub memory: u64,
    /// Maximum number of idle processes of one tenant.
    pub per_tenant: usize,
    /// Maximum total number of idle processes.
    pub all: usize,
}

impl Default for WarmLimits {
    fn default() -> Self {
        Self {
            // A token that a provider obtains during configuration can expire after only twenty minutes.
            idle: Duration::from_secs(10 * 60),
            age: Duration::from_secs(10 * 60),
            held: 512 << 20,
            memory: 1 << 30,
            per_tenant: 8,
            all: 64,
        }
    }
}

impl WarmLimits {
    /// If `memory` has its default value, limits it to half of the container's limit. Any other value is left unchanged.
    pub fn within(mut self, container_limit: Option<u64>) -> Self {
        let is_default = self.memory == Self::default().memory;
        if is_default && let Some(limit) = container_limit {
            self.memory = self.memory.min(limit / 2);
        }
        self
    }
}

/// The reason why a pooled process stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum StopReason {
    /// The process exited unexpectedly.
    Crashed,
    /// A call failed or was canceled.
    Failed,
    /// An apply or an action returned an error.
    ApplyError,
    /// The run requested a stop, was canceled, or released the process during a call.
    Stopped,
    /// The process is not reusable, for example because its configuration failed or must not outlive the run.
    Unkept,
    /// The process exceeded the idle time limit, or no run is expected soon.
    Idle,
    /// The process exceeded the age limit.
    Age,
    /// The process or the pool exceeded a memory limit, or the container or host was low on memory.
    Memory,
    /// The tenant or the pool had too many idle processes.
    Count,
    /// The tenant was deleted, or its files, variables or provider configuration changed.
    Tenant,
    /// The operator is shutting down.
    Shutdown,
}

impl StopReason {
    /// All reasons, in declaration order.
    pub const ALL: [Self; 11] = [
        Self::Crashed,
        Self::Failed,
        Self::ApplyError,
        Self::Stopped,
        Self::Unkept,
        Self::Idle,
        Self::Age,
        Self::Memory,
        Self::Count,
        Self::Tenant,
        Self::Shutdown,
    ];

    /// Returns the value of the `reason` metric label.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Crashed => "crashed",
            Self::Failed => "failed",
            Self::ApplyError => "apply_error",
            Self::Stopped => "stopped",
            Self::Unkept => "unkept",
            Self::Idle => "idle",
            Self::Age => "age",
            Self::Memory => "memory",
            Self::Count => "count",
            Self::Tenant => "tenant",
            Self::Shutdown => "shutdown",
        }
    }
}

/// The measurements of an idle process.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Candidate<'a> {
    pub(crate) id: u64,
    pub(crate) tenant: &'a str,
    pub(crate) has_exited: bool,
    pub(crate) age: Duration,
    pub(crate) idle: Duration,
    pub(crate) memory: u64,
}

impl Candidate<'_> {
    /// The reason to evict this process regardless of the others, if there is one.
    fn exceeded_limit(&self, limits: &WarmLimits) -> Option<StopReason> {
        if self.has_exited {
            Some(StopReason::Crashed)
        } else if self.idle >= limits.idle {
            Some(StopReason::Idle)
        } else if self.age >= limits.age {
            Some(StopReason::Age)
        } else if self.memory > limits.held {
            Some(StopReason::Memory)
        } else {
            None
        }
    }
}

/// Returns the IDs of the processes to evict, with the reasons. Under memory pressure, at least half are evicted.
pub(crate) fn select_evictions(
    candidates: &[Candidate<'_>],
    limits: &WarmLimits,
    under_pressure: bool,
) -> BTreeMap<u64, StopReason> {
    let mut evictions = BTreeMap::new();
    let mut remaining: Vec<&Candidate<'_>> = Vec::new();
    for process in candidates {
        match process.exceeded_limit(limits) {
            Some(reason) => {
                evictions.insert(process.id, reason);
            }
            None => remaining.push(process),
        }
    }

    // Each tenant keeps its most recently used processes.
    remaining.sort_by_key(|process| (process.idle, Reverse(process.id)));
    let mut tenant_counts: BTreeMap<&str, usize> = BTreeMap::new();
    remaining.retain(|process| {
        let count = tenant_counts.entry(process.tenant).or_default();
        *count += 1;
        if *count > limits.per_tenant {
            evictions.insert(process.id, StopReason::Count);
        }
        *count <= limits.per_tenant
    });

    // Order the processes from most to least worth keeping. The processes of the tenant that ran last come first,
    // because an apply often follows its plan. The others follow, oldest first.
    //
    // Evicting the least recently used process would not work. If three tenants run in turn and only two fit into the
    // pool, that process is always the next one needed. Keeping the oldest processes lets some tenants reuse theirs,
    // and the age limit eventually frees those places for other tenants.
    let latest = remaining.first().map(|process| process.tenant);
    // The key of the latest tenant's processes is `None`, which sorts first.
    remaining.sort_by_key(|process| (Some(process.tenant) != latest).then_some(Reverse(process.age)));

    // Keep processes in that order while the pool's limits allow it.
    let mut count = 0;
    let mut memory = 0;
    let total = remaining.len();
    for (index, process) in remaining.into_iter().enumerate() {
        let exceeds_memory = memory + process.memory > limits.memory;
        let is_shed_for_pressure = under_pressure && index >= total / 2;
        let reason = if count >= limits.all {
            StopReason::Count
        } else if exceeds_memory || is_shed_for_pressure {
            StopReason::Memory
        } else {
            count += 1;
            memory += process.memory;
            continue;
        };
        evictions.insert(process.id, reason);
    }
    evictions
}

#[cfg(test)]
mod tests {
    use super::*;

    const LIMITS: WarmLimits = WarmLimits {
        idle: Duration::from_secs(60),
        age: Duration::from_secs(600),
        held: 100,
        memory: 250,
        per_tenant: 2,
        all: 3,
    };

    /// Each candidate is an ID, a tenant, the idle seconds and the memory.
    fn check(candidates: &[(u64, &str, u64, u64)], under_pressure: bool, expected: &[(u64, StopReason)]) {
        let candidates: Vec<_> = candidates
            .iter()
            .map(|(id, tenant, idle, memory)| Candidate {
                id: *id,
                tenant,
                has_exited: false,
                age: Duration::from_secs(100),
                idle: Duration::from_secs(*idle),
                memory: *memory,
            })
            .collect();
        let evictions: Vec<_> = select_evictions(&candidates, &LIMITS, under_pressure)
            .into_iter()
            .collect();
        assert_eq!(evictions, expected);
    }

    #[test]
    fn each_limit_evicts_the_longest_idle_process() {
        check(&[(1, "a", 1, 50), (2, "a", 2, 50), (3, "b", 3, 50)], false, &[]);
        check(
            &[(1, "a", 60, 1), (2, "a", 59, 1)],
            false,
            &[(1, StopReason::Idle)],
        );
        check(&[(1, "a", 1, 101)], false, &[(1, StopReason::Memory)]);
        // The limit per tenant, and then the total limits.
        check(
            &[(1, "a", 3, 1), (2, "a", 2, 1), (3, "a", 1, 1), (4, "b", 9, 1)],
            false,
            &[(1, StopReason::Count)],
        );
        check(
            &[(1, "a", 4, 1), (2, "b", 3, 1), (3, "c", 2, 1), (4, "d", 1, 1)],
            false,
            &[(1, StopReason::Count)],
        );
        check(
            &[(1, "a", 3, 90), (2, "b", 2, 90), (3, "c", 1, 90)],
            false,
            &[(1, StopReason::Memory)],
        );
    }

    #[test]
    fn memory_pressure_evicts_half_of_the_processes() {
        check(
            &[(1, "a", 3, 1), (2, "b", 2, 1), (3, "c", 1, 1)],
            true,
            &[(1, StopReason::Memory), (2, StopReason::Memory)],
        );
        check(&[(1, "a", 3, 1)], true, &[(1, StopReason::Memory)]);
    }

    #[test]
    fn the_latest_tenant_and_the_oldest_processes_stay() {
        let candidate = |id, tenant, age, idle| Candidate {
            id,
            tenant,
            has_exited: false,
            age: Duration::from_secs(age),
            idle: Duration::from_secs(idle),
            memory: 100,
        };
        let all = [
            candidate(1, "a", 30, 30),
            candidate(2, "b", 20, 20),
            candidate(3, "c", 10, 10),
        ];
        assert_eq!(
            select_evictions(&all, &LIMITS, false),
            BTreeMap::from([(2, StopReason::Memory)])
        );
    }

    #[test]
    fn only_the_default_memory_follows_the_container_limit() {
        let default = WarmLimits::default();
        assert_eq!(default.within(Some(1 << 30)).memory, 512 << 20);
        assert_eq!(default.within(Some(8 << 30)), default);
        assert_eq!(default.within(None), default);
        assert_eq!(LIMITS.within(Some(300)), LIMITS);
    }

    #[test]
    fn old_and_exited_processes_are_evicted_first() {
        let candidate = |id, has_exited, age| Candidate {
            id,
            tenant: "a",
            has_exited,
            age: Duration::from_secs(age),
            idle: Duration::from_secs(1),
            memory: 1,
        };
        let evictions = select_evictions(
            &[
                candidate(1, true, 1),
                candidate(2, false, 600),
                candidate(3, false, 1),
            ],
            &LIMITS,
            false,
        );
        assert_eq!(
            evictions,
            BTreeMap::from([(1, StopReason::Crashed), (2, StopReason::Age)])
        );
    }
}
