//! Notifies subscribers of the Workspaces whose checks can advance.
//!
//! A timer fires once, and the call that it causes sets it again. An abandoned check therefore stops firing.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use parking_lot::Mutex;
use tokio::sync::broadcast;

/// The capacity of the channel. It is large, because the edit of one policy file notifies every Workspace that waits with a
/// checked plan.
const CAPACITY: usize = 8192;

/// A namespace and a name.
type Workspace = (String, String);

pub(crate) struct Triggers {
    sender: broadcast::Sender<Workspace>,
    /// When to notify which Workspace, by the ID of the scope.
    timers: Mutex<BTreeMap<String, (Timestamp, Workspace)>>,
    /// The Workspace to notify when a ConfigMap or Secret changes, by the ID of the scope and the name of that object.
    readers: Mutex<BTreeMap<(String, String), Workspace>>,
}

impl Triggers {
    pub(crate) fn new() -> Self {
        Self {
            sender: broadcast::Sender::new(CAPACITY),
            timers: Mutex::default(),
            readers: Mutex::default(),
        }
    }

    pub(crate) fn subscribe(&self) -> broadcast::Receiver<Workspace> {
        self.sender.subscribe()
    }

    pub(crate) fn notify(&self, workspaces: impl IntoIterator<Item = Workspace>) {
        for workspace in workspaces {
            // This only fails without a subscriber.
            let _ = self.sender.send(workspace);
        }
    }

    pub(crate) fn set_timer(&self, scope_id: &str, timer: Option<(Timestamp, Workspace)>) {
        match timer {
            Some(timer) => self.timers.lock().insert(scope_id.to_owned(), timer),
            None => self.timers.lock().remove(scope_id),
        };
    }

    pub(crate) fn fire_timers(&self, now: Timestamp) {
        let mut timers = self.timers.lock();
        let due = timers.extract_if(.., |_, (time, _)| *time <= now);
        self.notify(due.map(|(_, (_, workspace))| workspace));
    }

    pub(crate) fn add_reader(&self, scope_id: &str, source: &str, workspace: Workspace) {
        self.readers
            .lock()
            .insert((scope_id.to_owned(), source.to_owned()), workspace);
    }

    /// Notifies the Workspaces whose checks read the ConfigMap or Secret `name`. `None` means that any of
    /// them may have changed.
    pub(crate) fn source_changed(&self, name: Option<&str>) {
        let readers = self.readers.lock();
        let affected = readers
            .iter()
            .filter(|((_, source), _)| name.is_none_or(|name| name == source.as_str()));
        let workspaces: BTreeSet<_> = affected.map(|(_, workspace)| workspace.clone()).collect();
        self.notify(workspaces);
    }

    pub(crate) fn remove(&self, scope_id: &str) {
        self.set_timer(scope_id, None);
        self.readers.lock().retain(|(scope, _), _| scope != scope_id);
    }
}
