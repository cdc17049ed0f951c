//! Skips the reconcile that the operator's own status write would cause, if that write only records a new revision.
//!
//! After a push, every Workspace of the repository records the new commit in its status, even if its own files are
//! unchanged. Each write causes a watch event, which has no new information. The reconciler therefore notes the
//! resource version of such a write, and ignores the event for that version.

use std::{collections::BTreeMap, time::Duration};

use ashlar_clock::Instant;
use parking_lot::Mutex;

/// The status writes whose watch events need no reconcile, by the Workspace's namespace and name.
///
/// A Workspace's entry is created when a reconcile starts, and removed when the next reconcile is requested.
#[derive(Default)]
pub struct OwnWrites(Mutex<BTreeMap<(String, String), Entry>>);

#[derive(Default)]
struct Entry {
    /// The resource version after the write.
    version: Option<String>,
    /// When the next reconcile is due. It is set only if the reconcile that created the entry has succeeded.
    due: Option<Instant>,
}

fn key(namespace: &str, name: &str) -> (String, String) {
    (namespace.to_owned(), name.to_owned())
}

impl OwnWrites {
    /// Ensures that the next reconcile is not skipped. Call this for every request to reconcile, except the Workspace's
    /// own watch events and its timer.
    pub fn forget(&self, namespace: &str, name: &str) {
        self.0.lock().remove(&key(namespace, name));
    }

    /// Notes that a reconcile starts.
    pub(super) fn begin(&self, namespace: &str, name: &str) {
        self.0.lock().insert(key(namespace, name), Entry::default());
    }

    /// Notes the resource version of a status write whose watch event needs no reconcile.
    pub(super) fn record(&self, namespace: &str, name: &str, version: Option<String>) {
        if let Some(entry) = self.0.lock().get_mut(&key(namespace, name)) {
            entry.version = version;
        }
    }

    /// Notes that the reconcile has succeeded, and that the next one is due after `delay`.
    pub(super) fn finish(&self, namespace: &str, name: &str, delay: Duration) {
        if let Some(entry) = self.0.lock().get_mut(&key(namespace, name)) {
            entry.due = Instant::now().checked_add(delay);
        }
    }

    /// Removes the Workspace's entry, and decides whether the reconcile for `version` can be skipped.
    ///
    /// It can be skipped if `version` is that of the recorded write and the next reconcile is not due yet. The result
    /// is then the delay until that next reconcile.
    pub(super) fn take(&self, namespace: &str, name: &str, version: Option<&str>) -> Option<Duration> {
        let entry = self.0.lock().remove(&key(namespace, name))?;
        let delay = entry.due?.checked_duration_since(Instant::now())?;

        let is_own_write = entry.version? == version?;
        is_own_write.then_some(delay)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_request_at_any_time_a_failure_or_another_version_needs_a_reconcile() {
        let skips = |steps: &str, version| {
            let writes = OwnWrites::default();
            writes.begin("team", "app");
            for step in steps.split(' ') {
                match step {
                    "write" => writes.record("team", "app", Some("1".to_owned())),
                    "finish" => writes.finish("team", "app", Duration::from_secs(3600)),
                    _ => writes.forget("team", "app"),
                }
            }
            [(); 2].map(|()| writes.take("team", "app", Some(version)).is_some())
        };
        assert_eq!(skips("write finish", "1"), [true, false]);
        assert_eq!(skips("write finish", "2"), [false; 2]);
        for steps in [
            "write",
            "finish",
            "request write finish",
            "write request finish",
            "write finish request",
        ] {
            assert_eq!(skips(steps, "1"), [false; 2], "{steps}");
        }
    }
}
