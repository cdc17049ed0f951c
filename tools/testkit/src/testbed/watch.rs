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

pub struct Watch {
    cache: Arc<Mutex<Cache>>,
    /// Ends with an error when the proxy stops.
    thread: Option<JoinHandle<Result<()>>>,
}

impl Watch {
    pub(super) fn start(api: Api) -> Self {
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
    pub fn workspaces(&self) -> MutexGuard<'_, Cache> {
        self.cache.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn count(&self, matches: impl Fn(&Workspace) -> bool) -> usize {
        self.workspaces()
            .values()
            .filter(|workspace| matches(workspace))
            .count()
    }
}

/// The latest version of a Workspace, and what the watch has seen of its history.
#[derive(Default)]
pub struct Workspace {
    pub generation: u64,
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

    pub fn is_ready(&self) -> bool {
        self.ready_condition().is_some_and(|ready| ready.status == "True")
    }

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

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Status {
    pub last_handled_reconcile_at: Option<String>,
    pub run: Option<Run>,
    pub lock: Option<Lock>,
    pub state: Option<serde::de::IgnoredAny>,
    pub plan: Option<Plan>,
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

#[derive(Clone, Deserialize)]
pub struct Plan {
    pub digest: String,
    pub diff: Option<PlanRef>,
    pub standing: String,
    #[serde(default)]
    pub warnings: Vec<String>,
    pub drift: Option<serde::de::IgnoredAny>,
}

#[derive(Deserialize)]
pub struct Failure {
    pub message: String,
}

#[derive(Clone, Deserialize)]
pub struct PlanRef {
    pub name: String,
}

#[derive(Deserialize)]
pub struct Run {
    #[serde(default)]
    pub uncertain: Vec<UncertainChange>,
}

#[derive(Deserialize)]
pub struct UncertainChange {
    pub address: String,
}

#[derive(Deserialize)]
pub struct Lock {
    pub holder: String,
}
