//! Notifies subscribers of the Workspaces whose checks can advance.
//!
//! Timers and readers are registered for a *scope*, which is a Workspace or one of its previews.
//!
//! A timer fires only once. The notified subscriber then advances the scope's checks, which sets the timer again if
//! necessary. If no caller advances a check any more, its notifications therefore stop.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use parking_lot::Mutex;
use tokio::sync::broadcast;

/// The capacity of the channel. It is large, because many checks can read the same ConfigMap or Secret. One edit of
/// that object then notifies all of their Workspaces.
const CAPACITY: usize = 8192;

/// A namespace and a name.
type Workspace = (String, String);

pub(crate) struct Triggers {
    sender: broadcast::Sender<Workspace>,
    /// When to notify which Workspace, by the ID of the scope.
    timers: Mutex<BTreeMap<String, (Timestamp, Workspace)>>,
    /// The Workspace to notify when a *source* changes, which is a ConfigMap or Secret that a check reads. The key is
    /// the ID of the scope and the name of the source.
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

    /// Notifies the Workspaces whose checks read the source `name`. `None` means that any source may have changed.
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
