//! A cache of all Workspaces, updated by a watch. Names must be unique across namespaces.

use std::collections::BTreeMap;
use std::io::BufRead as _;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread::{self, JoinHandle};
use std::time::Instant;

use anyhow::{Context, Result, bail};
use serde::Deserialize;

use super::Api;

type Cache = BTreeMap<String, Workspace>;

/// The Workspaces of all namespaces. A background thread keeps them up to date.
pub struct Watch {
    cache: Arc<Mutex<Cache>>,
    /// Ends with an error when the proxy stops.
    thread: Option<JoinHandle<Result<()>>>,
}

impl Watch {
    /// Starts to watch the Workspaces of all namespaces.
    pub fn start(api: Api) -> Self {
        let cache = Arc::new(Mutex::new(Cache::new()));
        let shared = cache.clone();
        let thread = thread::spawn(move || {
            // A watch without a resourceVersion starts with every existing object, so reconnecting needs no list.
            loop {
                for line in api
                    .request("GET", &format!("{}?watch=true", Api::WORKSPACES), "")?
                    .lines()
                {
                    let received = Instant::now();
                    let Event { object } = serde_json::from_str(&line?).context("unexpected event")?;
                    let mut cache = shared.lock().unwrap_or_else(PoisonError::into_inner);
                    let workspace = cache.entry(object.metadata.name.clone()).or_default();
                    workspace.update(object, received);
                }
            }
        });
        Self {
            cache,
            thread: Some(thread),
        }
    }

    pub(super) fn check_running(&mut self) -> Result<()> {
        match self
            .thread
            .take_if(|thread| thread.is_finished())
            .map(JoinHandle::join)
        {
            None => Ok(()),
            Some(Ok(result)) => result.context("the watch on Workspaces failed"),
            Some(Err(_)) => bail!("the watch on Workspaces panicked"),
        }
    }

    /// The Workspaces by name. The watch pauses while the guard is held.
    pub fn workspaces(&self) -> MutexGuard<'_, BTreeMap<String, Workspace>> {
        self.cache.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The number of Workspaces for which `matches` is true.
    pub fn count(&self, matches: impl Fn(&Workspace) -> bool) -> usize {
        self.workspaces()
            .values()
            .filter(|workspace| matches(workspace))
            .count()
    }
}

/// The latest version of a Workspace, with a summary of its earlier versions.
#[derive(Default)]
pub struct Workspace {
    /// The value of `metadata.generation`.
    pub generation: u64,
    /// The latest status.
    pub status: Status,
    /// When the first status with a plan arrived.
    pub first_plan: Option<Instant>,
    /// Number of distinct values of `status.nextRunAt`. Each check sets a new one.
    pub checks: usize,
    next_run_at: Option<String>,
}

impl Workspace {
    fn update(&mut self, object: Object, received: Instant) {
        self.generation = object.metadata.generation;
        self.status = object.status;
        if self.status.plan.is_some() {
            self.first_plan.get_or_insert(received);
        }
        if self.status.next_run_at.is_some() && self.status.next_run_at != self.next_run_at {
            self.next_run_at.clone_from(&self.status.next_run_at);
            self.checks += 1;
        }
    }

    /// The `Ready` condition, if it describes the current generation.
    fn ready_condition(&self) -> Option<&Condition> {
        let mut conditions = self.status.conditions.iter();
        conditions
            .find(|condition| condition.r#type == "Ready" && condition.observed_generation == self.generation)
    }

    /// Whether `Ready` is true for the current generation.
    pub fn is_ready(&self) -> bool {
        self.ready_condition().is_some_and(|ready| ready.status == "True")
    }

    /// Whether the reason of `Ready` is `UncertainChanges`.
    pub fn has_stopped_as_uncertain(&self) -> bool {
        self.reason() == Some("UncertainChanges")
    }

    /// The reason of the `Ready` condition.
    pub fn reason(&self) -> Option<&str> {
        self.ready_condition().map(|ready| ready.reason.as_str())
    }

    /// The addresses in `status.run.uncertain`.
    pub fn uncertain(&self) -> impl Iterator<Item = &str> {
        let changes = self.status.run.iter().flat_map(|run| &run.uncertain);
        changes.map(|change| change.address.as_str())
    }
}

#[derive(Deserialize)]
struct Event {
    object: Object,
}

#[derive(Deserialize)]
struct Object {
    metadata: Metadata,
    #[serde(default)]
    status: Status,
}

#[derive(Deserialize)]
struct Metadata {
    name: String,
    generation: u64,
}

/// The fields of a Workspace's status that the testbed's users read.
#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Status {
    /// The last value of the annotation `ashlar.dev/requestedAt` that the operator handled.
    pub last_handled_reconcile_at: Option<String>,
    /// The run in progress, or the last run if it left uncertain changes.
    pub run: Option<Run>,
    /// The state lock, while a run holds it or waits for it.
    pub lock: Option<Lock>,
    /// Present once the Workspace has a state.
    pub state: Option<serde::de::IgnoredAny>,
    /// The latest plan.
    pub plan: Option<Plan>,
    /// The error of the last run, until a plan or apply succeeds.
    pub last_failure: Option<Failure>,
    conditions: Vec<Condition>,
    next_run_at: Option<String>,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Condition {
    r#type: String,
    status: String,
    reason: String,
    observed_generation: u64,
}

/// The fields of `status.plan`.
#[derive(Clone, Deserialize)]
pub struct Plan {
    /// The digest by which the plan is approved.
    pub digest: String,
    /// The Plan object with the full diff, if one was published.
    pub diff: Option<PlanRef>,
    /// `Pending`, `Empty` or `Applied`.
    pub standing: String,
    /// The warnings of the run that created the plan.
    #[serde(default)]
    pub warnings: Vec<String>,
    /// Present if the plan acts on changes that were made outside Ashlar.
    pub drift: Option<serde::de::IgnoredAny>,
}

/// The fields of `status.lastFailure`.
#[derive(Deserialize)]
pub struct Failure {
    /// The error message.
    pub message: String,
}

/// A reference to a Plan object.
#[derive(Clone, Deserialize)]
pub struct PlanRef {
    /// The object's name in the Workspace's namespace.
    pub name: String,
}

/// The fields of `status.run`.
#[derive(Deserialize)]
pub struct Run {
    /// The changes whose outcome is unknown.
    #[serde(default)]
    pub uncertain: Vec<UncertainChange>,
}

/// A change that started, but whose result was not recorded.
#[derive(Deserialize)]
pub struct UncertainChange {
    /// The address of the resource instance.
    pub address: String,
}

/// The fields of `status.lock`.
#[derive(Deserialize)]
pub struct Lock {
    /// The replica or CLI user that holds the lock.
    pub holder: String,
}
